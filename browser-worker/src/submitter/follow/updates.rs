//! Events for the page about its open job.

use super::OpenJob;
use super::followed_job::FollowedJob;
use super::this_browser::ThisBrowser;
use crate::clock;
use crate::submitter::pieces::Outputs;
use crate::submitter::result_error::ResultError;
use crate::verifier_worker::cores;
use page_protocol::call::Attachment;
use page_protocol::requests::job::JobEvent;
use page_protocol::submit::{
    Checked, ErrorCode, JobUpdate, OnLedger, PageError, ResultState, SubsetUpdate,
};
use page_protocol::submit::{Recomputed, Repair};
use shared::api::jobs::JobView;
use shared::api::jobs::TaskCounts;
use shared::api::public::{JobProgress, square};
use shared::ids::Digest;
use shared::job::results::TaskFate;
use std::collections::BTreeMap;
use std::sync::Arc;
use submitter::reader::Reader;

/// Number of differing tasks that the page names.
const NAMED_TASKS: usize = 16;

type PageReader = Reader<Outputs, ThisBrowser>;

pub(super) fn tell(open: &OpenJob, known: &FollowedJob) {
    tell_with(open, known, None);
}

pub(super) fn tell_with(open: &OpenJob, known: &FollowedJob, result: Option<Attachment>) {
    let collection = known.collection();
    open.set_verified(Arc::clone(collection.job()), collection.failed());
    open.reruns
        .replace(collection.jobs().skip(1).cloned().collect());
    open.in_doubt
        .replace(known.reader.findings().in_doubt.clone());
    let update = Box::new(update(open, known));
    open.report(&JobEvent::Update { update, result });
}

pub(super) fn tell_stale(
    open: &OpenJob,
    known: Option<&FollowedJob>,
    error: PageError,
    pause_ms: u32,
) {
    let again_at = clock::now().plus(pause_ms.into());
    let message = match known {
        Some(known) => without_result(JobUpdate {
            stale: Some((error, again_at)),
            ..update(open, known)
        }),
        None => JobEvent::Failed(error),
    };
    open.report(&message);
}

/// Reports why following the job has ended. After a broken rule, nothing of the job counts as
/// verified.
pub(super) fn tell_end(open: &OpenJob, known: Option<&FollowedJob>, error: ResultError) {
    let fault = match error {
        ResultError::Broken(fault) => fault,
        ResultError::Page(error) => return open.report(&JobEvent::Failed(error)),
    };
    open.report(&if let Some(known) = known {
        without_result(JobUpdate {
            checked: Checked::default(),
            ledger: OnLedger::default(),
            result: ResultState::Broken(fault),
            as_input: None,
            ..update(open, known)
        })
    } else {
        let detail = format!("rule {}: {}", fault.rule, fault.words);
        JobEvent::Failed(PageError::new(ErrorCode::Tampered, detail))
    });
}

/// Tells the page how far a step is that takes long. `before` is the update from before the step.
pub(super) fn tell_progress(open: &OpenJob, before: &JobUpdate, reader: &PageReader) {
    open.report(&without_result(JobUpdate {
        checked: reader.collection().checked().clone(),
        ledger: on_ledger(reader),
        verdict: reader.verdict().clone(),
        as_input: None,
        ..before.clone()
    }));
}

/// Sends those parts of the picture that the reader has released since. `sent` has the hashes of
/// the page's parts.
pub(super) fn send_parts(open: &OpenJob, reader: &PageReader, sent: &mut BTreeMap<u32, Digest>) {
    for output in reader.released() {
        let task = output.task;
        let hash = match reader.correction_of(task) {
            Some(correction) => Some(correction.outputs_root),
            None => reader
                .collection()
                .outcome_of(task)
                .map(|outcome| outcome.output_sha256),
        };
        if let Some(hash) = hash
            && sent.get(&task) != Some(&hash)
            && let Ok(blob) = output.stdout.to_blob()
        {
            sent.insert(task, hash);
            open.report(&JobEvent::Part(Attachment(blob)));
        }
    }
}

