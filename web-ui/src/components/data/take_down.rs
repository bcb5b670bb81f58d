//! Takes a source down, for a reason that everybody can read.

use crate::components::submit::store_input;
use crate::texts::use_texts;
use page_protocol::requests::data::SourceAction;
use shared::source::MAX_ABOUT_BYTES;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct DecisionProps {
    /// Name of the source.
    pub(crate) name: String,
    /// Gets the owner's decision.
    pub(crate) on_decide: Callback<SourceAction>,
}

/// A closed section, so that nobody takes data down by mistake.
#[component]
pub(crate) fn TakeDown(DecisionProps { name, on_decide }: &DecisionProps) -> Html {
    let texts = use_texts();
    let reason = use_state(String::new);
    let oninput = store_input(&reason);
    let take_down = {
        let (name, reason) = (name.clone(), reason.clone());
        on_decide.reform(move |event: SubmitEvent| {
            event.prevent_default();
            SourceAction::TakeDown {
                name: name.clone(),
                reason: (*reason).clone(),
            }
        })
    };
    html! {
        <details>
            <summary>{ texts.say("data-remove") }</summary>
            <form class="stack" id="take-down" onsubmit={take_down}>
                <p>{ texts.say("data-remove-what") }</p>
                <div class="field">
                    <label for="take-down-reason">{ texts.say("data-remove-reason") }</label>
                    <input id="take-down-reason" type="text" maxlength={MAX_ABOUT_BYTES.to_string()} value={(*reason).clone()} {oninput} />
                </div>
                <button id="take-down-now" class="danger" disabled={reason.trim().is_empty()}>{ texts.say("data-remove-now") }</button>
            </form>
        </details>
    }
}
