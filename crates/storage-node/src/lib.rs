//! A storage node: checks, stores and cosigns the ledger (LEDGER.md sections 3 and 5).

mod approvals;
mod asking;
mod blob_owner;
mod body;
mod check;
mod checks;
mod db;
mod embedded;
mod error;
#[cfg(any(test, feature = "fixture"))]
pub mod fixture;
mod gone;
mod helper;
pub mod http;
mod keys;
mod link;
mod links;
mod maintenance;
mod name;
mod node;
mod opening;
mod peers;
mod quorum;
pub mod reads;
mod rebuild;
mod remote;
pub mod serve;
mod taken;
#[cfg(test)]
mod tests;
mod verifier;
pub mod wire;
mod write_ahead_log;

pub use approvals::{Approvals, approve};
pub use asking::Asking;
pub use blob_owner::take_over_blobs;
pub use checks::Checks;
pub use db::{Objects, Spare};
pub use embedded::{SHARED_BLOBS, shared_blobs_owner};
pub use error::{LinkError, StorageError};
pub use gone::gone;
pub use keys::{PublicKeys, UnusableKeys};
pub use link::{KeylessNode, Link};
pub use links::Links;
pub use maintenance::MaintenanceIntervals;
pub use node::{
    BlobStream, BundleRequest, BundleText, CleanReport, NodeSettings, ScrubReport, StorageNode,
    ballot_after_copy, distrust_copy, policy_of_copy,
};
pub use peers::Peers;
pub use remote::{RemoteAccess, RemoteError, RemoteNode, RemoteSettings};
pub use verifier::{LedgerVerifier, Proven, VerifiedBlock, VerifierError, VoidPlace};
