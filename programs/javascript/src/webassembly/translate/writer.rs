//! Writes one function of the side module, with the pieces of code that the convention asks for.

use crate::side_module::{Builder, address_of, at, narrow};
use crate::webassembly::boundary;
use crate::webassembly::convention::{self, FAILED, Operation, STOP, State, Stop};
use wasm_encoder::ValType::{F32, F64, I32, I64, V128};
use wasm_encoder::{BlockType, InstructionSink, ValType};

/// The state, and the copies of the memory's base and size.
const ADDED_LOCALS: u32 = 3;

pub(super) struct Writer<'a> {
    pub(super) builder: &'a mut Builder,
    code: Vec<u8>,
    /// The original's parameters, the added locals, the original's locals, and temporary ones.
    locals: Vec<ValType>,
    first_temporary: usize,
    /// The index of the last parameter, which has the address of the state.
    pub(super) state: u32,
    /// The number of open blocks. A branch of this depth leaves the function.
    pub(super) depth: u32,
}

/// How translated code holds a value of this type.
pub(super) const fn lower(ty: wasmparser::ValType) -> ValType {
    match ty {
        wasmparser::ValType::I32 => I32,
        wasmparser::ValType::I64 | wasmparser::ValType::Ref(_) => I64,
        wasmparser::ValType::F32 => F32,
        wasmparser::ValType::F64 => F64,
        wasmparser::ValType::V128 => V128,
    }
}

pub(super) fn lower_all(types: &[wasmparser::ValType]) -> Vec<ValType> {
    types.iter().copied().map(lower).collect()
}

impl<'a> Writer<'a> {
    pub(super) fn new(
        builder: &'a mut Builder,
        parameters: &[wasmparser::ValType],
        own_locals: impl Iterator<Item = wasmparser::ValType>,
    ) -> Self {
        let mut locals = lower_all(parameters);
        locals.extend([I32; ADDED_LOCALS as usize]);
        locals.extend(own_locals.map(lower));

        Self {
            builder,
            code: Vec::new(),
            first_temporary: locals.len(),
            locals,
            state: narrow(parameters.len()),
            depth: 0,
        }
    }

