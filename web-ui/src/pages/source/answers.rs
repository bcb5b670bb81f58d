//! The worker's answers about a source, which depend on this browser's key.

use super::records::{REFRESH_MS, Records};
use crate::polling::Changes;
use crate::submitter::{use_action, use_polled_answer};
use page_protocol::requests::data::{GetRights, SourceAction};
use page_protocol::submit::{PageError, SourceRights};
use shared::ids::SubmitterKey;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Answers {
    pub(super) rights: Option<Rc<SourceRights>>,
    /// Why the server could not say last time what the key may do.
    pub(super) error: Option<PageError>,
    /// Why the user's last action failed.
    pub(super) act_error: Option<PageError>,
}

/// What the key may do, if only some keys may read the source, and a callback for the user's
/// actions.
#[hook]
pub(super) fn use_answers(
    records: Option<&Records>,
    key: Option<SubmitterKey>,
    changes: &UseReducerHandle<Changes>,
) -> (Answers, Callback<SourceAction>) {
    let restricted = records.filter(|records| records.needs_permission());
    let request = restricted.map(|records| GetRights {
        name: records.name(),
        is_own: records.belongs_to(key),
    });
    let rights = use_polled_answer(REFRESH_MS, key, request, changes.0);
    let action = use_action();
    // The failure of one key's action says nothing about another key.
    let acting_key = use_mut_ref(|| None);
    let is_same_key = *acting_key.borrow() == key;
    let answers = Answers {
        rights: rights.answer,
        error: rights.error,
        act_error: if is_same_key { action.error() } else { None },
    };
    let changes = changes.dispatcher();
    let act = Callback::from(move |request: SourceAction| {
        acting_key.replace(key);
        let changes = changes.clone();
        action.run_then(&request, move |()| changes.dispatch(()));
    });
    (answers, act)
}
