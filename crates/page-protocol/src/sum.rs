//! Messages between the pages of private sums and the submitter worker. Each request has one
//! answer.

use serde::{Deserialize, Serialize};
use shared::api::sums::{Contributor, QuestionView, ReportState, StudyView};
use shared::ids::{Digest, QuestionId, SubmitterKey, UnixMs};
use shared::sum::form::{Asked, Bins, Column, Form};
use shared::sum::{Figure, FileNote, FileProblem, Helper, Rules, Study};

/// Most studies in the list, and most questions on the page of a study.
pub const MAX_LISTED: usize = 100;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum SumRequest {
    Overview,
    Create(Box<Rules>),
    /// Return random bytes, from which the key for totals is derived.
    NewSeed,
    /// `invitation` is the fragment of the page's address, if that is one.
    OfStudy {
        name: String,
        invitation: Option<String>,
        request: StudyRequest,
    },
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum StudyRequest {
    Show,
    /// Changes the admitted keys, and lists them.
    Contributors {
        admit: Vec<SubmitterKey>,
        remove: Vec<SubmitterKey>,
    },
    /// Lists the admitted keys that have sent no report for a question.
    Unanswered(QuestionId),
    /// `url` is the beginning of the links.
    Invite {
        count: u32,
        url: String,
    },
    /// Return the figures that a total would have, with their noise.
    Estimate(Asked),
    Ask {
        asked: Asked,
        purpose: String,
        open_ms: u64,
        seed: Digest,
    },
    /// Make the numbers from the file that comes with this message. Nothing is sent.
    Measure(QuestionId),
    /// Send the numbers of this [`Preview`].
    Send {
        question: QuestionId,
        preview: u32,
    },
    Close {
        question: QuestionId,
        without_total: bool,
    },
    Total {
        question: QuestionId,
        seed: Option<Digest>,
    },
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum SumAnswer {
    Done,
    Overview(Overview),
    Seed(Digest),
    Study(Box<StudyPage>),
    Contributors(Vec<Contributor>),
    /// Each with its key.
    Links(Vec<(String, SubmitterKey)>),
    Estimate(Estimate),
    Measured(Result<Preview, FileProblem>),
    Sent(ReportState),
    /// `None` if the question was asked elsewhere, so that this browser cannot decrypt its total.
    Total(Option<OpenedTotal>),
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Overview {
    pub studies: Vec<(Study, StudyView)>,
    pub helpers: Vec<Helper>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct StudyPage {
    pub rules: Study,
    pub form: Form,
    pub view: StudyView,
    pub questions: Vec<ShownQuestion>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ShownQuestion {
    pub view: QuestionView,
    pub collector_key: SubmitterKey,
    pub asked: Asked,
    pub purpose: String,
    pub closes_ms: UnixMs,
    /// The columns that it reads.
    pub columns: Vec<Column>,
    /// A column with more bins than contributors accept by default.
    pub many_bins: Option<Bins>,
    /// That of the invitation's key or of the browser's. `None` without either, and for old questions.
    pub report: Option<ReportState>,
}

/// What a question would give, before it is asked.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Estimate {
    /// They have their noise, and no values.
    pub figures: Vec<Figure>,
    /// A column with more bins than contributors accept by default.
    pub many_bins: Option<Bins>,
}

/// The numbers that would leave.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Preview {
    pub number: u32,
    pub figures: Vec<Figure>,
    pub rows: usize,
    pub notes: Vec<FileNote>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct OpenedTotal {
    pub figures: Vec<Figure>,
    pub reports: u32,
    /// What a function's `reduce` has returned, or why it has failed.
    pub result: Result<Option<String>, FileProblem>,
}
