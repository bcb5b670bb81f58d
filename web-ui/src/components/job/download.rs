//! Asks the server whether the result of the open job still holds, before a download.

use crate::submitter::Submitter;
use page_protocol::requests::job::Recheck;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// A click handler that calls `save`, unless the result or its verdict has just changed. The job's
/// page says so then.
pub(super) fn on_download(
    submitter: &Submitter,
    save: impl Fn() + 'static,
) -> Callback<MouseEvent> {
    let submitter = submitter.clone();
    let save = Rc::new(save);
    Callback::from(move |_| {
        let still_holds = submitter.call(&Recheck);
        let save = Rc::clone(&save);
        spawn_local(async move {
            if still_holds.await == Ok(true) {
                save();
            }
        });
    })
}
