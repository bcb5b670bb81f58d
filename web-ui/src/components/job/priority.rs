//! The priority of a job among the jobs of its key.

use crate::components::error::ErrorBox;
use crate::components::submit::select::Select;
use crate::submitter::{use_failure, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{PageError, RequestKind, ToSubmitter};
use shared::api::jobs::Priority;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct PriorityFormProps {
    /// The priority that the job has.
    pub(crate) current: Priority,
}

/// Changes the priority of the open job.
#[component]
pub(crate) fn PriorityForm(props: &PriorityFormProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    // `None` until the submitter chooses.
    let chosen = use_state(|| None::<Priority>);
    let error = use_state(|| None::<PageError>);
    let set_error = error.setter();
    use_failure(RequestKind::Priority, move |error| {
        set_error.set(Some(error));
    });
    let priority = (*chosen).unwrap_or(props.current);
    let set_chosen = chosen.setter();
    let on_choose = Callback::from(move |priority: Priority| set_chosen.set(Some(priority)));
    let clear_error = error.setter();
    let onsubmit = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        clear_error.set(None);
        submitter.send(&ToSubmitter::SetPriority(priority));
    });
    let now = match props.current {
        Priority::Low => texts.say("job-priority-is-low"),
        Priority::Normal => texts.say("job-priority-is-normal"),
        Priority::High => texts.say("job-priority-is-high"),
    };
    html! {
        <form class="stack" id="priority-form" {onsubmit}>
            { priority_field(&texts, priority, &on_choose) }
            <div class="row">
                <button type="submit" id="set-priority">{ texts.say("job-priority-set") }</button>
                <span role="status" id="priority-now">{ now }</span>
            </div>
            if let Some(error) = (*error).clone() {
                <ErrorBox {error} is_final=true />
            }
        </form>
    }
}

/// The choice of a priority, with what it means.
pub(crate) fn priority_field(
    texts: &Texts,
    chosen: Priority,
    on_choose: &Callback<Priority>,
) -> Html {
    let option = |priority: Priority, name: String| {
        (AttrValue::from(priority.as_str()), AttrValue::from(name))
    };
    let options = vec![
        option(Priority::Low, texts.say("job-priority-low")),
        option(Priority::Normal, texts.say("job-priority-normal")),
        option(Priority::High, texts.say("job-priority-high")),
    ];
    let on_choose = on_choose.reform(|name: String| Priority::of_name(&name).unwrap_or_default());
    let (value, described_by) = (
        AttrValue::from(chosen.as_str()),
        Some(AttrValue::from("priority-note")),
    );
    html! {
        <div class="field">
            <label for="priority">{ texts.say("job-priority") }</label>
            <div><Select id="priority" {value} {options} {on_choose} note={described_by} /></div>
            <span id="priority-note" class="note">{ texts.say("job-priority-what") }</span>
        </div>
    }
}
