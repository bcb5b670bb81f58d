//! What this browser keeps of its volunteer in localStorage, besides the limits.

use crate::browser;
use page_protocol::volunteer::{Choice, History, Snapshot};
use shared::ids::{AccountSecret, NodeKey, UnixMs};
use shared::volunteer::protocol::ProjectChoice;

const HISTORY: &str = "manyhands.history";
/// A team that waits to be sent. Versions before 0.7.0 kept it after that, so it is sent once more.
const TEAM: &str = "manyhands.team";
const PROJECT: &str = "manyhands.project";
const NAME: &str = "manyhands.name-waits";
const ACCOUNT: &str = "manyhands.account";
const LAST_VISIT: &str = "manyhands.last-visit";
const SEEN_RESULTS: &str = "manyhands.seen-results";
/// In the storage of the tab.
const INTERRUPTED: &str = "manyhands.interrupted";

/// The history of the current key. Empty if there is none, or if it cannot be read.
pub(super) fn history() -> History {
    let mut history = read_history(HISTORY);
    // Before 0.7.0, linking created a key without beginning a history.
    history.node_key = history.node_key.or_else(|| Some(link()?.0));
    history
}

fn read_history(name: &str) -> History {
    let saved = browser::saved(name).and_then(|text| serde_json::from_str(&text).ok());
    saved.unwrap_or_default()
}

fn save_history(name: &str, history: &History) {
    browser::save(name, &serde_json::to_string(history).unwrap_or_default());
}

/// Makes the history of `key` the current one, and returns it. That of another key is archived, in
/// case the user returns to that key. `known` is used where the browser stores nothing.
pub(super) fn switch_history(known: &History, key: NodeKey) -> History {
    // Another tab may have been the node since this one has read it.
    let saved = Some(history()).filter(|saved| saved.node_key.is_some());
    let current = saved.unwrap_or_else(|| known.clone());
    match current.node_key {
        Some(same) if same == key => return current,
        Some(earlier) => save_history(&format!("{HISTORY}.{earlier}"), &current),
        None => {}
    }

    let history = History {
        node_key: Some(key),
        ..read_history(&format!("{HISTORY}.{key}"))
    };
    save_history(HISTORY, &history);
    history
}

/// Adds what is new in a state of this tab's worker, and returns the history if that was anything.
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

    let mut history = switch_history(known, now.node_key?);
    let seen = seen_results().or(known.node_key.is_none().then_some(0));
    let added = history.add(before, now);
    save_visit(seen.map(|seen| seen.saturating_add(added)));
    save_history(HISTORY, &history);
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

/// The key that was linked last in this browser, and the secret of its account. The server keeps
/// only the hash of the secret.
pub(crate) fn link() -> Option<(NodeKey, AccountSecret)> {
    let saved = browser::saved(ACCOUNT)?;
    let (key, secret) = saved.split_once(' ')?;
    Some((key.parse().ok()?, secret.parse().ok()?))
}

pub(crate) fn save_link(key: NodeKey, secret: Option<AccountSecret>) {
    match secret {
        Some(secret) => browser::save(ACCOUNT, &format!("{key} {secret}")),
        None => browser::forget(ACCOUNT),
    }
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

pub(super) fn waiting_name() -> Option<Choice> {
    browser::saved(NAME).map(Choice::Name)
}

pub(super) fn waiting_team() -> Option<Choice> {
    let team = serde_json::from_str(&browser::saved(TEAM)?);
    team.ok().map(Choice::Team)
}

pub(super) fn save_waiting(choice: &Choice) {
    match choice {
        Choice::Name(name) => browser::save(NAME, name),
        Choice::Team(team) => browser::save(TEAM, &serde_json::to_string(team).unwrap_or_default()),
    }
}

pub(super) fn forget_waiting(of_kind: &Choice) {
    browser::forget(match of_kind {
        Choice::Name(_) => NAME,
        Choice::Team(_) => TEAM,
    });
}

/// Forgets what belongs to another key.
pub(super) fn forget_choices() {
    for name in [TEAM, NAME, SEEN_RESULTS] {
        browser::forget(name);
    }
}
