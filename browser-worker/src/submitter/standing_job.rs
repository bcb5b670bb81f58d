//! Signs standing jobs: one that repeats a job, or an earlier one with new bounds.

use super::api::Api;
use super::duplicate::args_of;
use super::prepare::of_arg;
use super::program::ChosenProgram;
use bytes::Bytes;
use shared::api::jobs::JobView;
use shared::api::problem::ProblemCode;
use shared::ids::{JobNonce, OrderId};
use shared::job::split::SplitSpec;
use shared::job::{ArgvMode, Input, Job, Reuse, SignedJob};
use shared::order::{Order, PublishedAs};
use shared::page::submit::{OrderBounds, OrderDraft, OutputsDraft, Trouble, TroubleCode};
use shared::source::{KEEP_ALL, Reach};
use shared::submitter::folding::joining;
use submitter::orders::order_for;
use submitter::sources::VerifiedSource;
use submitter::transport::Transport as _;
use submitter::upload::SubmitError;

/// Begins a standing job that repeats a job of this key.
pub(super) async fn begin(api: &Api, draft: &OrderDraft) -> Result<(), Trouble> {
    let view = api.job(draft.job).await?;
    let job = own_job(api, &view)?;
    let common = common_file(api, &view, &job).await?;
    let (_, newest) = api.find_version(&draft.reads).await?;
    let publishes = match &draft.publishes {
        Some(outputs) => Some(published_as(api, outputs).await?),
        None => None,
    };
    let order = next_order(api, job, &newest, draft.bounds, publishes)?;
    api.post_order(&order, view.title, common.as_deref())
        .await?;
    Ok(())
}

