//! Shared data: the `sources` routes (docs/spec/SOURCES.md).

use super::behind::{Behind, BehindCause};
use super::bytes64;
use super::doubts::Doubts;
use super::jobs::JobState;
use super::verdict::{Evidence, InputEvidence, InputState, Verdict};
use crate::ids::{Digest, JobId, SourceId, StandingJobId, SubmitterKey, UnixMs};
use crate::source::Reach;
use crate::source::readership::Versions;
use serde::{Deserialize, Serialize};

/// Maximum number of chunks that a difference names in one answer.
pub const MAX_NAMED_CHUNKS: usize = 100;
/// Longest note of somebody who asks to read a source, characters.
pub const MAX_NOTE_CHARS: usize = 200;

/// Request to publish the next version of a source. Publishing the same version again gives the
/// same answer, with the chunks that are still missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PublishSource {
    /// LEDGER.md's Source with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub source: Vec<u8>,
    /// The list of its chunks, 40 bytes each. Empty in a version that takes the source down.
    #[serde(with = "bytes64", default)]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub leaves: Vec<u8>,
}

/// Answer to a publication.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SourcePublished {
    /// Id of the version.
    pub source_id: SourceId,
    /// Chunks that the owner must still upload before the version is published; the first 10,000.
    pub missing: Vec<Digest>,
    /// Number of missing chunks in all.
    pub missing_total: u64,
}

/// A version of a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct VersionView {
    /// Name of the source.
    pub name: String,
    /// Number of the version.
    pub version: u64,
    /// Id of the version.
    pub source_id: SourceId,
    /// Title for people.
    pub title: String,
    /// What the data is, or why it was taken down.
    pub about: String,
    /// Who may read the source, besides its owner.
    #[serde(deserialize_with = "crate::api::unknown::reach")]
    pub reach: Reach,
    /// How the data was cut into chunks, as in `job submit --split`.
    pub split: String,
    /// Number of chunks. 0 means that the source was taken down.
    pub chunk_count: u32,
    /// Size of all chunks, bytes.
    pub bytes: u64,
    /// Number of chunks that the version before lacks.
    pub new_chunks: u32,
    /// Size of these chunks, bytes.
    pub new_bytes: u64,
    /// When it was published.
    pub published_at_ms: UnixMs,
    /// Index of `source` on the ledger. Absent until its block has its storage quorum.
    #[serde(default)]
    pub index: Option<u64>,
    /// Whether its chunks are still kept.
    pub kept: bool,
    /// Number of owners who have signed exactly this data, in any source.
    pub owners: u32,
    /// The version of another source that this is a copy of.
    #[serde(default)]
    pub copy_of: Option<SourceId>,
    /// The job whose outputs the chunks are.
    #[serde(default)]
    pub made_by: Option<JobId>,
    /// SHA-256 of the list of chunks, a blob that readers may read.
    pub leaves_sha256: Digest,
    /// LEDGER.md's Source with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub source: Vec<u8>,
}

/// A source, with its newest version or the one that was asked for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SourceView {
    /// Key to which the name belongs.
    pub owner_key: SubmitterKey,
    /// Number of the newest version.
    pub newest: u64,
    /// First version that is still kept.
    pub first_kept: u64,
    /// Number of jobs over any of its versions.
    pub jobs: u64,
    /// The version.
    pub version: VersionView,
    /// Other sources that are copies of this one; the first 100. Empty in lists.
    #[serde(default)]
    pub copies: Vec<CopyView>,
    /// LEDGER.md's Job or Run of which `version` has the outputs, for readers who reduce them with
    /// its program. Empty in lists.
    #[serde(with = "bytes64::option", default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = Byte))]
    pub made_with: Option<Vec<u8>>,
    /// Versions in which other owners have signed exactly this data, one for each owner; the first
    /// 100. Empty in lists.
    #[serde(default)]
    pub signed_by: Vec<SignedVersion>,
    /// The steps that are not up to date, from `version` back to the first data. Empty if all are.
    /// Absent in lists.
    #[serde(default)]
    pub behind: Option<Vec<Behind>>,
    /// The standing job that publishes the next versions. Absent in lists.
    #[serde(default)]
    pub written_by: Option<StandingJobId>,
    /// Results in doubt of the job that made `version`. Absent in lists.
    #[serde(default)]
    pub doubts: Option<Doubts>,
    /// The server's verdict on the outputs in `version`. Absent if no job has computed its data.
    #[serde(default)]
    pub verdict: Option<Verdict>,
}

impl SourceView {
    /// The versions that can be read. `None` if the source was taken down.
    pub fn kept(&self) -> Option<Versions> {
        Versions::between(self.first_kept, self.newest)
    }

    /// `None` if no job has computed the data.
    pub fn verdict(&self) -> Option<Verdict> {
        let mut behind = self.behind.iter().flatten();
        let is_corrected = behind.any(|step| step.cause == BehindCause::Correction);
        let is_computed = self.version.made_by.is_some() || self.doubts.is_some() || is_corrected;
        if self.verdict.is_some() || !is_computed {
            return self.verdict.clone();
        }
        // The server gives no verdict if it cannot trace the data to the outputs of a job.
        let input = is_corrected.then_some(InputEvidence {
            state: InputState::Corrected,
            step: None,
        });
        Some(Verdict::of(Evidence {
            input,
            ..Evidence::of_doubts(self.doubts)
        }))
    }
}

