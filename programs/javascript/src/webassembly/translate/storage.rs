//! Instructions on globals, tables, segments and the memory as a whole. Rust carries out most.

use super::Translator;
use super::writer::lower;
use crate::side_module::{address_of, narrow};
use crate::webassembly::boundary;
use crate::webassembly::convention::{Operation, PAGE_BYTES, State, TableView};
use std::mem::offset_of;
use wasm_encoder::ValType::{self, I32, I64};
use wasmparser::Operator;

/// An operation with its indexes, operands and results.
type Request = (Operation, [u32; 2], &'static [ValType], &'static [ValType]);

impl Translator<'_> {
    /// Returns false for any other instruction.
    pub(super) fn translate_storage(&mut self, operator: &Operator<'_>) -> bool {
        match *operator {
            Operator::GlobalGet { global_index } => self.get_global(global_index),
            Operator::GlobalSet { global_index } => self.set_global(global_index),
            Operator::MemorySize { .. } => {
                self.push_copy(State::SIZE);
                let page_bits = PAGE_BYTES.ilog2().cast_signed();
                self.writer.sink().i32_const(page_bits).i32_shr_u();
            }
            Operator::MemoryCopy { .. } => {
                self.writer
                    .call_rust(address_of(boundary::copy_memory as *const ()), 3);
            }
            Operator::MemoryFill { .. } => {
                self.writer
                    .call_rust(address_of(boundary::fill_memory as *const ()), 3);
            }
            Operator::TableSize { table } => {
                self.writer.read_state(self.module.table_word(table));
                self.writer.load(I32, narrow(offset_of!(TableView, length)));
            }
            _ => {
                let Some((operation, indexes, operands, results)) = request(operator) else {
                    return false;
                };
                self.writer.operate(operation, indexes, operands);
                self.writer.read_cells(results);
                if operation == Operation::MemoryGrow {
                    self.forget_memory();
                }
            }
        }
        true
    }

    fn get_global(&mut self, index: u32) {
        let (ty, _) = self.module.globals[index as usize];
        self.writer.read_state(self.module.global_word(index));
        self.writer.load(lower(ty.content_type), 0);
    }

    fn set_global(&mut self, index: u32) {
        let (ty, _) = self.module.globals[index as usize];
        if ty.content_type.is_reference_type() {
            self.writer
                .operate(Operation::SetReferenceGlobal, [index, 0], &[I64]);
            return;
        }

        let ty = lower(ty.content_type);
        let value = self.writer.temporary(ty, 0);
        self.writer.sink().local_set(value);
        self.writer.read_state(self.module.global_word(index));
        self.writer.sink().local_get(value);
        self.writer.store(ty, 0);
    }
}

const fn request(operator: &Operator<'_>) -> Option<Request> {
    use Operation as To;
    Some(match *operator {
        Operator::MemoryGrow { .. } => (To::MemoryGrow, [0, 0], &[I32], &[I32]),
        Operator::MemoryInit { data_index, .. } => {
            (To::MemoryInit, [data_index, 0], &[I32; 3], &[])
        }
        Operator::DataDrop { data_index } => (To::DataDrop, [data_index, 0], &[], &[]),
        Operator::TableGet { table } => (To::TableGet, [table, 0], &[I32], &[I64]),
        Operator::TableSet { table } => (To::TableSet, [table, 0], &[I32, I64], &[]),
        Operator::TableGrow { table } => (To::TableGrow, [table, 0], &[I64, I32], &[I32]),
        Operator::TableFill { table } => (To::TableFill, [table, 0], &[I32, I64, I32], &[]),
        Operator::TableCopy {
            dst_table,
            src_table,
        } => (To::TableCopy, [dst_table, src_table], &[I32; 3], &[]),
        Operator::TableInit { table, elem_index } => {
            (To::TableInit, [table, elem_index], &[I32; 3], &[])
        }
        Operator::ElemDrop { elem_index } => (To::ElemDrop, [elem_index, 0], &[], &[]),
        Operator::RefFunc { function_index } => (To::RefFunc, [function_index, 0], &[], &[I64]),
        _ => return None,
    })
}
