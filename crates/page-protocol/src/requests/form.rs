//! Requests of the form that posts a job. The worker holds the form's files and its program.

use super::secrets::FoundSecret;
use crate::call::{Attachment, ByteProgress, Never, request};
use crate::submit::{
    Draft, DraftId, DraftNotice, FileFacts, PageError, ProgramChoice, ProgramFacts, ProgramLine,
    SplitFacts, TryReport,
};
use serde::{Deserialize, Serialize};
use shared::api::jobs::EarlierResult;
use shared::ids::JobId;

/// Lists the published programs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListPrograms;
request!(ListPrograms -> Vec<ProgramLine>);

/// Begins a form with the draft of this tab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadDraft {
    /// The id in the last answer, if the tab has had one.
    pub remembered: Option<DraftId>,
}
request!(LoadDraft -> LoadedDraft);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadedDraft {
    /// Without a saved draft, one that the user begins gets this id.
    pub id: DraftId,
    pub saved: Option<SavedDraft>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedDraft {
    pub draft: Draft,
    /// The input files.
    pub files: Vec<FileFacts>,
    pub common: Option<FileFacts>,
    pub notice: Option<DraftNotice>,
}

/// Saves the draft of this tab, with the files that the worker has now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaveDraft(pub Draft);
request!(SaveDraft -> ());

/// Deletes the draft of this tab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiscardDraft;
request!(DiscardDraft -> ());

/// Removes from the draft of this tab what it has of jobs that were deleted. The answer is whether
/// there was anything. The form must then load the draft again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PurgeDraft;
request!(PurgeDraft -> bool);

/// Checks a program, and uses it from now on. An upload consists of the files of [`UseModule`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadProgram(pub ProgramChoice);
request!(LoadProgram -> ProgramFacts);

/// Sets the user's own module. A second file is its manifest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UseModule(pub Vec<Attachment>);
request!(UseModule -> ());

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UseInputFiles(pub Vec<Attachment>);
request!(UseInputFiles -> ());

/// Makes the result of an earlier job the input.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UseResult {
    pub earlier: EarlierResult,
    pub result: Attachment,
    /// The same result as CSV and as values. A form that it lacks is an empty file.
    pub other_forms: Vec<Attachment>,
}
request!(UseResult -> ());

/// Sets or removes the job's common file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UseCommonFile(pub Option<Attachment>);
request!(UseCommonFile -> ());

/// Sets the files that every task reads.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UseTaskFiles {
    /// Names of the earlier files and folders that stay.
    pub kept: Vec<String>,
    /// Their names are their paths.
    pub added: Vec<Attachment>,
}
request!(UseTaskFiles -> ());

/// Sets the table of a sweep's parameters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UseSweepFile(pub Attachment);
request!(UseSweepFile -> ());

/// Replaces the input files by copies in UTF-8, and returns those.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConvertInput {
    /// Label of the encoding that they have now.
    pub encoding: String,
}
request!(ConvertInput -> Vec<FileFacts>);

/// Saves the draft, checks it, and cuts its input into tasks. Later requests use these tasks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PrepareDraft(pub Draft);
request!(PrepareDraft -> Never, progress: Preparation);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Preparation {
    /// The input is being cut.
    Reading(ByteProgress),
    /// The draft can be submitted. This is reported again once its tasks are sized.
    Ready(Box<SplitFacts>),
    /// The user must first decide about these files.
    Secrets(Vec<FoundSecret>),
    /// The draft cannot be submitted.
    Refused(PageError),
}

/// Draws the picture of the prepared draft in a small size, if the program can draw one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviewPicture;
request!(PreviewPicture -> Option<Attachment>);

/// Runs the first task of the prepared draft in a sandbox in this browser. For the user's own
/// function, also runs the reduce stage.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunTrial {
    /// Whether to end after a few seconds of work.
    pub is_bounded: bool,
}
request!(RunTrial -> (TryReport, TrialOutput));

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum TrialOutput {
    /// The output of the last run. Empty if it has failed.
    Bytes(Vec<u8>),
    /// A description of the program's crash.
    Crash(String),
}

/// Posts the prepared draft, and uploads its input. Creates a key if there is none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubmitJob;
request!(SubmitJob -> JobId, progress: ByteProgress);
