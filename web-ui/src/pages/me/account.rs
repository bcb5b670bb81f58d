//! What the server knows of this volunteer on all linked devices.

use crate::api;
use crate::compute::identity::{Delivery, ask};
use crate::compute::{View, use_compute};
use crate::polling::use_polled_every;
use page_protocol::volunteer::{Choice, IdentityError, IdentityRequest};
use shared::api::accounts::{AccountView, DeviceView, NodeWork, Profile};
use shared::api::routes;
use shared::ids::{AccountSecret, NodeKey};
use shared::volunteer::account::account_id;
use shared::volunteer::team::TeamChoice;
use yew::prelude::*;

/// Time between two requests for the profile, ms. Only changes on other devices wait for that.
const PROFILE_MS: u32 = 10_000;

/// The profile of this browser's key.
#[derive(Clone, PartialEq)]
pub(crate) struct OwnProfile {
    /// `None` until the server has answered.
    pub(crate) profile: Option<Profile>,
    /// The team of the profile, unless the user has just chosen another.
    pub(crate) team: Option<TeamChoice>,
    /// Why the latest request has failed.
    pub(crate) error: Option<IdentityError>,
}

#[hook]
pub(crate) fn use_profile() -> OwnProfile {
    let view = use_compute().view;
    let error = use_state_eq(|| None);
    let set_error = error.setter();

    let question = (view.key(), view.identity_changes, view.has_joined());
    let answer = use_polled_every(PROFILE_MS, question, async move |(key, changes, _)| {
        let answer = match key {
            Some(_) => ask::<Profile>(IdentityRequest::ReadProfile).await,
            None => Ok(Profile::default()),
        };
        set_error.set(answer.as_ref().err().cloned());
        Some((key, changes, answer.ok()?))
    });

    // The empty profile stays while the first Start creates a key.
    let answer = answer.filter(|(key, ..)| key.is_none() || *key == view.key());
    let changes = answer.as_ref().map(|(_, changes, _)| *changes);
    let profile = answer.map(|(.., profile)| profile);
    let team = match newer_choice(&view, changes) {
        Some(Choice::Team(team)) => Some(team.clone()).filter(|team| !team.name.is_empty()),
        _ => profile.as_ref().and_then(|profile| profile.team.clone()),
    };
    OwnProfile {
        profile,
        team,
        error: (*error).clone(),
    }
}

/// A choice of a team that a profile cannot have yet if it was read after so many changes.
fn newer_choice(view: &View, changes: Option<u32>) -> Option<&Choice> {
    match &view.team.sent {
        Some((choice, Delivery::Sending)) => Some(choice),
        Some((choice, Delivery::Saved)) if changes != Some(view.identity_changes) => Some(choice),
        _ => view.team.waiting.as_ref(),
    }
}

pub(super) async fn read(secret: AccountSecret) -> Option<AccountView> {
    api::json(&routes::account(account_id(secret))).await.ok()
}

/// The keys of all linked devices, or else this browser's.
pub(super) fn keys(devices: &[DeviceView], own: Option<NodeKey>) -> Vec<NodeKey> {
    let linked = devices.iter().map(|device| device.node_key);
    linked.chain(own.filter(|_| devices.is_empty())).collect()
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
