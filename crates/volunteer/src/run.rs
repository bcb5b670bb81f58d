//! Runs one guest on another thread until it has an outcome or is halted.

use super::WASMI_WALL_FACTOR;
use super::prepare::Prepared;
use guest_runner::{CompiledProgram, Engine, RunEnd, RunPhase, RunSpec};
use shared::guest::argv::{Stage, argv};
use shared::volunteer::MAX_WALL_FACTOR;
use shared::volunteer::protocol::{UnableReason, slow_fetch_ms};
use shared::vote::outcome::Outcome;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::Notify;

/// Is told when a run waits, and when its guest begins.
pub(super) type OnPhase = Box<dyn Fn(RunPhase) + Send + Sync>;

/// The result of a run, to vote for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Answer {
    pub(super) outcome: Outcome,
    /// The output that the outcome's hash is of.
    pub(super) output: Vec<u8>,
    pub(super) stderr_tail: Vec<u8>,
}

/// How a run ended.
#[derive(Debug)]
pub(super) enum GuestEnd {
    Done(Answer),
    Unable(UnableReason),
    Halted,
}

/// Flags that halt or suspend a guest.
#[derive(Debug, Clone, Default)]
pub(super) struct Halt {
    flag: Arc<AtomicBool>,
    suspend: Arc<AtomicBool>,
    changed: Arc<Notify>,
}

impl Answer {
    pub(super) const fn new(outcome: Outcome, output: Vec<u8>) -> Self {
        Self {
            outcome,
            output,
            stderr_tail: Vec::new(),
        }
    }
}

impl Halt {
    pub(super) fn halt(&self) {
        self.flag.store(true, Ordering::Relaxed);
        self.changed.notify_one();
    }

    pub(super) fn set_suspended(&self, is_suspended: bool) {
        self.suspend.store(is_suspended, Ordering::Relaxed);
    }

    /// Waits until `halt` is called.
    pub(super) async fn halted(&self) {
        while !self.flag.load(Ordering::Relaxed) {
            self.changed.notified().await;
        }
    }
}

/// Compiles a module on another thread.
pub(super) async fn compile(
    engine: Engine,
    bytes: Vec<u8>,
) -> Result<CompiledProgram, UnableReason> {
    let compiled = tokio::task::spawn_blocking(move || engine.compile(&bytes)).await;
    match compiled {
        Ok(Ok(program)) => Ok(program),
        Ok(Err(error)) => {
            tracing::warn!(%error, "cannot use a program");
            Err(UnableReason::Engine)
        }
        Err(_) => Err(UnableReason::Engine),
    }
}

/// How long a run waits for the compiler before it is interpreted. Coordinators hold a seat for
/// longer (TRUST.md section 2).
fn compiler_wait(wall: Duration, module_bytes: u64) -> Duration {
    Duration::from_millis(slow_fetch_ms(module_bytes)).max(wall * WASMI_WALL_FACTOR / 2)
}

/// Runs a prepared guest. The state machine enforces the wall-clock limit, and must be told the
/// phases for that. `on_phase` may block.
pub(super) async fn execute(
    engine: Engine,
    prepared: Prepared,
    halt: Halt,
    on_phase: OnPhase,
) -> GuestEnd {
    let assignment = &prepared.assignment;
    let argv = argv(assignment.argv_mode, Stage::Map, &assignment.args);
    let mut spec = RunSpec::task(
        argv,
        prepared.input,
        assignment.seed,
        assignment.random_task,
        &assignment.limits,
    );
    spec.job = Some(assignment.job_id);
    spec.common = prepared.common;
    spec.files = prepared.files;
    let wall = Duration::from_millis(assignment.limits.wall_ms.into());
    spec.wall = Some(wall * MAX_WALL_FACTOR);
    spec.compiler_wait = compiler_wait(wall, prepared.module_bytes);
    spec.stop = Arc::clone(&halt.flag);
    spec.suspend = Arc::clone(&halt.suspend);
    let program = prepared.program;
    let run = move || engine.run_with_phases(&program, spec, &*on_phase);
    let ended = tokio::task::spawn_blocking(run).await;
    match ended {
        Ok(RunEnd::Finished {
            outcome,
            output,
            stderr_tail,
            ..
        }) => GuestEnd::Done(Answer {
            outcome,
            output,
            stderr_tail,
        }),
        Ok(RunEnd::Unable(UnableReason::Stopped)) => GuestEnd::Halted,
        Ok(RunEnd::Unable(reason)) => GuestEnd::Unable(reason),
        Err(_) => GuestEnd::Unable(UnableReason::Engine),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_task_of_a_large_program_waits_minutes_for_the_compiler() {
        let wait = |wall, mib: u64| compiler_wait(Duration::from_secs(wall), mib << 20).as_secs();
        assert_eq!(
            [wait(1, 12), wait(1, 140), wait(120, 12)],
            [100, 1_174, 360]
        );
    }
}
