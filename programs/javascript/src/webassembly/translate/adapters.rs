//! The functions that a side module has besides the package's own: its ways to and from Rust.

use super::writer::{Writer, lower_all};
use crate::side_module::{Builder, narrow};
use crate::webassembly::convention::Operation;
use crate::webassembly::module::Module;
use std::collections::BTreeMap;
use std::iter;
use wasm_encoder::{InstructionSink, ValType};
use wasmparser::FuncType;

/// Where the code of a module is in the program's table.
#[derive(Debug, Default)]
pub(in crate::webassembly) struct Slots {
    /// By the index of an escaping function.
    pub(in crate::webassembly) functions: BTreeMap<u32, u32>,
    /// By the index of such a function's type. An entry takes the slot and the state of a function,
    /// and calls it with arguments from the cells.
    pub(in crate::webassembly) entries: BTreeMap<u32, u32>,
}

impl Slots {
    pub(in crate::webassembly) fn count(&self) -> usize {
        self.functions.len() + self.entries.len()
    }
}

/// Each imported function becomes one that hands its arguments to Rust.
pub(in crate::webassembly) fn add_imports(module: &Module, builder: &mut Builder) {
    for index in 0..module.imported_functions {
        let parameters = module.function_type(index).params();
        let mut writer = Writer::new(builder, parameters, iter::empty());
        for parameter in 0..narrow(parameters.len()) {
            writer.sink().local_get(parameter);
        }
        writer.operate(Operation::CallImport, [index, 0], &lower_all(parameters));
        // The results are in the cells already.
        writer.return_normally(&[]);
    }
}

/// Adds the entries, and the installer, which takes the first free slot. The result holds if that is
/// `first`. The side module does not depend on it.
pub(in crate::webassembly) fn add_entries(
    module: &Module,
    builder: &mut Builder,
    installer_slot: u32,
    first: u32,
) -> Slots {
    let mut slots = Slots::default();
    let mut segment = Vec::new();
    let mut next_slot = |function: u32| {
        segment.push(function);
        first + narrow(segment.len()) - 1
    };

    for &function in &module.escaping {
        slots.functions.insert(function, next_slot(function));
        let ty = module.functions[function as usize];
        slots.entries.entry(ty).or_insert_with(|| {
            let entry = builder.count();
            add_entry(builder, module.function_type(function));
            next_slot(entry)
        });
    }

    let installer = builder.count();
    add_installer(builder, &segment);
    builder.place(&[installer], installer_slot);
    slots
}

fn add_entry(builder: &mut Builder, ty: &FuncType) {
    let mut writer = Writer::new(builder, &[wasmparser::ValType::I32], iter::empty());
    let slot = 0;
    let state = writer.state;

    writer.read_cells(&lower_all(ty.params()));
    writer.sink().local_get(state).local_get(slot);
    writer.call_translated(ty.params());
    writer.finish();
}

fn add_installer(builder: &mut Builder, functions: &[u32]) {
    let segment = builder.add_segment(functions);
    let mut code = Vec::new();
    InstructionSink::new(&mut code)
        .local_get(0)
        .i32_const(0)
        .i32_const(narrow(functions.len()).cast_signed())
        .table_init(0, segment)
        .end();
    builder.add(&[ValType::I32], &[], &[], &code);
}
