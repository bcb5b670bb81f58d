//! Signs standing jobs: one that repeats a job, or an earlier one with new bounds.

use super::api::Api;
use super::prepare::{of_arg, of_function};
use super::publish::check_consent;
use bytes::Bytes;
use page_protocol::submit::{
    Cause, ErrorCode, OutputsDraft, PageError, StandingJobBounds, StandingJobDraft,
};
use shared::api::jobs::JobView;
use shared::ids::StandingJobId;
use shared::job::{Job, ReuseMode, SignedJob};
use shared::source::next_version::Changes;
use shared::source::readership::NextReaders;
use shared::source::{Reach, Source};
use shared::standing_job::PublishedAs;
use submitter::draft::UnsignedOptions;
use submitter::standing_jobs::{Bounds, RenewError, Renewal, request_of};
use submitter_core::job_request::JobRequest;

/// Begins a standing job that repeats a job of this key.
pub(super) async fn begin(api: &Api, draft: &StandingJobDraft) -> Result<(), PageError> {
    let view = api.job(draft.job).await?;
    let job = own_job(api, &view)?;
    if job.files && (job.input.source().is_none() || draft.publishes.is_some()) {
        let error = PageError::new(ErrorCode::Job, "the job has files or a sweep");
        return Err(error.caused_by(Cause::NotRepeatable));
    }
    let common = common_file(api, &view, &job).await?;
    let newest = api.version_to_run(&draft.reads).await?;
    let publishes = match &draft.publishes {
        Some(outputs) => Some(published_as(api, outputs).await?),
        None => None,
    };
    let request = request_to_repeat(&job);
    let bounds = resolve(api, draft.bounds, &newest.source);
    let standing =
        api.standing_job_over(&request, (newest.id, &newest.source), bounds, publishes)?;
    let options = UnsignedOptions {
        priority: view.priority.unless_normal(),
        title: view.title,
        ..UnsignedOptions::default()
    };
    api.post_standing(&standing, options, common.as_deref())
        .await?;
    Ok(())
}

/// The runs of a standing job share their results, even if the job that it repeats did not.
fn request_to_repeat(job: &Job) -> JobRequest {
    JobRequest {
        reuse: ReuseMode::Full,
        ..request_of(job)
    }
}

/// Begins a standing job like an earlier one, and ends that. With `upgrade`, it gets the newest
/// version of its program.
pub(super) async fn renew(
    api: &Api,
    id: StandingJobId,
    bounds: StandingJobBounds,
    upgrade: bool,
) -> Result<(), PageError> {
    let renewing = async {
        let mut renewal = Renewal::read(api, id).await?;
        if upgrade {
            renewal.upgrade(api).await?;
        }
        let bounds = resolve(api, bounds, &renewal.newest.source);
        renewal.post(api, bounds).await.map(drop)
    };
    renewing.await.map_err(error_of)
}

/// What the page says about an error. It has its own text for each code.
fn error_of(error: RenewError) -> PageError {
    let words = error.to_string();
    match error {
        RenewError::Submit(error) => error.into(),
        RenewError::OldGoesOn { error, .. } => (*error).into(),
        RenewError::OtherKey(_) | RenewError::CommonInFiles => {
            PageError::new(ErrorCode::Refused, words)
        }
        RenewError::Manifest { .. } => PageError::new(ErrorCode::Program, words),
        RenewError::Split(_) => PageError::new(ErrorCode::Split, words).caused_by(Cause::Split),
        RenewError::ArgvMode { .. } => PageError::new(ErrorCode::Args, words),
        RenewError::Function(error) => of_function(&error),
        RenewError::Args { error, .. } => of_arg(&error),
    }
}

fn tampered(detail: impl Into<String>) -> PageError {
    PageError::new(ErrorCode::Tampered, detail)
}

/// The job as this key has signed it.
fn own_job(api: &Api, view: &JobView) -> Result<Job, PageError> {
    let signed = SignedJob::decode(api.chain(), &view.job);
    let signed = signed.map_err(|error| tampered(error.to_string()))?;
    let job = signed.job();
    if signed.id() != view.job_id || api.submitter_key() != Some(job.submitter_key) {
        return Err(tampered("rule job_id: the server gave another job"));
    }
    Ok(job.clone())
}

/// The common file of the job, if it has one.
async fn common_file(api: &Api, view: &JobView, job: &Job) -> Result<Option<Bytes>, PageError> {
    if job.common_sha256.is_none() {
        return Ok(None);
    }
    let max = api.status().limits.chunk_bytes;
    let common = api.blob(view.job_id, job.common_sha256, max).await?;
    Ok(Some(common))
}

async fn published_as(api: &Api, outputs: &OutputsDraft) -> Result<PublishedAs, PageError> {
    let reach = if outputs.everybody {
        Reach::Everybody
    } else {
        Reach::Readers
    };
    let changes = Changes {
        reach: Some(reach),
        keep: outputs.keep,
        ..Changes::default()
    };
    // The title of a source is public, and the form does not say that the job's would become so.
    let published = api.published_as(&outputs.name, changes, "").await?;

    let next = NextReaders::of_standing_job(&published);
    check_consent(api, &outputs.name, &next, outputs.consent).await?;
    Ok(published)
}

/// The bounds for a standing job that begins with the `newest` version.
fn resolve(api: &Api, chosen: StandingJobBounds, newest: &Source) -> Bounds {
    Bounds {
        runs: chosen.runs,
        until_ms: chosen.until_ms(api.now()),
        most_tasks: chosen.most_tasks(newest.chunk_count, api.status().limits.tasks),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ledger::fixture;

    #[test]
    fn a_job_that_shared_nothing_becomes_a_standing_job_whose_runs_do() {
        let job = Job {
            reuse: ReuseMode::Never,
            args: vec![b"width=7".to_vec()],
            ..fixture::job()
        };
        let request = request_to_repeat(&job);
        assert_eq!((request.reuse, request.args), (ReuseMode::Full, job.args));
    }
}
