//! The priority of a job among the jobs of its key.

use crate::components::error::ErrorBox;
use crate::components::submit::select::Select;
use crate::submitter::use_action;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::job::SetPriority;
use shared::api::jobs::Priority;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct PriorityFormProps {
    /// The priority that the job has.
    pub(crate) current: Priority,
}

/// Changes the priority of the open job as soon as one is chosen.
#[component]
pub(crate) fn PriorityForm(props: &PriorityFormProps) -> Html {
    let texts = use_texts();
    let action = use_action();
    let error = action.error();
    // The choice that is on its way to the server.
    let chosen = use_state(|| None::<Priority>);
    let reset = chosen.setter();
    use_effect_with(props.current, move |_| reset.set(None));
    let priority = match *chosen {
        Some(chosen) if error.is_none() => chosen,
        _ => props.current,
    };
    let is_saved = action.is_done() && priority == props.current;
    let on_choose = Callback::from(move |priority: Priority| {
        chosen.set(Some(priority));
        action.run(&SetPriority(priority));
    });
    html! {
        <div>
            { priority_field(&texts, priority, &on_choose) }
            <p role="status" id="priority-now">if is_saved { { texts.say("job-saved") } }</p>
            if let Some(error) = error {
                <ErrorBox {error} is_final=true />
            }
        </div>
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
