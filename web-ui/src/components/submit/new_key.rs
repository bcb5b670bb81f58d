//! Replaces the submitter's key with a new one: on request, or because it was revoked as stolen.

use crate::browser;
use crate::components::confirm::Confirm;
use crate::components::error::ErrorBox;
use crate::submitter::{Action, use_action};
use crate::texts::use_texts;
use page_protocol::requests::account::ReplaceKey;
use yew::prelude::*;

/// A button that asks for confirmation.
#[component]
pub(super) fn NewKey() -> Html {
    let texts = use_texts();
    let action = use_action();
    let effect = [
        texts.say("access-new-key-what"),
        texts.say("access-new-key-kept"),
    ];
    html! {
        <div class="tight">
            <div>
                <Confirm id="new-key" class={Classes::new()} label={format!("{}…", texts.say("access-new-key"))}
                    question={texts.say("access-new-key-question")} effect={effect.join(" ")} on_confirm={on_replace(&action)}
                    yes={texts.say("access-new-key")} no={texts.say("access-new-key-no")} />
            </div>
            if let Some(error) = action.error() {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}

/// Says that the server refuses the key, and offers a new one.
#[component]
pub(crate) fn StolenKey() -> Html {
    let texts = use_texts();
    let action = use_action();
    html! {
        <section class="panel" id="stolen-key" aria-labelledby="stolen-key-heading">
            <div role="alert"><h2 id="stolen-key-heading">{ texts.say("access-stolen") }</h2></div>
            <p>{ texts.say("access-stolen-what") }</p>
            <p>{ texts.say("access-new-key-kept") }</p>
            <p><button type="button" class="primary" id="replace-stolen-key" onclick={on_replace(&action)}>{ texts.say("access-new-key") }</button></p>
            if let Some(error) = action.error() {
                <ErrorBox {error} is_final=true />
            }
        </section>
    }
}

fn on_replace(action: &Action) -> Callback<MouseEvent> {
    let action = action.clone();
    Callback::from(move |event: MouseEvent| {
        // A double click must not create two keys.
        if event.detail() <= 1 && !action.is_running() {
            action.run(&ReplaceKey);
            // Losing the key means losing the results. The browser's answer changes nothing here.
            browser::ask_to_persist(|_| {});
        }
    })
}
