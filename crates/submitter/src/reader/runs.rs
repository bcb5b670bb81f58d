//! Runs of tasks on the reader's own machine. They cast no vote, and nobody else gets their outputs.
//!
//! The queue has no thread or task of its own. Its runs go on while the reader waits for anything.

use super::interpreting::Interpreting;
use super::{Disproof, DisproofChanges};
use crate::collection::OwnResult;
use crate::error::ClientError;
use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use shared::ids::Digest;
use shared::job::Limits;
use shared::program::compiling::Compile;
use shared::vote::outcome::Outcome;
use std::cell::{Ref, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::fmt::{self, Debug};
use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use submitter_core::time_taken::TimedRun;

/// Outputs that may wait in memory for the next step, bytes.
const MAX_UNSTORED_BYTES: usize = 32 << 20;

/// What a reader needs from the machine that it runs on. It serves one job.
pub trait Machine: Debug + 'static {
    /// Why a task could not be run.
    type Error: Debug;

    /// Runs a task as a volunteer would. Dropping the future stops the run. Returns `None` if the
    /// input is not on this machine and may not be downloaded, which would reveal the sample.
    fn run(
        &self,
        task: u32,
        limits: Limits,
        mode: RunMode,
        may_fetch: bool,
    ) -> impl Future<Output = Result<Option<Run>, Self::Error>>;

    /// Number of tasks that it can compute at once.
    fn cores(&self) -> usize;

    /// Time since some moment in this process.
    fn elapsed(&self) -> Duration;

    fn wait(&self, time: Duration) -> impl Future<Output = ()>;

    /// Random bytes that nobody else knows.
    fn secret(&self) -> Result<[u8; 32], ClientError>;

    /// What readers on this machine have stored about a computation.
    fn load_disproofs(
        &self,
        computation: Digest,
    ) -> impl Future<Output = Result<Vec<Disproof>, ClientError>>;

    /// Makes the changes durable. It keeps what other readers store at the same time.
    fn save_disproofs(
        &self,
        computation: Digest,
        changes: &DisproofChanges,
    ) -> impl Future<Output = Result<(), ClientError>>;
}

/// Which args a run has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunMode {
    AsSigned,
    /// Those of the job, without compiling its JavaScript.
    Interpreted,
}

impl RunMode {
    pub fn args(self, signed: &[Vec<u8>]) -> Vec<Vec<u8>> {
        match self {
            Self::AsSigned => signed.to_vec(),
            Self::Interpreted => Compile::Never.apply(signed),
        }
    }
}

/// A run that has ended.
#[derive(Debug)]
pub struct Run {
    pub outcome: Outcome,
    pub output: Vec<u8>,
    /// The end of what the guest wrote to stderr.
    pub stderr: String,
    pub timed: TimedRun,
}

/// What this machine has computed of one job. Clones share it, so it can outlive a reader.
#[derive(Debug)]
pub struct OwnRuns<P>(Rc<RefCell<Records<P>>>);

#[derive(Debug)]
pub(super) struct Records<P> {
    /// The last run of each task, with its limits.
    pub(super) outcomes: BTreeMap<u32, (Limits, Outcome)>,
    pub(super) timed: Vec<TimedRun>,
    /// The results that were computed to be used, and not only to be compared.
    pub(super) kept: BTreeMap<u32, OwnResult<P>>,
    /// The first task of those whose guest has failed, and what it wrote to stderr.
    pub(super) first_failure: Option<(u32, String)>,
    /// Whether a task has given another output when it was interpreted.
    pub(super) is_miscompiled: bool,
}

impl<P> Default for OwnRuns<P> {
    fn default() -> Self {
        Self(Rc::new(RefCell::new(Records {
            outcomes: BTreeMap::new(),
            timed: Vec::new(),
            kept: BTreeMap::new(),
            first_failure: None,
            is_miscompiled: false,
        })))
    }
}

impl<P> Clone for OwnRuns<P> {
    fn clone(&self) -> Self {
        Self(Rc::clone(&self.0))
    }
}

impl<P> OwnRuns<P> {
    /// Adds a run that the user has started. The reader's next step compares it with the result.
    pub fn add(&self, task: u32, limits: Limits, outcome: Outcome) {
        let mut records = self.0.borrow_mut();
        records.outcomes.insert(task, (limits, outcome));
    }

    pub(super) fn keep(&self, task: u32, result: OwnResult<P>, stderr: String) {
        let mut records = self.0.borrow_mut();
        if result.output.is_none() && records.first_failure.is_none() {
            records.first_failure = Some((task, stderr));
        }
        records.kept.insert(task, result);
    }
}

/// Why tasks are run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// For the sample, while volunteers may still change results. Inputs are not downloaded.
    EarlySample,
    Sample,
    /// For their outputs.
    Result,
}

type Running<E> = LocalBoxFuture<'static, Result<Option<Run>, E>>;

pub(super) struct RunQueue<M: Machine, P> {
    machine: Rc<M>,
    pub(super) own: OwnRuns<P>,
    purpose: Purpose,
    planned: VecDeque<(u32, Limits)>,
    running: Vec<(u32, Limits, Running<M::Error>)>,
    /// Runs for the result whose outputs the reader has not stored yet.
    pub(super) unstored: Vec<(u32, Run)>,
    /// The task that could not be run. No further run starts until the next plan.
    failure: Option<(u32, M::Error)>,
    pub(super) interpreting: Interpreting,
}