    pub(super) fn sink(&mut self) -> InstructionSink<'_> {
        InstructionSink::new(&mut self.code)
    }

    pub(super) fn copy(&mut self, instruction: &[u8]) {
        self.code.extend_from_slice(instruction);
    }

    pub(super) const fn position(&self) -> usize {
        self.code.len()
    }

    /// Moves the code from `start` on back to an earlier position.
    pub(super) fn move_back(&mut self, start: usize, position: usize) {
        let length = self.code.len() - start;
        self.code[position..].rotate_right(length);
    }

    /// The new index of a local of the original.
    pub(super) const fn local(&self, index: u32) -> u32 {
        if index < self.state {
            index
        } else {
            index + ADDED_LOCALS
        }
    }

    /// The local for the copy of [`State::BASE`] or [`State::SIZE`].
    pub(super) const fn copy_of(&self, word: usize) -> u32 {
        self.state + 1 + narrow(word)
    }

    /// The `nth` temporary local of this type. The first is free again after each instruction.
    pub(super) fn temporary(&mut self, ty: ValType, nth: usize) -> u32 {
        loop {
            let temporaries = self.first_temporary..self.locals.len();
            match temporaries.filter(|at| self.locals[*at] == ty).nth(nth) {
                Some(local) => return narrow(local),
                None => self.locals.push(ty),
            }
        }
    }

    /// Pushes a word of the state.
    pub(super) fn read_state(&mut self, word: usize) {
        let state = self.state;
        self.sink()
            .local_get(state)
            .i32_load(at(State::offset(word)));
    }

    pub(super) fn load(&mut self, ty: ValType, offset: u32) {
        let mut sink = self.sink();
        match ty {
            I32 => sink.i32_load(at(offset)),
            F32 => sink.f32_load(at(offset)),
            F64 => sink.f64_load(at(offset)),
            V128 => sink.v128_load(at(offset)),
            I64 | ValType::Ref(_) => sink.i64_load(at(offset)),
        };
    }

    pub(super) fn store(&mut self, ty: ValType, offset: u32) {
        let mut sink = self.sink();
        match ty {
            I32 => sink.i32_store(at(offset)),
            F32 => sink.f32_store(at(offset)),
            F64 => sink.f64_store(at(offset)),
            V128 => sink.v128_store(at(offset)),
            I64 | ValType::Ref(_) => sink.i64_store(at(offset)),
        };
    }

    /// Moves operands of these types into the first cells.
    pub(super) fn write_cells(&mut self, types: &[ValType]) {
        for (index, &ty) in types.iter().enumerate().rev() {
            let value = self.temporary(ty, 0);
            self.sink().local_set(value).i32_const(0).local_get(value);
            self.store(ty, address_of(convention::cell(index)));
        }
    }

    pub(super) fn read_cells(&mut self, types: &[ValType]) {
        for (index, &ty) in types.iter().enumerate() {
            self.sink().i32_const(0);
            self.load(ty, address_of(convention::cell(index)));
        }
    }

    /// Leaves the function with a failure if the top operand is not 0.
    pub(super) fn leave_if(&mut self) {
        let depth = self.depth;
        self.sink().br_if(depth);
    }

    pub(super) fn stop(&mut self, stop: Stop) {
        self.set_byte(address_of(&raw const STOP), stop as u8);
        self.sink().return_();
    }

    pub(super) fn stop_if(&mut self, stop: Stop) {
        self.sink().if_(BlockType::Empty);
        self.stop(stop);
        self.sink().end();
    }

    /// Follows the call of a translated function.
    pub(super) fn take_results(&mut self, results: &[wasmparser::ValType]) {
        let flag = address_of(&raw const FAILED);
        self.sink().i32_const(0).i32_load8_u(at(flag));
        self.leave_if();
        self.set_byte(flag, 1);
        self.read_cells(&lower_all(results));
    }

    /// Calls a function of [`boundary`] with so many operands and the state, and leaves if it fails.
    pub(super) fn call_rust(&mut self, slot: u32, operands: usize) {
        let mut sink = InstructionSink::new(&mut self.code);
        sink.local_get(self.state);
        self.builder
            .call_slot(&mut sink, slot, &vec![I32; operands + 1], &[I32]);
        self.leave_if();
    }

    /// `indexes` are the immediates of the instruction.
    pub(super) fn operate(
        &mut self,
        operation: Operation,
        indexes: [u32; 2],
        operands: &[ValType],
    ) {
        self.write_cells(operands);
        for number in [operation as u32, indexes[0], indexes[1]] {
            self.sink().i32_const(number.cast_signed());
        }
        self.call_rust(address_of(boundary::operate as *const ()), 3);
    }

    fn set_byte(&mut self, address: u32, value: u8) {
        self.sink()
            .i32_const(0)
            .i32_const(value.into())
            .i32_store8(at(address));
    }

    /// Ends the function, whose results are on the stack.
    pub(super) fn return_normally(mut self, results: &[wasmparser::ValType]) {
        self.write_cells(&lower_all(results));
        self.set_byte(address_of(&raw const FAILED), 0);
        self.finish();
    }

    pub(super) fn finish(mut self) {
        self.sink().end();
        let (parameters, locals) = self.locals.split_at(self.state as usize + 1);
        self.builder.add(parameters, &[], locals, &self.code);
    }

    /// Calls the translated function whose arguments, state and slot are on the stack.
    pub(super) fn call_translated(&mut self, parameters: &[wasmparser::ValType]) {
        let mut parameters = lower_all(parameters);
        parameters.push(I32);
        let ty = self.builder.type_index(&parameters, &[]);
        self.sink().call_indirect(0, ty);
    }
}