/// The server's report of the progress, with the tasks that this browser or a correction has
/// computed.
pub(super) fn with_own_results(mut progress: JobProgress, reader: &PageReader) -> JobProgress {
    let collection = reader.collection();
    if reader.options().computes_here {
        // The user no longer waits for volunteers.
        (progress.waiting, progress.activity) = (None, None);
        (progress.job.waiting, progress.job.seconds_left) = (None, None);
    }
    if collection.computed_here().len() == 0 && reader.corrections().next().is_none() {
        return progress;
    }
    let checked = collection.checked();
    progress.job.tasks = TaskCounts {
        stored: checked.good,
        failed: checked.not_good + checked.failed,
        waiting: collection.open(),
        ..TaskCounts::default()
    };
    let fates = collection.fates();
    let squares = fates.chunks(progress.tasks_per_square.max(1) as usize);
    let squares = squares.map(|fates| {
        let done = fates.iter().filter(|fate| matches!(fate, TaskFate::Ok(())));
        let has_failed = |fate: &_| matches!(fate, TaskFate::NotOk(_) | TaskFate::Failed(_));
        square(done.count(), fates.len(), fates.iter().any(has_failed))
    });
    progress.squares = squares.collect();
    progress
}

fn without_result(update: JobUpdate) -> JobEvent {
    JobEvent::Update {
        update: Box::new(update),
        result: None,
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

fn on_ledger(reader: &PageReader) -> OnLedger {
    let number = |count| u32::try_from(count).unwrap_or(u32::MAX);
    let (collection, certified) = (reader.collection(), reader.checkpoint());
    let cosigned = certified.iter().flat_map(|certified| &certified.cosigned);
    let used = collection.used();
    // The readers of corrections have found their results.
    let corrected: usize = reader.corrections().map(|one| one.tasks.len()).sum();
    let voted = collection
        .checked()
        .good
        .saturating_sub(number(collection.computed_here().len()));
    OnLedger {
        good: number(used.found_good() + corrected).min(voted),
        open: number(used.open()),
        size: certified.map_or(0, |certified| certified.checkpoint.size),
        cosigned: cosigned.map(|one| one.witness.clone()).collect(),
    }
}

fn repair(reader: &PageReader) -> Repair {
    let findings = reader.findings();
    let appeal_error = match reader.appealed() {
        Some(Err(error)) => Some(PageError::from(error)),
        _ => None,
    };
    Repair {
        differing: findings
            .differing
            .iter()
            .copied()
            .take(NAMED_TASKS)
            .collect(),
        appeal_error,
        is_unsaved: reader.save_error().is_some(),
        is_overruled: reader.is_overruled(),
        may_change: findings.may_change || !findings.void.is_empty(),
    }
}

fn recomputed(reader: &PageReader) -> Option<Recomputed> {
    let sample = reader.recomputed()?;
    Some(Recomputed {
        tasks: sample.tasks,
        drawn: sample.drawn,
        has_timed_out: sample.has_timed_out,
        problem: sample.problem.clone(),
        time: reader.time_taken(cores()),
    })
}

pub(super) fn update(open: &OpenJob, known: &FollowedJob) -> JobUpdate {
    let (reader, collection) = (&known.reader, known.collection());
    let (view, jobs) = (&known.jobs().view, collection.jobs());
    let programs = jobs.filter_map(|verified| verified.job().policy.program());
    let is_corrected =
        reader.corrections().next().is_some() && collection.checked().good == view.task_count;
    JobUpdate {
        view: JobView {
            // Readers must see the policy that was signed, whatever the server says.
            policy: collection.job().job().policy.to_string(),
            ..view.clone()
        },
        reader: known.rights.reader,
        may_read_inputs: known.rights.may_read_inputs(view, collection.job()),
        listing: known.rights.listing.clone(),
        policy_programs: programs.collect(),
        source: known.source.clone(),
        at_ms: known.at_ms,
        stale: None,
        media_type: known.media_type.clone(),
        program_titles: known.program_titles.clone(),
        columns: known.columns.clone(),
        has_header: known.has_header,
        chart: known.chart,
        picture: known.picture,
        success: collection.success().clone(),
        checked: collection.checked().clone(),
        ledger: on_ledger(reader),
        verdict: reader.verdict().clone(),
        repair: repair(reader),
        computing_error: open.computing_error.borrow().clone(),
        recomputed: recomputed(reader),
        result: known.result.clone(),
        as_input: known.as_input.clone(),
        output_files: known.output_files,
        has_written_files: known.has_written_files,
        equal_runs: known.equal_runs.clone(),
        lacking: collection.lacking(),
        offered: known.offered,
        subsets: known.jobs().subsets().iter().map(subset).collect(),
        corrections: known.corrections.updates(reader),
        warnings: known.logs.warnings.clone().unwrap_or_default(),
        failures: if is_corrected {
            Vec::new()
        } else {
            known.logs.failures.clone()
        },
        first_output: known.first_output.clone(),
        function: known.function.clone(),
    }
}