impl<M: Machine, P> Debug for RunQueue<M, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RunQueue")
            .field("purpose", &self.purpose)
            .field("planned", &self.planned.len())
            .finish_non_exhaustive()
    }
}

impl<M: Machine, P> RunQueue<M, P> {
    pub(super) fn new(machine: M, own: OwnRuns<P>, interpreting: Interpreting) -> Self {
        Self {
            machine: Rc::new(machine),
            own,
            purpose: Purpose::EarlySample,
            planned: VecDeque::new(),
            running: Vec::new(),
            unstored: Vec::new(),
            failure: None,
            interpreting,
        }
    }

    pub(super) fn machine(&self) -> &M {
        &self.machine
    }

    pub(super) fn shared_machine(&self) -> Rc<M> {
        Rc::clone(&self.machine)
    }

    pub(super) fn records(&self) -> Ref<'_, Records<P>> {
        self.own.0.borrow()
    }

    pub(super) fn has_run(&self, task: u32, limits: Limits) -> bool {
        let records = self.records();
        let run = records.outcomes.get(&task);
        run.is_some_and(|(used, _)| *used == limits)
    }

    /// Replaces the plan. Runs that are not part of the new one are stopped.
    pub(super) fn plan(&mut self, purpose: Purpose, tasks: impl Iterator<Item = (u32, Limits)>) {
        self.purpose = purpose;
        self.planned = tasks.collect();
        self.failure = None;
        if purpose == Purpose::Result {
            self.interpreting.stop();
        }
        let planned = &self.planned;
        self.running
            .retain(|(task, limits, _)| planned.contains(&(*task, *limits)));
    }

    pub(super) fn stop(&mut self) {
        self.plan(Purpose::Sample, std::iter::empty());
        self.interpreting.stop();
    }

    /// Stops the runs for the result, for example because volunteers were faster.
    pub(super) fn stop_computing(&mut self) {
        if self.purpose == Purpose::Result {
            self.stop();
        }
    }

    /// The task that could not be run, if the plan has this purpose.
    pub(super) fn take_failure(&mut self, purpose: Purpose) -> Option<(u32, M::Error)> {
        self.failure.take_if(|_| self.purpose == purpose)
    }

    /// Waits for `work`, and runs tasks meanwhile.
    pub(super) async fn beside<R>(&mut self, work: impl Future<Output = R>) -> R {
        let mut work = pin!(work);
        poll_fn(|cx| {
            let _ = self.poll(cx);
            work.as_mut().poll(cx)
        })
        .await
    }

    /// Runs tasks until the plan is done, or needs the reader's next step.
    pub(super) async fn until_idle(&mut self) {
        poll_fn(|cx| self.poll(cx)).await;
    }

    fn poll(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        let planned = self.poll_planned(cx);
        if self.failure.is_some() {
            return Poll::Ready(());
        }

        if planned.is_ready() {
            let may_fetch = self.purpose != Purpose::EarlySample;
            self.interpreting.start(self.shared_machine(), may_fetch);
        }
        let differs = ready!(self.interpreting.poll(cx));
        if differs {
            self.own.0.borrow_mut().is_miscompiled = true;
        }
        planned
    }

    fn poll_planned(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        loop {
            self.start_runs();
            if self.running.is_empty() || self.failure.is_some() {
                return Poll::Ready(());
            }
            let mut ended = Vec::new();
            self.running
                .retain_mut(|(task, limits, run)| match run.poll_unpin(cx) {
                    Poll::Pending => true,
                    Poll::Ready(result) => {
                        ended.push((*task, *limits, result));
                        false
                    }
                });
            if ended.is_empty() {
                return Poll::Pending;
            }
            for (task, limits, result) in ended {
                self.record(task, limits, result);
            }
        }
    }

    fn start_runs(&mut self) {
        let for_result = self.purpose == Purpose::Result;
        // The sample runs beside other work, so it takes one core.
        let width = if for_result { self.machine.cores() } else { 1 };
        let unstored = self.unstored.iter().map(|(_, run)| run.output.len());
        if self.failure.is_some() || unstored.sum::<usize>() > MAX_UNSTORED_BYTES {
            return;
        }
        while self.running.len() < width.max(1)
            && let Some((task, limits)) = self.planned.pop_front()
        {
            let is_running = self.running.iter().any(|(other, ..)| *other == task);
            if is_running || (!for_result && self.has_run(task, limits)) {
                continue;
            }
            let machine = self.shared_machine();
            let may_fetch = self.purpose != Purpose::EarlySample;
            let run = async move {
                machine
                    .run(task, limits, RunMode::AsSigned, may_fetch)
                    .await
            };
            self.running.push((task, limits, Box::pin(run)));
        }
    }

    fn record(&mut self, task: u32, limits: Limits, result: Result<Option<Run>, M::Error>) {
        match result {
            Ok(Some(run)) => {
                self.own.add(task, limits, run.outcome);
                self.own.0.borrow_mut().timed.push(run.timed);
                if self.purpose == Purpose::Result {
                    self.unstored.push((task, run));
                } else {
                    self.interpreting.offer(task, limits, run.outcome);
                }
            }
            Ok(None) if self.purpose == Purpose::EarlySample => {}
            // It had begun before downloads were allowed.
            Ok(None) => self.planned.push_front((task, limits)),
            Err(error) => self.failure = Some((task, error)),
        }
    }
}
