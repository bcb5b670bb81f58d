//! The name under which public jobs list this volunteer. Without one, they only count it.

use crate::components::error::english_details;
use crate::compute::{NodeCommand, NodeLocation, memory, use_compute};
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::NameState;
use shared::volunteer::name::{MAX_NAME_CHARS, check_name};
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct NameProps {
    /// The name that the server has; empty if there is none. `None` without the server's record.
    pub(crate) name: Option<String>,
}

#[component]
pub(crate) fn Name(NameProps { name }: &NameProps) -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let field = use_node_ref();
    let is_invalid = use_state(|| false);
    let saved = use_mut_ref(String::new);
    let save = {
        let (field, on_command, is_invalid) = (
            field.clone(),
            compute.on_command.clone(),
            is_invalid.setter(),
        );
        Callback::from(move |only_if_new: bool| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                let name = field.value().trim().to_owned();
                if only_if_new && (name.is_empty() || name == *saved.borrow()) {
                    return;
                }
                saved.borrow_mut().clone_from(&name);
                let is_valid = check_name(&name).is_ok();
                is_invalid.set(!is_valid);
                if is_valid {
                    on_command.emit(NodeCommand::Name(name));
                }
            }
        })
    };
    let onsubmit = save.reform(|event: SubmitEvent| {
        event.prevent_default();
        false
    });
    // Start saves a name that was only typed.
    use_effect_with(compute.view.location, move |location| {
        if *location == NodeLocation::ThisTab {
            save.emit(true);
        }
    });
    let state = if *is_invalid {
        html! { <p class="problem">{ texts.say("home-name-invalid") }</p> }
    } else if compute.view.name_waits.is_some() && compute.view.location == NodeLocation::NotRunning
    {
        html! { <p class="note">{ texts.say("home-name-waits") }</p> }
    } else {
        answer(&texts, compute.view.snapshot.name.as_ref())
    };
    let shown = match name.as_deref() {
        // A browser that has computed has a record, which is still on its way.
        None if !compute.view.history.receipts.is_empty() || memory::is_linked() => String::new(),
        None | Some("") => texts.say("home-name-none"),
        Some(name) => texts.say_with("home-name-is", [("name", name.into())]),
    };
    html! {
        <>
            <p id="own-name">{ shown }</p>
            // This page cannot have the worker of another tab sign a name.
            if compute.view.location != NodeLocation::OtherTab {
                <form class="field" {onsubmit}>
                    <label for="node-name">{ texts.say("home-name") }</label>
                    <div class="copy">
                        <input id="node-name" ref={field} maxlength={MAX_NAME_CHARS.to_string()} autocomplete="nickname"
                            spellcheck="false" aria-describedby="node-name-note" />
                        <button id="save-name">{ texts.say("home-name-save") }</button>
                    </div>
                    <div id="name-state" role="status">{ state }</div>
                    <p class="note" id="node-name-note">{ texts.say("home-name-what") }</p>
                </form>
            }
        </>
    }
}

/// What became of the name or the team that was sent last.
pub(crate) fn answer(texts: &Texts, state: Option<&NameState>) -> Html {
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
