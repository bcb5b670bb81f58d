//! Boxes values, and unboxes them behind guards. What a guard shows holds for all copies of a
//! value.

use super::{Setback, Translator};
use crate::jit::engine::{self, Shape, layout};
use crate::jit::feedback::Kinds;
use crate::jit::value::{Boxed, Facts, Hold, Place, Range, Type, Value, float_of, tag};
use crate::side_module::at;
use wasm_encoder::{BlockType, InstructionSink, ValType};

/// Comes before the bits of a float are used. The rewriter makes the NaN of this product canonical,
/// and leaves alone the locals that only arithmetic reads (GUEST.md section 3, item 2).
pub(super) fn reveal_float<'a, 'b>(
    code: &'a mut InstructionSink<'b>,
) -> &'a mut InstructionSink<'b> {
    code.f64_const(1.0.into()).f64_mul()
}

impl Translator<'_> {
    /// Writes code for a value in the representation of its type.
    pub(super) fn emit(&mut self, value: Value) {
        let mut code = self.code();
        match (value.place, value.ty.representation()) {
            (Place::Local(local), _) => code.local_get(local),
            (Place::Constant(bits), ValType::I32) => {
                code.i32_const(Boxed(bits).payload().cast_signed())
            }
            (Place::Constant(bits), ValType::F64) => code.f64_const(f64::from_bits(bits).into()),
            (Place::Constant(bits), _) => code.i64_const(bits.cast_signed()),
            (Place::Frame, _) => unreachable!("only exits have such values"),
        };
    }

    /// The same for a type that has been joined with the value's.
    pub(super) fn emit_as(&mut self, value: Value, ty: Type) {
        match ty {
            Type::Boxed | Type::Unchecked => self.emit_boxed(value),
            Type::Float => self.emit_float(value),
            _ => self.emit(value),
        }
    }

    /// The value is a number.
    pub(super) fn emit_float(&mut self, value: Value) {
        match (value.ty, value.place) {
            (Type::Int(_), Place::Constant(bits)) => {
                self.code().f64_const(float_of(bits.cast_signed()).into());
            }
            (Type::Int(_), _) => {
                self.emit(value);
                self.code().f64_convert_i64_s();
            }
            _ => self.emit(value),
        }
    }

    pub(super) fn emit_boxed(&mut self, value: Value) {
        match value.ty {
            Type::Boxed | Type::Unchecked | Type::Catch => self.emit(value),
            Type::Int(range) => self.box_int(value, range),
            Type::Float => {
                self.emit(value);
                reveal_float(&mut self.code());
                self.box_float();
            }
            Type::Bool => self.box_payload(value, tag::BOOL),
            Type::Object(_) => self.box_payload(value, tag::OBJECT),
            Type::Letter => {
                engine::letter(0);
                self.emit(value);
                self.code()
                    .i32_const(3)
                    .i32_shl()
                    .i64_load(at(layout().letters));
            }
            Type::Iterated | Type::Cursor => self.set_back(Setback::NeedsIterator),
        }
    }

    fn box_payload(&mut self, value: Value, tag: i32) {
        self.emit(value);
        self.code()
            .i64_extend_i32_u()
            .i64_const(Boxed::new(tag, 0).0.cast_signed())
            .i64_or();
    }

    fn box_float(&mut self) {
        self.code()
            .i64_reinterpret_f64()
            .i64_const(Boxed::FLOAT_SHIFT.cast_signed())
            .i64_sub();
    }

    fn box_int(&mut self, value: Value, range: Range) {
        self.emit(value);
        if range.is_within(Range::LENGTH) {
            return;
        }
        if range.is_within(Range::INT32) {
            self.code().i32_wrap_i64().i64_extend_i32_u();
            return;
        }

        self.emit(value);
        self.code()
            .i64_extend32_s()
            .i64_eq()
            .if_(BlockType::Result(ValType::I64));
        self.emit(value);
        self.code().i32_wrap_i64().i64_extend_i32_u().else_();
        self.emit_float(value);
        self.box_float();
        self.code().end();
    }

    /// Writes code for the tag of a value.
    pub(super) fn emit_tag(&mut self, value: Value) {
        self.emit_boxed(value);
        self.code().i64_const(32).i64_shr_u().i32_wrap_i64();
    }

    /// Writes code for whether its tag is one of these.
    pub(super) fn emit_has_tag(&mut self, value: Value, first: i32, last: i32) {
        self.emit_tag(value);
        if first == last {
            self.code().i32_const(first).i32_eq();
        } else {
            self.code()
                .i32_const(first)
                .i32_sub()
                .i32_const(last - first)
                .i32_le_u();
        }
    }

    /// Gives a boxed slot the narrowest type for these kinds.
    pub(super) fn narrow(&mut self, slot: usize, kinds: Kinds) {
        let value = self.state.slots[slot];
        if !value.ty.is_boxed() || matches!(value.place, Place::Constant(_)) {
            return;
        }

        let narrowed = match Type::of(kinds) {
            Type::Int(_) => self.unbox_int(value, kinds),
            Type::Float => self.unbox_float(value, kinds),
            Type::Bool => self.unbox_payload(value, tag::BOOL, Type::Bool),
            Type::Object(_) => self.unbox_payload(value, tag::OBJECT, Type::ANY_OBJECT),
            _ => return,
        };
        self.refine(value, narrowed);
    }

    /// Narrows an operand to what the instruction has seen there, and returns it.
    pub(super) fn narrowed(&mut self, depth: usize) -> Value {
        self.narrow(self.slot(depth), self.site.operands[depth]);
        self.operand(depth)
    }

    /// The type that [`Self::narrowed`] would give an operand.
    pub(super) fn expected(&self, depth: usize) -> Type {
        let value = self.operand(depth);
        match (value.ty, value.place) {
            (Type::Boxed | Type::Unchecked, Place::Local(_)) => Type::of(self.site.operands[depth]),
            (ty, _) => ty,
        }
    }

    /// Replaces all copies of a value with what is now known of it.
    pub(super) fn refine(&mut self, old: Value, new: Value) {
        for slot in &mut self.state.slots {
            if slot.is_same_as(old) {
                *slot = new.held(if new.may_be_counted() {
                    slot.hold
                } else {
                    Hold::Lasting
                });
            }
        }
    }

    fn unbox_payload(&mut self, value: Value, tag: i32, ty: Type) -> Value {
        self.emit_has_tag(value, tag, tag);
        self.fail_unless();
        self.emit(value);
        self.code().i32_wrap_i64();
        self.keep_plain(ty)
    }

    fn unbox_int(&mut self, value: Value, kinds: Kinds) -> Value {
        let result = self.locals.temporary(ValType::I64);
        self.emit_has_tag(value, tag::INT, tag::INT);
        if kinds.are_only(Kinds::INT) {
            self.fail_unless();
            self.emit(value);
            self.code().i64_extend32_s().local_set(result);
        } else {
            self.open_if();
            self.emit(value);
            self.code().i64_extend32_s().local_set(result).else_();
            self.emit_unboxed_float(value);
            let float = self.keep_plain(Type::Float);
            let integer = self.exact_int(float, kinds);
            self.emit(integer);
            self.code().local_set(result);
            self.close();
        }

        Value {
            ty: Type::of(kinds),
            place: Place::Local(result),
            hold: Hold::Lasting,
        }
    }

    fn unbox_float(&mut self, value: Value, kinds: Kinds) -> Value {
        if !kinds.have(Kinds::INT) {
            self.emit_unboxed_float(value);
            return self.keep_plain(Type::Float);
        }

        self.emit_has_tag(value, tag::INT, tag::INT);
        self.open_if();
        self.emit(value);
        self.code().i32_wrap_i64().f64_convert_i32_s();
        let result = self.keep_plain(Type::Float);

        self.code().else_();
        self.emit_unboxed_float(value);
        self.set(result);
        self.close();
        result
    }

    fn emit_unboxed_float(&mut self, value: Value) {
        self.emit_has_tag(value, tag::FIRST, tag::LAST);
        self.fail_if();
        self.emit(value);
        self.code()
            .i64_const(Boxed::FLOAT_SHIFT.cast_signed())
            .i64_add()
            .f64_reinterpret_i64();
    }

    /// Moves what the code has just computed into the local of a result that has several ways to
    /// it.
    pub(super) fn set(&mut self, result: Value) {
        if let Place::Local(local) = result.place {
            self.code().local_set(local);
        }
    }

    /// A number as an integer of these kinds.
    pub(super) fn exact_int(&mut self, number: Value, kinds: Kinds) -> Value {
        if number.ty != Type::Float {
            return number;
        }

        self.emit(number);
        self.code().i64_trunc_sat_f64_s();
        let integer = self.keep_plain(Type::Int(Range::new(i64::MIN, i64::MAX)));

        self.emit_float(integer);
        self.emit(number);
        self.code().f64_ne();
        self.fail_if();

        self.emit(integer);
        self.code().i64_eqz();
        self.open_if();
        self.code().f64_const(1.0.into());
        self.emit(number);
        self.code().f64_div().f64_const(0.0.into()).f64_lt();
        self.fail_if();
        self.close();

        let bounds = if kinds.are_only(Kinds::INT32) {
            Range::INT32
        } else {
            Range::SAFE
        };
        self.bounded(integer, bounds)
    }

    /// A float that has been computed, as an integer if the instruction has given only those.
    pub(super) fn settle(&mut self, float: Value) -> Value {
        if self.results.are_only(Kinds::INTEGER) {
            self.exact_int(float, self.results)
        } else {
            float
        }
    }

    /// Guards that an integer is in a range.
    pub(super) fn bounded(&mut self, integer: Value, bounds: Range) -> Value {
        let range = integer.range();
        if range.is_within(bounds) {
            return integer;
        }

        self.emit(integer);
        if range.min >= bounds.min {
            self.code().i64_const(bounds.max).i64_gt_s();
        } else if range.max <= bounds.max {
            self.code().i64_const(bounds.min).i64_lt_s();
        } else {
            self.code()
                .i64_const(bounds.min)
                .i64_sub()
                .i64_const(bounds.max - bounds.min)
                .i64_gt_u();
        }
        self.fail_if();

        let bounded = Value {
            ty: Type::Int(range.clamped(bounds)),
            ..integer
        };
        self.refine(integer, bounded);
        bounded
    }

    /// Guards that a slot has an object. `None` if it is known to have none.
    pub(super) fn object(&mut self, slot: usize) -> Option<Value> {
        self.narrow(slot, Kinds::OBJECT);
        let value = self.state.slots[slot];
        matches!(value.ty, Type::Object(_)).then_some(value)
    }

    pub(super) fn guard_class(&mut self, object: Value, class: u8) -> Value {
        if object.facts().class != Some(class) {
            self.emit(object);
            self.code()
                .i32_load16_u(at(layout().class))
                .i32_const(class.into())
                .i32_ne();
            self.fail_if();
        }

        let facts = Facts {
            class: Some(class),
            ..object.facts()
        };
        self.learn(object, facts)
    }

    pub(super) fn guard_shape(&mut self, object: Value, shape: Shape) -> Value {
        if object.facts().shape != Some(shape) {
            self.emit_has_shape(object, shape);
            self.fail_unless();
        }

        let facts = Facts {
            shape: Some(shape),
            ..object.facts()
        };
        self.learn(object, facts)
    }

    pub(super) fn emit_has_shape(&mut self, object: Value, shape: Shape) {
        self.emit(object);
        self.code().i32_load(at(layout().shape));
        self.emit_address(shape.address());
        self.code().i32_eq();
    }

    pub(super) fn learn(&mut self, object: Value, facts: Facts) -> Value {
        let known = Value {
            ty: Type::Object(facts),
            ..object
        };
        self.refine(object, known);
        known
    }

    /// Comes after anything that could change the shapes for which `may_change` holds.
    pub(super) fn forget_shapes(&mut self, may_change: impl Fn(Shape) -> bool) {
        for slot in &mut self.state.slots {
            if let Type::Object(facts) = &mut slot.ty {
                facts.shape.take_if(|shape| may_change(*shape));
            }
        }
    }
}
