//! Counts references, but only where it matters.
//!
//! A value that is read from an object or from another slot is borrowed. It gets a reference of its
//! own only before something could free it. So a loop that computes with numbers counts none.

use super::Translator;
use crate::jit::assembler::Helper;
use crate::jit::feedback::Kinds;
use crate::jit::layout::COUNT_BYTES;
use crate::jit::value::{Boxed, Hold, Type, Value, tag};
use crate::side_module::at;
use wasm_encoder::ValType;

/// What a store expects to overwrite.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Overwritten {
    /// Nothing, or a value that a guard has shown to need no release.
    Plain,
    Any,
}

impl Translator<'_> {
    /// Replaces the `count` top values with these of them.
    pub(super) fn shuffle(&mut self, count: usize, order: &[usize]) {
        let first = self.state.slots.len() - count;
        for index in order {
            self.push(self.state.slots[first + index].copy());
        }
        self.remove(first, count);
    }

    /// Replaces the `count` top values with a result, which may be borrowed from them.
    pub(super) fn replace(&mut self, count: usize, result: Value) {
        self.push(result);
        self.remove(self.slot(count), count);
    }

    pub(super) fn pop(&mut self, count: usize) {
        self.remove(self.state.slots.len() - count, count);
    }

    pub(super) fn remove(&mut self, first: usize, count: usize) {
        self.forget_borrowed(first, count);
        for slot in first..first + count {
            self.assign(slot, Value::UNDEFINED);
        }
        self.state.slots.drain(first..first + count);
    }

    /// These slots are not read again, and so should not get references of their own.
    fn forget_borrowed(&mut self, first: usize, count: usize) {
        for slot in &mut self.state.slots[first..first + count] {
            if slot.hold != Hold::Owned {
                *slot = Value::UNDEFINED;
            }
        }
    }

    /// Gives a slot a new value, and lets go of its old one.
    pub(super) fn assign(&mut self, slot: usize, value: Value) {
        let old = std::mem::replace(&mut self.state.slots[slot], value);
        if old.hold != Hold::Owned || !old.may_be_counted() {
            return;
        }

        let is_heir = |other: &&mut Value| other.is_same_as(old) && other.hold != Hold::Owned;
        if let Some(heir) = self.state.slots.iter_mut().find(is_heir) {
            heir.hold = Hold::Owned;
            return;
        }

        self.secure_borrowed();
        self.release(old);
    }

    /// Gives a slot a reference of its own.
    pub(super) fn own(&mut self, slot: usize) {
        let value = self.state.slots[slot];
        if value.hold != Hold::Owned && value.may_be_counted() {
            self.retain(value);
            self.state.slots[slot].hold = Hold::Owned;
        }
    }

    /// Pops the top value, with a reference that the caller must pass on.
    pub(super) fn take_owned(&mut self) -> Value {
        let value = self.operand(0);
        self.own(self.slot(0));
        self.state.slots.pop();
        self.note_effect();
        value
    }

    /// Comes before anything that could free a value. A copy of an owned slot stays borrowed.
    pub(super) fn secure_borrowed(&mut self) {
        for slot in 0..self.state.slots.len() {
            let value = self.state.slots[slot];
            let is_owner = |other: &Value| other.is_same_as(value) && other.hold == Hold::Owned;
            if value.hold == Hold::Borrowed && !self.state.slots.iter().any(is_owner) {
                self.own(slot);
            }
        }
    }

    pub(super) fn release_all(&mut self) {
        for value in std::mem::take(&mut self.state.slots) {
            if value.hold == Hold::Owned && value.may_be_counted() {
                self.release(value);
            }
        }
    }

    /// A number or a boolean most likely replaces another one.
    pub(super) fn guess_overwritten(&self) -> Overwritten {
        if self.site.operands[0].are_only(Kinds::NUMBER | Kinds::BOOL) {
            Overwritten::Plain
        } else {
            Overwritten::Any
        }
    }

    /// Guards the guess about the value at the address in a local.
    pub(super) fn guard_overwritten(&mut self, address: u32, overwritten: Overwritten) {
        if overwritten == Overwritten::Plain {
            self.code().local_get(address).i64_load(at(0));
            self.emit_is_counted();
            self.fail_if();
        }
    }

    /// Pops the top value, and stores it at the address in a local. Then pops `below` more.
    pub(super) fn store(&mut self, address: u32, overwritten: Overwritten, below: usize) {
        // A cycle that takes the last reference from outside is garbage, with all that it holds.
        let is_moved = self.operand(0).hold == Hold::Owned;
        let value = self.take_owned();
        if is_moved {
            self.forget_borrowed(self.state.slots.len() - below, below);
            self.secure_borrowed();
        }

        let mut old = Value::UNDEFINED;
        if overwritten == Overwritten::Any {
            self.code().local_get(address).i64_load(at(0));
            old = self.keep(Type::Boxed, Hold::Owned);
        }

        self.code().local_get(address);
        self.emit_boxed(value);
        self.code().i64_store(at(0));

        self.push(old);
        self.pop(below + 1);
    }

    fn retain(&mut self, value: Value) {
        self.if_counted(value, |this| _ = this.add_to_count(1));
    }

    fn release(&mut self, value: Value) {
        self.if_counted(value, |this| {
            let count = this.add_to_count(-1);
            this.code().local_get(count).i32_eqz();
            this.open_if();
            let ty = if value.ty == Type::Iterated {
                Type::ANY_OBJECT
            } else {
                value.ty
            };
            this.emit_boxed(Value { ty, ..value });
            this.call_helper(Helper::FreeValue);
            this.close();
        });
    }

    /// `change` writes code that takes the address of what the value refers to.
    fn if_counted(&mut self, value: Value, change: impl FnOnce(&mut Self)) {
        self.note_effect();
        if matches!(value.ty, Type::Object(_) | Type::Iterated) {
            self.emit(value);
            change(self);
            return;
        }

        self.emit_boxed(value);
        self.emit_is_counted();
        self.open_if();
        self.emit_boxed(value);
        self.code().i32_wrap_i64();
        change(self);
        self.close();
    }

    /// Takes an address, and returns a local with its new count of references.
    pub(super) fn add_to_count(&mut self, change: i32) -> u32 {
        let local = self.locals.scratch(ValType::I32);
        let mut code = self.code();
        code.i32_const(COUNT_BYTES).i32_sub().local_tee(local);
        code.local_get(local)
            .i32_load(at(0))
            .i32_const(change)
            .i32_add();
        code.local_tee(local).i32_store(at(0));
        local
    }

    /// Takes a boxed value.
    fn emit_is_counted(&mut self) {
        let least = Boxed::new(tag::FIRST, 0).0.cast_signed();
        self.code().i64_const(least).i64_ge_u();
    }
}
