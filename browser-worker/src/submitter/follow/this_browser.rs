//! Runs tasks of the open job in sandboxes of this browser, for its reader.

use crate::submitter::api::Api;
use crate::submitter::chunks;
use crate::submitter::disproofs::{self, Role};
use crate::submitter::draft::MAX_KEPT_BYTES;
use crate::submitter::files::Files;
use crate::submitter::guest::Runner;
use crate::submitter::stop::Stop;
use crate::verifier_worker::cores;
use futures_util::FutureExt as _;
use futures_util::future::{LocalBoxFuture, Shared};
use futures_util::lock::Mutex;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{ErrorCode, PageError};
use shared::ids::Digest;
use shared::job::Limits;
use shared::job::verified_job::VerifiedJob;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;
use submitter::error::ClientError;
use submitter::reader::{Disproof, DisproofChanges, Machine, Run, RunMode};
use submitter::transport::Transport as _;
use submitter_core::time_taken::TimedRun;
use web_sys::Blob;

/// Pause before a failed download is repeated, ms.
const RETRY_MS: u32 = 1_000;
/// Other work gets a turn after this many bytes of the input files.
const TURN_BYTES: usize = 4 << 20;

type LocalInputs = BTreeMap<u32, Blob>;

#[derive(Debug)]
pub(super) struct ThisBrowser {
    api: Rc<Api>,
    job: Arc<VerifiedJob>,
    /// Inputs of the sample, which are cut from the posted files when the first one is needed.
    local: Shared<LocalBoxFuture<'static, Rc<LocalInputs>>>,
    /// `None` until the first run.
    runner: Mutex<Option<Rc<Runner>>>,
}

impl ThisBrowser {
    /// `posted` are the input files, if this worker has posted the job. The inputs of the `sampled`
    /// tasks are taken from them.
    pub(super) fn new(
        api: Rc<Api>,
        job: Arc<VerifiedJob>,
        posted: Option<Files>,
        sampled: BTreeSet<u32>,
    ) -> Self {
        let chunk_bytes = api.status().limits.chunk_bytes;
        let cutting = local_inputs(Arc::clone(&job), posted, chunk_bytes, sampled);
        let local = cutting.map(|inputs| Rc::new(inputs.unwrap_or_default()));
        Self {
            api,
            job,
            local: local.boxed_local().shared(),
            runner: Mutex::default(),
        }
    }

    async fn try_run(
        &self,
        task: u32,
        limits: Limits,
        mode: RunMode,
        may_fetch: bool,
    ) -> Result<Option<Run>, PageError> {
        let Some(input) = self.input(task, may_fetch).await? else {
            return Ok(None);
        };
        // The reader stops a run by dropping it, which ends its sandbox.
        let never = Stop::default();
        let mut runner = self.runner(&never).await?;
        if mode != RunMode::AsSigned {
            Rc::make_mut(&mut runner).args = mode.args(&self.job.job().args);
        }
        let running = runner.run_task(self.job.job(), task, &input, &limits, &never);
        let run = running.await?;
        Ok(Some(Run {
            outcome: run.outcome,
            output: run.output.to_vec(),
            stderr: run.stderr,
            timed: TimedRun {
                fuel: run.outcome.fuel,
                us: run.guest_us,
                is_cold: false,
            },
        }))
    }

    async fn input(&self, task: u32, may_fetch: bool) -> Result<Option<Vec<u8>>, PageError> {
        if let Some(input) = self.job.range_input(task) {
            return Ok(Some(input));
        }
        // One download is quicker than cutting all files.
        let local = if may_fetch {
            self.local.peek().cloned().unwrap_or_default()
        } else {
            self.local.clone().await
        };
        Ok(match local.get(&task) {
            Some(blob) => Some(chunks::whole(blob, chunks::len(blob)).await?),
            None if may_fetch => Some(self.api.task_input(&self.job, task).await?.to_vec()),
            None => None,
        })
    }

    async fn runner(&self, stop: &Stop) -> Result<Rc<Runner>, PageError> {
        let mut loaded = self.runner.lock().await;
        let runner = match loaded.take() {
            Some(runner) => runner,
            None => Rc::new(Runner::of_posted(&self.api, &self.job, stop).await?),
        };
        Ok(Rc::clone(loaded.insert(runner)))
    }
}

impl Machine for ThisBrowser {
    type Error = PageError;

    async fn run(
        &self,
        task: u32,
        limits: Limits,
        mode: RunMode,
        may_fetch: bool,
    ) -> Result<Option<Run>, PageError> {
        loop {
            match Box::pin(self.try_run(task, limits, mode, may_fetch)).await {
                Err(error) if error.is_temporary() => TimeoutFuture::new(RETRY_MS).await,
                ended => return ended,
            }
        }
    }

    /// Half of them, so that the device stays usable.
    fn cores(&self) -> usize {
        usize::from(cores()).div_ceil(2)
    }

    fn elapsed(&self) -> Duration {
        self.api.transport().elapsed()
    }

    async fn wait(&self, time: Duration) {
        self.api.transport().wait(time).await;
    }

    fn secret(&self) -> Result<[u8; 32], ClientError> {
        self.api.transport().random_bytes()
    }

    /// A browser whose storage does not work must still show results. The page says so once there
    /// is a difference to save.
    async fn load_disproofs(&self, computation: Digest) -> Result<Vec<Disproof>, ClientError> {
        Ok(disproofs::load(computation).await.unwrap_or_default())
    }

    async fn save_disproofs(
        &self,
        computation: Digest,
        changes: &DisproofChanges,
    ) -> Result<(), ClientError> {
        let role = if self.api.submitter_key() == Some(self.job.job().submitter_key) {
            Role::Owner
        } else {
            Role::Visitor
        };
        let saved = disproofs::save(computation, role, changes).await;
        saved.map_err(|error| PageError::new(ErrorCode::Browser, error.to_string()).into())
    }
}

/// Cuts the posted files again, and keeps the inputs of the `wanted` tasks.
async fn local_inputs(
    job: Arc<VerifiedJob>,
    posted: Option<Files>,
    chunk_bytes: u64,
    wanted: BTreeSet<u32>,
) -> Option<LocalInputs> {
    let files = posted?;
    let inputs = files.tasks(chunk_bytes).ok()?;
    let (mut kept, mut kept_bytes, mut read_bytes) = (BTreeMap::new(), 0, 0);
    for (task, input) in (0..=*wanted.last()?).zip(inputs) {
        let input = input.ok()?.bytes;
        if wanted.contains(&task) && job.input_sha256(task) == Some(Digest::of(&input)) {
            kept.insert(task, chunks::blob_of(&input).ok()?);
            kept_bytes += input.len() as u64;
        }
        if kept_bytes > MAX_KEPT_BYTES {
            break;
        }
        read_bytes += input.len();
        if read_bytes >= TURN_BYTES {
            read_bytes = 0;
            TimeoutFuture::new(0).await;
        }
    }
    Some(kept)
}
