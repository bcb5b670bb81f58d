//! Translates small functions in the place of their calls. They get a frame only at an exit, so
//! they must neither call anything else nor need the interpreter.

use super::control::Target;
use super::{Setback, Translator};
use crate::jit::bytecode::{CallKind, Op};
use crate::jit::compiler::Function;
use crate::jit::engine::{Access, Lookup, Object, Profile, layout};
use crate::jit::feedback::{Callee, Flag};
use crate::jit::layout::class;
use crate::jit::transfer::{Frame, MAX_SLOTS};
use crate::jit::value::{Hold, Value};
use crate::side_module::at;

/// Bytes of bytecode: of one function, and of all that are inlined into another.
const MAX_BYTES: usize = 500;
const MAX_TOTAL_BYTES: usize = 3000;
/// `INLINED_CALLS` in `engine/jit/running.h` is above this.
const MAX_DEPTH: usize = 5;

/// The function that is being compiled, or a call that is being inlined.
#[derive(Debug, Clone, Copy)]
pub(super) struct Scope<'a> {
    pub(super) function: &'a Function,
    pub(super) frame: Frame,
    /// The same in each pass, and 0 for the outermost.
    pub(super) number: usize,
}

impl<'a> Scope<'a> {
    pub(super) const fn outermost(function: &'a Function) -> Self {
        let frame = Frame {
            profile: function.profile,
            base: 0,
            call: None,
        };
        Self {
            function,
            frame,
            number: 0,
        }
    }

    /// The caller's slot that has the closure.
    pub(super) fn callee_slot(&self) -> Option<usize> {
        let Op::Call(argc, _) = self.frame.call?.op else {
            return None;
        };
        // A constructor is its own `new.target`, which has this slot.
        Some(self.frame.base - 1 - argc - 1)
    }

    fn is_construction(&self) -> bool {
        matches!(
            self.frame.call.map(|call| call.op),
            Some(Op::Call(_, CallKind::Constructor))
        )
    }

    const fn end(&self) -> Target {
        Target {
            scope: self.number,
            block: None,
        }
    }
}

impl<'a> Translator<'a> {
    /// Returns whether the call can return, or `None` if it is not inlined.
    pub(super) fn inline(&mut self, argc: usize, kind: CallKind) -> Option<bool> {
        let profile = match (self.site.callee()?, kind) {
            (Callee::Other(object), CallKind::Constructor) if !self.site.is(Flag::Irregular) => {
                object.constructor_profile()?
            }
            (Callee::Script(profile), _) => profile,
            (Callee::Other(_), _) => return None,
        };
        let function = self.inlinable(profile)?;

        let count = self.lessons.scope_numbers.len();
        let key = (self.scope().number, self.instruction.at);
        let number = *self.lessons.scope_numbers.entry(key).or_insert(count + 1);
        if self.lessons.not_inlined.contains(&number) {
            return None;
        }

        let state_before = self.state.clone();
        let call = self.instruction;
        let code_length = self.pass.code.len();
        let returns = self.translate_call(function, number, argc, kind);
        if returns.is_some() && self.pass.setback != Some(Setback::NeedsFrame) {
            return returns;
        }

        // The next pass does without the exits that this attempt has left.
        self.pass
            .setback
            .take_if(|setback| *setback == Setback::NeedsFrame);
        self.pass.is_outdated = true;
        self.lessons.not_inlined.insert(number);

        self.resume(state_before);
        self.instruction = call;
        self.pass.code.truncate(code_length);
        None
    }

    fn inlinable(&self, profile: &Profile) -> Option<&'a Function> {
        let bytes = profile.bytecode().len();
        let is_small = bytes <= MAX_BYTES && self.pass.inlined_bytes + bytes <= MAX_TOTAL_BYTES;
        let has_room = self.scopes.len() <= MAX_DEPTH
            && self.state.slots.len() + profile.variables() < MAX_SLOTS / 2;
        let is_plain = !profile.can_suspend
            && !profile.has_captured_variables
            && !profile.is_derived_constructor;
        let is_recursive = self
            .scopes
            .iter()
            .any(|scope| std::ptr::eq(scope.function.profile, profile));
        if !is_small || !has_room || !is_plain || is_recursive || !profile.is_watched() {
            return None;
        }

