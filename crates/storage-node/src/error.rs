//! Errors of a storage node, and of requests to one.

use super::db::{is_malformed, is_unknown};
use super::wire::Refusal;
use server::blob_store::BlobStoreError;
use server::outage::Outage;
use shared::api::problem::Problem;
use shared::ids::Digest;
use std::path::PathBuf;

/// Why a storage node could not do what it was asked. What a leader can act on is in the answers or
/// in [`StorageError::Refused`].
#[derive(Debug, thiserror::Error)]
pub enum StorageError {
    /// The node refuses the request.
    #[error(transparent)]
    Refused(#[from] Refusal),
    #[error("cannot open the storage node's database {path}: {reason}")]
    Open {
        path: PathBuf,
        reason: String,
        /// Whether SQLite reports that the file is damaged or not a database.
        is_malformed: bool,
        #[source]
        outage: Option<Outage>,
    },
    /// A stored value cannot be read. Names its column or table.
    #[error(
        "the stored value of {0} cannot be read: the storage node's database was changed from outside or is damaged"
    )]
    Corrupt(&'static str),
    /// A record does not match its hash. The next scrub tries to repair it.
    #[error("the storage node's record of {what} is damaged: it does not match its hash")]
    Damaged { what: String },
    /// A blob that should be stored is missing.
    #[error("the blob {0} is no longer stored")]
    BlobGone(Digest),
    /// The database failed or stayed busy for more than 30 seconds.
    #[error("the storage node's database failed: {0}")]
    Database(#[from] sqlx::Error),
    #[error("{0}")]
    Blobs(#[from] BlobStoreError),
    #[error("an upload cannot be kept in a temporary file: {0}")]
    Spool(#[source] std::io::Error),
    /// A worker thread panicked.
    #[error("checking a block broke off: {0}")]
    Worker(#[from] tokio::task::JoinError),
    /// Not available yet, or the node is too busy. The caller may retry.
    #[error("{0}; try again")]
    Later(&'static str),
    /// The sender stopped in the middle of a blob.
    #[error("the bytes broke off: {0}")]
    BrokenOff(std::io::Error),
}

impl StorageError {
    /// Whether SQLite reports that the database's files are damaged.
    pub(super) fn is_malformed(&self) -> bool {
        match self {
            Self::Open { is_malformed, .. } => *is_malformed,
            Self::Database(error) => is_malformed(error),
            _ => false,
        }
    }

    /// The blob whose object is missing or has wrong bytes, if that is the error.
    pub(super) const fn damaged_blob(&self) -> Option<Digest> {
        match self {
            Self::Blobs(error) => error.damaged_blob(),
            _ => None,
        }
    }

    /// Whether an error while opening the database means that its files are damaged.
    pub(super) fn is_damage(&self) -> bool {
        match self {
            Self::Corrupt(_) | Self::Damaged { .. } => true,
            Self::Database(error) if is_unknown(error) => true,
            other => other.is_malformed(),
        }
    }
}

pub(super) type Result<T, E = StorageError> = std::result::Result<T, E>;

/// Why a request to a storage node failed. `node` is its name or address.
#[derive(Debug, thiserror::Error)]
pub enum LinkError {
    #[error("cannot reach the storage node {node}: {reason}")]
    Unreachable { node: String, reason: String },
    /// The node refuses the request and has signed that.
    #[error("the storage node {node} refuses: {refusal}")]
    Refused { node: String, refusal: Refusal },
    /// The node's HTTP server refuses the request or fails. This answer is not signed.
    #[error("the storage node {node} answers {}: {}", .problem.status, .problem.detail)]
    Problem { node: String, problem: Box<Problem> },
    /// The answer cannot be read, or another key has signed it.
    #[error("the answer of the storage node {node} does not count: {reason}")]
    BadAnswer { node: String, reason: String },
    #[error("the storage node {node} failed: {error}")]
    Failed { node: String, error: StorageError },
}

impl LinkError {
    /// Whether the node has failed because it does not own its blob store.
    pub fn is_not_owner(&self) -> bool {
        match self {
            Self::Problem { problem, .. } => problem.detail == Outage::NotOwner.detail(),
            Self::Failed { error, .. } => Outage::of(error) == Some(Outage::NotOwner),
            _ => false,
        }
    }

    /// Whether the node works, but its copy of what was asked for is damaged. A node in another
    /// process answers that it does not have such a blob.
    pub const fn is_damage(&self) -> bool {
        let Self::Failed { error, .. } = self else {
            return false;
        };
        matches!(
            error,
            StorageError::Damaged { .. } | StorageError::BlobGone(_)
        ) || error.damaged_blob().is_some()
    }

    /// Whether the node does not let the key that signed the request make it.
    pub fn is_forbidden(&self) -> bool {
        matches!(self, Self::Problem { problem, .. } if problem.status == 403)
    }

    /// Whether the node is of an earlier release, which does not have the route.
    pub fn is_unknown_request(&self) -> bool {
        matches!(self, Self::Problem { problem, .. } if matches!(problem.status, 404 | 405))
    }
}
