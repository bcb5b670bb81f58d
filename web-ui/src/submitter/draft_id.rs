//! The id of this tab's draft. It is in sessionStorage, which survives a reload and which no other
//! tab can change.

use crate::browser::{property, window};
use page_protocol::submit::DraftId;
use wasm_bindgen::JsCast as _;
use web_sys::Storage;

/// Key in sessionStorage.
const SAVED_AS: &str = "manyhands.draft";

pub(crate) fn remembered() -> Option<DraftId> {
    let text = storage()?.get_item(SAVED_AS).ok()??;
    text.parse().ok().map(DraftId)
}

pub(crate) fn remember(id: DraftId) {
    if let Some(storage) = storage() {
        // If this fails, the reloaded tab counts as a new one.
        let _ = storage.set_item(SAVED_AS, &id.0.to_string());
    }
}

/// `None` where storage is forbidden. `Window::session_storage` would add to the script that the
/// home page loads.
fn storage() -> Option<Storage> {
    let storage = property(&window(), "sessionStorage");
    storage.is_object().then(|| storage.unchecked_into())
}
