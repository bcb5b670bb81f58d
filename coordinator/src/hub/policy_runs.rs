//! Runs selection policies in the referee's kind of process, and caches their weights.
//!
//! These runs need no referee key and have their own slots, so they work without a referee and do
//! not wait for its tasks. The engine only receives finished tables.

mod guest;

use super::engine::ToEngine;
use super::referee_run::RunTask;
use super::{Hub, HubContext};
use crate::referee::IdleProcesses;
use crate::referee::ReadChunk;
use crate::store::Store;
use anyhow::{Context as _, Result, anyhow};
use scheduler::Event;
use shared::ids::{JobId, SubmitterKey};
use shared::job::PolicyProgram;
use shared::selection::{LIMITS, PolicyManifest, Weights};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::{OnceCell, Semaphore};

/// Runs at once. Requests cause only one at a time, so jobs always have the other slot.
const AT_ONCE: usize = 2;
/// Policies whose results are cached. A table has 2 KB.
const MAX_CACHED: usize = 1024;
/// Fuel ends a run much earlier than its wall-clock limit. The factor is for a busy machine.
const WALL_FACTOR: u32 = 3;
/// Pause before a job's policy runs again after a failure. It doubles up to [`LONGEST_PAUSE`].
const FIRST_PAUSE: Duration = Duration::from_millis(250);
const LONGEST_PAUSE: Duration = Duration::from_mins(1);

/// Why a selection policy has no weights.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyError {
    /// The policy is at fault, and would fail again. The text is for its author.
    #[error("{0}")]
    Faulty(String),
    /// The run had no outcome, and a later one may have. The text is for the log.
    #[error("the policy could not be run: {0}")]
    NotRun(String),
}

/// One run, shared by all who ask for it. If its caller gives up, the next one starts it again.
type Run = OnceCell<Result<Weights, PolicyError>>;

/// The module of a policy, and its script if it has one.
type Code = (Vec<u8>, Option<String>);

#[derive(Debug)]
pub(super) struct PolicyRuns {
    run_task: RunTask,
    slots: Semaphore,
    /// The jobs of one submitter ask for a slot one after the other.
    turns: Mutex<BTreeMap<SubmitterKey, Arc<Semaphore>>>,
    /// The most recently used last.
    cache: Mutex<VecDeque<(PolicyProgram, Arc<Run>)>>,
}

impl Hub {
    /// The weights of a policy, if they are cached.
    pub fn cached_weights(&self, policy: PolicyProgram) -> Option<Weights> {
        let cache = self.policies.lock();
        let (_, run) = cache.iter().find(|(cached, _)| *cached == policy)?;
        run.get()?.as_ref().ok().cloned()
    }

    /// The weights of a policy that is published in `store`.
    pub async fn published_weights(
        &self,
        store: &Store,
        policy: PolicyProgram,
    ) -> Result<Weights, PolicyError> {
        let code = Box::pin(load(store, policy));
        self.policies.weights(policy, code).await
    }

    /// The weights of a policy that is not published yet. The caller has checked that `module` and
    /// `script` belong to its hashes.
    pub async fn new_weights(
        &self,
        policy: PolicyProgram,
        module: Vec<u8>,
        script: Option<String>,
    ) -> Result<Weights, PolicyError> {
        let code = std::future::ready(Ok((module, script)));
        self.policies.weights(policy, code).await
    }
}

/// Sends the scheduler the weights of a job's policy. Reports a failure once, and tries again until
/// the future is dropped.
pub(super) async fn feed_scheduler(
    hub: Arc<HubContext>,
    job: JobId,
    submitter: SubmitterKey,
    policy: PolicyProgram,
) {
    let tell = |weights: Option<Weights>| {
        let event = Event::PolicyRun { job, weights };
        hub.engine.send(ToEngine::event(event))
    };
    let mut pause = FIRST_PAUSE;
    loop {
        let code = Box::pin(load(&hub.store, policy));
        match hub.policies.weights_in_turn(submitter, policy, code).await {
            Ok(weights) => {
                // If the engine has stopped, it no longer needs them.
                let _ = tell(Some(weights)).await;
                return;
            }
            Err(error) if pause == FIRST_PAUSE => {
                tracing::warn!(job.id = %job, %error, "job {job} waits for its selection policy; trying again");
                let _ = tell(None).await;
            }
            Err(error) => {
                tracing::debug!(job.id = %job, %error, "its selection policy failed again");
            }
        }
        tokio::time::sleep(pause).await;
        pause = pause.saturating_mul(2).min(LONGEST_PAUSE);
    }
}

