//! The engine's values, and what the compiler knows of a value before the code runs.

use super::engine::Shape;
use super::feedback::Kinds;
use wasm_encoder::ValType;

/// A value as the engine stores it: a tag in the upper half, or a float whose bits are shifted so
/// that they are no tag (`JS_NAN_BOXING` in quickjs.h).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(transparent)]
pub(super) struct Boxed(pub(super) u64);

/// Tags, in their order. Values with a negative tag have a count of references.
pub(super) mod tag {
    pub(in crate::jit) const FIRST: i32 = -9;
    pub(in crate::jit) const STRING: i32 = -7;
    pub(in crate::jit) const ROPE: i32 = -6;
    pub(in crate::jit) const OBJECT: i32 = -1;
    pub(in crate::jit) const INT: i32 = 0;
    pub(in crate::jit) const BOOL: i32 = 1;
    pub(in crate::jit) const NULL: i32 = 2;
    pub(in crate::jit) const UNDEFINED: i32 = 3;
    pub(in crate::jit) const UNINITIALIZED: i32 = 4;
    pub(in crate::jit) const CATCH: i32 = 5;
    pub(in crate::jit) const EXCEPTION: i32 = 6;
    pub(in crate::jit) const LAST: i32 = 7;
}

impl Boxed {
    pub(super) const NULL: Self = Self::new(tag::NULL, 0);
    pub(super) const UNDEFINED: Self = Self::new(tag::UNDEFINED, 0);
    /// The value of a variable before its declaration. Helpers return it if they fail.
    pub(super) const MISS: Self = Self::new(tag::UNINITIALIZED, 0);
    /// What a float's bits are shifted by.
    pub(super) const FLOAT_SHIFT: u64 = 0x7ff8_000a << 32;

    pub(super) const fn new(tag: i32, payload: u32) -> Self {
        Self((tag.cast_unsigned() as u64) << 32 | payload as u64)
    }

    pub(super) fn number(number: f64) -> Self {
        match exact_integer(number).and_then(|integer| i32::try_from(integer).ok()) {
            Some(integer) => Self::new(tag::INT, integer.cast_unsigned()),
            None if number.is_nan() => Self(f64::NAN.to_bits().wrapping_sub(Self::FLOAT_SHIFT)),
            None => Self(number.to_bits().wrapping_sub(Self::FLOAT_SHIFT)),
        }
    }

    pub(super) const fn tag(self) -> i32 {
        ((self.0 >> 32) as u32).cast_signed()
    }

    #[expect(clippy::cast_possible_truncation, reason = "it is the lower half")]
    pub(super) const fn payload(self) -> u32 {
        self.0 as u32
    }

    pub(super) const fn is_object(self) -> bool {
        self.tag() == tag::OBJECT
    }

    pub(super) const fn is_counted(self) -> bool {
        matches!(self.tag(), tag::FIRST..0)
    }

    pub(super) fn as_number(self) -> Option<f64> {
        match self.tag() {
            tag::INT => Some(self.payload().cast_signed().into()),
            tag::FIRST..=tag::LAST => None,
            _ => Some(f64::from_bits(self.0.wrapping_add(Self::FLOAT_SHIFT))),
        }
    }
}

/// `None` for -0 and for anything outside [`Range::SAFE`].
#[expect(clippy::cast_possible_truncation, reason = "the result is compared")]
pub(super) fn exact_integer(number: f64) -> Option<i64> {
    let integer = number as i64;
    let is_exact = Range::SAFE.contains(integer) && float_of(integer).to_bits() == number.to_bits();
    is_exact.then_some(integer)
}

#[expect(clippy::cast_precision_loss, reason = "integers are below 2^53")]
pub(super) const fn float_of(integer: i64) -> f64 {
    integer as f64
}

/// The least and the greatest value of an integer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Range {
    pub(super) min: i64,
    pub(super) max: i64,
}

