//! The name under which public jobs list this volunteer. Without one, they only count it.

use crate::components::error::english_details;
use crate::compute::{NodeCommand, NodeLocation, use_compute};
use crate::texts::{Texts, use_texts};
use shared::page::volunteer::NameState;
use shared::volunteer::name::MAX_NAME_CHARS;
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct NameProps {
    /// The name that the server has; empty if there is none.
    pub(crate) name: String,
}

#[component]
pub(crate) fn Name(NameProps { name }: &NameProps) -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let field = use_node_ref();
    let save = {
        let (field, on_command) = (field.clone(), compute.on_command.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(field) = field.cast::<HtmlInputElement>() {
                on_command.emit(NodeCommand::Name(field.value().trim().to_owned()));
            }
        })
    };
    let shown = if name.is_empty() {
        texts.say("home-name-none")
    } else {
        texts.say_with("home-name-is", [("name", name.as_str().into())])
    };
    html! {
        <>
            <p id="own-name">{ shown }</p>
            // Only the worker of this tab can sign a name.
            if compute.view.location == NodeLocation::ThisTab {
                <form class="field" onsubmit={save}>
                    <label for="node-name">{ texts.say("home-name") }</label>
                    <div class="copy">
                        <input id="node-name" ref={field} maxlength={MAX_NAME_CHARS.to_string()} autocomplete="nickname"
                            spellcheck="false" aria-describedby="node-name-note" />
                        <button id="save-name">{ texts.say("home-name-save") }</button>
                    </div>
                    <div id="name-state" role="status">{ state(&texts, compute.view.snapshot.name.as_ref()) }</div>
                    <p class="note" id="node-name-note">{ texts.say("home-name-what") }</p>
                </form>
            }
        </>
    }
}

/// What became of the name that was typed last.
fn state(texts: &Texts, state: Option<&NameState>) -> Html {
    match state {
        None => Html::default(),
        Some(NameState::Sending) => {
            html! { <p class="note">{ texts.say("home-name-sending") }</p> }
        }
        Some(NameState::Saved(_)) => html! { <p class="note">{ texts.say("home-name-saved") }</p> },
        Some(NameState::Refused(why)) => html! {
            <div class="problem"><p>{ texts.say("home-name-refused") }</p>{ english_details(texts, why) }</div>
        },
        Some(NameState::NotSent) => {
            html! { <p class="problem">{ texts.say("home-name-not-sent") }</p> }
        }
    }
}
