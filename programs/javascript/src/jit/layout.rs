//! Where the engine keeps things in memory. `engine/jit/interface.h` fills in or asserts all of it.

use super::engine::Atom;

/// `jit_layout`: offsets of fields, addresses of variables, and names.
#[derive(Debug)]
#[repr(C)]
pub(super) struct Layout {
    pub(super) class: u32,
    pub(super) shape: u32,
    pub(super) properties: u32,
    pub(super) element_count: u32,
    pub(super) elements: u32,
    pub(super) bytecode: u32,
    pub(super) closure: u32,
    pub(super) profile: u32,
    pub(super) variable_value: u32,
    pub(super) characters: u32,
    pub(super) frame_args: u32,
    pub(super) frame_variables: u32,
    pub(super) frame: u32,
    pub(super) function: u32,
    pub(super) this: u32,
    pub(super) new_target: u32,

    pub(super) budget: u32,
    pub(super) has_immutable_buffers: u32,
    pub(super) letters: u32,

    pub(super) empty_atom: Atom,
    pub(super) length_atom: Atom,
    pub(super) prototype_atom: Atom,
    pub(super) next_atom: Atom,
    pub(super) return_atom: Atom,
    pub(super) iterator_atom: Atom,
}

pub(super) const VALUE_BYTES: u32 = 8;
/// The count of references is in the bytes before an object, a string or a shape.
pub(super) const COUNT_BYTES: i32 = 4;

/// The word of an object that has its flags, and its class in the upper half.
pub(super) const OBJECT_FLAGS: u32 = 8;
pub(super) const IS_PROTOTYPE: u32 = 1 << 0;
pub(super) const IS_EXTENSIBLE: u32 = 1 << 1;
pub(super) const IS_WATCHED: u32 = 1 << 9;

/// A string begins with its length, whose highest bit says that it has 16-bit characters. These
/// bits of the next word are 0 if the characters follow the string.
pub(super) const STRING_KIND: u32 = 3 << 28;

/// Flags of a property in a shape.
pub(super) mod property {
    pub(in crate::jit) const WRITABLE: u32 = 1 << 1;
    /// Configurable, writable and enumerable.
    pub(in crate::jit) const ORDINARY: u32 = 7;
    pub(in crate::jit) const ARRAY_LENGTH: u32 = 1 << 3;
    /// 0 if the property simply has a value.
    pub(in crate::jit) const TYPE: u32 = 3 << 4;
}

pub(super) mod class {
    pub(in crate::jit) const OBJECT: u8 = 1;
    pub(in crate::jit) const ARRAY: u8 = 2;
    pub(in crate::jit) const FUNCTION: u8 = 13;
    pub(in crate::jit) const TYPED_ARRAYS: std::ops::RangeInclusive<u8> = 22..=33;
}

/// The kinds of elements that compiled code reads itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Element {
    Value,
    Clamped,
    Int8,
    Uint8,
    Int16,
    Uint16,
    Int32,
    Uint32,
    Float32,
    Float64,
}

impl Element {
    pub(super) const fn of_class(class: u8) -> Option<Self> {
        Some(match class {
            class::ARRAY => Self::Value,
            22 => Self::Clamped,
            23 => Self::Int8,
            24 => Self::Uint8,
            25 => Self::Int16,
            26 => Self::Uint16,
            27 => Self::Int32,
            28 => Self::Uint32,
            32 => Self::Float32,
            33 => Self::Float64,
            _ => return None,
        })
    }

    /// The logarithm of its size.
    pub(super) const fn shift(self) -> i32 {
        match self {
            Self::Clamped | Self::Int8 | Self::Uint8 => 0,
            Self::Int16 | Self::Uint16 => 1,
            Self::Int32 | Self::Uint32 | Self::Float32 => 2,
            Self::Value | Self::Float64 => 3,
        }
    }
}
