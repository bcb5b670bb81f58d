//! Places where paths meet. Each slot has one type there, and lives in its home local.

use super::control::Target;
use super::{Basis, Setback, State, Translator};
use crate::jit::assembler::ENTRY;
use crate::jit::feedback::Kinds;
use crate::jit::liveness::Live;
use crate::jit::transfer::{Entry, buffer_address};
use crate::jit::value::{Hold, Place, Type, Value};
use crate::side_module::at;
use wasm_encoder::ValType;

impl Translator<'_> {
    /// Jumps to a place that has no other way in, and so goes on with the same state.
    pub(super) fn hand_over(&mut self, target: Target) {
        self.pass.handed.insert(target, self.state.clone());
        self.branch_to(target);
    }

    /// Jumps to a place that has several ways in.
    pub(super) fn merge(&mut self, target: Target) {
        let wanted = self.join(target, &self.state.slots.clone());
        self.pass.relied_on.insert(target);

        for (index, wanted) in wanted.iter().enumerate() {
            if wanted.hold == Hold::Owned {
                self.own(index);
            }
        }

        // The values go through the operand stack, because one may be in the home of another.
        let mut homes = Vec::new();
        for (value, wanted) in self.state.slots.clone().into_iter().zip(wanted) {
            let is_converted = wanted.ty.is_boxed() && !value.ty.is_boxed();
            if let Place::Local(home) = wanted.place
                && (value.place != wanted.place || is_converted)
            {
                self.emit_as(value, wanted.ty);
                homes.push(home);
            }
        }

        self.pass.most_moves = self.pass.most_moves.max(homes.len());
        for home in homes.into_iter().rev() {
            self.code().local_set(home);
        }
        self.branch_to(target);
    }

    /// The state at the beginning of a place. `None` if nothing leads there.
    pub(super) fn take_state(&mut self, target: Target) -> Option<State> {
        if let Some(state) = self.pass.handed.remove(&target) {
            return Some(state);
        }

        self.pass.relied_on.insert(target);
        Some(State {
            slots: self.lessons.merges.get(&target)?.clone(),
            checkpoint: None,
        })
    }

    /// Widens the slots of a merge so that they can take these, and returns them.
    fn join(&mut self, target: Target, incoming: &[Value]) -> Vec<Value> {
        let earlier = self.lessons.merges.remove(&target);
        let known = earlier.as_deref().unwrap_or(incoming);
        if known.len() != incoming.len() {
            self.set_back(Setback::Impossible);
            return incoming.to_vec();
        }

        let mut joined = Vec::with_capacity(incoming.len());
        for (index, (one, other)) in known.iter().zip(incoming).enumerate() {
            if one == other && matches!(one.place, Place::Constant(_)) {
                joined.push(*one);
                continue;
            }

            let ty = one.ty.joined(other.ty);
            let needs_iterator = [one, other]
                .iter()
                .any(|value| value.ty != ty && matches!(value.ty, Type::Iterated | Type::Cursor));
            if needs_iterator {
                self.set_back(Setback::NeedsIterator);
            }
            joined.push(Value {
                ty,
                place: self.locals.home(index, ty),
                hold: one.hold.max(other.hold),
            });
        }

        if earlier.as_ref() != Some(&joined) && self.pass.relied_on.contains(&target) {
            self.pass.is_outdated = true;
        }
        self.lessons.merges.insert(target, joined.clone());
        joined
    }

    pub(super) fn drop_dead_variables(&mut self, live: Live) {
        let base = self.scope().frame.base;
        let dead = (0..self.profile().variables()).filter(|variable| !live.has(*variable));

        // The borrowed ones go first, so that they need no references of their own.
        let mut dead: Vec<usize> = dead.map(|variable| base + variable).collect();
        dead.sort_by_key(|slot| self.state.slots[*slot].hold);
        for slot in dead {
            self.assign(slot, Value::UNDEFINED);
        }
    }

    pub(super) fn is_entry(&self, index: usize) -> bool {
        let block = &self.function().graph.blocks[index];
        let is_own = self.scopes.len() == 1 && self.basis == Basis::Feedback;
        is_own && block.is_resumable() && self.profile().slots(block.at).is_some()
    }

    /// The interpreter is one of the ways into an entry, with what it has had in its frames there.
    pub(super) fn seed_entries(&mut self) {
        let function = self.function();
        let profile = function.profile;
        for (index, block) in function.graph.blocks.iter().enumerate() {
            let Some(seen) = profile.slots(block.at) else {
                continue;
            };
            if !self.is_entry(index) {
                continue;
            }

            let live = function.live[block.instructions.start];
            let mut slots: Vec<Value> = Vec::new();
            for (slot, kinds) in seen.into_iter().enumerate() {
                slots.push(if slot >= profile.variables() {
                    self.stack_seed(kinds, slots.last())
                } else if live.has(slot) && !profile.is_captured(slot) {
                    seed(Type::of(kinds), Hold::Lasting)
                } else {
                    Value::UNDEFINED
                });
            }
            self.join(self.target(index), &slots);
        }
    }

    fn stack_seed(&self, kinds: Kinds, below: Option<&Value>) -> Value {
        if below.is_some_and(|below| below.ty == Type::Iterated) {
            return seed(Type::Cursor, Hold::Lasting);
        }
        if kinds.are_only(Kinds::ARRAY_ITERATOR) && self.can_skip_iterators() {
            return seed(Type::Iterated, Hold::Owned);
        }

        let value = seed(Type::of(kinds), Hold::Owned);
        if value.may_be_counted() {
            value
        } else {
            value.held(Hold::Lasting)
        }
    }

    /// Reads the slots of an entry from the buffer.
    pub(super) fn take_over(&mut self, block: usize, number: u32) {
        let slots = self
            .take_state(self.target(block))
            .map_or_default(|state| state.slots);
        for (index, slot) in slots.iter().enumerate() {
            let Place::Local(home) = slot.place else {
                continue;
            };

            let address = at(buffer_address(index));
            let mut code = self.code();
            code.i32_const(0);
            match slot.ty.representation() {
                ValType::I32 => code.i32_load(address),
                ValType::F64 => code.f64_load(address),
                _ => code.i64_load(address),
            };
            code.local_set(home);
        }
        self.code().i32_const(0).local_set(ENTRY);

        self.pass.entries.push(Entry {
            at: self.function().graph.blocks[block].at,
            number,
            slots,
        });
    }
}

const fn seed(ty: Type, hold: Hold) -> Value {
    Value {
        ty,
        place: Place::Frame,
        hold,
    }
}
