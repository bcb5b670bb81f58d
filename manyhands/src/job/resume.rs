//! Resumes a job with automatic reruns when the same job is submitted again.
//!
//! The ledger lets no job reuse the results of a rerun. So the data directory keeps the nonce and
//! deadline of each such job. Signing with them yields the earlier job, including its reruns.

use crate::coordinator_args::Session;
use platform::private_file;
use shared::api::jobs::{JobState, JobView};
use shared::crypto::codec::Canonical as _;
use shared::ids::{DAY_MS, Digest, JobNonce, UnixMs};
use shared::job::whole_lines;
use shared::job::{Job, ReuseMode};
use std::path::PathBuf;
use std::time::Duration;
use submitter::submission::{PreparedJob, SubmissionInput};
use submitter_core::job_request::LimitArg;
use submitter_core::sweep::TextParameters;

/// Nonces are kept for twice the default deadline of a job.
const KEPT: Duration = Duration::from_hours(60 * 24);

/// Also removes old nonces. Errors are ignored: without the file, the tasks only run again.
pub(super) fn remember(session: &Session, job: &Job) {
    let path = nonce_path(session, job);
    let kept = [&job.nonce.0[..], &job.deadline_ms.0.to_be_bytes()].concat();
    let _ = private_file::replace(&path, &kept);
    let files = path.parent().and_then(|folder| folder.read_dir().ok());
    for file in files.into_iter().flatten().flatten() {
        let written = file.metadata().and_then(|about| about.modified());
        if written.is_ok_and(|time| time.elapsed().is_ok_and(|age| age > KEPT)) {
            let _ = std::fs::remove_file(file.path());
        }
    }
}

pub(super) fn forget(session: &Session, job: &Job) {
    let _ = std::fs::remove_file(nonce_path(session, job));
}

/// The earlier job that can replace `new`. Its reruns must respect the limits that the user has `set`.
pub(super) async fn earlier_job(
    session: &Session,
    new: &PreparedJob,
    set: &[LimitArg],
) -> Option<(PreparedJob, JobView)> {
    let (client, job) = (&session.client, new.job());
    if job.reuse != ReuseMode::Full {
        return None;
    }
    let kept = std::fs::read(nonce_path(session, job)).ok()?;
    let (nonce, deadline) = kept.split_first_chunk()?;
    // Version 0.5.0 kept only the nonce.
    let deadline = UnixMs(deadline.try_into().map_or(0, u64::from_be_bytes));
    let earlier = new
        .with_nonce(client, JobNonce(*nonce), deadline)
        .await
        .ok();
    let earlier = earlier.filter(nonce_fits_input)?;
    let needed_until = client.status().server_time_ms.plus(DAY_MS / 2);
    let is_usable = |view: &JobView| {
        let mut kinds = set.iter().map(|limit| limit.kind());
        (view.state == JobState::Complete || !view.state.has_ended() && view.reason.is_none())
            && !view.outputs_expired
            && view.deleted_at_ms.is_none()
            && view.doubts.is_none()
            && !view.verdict().is_doubted()
            && view.kept_until_ms.is_none_or(|end| end > needed_until)
            && kinds.all(|kind| kind.text(view.limits) == kind.text(job.limits))
    };
    let view = client.job(earlier.id()).await.ok().filter(is_usable)?;
    for rerun in &view.subsets {
        client.job(*rerun).await.ok().filter(is_usable)?;
    }
    Some((earlier, view))
}

/// A nonce also says how outputs are joined, and which parameters of a sweep are texts.
fn nonce_fits_input(prepared: &PreparedJob) -> bool {
    let (job, input) = (prepared.job(), prepared.input());
    if let SubmissionInput::Files(files) = input
        && let Some(sweep) = files.sweep()
    {
        let (signed, given) = (TextParameters::of_job(job), sweep.text_parameters());
        let mut indexes = 0..sweep.point(0).parameters.len();
        if indexes.any(|index| signed.contains(index) != given.contains(index)) {
            return false;
        }
    }
    input
        .split()
        .is_none_or(|split| whole_lines::nonce(job.nonce, &split) == job.nonce)
}

/// Jobs share a file if they differ only in their nonce, or in the default deadline of a project.
fn nonce_path(session: &Session, job: &Job) -> PathBuf {
    let mut job = job.clone();
    job.nonce = JobNonce([0; 16]);
    if job.deadline_ms.0.is_multiple_of(DAY_MS) {
        job.deadline_ms = UnixMs(0);
    }
    let name = Digest::of(&job.encode(session.client.chain())).to_string();
    session.scratch.with_file_name("reruns").join(name)
}
