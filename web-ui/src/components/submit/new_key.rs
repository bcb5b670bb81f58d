//! Replaces the submitter's key with a new one: on request, or because it was revoked as stolen.

use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::focus::use_question_focus;
use crate::submitter::{Action, use_action};
use crate::texts::use_texts;
use page_protocol::requests::account::ReplaceKey;
use yew::prelude::*;

/// A button that asks for confirmation.
#[component]
pub(super) fn NewKey() -> Html {
    let texts = use_texts();
    let action = use_action();
    let is_asking = use_state(|| false);
    let [open, no] = [use_node_ref(), use_node_ref()];
    use_question_focus(*is_asking, &open, &no);

    let ask = |yes: bool| {
        let is_asking = is_asking.setter();
        Callback::from(move |_: MouseEvent| is_asking.set(yes))
    };
    html! {
        <div class="tight">
            if *is_asking {
                <div class="stack" role="alertdialog" aria-labelledby="new-key-question" aria-describedby="new-key-what">
                    <p id="new-key-question"><strong>{ texts.say("access-new-key-question") }</strong></p>
                    <p id="new-key-what">{ texts.say("access-new-key-what") }{ " " }{ texts.say("access-new-key-kept") }</p>
                    <div class="row">
                        <button type="button" id="new-key-yes" onclick={on_replace(&action)}>{ texts.say("access-new-key") }</button>
                        <button type="button" id="new-key-no" ref={no} onclick={ask(false)}>{ texts.say("access-new-key-no") }</button>
                    </div>
                </div>
            } else {
                <p><button type="button" id="new-key" ref={open} onclick={ask(true)}>{ texts.say("access-new-key") }{ "…" }</button></p>
            }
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
