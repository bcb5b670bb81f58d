//! Referee runs: runs a task in a separate process ([`crate::referee`]) and signs the outcome.

use super::HubContext;
use super::job_context::{JobContext, Seat, TaskInput};
use crate::referee::{self, IdleProcesses, ReadChunk, RefereeResult, RefereeTask};
use anyhow::{Context as _, Result};
use futures_util::future::BoxFuture;
use platform::entropy::random_bytes;
use scheduler::Refereed;
use server::outage;
use shared::guest::files::MAX_LIST_BYTES;
use shared::ids::{Digest, NodeKey, SeatNonce, Signature};
use shared::volunteer::MAX_WALL_FACTOR;
use shared::volunteer::protocol::{AssignedInput, MAX_INLINE_BYTES};
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use shared::vote::{REFEREE_SEAT, Vote};
use std::time::Duration;

/// The least time for a task of a heavy job, and the most for any other.
const TIME_BOUND: Duration = Duration::from_mins(10);

/// Runs a task for at most this time. Only tests have another one than `in_own_process`.
pub type RunTask = fn(
    RefereeTask,
    Duration,
    ReadChunk,
    IdleProcesses,
) -> BoxFuture<'static, Result<RefereeResult>>;

/// Runs a task outside the coordinator's process.
pub(super) fn in_own_process(
    request: RefereeTask,
    most: Duration,
    read: ReadChunk,
    idle: IdleProcesses,
) -> BoxFuture<'static, Result<RefereeResult>> {
    Box::pin(referee::ask(request, most, read, idle))
}

/// Result of the referee's run.
#[derive(Debug)]
pub(super) struct Judged {
    pub(super) truth: Refereed,
    /// The output, if it is small. A larger one is stored as a blob.
    pub(super) output: Option<Vec<u8>>,
}

/// Runs a task and signs its outcome.
pub(super) async fn judge(
    hub: &HubContext,
    job: &JobContext,
    task: u32,
    attempt: u16,
) -> Result<Judged> {
    let key = hub.config.referee.as_ref();
    let key = key.context("this coordinator has no referee")?;
    let (input_sha256, result) = run(hub, job, task).await?;
    let RefereeResult {
        outcome, output, ..
    } = result;
    let mut truth = Refereed {
        nonce: SeatNonce(random_bytes()),
        outcome,
        signature: Signature([0; 64]),
    };
    let ruling = ruling(job, (task, attempt), input_sha256, &truth, key.node_key());
    truth.signature = key.sign(&ruling.encode_for_referee(hub.config.chain));
    let is_small = output.len() <= MAX_INLINE_BYTES;
    if !is_small {
        let put = || hub.store.output_put(job.id, &output, hub.clock.now());
        outage::retry("store the referee's output", put).await?;
    }
    Ok(Judged {
        truth,
        output: is_small.then_some(output),
    })
}

/// Runs a task. Returns the hash of its input too.
pub(super) async fn run(
    hub: &HubContext,
    job: &JobContext,
    task: u32,
) -> Result<(Digest, RefereeResult)> {
    let input = job.input(task).context("there is no such task")?;
    let request = request(hub, job, task, input).await?;
    let input_sha256 = Digest::of(&request.input);
    let wall = Duration::from_millis(job.job.limits.wall_ms.into());
    let most = time_limit(wall, job.needs().is_heavy());
    let result = (hub.run_task)(
        request,
        most,
        chunk_reader(hub),
        hub.referee_processes.of_job(job.id),
    )
    .await?;
    Ok((input_sha256, result))
}

/// The referee may take as long as the slowest volunteer: it interprets programs
/// where executable memory is forbidden.
pub(super) fn time_limit(wall: Duration, is_heavy: bool) -> Duration {
    let slowest = wall.saturating_mul(MAX_WALL_FACTOR);
    if is_heavy {
        slowest.max(TIME_BOUND)
    } else {
        slowest.min(TIME_BOUND)
    }
}

fn chunk_reader(hub: &HubContext) -> ReadChunk {
    let store = hub.store.clone();
    Box::new(move |chunk| {
        let store = store.clone();
        Box::pin(async move {
            let read = || store.blob_bytes(Digest(chunk.sha256), chunk.len.into());
            let bytes = outage::retry("read the referee's files", read).await?;
            let bytes = bytes.filter(|bytes| bytes.len() == chunk.len as usize);
            bytes.context("a chunk of the job's files is not stored")
        })
    })
}

/// Signs an outcome of the referee for the task of a certificate. `None` without a referee.
pub(super) fn sign_for(hub: &HubContext, cert: &Cert, outcome: Outcome) -> Option<Refereed> {
    let key = hub.config.referee.as_ref()?;
    let vote = Vote {
        job_id: cert.job_id,
        task: cert.task,
        attempt: cert.attempt,
        seat: REFEREE_SEAT,
        nonce: SeatNonce(random_bytes()),
        input_sha256: cert.input_sha256,
        module_sha256: cert.module_sha256,
        outcome,
        node_key: key.node_key(),
    };
    Some(Refereed {
        nonce: vote.nonce,
        outcome,
        signature: key.sign(&vote.encode_for_referee(hub.config.chain)),
    })
}

/// The Vote that the referee signs.
pub(super) fn ruling(
    job: &JobContext,
    (task, attempt): (u32, u16),
    input_sha256: Digest,
    truth: &Refereed,
    referee: NodeKey,
) -> Vote {
    let seat = Seat {
        task,
        attempt,
        number: REFEREE_SEAT,
        nonce: truth.nonce,
    };
    job.vote(seat, input_sha256, truth.outcome, referee)
}

async fn request(
    hub: &HubContext,
    job: &JobContext,
    task: u32,
    input: TaskInput,
) -> Result<RefereeTask> {
    let limits = hub.config.limits;
    let blob = async |sha256, most: u64| {
        let read = || hub.store.blob_bytes(sha256, most);
        let bytes = outage::retry("read the referee's input", read).await?;
        bytes.context("a blob that the task needs is not stored")
    };
    let input = match input {
        TaskInput::Line(line) => line.into_bytes(),
        TaskInput::Blob { sha256, len } => blob(sha256, len).await?,
    };
    // Only the task's program, args and limits are used below: attempt and nonce do not matter.
    let seat = Seat {
        task,
        attempt: 1,
        number: REFEREE_SEAT,
        nonce: SeatNonce([0; 16]),
    };
    let assignment = job.assignment(seat, AssignedInput::Inline(Vec::new()));
    let assignment = assignment.context("there is no such task")?;
    let common = assignment.common_sha256;
    Ok(RefereeTask {
        module: blob(assignment.module_sha256, u64::MAX).await?,
        argv_mode: assignment.argv_mode,
        args: assignment.args,
        input,
        file_list: if job.job.files {
            Some(blob(common, MAX_LIST_BYTES as u64).await?)
        } else {
            None
        },
        common: if common.is_none() || job.job.files {
            None
        } else {
            Some(blob(common, limits.chunk_bytes).await?)
        },
        seed: assignment.seed,
        random_task: assignment.random_task,
        limits: assignment.limits,
        is_policy: false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heavy_task_gets_the_time_of_the_slowest_volunteer() {
        let limit =
            |seconds, is_heavy| time_limit(Duration::from_secs(seconds), is_heavy).as_secs();
        assert_eq!([limit(1, false), limit(120, false)], [20, 600]);
        assert_eq!([limit(1, true), limit(3600, true)], [600, 72_000]);
    }
}
