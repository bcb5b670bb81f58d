//! Requests about shared data, and the standing jobs that read it. Pages read what is public about
//! a source themselves. Only the chain comes from the worker, because pages need its whole types.

use crate::call::{Attachment, ByteProgress, request};
use crate::submit::{
    Beginning, Permission, SourceRights, StandingJobBounds, StandingJobDraft, VersionDraft,
};
use serde::{Deserialize, Serialize};
use shared::api::chain::ChainView;
use shared::api::standing_jobs::StandingJobView;
use shared::ids::{SourceId, StandingJobId, SubmitterKey};
use shared::source::readership::Readership;

/// Asks what the key may do with a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetRights {
    pub name: String,
    /// Whether the source belongs to the key. Then the answer says only who asks to read it.
    pub is_own: bool,
}
request!(GetRights -> SourceRights);

/// Asks who can read the source with this name now. The name may be free.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetReadership {
    pub name: String,
}
request!(GetReadership -> Readership);

/// Something that the key signs about a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SourceAction {
    /// Asks the owner to let the key read the source.
    Ask {
        name: String,
        /// Who asks, and what for. Plain text.
        note: String,
    },
    /// Lets another key read a source of this key, or takes that back.
    Allow {
        name: String,
        reader: SubmitterKey,
        permission: Permission,
    },
    /// Declines the request of a key to read a source of this key.
    Decline { name: String, reader: SubmitterKey },
    /// Takes a source of this key down.
    TakeDown {
        name: String,
        /// Everybody can read it.
        reason: String,
    },
}
request!(SourceAction -> ());

/// Returns the names of the key's sources that others ask to read, with the numbers of requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct CountAccessRequests;
request!(CountAccessRequests -> Vec<(String, usize)>);

/// Returns the standing jobs around a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetChain {
    pub name: String,
}
request!(GetChain -> ChainView);

/// Returns the first rows of a version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviewVersion {
    /// `NAME@VERSION`.
    pub version: String,
}
request!(PreviewVersion -> Beginning);

/// Returns all of a version as one file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DownloadVersion {
    /// `NAME@VERSION`.
    pub version: String,
}
request!(DownloadVersion -> Download, progress: ByteProgress);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Download {
    pub file: Attachment,
    pub file_name: String,
}

/// Reduces a version that has the outputs of a job. The reduce stage runs once all bytes are
/// downloaded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReduceVersion {
    /// `NAME@VERSION`.
    pub version: String,
}
request!(ReduceVersion -> Reduced, progress: ByteProgress);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reduced {
    pub result: Attachment,
    /// From the program's manifest.
    pub media_type: String,
}

/// Publishes files as the next version of a source. Once all bytes are uploaded, the version waits
/// for the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishVersion {
    pub draft: VersionDraft,
    pub files: Vec<Attachment>,
}
request!(PublishVersion -> Published, progress: ByteProgress);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Published {
    /// Name of the source.
    pub name: String,
    /// The newest version.
    pub version: u64,
    /// Whether it was published now. Otherwise it was there before, and nothing has changed.
    pub is_new: bool,
    /// The version that the source was a copy of, if the new version does not say so any longer,
    /// because the key may no longer read the original.
    pub lost_original: Option<SourceId>,
}

/// Lists the standing jobs of the key, newest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListStandingJobs;
request!(ListStandingJobs -> Vec<StandingJobView>);

/// Something that the key signs about a standing job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StandingJobAction {
    Begin(Box<StandingJobDraft>),
    /// Signs one again with new bounds, and ends the old one.
    Renew {
        standing: StandingJobId,
        bounds: StandingJobBounds,
        /// Whether it gets the newest version of its program.
        upgrade: bool,
    },
    Cancel {
        standing: StandingJobId,
    },
}
request!(StandingJobAction -> ());
