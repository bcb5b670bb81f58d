//! Duplicates a job as a new draft. Uses the stored draft if the job was submitted in this browser,
//! otherwise the signed job. Settings that can change after posting always come from the server.

mod files;

use super::api::Api;
use super::draft::{Snapshot, posted};
use super::listing;
use super::policy;
use super::stop::Stop;
use super::version::name_of;
use files::recover_files;
use page_protocol::submit::{
    Draft, ErrorCode, InputDraft, LimitsDraft, ListingDraft, PageError, ProgramChoice,
};
use shared::api::jobs::JobView;
use shared::ids::{HOUR_MS, JobId};
use shared::job::{ArgvMode, Input, Job, ReuseMode, SignedJob};
use shared::program::compiling::{COMPILE_NAME, LOAD_CODE_NAME, WEBASSEMBLY_NAME};
use shared::program::function::{CODE_ARG, JOB_ARGS, VALUES_ARG};
use shared::program::manifest::Manifest;
use std::rc::Rc;

/// The settings and files of the copy of a job.
pub(super) async fn copy_of(api: &Rc<Api>, id: JobId, stop: &Stop) -> Result<Snapshot, PageError> {
    let view = api.job(id).await?;
    let signed = SignedJob::decode(api.chain(), &view.job)
        .map_err(|error| PageError::new(ErrorCode::Job, error.to_string()))?;
    // A subset job runs tasks of its parent again. So copy the parent, with the limits of this job.
    if let Input::Subset { parent } = signed.job().input {
        let mut copy = Box::pin(copy_of(api, parent, stop)).await?;
        copy.draft.limits = limits_of(api, &view, signed.job()).await;
        return Ok(copy);
    }
    let mut copy = match posted::snapshot(id).await {
        Some(copy) => copy,
        None => recover(api, &view, signed.job(), stop).await?,
    };
    take_present_settings(api, &view, signed.job(), &mut copy.draft).await;
    Ok(copy)
}

/// The settings and files of a job whose files this browser does not have.
async fn recover(
    api: &Rc<Api>,
    view: &JobView,
    job: &Job,
    stop: &Stop,
) -> Result<Snapshot, PageError> {
    let mut draft = match posted::draft(view.job_id).await {
        Some(draft) => draft,
        None => draft_of(api, view, job).await?,
    };
    // Posting has published the module, so its file is not needed.
    if matches!(draft.program, ProgramChoice::Upload { .. }) {
        draft.program = ProgramChoice::Published(view.program.clone());
    }
    let files = recover_files(api, view, &mut draft, stop).await?;
    Ok(Snapshot { draft, files })
}

async fn limits_of(api: &Api, view: &JobView, job: &Job) -> LimitsDraft {
    let program = api.program(&view.program).await.ok();
    let manifest = program.and_then(|program| Manifest::parse(&program.manifest).ok());
    LimitsDraft::for_copy(&job.limits, manifest.map(|manifest| manifest.limits))
}

/// The settings of a signed job. [`recover_files`] adds its files and parameters.
async fn draft_of(api: &Api, view: &JobView, job: &Job) -> Result<Draft, PageError> {
    let id = view.job_id;
    let (args, plain_args) = args_of(job);
    let policy_source = Box::pin(policy::source_of(api, view)).await?;
    let lasts_ms = job.deadline_ms.since(view.created_at_ms);
    let mut draft = Draft {
        program: ProgramChoice::Published(view.program.clone()),
        input: match job.input {
            Input::Range(range) => InputDraft::Range {
                start: range.start.to_string(),
                end: range.end.to_string(),
                chunk: range.chunk.to_string(),
            },
            Input::Chunks | Input::Subset { .. } => InputDraft::default(),
            Input::Source { source } => {
                let name = name_of(api, source).await;
                InputDraft::Source {
                    source: name.unwrap_or_else(|| source.to_string()),
                }
            }
        },
        args,
        plain_args,
        title: view.title.clone(),
        trust: job.trust,
        policy: job.policy.to_string(),
        referee: job.referee_allowed,
        deadline_hours: (lasts_ms > 0).then_some(((lasts_ms + HOUR_MS / 2) / HOUR_MS).max(1)),
        fresh: job.reuse == ReuseMode::Fresh,
        limits: limits_of(api, view, job).await,
        seed: job.seed.to_string(),
        ..Draft::default()
    };
    if let Some(source) = policy_source {
        draft.set_policy_source(source);
    }
    if draft.own_function().is_some() {
        let others = [VALUES_ARG, LOAD_CODE_NAME, WEBASSEMBLY_NAME, COMPILE_NAME];
        let filled_in = [JOB_ARGS.as_slice(), &others].concat();
        draft
            .args
            .retain(|(name, _)| !filled_in.contains(&name.as_str()));
        draft.function = function_of(api, id, job, &mut draft.args).await;
    }
    Ok(draft)
}

/// Replaces the settings that the owner may have changed since posting. The copy is not public
/// unless the job is known to be public now.
async fn take_present_settings(api: &Api, view: &JobView, job: &Job, draft: &mut Draft) {
    draft.priority = view.priority;
    draft.listing = ListingDraft::default();

    // The copy of somebody else's job is private, and not under their name.
    if api.submitter_key() != Some(job.submitter_key) {
        return;
    }
    let Ok(progress) = api.progress(view.job_id).await else {
        return;
    };
    let read =
        |signed: &[u8]| listing::read(api.chain(), job.submitter_key, &[view.job_id], signed);
    if let Some(Ok(listing)) = progress.listing.as_deref().map(read) {
        draft.title = listing.title;
        draft.listing = ListingDraft {
            purpose: listing.purpose,
            by: listing.by,
            project: progress.project.unwrap_or_default(),
            shown: listing.shown,
        };
    }
}

/// The user's own function. If it is one of the `args`, it is removed there, because the form does
/// not show them. Empty if the job has expired: then the user must write the function again.
async fn function_of(api: &Api, id: JobId, job: &Job, args: &mut Vec<(String, String)>) -> String {
    // In a job with files, a common file is one of them.
    if job.common_sha256.is_none() || job.files {
        let code = args.iter().position(|(name, _)| name == CODE_ARG);
        return code.map_or_default(|at| args.remove(at).1);
    }
    let max = api.status().limits.chunk_bytes;
    let script = api.blob(id, job.common_sha256, max).await;
    script.map_or_else(
        |_| String::new(),
        |script| String::from_utf8_lossy(&script).into_owned(),
    )
}

/// Named args of a staged program, or the args of a plain tool, one per line.
fn args_of(job: &Job) -> (Vec<(String, String)>, String) {
    let texts = job.args.iter().map(|arg| String::from_utf8_lossy(arg));
    match job.argv_mode {
        ArgvMode::Plain => (Vec::new(), texts.collect::<Vec<_>>().join("\n")),
        ArgvMode::Staged => (job.named_args(), String::new()),
    }
}
