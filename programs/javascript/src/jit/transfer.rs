//! Moves a running call between the interpreter's frame and the locals of compiled code.
//!
//! The code only copies its locals to or from a buffer. What they mean is described here, which
//! keeps the many exits of a function short.

use super::bytecode::{CallKind, Instruction, Op};
use super::engine::{self, Activation, Profile};
use super::value::{Boxed, Hold, Place, Type, Value, float_of, tag};
use crate::side_module::address_of;
use std::sync::atomic::{AtomicU64, Ordering};

/// Most slots of a function, together with those that are inlined in it.
pub(super) const MAX_SLOTS: usize = 512;

static BUFFER: [AtomicU64; MAX_SLOTS] = [const { AtomicU64::new(0) }; MAX_SLOTS];

pub(super) fn buffer_address(index: usize) -> u32 {
    address_of(&raw const BUFFER[index])
}

/// A place where compiled code takes over a running call.
#[derive(Debug)]
pub(super) struct Entry {
    pub(super) at: u32,
    /// What the code expects as its second parameter.
    pub(super) number: u32,
    /// What it expects in the buffer. It does not read those that are constants.
    pub(super) slots: Vec<Value>,
}

impl Entry {
    /// Fills the buffer, unless a value has another type than the code expects. The code takes the
    /// stack, while the frame keeps its references to the variables.
    pub(super) fn take_over(&self, activation: Activation, profile: &Profile) -> Option<u32> {
        let needed = || {
            let slots = self.slots.iter().enumerate();
            slots.filter(|(_, slot)| matches!(slot.place, Place::Local(_)))
        };

        for (index, slot) in needed() {
            let value = activation.slot(index);
            let bits = match slot.ty {
                Type::Iterated => {
                    let (array, _) = value.iterated_array(activation.slot(index + 1))?;
                    array.0
                }
                Type::Cursor => {
                    let (_, cursor) = activation.slot(index - 1).iterated_array(value)?;
                    u64::from(cursor)
                }
                _ if index >= profile.variables()
                    && value.is_counted()
                    && slot.hold != Hold::Owned =>
                {
                    return None;
                }
                ty => ty.unbox(value)?,
            };
            BUFFER[index].store(bits, Ordering::Relaxed);
        }

        for (index, slot) in needed() {
            match slot.ty {
                Type::Iterated => {
                    Boxed(BUFFER[index].load(Ordering::Relaxed)).retain();
                    activation.slot(index).release();
                }
                Type::Cursor => activation.slot(index).release(),
                _ if index < profile.variables() && slot.hold == Hold::Owned => {
                    activation.slot(index).retain();
                }
                _ => {}
            }
        }

        Some(self.number)
    }
}

/// The part of the slots that belongs to one call.
#[derive(Debug, Clone, Copy)]
pub(super) struct Frame {
    pub(super) profile: &'static Profile,
    /// Its first argument. In an inlined call, the slot before that has `this`.
    pub(super) base: usize,
    /// The instruction of the caller, if the call is inlined.
    pub(super) call: Option<Instruction>,
}

/// A place where compiled code hands its call to the interpreter.
#[derive(Debug)]
pub(super) struct Exit {
    /// The instruction of the last frame that the interpreter goes on with.
    pub(super) at: u32,
    pub(super) frames: Vec<Frame>,
    /// Their locals are places in the buffer.
    pub(super) slots: Vec<Value>,
    /// The instructions whose guesses lead here.
    pub(super) guesses: Vec<(&'static Profile, u32)>,
    pub(super) count: u32,
}

impl Exit {
    /// Fills in the frames. If a call or a step was interrupted, the engine knows the position.
    pub(super) fn hand_over(&self, activation: Activation, is_interrupted: bool) {
        // All references are counted before any is released.
        let values: Vec<Boxed> = (0..self.slots.len())
            .map(|index| self.owned(index, activation))
            .collect();

        for (number, frame) in self.frames.iter().enumerate() {
            let inner = self.frames.get(number + 1);
            let end = inner.map_or(values.len(), |inner| inner.base - 1);
            fill(activation, frame.profile, &values[frame.base..end]);

            let depth = end - frame.base - frame.profile.variables();
            match inner.and_then(|inner| inner.call) {
                Some(call) => {
                    let (argc, kind) = call_of(&call);
                    activation.set_position(call.next, depth);
                    activation.push_inlined(argc, kind, values[end]);
                }
                None if is_interrupted => {}
                None => activation.set_position(self.at, depth),
            }
        }

        for (index, slot) in self.slots.iter().enumerate() {
            if slot.ty == Type::Iterated && slot.hold == Hold::Owned {
                self.boxed(index, activation).release();
            }
        }
    }

    fn owned(&self, index: usize, activation: Activation) -> Boxed {
        let slot = self.slots[index];
        let value = self.boxed(index, activation);
        if slot.ty == Type::Iterated {
            let cursor = Boxed(self.bits(index + 1, activation)).payload();
            let has_ended = cursor.cast_signed() < 0;
            return if has_ended {
                Boxed::UNDEFINED
            } else {
                value.new_array_iterator(cursor)
            };
        }

        if value.is_counted() && slot.hold != Hold::Owned {
            value.retain();
        }
        value
    }

    fn boxed(&self, index: usize, activation: Activation) -> Boxed {
        let bits = self.bits(index, activation);
        let low = Boxed(bits).payload();
        match self.slots[index].ty {
            Type::Int(_) => Boxed::number(float_of(bits.cast_signed())),
            Type::Float => Boxed::number(f64::from_bits(bits)),
            Type::Bool => Boxed::new(tag::BOOL, low),
            Type::Letter => engine::letter(low.to_le_bytes()[0]),
            Type::Object(_) | Type::Iterated => Boxed::new(tag::OBJECT, low),
            Type::Cursor => Boxed::new(tag::OBJECT, engine::originals().array_next.address()),
            Type::Boxed | Type::Unchecked | Type::Catch => Boxed(bits),
        }
    }

    fn bits(&self, index: usize, activation: Activation) -> u64 {
        match self.slots[index].place {
            Place::Constant(bits) => bits,
            Place::Local(place) => BUFFER[place as usize].load(Ordering::Relaxed),
            Place::Frame => activation.slot(index).0,
        }
    }
}

fn fill(activation: Activation, profile: &Profile, values: &[Boxed]) {
    for (index, value) in values.iter().enumerate() {
        if profile.is_captured(index) {
            continue;
        }
        if index < profile.variables() {
            activation.slot(index).release();
        }
        activation.set_slot(index, *value);
    }
}

fn call_of(instruction: &Instruction) -> (usize, CallKind) {
    match instruction.op {
        Op::Call(argc, kind) => (argc, kind),
        _ => unreachable!("only calls are inlined"),
    }
}
