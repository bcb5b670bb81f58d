//! Interprets one sampled task of a compiled function, and compares the outputs.
//!
//! The sample itself compiles as volunteers do, so it would repeat a mistake of the compiler. This
//! run takes many times as long, and starts only when the sample has nothing left to do.

use super::runs::{Machine, RunMode};
use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use shared::job::Limits;
use shared::vote::outcome::Outcome;
use std::rc::Rc;
use std::task::{Context, Poll, ready};
use submitter_core::compiling::is_miscompiled;

pub(super) enum Interpreting {
    /// No task of the sample has run yet.
    Wanted,
    Due {
        task: u32,
        limits: Limits,
        compiled: Outcome,
    },
    /// Returns whether the outputs differ.
    Running(LocalBoxFuture<'static, bool>),
    /// Also if the job does not compile.
    Ended,
}

impl Interpreting {
    pub(super) const fn new(is_compiled: bool) -> Self {
        if is_compiled {
            Self::Wanted
        } else {
            Self::Ended
        }
    }

    pub(super) const fn is_pending(&self) -> bool {
        matches!(self, Self::Due { .. } | Self::Running(_))
    }

    /// Takes note of a run of the sample. The first one is chosen, because their order is random.
    pub(super) fn offer(&mut self, task: u32, limits: Limits, compiled: Outcome) {
        if matches!(self, Self::Wanted) {
            *self = Self::Due {
                task,
                limits,
                compiled,
            };
        }
    }

    pub(super) fn start<M: Machine>(&mut self, machine: Rc<M>, may_fetch: bool) {
        let Self::Due {
            task,
            limits,
            compiled,
        } = *self
        else {
            return;
        };
        *self = Self::Running(Box::pin(async move {
            match machine
                .run(task, limits, RunMode::Interpreted, may_fetch)
                .await
            {
                Ok(Some(run)) => is_miscompiled(&run.outcome, &compiled),
                // The job's limits are meant for compiled code.
                Ok(None) | Err(_) => false,
            }
        }));
    }

    /// A later sample chooses a task again.
    pub(super) fn stop(&mut self) {
        if self.is_pending() {
            *self = Self::Wanted;
        }
    }

    /// Ready once nothing runs, with whether a run has just shown a difference.
    pub(super) fn poll(&mut self, cx: &mut Context<'_>) -> Poll<bool> {
        let Self::Running(run) = self else {
            return Poll::Ready(false);
        };
        let differs = ready!(run.poll_unpin(cx));
        *self = Self::Ended;
        Poll::Ready(differs)
    }
}

#[cfg(test)]
mod tests {
    use super::super::runs::{OwnRuns, Purpose, Run, RunQueue};
    use super::super::{Disproof, DisproofChanges};
    use super::*;
    use crate::error::ClientError;
    use crate::scripted::at_once;
    use shared::ids::Digest;
    use std::cell::RefCell;
    use std::time::Duration;
    use submitter_core::time_taken::TimedRun;

    /// Compiled tasks write `same`.
    #[derive(Debug)]
    struct TestMachine {
        interpreted_output: &'static [u8],
        runs: RefCell<Vec<(u32, RunMode)>>,
    }

    impl Machine for TestMachine {
        type Error = ();

        async fn run(
            &self,
            task: u32,
            _: Limits,
            mode: RunMode,
            _: bool,
        ) -> Result<Option<Run>, ()> {
            self.runs.borrow_mut().push((task, mode));
            let (output, fuel) = match mode {
                RunMode::AsSigned => (b"same".as_slice(), 10),
                RunMode::Interpreted => (self.interpreted_output, 200),
            };
            Ok(Some(Run {
                outcome: Outcome::exit(0, output, fuel),
                output: output.to_vec(),
                stderr: String::new(),
                timed: TimedRun {
                    fuel,
                    us: 1,
                    is_cold: false,
                },
            }))
        }

        fn cores(&self) -> usize {
            1
        }

        fn elapsed(&self) -> Duration {
            Duration::ZERO
        }

        async fn wait(&self, _: Duration) {}

        fn secret(&self) -> Result<[u8; 32], ClientError> {
            Ok([0; 32])
        }

        async fn load_disproofs(&self, _: Digest) -> Result<Vec<Disproof>, ClientError> {
            Ok(Vec::new())
        }

        async fn save_disproofs(&self, _: Digest, _: &DisproofChanges) -> Result<(), ClientError> {
            Ok(())
        }
    }

    #[test]
    fn the_first_task_of_a_compiled_job_is_interpreted_after_the_sample() {
        for (is_compiled, interpreted_output, differs) in [
            (true, b"same", false),
            (true, b"else", true),
            (false, b"else", false),
        ] {
            let machine = TestMachine {
                interpreted_output,
                runs: RefCell::default(),
            };
            let own = OwnRuns::<()>::default();
            let mut queue = RunQueue::new(machine, own, Interpreting::new(is_compiled));
            let tasks = [7, 2].map(|task| (task, Limits::default()));
            queue.plan(Purpose::Sample, tasks.into_iter());
            at_once(queue.until_idle());

            let mut expected = vec![(7, RunMode::AsSigned), (2, RunMode::AsSigned)];
            if is_compiled {
                expected.push((7, RunMode::Interpreted));
            }
            assert_eq!(*queue.machine().runs.borrow(), expected);
            assert_eq!(queue.records().is_miscompiled, differs);
            assert_eq!(queue.records().outcomes[&7].1.fuel, 10);
        }
    }
}
