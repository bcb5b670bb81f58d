//! Sizes the tasks of a draft by trial runs in this browser, as the command line does.

use super::api::Api;
use super::prepare::{Prepared, PreparedInput};
use super::stop::Stop;
use super::trial::Trial;
use futures_util::FutureExt as _;
use futures_util::future::{LocalBoxFuture, Shared};
use shared::guest::argv::Stage;
use shared::guest::rewrite::FIRST_REWRITER;
use shared::page::submit::{Draft, ErrorCode, InputDraft, PageError, TaskSizing};
use shared::program::manifest::Reduce;
use shared::submitter::job_request::JobRequest;
use shared::submitter::sizing::{FirstTask, Sizer, TaskSize, TrialEnd, range_factor};
use shared::vote::outcome::Status;
use std::cell::RefCell;
use std::rc::Rc;

/// The last sizing. It goes on while the user edits what does not matter to it, such as the title.
#[derive(Debug, Default)]
pub(super) struct SizingCache(RefCell<Option<Sizing>>);

#[derive(Debug)]
struct Sizing {
    of: Rc<Prepared>,
    result: Shared<LocalBoxFuture<'static, Result<TaskSizing, PageError>>>,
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
    ) -> Result<TaskSizing, PageError> {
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
        && one.trial_input.first == other.trial_input.first
        && one.trial_input.labels == other.trial_input.labels
}

fn first_task(prepared: &Prepared) -> FirstTask<'_> {
    let data = &prepared.trial_input.first;
    match (&prepared.input, prepared.split()) {
        (PreparedInput::Range(range), _) => FirstTask::of_range(*range),
        (_, Some(split)) => FirstTask::of_chunk(data, split),
        (_, None) => FirstTask::whole(data),
    }
}

/// Whether sizing may change the tasks, and not only measure them.
pub(super) fn may_cut(prepared: &Prepared) -> bool {
    let mut input = prepared.draft.input.clone();
    size_field(&mut input).is_some_and(|size| size.trim().is_empty())
        && first_task(prepared).is_divisible()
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
pub(super) fn with_units(prepared: &Prepared, units: u64) -> Draft {
    let mut draft = prepared.draft.clone();
    if let Some(size) = size_field(&mut draft.input) {
        *size = match prepared.split() {
            Some(split) => split.clone().with_count(units).to_string(),
            None => units.to_string(),
        };
    }
    draft
}

async fn size(api: Rc<Api>, prepared: Rc<Prepared>, stop: Stop) -> Result<TaskSizing, PageError> {
    let (program, request) = (&prepared.program, &prepared.request);
    // Version 1 of the rewriter charges up to 100 times too much.
    if program.rewriter <= FIRST_REWRITER {
        return Ok(TaskSizing::UNKNOWN);
    }
    let trial = match Trial::new(&api, &prepared, stop).await {
        Ok(trial) => trial,
        Err(error) if error.is_temporary() => return Err(error),
        // Volunteers may run what this browser cannot.
        Err(_) => return Ok(TaskSizing::UNKNOWN),
    };
    let (success, mut interrupted) = (program.success_codes(), Ok(()));
    let run = async |stage: Stage, input: Vec<u8>, fuel: u64| {
        if stage == Stage::Reduce && program.manifest.reduce == Reduce::None {
            return TrialEnd::Failed;
        }
        match trial.run_stage(stage, 0, &input, fuel).await {
            Ok(run) if success.accept(&run.outcome) => {
                let is_encoded = request.files && stage == Stage::Map;
                TrialEnd::done(run.outcome.fuel, &run.output.to_vec(), is_encoded)
            }
            Ok(run) if run.outcome.status == Status::OutOfFuel => TrialEnd::OutOfFuel,
            Err(error) if error.is_temporary() || error.code == ErrorCode::Stopped => {
                interrupted = Err(error);
                TrialEnd::Failed
            }
            Ok(_) | Err(_) => TrialEnd::Failed,
        }
    };
    let sizer = Sizer::new(first_task(&prepared), request.limits.fuel, run);
    let (mut size, mut fuel) = if may_cut(&prepared) {
        sizer.choose().await
    } else {
        (
            TaskSize::Default,
            sizer.measure(prepared.facts.task_count == 1).await,
        )
    };
    interrupted?;
    if let (PreparedInput::Range(range), TaskSize::Units(units), Some(task)) =
        (&prepared.input, &mut size, &mut fuel)
    {
        let factor = range_factor(*range, *units, api.status().limits.tasks);
        *units = units.saturating_mul(factor);
        task.fuel = task.fuel.saturating_mul(factor);
    }
    Ok(TaskSizing {
        size,
        fuel,
        speed: program.speed,
    })
}