        let function = &self.around.functions[profile.number.get()];
        let has_run = |at| profile.site(at).is(Flag::Seen);
        let mut instructions = function.instructions.iter();
        let has_step = instructions.any(|instruction| {
            matches!(instruction.op, Op::Step | Op::Closure | Op::ReadArguments)
                && has_run(instruction.at)
        });
        (has_run(0) && !has_step).then_some(function)
    }

    fn translate_call(
        &mut self,
        function: &'a Function,
        number: usize,
        argc: usize,
        kind: CallKind,
    ) -> Option<bool> {
        let profile = function.profile;
        let first_arg = self.state.slots.len() - argc;
        let this = match kind {
            CallKind::Constructor => self.construct(first_arg - 2)?,
            CallKind::Method { .. } => {
                self.guard_closure(first_arg - 1, profile)?;
                self.state.slots[first_arg - 2].copy()
            }
            CallKind::Function { .. } => {
                self.guard_closure(first_arg - 1, profile)?;
                Value::UNDEFINED
            }
        };

        self.push(this);
        let frame = Frame {
            profile,
            base: self.state.slots.len(),
            call: Some(self.instruction),
        };

        for variable in 0..profile.variables() {
            let is_given = variable < argc.min(profile.arg_count);
            self.push(if is_given {
                self.state.slots[first_arg + variable].copy()
            } else {
                Value::UNDEFINED
            });
        }

        self.pass.inlined_bytes += profile.bytecode().len();
        self.pass.sources.push(profile);

        let scope = Scope {
            function,
            frame,
            number,
        };
        self.scopes.push(scope);
        self.open_block(Some(scope.end()));
        self.open_members(&function.graph.members);
        self.jump(0);
        self.translate_members(&function.graph.members);
        self.close();
        self.scopes.pop();

        let Some(state) = self.take_state(scope.end()) else {
            self.code().unreachable();
            return Some(false);
        };
        self.resume(state);
        Some(true)
    }

    /// Guards that a slot has a closure of this function.
    fn guard_closure(&mut self, slot: usize, profile: &Profile) -> Option<()> {
        let closure = self.object(slot)?;
        self.guard_class(closure, class::FUNCTION);

        self.emit(closure);
        self.code()
            .i32_load(at(layout().bytecode))
            .i32_load(at(layout().profile));
        self.emit_address(profile.address());
        self.code().i32_ne();
        self.fail_if();
        Some(())
    }

    /// Guards the constructor in this slot, `new.target` and the prototype. Returns the new object.
    fn construct(&mut self, slot: usize) -> Option<Value> {
        let Some(Callee::Other(constructor)) = self.site.callee() else {
            return None;
        };
        let lookup = Lookup::new(Some(constructor), layout().prototype_atom, Access::Read)?;
        let prototype = Object::held(lookup.value())?;

        self.guard_object(slot, constructor)?;
        if !self.state.slots[slot + 1].is_same_as(self.state.slots[slot]) {
            self.guard_object(slot + 1, constructor)?;
        }
        self.guard_lookup(lookup, Access::Read, prototype);
        Some(self.allocate(prototype))
    }

    /// Guards that a slot has this very object.
    pub(super) fn guard_object(&mut self, slot: usize, object: Object) -> Option<()> {
        let value = self.object(slot)?;
        self.emit(value);
        self.emit_address(object.address());
        self.code().i32_ne();
        self.fail_if();
        Some(())
    }

    /// Replaces the call's operands and slots with the top value.
    pub(super) fn return_from_inlined(&mut self) {
        let scope = self.scope();
        if scope.is_construction() {
            if self.operand(0) != Value::UNDEFINED {
                self.set_back(Setback::NeedsFrame);
            }
            let this = self.state.slots[scope.frame.base - 1].copy();
            self.replace(1, this.held(this.hold.max(Hold::Borrowed)));
        }

        let first = scope.frame.base - 1 - scope.frame.call.map_or(0, |call| call.pops);
        self.remove(first, self.slot(0) - first);

        let has_run = |at| scope.function.profile.site(at).is(Flag::Seen);
        let returns = scope.function.instructions.iter().filter(|instruction| {
            let is_tail_call = matches!(instruction.op, Op::Call(_, kind) if kind.is_tail());
            (instruction.op == Op::Return || is_tail_call) && has_run(instruction.at)
        });
        if returns.count() == 1 {
            self.hand_over(scope.end());
        } else {
            self.merge(scope.end());
        }
    }
}
