//! Whether this browser's key may read a source that is not for everybody, and how to ask the
//! owner.

use crate::components::error::ErrorBox;
use crate::components::submit::key::Key;
use crate::components::submit::store_input;
use crate::submitter::form::KeyCard;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::data::SourceAction;
use page_protocol::submit::PageError;
use shared::api::sources::{MAX_NOTE_CHARS, SourceAccess};
use std::cell::Cell;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct AccessProps {
    /// Name of the source.
    pub(crate) name: String,
    pub(crate) card: KeyCard,
    /// What the key may do; `None` until the server has said it.
    pub(crate) access: Option<SourceAccess>,
    /// Why the server could not say it.
    pub(crate) error: Option<PageError>,
    /// Gets the request to read the source.
    pub(crate) on_ask: Callback<SourceAction>,
}

#[component]
pub(crate) fn Access(props: &AccessProps) -> Html {
    let texts = use_texts();
    let card = &props.card;
    let has_asked = use_memo(card.key.as_ref().map(|key| key.key), |_| Cell::new(false));
    let is_open = props
        .access
        .is_some_and(|access| !access.may_read && access.asked_at_ms.is_none());
    if let Some(access) = props.access.filter(|_| !is_open) {
        has_asked.set(!access.may_read);
    }
    html! {
        <section class="panel" id="access" aria-labelledby="access-heading">
            <h2 id="access-heading">{ texts.say("data-access") }</h2>
            if card.is_known && card.key.is_none() {
                <p>{ texts.say("data-access-key") }</p>
            }
            if card.needs_key() {
                <h3>{ texts.say("data-key") }</h3>
                <Key card={card.clone()} />
            }
            if is_open && has_asked.get() {
                <p role="status" id="declined">{ texts.say("submit-approval-declined") }</p>
            }
            if let Some(access) = props.access {
                { rights(&texts, props, access) }
            } else if card.key.is_some() && props.error.is_none() {
                <p role="status">{ texts.say("data-access-looking") }</p>
            }
            if let Some(error) = props.error.clone() {
                <ErrorBox {error} />
            }
        </section>
    }
}

fn rights(texts: &Texts, props: &AccessProps, access: SourceAccess) -> Html {
    let said = match (access.may_read, access.until_ms, access.asked_at_ms) {
        (true, None, _) => texts.say("data-access-granted"),
        (true, Some(until), _) => {
            let until = texts.time(until);
            texts.say_with("data-access-until", [("until", until.into())])
        }
        (false, _, Some(at)) => {
            let at = texts.time(at);
            texts.say_with("data-access-asked", [("at", at.into())])
        }
        (false, _, None) => {
            return html! { <Ask name={props.name.clone()} on_ask={props.on_ask.clone()} /> };
        }
    };
    html! { <p role="status" id="standing">{ said }</p> }
}

#[derive(Properties, PartialEq)]
struct AskProps {
    name: String,
    on_ask: Callback<SourceAction>,
}

/// Form with a note to the owner.
#[component]
fn Ask(AskProps { name, on_ask }: &AskProps) -> Html {
    let texts = use_texts();
    let note = use_state(String::new);
    let oninput = store_input(&note);
    let ask = {
        let (name, note) = (name.clone(), note.clone());
        on_ask.reform(move |event: SubmitEvent| {
            event.prevent_default();
            SourceAction::Ask {
                name: name.clone(),
                note: (*note).clone(),
            }
        })
    };
    html! {
        <form class="stack" onsubmit={ask}>
            <p>{ texts.say("data-access-none") }</p>
            <div class="field">
                <label for="note">{ texts.say("data-note") }</label>
                <input id="note" type="text" maxlength={MAX_NOTE_CHARS.to_string()} value={(*note).clone()} {oninput} autocomplete="off" />
            </div>
            <button id="ask" class="primary">{ texts.say("data-ask") }</button>
        </form>
    }
}
