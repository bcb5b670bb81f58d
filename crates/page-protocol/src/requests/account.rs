//! Requests about the submitter's key, and its right to post jobs.

use crate::call::{Never, request};
use crate::submit::KeyFacts;
use serde::{Deserialize, Serialize};
use shared::api::keys::PostingRight;
use shared::ids::SubmitterKey;

/// Reports the key after each [`LoadKey`] and each change. `None` means that there is none yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchKey;
request!(WatchKey -> Never, progress: Option<KeyFacts>);

/// Reads the key from the browser's storage, unless the worker has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadKey;
request!(LoadKey -> ());

/// Creates a key unless there is one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MakeKey;
request!(MakeKey -> ());

/// Creates a new key and switches to it. The browser keeps the present one as an earlier key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplaceKey;
request!(ReplaceKey -> ());

/// Switches to the key in a key file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportKey {
    /// Text of the file.
    pub text: String,
}
request!(ImportKey -> ());

/// Switches back to a key that this browser had before.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct UseEarlierKey(pub SubmitterKey);
request!(UseEarlierKey -> ());

/// Returns the text of a new key's key file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportKey;
request!(ExportKey -> String);

/// Forgets the seed of the new key, because the user has saved the key file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForgetSeed;
request!(ForgetSeed -> ());

/// Asks whether the key may post here. Without a key, asks whether any key may.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetPostingRight;
request!(GetPostingRight -> PostingRight);

/// Has the key approved. Creates a key if there is none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApproveKey {
    /// From the link that the server prints for its operator.
    pub code: String,
}
request!(ApproveKey -> ());

/// Asks the operator to approve the key. Creates a key if there is none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AskToPost {
    pub note: String,
}
request!(AskToPost -> PostingRight);