impl Range {
    pub(super) const INT32: Self = Self::new(i32::MIN as i64, i32::MAX as i64);
    pub(super) const UINT32: Self = Self::new(0, u32::MAX as i64);
    pub(super) const LENGTH: Self = Self::new(0, i32::MAX as i64);
    /// Arithmetic on floats is exact as long as its results are in this range.
    pub(super) const SAFE: Self = Self::new(1 - (1 << 53), (1 << 53) - 1);

    pub(super) const fn new(min: i64, max: i64) -> Self {
        Self { min, max }
    }

    pub(super) const fn contains(self, integer: i64) -> bool {
        self.min <= integer && integer <= self.max
    }

    pub(super) const fn is_within(self, other: Self) -> bool {
        other.min <= self.min && self.max <= other.max
    }

    /// The part that is in `other`, or one of its ends.
    pub(super) fn clamped(self, other: Self) -> Self {
        let clamp = |integer: i64| integer.clamp(other.min, other.max);
        Self::new(clamp(self.min), clamp(self.max))
    }

    /// Has both, and one of few bounds, so that the ranges of a loop soon stop growing.
    fn joined(self, other: Self) -> Self {
        let both = Self::new(self.min.min(other.min), self.max.max(other.max));
        let min = [0, Self::INT32.min]
            .into_iter()
            .find(|min| *min <= both.min);
        let max = Some(Self::INT32.max).filter(|max| *max >= both.max);
        Self::new(min.unwrap_or(Self::SAFE.min), max.unwrap_or(Self::SAFE.max))
    }
}

/// What guards have shown about an object.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Facts {
    pub(super) class: Option<u8>,
    /// It holds only until a script could run.
    pub(super) shape: Option<Shape>,
}

/// What a value is, and so how compiled code represents it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Type {
    Int(Range),
    Float,
    Bool,
    /// The code of a string of one 8-bit character.
    Letter,
    /// Its address.
    Object(Facts),
    Boxed,
    /// Boxed, and perhaps [`Boxed::MISS`].
    Unchecked,
    /// The boxed mark of a `try` or of a loop over an iterator.
    Catch,
    /// The address of an array, in the place of the iterator that a loop would make for it.
    Iterated,
    /// The next index of such a loop or -1, in the place of the iterator's method `next`.
    Cursor,
}

impl Type {
    pub(super) const ANY_OBJECT: Self = Self::Object(Facts {
        class: None,
        shape: None,
    });

    /// The narrowest type for values of these kinds.
    pub(super) const fn of(kinds: Kinds) -> Self {
        if kinds.are_only(Kinds::INT32) {
            Self::Int(Range::INT32)
        } else if kinds.are_only(Kinds::INTEGER) {
            Self::Int(Range::SAFE)
        } else if kinds.are_only(Kinds::NUMBER) {
            Self::Float
        } else if kinds.are_only(Kinds::BOOL) {
            Self::Bool
        } else if kinds.are_only(Kinds::OBJECT) {
            Self::ANY_OBJECT
        } else if kinds.are_only(Kinds::CATCH) {
            Self::Catch
        } else if kinds.have(Kinds::UNINITIALIZED) {
            Self::Unchecked
        } else {
            Self::Boxed
        }
    }

    pub(super) const fn representation(self) -> ValType {
        match self {
            Self::Int(_) | Self::Boxed | Self::Unchecked | Self::Catch => ValType::I64,
            Self::Float => ValType::F64,
            Self::Bool | Self::Letter | Self::Object(_) | Self::Iterated | Self::Cursor => {
                ValType::I32
            }
        }
    }

    pub(super) const fn is_boxed(self) -> bool {
        matches!(self, Self::Boxed | Self::Unchecked)
    }

    /// A type for the values of both.
    pub(super) fn joined(self, other: Self) -> Self {
        match (self, other) {
            (Self::Int(one), Self::Int(other)) => Self::Int(one.joined(other)),
            (Self::Int(_) | Self::Float, Self::Int(_) | Self::Float) => Self::Float,
            (Self::Object(one), Self::Object(other)) => Self::Object(Facts {
                class: one.class.filter(|_| one.class == other.class),
                shape: one.shape.filter(|_| one.shape == other.shape),
            }),
            (Self::Unchecked, _) | (_, Self::Unchecked) => Self::Unchecked,
            _ if self == other => self,
            _ => Self::Boxed,
        }
    }

