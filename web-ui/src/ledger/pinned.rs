//! What this browser keeps of the ledger between visits: the policies since the pinned one, the
//! latest verified head, and two contradicting heads after an alarm.

use crate::browser;
use page_protocol::ledger::{Alarm, PinnedLedger};

/// Key of the pinned head in localStorage.
const HEAD: &str = "manyhands.ledger";
/// Key of the alarm in localStorage.
const ALARM: &str = "manyhands.ledger.alarm";

/// `None` before the first visit, and where storage is forbidden.
pub(super) fn load() -> Option<PinnedLedger> {
    let kept: PinnedLedger = serde_json::from_str(&browser::saved(HEAD)?).ok()?;
    kept.checkpoint().map(|_| kept)
}

/// Texts of the policies since the pinned one. Empty before the first visit.
pub(crate) fn policies() -> Vec<String> {
    load().map_or_default(|kept| kept.texts())
}

/// Pins a head that was checked against `base`. Pins nothing and returns `false` if something else
/// was pinned in the meantime.
pub(super) fn save(kept: &PinnedLedger, base: Option<&PinnedLedger>) -> bool {
    let is_current = kept.may_replace(load().as_ref(), base);
    if is_current {
        replace(kept);
    }
    is_current
}

/// Whether `base` is still what is pinned.
pub(super) fn is_current(base: Option<&PinnedLedger>) -> bool {
    PinnedLedger::is_same(load().as_ref(), base)
}

/// Pins a head in the place of whatever is pinned. For a loss of entries that the user accepts.
pub(super) fn replace(kept: &PinnedLedger) {
    if let Ok(text) = serde_json::to_string(kept) {
        browser::save(HEAD, &text);
    }
}

/// Forgets the ledger and the alarm. The next visit is like the first one.
pub(crate) fn forget() {
    browser::forget(HEAD);
    browser::forget(ALARM);
}

/// Both heads of an alarm, as a text file.
pub(crate) fn evidence(alarm: &Alarm) -> String {
    let (rule, at_ms, site) = (alarm.kind.name(), alarm.at_ms.0, browser::origin());
    format!(
        "manyhands ledger evidence\nrule {rule}\nseen at {at_ms} Unix ms, at {site}\n\n\
         ---- the checkpoint that was kept\n{}\n---- the checkpoint that came later\n{}",
        alarm.kept, alarm.found
    )
}

/// The alarm that was raised and has not ended.
pub(super) fn load_alarm() -> Option<Alarm> {
    serde_json::from_str(&browser::saved(ALARM)?).ok()
}

pub(super) fn save_alarm(alarm: &Alarm) {
    if let Ok(text) = serde_json::to_string(alarm) {
        browser::save(ALARM, &text);
    }
}

/// Ends the alarm. The pinned head stays as it was.
pub(super) fn end_alarm() {
    browser::forget(ALARM);
}
