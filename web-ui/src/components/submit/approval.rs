//! Says before the form is filled in that this browser may not post jobs here yet, and what to do.

use super::key::use_key;
use super::new_key::StolenKey;
use super::{PartProps, store_input};
use crate::browser;
use crate::components::command::Command;
use crate::components::error::ErrorBox;
use crate::polling::while_visible;
use crate::route::Route;
use crate::site::url_on_its_machine;
use crate::submitter::form::{Change, Form};
use crate::submitter::{Submitter, use_submitter};
use crate::texts::use_texts;
use page_protocol::requests::account::{ApproveKey, AskToPost, GetPostingRight};
use page_protocol::submit::{ErrorCode, PageError};
use shared::api::keys::PostingRight;
use shared::api::sources::MAX_NOTE_CHARS;
use shared::ids::SubmitterKey;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;
use yew_router::prelude::{use_location, use_navigator};

/// Every code of an operator's link begins so.
const CODE: &str = "mha_";
/// Time between two checks while the approval is missing, ms.
const CHECK_MS: u32 = 3_000;

/// Shows nothing to those who may post, unless they have waited for it.
#[component]
pub(crate) fn Approval(PartProps { form }: &PartProps) -> Html {
    let texts = use_texts();
    let card = use_key();
    let key = card.key.as_ref().map(|facts| facts.key);
    let is_refused = form.may_post == Some(false);
    // Whether the user has come with the operator's link, or was told to wait.
    let has_waited = use_memo((), |()| Cell::new(false));
    let error = use_state(|| None::<PageError>);
    let checker = Checker {
        submitter: use_submitter(),
        form: form.dispatcher(),
        error: error.setter(),
    };
    use_operators_link(&checker, &has_waited);
    let note = use_state(String::new);
    // Whether a request of this browser has waited.
    let has_asked = use_memo(key, |_| Cell::new(false));
    // The answer about the link comes first.
    let can_ask = card.is_looked_up() && (form.may_post.is_some() || !has_waited.get());
    use_checks(&checker, can_ask, key, is_refused);
    if card.is_stolen() {
        return html! { <StolenKey /> };
    }
    if !is_refused {
        if form.may_post == Some(true) && has_waited.get() {
            return html! { <p class="notice" id="approved" role="status">{ texts.say("submit-approval-done") }</p> };
        }
        return Html::default();
    }
    has_waited.set(true);
    has_asked.set(has_asked.get() || form.asked_at_ms.is_some());
    let oninput = store_input(&note);
    let value = (*note).clone();
    let onsubmit = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        spawn_local(checker.clone().ask(note.trim().to_owned()));
        // The operator approves this key and no other. The browser's answer changes nothing here.
        browser::ask_to_persist(|_| {});
    });
    html! {
        <section class="panel" id="approval" aria-labelledby="approval-heading">
            <h2 id="approval-heading">{ texts.say("submit-approval") }</h2>
            if let Some(error) = (*error).clone().filter(|_| form.asked_at_ms.is_none()) {
                <ErrorBox {error} />
            }
            <p>{ texts.say("submit-approval-what") }</p>
            if let Some(at) = form.asked_at_ms {
                <p role="status" id="asked">{ texts.say_with("submit-approval-asked", [("at", texts.time(at).into())]) }</p>
            } else {
                if has_asked.get() {
                    <p role="status" id="declined">{ texts.say("submit-approval-declined") }</p>
                }
                <form class="stack" {onsubmit}>
                    <div class="field">
                        <label for="approval-note">{ texts.say("submit-approval-note") }</label>
                        <input id="approval-note" type="text" maxlength={MAX_NOTE_CHARS.to_string()} {value} {oninput} autocomplete="off" />
                    </div>
                    <button class="primary" id="ask-approval">{ texts.say("submit-approval-ask") }</button>
                </form>
            }
            if let Some(key) = key {
                <p>{ texts.say("submit-approval-line") }</p>
                <Command id="approve-line" line={approve_line(key, &browser::origin())} />
                <p class="note">{ texts.say("submit-approval-own") }</p>
            }
        </section>
    }
}

/// Finds out whether this browser may post, and tells the form.
#[derive(Clone)]
struct Checker {
    submitter: Submitter,
    form: UseReducerDispatcher<Form>,
    /// Why the operator's link or a request was refused.
    error: UseStateSetter<Option<PageError>>,
}

impl Checker {
    async fn check(self) {
        match self.submitter.call(&GetPostingRight).await {
            // The key is stolen, which the page learns with the key. The error must not outlast it.
            Err(error) if error.code == ErrorCode::Refused => {}
            answer => self.show(answer),
        }
    }

    async fn ask(self, note: String) {
        self.show(self.submitter.call(&AskToPost { note }).await);
    }

    async fn approve(self, code: String) {
        if let Err(error) = self.submitter.call(&ApproveKey { code }).await {
            self.show(Err(error));
        }
        self.check().await;
    }

    fn show(&self, answer: Result<PostingRight, PageError>) {
        match answer {
            Ok(right) => self.form.dispatch(Change::PostingRight(right)),
            Err(error) if error.code == ErrorCode::Unreachable => {}
            Err(error) => self.error.set(Some(error)),
        }
    }
}

/// The command with which the operator approves a key.
fn approve_line(key: SubmitterKey, site: &str) -> String {
    let url = url_on_its_machine(site);
    let url = url.map_or_else(String::new, |url| format!(" --url {url}"));
    format!("manyhands key approve {key}{url}")
}

/// The code in an address, whose part from the `#` on is `hash`.
fn code_in(hash: &str) -> Option<&str> {
    let code = hash.strip_prefix('#')?;
    code.starts_with(CODE).then_some(code)
}

/// Has this browser approved if its user has opened the link that the server prints for its
/// operator.
#[hook]
fn use_operators_link(checker: &Checker, has_waited: &Rc<Cell<bool>>) {
    let checker = checker.clone();
    let location = use_location().expect("every page is drawn inside the router");
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let has_waited = Rc::clone(has_waited);
    let code = code_in(location.hash()).map(str::to_owned);
    use_effect_with(code, move |code| {
        if let Some(code) = code {
            has_waited.set(true);
            spawn_local(checker.approve(code.clone()));
            // The code works once, and nobody should copy it with the address.
            navigator.replace(&Route::Submit);
        }
    });
}

/// Asks whether the key may post, and again and again while it may not.
#[hook]
fn use_checks(checker: &Checker, can_ask: bool, key: Option<SubmitterKey>, is_refused: bool) {
    let checker = checker.clone();
    use_effect_with(
        (can_ask, key, is_refused),
        move |(can_ask, _, is_refused)| {
            let check = move || spawn_local(checker.clone().check());
            if *can_ask {
                check();
            }
            let checking = is_refused.then(|| while_visible(CHECK_MS, check));
            move || drop(checking)
        },
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_operator_runs_one_line_on_the_machine_of_the_server() {
        let key = SubmitterKey([7; 32]);
        let line = approve_line(key, "https://192.0.2.7:8443");
        let expected = format!("manyhands key approve {key} --url https://localhost:8443");
        assert_eq!(line, expected);
        let line = approve_line(key, "https://hands.example.org");
        assert_eq!(line, format!("manyhands key approve {key}"));
    }

    #[test]
    fn only_the_code_of_the_operators_link_is_taken_from_the_address() {
        assert_eq!(code_in("#mha_00ff"), Some("mha_00ff"));
        for hash in ["", "#", "#main", "#mhl_00ff", "mha_00ff"] {
            assert_eq!(code_in(hash), None, "{hash:?}");
        }
    }
}
