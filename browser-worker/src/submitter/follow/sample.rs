//! Recomputes a secret random sample of the open job, one task at a time. These runs cast no vote.
//!
//! A download would tell the server which task was drawn. So until all results are in, only tasks
//! whose inputs this browser has are run.

use super::OpenJob;
use super::followed_job::FollowedJob;
use crate::submitter::api::Api;
use crate::submitter::chunks;
use crate::submitter::draft::{self, MAX_KEPT_BYTES};
use crate::submitter::guest::Runner;
use crate::submitter::stop::{Notifier, Stop};
use crate::verifier_worker::cores;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{JobReader, PageError, Recomputed, ResultState};
use shared::api::jobs::JobState;
use shared::ids::Digest;
use shared::job::{Input, Limits};
use shared::submitter::sample::{Recompute, order};
use shared::submitter::time_taken::TimedRun;
use shared::submitter::verified_job::VerifiedJob;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;
use submitter::transport::Transport as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::Blob;

/// Pause before a failed download is repeated, ms.
const RETRY_MS: u32 = 1_000;
/// Time between two progress reports while the result waits for the sample.
const REPORT_EVERY: Duration = Duration::from_millis(500);
/// Other work gets a turn after this many bytes of the input files.
const TURN_BYTES: usize = 4 << 20;

/// One draw. Dropping it stops its runs.
pub(super) struct Sample {
    choice: Recompute,
    secret: [u8; 32],
    runs: Rc<Runs>,
    /// When all results were in, and how many they were.
    fixed: Option<(Duration, u32)>,
    /// While the result waits for the sample: its progress, and the time until the next look.
    pub(super) pending: Option<(ResultState, Duration)>,
    pub(super) ended: Option<Recomputed>,
}

impl Sample {
    /// Draws the sample of a job, or goes on with it.
    pub(super) async fn update(
        api: &Rc<Api>,
        open: &Rc<OpenJob>,
        known: &mut FollowedJob,
    ) -> Result<(), PageError> {
        // The server knows a sample whose inputs were fetched, so later results need a new one.
        let earlier = known.sample.take();
        let is_current = |sample: &Self| {
            sample
                .fixed
                .is_none_or(|(_, results)| known.jobs.has_ended() && results == known.decided())
        };
        let mut sample = match earlier.filter(is_current) {
            Some(sample) => sample,
            None => Self::draw(api, open, known).await?,
        };
        if sample.ended.is_none() && known.jobs.has_ended() && known.collection.used().open() == 0 {
            sample.finish(known);
        }
        known.sample = Some(sample);
        Ok(())
    }

    async fn draw(
        api: &Rc<Api>,
        open: &Rc<OpenJob>,
        known: &FollowedJob,
    ) -> Result<Self, PageError> {
        let verified = known.collection.job();
        let job = verified.job();
        // Visitors of a public page have not asked to compute. A rerun is sampled with its parent.
        let is_wanted = known.reader != JobReader::Anyone && verified.parent_tasks().is_empty();
        // Storage nodes never lead, and keep no inputs.
        let has_inputs = api.status().leading || matches!(job.input, Input::Range(_));
        let choice = if is_wanted && has_inputs && known.may_read_inputs() {
            let draft = draft::posted::draft(open.id).await;
            draft.and_then(|draft| draft.sample()).unwrap_or_default()
        } else {
            Recompute::Tasks(0)
        };
        let secret = api.transport().random_bytes()?;
        let count = choice.budget(job.task_count, true).tasks as usize;
        let plan = order(secret, job.task_count).take(count);
        let runs = Rc::new(Runs {
            api: Rc::clone(api),
            open: Rc::clone(open),
            job: Arc::clone(verified),
            plan: RefCell::new(plan.map(|task| (task, job.limits)).collect()),
            next: Cell::new(0),
            may_fetch: Cell::new(false),
            problem: RefCell::default(),
            timed: RefCell::default(),
            stop: Stop::default(),
            notifier: Notifier::default(),
        });
        open.is_sample_skipped.set(false);
        spawn_local(Rc::clone(&runs).run());
        Ok(Self {
            choice,
            secret,
            runs,
            fixed: None,
            pending: None,
            ended: None,
        })
    }

