//! Private sums, as their pages show them.

use serde::{Deserialize, Serialize};
use shared::api::sums::{QuestionView, ReportState, StudyView};
use shared::ids::{SubmitterKey, UnixMs};
use shared::sum::form::{Asked, Bins, Column, Form};
use shared::sum::{Figure, FileNote, FileProblem, Helper, Study};

/// Most studies in the list, and most questions on the page of a study.
pub const MAX_LISTED: usize = 100;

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
