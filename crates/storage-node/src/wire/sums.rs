//! Messages between the leader and the helper of a private sum (SUMS.md section 4).

use super::raw;
use private_sums::aggregator::{ForHelper, Rejection};
use serde::{Deserialize, Serialize};
use shared::ids::{DAY_MS, Digest, HpkeKey, QuestionId};

/// Time after a question has closed within which the aggregators must make its total.
pub const CLOSING_MS: u64 = 7 * DAY_MS;

/// Asks the helper for the keys of a new question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenSum {
    /// Both with their signatures.
    pub study: Vec<u8>,
    pub question: Vec<u8>,
    pub leader_hpke_key: HpkeKey,
}

/// Answer to [`OpenSum`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SumOpened {
    /// With the helper's signature.
    pub opening: Vec<u8>,
    /// Encrypted to the leader.
    pub verify_key: Vec<u8>,
}

/// Asks the helper to verify and count reports. A repeated report gets the same [`ReportCheck`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifyReports {
    pub question: QuestionId,
    pub reports: Vec<SentReport>,
}

/// A [`ForHelper`] in a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentReport(
    #[serde(with = "raw")] Vec<u8>,
    #[serde(with = "raw")] Vec<u8>,
    #[serde(with = "raw")] Vec<u8>,
);

impl From<ForHelper> for SentReport {
    fn from(sent: ForHelper) -> Self {
        Self(sent.report, sent.admission, sent.verifier_share)
    }
}

impl From<SentReport> for ForHelper {
    fn from(SentReport(report, admission, verifier_share): SentReport) -> Self {
        Self {
            report,
            admission,
            verifier_share,
        }
    }
}

/// The verifier message of a report that counts, or why it does not.
pub type ReportCheck = Result<Vec<u8>, Rejection>;

/// Asks the helper for its share of the total. A repeated request gets the same answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MakeTotal {
    pub question: QuestionId,
    /// What the leader has counted.
    pub reports: u32,
    pub checksum: Digest,
    pub leader_share_sha256: Digest,
}

/// Answer to [`MakeTotal`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HelperTotal {
    /// With the helper's signature.
    pub total: Vec<u8>,
    /// Encrypted to the collector.
    #[serde(with = "raw")]
    pub share: Vec<u8>,
}
