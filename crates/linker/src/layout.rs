//! Where each module lies in the memory and in the table.
//!
//! ```text
//! data of the main module | stack | data of side modules | run-time information | heap
//! ```

use crate::input::Input;
use crate::program::Global;
use crate::{Problem, Result, at};
use std::ops::Range;
use wasmparser::{ConstExpr, ExternalKind, Operator};

/// Emscripten's `GLOBAL_BASE`, and the `STACK_SIZE` of Pyodide 0.27 (its pyodide.asm.js).
const FIRST_ADDRESS: u32 = 1024;
const STACK_BYTES: u32 = 5 << 20;
/// Alignment of the stack and the heap.
pub(crate) const ALIGNMENT: u32 = 16;
const MAX_ADDRESS: u32 = 1 << 30;
/// Guests may have no more (GUEST.md section 2).
pub(crate) const MAX_SLOTS: u32 = 1_000_000;

#[derive(Debug, Clone)]
pub(crate) struct Place {
    pub(crate) memory: Range<u32>,
    pub(crate) table: Range<u32>,
}

#[derive(Debug)]
pub(crate) struct Layout {
    /// The stack of a relocatable main module. Any other has its own.
    pub(crate) stack: Option<Range<u32>>,
    pub(crate) memory_end: u32,
    pub(crate) table_end: u32,
}

impl Layout {
    /// Begins with the main module.
    pub(crate) fn new(main: &Input<'_>) -> Result<(Self, Place)> {
        let mut layout = Self {
            stack: None,
            memory_end: FIRST_ADDRESS,
            // Slot 0 is the null pointer.
            table_end: 1,
        };
        let mut place = layout.add(main)?;
        if main.is_relocatable() {
            layout.stack = Some(layout.reserve(STACK_BYTES, ALIGNMENT)?);
        } else {
            let heap = main.export("__heap_base", ExternalKind::Global);
            let heap = heap.ok_or_else(|| Problem::Needs("the export __heap_base".to_owned()))?;
            layout.memory_end = 0;
            let end = evaluate(&at(&main.globals, heap)?.init_expr, &[])?;
            place.memory = layout.reserve(end, 1)?;
        }
        Ok((layout, place))
    }

    pub(crate) fn add(&mut self, input: &Input<'_>) -> Result<Place> {
        let space = input.space.as_ref();
        let space = space.ok_or_else(|| Problem::Needs("the section dylink.0".to_owned()))?;
        let alignment = 1_u32.checked_shl(space.memory_alignment);
        let alignment = alignment.ok_or(Problem::TooLarge)?.max(ALIGNMENT);
        let memory = self.reserve(space.memory_size, alignment)?;
        let table = self.table_end..self.table_end.saturating_add(space.table_size);
        if table.end > MAX_SLOTS {
            return Err(Problem::TooLarge);
        }
        self.table_end = table.end;
        Ok(Place { memory, table })
    }

    pub(crate) fn reserve(&mut self, bytes: u32, alignment: u32) -> Result<Range<u32>> {
        let start = self.memory_end.next_multiple_of(alignment);
        self.memory_end = start.saturating_add(bytes);
        if self.memory_end > MAX_ADDRESS {
            return Err(Problem::TooLarge);
        }
        Ok(start..self.memory_end)
    }
}

/// The start of a segment of this length, which must lie in `space`.
pub(crate) fn offset_in(
    space: &Range<u32>,
    (offset, length): (&ConstExpr<'_>, u32),
    globals: &[Global],
) -> Result<u32> {
    let start = evaluate(offset, globals)?;
    if start < space.start || start.saturating_add(length) > space.end {
        return Err(Problem::Unsupported("a segment outside its own space"));
    }
    Ok(start)
}

/// Constant expressions of these modules are addresses: a number, a base, or their sum.
pub(crate) fn evaluate(expression: &ConstExpr<'_>, globals: &[Global]) -> Result<u32> {
    const NO_ADDRESS: Problem = Problem::Unsupported("a constant that is no address");
    let mut sum = 0_u32;
    for (position, operator) in expression.get_operators_reader().into_iter().enumerate() {
        sum = sum.wrapping_add(match operator? {
            // Two terms, `add` and `end`. Each import of a symbol evaluates its address again.
            _ if position >= 4 => return Err(NO_ADDRESS),
            Operator::I32Const { value } => value.cast_unsigned(),
            Operator::GlobalGet { global_index }
                if let Ok(Global::Constant(value)) = at(globals, global_index) =>
            {
                *value
            }
            Operator::I32Add | Operator::End => 0,
            _ => return Err(NO_ADDRESS),
        });
    }
    Ok(sum)
}
