//! Checks a new standing job: what the ledger checks, so that its submitter hears it at once, and
//! what only the coordinator knows.

use super::super::auth::check_not_stolen;
use super::super::jobs::check::{check_limits, check_title};
use super::super::jobs::files::check_files;
use super::super::jobs::recording::{check_policy, offered_program};
use super::super::ledger_features::require;
use super::super::posted::not_approved;
use super::super::sources::reading::readable_version;
use super::super::{Api, ApiError};
use super::cycle::{Step, cycle};
use crate::standing_jobs::writer::{repeated_conflict, taken_down_by_admin};
use crate::store::{NewStandingJob, StandingJobRecord, VersionRecord, WhichSource};
use shared::api::jobs::Priority;
use shared::api::problem::ProblemCode;
use shared::api::status::Submitters;
use shared::ids::{SubmitterKey, UnixMs};
use shared::ledger::feature;
use shared::standing_job::{MAX_LASTS_MS, PublishedAs, SignedStandingJob, StandingJob};
use shared::text::plain::{hidden_in, hidden_in_lines};
use std::collections::BTreeMap;

/// Maximum number of standing jobs of one key that have not ended. The coordinator looks at each
/// every few seconds.
const MAX_OPEN_STANDING_JOBS: usize = 100;

pub(super) fn invalid(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::JobInvalid, "/order", detail)
}

/// Checks a standing job whose signature was verified. The error names the first broken rule.
pub(super) async fn check(
    api: &Api,
    signed: &SignedStandingJob,
    title: String,
    priority: Priority,
) -> Result<NewStandingJob, ApiError> {
    let standing = signed.standing_job();
    let key = standing.submitter_key();
    check_title(&title)?;
    check_texts(standing.publishes.as_ref())?;
    check_until(standing.until_ms, api.hub.time().now())?;
    check_limits(&standing.job, &api.config.limits).map_err(in_standing_job)?;
    check_submitter(api, key).await?;
    require(api, feature::REUSE).await?;
    let program = offered_program(api, &standing.job)
        .await
        .map_err(in_standing_job)?;
    check_policy(api, &standing.job)
        .await
        .map_err(in_standing_job)?;
    if standing.job.files && standing.publishes.is_some() {
        return Err(invalid(
            "the outputs of a job with files cannot be published as shared data",
        ));
    }
    check_files(api, &standing.job, &[], &BTreeMap::new())
        .await
        .map_err(in_standing_job)?;
    let first = standing.first_version();
    let first = first.ok_or_else(|| invalid("a standing job reads a source"))?;
    let first = readable_version(api, first, key)
        .await
        .map_err(in_standing_job)?;
    let reads = first.source.name;
    if let Some(published) = &standing.publishes {
        let name = &published.name;
        check_name(api, name, key).await?;
        if let Some(old) = repeated_conflict(&api.store, published, key).await? {
            return Err(invalid(format!(
                "this would let everybody read {name}, or drop versions that it keeps by now. If you want that, first run `manyhands standing cancel {old}`"
            )));
        }
    }
    check_others(&api.store.standing_jobs_open().await?, standing, &reads)?;
    Ok(NewStandingJob {
        id: signed.id(),
        submitter_key: key,
        signed: signed.encode(),
        title,
        program: format!("{}@{}", program.prog.name, program.prog.version),
        reads,
        publishes: standing.publishes.as_ref().map(|one| one.name.clone()),
        version: first.source.version.saturating_sub(1),
        created_at_ms: api.clock.now(),
        priority,
        refuses_wrong_input: false,
    })
}

/// Checks for jobs name the field `job`. Here the job is in the standing job.
fn in_standing_job(mut error: ApiError) -> ApiError {
    if let ApiError::Refused(refusal) = &mut error {
        for fault in &mut refusal.errors {
            "/order".clone_into(&mut fault.pointer);
        }
    }
    error
}

fn check_texts(published: Option<&PublishedAs>) -> Result<(), ApiError> {
    let Some(published) = published else {
        return Ok(());
    };
    for (what, hidden) in [
        ("title", hidden_in(&published.title)),
        ("description", hidden_in_lines(&published.about)),
    ] {
        if let Some(hidden) = hidden {
            return Err(invalid(format!(
                "the {what} of its outputs has {hidden}, which cannot be seen: plain text only"
            )));
        }
    }
    Ok(())
}

fn check_until(until: UnixMs, now: UnixMs) -> Result<(), ApiError> {
    if until <= now {
        return Err(invalid(format!(
            "until_ms is {}, which has passed: the server's time is {}",
            until.0, now.0
        )));
    }
    if until > now.plus(MAX_LASTS_MS) {
        return Err(invalid(format!(
            "until_ms is {}, more than 365 days from now: the server's time is {}",
            until.0, now.0
        )));
    }
    Ok(())
}

/// Fails unless the coordinator runs standing jobs of this key. Nobody sends a request for a run,
/// so a token with which the standing job was posted does not help.
pub(super) async fn check_submitter(api: &Api, key: SubmitterKey) -> Result<(), ApiError> {
    check_not_stolen(api, key).await?;
    let now = api.clock.now();
    if api.config.submitters == Submitters::Open || api.store.key_is_approved(key, now).await? {
        return Ok(());
    }
    let expired = api.store.key_approval(key).await?;
    Err(not_approved(key, expired.and_then(|one| one.expires_at_ms)))
}

/// The source that gets the outputs must be the submitter's or new, and open for versions.
async fn check_name(api: &Api, name: &str, key: SubmitterKey) -> Result<(), ApiError> {
    let newest = api.store.source_find(WhichSource::Newest(name)).await?;
    if newest
        .as_ref()
        .is_some_and(VersionRecord::is_admin_take_down)
    {
        let detail = taken_down_by_admin(name);
        return Err(ApiError::field(ProblemCode::Forbidden, "/order", detail));
    }
    let owner = newest.map_or(key, |newest| newest.owner_key);
    if owner == key {
        return Ok(());
    }
    let detail = format!("the name {name} belongs to {owner}; choose another");
    Err(ApiError::field(ProblemCode::NameTaken, "/order", detail))
}

/// Checks a new standing job against those that have not ended.
fn check_others(
    open: &[StandingJobRecord],
    new: &StandingJob,
    reads: &str,
) -> Result<(), ApiError> {
    let key = new.submitter_key();
    let own = open.iter().filter(|one| one.posted.submitter_key == key);
    if own.count() >= MAX_OPEN_STANDING_JOBS {
        let detail = format!(
            "this key has {MAX_OPEN_STANDING_JOBS} standing jobs that have not ended; cancel some"
        );
        return Err(ApiError::new(ProblemCode::QuotaExceeded, detail));
    }
    let Some(outputs) = &new.publishes else {
        return Ok(());
    };
    let steps = open.iter().filter_map(|one| {
        let publishes = one.posted.publishes.as_deref()?;
        Some((one.posted.reads.as_str(), publishes))
    });
    let steps: Vec<Step<'_>> = steps.collect();
    match cycle((reads, outputs.name.as_str()), &steps) {
        None => Ok(()),
        Some(path) => Err(invalid(format!(
            "the standing jobs would form a cycle ({}): publish the outputs under another name",
            path.join(", ")
        ))),
    }
}
