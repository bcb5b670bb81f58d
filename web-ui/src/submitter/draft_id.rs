//! The id of this tab's draft. It is in sessionStorage, which survives a reload and which no other
//! tab can change.

use crate::browser::tab_storage;
use page_protocol::submit::DraftId;

/// Key in sessionStorage.
const SAVED_AS: &str = "manyhands.draft";

pub(crate) fn remembered() -> Option<DraftId> {
    let text = tab_storage()?.get_item(SAVED_AS).ok()??;
    text.parse().ok().map(DraftId)
}

pub(crate) fn remember(id: DraftId) {
    if let Some(storage) = tab_storage() {
        // If this fails, the reloaded tab counts as a new one.
        let _ = storage.set_item(SAVED_AS, &id.0.to_string());
    }
}
