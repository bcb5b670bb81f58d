//! How long a job may run.

use super::PartProps;
use super::select::Select;
use crate::texts::use_texts;
use shared::ids::HOUR_MS;
use shared::job::{DEFAULT_DEADLINE_MS, MAX_LASTS_MS};
use yew::prelude::*;

const USUAL_HOURS: u64 = DEFAULT_DEADLINE_MS / HOUR_MS;
const LONGEST_HOURS: u64 = MAX_LASTS_MS / HOUR_MS;

#[component]
pub(super) fn Deadline(props: &PartProps) -> Html {
    let texts = use_texts();
    let has_project = !props.form.draft.listing.project.is_empty();
    let default = if has_project {
        LONGEST_HOURS
    } else {
        USUAL_HOURS
    };
    let chosen = props.form.draft.deadline_hours.unwrap_or(default);
    let mut offered = vec![1, 6, 24, 7 * 24, USUAL_HOURS, 90 * 24, LONGEST_HOURS];
    // The copy of a job from the command line can have any deadline.
    if let Err(at) = offered.binary_search(&chosen) {
        offered.insert(at, chosen);
    }
    let option = |hours: u64| {
        let words = if hours.is_multiple_of(24) {
            texts.say_with("submit-deadline-days", [("count", (hours / 24).into())])
        } else {
            texts.say_with("submit-deadline-hours", [("count", hours.into())])
        };
        (AttrValue::from(hours.to_string()), AttrValue::from(words))
    };
    let options: Vec<_> = offered.into_iter().map(option).collect();
    let on_choose = props.edit(move |draft, hours: String| {
        draft.deadline_hours = hours.parse().ok().filter(|hours| *hours != default);
    });
    html! {
        <div class="field">
            <label for="deadline">{ texts.say("submit-deadline") }</label>
            <div><Select id="deadline" value={chosen.to_string()} {options} {on_choose} /></div>
        </div>
    }
}
