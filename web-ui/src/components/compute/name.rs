//! The name under which public jobs list this volunteer. Without one, they only count it.

use crate::components::error::english_details;
use crate::compute::identity::{Choices, Delivery};
use crate::compute::{NodeCommand, NodeLocation, View, use_compute};
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::{Choice, IdentityError, Obstacle};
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
    // The text that was last put into the field or sent from it. Any other has just been typed.
    let saved = use_mut_ref(String::new);
    // A form that the user has opened or typed into stays, with its answer.
    let is_in_use = use_state_eq(|| false);

    let choices = &compute.view.name;
    let current = match &choices.waiting {
        Some(Choice::Name(waiting)) => waiting.clone(),
        _ => name.clone().unwrap_or_default(),
    };
    let has_form = *stays_open || *is_in_use || current.is_empty() || choices.waiting.is_some();
    {
        let (field, saved) = (field.clone(), saved.clone());
        let was_sent = choices.sent.is_some();
        use_effect_with((current, has_form), move |(current, _)| {
            let Some(field) = field.cast::<HtmlInputElement>() else {
                return;
            };
            let is_typed = !field.value().is_empty() && field.value().trim() != *saved.borrow();
            // The server's record lags a moment behind a first name.
            let is_lagging = was_sent && current.is_empty();
            if !is_typed && !is_lagging {
                field.set_value(current);
                saved.borrow_mut().clone_from(current);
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
    let is_sending = choices.is_sending();
    let save = {
        let (field, on_command, is_invalid) = (
            field.clone(),
            compute.on_command.clone(),
            is_invalid.setter(),
        );
        Callback::from(move |only_if_new: bool| {
            // Two requests at once could arrive in the wrong order.
            if let Some(field) = field.cast::<HtmlInputElement>().filter(|_| !is_sending) {
                let name = field.value().trim().to_owned();
                if only_if_new && (name.is_empty() || name == *saved.borrow()) {
                    return;
                }
                let is_valid = check_name(&name).is_ok();
                is_invalid.set(!is_valid);
                if is_valid {
                    saved.borrow_mut().clone_from(&name);
                    on_command.emit(NodeCommand::Choose(Choice::Name(name)));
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
    } else {
        delivery(&texts, &compute.view, choices)
    };
    let shown = match name.as_deref() {
        // A browser that has computed has a record, which is still on its way.
        None if !compute.view.history.receipts.is_empty() => String::new(),
        None | Some("") => texts.say("home-name-none"),
        Some(name) => texts.say_with("home-name-is", [("name", name.into())]),
    };
    html! {
        <>
            <p id="own-name">
                { shown }
                if !has_form {
                    { " " }<button type="button" id="change-name" class="quiet" onclick={keep_open.reform(|_| ())}>{ texts.say("home-name-change") }</button>
                }
            </p>
            if has_form {
                <form class="field" {onsubmit}>
                    <label for="node-name">{ texts.say("home-name") }</label>
                    <div class="copy">
                        <input id="node-name" ref={field} maxlength={MAX_NAME_CHARS.to_string()} autocomplete="nickname"
                            spellcheck="false" aria-describedby="node-name-note" oninput={keep_open.reform(|_| ())} />
                        <button id="save-name" aria-disabled={is_sending.then_some("true")}>{ texts.say("home-name-save") }</button>
                    </div>
                    <div id="name-state" role="status">{ state }</div>
                    <p class="note" id="node-name-note">{ texts.say("home-name-what") }</p>
                </form>
            }
        </>
    }
}

/// What has become of the latest name or team.
pub(crate) fn delivery(texts: &Texts, view: &View, choices: &Choices) -> Html {
    let words = match &choices.sent {
        Some((_, Delivery::Failed(error))) => return identity_problem(texts, error),
        Some((_, Delivery::Saved)) => texts.say("home-name-saved"),
        None if choices.waiting.is_none() => return Html::default(),
        None if view.location == NodeLocation::NotRunning => texts.say("home-name-waits"),
        Some((_, Delivery::Sending)) | None => texts.say("home-name-sending"),
    };
    html! { <p class="note">{ words }</p> }
}

pub(crate) fn identity_problem(texts: &Texts, error: &IdentityError) -> Html {
    let words = match error.obstacle {
        Obstacle::Unreachable => texts.say("home-name-not-sent"),
        Obstacle::Browser => texts.say("home-key-unusable"),
        _ => texts.say("home-name-refused"),
    };
    html! { <div role="alert" class="problem"><p>{ words }</p>{ english_details(texts, &error.detail) }</div> }
}