/// A copy of a source, by its newest version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CopyView {
    /// Name of the copy.
    pub name: String,
    /// Its newest version.
    pub version: u64,
    /// Key of its owner.
    pub owner_key: SubmitterKey,
    /// How it differs from the newest version of the original. Absent if both are equal.
    #[serde(default)]
    pub difference: Option<CopyDifference>,
    /// Whether it has differed for longer than the grace time, so that readers were told.
    #[serde(default)]
    pub told: bool,
}

/// How a copy differs from its original.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CopyDifference {
    /// Since when they differ.
    pub since_ms: UnixMs,
    /// Chunks of the original that the copy lacks, by number; the first 100.
    pub chunks: Vec<u32>,
    /// Number of these chunks.
    pub chunks_total: u32,
    /// Number of chunks of the copy that the original lacks.
    pub other_chunks: u32,
}

/// A version that somebody has signed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignedVersion {
    /// LEDGER.md's Source with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub source: Vec<u8>,
}

/// A job over a version of a source, as everybody sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SourceJob {
    /// Id of the job.
    pub job_id: JobId,
    /// Key of its submitter.
    pub submitter_key: SubmitterKey,
    /// Number of the version.
    pub version: u64,
    /// The program as `name@version`.
    pub program: String,
    /// State of the job.
    pub state: JobState,
    /// When the job was posted.
    pub created_at_ms: UnixMs,
}

/// Request of an owner to let keys read a source, or to take that back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AllowReaders {
    /// LEDGER.md's Grant with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte, min_length = 1))]
    pub grant: Vec<u8>,
}

/// Who may read a source besides its owner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Readers {
    /// Number of the newest Grant; 0 without one. The next one has the next number.
    pub last_grant: u64,
    /// Keys whose permission has not ended.
    pub readers: Vec<ReaderView>,
}

/// A key that may read a source.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReaderView {
    /// The key.
    pub key: SubmitterKey,
    /// When its permission ends. Absent if it has no end.
    #[serde(default)]
    pub until_ms: Option<UnixMs>,
}

/// Request to be let in, to the owner of a source.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AskToRead {
    /// Who asks and what for: plain text of at most 200 characters.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_length = 200))]
    pub note: String,
}

/// Somebody who asks to read a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = WishView))]
pub struct AccessRequestView {
    /// The key that asks.
    pub key: SubmitterKey,
    /// Its note, unverified.
    pub note: String,
    /// When it asked.
    pub asked_at_ms: UnixMs,
}

/// Request of an admin to take a source down.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TakeDownSource {
    /// Reason in words, 1 to 1,024 bytes. It is public on the ledger.
    pub reason: String,
}

/// What the caller may do with a source.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SourceAccess {
    /// Whether its key may read the source.
    pub may_read: bool,
    /// When that ends. Absent if it has no end, or if the key may not read.
    #[serde(default)]
    pub until_ms: Option<UnixMs>,
    /// When the key asked to be let in. Absent if it did not, or if it was answered.
    #[serde(default)]
    pub asked_at_ms: Option<UnixMs>,
}

/// An event of a source. It only says that there is something to look at: what counts is on the
/// ledger. Its SSE name is the tag, and clients skip names that they do not know.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(tag = "event")]
pub enum SourceEvent {
    /// A new version is on the ledger.
    #[serde(rename = "source.version")]
    Version {
        /// Number of the version.
        version: u64,
        /// Id of the version.
        source_id: SourceId,
    },
    /// The state of a run of a standing job over the source has changed.
    #[serde(rename = "source.run")]
    Run {
        /// Id of the job.
        job_id: JobId,
        /// Number of the version that it reads.
        version: u64,
        /// State of the job.
        state: JobState,
    },
    /// A copy has differed from the source for longer than the grace time.
    #[serde(rename = "source.differs")]
    Differs {
        /// The copy.
        copy: CopyView,
    },
    /// A copy that differed is equal again.
    #[serde(rename = "source.agrees")]
    Agrees {
        /// The copy.
        copy: CopyView,
    },
    /// Somebody asks to read the source. Only its owner gets this.
    #[serde(rename = "source.wish")]
    AccessRequest {
        /// Who asks.
        #[serde(rename = "wish")]
        request: AccessRequestView,
    },
    /// The owner has let the caller's key in. Only a key that asked gets this.
    #[serde(rename = "source.grant")]
    Grant {
        /// When the permission ends. Absent if it has no end.
        #[serde(default)]
        until_ms: Option<UnixMs>,
    },
    /// An event that this version does not know. Clients skip it.
    #[serde(rename = "unknown", other)]
    Unknown,
}

impl SourceEvent {
    /// The SSE event name.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Version { .. } => "source.version",
            Self::Run { .. } => "source.run",
            Self::Differs { .. } => "source.differs",
            Self::Agrees { .. } => "source.agrees",
            Self::AccessRequest { .. } => "source.wish",
            Self::Grant { .. } => "source.grant",
            Self::Unknown => "unknown",
        }
    }
}