/// Begins a standing job like an earlier one, and ends that. With `upgrade`, it gets the newest
/// version of its program.
pub(super) async fn renew(
    api: &Api,
    id: OrderId,
    bounds: OrderBounds,
    upgrade: bool,
) -> Result<(), Trouble> {
    let view = api.order(id).await?;
    let Order { job, publishes, .. } = api.signed_order(&view)?;
    let newest = newest_version(api, &job).await?;
    // The title comes from the newest run. So does the common file, until the standing job ends.
    let (title, common) = match view.newest_runs.first() {
        Some(run) => {
            let run = api.job(run.job_id).await?;
            let common = common_file(api, &run, &job).await.ok().flatten();
            (run.title, common)
        }
        None => (String::new(), None),
    };
    let job = if upgrade {
        upgraded(api, &view.program, job).await?
    } else {
        job
    };
    let order = next_order(api, job, &newest, bounds, publishes)?;
    api.post_order(&order, title, common.as_deref()).await?;
    if view.is_revoked() {
        return Ok(());
    }
    match api.cancel_order(id).await {
        Ok(_) => Ok(()),
        Err(SubmitError::Client(error)) if error.code() == Some(ProblemCode::JobEnded) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

fn tampered(detail: impl Into<String>) -> Trouble {
    Trouble::new(TroubleCode::Tampered, detail)
}

/// The job as this key has signed it.
fn own_job(api: &Api, view: &JobView) -> Result<Job, Trouble> {
    let signed = SignedJob::decode(api.chain(), &view.job);
    let signed = signed.map_err(|error| tampered(error.to_string()))?;
    let job = signed.job();
    if signed.id() != view.job_id || api.submitter_key() != Some(job.submitter_key) {
        return Err(tampered("rule job_id: the server gave another job"));
    }
    Ok(job.clone())
}

/// The common file of `job`, which the job of `view` has too.
async fn common_file(api: &Api, view: &JobView, job: &Job) -> Result<Option<Bytes>, Trouble> {
    if job.common_sha256.is_none() {
        return Ok(None);
    }
    let max = api.status().limits.chunk_bytes;
    let common = api.blob(view.job_id, job.common_sha256, max).await?;
    Ok(Some(common))
}

/// The newest version of the source that a standing job reads.
async fn newest_version(api: &Api, job: &Job) -> Result<VerifiedSource, Trouble> {
    let first = job.input.source();
    let first = first.ok_or_else(|| tampered("rule order: it reads no source"))?;
    let (_, first) = api.find_version(&first.to_string()).await?;
    let (_, newest) = api.find_version(&first.source.name).await?;
    Ok(newest)
}

/// What the user does not say stays as it is in the newest version of the source, if there is one.
async fn published_as(api: &Api, outputs: &OutputsDraft) -> Result<PublishedAs, Trouble> {
    let earlier = api.own_source(&outputs.name).await?;
    let earlier = earlier.and_then(|(_, earlier)| earlier.with_data);
    let reach = if outputs.everybody {
        Reach::Everybody
    } else {
        Reach::Readers
    };
    let name = outputs.name.clone();
    Ok(match earlier {
        Some(earlier) => PublishedAs {
            name,
            reach,
            title: earlier.title,
            about: earlier.about,
            keep: earlier.keep,
        },
        None => PublishedAs {
            name,
            reach,
            title: String::new(),
            about: String::new(),
            keep: KEEP_ALL,
        },
    })
}

/// The job with the newest version of its program, which the server calls `program`.
async fn upgraded(api: &Api, program: &str, job: Job) -> Result<Job, Trouble> {
    let before = ChosenProgram::published(&api.program(program).await?)?;
    let hashes = |program: &ChosenProgram| (program.module_sha256, program.manifest_sha256);
    if hashes(&before) != (job.module_sha256, job.manifest_sha256) {
        return Err(tampered("rule program: the server names another program"));
    }
    let name = program.split('@').next().unwrap_or_default();
    let newest = ChosenProgram::published(&api.program(name).await?)?;
    let args = match newest.manifest.argv_mode {
        ArgvMode::Plain => job.args.clone(),
        ArgvMode::Staged => {
            let (named, _) = args_of(&job);
            let args = newest.manifest.args_from_named(&named);
            args.map_err(|error| of_arg(&error))?
        }
    };
    let (module_sha256, manifest_sha256) = hashes(&newest);
    Ok(Job {
        module_sha256,
        manifest_sha256,
        argv_mode: newest.manifest.argv_mode,
        args,
        ..job
    })
}

/// The Order for a job like `job` over the newest version.
fn next_order(
    api: &Api,
    job: Job,
    newest: &VerifiedSource,
    bounds: OrderBounds,
    publishes: Option<PublishedAs>,
) -> Result<Order, Trouble> {
    if newest.source.takes_down() {
        let detail = format!("{} was taken down", newest.source.name);
        return Err(Trouble::new(TroubleCode::NoInput, detail));
    }
    let drawn = JobNonce(api.transport().random_bytes()?);
    let chunks = newest.source.chunk_count;
    let most_tasks = bounds.most_tasks(chunks, api.status().limits.tasks);
    let until_ms = bounds.until_ms(api.now());
    let job = job_over(job, newest, drawn);
    Ok(order_for(job, bounds.runs, until_ms, most_tasks, publishes))
}

/// The job with another input, and with results that its runs share.
fn job_over(job: Job, newest: &VerifiedSource, drawn: JobNonce) -> Job {
    // An unknown split, from a later release, may cut lines. So it is treated like `bytes`.
    let split = newest.source.split.parse();
    let split = split.unwrap_or(SplitSpec::Bytes { size: 1 });
    Job {
        nonce: joining::nonce(drawn, &split),
        input: Input::Source { source: newest.id },
        reuse: Reuse::Full,
        ..job
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::{Digest, UnixMs};
    use shared::ledger::fixture;

    #[test]
    fn a_job_that_shared_nothing_becomes_a_standing_job_whose_runs_do() {
        let source = fixture::source(2);
        let newest = VerifiedSource {
            id: source.id(fixture::chain()),
            source,
        };
        let job = Job {
            deadline_ms: UnixMs(9),
            args: vec![b"width=7".to_vec()],
            ..fixture::job()
        };
        let repeated = job_over(job.clone(), &newest, JobNonce([7; 16]));
        let order = order_for(repeated, 5, UnixMs(1), 9, None);
        assert_eq!(order.check(), Ok(()));
        assert_eq!(order.first_version(), Some(newest.id));
        assert_eq!((order.job.task_count, &order.job.args), (9, &job.args));
        assert_eq!(order.job.input_root, Digest::NONE);
        assert!(order.job.nonce.0.ends_with(b"line"), "lines stay whole");
    }
}