    /// The bits that represent the value, if it has this type.
    pub(super) fn unbox(self, value: Boxed) -> Option<u64> {
        let payload = u64::from(value.payload());
        match self {
            Self::Int(range) => {
                let integer = exact_integer(value.as_number()?)?;
                range.contains(integer).then_some(integer.cast_unsigned())
            }
            Self::Float => value.as_number().map(f64::to_bits),
            Self::Bool => (value.tag() == tag::BOOL).then_some(payload),
            Self::ANY_OBJECT => value.is_object().then_some(payload),
            Self::Boxed => (value != Boxed::MISS).then_some(value.0),
            Self::Unchecked => Some(value.0),
            Self::Catch => (value.tag() == tag::CATCH).then_some(value.0),
            Self::Letter | Self::Object(_) | Self::Iterated | Self::Cursor => None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// These bits, in the representation of the type. Never an address.
    Constant(u64),
    Local(u32),
    /// Boxed in its slot of the frame, as the operand of a call.
    Frame,
}

/// What keeps a value alive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Hold {
    /// It needs nothing, or something else holds it until the compiled code ends.
    Lasting,
    /// Something else holds it until any reference is released.
    Borrowed,
    /// The slot has a reference of its own.
    Owned,
}

/// The content of a variable or of a slot of the stack.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Value {
    pub(super) ty: Type,
    pub(super) place: Place,
    pub(super) hold: Hold,
}

impl Value {
    pub(super) const UNDEFINED: Self = Self::constant(Type::Boxed, Boxed::UNDEFINED.0);
    pub(super) const NULL: Self = Self::constant(Type::Boxed, Boxed::NULL.0);
    pub(super) const UNINITIALIZED: Self = Self::constant(Type::Unchecked, Boxed::MISS.0);

    pub(super) const fn constant(ty: Type, bits: u64) -> Self {
        Self {
            ty,
            place: Place::Constant(bits),
            hold: Hold::Lasting,
        }
    }

    pub(super) const fn int(integer: i64) -> Self {
        Self::constant(
            Type::Int(Range::new(integer, integer)),
            integer.cast_unsigned(),
        )
    }

    pub(super) fn number(number: f64) -> Self {
        exact_integer(number).map_or(Self::constant(Type::Float, number.to_bits()), Self::int)
    }

    pub(super) const fn bool(is_true: bool) -> Self {
        Self::constant(Type::Bool, is_true as u64)
    }

    pub(super) const fn catch(handler: u32) -> Self {
        Self::constant(Type::Catch, Boxed::new(tag::CATCH, handler).0)
    }

    pub(super) const fn held(self, hold: Hold) -> Self {
        Self { hold, ..self }
    }

    /// The same value for a further slot.
    pub(super) fn copy(self) -> Self {
        self.held(self.hold.min(Hold::Borrowed))
    }

    /// Whether both are known to be copies of one value.
    pub(super) fn is_same_as(self, other: Self) -> bool {
        self.place == other.place && matches!(self.place, Place::Local(_))
    }

    /// Whether it may have a count of references.
    pub(super) const fn may_be_counted(self) -> bool {
        match self.ty {
            Type::Letter | Type::Object(_) | Type::Iterated => true,
            Type::Boxed | Type::Unchecked => !matches!(self.place, Place::Constant(_)),
            _ => false,
        }
    }

    /// Any other type counts as a number that is not known to be an integer.
    pub(super) const fn range(self) -> Range {
        match self.ty {
            Type::Int(range) => range,
            _ => Range::SAFE,
        }
    }

    pub(super) const fn facts(self) -> Facts {
        match self.ty {
            Type::Object(facts) => facts,
            _ => Facts {
                class: None,
                shape: None,
            },
        }
    }
}
