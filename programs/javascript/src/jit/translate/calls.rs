//! Calls, and instructions that the interpreter runs for compiled code. Their operands go to the
//! frame's stack, and any script may run meanwhile.

use super::{Setback, Translator};
use crate::jit::assembler::{ACTIVATION, Helper};
use crate::jit::bytecode::{CallKind, Op};
use crate::jit::engine::layout;
use crate::jit::layout::VALUE_BYTES;
use crate::jit::value::{Boxed, Hold, Place, Type, Value, tag};
use crate::side_module::{at, narrow};
use wasm_encoder::ValType;

impl Translator<'_> {
    /// Returns whether the code can go on with the next instruction.
    pub(super) fn call(&mut self, argc: usize, kind: CallKind) -> bool {
        self.count_tick();
        let call = self.instruction;
        if self.call_built_in(argc, kind).is_none() {
            match self.inline(argc, kind) {
                Some(true) => self.instruction = call,
                Some(false) => return false,
                None => self.call_through_engine(argc, kind),
            }
        }

        if kind.is_tail() {
            return self.return_value();
        }
        true
    }

    fn call_through_engine(&mut self, argc: usize, kind: CallKind) {
        let count = self.instruction.pops;
        self.secure_borrowed();
        let stack = self.store_operands(count);

        let mut saved = self.state.slots.clone();
        for slot in saved.iter_mut().rev().take(count) {
            slot.ty = Type::Boxed;
            slot.place = Place::Frame;
        }

        let next = self.instruction.next;
        self.code().local_get(ACTIVATION);
        self.emit_stack_address(stack, saved.len() - argc);
        self.code().i32_const(narrow(argc).cast_signed());
        self.code()
            .i32_const(kind.bits().cast_signed())
            .i32_const(next.cast_signed());
        self.call_helper(if kind == CallKind::Constructor {
            Helper::CallConstructor
        } else {
            Helper::CallFunction
        });

        let result = self.keep(Type::Boxed, Hold::Owned);
        self.emit_is(result, Boxed::new(tag::EXCEPTION, 0));
        self.exit_if_interrupted(&saved);

        self.forget_shapes(|_| true);
        self.replace(count, result);
    }

    /// Has the interpreter run the present instruction.
    pub(super) fn step(&mut self) {
        let helper = match self.instruction.op {
            Op::Arithmetic(_)
            | Op::Bitwise(_)
            | Op::Increment(_)
            | Op::Compare(_)
            | Op::Equal(_)
            | Op::NextItem => Helper::Operate,
            Op::Closure => Helper::MakeClosure,
            _ => Helper::Interpret,
        };
        self.run_in_engine(helper, self.instruction.pops, self.instruction.pushes);
    }

    /// The engine takes the operands, and leaves its results in their place.
    pub(super) fn run_in_engine(&mut self, helper: Helper, pops: usize, pushes: usize) {
        self.pass.has_steps = true;

        let first = self.state.slots.len() - pops;
        for slot in first..first + pops {
            self.own(slot);
        }

        let stack = self.store_operands(pops);
        let operands = self.state.slots.split_off(first);
        self.secure_borrowed();

        let position = self.instruction.at;
        self.code().local_get(ACTIVATION);
        self.emit_stack_address(stack, first + pops);
        self.code().i32_const(position.cast_signed());
        self.call_helper(helper);
        self.exit_if_interrupted(&self.state.slots.clone());
        self.forget_shapes(|_| true);

        for index in 0..pushes {
            let offset = self.stack_offset(first + index);
            self.code().local_get(stack).i64_load(at(offset));
            let was_mark = operands
                .get(index)
                .is_some_and(|operand| operand.ty == Type::Catch);
            let result = if was_mark || (self.begins_loop() && index == 2) {
                self.keep_plain(Type::Catch)
            } else {
                self.keep(Type::Boxed, Hold::Owned)
            };
            self.push(result);
        }
    }

    fn begins_loop(&self) -> bool {
        matches!(self.instruction.op, Op::BeginLoop | Op::BeginAsyncLoop)
    }

    /// Copies the top values to the frame. Returns a local with the address of its variables.
    fn store_operands(&mut self, count: usize) -> u32 {
        if self.scopes.len() > 1 {
            self.set_back(Setback::NeedsFrame);
        }

        self.note_effect();
        self.code()
            .local_get(ACTIVATION)
            .i32_load(at(layout().frame))
            .i32_load(at(layout().frame_variables));
        let stack = self.keep_raw(ValType::I32);

        for slot in self.state.slots.len() - count..self.state.slots.len() {
            let value: Value = self.state.slots[slot];
            let offset = self.stack_offset(slot);
            self.code().local_get(stack);
            self.emit_boxed(value);
            self.code().i64_store(at(offset));
        }
        stack
    }

    fn stack_offset(&self, slot: usize) -> u32 {
        narrow(slot - self.profile().arg_count) * VALUE_BYTES
    }

    fn emit_stack_address(&mut self, stack: u32, slot: usize) {
        let offset = self.stack_offset(slot).cast_signed();
        self.code().local_get(stack).i32_const(offset).i32_add();
    }
}
