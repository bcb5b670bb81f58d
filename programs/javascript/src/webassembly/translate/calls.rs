//! Calls between translated functions.

use super::Translator;
use crate::side_module::{at, narrow};
use crate::webassembly::convention::{Callee, Stop, TableView};
use crate::webassembly::module::Module;
use std::mem::offset_of;
use wasm_encoder::{MemArg, ValType};
use wasmparser::FuncType;

impl Translator<'_> {
    pub(super) fn call(&mut self, function: u32) {
        let state = self.writer.state;
        self.writer.sink().local_get(state).call(function);
        self.finish_call(self.module.function_type(function));
    }

    pub(super) fn call_indirect(&mut self, type_index: u32, table: u32) {
        let ty = self.module.types[type_index as usize];
        let writer = &mut self.writer;
        let index = writer.temporary(ValType::I32, 0);
        let address = writer.temporary(ValType::I32, 1);

        writer.sink().local_tee(index);
        writer.read_state(self.module.table_word(table));
        writer
            .sink()
            .local_tee(address)
            .i32_load(field(offset_of!(TableView, length)))
            .i32_ge_u();
        writer.stop_if(Stop::TableBounds);

        writer
            .sink()
            .local_get(address)
            .i32_load(field(offset_of!(TableView, callees)))
            .local_get(index)
            .i32_const(narrow(size_of::<Callee>()).cast_signed())
            .i32_mul()
            .i32_add()
            .local_tee(address)
            .i32_load(field(offset_of!(Callee, type_address)));
        writer.read_state(Module::type_word(type_index));
        writer.sink().i32_ne();
        writer.stop_if(Stop::Signature);

        for offset in [offset_of!(Callee, state), offset_of!(Callee, slot)] {
            writer.sink().local_get(address).i32_load(field(offset));
        }
        writer.call_translated(ty.params());
        self.finish_call(ty);
    }

    fn finish_call(&mut self, ty: &FuncType) {
        self.writer.take_results(ty.results());
        self.forget_memory();
        if ty.results().len() > 1 {
            self.operands.forget_all();
        }
    }
}

fn field(offset: usize) -> MemArg {
    at(narrow(offset))
}
