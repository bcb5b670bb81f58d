//! The instructions that Rust carries out for translated code.

use super::boundary;
use super::convention::{Operation, Stop, cell};
use super::function::{self, Function};
use super::instance::Instance;
use crate::side_module::narrow;
use rquickjs::{Error, Exception};
use std::iter;
use std::sync::atomic::Ordering::Relaxed;

/// The result of a growth that has failed, which is -1 as an i32.
const NOT_GROWN: u32 = u32::MAX;

/// `first` and `second` are the indexes in the instruction.
pub(super) fn run(
    instance: &Instance<'_>,
    operation: Operation,
    first: usize,
    second: usize,
) -> Result<(), Stop> {
    let reference = |at| boundary::reference(instance.realm.ctx(), cell(at).load(Relaxed));
    let table = |index: usize| instance.tables[index].borrow();
    let give = |bits: u64| cell(0).store(bits, Relaxed);

    match operation {
        Operation::CallImport => call_import(instance, first)?,
        Operation::MemoryGrow => {
            let pages = instance.memory().borrow().grow(number(0) as u64);
            give(pages.unwrap_or(NOT_GROWN).into());
        }
        Operation::MemoryInit => {
            let data = source(instance.data[first].get()).ok_or(Stop::MemoryBounds)?;
            instance.memory().borrow().write(number(0), data)?;
        }
        Operation::DataDrop => instance.data[first].set(&[]),
        Operation::TableGet => give(boundary::reference_bits(&table(first).get(number(0))?)),
        Operation::TableSet => table(first).write(number(0), iter::once(reference(1)))?,
        Operation::TableGrow => {
            let length = table(first).grow(number(1) as u64, &reference(0));
            give(length.unwrap_or(NOT_GROWN).into());
        }
        Operation::TableFill => {
            table(first).write(number(0), iter::repeat_n(reference(1), number(2)))?;
        }
        Operation::TableCopy => {
            let values = table(second).read(number(1), number(2))?;
            table(first).write(number(0), values.into_iter())?;
        }
        Operation::TableInit => {
            let items = source(instance.elements[second].get()).ok_or(Stop::TableBounds)?;
            instance.write_items(first, number(0), items)?;
        }
        Operation::ElemDrop => instance.elements[first].set(&[]),
        Operation::RefFunc => give(boundary::reference_bits(&instance.function(narrow(first)))),
        Operation::SetReferenceGlobal => {
            instance.globals[first]
                .borrow()
                .set_bits(cell(0).load(Relaxed).into());
        }
    }
    Ok(())
}

/// The operand in this cell.
#[expect(clippy::cast_possible_truncation, reason = "it is an i32")]
fn number(index: usize) -> usize {
    cell(index).load(Relaxed) as usize
}

/// The part of a segment that the operands of `memory.init` or `table.init` name.
fn source<T>(segment: &[T]) -> Option<&[T]> {
    segment.get(number(1)..)?.get(..number(2))
}

fn call_import(instance: &Instance<'_>, index: usize) -> Result<(), Stop> {
    let import = &instance.imports[index];
    // JavaScript in between would lose vectors and the bits of NaNs.
    if let Some(function) = Function::of(import) {
        return function.borrow().enter();
    }

    let function = import.as_function().expect("linking has checked it");
    let ty = instance.compiled.module.function_type(narrow(index));
    function::call_script(&instance.realm.borrow(), function, ty).map_err(|error| {
        if !matches!(error, Error::Exception) {
            Exception::throw_message(import.ctx(), &error.to_string());
        }
        Stop::Thrown
    })
}
