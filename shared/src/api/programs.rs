//! Programs: `POST programs`, `GET programs`, `GET programs/{name}[@version]`, and the routes
//! `withdraw`, `notes` and `volunteers` of a version. Also `GET preload` and `PUT admin/preload`.

use super::bytes64;
use crate::ids::{Digest, Signature, SubmitterKey, UnixMs};
use crate::job::PolicyProgram;
use serde::{Deserialize, Serialize};

/// Maximum number of programs to preload. Volunteers need room in their caches for others too.
pub const MAX_PRELOADS: usize = 4;

/// Request to publish a program. Upload the module as a blob first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PublishProgram {
    /// LEDGER.md's Prog with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub prog: Vec<u8>,
    /// Exact bytes of the program manifest. Their hash is in Prog.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub manifest: Vec<u8>,
}

/// Request to withdraw a program version, which then takes no new jobs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct WithdrawProgram {
    /// Reason in words, 1 to 255 bytes. It is public on the ledger.
    pub reason: String,
    /// The publisher's signature over LEDGER.md's Withdraw; absent when an admin withdraws.
    #[serde(default)]
    pub signature: Option<Signature>,
}

/// Notes of a program, and the publisher's signed statement about them (LEDGER.md, Notes).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignedNotes {
    /// LEDGER.md's Notes with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub statement: Vec<u8>,
    /// Exact bytes of the notes, which are JSON. Their hash is in the statement.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub notes: Vec<u8>,
}

/// A published program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProgramView {
    /// Name of the program.
    pub name: String,
    /// Version of the program.
    pub version: String,
    /// Key of the publisher.
    pub publisher_key: SubmitterKey,
    /// SHA-256 of the module as uploaded.
    pub original_sha256: Digest,
    /// SHA-256 of the module that runs.
    pub module_sha256: Digest,
    /// Length of the module that runs, bytes.
    pub module_bytes: u64,
    /// SHA-256 of the manifest.
    pub manifest_sha256: Digest,
    /// Version of the rewriter; 0 means not rewritten.
    pub rewriter: u16,
    /// Exact bytes of the manifest.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub manifest: Vec<u8>,
    /// LEDGER.md's Prog with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub prog: Vec<u8>,
    /// Index of `prog` on the ledger. Absent until its block has its storage quorum.
    #[serde(default)]
    pub index: Option<u64>,
    /// When it was published.
    pub created_at_ms: UnixMs,
    /// Why the version was withdrawn. Absent while it takes new jobs.
    #[serde(default)]
    pub withdrawn: Option<String>,
    /// How fast volunteers ran it. Absent until some have run it since this coordinator started.
    #[serde(default)]
    pub speed: Option<ProgramSpeed>,
    /// The publisher's notes. Absent when there are none.
    #[serde(default)]
    pub notes: Option<SignedNotes>,
}

impl ProgramView {
    /// The hashes by which a job names this program as its selection policy.
    pub const fn as_policy(&self) -> PolicyProgram {
        PolicyProgram {
            module_sha256: self.module_sha256,
            manifest_sha256: self.manifest_sha256,
        }
    }
}

/// How many volunteers a selection policy admits now. The caller's own volunteers do not count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PolicyReach {
    /// Connected volunteers that may work.
    pub connected: u32,
    /// How many of these have a weight above 0.
    pub admitted: u32,
}

/// How fast volunteers ran a program, measured on the accepted tasks of its newest jobs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProgramSpeed {
    /// Fuel that one volunteer uses for one task in a second.
    pub fuel_per_second: u64,
    /// Fuel per 1,024 bytes of input, or per 1,024 numbers of a range: of the lightest and the
    /// heaviest of these jobs, whose args may differ.
    pub fuel_per_1024: [u64; 2],
}

/// Request to replace the list of programs to preload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetPreloads {
    /// At most four, each `NAME` or `NAME@VERSION`. A name alone follows new versions.
    pub programs: Vec<String>,
}

/// The programs that volunteers download and compile before they get a task.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Preloads {
    /// In the order in which they are loaded.
    pub programs: Vec<Preload>,
    /// Names on the operator's list that no longer take jobs.
    pub withdrawn: Vec<String>,
}

/// A program to preload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Preload {
    /// `NAME@VERSION`.
    pub program: String,
    /// SHA-256 of the module that runs.
    pub module_sha256: Digest,
    /// Length of that module, bytes.
    pub module_bytes: u64,
    /// Default memory limit of its tasks, pages of 64 KiB.
    pub memory_pages: u32,
    /// Default wall-clock limit of its tasks, ms.
    pub wall_ms: u32,
}
