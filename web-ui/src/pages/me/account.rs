//! What the server knows of this volunteer on all linked devices.

use crate::compute::{memory, use_compute};
use crate::polling::use_polled;
use crate::{api, browser};
use shared::api::accounts::{AccountView, NodeWork};
use shared::api::routes;
use shared::ids::{AccountSecret, NodeKey};
use shared::volunteer::account::account_id;
use shared::volunteer::team::TeamChoice;
use yew::prelude::*;

/// This device's key and the secret of its account, if it was linked.
pub(super) fn saved_link() -> Option<(NodeKey, AccountSecret)> {
    let saved = browser::saved(memory::ACCOUNT)?;
    let (key, secret) = saved.split_once(' ')?;
    Some((key.parse().ok()?, secret.parse().ok()?))
}

pub(super) fn save_link(key: NodeKey, secret: Option<AccountSecret>) {
    match secret {
        Some(secret) => browser::save(memory::ACCOUNT, &format!("{key} {secret}")),
        None => browser::forget(memory::ACCOUNT),
    }
}

pub(super) async fn read(secret: AccountSecret) -> Option<AccountView> {
    api::json(&routes::account(account_id(secret))).await.ok()
}

/// Empty if this device is in no account, which also happens when the server's database is rebuilt.
pub(super) async fn read_own() -> Option<AccountView> {
    let Some((key, secret)) = saved_link() else {
        return Some(AccountView::default());
    };
    let has_key = |account: &AccountView| account.devices.iter().any(|one| one.node_key == key);
    Some(
        Some(read(secret).await?)
            .filter(has_key)
            .unwrap_or_default(),
    )
}

/// The account, once the server has answered, and the team. A choice that this browser holds comes
/// before the account's team.
#[hook]
pub(crate) fn use_account() -> (Option<AccountView>, Option<TeamChoice>) {
    let chosen = use_compute().view.team;
    // A choice is part of the answer, so that it stays in view until a later answer has it.
    let answer = use_polled((saved_link(), chosen.clone()), async |(_, chosen)| {
        let account = read_own().await?;
        let team = Option::or(chosen, account.team.clone());
        Some((Some(account), team))
    });
    let (account, team) = answer.unwrap_or_default();
    (account, chosen.or(team))
}

/// The keys of all devices of the account, or else this browser's.
pub(super) fn keys(account: &AccountView, own: Option<NodeKey>) -> Vec<NodeKey> {
    let linked = account.devices.iter().map(|device| device.node_key);
    linked
        .chain(own.filter(|_| account.devices.is_empty()))
        .collect()
}

/// What these devices together have done for public jobs.
pub(super) async fn work(keys: Vec<NodeKey>) -> Option<NodeWork> {
    let mut all = NodeWork::default();
    for key in keys {
        let one = api::json(&routes::node_work(key)).await.ok()?;
        all.unconfirmed += one.unconfirmed;
        for job in one.jobs {
            match all.jobs.iter_mut().find(|known| known.job_id == job.job_id) {
                Some(known) => known.results += job.results,
                None => all.jobs.push(job),
            }
        }
    }
    Some(all)
}
