//! The submitter's key for its page: made, saved to a file, or loaded from one.

use crate::keys::{self, KeyError, ProfileKey, SUBMITTER};
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::SubmitterKey;
use shared::page::submit::{Cause, ErrorCode, KeyFacts, PageError};
use shared::page::volunteer::{CHANNEL, ChannelMessage};
use web_sys::BroadcastChannel;

/// The current key, after the browser's storage was read.
#[derive(Debug, Default)]
pub(super) struct Key {
    current: Option<ProfileKey>,
    is_loaded: bool,
    /// Whether the user got the key file.
    is_saved: bool,
    /// Earlier keys that are still stored.
    earlier: Vec<SubmitterKey>,
}

impl Key {
    /// Whether the browser's storage was read.
    pub(super) const fn is_loaded(&self) -> bool {
        self.is_loaded
    }

    /// Sets the current key and the earlier ones.
    pub(super) fn set(&mut self, key: Option<ProfileKey>, earlier: Vec<SubmitterKey>) {
        *self = Self {
            current: key,
            is_loaded: true,
            is_saved: false,
            earlier,
        };
    }

    pub(super) fn get(&self) -> Option<&ProfileKey> {
        self.current.as_ref()
    }

    /// Facts for the page.
    pub(super) fn facts(&self) -> Option<KeyFacts> {
        self.current.as_ref().map(|key| KeyFacts {
            key: SubmitterKey(key.public),
            storage: key.storage,
            can_save: key.unsaved.is_some(),
            is_saved: self.is_saved,
            earlier: self.earlier.clone(),
        })
    }

    /// The text of the key file, and marks the key as saved. `None` if the seed is no longer in
    /// memory.
    pub(super) fn hand_out(&mut self) -> Option<String> {
        let secret = self.current.as_ref()?.unsaved.as_ref()?;
        self.is_saved = true;
        Some(key_file::write(KeyRole::Submitter, secret))
    }

    /// Removes the seed from memory. The key can no longer be saved to a file.
    pub(super) fn forget_seed(&mut self) {
        if let Some(key) = &mut self.current {
            key.unsaved = None;
        }
    }
}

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
