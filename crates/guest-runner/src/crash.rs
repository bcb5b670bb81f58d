//! Finds the cause and the place of a trap, by repeating the run with a traced copy of its module.
//!
//! An outcome names neither, and wasmi has no backtraces. A run depends only on its spec, so the
//! copy traps at the same instruction, in either engine.

mod names;
mod tracer;

#[cfg(test)]
mod tests;

pub(crate) use tracer::read_trace;

use crate::run::TrapKind;
use crate::{Engine, GuestError, RunEnd, RunSpec};
use names::FunctionNames;
use shared::vote::outcome::Status;
use std::sync::Arc;
use std::time::Duration;
use tracer::{MAX_CALLS, TracedModule};

/// Why and where a program has trapped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Crash {
    pub cause: Cause,
    /// The program's active functions, innermost first. After an uncaught exception, those that
    /// threw it, if the module has names.
    pub calls: Vec<Function>,
    /// Whether outer functions may be missing from `calls`.
    pub has_more_calls: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Function {
    /// Index in the original module.
    pub index: u32,
    /// Untrusted text: escape it before printing.
    pub name: Option<String>,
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

#[derive(Debug, thiserror::Error)]
pub enum DiagnosisError {
    #[error(transparent)]
    Unreadable(#[from] wasmparser::Error),
    /// The traced copy is larger than the module, and may pass a limit.
    #[error(transparent)]
    Guest(#[from] GuestError),
    #[error("this machine could not repeat the run")]
    NotRepeated,
}

impl Crash {
    /// Repeats a run of `rewritten` that has trapped. Rewriting drops the names of functions but
    /// keeps their indices, so the names come from `original`.
    pub fn diagnose(
        engine: &Engine,
        spec: RunSpec,
        rewritten: &[u8],
        original: Option<&[u8]>,
    ) -> Result<Self, DiagnosisError> {
        let names = original.map(FunctionNames::read).unwrap_or_default();
        let traced = TracedModule::new(rewritten, names.index_of("__cxa_throw"))?;
        let spec = RunSpec {
            // Tracing takes time but no fuel, so the run is known to end.
            wall: None,
            compiler_wait: Duration::ZERO,
            // The failure has set the flag of the job.
            stop: Arc::default(),
            ..spec
        };
        let trace = match engine.run(&engine.compile(&traced.module)?, spec) {
            RunEnd::Finished { outcome, trace, .. } if outcome.status == Status::Trap => trace,
            _ => return Err(DiagnosisError::NotRepeated),
        };
        let Some(trace) = trace else {
            return Ok(Self::new(Cause::BadSegment, &[], &names));
        };
        let state = traced.state(&trace);
        let is_own = |index: &u32| names.is_own(*index);
        let innermost = state.calls.first().and_then(|index| names.name(*index));
        let cause = match (trace.trap, state.exhausted_stack_bytes) {
            _ if state.is_budget_used_up => Cause::CallDepth,
            (_, Some(bytes)) => Cause::StackMemory { bytes },
            (TrapKind::OutOfBounds, _) => Cause::OutOfBounds,
            (TrapKind::DivisionByZero, _) => Cause::DivisionByZero,
            (TrapKind::IntegerOverflow, _) => Cause::IntegerOverflow,
            (TrapKind::InvalidCall, _) => Cause::InvalidCall,
            (TrapKind::WrongSignature, _) => Cause::WrongSignature,
            // Only the `_start` that lowering adds is left (GUEST.md section 3, item 8).
            (TrapKind::Unreachable, _) if !state.calls.iter().any(is_own) => {
                return Ok(Self::new(Cause::UncaughtException, &state.throw, &names));
            }
            (TrapKind::Unreachable, _) => cause_in(&innermost.unwrap_or_default()),
        };
        Ok(Self::new(cause, &state.calls, &names))
    }

    fn new(cause: Cause, calls: &[u32], names: &FunctionNames<'_>) -> Self {
        let own = calls.iter().copied().filter(|index| names.is_own(*index));
        let functions = own.map(|index| Function {
            index,
            name: names.name(index),
        });
        Self {
            cause,
            calls: functions.collect(),
            has_more_calls: calls.len() == MAX_CALLS,
        }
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
