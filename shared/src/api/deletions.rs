//! Deletion of data on request: `deletions`.

use crate::ids::{JobId, SubmitterKey, UnixMs};
use serde::{Deserialize, Serialize};

/// What is to be deleted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Target {
    /// Inputs, files, outputs, logs, title, listing and link of a job and of its reruns.
    Job(JobId),
    /// All versions of the source with this name.
    Source(String),
    /// All jobs, standing jobs, sources, projects, uploads and private sums of a key. If an admin
    /// asks, also the notes about the key, and a volunteer's name, team and links between devices.
    Key(SubmitterKey),
}

/// A deletion, and where its data still is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Deletion {
    /// Its number.
    pub id: u64,
    /// What is deleted.
    // `None` for a kind that this version does not know.
    #[serde(deserialize_with = "crate::api::unknown::target")]
    #[cfg_attr(feature = "openapi", schema(value_type = Target, required))]
    pub target: Option<Target>,
    /// When it was asked for.
    pub asked_at_ms: UnixMs,
    /// The coordinator, then each storage node.
    pub places: Vec<Place>,
    /// What else needs some of the bytes, so that they stay; at most 100. Only admins see what
    /// belongs to other keys.
    pub still_used_by: Vec<Holder>,
    /// Jobs over a deleted source that still have their results; at most 100.
    pub results_of: Vec<JobId>,
}

impl Deletion {
    /// Whether every server has deleted the data.
    pub fn is_done(&self) -> bool {
        self.places.iter().all(|place| place.state.is_done())
    }
}

/// A server that had the data.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Place {
    /// Name of the storage node; absent for the coordinator.
    pub storage_node: Option<String>,
    /// How far it is.
    pub state: PlaceState,
    /// What it waits for, or what remains, in words.
    pub detail: Option<String>,
}

/// How far a server is with a deletion.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum PlaceState {
    /// It still has the data, and deletes it soon.
    Deleting,
    /// It still has the data, and cannot delete it now. The coordinator keeps trying.
    Waiting,
    /// It has deleted the data. Fragments may remain in unused parts of its database's files.
    Deleted,
    /// It has deleted the data, and its files have no trace of it.
    Erased,
    /// A state that this version does not know.
    #[serde(other)]
    Unknown,
}

impl PlaceState {
    pub const fn is_done(self) -> bool {
        matches!(self, Self::Deleted | Self::Erased)
    }
}

/// Something that needs bytes which were to be deleted, or which are lost.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Holder {
    /// `job`, `standing job`, `source`, `program` or `upload`.
    pub kind: String,
    /// Its id or name. That of an upload is its key.
    pub name: String,
    /// What the bytes are to a job or standing job, in words, such as `input`, `output` or
    /// `file data/cities.csv`.
    #[serde(default)]
    pub used_as: Vec<String>,
}
