//! Requests about private sums.

use crate::call::{Attachment, request};
use crate::sum::{Estimate, OpenedTotal, Overview, Preview, StudyPage};
use serde::{Deserialize, Serialize};
use shared::api::sums::{Contributor, ReportState};
use shared::ids::{Digest, QuestionId, SubmitterKey};
use shared::sum::form::Asked;
use shared::sum::{FileProblem, Rules};

/// A study, as the address of a page names it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StudyAddress {
    pub name: String,
    /// The fragment of the address, if that is an invitation.
    pub invitation: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListStudies;
request!(ListStudies -> Overview);

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct CreateStudy(pub Rules);
request!(CreateStudy -> ());

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShowStudy(pub StudyAddress);
request!(ShowStudy -> StudyPage);

/// Returns random bytes, from which the key for totals is derived.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSeed;
request!(NewSeed -> Digest);

/// Changes the admitted keys, and lists them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeContributors {
    pub study: StudyAddress,
    pub admit: Vec<SubmitterKey>,
    pub remove: Vec<SubmitterKey>,
}
request!(ChangeContributors -> Vec<Contributor>);

/// Lists the admitted keys that have sent no report for a question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListUnanswered {
    pub study: StudyAddress,
    pub question: QuestionId,
}
request!(ListUnanswered -> Vec<Contributor>);

/// Makes invitation links, and returns each with its key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invite {
    pub study: StudyAddress,
    pub count: u32,
    /// The beginning of the links.
    pub url: String,
}
request!(Invite -> Vec<(String, SubmitterKey)>);

/// Returns the figures that a total would have, with their noise.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct EstimateTotal {
    pub study: StudyAddress,
    pub asked: Asked,
}
request!(EstimateTotal -> Estimate);

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct AskQuestion {
    pub study: StudyAddress,
    pub asked: Asked,
    pub purpose: String,
    pub open_ms: u64,
    pub seed: Digest,
}
request!(AskQuestion -> ());

/// Makes a contributor's numbers from a file. Nothing is sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measure {
    pub study: StudyAddress,
    pub question: QuestionId,
    pub file: Attachment,
}
request!(Measure -> Result<Preview, FileProblem>);

/// Sends the numbers of a [`Preview`]. Fails if that was made for another invitation or key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SendReport {
    pub study: StudyAddress,
    pub question: QuestionId,
    /// Its number.
    pub preview: u32,
}
request!(SendReport -> ReportState);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CloseQuestion {
    pub study: StudyAddress,
    pub question: QuestionId,
    pub without_total: bool,
}
request!(CloseQuestion -> ());

/// Decrypts a total. The answer is `None` if the question was asked elsewhere, so that this browser
/// lacks its key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenTotal {
    pub study: StudyAddress,
    pub question: QuestionId,
    pub seed: Option<Digest>,
}
request!(OpenTotal -> Option<OpenedTotal>);
