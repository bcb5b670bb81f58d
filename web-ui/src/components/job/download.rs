//! Asks the server whether the result of the open job still holds, before a download.

use crate::submitter::{Submitter, use_messages};
use crate::texts::use_texts;
use page_protocol::submit::{FromSubmitter, ToSubmitter};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// A click handler that calls `save`, unless the result or its verdict has just changed.
pub(super) fn on_download(
    submitter: &Submitter,
    save: impl Fn() + 'static,
) -> Callback<MouseEvent> {
    let (submitter, save) = (submitter.clone(), Rc::new(save));
    Callback::from(move |_| {
        let (submitter, save) = (submitter.clone(), Rc::clone(&save));
        spawn_local(async move {
            let own = submitter.next_number();
            let pick = move |message: &FromSubmitter, _: &JsValue| match *message {
                FromSubmitter::Rechecked {
                    number,
                    still_holds,
                } if number == own => Some(still_holds),
                _ => None,
            };
            let request = ToSubmitter::Recheck { number: own };
            if submitter.ask(&request, &[], pick).await == Ok(true) {
                save();
            }
        });
    })
}

/// Says why the last download did not begin. It cannot be a part of the result, which moves on the
/// page when it is withheld.
#[component]
pub(crate) fn NotDownloaded() -> Html {
    let texts = use_texts();
    let has_changed = use_state_eq(|| false);
    let setter = has_changed.setter();
    use_messages(move |message, _| {
        if let FromSubmitter::Rechecked { still_holds, .. } = message {
            setter.set(!still_holds);
        }
    });
    html! {
        if *has_changed {
            <p class="notice" role="alert" id="not-downloaded">{ texts.say("job-result-changed") }</p>
        }
    }
}
