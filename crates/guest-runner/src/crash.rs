//! Finds the cause and the place of a trap, by repeating the run with a traced copy of its module.
//!
//! An outcome names neither, and wasmi has no backtraces. A run depends only on its spec, so the
//! copy traps at the same instruction, in either engine.

mod tracer;

#[cfg(test)]
mod tests;

pub(crate) use tracer::read_trace;

use crate::{Engine, GuestError, RunEnd, RunSpec};
use shared::guest::crash::{Cause, Function, FunctionNames};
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
        let names = original.map_or_default(FunctionNames::read);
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
        let cause = match state.exhausted_stack_bytes {
            _ if state.is_budget_used_up => Cause::CallDepth,
            Some(bytes) => Cause::StackMemory { bytes },
            None => Cause::of(trace.trap, &state.calls, &names),
        };
        let is_thrown = cause == Cause::UncaughtException;
        let calls = if is_thrown { state.throw } else { state.calls };
        Ok(Self::new(cause, &calls, &names))
    }

    fn new(cause: Cause, calls: &[u32], names: &FunctionNames<'_>) -> Self {
        Self {
            cause,
            calls: names.own(calls),
            has_more_calls: calls.len() == MAX_CALLS,
        }
    }
}
