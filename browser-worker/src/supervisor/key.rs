//! The volunteer's key in the browser's storage: described, loaded from a file, or switched back.
//!
//! `temporary` is the file of a key that the browser cannot store. It comes before a stored key.

use super::port::Port;
use crate::keys::{self, KeyError, NODE, ProfileKey, SUBMITTER};
use page_protocol::volunteer::{
    FromSupervisor, IdentityError, KeyLoaded, KeyStorage, Obstacle, VolunteerKey,
};
use shared::crypto::SecretKey;
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::NodeKey;

pub(super) async fn load(temporary: Option<&str>) -> Result<Option<ProfileKey>, KeyError> {
    match temporary_key(temporary) {
        Some(key) => Ok(Some(key)),
        None => keys::load(NODE).await,
    }
}

pub(super) async fn load_or_make(temporary: Option<&str>) -> Result<ProfileKey, KeyError> {
    match temporary_key(temporary) {
        Some(key) => Ok(key),
        None => keys::load_or_make(NODE).await,
    }
}

fn temporary_key(file: Option<&str>) -> Option<ProfileKey> {
    let (_, secret) = key_file::read(file?).ok()?;
    Some(keys::in_memory(secret))
}

/// Hands the current key to the page if it is not stored. The page outlives this worker.
pub(super) fn keep_if_temporary(port: &Port, key: &ProfileKey) {
    let file = file_of(key).filter(|_| key.storage == KeyStorage::Memory);
    port.post(&FromSupervisor::TemporaryKey(file));
}

fn file_of(key: &ProfileKey) -> Option<String> {
    Some(key_file::write(KeyRole::Node, key.unsaved.as_ref()?))
}

pub(super) async fn describe(
    temporary: Option<&str>,
) -> Result<Option<VolunteerKey>, IdentityError> {
    let Some(key) = load(temporary).await? else {
        return Ok(None);
    };

    let mut earlier = keys::earlier(NODE).await;
    earlier.retain(|other| *other != key.public);
    Ok(Some(VolunteerKey {
        key: NodeKey(key.public),
        storage: key.storage,
        file: file_of(&key),
        earlier: earlier.into_iter().map(NodeKey).collect(),
    }))
}

/// Stores the key in `file`, unless that would replace another key than `replaces`.
pub(super) async fn import(
    port: &Port,
    temporary: Option<&str>,
    file: &str,
    replaces: Option<NodeKey>,
) -> Result<KeyLoaded, IdentityError> {
    let secret = read_file(file).await?;
    let new = secret.node_key();

    // Loading a file is the remedy for a key that cannot be read, so that is no error here.
    let current = load(temporary).await.ok().flatten();
    if let Some(current) = current.map(|key| NodeKey(key.public))
        && current != new
        && replaces != Some(current)
    {
        return Ok(KeyLoaded::WouldReplace { current, new });
    }

    keep_if_temporary(port, &keys::replace_and_keep_seed(NODE, secret).await);
    Ok(KeyLoaded::InUse(new))
}

/// Refuses this browser's submitter keys whatever role the file names. Otherwise such a key could
/// be saved again, in a file that its owner takes for harmless.
async fn read_file(file: &str) -> Result<SecretKey, IdentityError> {
    let read = key_file::read(file);
    let (role, secret) = read.map_err(|error| Obstacle::InvalidFile.because(error.to_string()))?;

    let submitters = keys::load_all(SUBMITTER).await.unwrap_or_default();
    let public = secret.public_bytes();
    if role != KeyRole::Node || submitters.iter().any(|key| key.public == public) {
        return Err(Obstacle::OtherRole.into());
    }
    Ok(secret)
}

pub(super) async fn return_to(port: &Port, key: NodeKey) -> Result<KeyLoaded, IdentityError> {
    keep_if_temporary(port, &keys::return_to(NODE, key.0).await?);
    Ok(KeyLoaded::InUse(key))
}

impl From<KeyError> for IdentityError {
    fn from(error: KeyError) -> Self {
        Obstacle::Browser.because(error.to_string())
    }
}
