//! Jobs for the benchmarks: a range of trivial tasks, or the chunks of a source. Their program is
//! never run.

use super::process::Server;
use anyhow::{Result, ensure};
use platform::entropy::random_bytes;
use platform::remote::address::Address;
use serde::Serialize;
use shared::api::jobs::{JobState, JobView};
use shared::api::programs::ProgramView;
use shared::crypto::SecretKey;
use shared::ids::{Digest, JobId, JobSeed, UnixMs};
use shared::job::leaf::RangeInput;
use shared::job::{ArgvMode, Limits, Policy, ReuseMode};
use shared::program::local::LocalProgram;
use std::fmt::{self, Display, Formatter};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use submitter::connection::{ApiClient, Settings};
use submitter::draft::UnsignedOptions;
use submitter::ledger::known::KnownLedgers;
use submitter::publication::publish as publish_program;
use submitter::sources::VerifiedSource;
use submitter::submission::{PreparedJob, Progress, Submission, SubmissionInput};
use submitter_core::job_request::JobRequest;

/// Pause between two checks of the job. It is long enough to cost the coordinator almost nothing.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// Time for which a request is repeated while nobody answers.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The smallest program: a memory, and a `_start` that returns.
const MODULE: &[u8] = b"\0asm\x01\0\0\0\
    \x01\x04\x01\x60\0\0\
    \x03\x02\x01\0\
    \x05\x03\x01\0\x01\
    \x07\x13\x02\x06memory\x02\0\x06_start\0\0\
    \x0a\x04\x01\x02\0\x0b";

const MANIFEST: &str = r#"{
  "name": "nothing", "version": "0.0.0", "summary": "Does nothing.", "licence": "MIT OR Apache-2.0",
  "argv_mode": "staged", "reduce": "none", "splits": {"accepted": ["range", "lines"], "default": "range:1"}, "args": [],
  "output": "text/plain", "example": {"range": {"start": 0, "end": 1, "chunk": 1}}
}"#;

/// The load that simulated volunteers put on a coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, clap::Args)]
pub(crate) struct Load {
    /// Volunteers that work
    #[arg(long, default_value_t = 64)]
    pub(crate) volunteers: u32,
    /// Tasks of the job
    #[arg(long, default_value_t = 20_000)]
    pub(crate) tasks: u32,
    /// Volunteers for each task
    #[arg(long, default_value_t = 3)]
    pub(crate) trust: u8,
}

impl Display for Load {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self {
            volunteers,
            tasks,
            trust,
        } = self;
        write!(f, "{volunteers} volunteers, {tasks} tasks, trust {trust}")
    }
}

/// Ignores the progress of uploads.
pub(super) struct Unwatched;

impl Progress for Unwatched {
    fn hashed(&self, _bytes: u64) {}
    fn to_upload(&self, _bytes: u64) {}
    fn uploaded(&self, _bytes: u64) {}
}

/// A submitter with a key of its own.
pub(super) async fn client(server: &Server, folder: &Path) -> Result<ApiClient> {
    let address = Address::parse(&format!("http://{}", server.address()))?;
    let settings = Settings {
        address,
        ca: None,
        key: Some(SecretKey::from_seed(&random_bytes())),
        token: None,
        token_for_all: false,
        token_looked_in: folder.join("token"),
        retry_time: TIMEOUT,
        notice: Arc::new(|_| {}),
    };
    let known = KnownLedgers::new(folder.to_owned());
    Ok(ApiClient::connect(settings, &known, true).await?)
}

/// Publishes the program.
pub(super) async fn publish(client: &ApiClient) -> Result<ProgramView> {
    let program = LocalProgram::new(MODULE.to_vec(), Some(MANIFEST.into()))?;
    Ok(publish_program(&program, client, true).await?)
}

/// Submits the job: one number of a range for each task.
pub(super) async fn submit(
    client: &ApiClient,
    program: &ProgramView,
    tasks: u32,
    trust: u8,
) -> Result<JobId> {
    let range = RangeInput {
        start: 0,
        end: tasks.into(),
        chunk: 1,
    };
    let request = request(program, trust, ReuseMode::Never);
    post(client, request, SubmissionInput::Range(range)).await
}

/// Submits a job over a version of a source: one chunk for each task.
pub(super) async fn submit_over(
    client: &ApiClient,
    program: &ProgramView,
    version: &VerifiedSource,
    (trust, reuse): (u8, ReuseMode),
) -> Result<JobId> {
    let input = SubmissionInput::Source {
        id: version.id,
        source: Box::new(version.source.clone()),
    };
    post(client, request(program, trust, reuse), input).await
}

fn request(program: &ProgramView, trust: u8, reuse: ReuseMode) -> JobRequest {
    JobRequest {
        module_sha256: program.module_sha256,
        manifest_sha256: program.manifest_sha256,
        argv_mode: ArgvMode::Staged,
        args: Vec::new(),
        common_sha256: Digest::NONE,
        files: false,
        trust,
        policy: Policy::Random,
        referee_allowed: false,
        reuse,
        limits: Limits::default(),
        seed: JobSeed([0; 32]),
        deadline_ms: UnixMs(0),
    }
}

async fn post(client: &ApiClient, request: JobRequest, input: SubmissionInput) -> Result<JobId> {
    let submission = Submission {
        request,
        common: None,
        files: None,
        input,
        options: UnsignedOptions {
            title: "measured".into(),
            ..UnsignedOptions::default()
        },
    };
    let prepared = PreparedJob::sign(client, submission, Arc::new(Unwatched)).await?;
    prepared.submit(client).await?;
    Ok(prepared.id())
}

/// Waits until every task has its certificate on the ledger.
pub(super) async fn wait(client: &ApiClient, job: JobId) -> Result<()> {
    until(client, job, |view| view.state == JobState::Complete).await
}

/// Runs a whole job. Returns its time in seconds, and the CPU time of the coordinator.
pub(super) async fn measure(
    server: &Server,
    client: &ApiClient,
    program: &ProgramView,
    load: Load,
) -> Result<(f64, Duration)> {
    let cpu_before = server.cpu()?;
    let began = Instant::now();
    let submitted = submit(client, program, load.tasks, load.trust).await?;
    wait(client, submitted).await?;
    let seconds = began.elapsed().as_secs_f64();
    Ok((seconds, server.cpu()?.saturating_sub(cpu_before)))
}

/// Waits until the job fulfils the condition.
pub(super) async fn until(
    client: &ApiClient,
    job: JobId,
    is_so: impl Fn(&JobView) -> bool,
) -> Result<()> {
    loop {
        let view = client.job(job).await?;
        let (state, tasks) = (view.state, view.tasks);
        ensure!(tasks.failed == 0, "tasks of the job failed: {tasks:?}");
        if is_so(&view) {
            return Ok(());
        }
        ensure!(!state.has_ended(), "the job ended as {state:?} {tasks:?}");
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::guest::module_check::check_module;
    use shared::program::manifest::Manifest;

    #[test]
    fn the_program_that_nobody_runs_is_a_program() {
        check_module(MODULE).unwrap();
        Manifest::parse(MANIFEST.as_bytes()).unwrap();
    }
}
