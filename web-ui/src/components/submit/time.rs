//! What the trial runs in the background say: the size of tasks, and the time on this machine.

use super::trust::seconds;
use crate::components::time_range::time_range;
use crate::compute::cores;
use crate::submitter::form::Form;
use crate::texts::Texts;
use page_protocol::submit::SplitFacts;
use shared::submitter::sizing::TaskSize;
use shared::submitter::time_estimate::{is_faster, local_seconds};
use yew::prelude::*;

/// Shows nothing for light work.
pub(super) fn sizing_note(texts: &Texts, split: &SplitFacts) -> Html {
    let said = match split.pace.sizing.map(|sizing| sizing.size) {
        None | Some(TaskSize::Default) => return Html::default(),
        Some(TaskSize::Smaller { is_checked: true }) => texts.say("submit-sized"),
        Some(TaskSize::Smaller { is_checked: false }) => texts.say("submit-sized-unchecked"),
        Some(TaskSize::DependsOnCut) => texts.say("submit-sized-whole"),
    };
    html! { <p id="sized" class="note">{ said }</p> }
}

/// How long `program run` would take here, and whether that is faster than the volunteers.
pub(super) fn local_time(texts: &Texts, form: &Form) -> Html {
    let Some(split) = &form.split else {
        return Html::default();
    };
    let Some(sizing) = split.pace.sizing else {
        return html! { <p class="note">{ texts.say("submit-time-measuring") }</p> };
    };
    let Some(task) = sizing.fuel else {
        return Html::default();
    };
    let here = local_seconds(task.fuel, sizing.speed, split.task_count, cores().into());
    let time = time_range(texts, Some(here));
    let there = seconds(form, form.draft.trust);
    let said = if there.is_some_and(|there| is_faster(here, there)) {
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
