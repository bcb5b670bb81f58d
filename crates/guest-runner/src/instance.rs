//! One run in one engine, from an instance to an outcome. [`GuestInstance`] is all that differs
//! between engines.

use super::crash::read_trace;
use super::host::RunState;
use super::run::{RunWatchdog, Trace};
use super::side_modules::SideModules;
use super::{RunEnd, RunSpec};
use shared::guest::crash::TrapKind;
use shared::guest::files::LostFiles;
use shared::guest::halt::{Counters, Halt, outcome_of};
use shared::guest::rewrite::{InjectedNames, RunnableModule};
use shared::guest::wasi::{Wasi, WasiConfig, Written};
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::{Outcome, Status};
use std::sync::Arc;

/// How execution stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stop {
    /// The guest ended. The outcome also depends on its counters.
    Guest(Halt),
    /// The same with [`Halt::Trapped`].
    Trap(TrapKind),
    /// The run has no outcome.
    Unable(UnableReason),
}

/// What a program's counters begin with.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FirstCounters<'a> {
    pub(crate) names: &'a InjectedNames,
    pub(crate) fuel: i64,
    pub(crate) memory_pages: i32,
    /// The global to set to 1, in a run with files.
    pub(crate) files_switch: Option<&'a str>,
}

/// A program in an engine's store, for one run.
pub(crate) trait GuestInstance: Sized {
    /// A program that the engine has compiled.
    type Program;
    /// The engine's handles of memory and fuel counter.
    type Handles;
    /// A side module that the engine has compiled.
    type Code: Clone;

    fn side_modules(program: &Self::Program) -> Arc<SideModules<Self::Code>>;

    /// Instantiates a program and sets its counters. [`Stop::Trap`] means that a data or element
    /// segment does not fit.
    fn new(
        program: &Self::Program,
        state: RunState<Self::Handles, Self::Code>,
        counters: FirstCounters<'_>,
    ) -> Result<Self, Stop>;

    /// Runs `_start` until it stops.
    fn execute(&mut self) -> Stop;

    /// Bits of an exported i32 or v128 global. Those of other types read as 0.
    fn global(&mut self, name: &str) -> Option<u128>;

    /// The counters after the run, and what the guest wrote.
    fn finish(self) -> (Counters, Written);
}

/// Runs a program on this thread until it ends.
pub(crate) fn run<Instance: GuestInstance>(
    program: &Instance::Program,
    runnable: &RunnableModule,
    spec: RunSpec,
) -> RunEnd {
    let limit = spec.fuel;
    if runnable.initial_pages > u64::from(spec.memory_pages) {
        return failed_before_start(Status::OutOfMemory);
    }
    let Ok(fuel) = i64::try_from(limit) else {
        return RunEnd::Unable(UnableReason::Engine);
    };

    let files_switch = if spec.files.is_some() {
        runnable.files_switch()
    } else {
        None
    };
    let counters = FirstCounters {
        names: &runnable.names,
        fuel,
        memory_pages: spec.memory_pages.cast_signed(),
        files_switch,
    };

    let state = RunState {
        watch: RunWatchdog::start(spec.stop, spec.wall),
        wasi: Wasi::new(WasiConfig {
            argv: spec.argv,
            stdin: spec.stdin,
            common: spec.common,
            files: spec.files,
            memory_pages: spec.memory_pages,
            seed: spec.seed.0,
            random_task: spec.random_task,
            output_limit: spec.output_limit,
            side_table: runnable.side_table,
        }),
        handles: None,
        end: None,
        side_modules: Instance::side_modules(program),
        shared_exports: runnable.shared_exports(),
    };

    let mut instance = match Instance::new(program, state, counters) {
        Ok(instance) => instance,
        // A data or element segment does not fit.
        Err(Stop::Guest(_) | Stop::Trap(_)) => return failed_before_start(Status::Trap),
        Err(Stop::Unable(reason)) => return RunEnd::Unable(reason),
    };

    let (halt, trace) = match instance.execute() {
        Stop::Guest(halt) => (halt, None),
        Stop::Trap(trap) => (
            Halt::Trapped,
            read_trace(trap, |name| instance.global(name)),
        ),
        Stop::Unable(reason) => return RunEnd::Unable(reason),
    };
    let (counters, written) = instance.finish();
    finished(halt, limit, counters, written, trace)
}

/// The end of a program that ran no instruction, and so wrote nothing and used no fuel.
fn failed_before_start(status: Status) -> RunEnd {
    RunEnd::Finished {
        outcome: Outcome::failed(status, 0),
        output: Vec::new(),
        stderr_tail: Vec::new(),
        lost_files: LostFiles::default(),
        trace: None,
    }
}

fn finished(
    halt: Halt,
    limit: u64,
    counters: Counters,
    written: Written,
    trace: Option<Trace>,
) -> RunEnd {
    let halt = halt.with_output(&written);
    let Ok(outcome) = outcome_of(halt, counters, limit, &written.stdout) else {
        return RunEnd::Unable(UnableReason::HostMemory);
    };
    let counts = matches!(outcome.status, Status::Ok | Status::Exit);
    RunEnd::Finished {
        outcome,
        output: if counts { written.stdout } else { Vec::new() },
        stderr_tail: written.stderr_tail,
        lost_files: written.lost_files,
        trace,
    }
}
