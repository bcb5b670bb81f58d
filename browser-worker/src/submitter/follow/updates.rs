//! Messages to the page about its open job.

use super::OpenJob;
use super::followed_job::FollowedJob;
use crate::clock;
use crate::submitter::result_error::ResultError;
use page_protocol::submit::{
    Checked, ErrorCode, FromSubmitter, JobUpdate, OnLedger, PageError, RequestKind, ResultState,
    SubsetUpdate,
};
use shared::api::jobs::JobView;
use shared::ids::UnixMs;
use shared::submitter::job_results::TaskFate;
use std::ops::Range;
use std::sync::Arc;
use wasm_bindgen::JsValue;

pub(super) fn tell(open: &OpenJob, known: &FollowedJob) {
    tell_with(open, known, &JsValue::UNDEFINED);
}

pub(super) fn tell_with(open: &OpenJob, known: &FollowedJob, attached: &JsValue) {
    let job = Arc::clone(known.collection.job());
    open.set_verified(job, known.collection.failed());
    let update = update(known, None, found(known), known.result.clone());
    open.post_with(&update, attached);
}

pub(super) fn tell_stale(
    open: &OpenJob,
    known: Option<&FollowedJob>,
    error: PageError,
    pause_ms: u32,
) {
    let again_at = clock::now().plus(pause_ms.into());
    let message = match known {
        Some(known) => {
            let stale = Some((error, again_at));
            update(known, stale, found(known), known.result.clone())
        }
        None => failed(error),
    };
    open.post(&message);
}

/// Reports why following the job has ended. After a broken rule, nothing of the job counts as
/// verified.
pub(super) fn tell_end(open: &OpenJob, known: Option<&FollowedJob>, error: ResultError) {
    let fault = match error {
        ResultError::Broken(fault) => fault,
        ResultError::Page(error) => return open.post(&failed(error)),
    };
    open.post(&if let Some(known) = known {
        let nothing = (Checked::default(), OnLedger::default());
        update(known, None, nothing, ResultState::Broken(fault))
    } else {
        let detail = format!("rule {}: {}", fault.rule, fault.words);
        failed(PageError::new(ErrorCode::Tampered, detail))
    });
}

/// Sends the outputs of these tasks, whose entries were found on the ledger.
pub(super) fn send_parts(
    open: &OpenJob,
    known: &mut FollowedJob,
    tasks: &Range<u32>,
) -> Result<(), PageError> {
    if known.picture.is_none() {
        return Ok(());
    }
    let fates = known.collection.tasks().iter().zip(0_u32..);
    for (fate, task) in fates.skip(tasks.start as usize).take(tasks.len()) {
        if let TaskFate::Ok(piece) = fate
            && !open.is_closed()
            && let Some(sha256) = known
                .collection
                .result_of(task)
                .map(|result| result.backing.outcome.output_sha256)
            && known.parts_sent.insert(task, sha256) != Some(sha256)
        {
            let blob = piece.to_blob()?;
            open.post_with(&FromSubmitter::Part { task }, &blob);
        }
    }
    Ok(())
}

fn failed(error: PageError) -> FromSubmitter {
    FromSubmitter::Failed {
        what: RequestKind::Job,
        error,
    }
}

fn subset(view: &JobView) -> SubsetUpdate {
    SubsetUpdate {
        job_id: view.job_id,
        state: view.state,
        accepted: view.tasks.stored,
        task_count: view.task_count,
        limits: view.limits,
    }
}

/// Numbers of verified results, and of entries found on the ledger.
fn found(known: &FollowedJob) -> (Checked, OnLedger) {
    (known.collection.checked().clone(), known.on_ledger())
}

fn update(
    known: &FollowedJob,
    stale: Option<(PageError, UnixMs)>,
    (checked, ledger): (Checked, OnLedger),
    result: ResultState,
) -> FromSubmitter {
    let jobs = known.collection.jobs();
    let programs = jobs.filter_map(|verified| verified.job().policy.program());
    FromSubmitter::Job(Box::new(JobUpdate {
        view: JobView {
            // Readers must see the policy that was signed, whatever the server says.
            policy: known.collection.job().job().policy.to_string(),
            ..known.jobs.view.clone()
        },
        reader: known.reader,
        may_read_inputs: known.may_read_inputs(),
        listing: known.listing.clone(),
        policy_programs: programs.collect(),
        source: known.source.clone(),
        at_ms: known.at_ms,
        stale,
        media_type: known.media_type.clone(),
        program_titles: known.program_titles.clone(),
        columns: known.columns.clone(),
        has_header: known.has_header,
        chart: known.chart,
        picture: known.picture,
        success: known.collection.success().clone(),
        checked,
        ledger,
        doubt: known.reviewing.doubt.clone(),
        recomputed: known
            .sample
            .as_ref()
            .and_then(|sample| sample.ended.clone()),
        result,
        output_files: known.output_files,
        has_written_files: known.has_written_files,
        equal_runs: known.equal_runs.clone(),
        lacking: known.collection.lacking(),
        offered: known.offered,
        subsets: known.jobs.subsets().iter().map(subset).collect(),
        warnings: known.logs.warnings.clone().unwrap_or_default(),
        failures: known.logs.failures.clone(),
        first_output: known.first_output.clone(),
        function: known.function.clone(),
    }))
}
