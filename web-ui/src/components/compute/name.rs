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
    /// Otherwise a saved name has only a button that opens the form.
    #[prop_or_default]
    pub(crate) stays_open: bool,
}

#[component]
pub(crate) fn Name(NameProps { name, stays_open }: &NameProps) -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let field = use_node_ref();
    let is_invalid = use_state(|| false);
    let saved = use_mut_ref(String::new);
    // A form that the user has opened or typed into stays, with its answer.
    let is_in_use = use_state_eq(|| false);
    let known = name.clone().filter(|name| !name.is_empty());
    let has_form = *stays_open || *is_in_use || known.is_none();
    {
        let (field, saved) = (field.clone(), saved.clone());
        // An empty field would remove the name.
        use_effect_with((known, has_form), move |(known, _)| {
            if let (Some(name), Some(field)) = (known, field.cast::<HtmlInputElement>())
                && field.value().is_empty()
            {
                field.set_value(name);
                saved.borrow_mut().clone_from(name);
            }
        });
    }
    {
        let field = field.clone();
        use_effect_with(*is_in_use, move |is_in_use| {
            if let Some(field) = field.cast::<HtmlInputElement>().filter(|_| *is_in_use) {
                // Fails only for an element that cannot have the focus.
                let _ = field.focus();
            }
        });
    }
    let keep_open = Callback::from(move |()| is_in_use.set(true));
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
    // This page cannot have the worker of another tab sign a name.
    let can_change = compute.view.location != NodeLocation::OtherTab;
    html! {
        <>
            <p id="own-name">
                { shown }
                if can_change && !has_form {
                    { " " }<button type="button" id="change-name" class="quiet" onclick={keep_open.reform(|_| ())}>{ texts.say("home-name-change") }</button>
                }
            </p>
            if can_change && has_form {
                <form class="field" {onsubmit}>
                    <label for="node-name">{ texts.say("home-name") }</label>
                    <div class="copy">
                        <input id="node-name" ref={field} maxlength={MAX_NAME_CHARS.to_string()} autocomplete="nickname"
                            spellcheck="false" aria-describedby="node-name-note" oninput={keep_open.reform(|_| ())} />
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
