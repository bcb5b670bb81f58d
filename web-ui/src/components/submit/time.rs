//! What the trial runs in the background say: the size of tasks, and the job's time.

use super::trust::runs;
use crate::components::time_range::time_range;
use crate::compute::cores;
use crate::submitter::form::Form;
use crate::texts::Texts;
use page_protocol::submit::{SplitFacts, TaskSizing};
use submitter_core::sizing::TaskSize;
use submitter_core::time_estimate::{VolunteerCapacity, is_faster, job_seconds, local_seconds};
use yew::prelude::*;

/// Shows nothing for light work.
pub(super) fn sizing_note(texts: &Texts, split: &SplitFacts) -> Html {
    let said = match split.pace.sizing.map(|sizing| sizing.size) {
        None | Some(TaskSize::Default) => return Html::default(),
        Some(TaskSize::Smaller { .. }) => texts.say("submit-sized"),
        Some(TaskSize::DependsOnCut) => texts.say("submit-sized-whole"),
    };
    html! { <p id="sized" class="note">{ said }</p> }
}

/// Estimated time of the job with the current volunteers. `None` if it is unknown.
pub(super) fn seconds(form: &Form) -> Option<[u64; 2]> {
    let (split, status, draft) = (form.split.as_ref()?, form.status.as_ref()?, &form.draft);
    let tried = form.trial.report().and_then(|report| report.pace.task_ms);
    let task_ms = tried.or(split.pace.task_ms)?;
    let capacity = VolunteerCapacity::of(status, &draft.chosen_policy().ok()?, draft.trust)?;
    job_seconds(task_ms, split.task_count, runs(form).into(), capacity)
}

/// How long `program run` would take here, and whether that is faster than the volunteers.
pub(super) fn local_time(texts: &Texts, form: &Form) -> Html {
    let Some(split) = &form.split else {
        return Html::default();
    };
    let Some(
        sizing @ TaskSizing {
            fuel: Some(task), ..
        },
    ) = split.pace.sizing
    else {
        return Html::default();
    };
    let here = local_seconds(task.fuel, sizing.speed, split.task_count, cores().into());
    let time = time_range(texts, Some(here));
    let said = if seconds(form).is_some_and(|there| is_faster(here, there)) {
        texts.say_with("submit-time-faster", [("time", time.into())])
    } else {
        texts.say_with("submit-time-here", [("time", time.into())])
    };
    html! {
        <p id="local-time" class="note">
            { said }{ " " }<code>{ "manyhands program run" }</code>
            if form.draft.limits.named().any(|(name, _)| matches!(name, "memory" | "wall")) {
                <br />{ texts.say("submit-time-limits") }
            }
            if task.is_lower_bound {
                <br />{ texts.say("submit-time-longer") }
            }
        </p>
    }
}