impl PolicyRuns {
    pub(super) fn new(run_task: RunTask) -> Self {
        Self {
            run_task,
            slots: Semaphore::new(AT_ONCE),
            turns: Mutex::default(),
            cache: Mutex::default(),
        }
    }

    /// The weights for a job. After a restart, the thousand policies of one submitter's jobs must
    /// not delay other submitters' jobs and publications by more than one run.
    async fn weights_in_turn(
        &self,
        submitter: SubmitterKey,
        policy: PolicyProgram,
        code: impl Future<Output = Result<Code>>,
    ) -> Result<Weights, PolicyError> {
        let turn = self.turn_of(submitter).acquire_owned().await;
        let _turn = turn.expect("the semaphore is never closed");
        self.weights(policy, code).await
    }

    fn turn_of(&self, submitter: SubmitterKey) -> Arc<Semaphore> {
        let mut turns = self.turns.lock().unwrap_or_else(PoisonError::into_inner);
        turns.retain(|_, turn| Arc::strong_count(turn) > 1);
        let turn = turns.entry(submitter);
        Arc::clone(turn.or_insert_with(|| Arc::new(Semaphore::new(1))))
    }

    /// Awaits `code` only if the policy must run, and only once it has a slot.
    async fn weights(
        &self,
        policy: PolicyProgram,
        code: impl Future<Output = Result<Code>>,
    ) -> Result<Weights, PolicyError> {
        let run = self.run_of(policy);
        let result = run.get_or_init(|| Box::pin(self.run(code))).await.clone();
        if matches!(result, Err(PolicyError::NotRun(_))) {
            self.lock().retain(|(_, other)| !Arc::ptr_eq(other, &run));
        }
        result
    }

    fn run_of(&self, policy: PolicyProgram) -> Arc<Run> {
        let mut cache = self.lock();
        let at = cache.iter().position(|(cached, _)| *cached == policy);
        let cached = at.and_then(|at| cache.remove(at));
        let run = cached.map_or_default(|(_, run)| run);
        if cache.len() >= MAX_CACHED {
            cache.pop_front();
        }
        cache.push_back((policy, Arc::clone(&run)));
        run
    }

