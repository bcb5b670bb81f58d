//! Private sums: studies, their contributors, questions and reports (docs/spec/SUMS.md).

use super::bytes64;
use crate::ids::{QuestionId, StudyId, SubmitterKey, UnixMs};
use serde::{Deserialize, Serialize};

/// Most keys in one change of a study's contributors.
pub const MAX_KEYS_AT_ONCE: usize = 1000;

/// Body of `POST studies`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PostStudy {
    /// The Study with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub study: Vec<u8>,
}

/// A study. Everybody may read it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct StudyView {
    pub id: StudyId,
    pub name: String,
    /// The Study with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub study: Vec<u8>,
    /// Its index on the ledger, once it is stored there.
    pub index: Option<u64>,
    /// Number of admitted keys.
    pub admitted: u32,
    /// When its owner last admitted one.
    pub admitted_at_ms: Option<UnixMs>,
    /// Number of questions so far.
    pub questions: u32,
}

/// Body of `POST studies/{name}/contributors`. It has at most 1,000 keys in each list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ChangeContributors {
    /// Keys to admit.
    pub admit: Vec<SignedAdmission>,
    /// Keys that may no longer contribute.
    pub remove: Vec<SubmitterKey>,
}

/// An Admission with its signature.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignedAdmission {
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub admission: Vec<u8>,
}

/// An admitted key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Contributor {
    pub key: SubmitterKey,
    pub admitted_at_ms: UnixMs,
    /// Whether it has sent a report for the question that the request names.
    #[serde(default)]
    pub answered: Option<bool>,
}

/// Body of `POST studies/{name}/questions`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PostQuestion {
    /// The Question with its signature.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub question: Vec<u8>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum QuestionState {
    /// It waits for the ledger.
    Recording,
    /// It takes reports.
    Open,
    /// The aggregators finish their work and record the total.
    Closing,
    /// Its total is on the ledger.
    Complete,
    /// It has closed with fewer reports than the study demands. There is no total.
    TooFew,
    /// There is no total, or its shares are gone.
    Failed,
    /// A state that this version does not know.
    #[serde(other)]
    Unknown,
}

impl QuestionState {
    pub const fn has_ended(self) -> bool {
        matches!(self, Self::Complete | Self::TooFew | Self::Failed)
    }
}

/// A question. Everybody may read it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct QuestionView {
    pub id: QuestionId,
    /// Name of its study.
    pub study: String,
    /// Its ledger entry.
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub entry: Vec<u8>,
    /// Its index on the ledger, once it is stored there.
    pub index: Option<u64>,
    pub state: QuestionState,
    /// Why it has failed, or what it waits for.
    pub reason: Option<String>,
    pub asked_at_ms: UnixMs,
    /// Number of reports that count.
    pub counted: u32,
    /// Number of reports that wait for the second aggregator.
    #[serde(default)]
    pub waiting: u32,
    /// Number of reports whose proofs were wrong.
    pub refused: u32,
    /// The Total with its signature.
    #[serde(with = "bytes64::option")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = Byte))]
    pub total: Option<Vec<u8>>,
    /// Its index on the ledger, once it is stored there.
    pub total_index: Option<u64>,
}

/// What has become of a key's report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ReportState {
    /// The key may not contribute.
    NotAdmitted,
    /// The key has sent none.
    Missing,
    /// The aggregators have not verified it yet.
    Waiting,
    Counted,
    /// Its proof was wrong, or the question ended without a total first.
    Refused,
    /// A state that this version does not know.
    #[serde(other)]
    Unknown,
}

/// The report of the key that has signed the request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReportView {
    pub state: ReportState,
}

/// The two shares of a total, encrypted to the key that its question names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TotalShares {
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub leader: Vec<u8>,
    #[serde(with = "bytes64")]
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Byte))]
    pub helper: Vec<u8>,
}

/// Body of `POST questions/{id}/close`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CloseQuestion {
    /// Close it even if too few reports count. It then gets no total, and waiting reports are
    /// discarded.
    pub without_total: bool,
}
