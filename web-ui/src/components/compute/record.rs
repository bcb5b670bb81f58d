//! The coordinator's record of this browser's key: its name, its votes, and what limits it.

use super::helped::Helped;
use super::name::Name;
use crate::api;
use crate::compute::{View, use_compute};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use gloo_timers::callback::Interval;
use page_protocol::volunteer::Reason;
use shared::api::nodes::NodeView;
use shared::ids::NodeKey;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 10_000;
/// Latest time that a JavaScript date can have, ms. A ban beyond it never ends.
pub(crate) const LAST_DAY_MS: u64 = 8_640_000_000_000_000;

/// The sections of the home page for a browser that has computed.
#[component]
pub(crate) fn Record() -> Html {
    let (texts, record) = (use_texts(), use_own_record());
    html! {
        <>
            <Helped />
            if let Some(node) = &record {
                <div class="stack" id="record">
                    // My page has the record. Here it only explains why no tasks come.
                    if node.reputation.banned_until_ms.or(node.reputation.rests_until_ms).is_some() {
                        { record_lines(&texts, node) }
                    }
                    <p><PageLink to={Route::Me}>{ texts.say("home-to-me") }</PageLink></p>
                </div>
            }
        </>
    }
}

/// The name and its form, for the home page.
#[component]
pub(crate) fn OwnName() -> Html {
    let record = use_own_record();
    html! { <Name name={record.map(|node| node.name.unwrap_or_default())} /> }
}

/// The coordinator does not know a key that has never joined.
fn known_key(view: &View) -> Option<NodeKey> {
    let (snapshot, history) = (&view.snapshot, &view.history);
    let has_joined = snapshot.origin.is_some() || snapshot.reason == Some(Reason::Banned);
    let was_used = snapshot.node_key.is_none() || !history.receipts.is_empty();
    let key = snapshot.node_key.filter(|_| has_joined);
    key.or(history.node_key.filter(|_| was_used))
}

/// The coordinator's record of this browser's key, with the votes of this session that it lacks.
/// `None` before the key has joined for the first time.
#[hook]
pub(crate) fn use_own_record() -> Option<NodeView> {
    let view = use_compute().view;
    let snapshot = &view.snapshot;
    // The coordinator's answer, and how many votes of this session were verified by then.
    let node = use_state(|| None::<(NodeView, u64)>);
    let setter = node.setter();
    let verified = use_mut_ref(|| 0);
    *verified.borrow_mut() = snapshot.counts.verified;
    let (key, history) = (known_key(&view), &view.history);
    use_effect_with(
        (key, snapshot.phase, view.identity_changes),
        move |(key, ..)| {
            let polling = key.map(|key| {
                let ask = move || {
                    let (setter, verified) = (setter.clone(), verified.clone());
                    spawn_local(async move {
                        if let Some(node) = api::node(&key).await {
                            setter.set(Some((node, *verified.borrow())));
                        }
                    });
                };
                ask();
                Interval::new(REFRESH_MS, ask)
            });
            move || drop(polling)
        },
    );
    let (mut node, verified_then) = (*node)
        .clone()
        .filter(|(node, _)| Some(node.node_key) == history.node_key)?;
    let accepted = &mut node.record.accepted;
    *accepted = accepted_now(*accepted, verified_then, snapshot.counts.verified);
    Some(node)
}

/// What the record means for the volunteer.
pub(crate) fn record_lines(texts: &Texts, node: &NodeView) -> Html {
    let lines = sentences(texts, node, node.record.accepted).into_iter();
    html! { <ul id="own-record">{ lines.map(|line| html! { <li>{ line }</li> }).collect::<Html>() }</ul> }
}

/// Accepted votes of this key. The coordinator's count is some seconds old. Later votes of this
/// session are added, so that the page does not contradict itself.
fn accepted_now(recorded: u64, verified_then: u64, verified: u64) -> u64 {
    let since = verified.saturating_sub(verified_then);
    recorded.saturating_add(since).max(verified)
}

fn sentences(texts: &Texts, node: &NodeView, accepted: u64) -> Vec<String> {
    let (record, reputation) = (&node.record, &node.reputation);
    let mut lines = vec![texts.say_with(
        "home-record-votes",
        [
            ("accepted", accepted.into()),
            ("outvoted", record.outvoted.into()),
        ],
    )];
    if let Some(until) = reputation.banned_until_ms {
        let reason = reputation.ban_reason.as_deref().unwrap_or_default();
        lines.push(if until.0 > LAST_DAY_MS {
            texts.say_with("home-record-banned", [("reason", reason.into())])
        } else {
            let until = texts.time(until).into();
            texts.say_with(
                "home-record-banned-until",
                [("until", until), ("reason", reason.into())],
            )
        });
        return lines;
    }
    if let Some(until) = reputation.rests_until_ms {
        let until = texts.time(until).into();
        lines.push(texts.say_with("home-record-rests", [("until", until)]));
    } else if let Some(quota) = reputation.quota {
        let why = quota_reason([record.outvoted, record.unable, record.accepted], quota);
        lines.push(texts.say_with(
            "home-record-quota",
            [("why", why.into()), ("quota", quota.into())],
        ));
    }
    lines
}

/// Why the node gets only `quota` tasks at once, as a variant of the text. A new node starts with
/// one, and every ten accepted votes double that. A wrong result takes it all back; a task that
/// could not run takes some of it.
fn quota_reason([outvoted, unable, accepted]: [u64; 3], quota: u16) -> &'static str {
    let earned = 1_u32.checked_shl(u32::try_from(accepted / 10).unwrap_or(u32::MAX));
    if outvoted > 0 {
        "wrong"
    } else if unable > 0 && earned.is_none_or(|earned| earned > u32::from(quota)) {
        "unable"
    } else {
        "new"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_number_of_accepted_votes_never_lags_behind_those_of_the_session() {
        for (recorded, then, now, accepted) in [
            (22, 22, 22, 22),
            (22, 22, 31, 31),
            (100, 5, 9, 104),
            // The page was loaded again.
            (100, 9, 2, 100),
            // The coordinator has not recorded them yet.
            (0, 3, 3, 3),
        ] {
            assert_eq!(accepted_now(recorded, then, now), accepted);
        }
    }

    #[test]
    fn few_tasks_have_the_reason_that_took_them() {
        for (record, quota, why) in [
            ([0, 0, 0], 1, "new"),
            ([0, 0, 25], 4, "new"),
            // Tasks stopped by the user cost nothing.
            ([0, 5, 25], 4, "new"),
            ([0, 1, 25], 3, "unable"),
            ([0, 1, 900], 8, "unable"),
            ([1, 0, 25], 1, "wrong"),
            ([1, 1, 25], 1, "wrong"),
        ] {
            assert_eq!(quota_reason(record, quota), why, "{record:?} {quota}");
        }
    }
}
