//! Requests about files that probably hold secrets. A form sends none of them before its user has
//! decided.

use crate::call::{Attachment, request};
use crate::submit::FileFacts;
use serde::{Deserialize, Serialize};
use submitter_core::input::Secret;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundSecret {
    /// The name of the file, which is its path if it is from a folder.
    pub name: String,
    pub secret: Secret,
}

/// Examines files that would be sent as they are.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindSecrets(pub Vec<Attachment>);
request!(FindSecrets -> Vec<FoundSecret>);

/// The user's answer about the files of a job's draft, by their names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DecideSecrets {
    pub included: Vec<String>,
    pub excluded: Vec<String>,
}
request!(DecideSecrets -> RemainingFiles);

/// The files of a draft, without the excluded ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemainingFiles {
    pub input: Vec<FileFacts>,
    /// A folder is one entry.
    pub task_files: Vec<FileFacts>,
    pub common: Option<FileFacts>,
}
