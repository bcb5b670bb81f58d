//! The cause and the place of a trap, alike on the command line and on the pages. The host supplies
//! the kind of trap and the active functions.

mod names;
pub mod stack;

pub use names::{Function, FunctionNames};

use serde::{Deserialize, Serialize};

/// Beginnings of the names of library functions that only carry out an abort or a throw.
const LIBRARY_PREFIXES: [&str; 11] = [
    "_",
    "abort_message",
    "demangling_terminate_handler",
    "std::",
    "core::",
    "alloc::",
    "panic_abort::",
    "rust_panic",
    "rust_begin_unwind",
    "<std::",
    "<core::",
];

/// The trap that an engine reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TrapKind {
    Unreachable,
    OutOfBounds,
    DivisionByZero,
    IntegerOverflow,
    InvalidCall,
    WrongSignature,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// The stack budget of GUEST.md section 3 is used up.
    CallDepth,
    /// The stack in linear memory, which has this size, is used up.
    StackMemory {
        bytes: u32,
    },
    OutOfBounds,
    DivisionByZero,
    /// A quotient or a converted float does not fit its integer type.
    IntegerOverflow,
    /// A function pointer is null or points to no function.
    InvalidCall,
    /// A function was called with another type than it has.
    WrongSignature,
    /// A function was called that the linker has not found.
    MissingFunction,
    UncaughtException,
    /// The program's own `unreachable`, to which `abort` compiles.
    Abort,
    /// A data or element segment does not fit, so no instruction has run.
    BadSegment,
}

impl Cause {
    /// The cause of a trap that has exhausted neither stack. `calls` are the indices of the active
    /// functions, innermost first.
    pub fn of(trap: TrapKind, calls: &[u32], names: &FunctionNames<'_>) -> Self {
        match trap {
            TrapKind::OutOfBounds => Self::OutOfBounds,
            TrapKind::DivisionByZero => Self::DivisionByZero,
            TrapKind::IntegerOverflow => Self::IntegerOverflow,
            TrapKind::InvalidCall => Self::InvalidCall,
            TrapKind::WrongSignature => Self::WrongSignature,
            TrapKind::Unreachable => match names.own(calls).first() {
                Some(innermost) => cause_in(innermost.name.as_deref().unwrap_or_default()),
                None if calls.is_empty() => Self::Abort,
                // Only the `_start` that lowering adds is left (GUEST.md section 3, item 8).
                None => Self::UncaughtException,
            },
        }
    }

    /// Position in `calls` of the function to look at first.
    pub fn culprit(self, calls: &[Function]) -> usize {
        let is_abort = matches!(self, Self::Abort | Self::UncaughtException);
        let is_skipped =
            |call: &Function| is_abort && call.name.as_deref().is_some_and(only_aborts);
        calls.iter().position(|call| !is_skipped(call)).unwrap_or(0)
    }
}

/// The cause of an `unreachable` in the function with this name. wasm-ld and LLVM replace calls
/// that cannot work with functions that only trap, and name them after the reason.
fn cause_in(name: &str) -> Cause {
    if name.starts_with("undefined_weak:") {
        Cause::MissingFunction
    } else if name.starts_with("signature_mismatch:") || name.contains("_bitcast_invalid") {
        Cause::WrongSignature
    } else {
        Cause::Abort
    }
}

/// Whether a function only carries out an abort or a throw, so that its caller is the one to show.
fn only_aborts(name: &str) -> bool {
    name == "abort" || LIBRARY_PREFIXES.iter().any(|start| name.starts_with(start))
}
