//! What this browser keeps of its volunteer in localStorage, besides the limits.

use crate::browser;
use page_protocol::volunteer::{History, Snapshot};
use shared::volunteer::team::TeamChoice;

const HISTORY: &str = "manyhands.history";
const TEAM: &str = "manyhands.team";
const NAME: &str = "manyhands.name-waits";

/// Empty if there is none, or if it cannot be read.
pub(super) fn history() -> History {
    let saved = browser::saved(HISTORY).and_then(|text| serde_json::from_str(&text).ok());
    saved.unwrap_or_default()
}

/// Adds what is new in a state of this tab's worker, and returns the history if that was anything.
/// `known` is used where the browser stores nothing.
pub(super) fn add_to_history(
    known: &History,
    before: Option<&Snapshot>,
    now: &Snapshot,
) -> Option<History> {
    let is_same = |before: &Snapshot| {
        (before.node_key, &before.receipts, &before.helped)
            == (now.node_key, &now.receipts, &now.helped)
    };
    if before.is_some_and(is_same) {
        return None;
    }
    // Another tab may have been the node since this one has read it.
    let saved = Some(history()).filter(|saved| saved.node_key.is_some());
    let mut history = saved.unwrap_or_else(|| known.clone());
    history.add(before, now);
    browser::save(HISTORY, &serde_json::to_string(&history).ok()?);
    Some(history)
}

pub(super) fn team() -> Option<TeamChoice> {
    serde_json::from_str(&browser::saved(TEAM)?).ok()
}

pub(super) fn save_team(team: &TeamChoice) {
    browser::save(TEAM, &serde_json::to_string(team).unwrap_or_default());
}

/// A name that the server has not answered to yet.
pub(super) fn name() -> Option<String> {
    browser::saved(NAME)
}

pub(super) fn save_name(name: Option<&str>) {
    match name {
        Some(name) => browser::save(NAME, name),
        None => browser::forget(NAME),
    }
}

/// Forgets team and name, which were chosen for another key.
pub(super) fn forget_choices() {
    browser::forget(TEAM);
    save_name(None);
}
