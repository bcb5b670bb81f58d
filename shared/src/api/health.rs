//! What only the coordinator can see of its own health: `admin/health`, for `manyhands doctor`.

use super::deletions::Holder;
use super::storage::StorageView;
use crate::ids::UnixMs;
use serde::{Deserialize, Serialize};

/// `GET admin/health`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Health {
    /// Its disks. There is none with PostgreSQL and a bucket.
    pub disks: Vec<DiskHealth>,
    /// Why the database takes no writes.
    pub database_error: Option<String>,
    /// Where large blobs are; absent if they are in the database.
    pub blob_store: Option<String>,
    /// Why the blob store does not work.
    pub blob_store_error: Option<String>,
    /// Servers that do not own their blob stores.
    #[serde(default)]
    pub unowned_blob_stores: Vec<UnownedBlobStore>,
    /// Blobs that were found damaged and are not repaired yet.
    pub damaged_blobs: u64,
    /// The jobs, standing jobs, sources and programs that have lost data; at most 100.
    #[serde(default)]
    pub lost: Vec<Holder>,
    /// For how long no block was stored although entries wait; absent while the ledger makes
    /// progress.
    #[serde(default)]
    pub ledger_stalled_seconds: Option<u64>,
    /// Whether the ledger continues from a copy, and its operator has not declared that yet.
    #[serde(default)]
    pub restore_undeclared: bool,
    /// The machine's clock.
    pub clock_ms: UnixMs,
    /// The time by which jobs expire. It does not follow a clock that jumps ahead.
    pub trusted_time_ms: UnixMs,
    /// How far the clocks of storage nodes elsewhere are ahead of the coordinator's.
    pub clocks: Vec<NodeClock>,
    /// The storage nodes. Absent while the database cannot be read.
    pub storage: Option<StorageView>,
    /// Address at which other machines reach it; absent if none does.
    pub public_url: Option<String>,
    /// When the coordinator's own TLS certificate ends.
    pub certificate_end_ms: Option<UnixMs>,
    /// Always true. Released clients read it.
    #[serde(default)]
    pub records_backups: bool,
    /// The last backup that `manyhands backup` has made of its data directory.
    #[serde(default)]
    pub last_backup: Option<LastBackup>,
    /// Jobs that admit no new keys because the referee cannot keep up with their disputes.
    #[serde(default)]
    pub jobs_behind_referee: u32,
    /// Why the referee cannot sign. Absent if it can, or if the operator has switched it off.
    #[serde(default)]
    pub referee_error: Option<String>,
    /// The ledger's key files that the data directory lacks now. The coordinator may still have
    /// these keys in memory.
    #[serde(default)]
    pub missing_keys: Vec<MissingKey>,
}

/// A key of the ledger whose file is missing, unreadable or holds another key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct MissingKey {
    /// What is wrong with which file.
    pub error: String,
    /// Whether the key was replaced. The coordinator then starts without it.
    pub is_replaced: bool,
}

/// The last backup of a data directory. The file may have been moved or deleted since.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LastBackup {
    /// When it began.
    pub made_at_ms: UnixMs,
    /// Whether it lacks the coordinator's database, because that is elsewhere.
    pub lacks_database: bool,
    /// Whether it lacks a blob store, because that is elsewhere.
    pub lacks_blobs: bool,
}

/// A disk of the coordinator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DiskHealth {
    /// A folder on it.
    pub folder: String,
    /// Its free space.
    pub free_bytes: u64,
    /// Its size.
    pub size_bytes: u64,
    /// No upload may leave less free space than this.
    pub reserve_bytes: u64,
}

/// A server whose blob store belongs to another copy of it. It deletes nothing there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UnownedBlobStore {
    /// Name of the storage node; absent for the coordinator.
    pub storage_node: Option<String>,
    /// Whether it was the owner. It then stores no more blobs either.
    pub was_handed_over: bool,
}

/// The clock of a storage node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NodeClock {
    /// Name of the node.
    pub name: String,
    /// Negative if it is behind.
    pub ahead_ms: i64,
}

/// `GET admin/history`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct History {
    /// One for each minute of the last day in which a coordinator led, and the last one for now.
    pub samples: Vec<Sample>,
}

/// The load of the coordinator at one time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Sample {
    /// The time.
    pub at_ms: UnixMs,
    /// Connected volunteers.
    pub volunteers: u32,
    /// Tasks that wait or run.
    pub tasks: u32,
    /// Results that volunteers have computed so far.
    pub results: u64,
    /// Used space on its disks.
    pub disk_bytes: u64,
}
