//! Sizes the tasks of a draft in the background, while the user edits the form. Their size depends on
//! whether they are compiled, so the comparison with the interpreter comes first.

use super::api::Api;
use super::prepare::Prepared;
use super::stop::Stop;
use super::trial::trial_of;
use futures_util::FutureExt as _;
use futures_util::future::{LocalBoxFuture, Shared};
use page_protocol::submit::{
    Cause, Draft, ErrorCode, InputDraft, NotCompiled, PageError, TaskSizing,
};
use shared::job::split::Counts;
use std::cell::RefCell;
use std::rc::Rc;
use submitter::trial::{can_measure, is_cut_in_doubt};
use submitter_core::job_request::JobRequest;

/// What the runs on a draft have found.
#[derive(Debug, Clone)]
pub(super) struct Measured {
    pub(super) sizing: TaskSizing,
    /// Those of smaller tasks.
    pub(super) counts: Option<Counts>,
    /// Whether the job must not compile. The other fields are then for the interpreted job.
    pub(super) is_miscompiled: bool,
}

const UNKNOWN: Measured = Measured {
    sizing: TaskSizing::UNKNOWN,
    counts: None,
    is_miscompiled: false,
};

/// The last sizing. It goes on while the user edits what does not matter to it, such as the title.
#[derive(Debug, Default)]
pub(super) struct SizingCache(RefCell<Option<Sizing>>);

#[derive(Debug)]
struct Sizing {
    of: Rc<Prepared>,
    result: Shared<LocalBoxFuture<'static, Result<Measured, PageError>>>,
    stop: Stop,
}

impl Drop for Sizing {
    fn drop(&mut self) {
        self.stop.set();
    }
}

impl SizingCache {
    /// Stops a sizing of other work. Returns whether that of this work has ended.
    pub(super) fn keep_only(&self, prepared: &Prepared) -> bool {
        let mut last = self.0.borrow_mut();
        last.take_if(|last| {
            !is_same_work(&last.of, prepared) || matches!(last.result.peek(), Some(Err(_)))
        });
        last.as_ref()
            .is_some_and(|last| last.result.peek().is_some())
    }

    pub(super) fn stop(&self) {
        self.0.take();
    }

    /// Fails if it is stopped, or if the server does not answer.
    pub(super) async fn size(
        &self,
        api: &Rc<Api>,
        prepared: &Rc<Prepared>,
    ) -> Result<Measured, PageError> {
        self.keep_only(prepared);
        let begin = || {
            let stop = Stop::default();
            let sizing = size(Rc::clone(api), Rc::clone(prepared), stop.clone());
            Sizing {
                of: Rc::clone(prepared),
                result: sizing.boxed_local().shared(),
                stop,
            }
        };
        let result = self.0.borrow_mut().get_or_insert_with(begin).result.clone();
        result.await
    }
}

fn is_same_work(one: &Prepared, other: &Prepared) -> bool {
    let request = JobRequest {
        trust: one.request.trust,
        policy: one.request.policy.clone(),
        referee_allowed: one.request.referee_allowed,
        ..other.request.clone()
    };
    one.request == request
        && one.draft.input == other.draft.input
        && one.facts.task_count == other.facts.task_count
        && one.trial_input == other.trial_input
}

/// Whether sizing may change the tasks, and not only measure them.
pub(super) fn may_cut(prepared: &Prepared) -> bool {
    let mut input = prepared.draft.input.clone();
    size_field(&mut input).is_some_and(|size| size.trim().is_empty())
        && prepared.trial_input.is_divisible()
}

/// Fails if only the user can know whether the tasks may have this size.
pub(super) fn check_cut(prepared: &Prepared, sizing: TaskSizing) -> Result<(), PageError> {
    let manifest = &prepared.program.manifest;
    let cut = &prepared.trial_input.cut;
    if is_cut_in_doubt(sizing.size, cut, manifest, prepared.entry_point) {
        let error = PageError::new(ErrorCode::Split, "the size of tasks must be chosen");
        return Err(error.caused_by(Cause::UncheckedCut));
    }
    Ok(())
}

/// Where the user can name the size of tasks.
const fn size_field(input: &mut InputDraft) -> Option<&mut String> {
    match input {
        InputDraft::Files { split } | InputDraft::Text { split, .. } => Some(split),
        InputDraft::Range { chunk, .. } => Some(chunk),
        InputDraft::Source { .. } | InputDraft::Parameters => None,
    }
}

/// The draft with so many lines, rows or numbers for each task.
pub(super) fn with_units(prepared: &Prepared, units: Counts) -> Draft {
    let mut draft = prepared.draft.clone();
    if let Some(size) = size_field(&mut draft.input) {
        *size = match prepared.input.split() {
            Some(split) => split.clone().with_count(units).to_string(),
            None => units.to_string(),
        };
    }
    draft
}

async fn size(api: Rc<Api>, prepared: Rc<Prepared>, stop: Stop) -> Result<Measured, PageError> {
    if !can_measure(prepared.program.rewriter) {
        return Ok(UNKNOWN);
    }
    let mut trial = match trial_of(&api, &prepared, stop.clone()).await {
        Ok(trial) => trial,
        Err(error) if error.is_temporary() => return Err(error),
        // Volunteers may run what this browser cannot.
        Err(_) => return Ok(UNKNOWN),
    };

    let mut interpreted;
    let is_miscompiled = trial.finds_miscompiling().await;
    if is_miscompiled {
        interpreted = Prepared::clone(&prepared);
        interpreted.stop_compiling(NotCompiled::OutputDiffers);
        trial = trial_of(&api, &interpreted, stop).await?;
    }

    let max_tasks = may_cut(&prepared).then_some(api.status().limits.tasks);
    let sizing = trial.size_tasks(max_tasks, None).await;
    let interrupts = |error: &PageError| error.is_temporary() || error.code == ErrorCode::Stopped;
    if let Some(error) = sizing.errors.into_iter().rfind(interrupts) {
        return Err(error);
    }
    let measured = TaskSizing {
        size: sizing.choice.size,
        fuel: sizing.choice.fuel,
        speed: prepared.program.speed,
    };
    Ok(Measured {
        sizing: measured,
        counts: sizing.choice.counts,
        is_miscompiled,
    })
}