    async fn run(&self, code: impl Future<Output = Result<Code>>) -> Result<Weights, PolicyError> {
        let not_run = |error: anyhow::Error| PolicyError::NotRun(format!("{error:#}"));
        let slot = self.slots.acquire().await;
        let _slot = slot.expect("the semaphore is never closed");
        let (module, script) = code.await.map_err(not_run)?;
        let task = guest::task(module, script.as_deref());
        let most = Duration::from_millis(LIMITS.wall_ms.into()).saturating_mul(WALL_FACTOR);
        let no_files: ReadChunk =
            Box::new(|_| Box::pin(std::future::ready(Err(anyhow!("a policy has no files")))));
        let result = (self.run_task)(task, most, no_files, IdleProcesses::default()).await;
        guest::weights(&result.map_err(not_run)?, script.as_deref()).map_err(PolicyError::Faulty)
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<(PolicyProgram, Arc<Run>)>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Reads a published policy. One that was withdrawn still serves its running jobs.
async fn load(store: &Store, policy: PolicyProgram) -> Result<Code> {
    let record = store.program_by_hashes(policy.module_sha256, policy.manifest_sha256);
    let record = record.await?.context("it is not published")?;
    let manifest = PolicyManifest::parse(&record.manifest)?;
    let module = store.blob_bytes(policy.module_sha256, u64::MAX).await?;
    Ok((module.context("its module is not stored")?, manifest.script))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::referee::{RefereeResult, RefereeTask};
    use futures_util::FutureExt as _;
    use futures_util::future::{BoxFuture, join_all};
    use shared::ids::Digest;
    use shared::selection::CLASSES;
    use shared::vote::outcome::Outcome;
    use std::cell::Cell;

    /// A guest that prints its module. An empty one cannot be run.
    fn print_module(
        task: RefereeTask,
        _: Duration,
        _: ReadChunk,
        _: IdleProcesses,
    ) -> BoxFuture<'static, Result<RefereeResult>> {
        Box::pin(async move {
            tokio::task::yield_now().await;
            anyhow::ensure!(!task.module.is_empty(), "no process");
            Ok(RefereeResult {
                outcome: Outcome::ok(&task.module, 5),
                output: task.module,
                stderr_tail: Vec::new(),
            })
        })
    }

    fn policy(number: usize) -> PolicyProgram {
        PolicyProgram {
            module_sha256: Digest::of(&number.to_be_bytes()),
            manifest_sha256: Digest::of(b"manifest"),
        }
    }

    /// Code that prints `line` for each class, and counts how often it is loaded.
    async fn code(line: &str, loads: &Cell<usize>) -> Result<Code> {
        loads.set(loads.get() + 1);
        tokio::task::yield_now().await;
        Ok((line.repeat(CLASSES).into_bytes(), None))
    }

    #[tokio::test]
    async fn a_policy_runs_once_for_all_who_ask_and_again_only_if_it_had_no_outcome() {
        for (line, is_ok, runs_in_all) in [("1\n", true, 1), ("x\n", false, 1), ("", false, 2)] {
            let (runs, loads) = (PolicyRuns::new(print_module), Cell::new(0));
            let ask = || runs.weights(policy(0), code(line, &loads));
            let answers = join_all([ask(), ask(), ask()]).await;
            assert!(answers.iter().all(|answer| answer.is_ok() == is_ok));
            assert_eq!(loads.get(), 1, "{line:?}");
            assert_eq!(ask().await, answers[0]);
            assert_eq!(loads.get(), runs_in_all, "{line:?}");
        }
    }

    #[tokio::test]
    async fn a_third_policy_waits_until_one_of_two_runs_is_dropped() {
        let (runs, loads) = (PolicyRuns::new(print_module), Cell::new(0));
        let ask = |number| Box::pin(runs.weights(policy(number), code("1\n", &loads)));
        let mut asking = [ask(0), ask(1), ask(2)];
        for one in &mut asking {
            assert!(one.now_or_never().is_none());
        }
        assert_eq!(loads.get(), AT_ONCE);
        let [first, _second, third] = asking;
        drop(first);
        assert!(third.await.is_ok());
    }

    #[tokio::test]
    async fn the_policies_of_one_submitter_leave_a_slot_to_others() {
        let (runs, loads) = (PolicyRuns::new(print_module), Cell::new(0));
        let ask = |key: u8, number: usize| {
            let submitter = SubmitterKey([key; 32]);
            Box::pin(runs.weights_in_turn(submitter, policy(number), code("1\n", &loads)))
        };
        let mut many = [ask(1, 0), ask(1, 1), ask(1, 2)];
        for one in &mut many {
            assert!(one.now_or_never().is_none());
        }
        assert_eq!(loads.get(), 1);
        assert!(ask(2, 3).await.is_ok());
        assert!(join_all(many).await.iter().all(Result::is_ok));
    }

    #[test]
    fn the_cache_forgets_the_policy_that_was_used_longest_ago() {
        let runs = PolicyRuns::new(print_module);
        let [first, second] = [0, 1].map(|number| runs.run_of(policy(number)));
        for number in (2..MAX_CACHED).chain([0, MAX_CACHED]) {
            runs.run_of(policy(number));
        }
        assert_eq!(runs.lock().len(), MAX_CACHED);
        assert!(Arc::ptr_eq(&first, &runs.run_of(policy(0))));
        assert!(!Arc::ptr_eq(&second, &runs.run_of(policy(1))));
    }
}
