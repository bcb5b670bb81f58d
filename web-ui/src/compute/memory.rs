//! What this browser keeps of its volunteer in localStorage, besides the limits.

use crate::browser;
use page_protocol::volunteer::{History, Snapshot};
use shared::ids::UnixMs;
use shared::volunteer::protocol::ProjectChoice;
use shared::volunteer::team::TeamChoice;

const HISTORY: &str = "manyhands.history";
const TEAM: &str = "manyhands.team";
const PROJECT: &str = "manyhands.project";
const NAME: &str = "manyhands.name-waits";
pub(crate) const ACCOUNT: &str = "manyhands.account";
const LAST_VISIT: &str = "manyhands.last-visit";
const SEEN_RESULTS: &str = "manyhands.seen-results";
/// In the storage of the tab.
const INTERRUPTED: &str = "manyhands.interrupted";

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
    let seen = seen_results().or(history.node_key.is_none().then_some(0));
    let added = history.add(before, now);
    if now.node_key.is_some() {
        save_visit(seen.map(|seen| seen.saturating_add(added)));
    }
    browser::save(HISTORY, &serde_json::to_string(&history).ok()?);
    Some(history)
}

/// Browsers that used an older version have only the times of their receipts.
pub(super) fn last_visit() -> Option<UnixMs> {
    let saved = browser::saved(LAST_VISIT).and_then(|text| text.parse().ok());
    saved
        .map(UnixMs)
        .or_else(|| Some(history().receipts.first()?.at_ms))
}

/// The total of verified results, as far as this browser has shown them.
pub(crate) fn seen_results() -> Option<u64> {
    browser::saved(SEEN_RESULTS)?.parse().ok()
}

pub(crate) fn save_visit(seen_results: Option<u64>) {
    browser::save(LAST_VISIT, &browser::now().0.to_string());
    if let Some(results) = seen_results {
        browser::save(SEEN_RESULTS, &results.to_string());
    }
}

/// Notes that this tab was left or reloaded while it computed.
pub(super) fn note_interruption() {
    if let Some(storage) = browser::tab_storage() {
        // If this fails, the next page only lacks a sentence.
        let _ = storage.set_item(INTERRUPTED, "1");
    }
}

/// Whether an interruption was noted. It is reported only once.
pub(super) fn take_interruption() -> bool {
    let Some(storage) = browser::tab_storage() else {
        return false;
    };
    let was_noted = storage
        .get_item(INTERRUPTED)
        .is_ok_and(|item| item.is_some());
    let _ = storage.remove_item(INTERRUPTED);
    was_noted
}

pub(crate) fn is_linked() -> bool {
    browser::saved(ACCOUNT).is_some()
}

pub(super) fn team() -> Option<TeamChoice> {
    serde_json::from_str(&browser::saved(TEAM)?).ok()
}

pub(super) fn save_team(team: &TeamChoice) {
    browser::save(TEAM, &serde_json::to_string(team).unwrap_or_default());
}

pub(super) fn project() -> Option<ProjectChoice> {
    serde_json::from_str(&browser::saved(PROJECT)?).ok()
}

pub(super) fn save_project(project: Option<&ProjectChoice>) {
    browser::save(
        PROJECT,
        &serde_json::to_string(&project).unwrap_or_default(),
    );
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

pub(super) fn forget_team() {
    browser::forget(TEAM);
}

/// Forgets what belongs to another key.
pub(super) fn forget_choices() {
    for name in [TEAM, NAME, ACCOUNT, SEEN_RESULTS] {
        browser::forget(name);
    }
}
