//! The two ends of a handover: the owner offers the project, and the other key accepts it.

use super::form::{on_submit, use_change};
use crate::components::submit::store_input;
use crate::texts::use_texts;
use shared::api::projects::{ChangeProject, Handover, Project};
use shared::ids::SubmitterKey;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct HandoverProps {
    pub(super) project: Project,
    pub(super) on_saved: Callback<String>,
}

/// A closed section for the owner.
#[component]
pub(super) fn Offer(HandoverProps { project, on_saved }: &HandoverProps) -> Html {
    let texts = use_texts();
    let typed = use_state(String::new);
    let (send, outcome) = use_change(project.name.clone(), on_saved.clone());
    let step = match project.offered_to {
        Some(_) => Some(Handover::Withdraw {}),
        None => typed
            .trim()
            .parse::<SubmitterKey>()
            .ok()
            .map(Handover::Offer),
    };
    // Without a valid key, the field's pattern keeps the browser from submitting the form.
    let onsubmit = step.map(|step| on_submit(&send, ChangeProject::Handover(step)));
    html! {
        <details id="hand-over">
            <summary>{ texts.say("project-hand-over") }</summary>
            <form class="field prose" {onsubmit}>
                <p>{ texts.say("project-hand-over-what") }</p>
                if let Some(key) = project.offered_to {
                    <p id="offered-to" class="as-written">{ texts.say_with("project-offered-to", [("key", key.to_string().into())]) }</p>
                    <p><button id="withdraw-offer">{ texts.say("project-offer-withdraw") }</button></p>
                } else {
                    <label for="new-owner">{ texts.say("project-new-owner") }</label>
                    <input id="new-owner" required=true pattern=r"\s*[0-9a-f]{64}\s*" autocapitalize="none" value={(*typed).clone()} oninput={store_input(&typed)} />
                    <p><button id="offer-project">{ texts.say("project-offer") }</button></p>
                }
                { outcome }
            </form>
        </details>
    }
}

/// A panel for the key that has the offer.
#[component]
pub(super) fn Accept(HandoverProps { project, on_saved }: &HandoverProps) -> Html {
    let texts = use_texts();
    let (send, outcome) = use_change(project.name.clone(), on_saved.clone());
    let accept = ChangeProject::Handover(Handover::Accept {});
    html! {
        <form class="panel" id="offer" onsubmit={on_submit(&send, accept)}>
            <h2>{ texts.say("project-offered") }</h2>
            <p>{ texts.say("project-hand-over-what") }</p>
            <p><button id="accept-project" class="primary">{ texts.say("project-accept") }</button></p>
            { outcome }
        </form>
    }
}
