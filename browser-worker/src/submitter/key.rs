//! The submitter's key in the browser's storage: made, loaded, or taken from a file.

use crate::keys::{self, KeyError, ProfileKey, SUBMITTER};
use page_protocol::submit::{Cause, ErrorCode, PageError};
use page_protocol::volunteer::{CHANNEL, ChannelMessage};
use shared::api::problem::ProblemCode;
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::SubmitterKey;
use submitter::error::ClientError;
use web_sys::BroadcastChannel;

pub(super) async fn load() -> Result<Option<ProfileKey>, PageError> {
    keys::load(SUBMITTER)
        .await
        .map_err(|error| page_error(&error))
}

pub(super) async fn load_or_make() -> Result<ProfileKey, PageError> {
    keys::load_or_make(SUBMITTER)
        .await
        .map_err(|error| page_error(&error))
}

/// The current key and all earlier ones.
pub(super) async fn load_all() -> Result<Vec<ProfileKey>, PageError> {
    keys::load_all(SUBMITTER)
        .await
        .map_err(|error| page_error(&error))
}

/// Uses a new key from now on.
pub(super) async fn replace_with_new() -> Result<ProfileKey, PageError> {
    keys::replace_with_new(SUBMITTER)
        .await
        .map_err(|error| page_error(&error))
}

/// Whether the refusal of `GET posting`, `GET jobs` or `GET jobs/{id}` means that the key was
/// revoked as stolen. That has no problem code of its own, but these routes forbid no other key.
pub(super) fn is_stolen(refusal: &ClientError) -> bool {
    refusal.code() == Some(ProblemCode::Forbidden)
}

/// Uses the key from a key file from now on.
pub(super) async fn import(text: &str) -> Result<ProfileKey, PageError> {
    let refused = |detail: String| PageError::new(ErrorCode::Key, detail).caused_by(Cause::KeyFile);
    let (role, secret) = key_file::read(text).map_err(|error| refused(error.to_string()))?;
    if role != KeyRole::Submitter {
        let detail = "this file holds the key of a volunteer or a server, not of a submitter";
        return Err(refused(detail.to_owned()));
    }
    let mut key = keys::replace(SUBMITTER, secret).await;
    // The user already has the key in a file.
    key.unsaved = None;
    Ok(key)
}

/// Earlier keys that are still stored, newest first, without the key `now`.
pub(super) async fn earlier(now: Option<&ProfileKey>) -> Vec<SubmitterKey> {
    let kept = keys::earlier(SUBMITTER).await;
    let now = now.map(|now| now.public);
    let others = kept.into_iter().filter(|public| Some(*public) != now);
    others.map(SubmitterKey).collect()
}

/// Uses an earlier key again.
pub(super) async fn return_to(key: SubmitterKey) -> Result<ProfileKey, PageError> {
    let returned = keys::return_to(SUBMITTER, key.0).await;
    returned.map_err(|error| page_error(&error))
}

/// Tells the volunteer of this profile, in whichever tab it runs, that the submitter's key has
/// changed.
pub(super) fn tell_volunteer() {
    let Ok(text) = serde_json::to_string(&ChannelMessage::OwnerChanged) else {
        return; // cannot happen: a message always serialises
    };
    if let Ok(channel) = BroadcastChannel::new(CHANNEL) {
        // Fails only on a closed channel.
        let _ = channel.post_message(&text.into());
        channel.close();
    }
}

fn page_error(error: &KeyError) -> PageError {
    let code = match error {
        KeyError::Unreadable(_) | KeyError::Damaged(_) => ErrorCode::KeyUnreadable,
        KeyError::Entropy | KeyError::Signing(_) => ErrorCode::Key,
    };
    PageError::new(code, error.to_string())
}
