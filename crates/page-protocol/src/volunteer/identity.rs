//! Requests that need the volunteer's key. A worker that does not compute carries them out.

use super::KeyStorage;
use serde::{Deserialize, Serialize};
use shared::ids::{AccountSecret, NodeKey};
use shared::volunteer::team::TeamChoice;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum IdentityRequest {
    /// Answered with an optional [`VolunteerKey`].
    DescribeKey,
    /// Switches to the key in a file. Answered with [`KeyLoaded`].
    LoadKey {
        file: String,
        /// The current key, if the user has agreed to replace it.
        replaces: Option<NodeKey>,
    },
    /// Switches back to a key that this browser had before. Answered with [`KeyLoaded`].
    UseEarlierKey(NodeKey),
    /// Answered with the server's [`Profile`](shared::api::accounts::Profile).
    ReadProfile,
    /// Signs a choice and sends it to the server. Answered with the public key.
    Choose(Choice),
    /// Links the key to the account with this secret, or to none. Creates a key if there is none.
    /// Answered with the public key.
    LinkDevice(Option<AccountSecret>),
}

/// A name or a team that the volunteer wants.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Choice {
    /// Empty to remove the name.
    Name(String),
    Team(TeamChoice),
}

/// The key that a browser volunteers with.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VolunteerKey {
    pub key: NodeKey,
    pub storage: KeyStorage,
    /// Text of its key file. `None` if a version before 0.7.0 has deleted the seed.
    pub file: Option<String>,
    /// Keys that it has replaced, newest first.
    pub earlier: Vec<NodeKey>,
}

/// The result of an attempt to switch keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyLoaded {
    InUse(NodeKey),
    /// Nothing has changed, because the user has not agreed to replace the current key.
    WouldReplace {
        current: NodeKey,
        new: NodeKey,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdentityError {
    pub obstacle: Obstacle,
    /// Plain text, in English. May be empty.
    pub detail: String,
}

/// Why a request has failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Obstacle {
    /// The file is no key file, or is damaged.
    InvalidFile,
    /// The file has the key of a submitter or a server.
    OtherRole,
    /// The browser cannot read, store or use the key.
    Browser,
    /// There is no key yet, or it has never connected to the server.
    NotJoined,
    Refused,
    Unreachable,
}

impl Obstacle {
    pub fn because(self, detail: impl Into<String>) -> IdentityError {
        IdentityError {
            obstacle: self,
            detail: detail.into(),
        }
    }
}

impl From<Obstacle> for IdentityError {
    fn from(obstacle: Obstacle) -> Self {
        obstacle.because("")
    }
}