    /// All results are in. Ends the sample if it is complete, or if its time is up.
    fn finish(&mut self, known: &FollowedJob) {
        let (runs, open) = (&self.runs, &self.runs.open);
        let (now, task_count) = (runs.api.transport().elapsed(), runs.job.job().task_count);
        let is_poster = open.posted.is_some() && known.jobs.view.state == JobState::Complete;
        let budget = self.choice.budget(task_count, is_poster);
        let (since, _) = *self.fixed.get_or_insert_with(|| {
            let plan = order(self.secret, task_count).filter_map(|task| {
                Some((task, known.collection.result_of(task)?.job.job().limits))
            });
            runs.plan
                .replace(plan.take(budget.tasks as usize).collect());
            runs.next.set(0);
            runs.may_fetch.set(true);
            runs.notifier.notify();
            (now, known.decided())
        });
        let plan = runs.plan.borrow();
        // Only a prefix is a fair sample: the server could delay the inputs of wrong tasks.
        let done = plan
            .iter()
            .take_while(|(task, limits)| open.has_run(*task, limits));
        let [done, count] =
            [done.count(), plan.len()].map(|len| u32::try_from(len).unwrap_or(u32::MAX));
        let left = budget.time(done).saturating_sub(now.saturating_sub(since));
        let problem = runs.problem.take().filter(|_| done < count);
        if done == count || left.is_zero() || problem.is_some() || open.is_sample_skipped.get() {
            runs.stop.set();
            let timed = runs.timed.borrow();
            (self.pending, self.ended) = (
                None,
                Some(Recomputed {
                    tasks: done,
                    problem,
                    time: known.jobs.time_taken(&known.collection, &timed, cores()),
                }),
            );
        } else {
            self.pending = Some((
                ResultState::Recomputing { done, count },
                left.min(REPORT_EVERY),
            ));
        }
    }
}

impl Drop for Sample {
    fn drop(&mut self) {
        self.runs.stop.set();
        self.runs.notifier.notify();
    }
}

/// The background task of a sample.
struct Runs {
    api: Rc<Api>,
    open: Rc<OpenJob>,
    job: Arc<VerifiedJob>,
    /// The drawn tasks in their order, with the limits under which volunteers ran them.
    plan: RefCell<Vec<(u32, Limits)>>,
    /// Position in the plan.
    next: Cell<usize>,
    may_fetch: Cell<bool>,
    problem: RefCell<Option<PageError>>,
    timed: RefCell<Vec<TimedRun>>,
    stop: Stop,
    notifier: Notifier,
}

impl Runs {
    async fn run(self: Rc<Self>) {
        let local = self.local_inputs().await.unwrap_or_default();
        while let Err(error) = self.run_plan(&local).await {
            if !error.is_temporary() {
                self.problem.replace(Some(error));
                break;
            }
            TimeoutFuture::new(RETRY_MS).await;
        }
        if !self.stop.is_set() {
            self.open.notifier.notify();
        }
    }

    async fn run_plan(&self, local: &BTreeMap<u32, Blob>) -> Result<(), PageError> {
        let is_range = matches!(self.job.job().input, Input::Range(_));
        let mut loaded = None;
        loop {
            self.stop.check()?;
            let next = self.plan.borrow().get(self.next.get()).copied();
            let Some((task, limits)) = next else {
                if self.may_fetch.get() {
                    return Ok(());
                }
                self.notifier.wait(None).await;
                continue;
            };
            let has_input = is_range || local.contains_key(&task) || self.may_fetch.get();
            if !has_input || self.open.has_run(task, &limits) {
                self.next.set(self.next.get() + 1);
                continue;
            }
            let runner = match loaded.take() {
                Some(runner) => runner,
                None => Runner::of_posted(&self.api, &self.job, &self.stop).await?,
            };
            let input = match local.get(&task) {
                Some(blob) => chunks::whole(blob, chunks::len(blob)).await?,
                None => self.api.task_input(&self.job, task).await?.to_vec(),
            };
            let run = runner
                .run_task(self.job.job(), task, &input, &limits, &self.stop)
                .await?;
            self.open.add_run(task, limits, run.outcome);
            self.timed.borrow_mut().push(TimedRun {
                fuel: run.outcome.fuel,
                us: run.guest_us,
                is_cold: false,
            });
            loaded = Some(runner);
        }
    }

    /// Cuts the posted files again and keeps the inputs of the drawn tasks. Inputs that are missing
    /// here are downloaded at the end.
    async fn local_inputs(&self) -> Option<BTreeMap<u32, Blob>> {
        let files = self.open.posted.as_ref()?.files.as_ref()?;
        let wanted: BTreeSet<u32> = self.plan.borrow().iter().map(|(task, _)| *task).collect();
        let inputs = files.tasks(self.api.status().limits.chunk_bytes).ok()?;
        let (mut kept, mut kept_bytes, mut read_bytes) = (BTreeMap::new(), 0, 0);
        for (task, input) in (0..=*wanted.last()?).zip(inputs) {
            let input = input.ok()?.bytes;
            if wanted.contains(&task) && self.job.input_sha256(task) == Some(Digest::of(&input)) {
                kept.insert(task, chunks::blob_of(&input).ok()?);
                kept_bytes += input.len() as u64;
            }
            read_bytes += input.len();
            if read_bytes >= TURN_BYTES {
                read_bytes = 0;
                TimeoutFuture::new(0).await;
                if self.may_fetch.get() || self.stop.is_set() || kept_bytes > MAX_KEPT_BYTES {
                    break;
                }
            }
        }
        Some(kept)
    }
}
