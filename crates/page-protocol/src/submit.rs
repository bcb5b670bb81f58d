//! Messages between a page and its submitter worker: from the draft of a job to its verified
//! result.
//!
//! A message is a JavaScript array: the bytes that [`wire`](super::wire) makes of the message, then
//! the files or bytes that belong to it. Messages that cannot be read are dropped.

mod chart;
mod command;
mod draft;
mod job_updates;
mod ledger;
mod output_files;
mod policy;
mod repair;
mod reuse;
mod sheet;
mod source;
mod standing_job;
mod table;
#[cfg(test)]
mod tests;
mod tool_command;
mod trial;

pub use chart::{Chart, ChartChoice, ChartKind};
pub use command::command_line;
pub use draft::{
    ArgFacts, ArgKindFacts, DEFAULT_POLICY, Draft, DraftId, DraftNotice, InputDraft, LimitsDraft,
    ListingDraft, POOL_POLICY, PUBLISHED_POLICY, PreviewTask, ProgramChoice, ProgramFacts,
    ProgramLine, RANGE, SCRIPT_POLICY, SplitFacts, TEXT_FILE, TaskEstimate, TaskSizing,
    UploadFacts, top_name,
};
pub use job_updates::{JobDeletion, JobReader, JobUpdate, ResultState, SubsetUpdate};
pub use ledger::{BundleCheck, BundleFacts, Fault, HeadCheck, OnLedger};
pub use output_files::{FILES_PER_PAGE, FilePreview, FilesPage, ListedFile};
pub use policy::{CheckedPolicy, PolicyFacts, PolicyLine, PolicyRequest, PolicySource};
pub use repair::{Recomputed, Repair};
pub use reuse::{ReuseAnswer, ReuseRequest, TaskRun};
pub use shared::submitter::cause::Cause;
pub use shared::submitter::page_error::{ErrorCode, PageError};
pub use shared::submitter::reports::{
    Checked, DissentLine, FileFacts, FunctionReport, InputList, LikelyFault,
};
pub use sheet::SheetAnswer;
pub use source::{Beginning, Permission, SourceRequest, SourceRights, SourceUpdate, VersionDraft};
pub use standing_job::{
    OutputsDraft, StandingJobBounds, StandingJobDraft, StandingJobEvent, StandingJobRequest,
};
pub use table::{ColumnKind, ResultTable, RowsPage, RowsQuery, TableExport};
pub use tool_command::{ShellError, ToolCommand, tool_name};
pub use trial::{ErrorPlace, Findings, TryReport, function_file};

use super::ledger::{Answer, PinnedLedger, Question, VerificationProgress};
use super::volunteer::KeyStorage;
use serde::{Deserialize, Serialize};
use shared::api::jobs::EarlierResult;
use shared::api::jobs::{JobView, Priority, TaskLog, TaskView};
use shared::api::keys::PostingRight;
use shared::api::projects::ChangeProject;
use shared::api::public::{JobLink, JobProgress};
use shared::ids::{AccountSecret, JobId, NodeKey, SubmitterKey};

/// Largest result whose rows can be asked for, bytes. The worker reads it into its memory.
pub const MAX_TABLE_BYTES: u64 = 32 << 20;

/// Message from a page to its submitter worker.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ToSubmitter {
    /// Report the key, if there is one.
    LookAtKey,
    /// Create a key unless there is one.
    MakeKey,
    /// Switch to the key in this key file.
    ImportKey {
        /// Text of the file.
        text: String,
    },
    /// Switch back to a key that this browser had before.
    UseEarlierKey { key: SubmitterKey },
    /// Return the key file of a new key.
    ExportKey,
    /// Forget the seed of the new key: the user has saved the key file.
    ForgetSeed,
    /// Report whether the key may post here.
    CheckPosting {
        /// Code of the link that the server prints for its operator. The key is approved with it,
        /// and made if there is none.
        code: Option<String>,
    },
    /// Ask the operator to approve the key, which is made if there is none.
    AskToPost { note: String },
    /// List the published programs.
    Programs,
    /// Use a published program.
    ChooseProgram {
        /// `NAME` or `NAME@VERSION`.
        name: String,
    },
    /// Check and use the module that comes with this message. A second file is its manifest.
    CheckModule,
    /// Use the files that come with this message as the input.
    InputFiles,
    /// Use the result that comes with this message as the input. A second file is the same result
    /// for programs that read a table.
    InputResult(EarlierResult),
    /// Convert the input files to UTF-8 from the encoding with this label.
    ConvertInput { encoding: String },
    /// Draw the picture of the prepared draft in a small size.
    PreviewPicture,
    /// Use the file that comes with this message as the common file. Without a file, the job has
    /// none.
    CommonFile,
    /// Use the files that come with this message for every task. Their names are their paths.
    TaskFiles {
        /// Earlier files and folders that stay.
        kept: Vec<String>,
    },
    /// Use the file that comes with this message as the table of a sweep's parameters.
    SweepFile,
    /// Store the draft, check it, and cut its input into tasks.
    Prepare {
        /// Repeated in every answer. Only answers to the newest request count.
        number: u32,
        draft: Box<Draft>,
    },
    /// Return the draft of this tab.
    LoadDraft {
        /// The id of the last answer, if the tab has had one.
        remembered: Option<DraftId>,
    },
    /// Delete the draft of this tab.
    DiscardDraft,
    /// Run the first task of the prepared draft in a sandbox in this browser. For the user's own
    /// function, also run the reduce stage.
    TryFirst {
        /// Repeated in the answer.
        number: u32,
        /// Whether to end after a few seconds of work.
        is_bounded: bool,
    },
    /// Stop the run that `TryFirst` started. It gets no answer then.
    StopTrial,
    /// Stop a download, or the reduce stage of the open job or of published outputs.
    StopRun,
    /// Submit the prepared draft.
    Submit,
    /// List the jobs of the key.
    Jobs,
    /// Open a job: follow it, verify its results and reduce them. Only one job is open at a time.
    OpenJob {
        /// Repeated in [`FromSubmitter::Opened`].
        number: u32,
        job_id: JobId,
        /// The link with which the page was opened: `mhl_` and 32 hex digits.
        link: Option<String>,
    },
    /// Stop following the open job.
    CloseJob,
    /// Retry now, without waiting for the next try.
    RetryNow,
    /// The page was hidden or is shown again. The worker asks for updates less often meanwhile.
    Hidden { hidden: bool },
    /// Reduce the outputs that the open job has, although tasks are missing.
    FoldPartial,
    /// Start or stop computing those tasks of the open job in this browser that are missing, in
    /// doubt or wrong. These runs cast no vote.
    ComputeHere { is_wanted: bool },
    /// Show the result of the open job even if it is known to be wrong.
    AcceptDoubt,
    /// Ask the server now whether the verdict on the open job still holds.
    Recheck {
        /// Repeated in [`FromSubmitter::Rechecked`].
        number: u32,
    },
    /// Stop recomputing the open job's sample, and go on to its result.
    SkipSample,
    /// Convert the rows of the open job's result.
    Spreadsheet {
        export: TableExport,
        /// Names of the columns in the user's language, if the program's notes have some.
        columns: Vec<String>,
    },
    /// Return rows of the open job's result.
    Rows(RowsQuery),
    /// List output files of the open job, from the one with this number on.
    OutputFiles { first: usize },
    /// Delete the data of the open job on all servers.
    DeleteJob,
    /// Make a zip of the open job's output files.
    SaveFiles,
    /// List tasks of the open job.
    Tasks {
        /// Only tasks without a good answer.
        failed_only: bool,
        /// Token of the next page, from the previous page.
        page_token: String,
    },
    /// Return one task of the open job, with what its guests wrote.
    Task { task: u32 },
    /// Cancel the open job.
    Cancel,
    /// Change the priority of the open job.
    SetPriority(Priority),
    /// Say what everybody may see of the open job.
    Publish {
        title: String,
        listing: ListingDraft,
    },
    /// Make the link of the open job, or take it back.
    Share {
        /// Whether there is a link from now on. `None` only returns it.
        shared: Option<bool>,
        /// Days until it expires. `None` keeps the expiry time that it has, if any.
        days: Option<u32>,
    },
    /// Make a copy of the open job the draft of this tab.
    Duplicate,
    /// Use the inputs of the open job.
    Reuse(ReuseRequest),
    /// Run the failed tasks of the open job again.
    Rerun {
        /// The limits as typed.
        limits: LimitsDraft,
    },
    /// Run the tasks of the open job again whose results are in doubt.
    RerunInDoubt,
    /// The answer to [`FromSubmitter::Head`].
    Head {
        /// Number of the question.
        number: u32,
        check: HeadCheck,
    },
    /// Create the proof bundle of the open job.
    SaveProof,
    /// Check the proof bundle that comes with this message, perhaps with a policy file.
    CheckBundle {
        /// Repeated in the answer.
        number: u32,
        /// Texts of the policies, from the pinned one on.
        policies: Vec<String>,
    },
    /// Answer a question about the ledger.
    Ledger {
        /// Repeated in the answer.
        number: u32,
        question: Question,
        /// Pinned state of the ledger; `None` before the first visit.
        kept: Option<Box<PinnedLedger>>,
    },
    /// Verify the whole ledger up to the pinned head. Continues where the last verification ended.
    VerifyLedger {
        /// Pinned state of the ledger.
        kept: Box<PinnedLedger>,
        /// Count the votes of this volunteer, in these entries. That keeps no progress.
        count: Option<(super::ledger::Contributor, super::ledger::Coverage)>,
    },
    /// Stop the verification. Its progress is kept.
    StopVerifying,
    /// Act on shared data.
    Source(SourceRequest),
    /// Act on standing jobs.
    StandingJob(StandingJobRequest),
    /// A [`SumRequest`](super::sum::SumRequest), encoded again so that only the pages of private sums
    /// have the code for it.
    Sum { number: u32, request: Vec<u8> },
    /// A [`PolicyRequest`], encoded again like that of a sum.
    Policy { number: u32, request: Vec<u8> },
    /// A [`ProjectRequest`], encoded again like that of a sum.
    Project { number: u32, request: Vec<u8> },
    /// Read a sheet of the workbook that comes with this message, by default the first visible one.
    ReadSheet { number: u32, sheet: Option<String> },
    /// Draw a QR code.
    Qr { text: String },
    /// Link the volunteer's key to the account with this secret, or to none.
    LinkDevice(Option<AccountSecret>),
}

/// Message from a submitter worker to its page.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FromSubmitter {
    /// The worker is ready. Earlier messages to it are lost.
    Ready,
    /// The key; `None` when there is none yet.
    Key(Option<KeyFacts>),
    /// The key file to save.
    KeyFile { text: String },
    /// Whether the key may post here. Without a key: whether any key may.
    Posting(PostingRight),
    /// The input files are replaced by these, which were converted from this encoding.
    Converted {
        encoding: String,
        files: Vec<FileFacts>,
    },
    /// A small picture comes with this message, unless the program cannot draw one.
    PicturePreview,
    /// The converted rows come with this message, unless the result is no table.
    Spreadsheet(TableExport),
    /// The published programs.
    Programs(Vec<ProgramLine>),
    /// The program that is used from now on.
    Program(Box<ProgramFacts>),
    /// The draft of this tab, with its input files and its common file.
    Draft {
        id: DraftId,
        draft: Box<Draft>,
        files: Vec<FileFacts>,
        common: Option<FileFacts>,
        notice: Option<DraftNotice>,
    },
    /// This tab has no draft. One that the user begins gets this id.
    NoDraft { id: DraftId },
    /// Progress of cutting the input.
    Preparing {
        /// Number of the request.
        number: u32,
        /// Bytes read so far.
        done_bytes: u64,
        /// Bytes of the input.
        total_bytes: u64,
    },
    /// The draft can be submitted. Comes again when its tasks are sized.
    Prepared {
        /// Number of the request.
        number: u32,
        /// The tasks of the draft.
        split: Box<SplitFacts>,
    },
    /// The draft cannot be submitted.
    NotPrepared {
        /// Number of the request.
        number: u32,
        error: PageError,
    },
    /// The trial run has ended. Its output, or a description of its crash, comes with this message.
    Tried {
        number: u32,
        report: Result<Box<TryReport>, PageError>,
    },
    /// Progress of a submission.
    Submitting {
        /// Bytes that are uploaded or were already there.
        done_bytes: u64,
        /// Bytes in all.
        total_bytes: u64,
    },
    /// The job is recorded, and all of its input is uploaded.
    Submitted { job_id: JobId },
    /// From this message on, everything about the open job is about the one that the page has
    /// opened with this number. Earlier messages may be about the job before.
    Opened { number: u32 },
    /// Progress of an upload that was interrupted and goes on with the open job.
    Uploading {
        /// Bytes that are uploaded or were already there.
        done_bytes: u64,
        /// Bytes in all.
        total_bytes: u64,
    },
    /// Jobs of the key, newest first.
    Jobs {
        jobs: Vec<JobView>,
        /// Whether there are more jobs than these.
        truncated: bool,
    },
    /// Update on the open job. The result comes with the first message that says it is ready.
    Job(Box<JobUpdate>),
    /// How far the open job is, as the coordinator tells everybody who may know. Unverified. It is
    /// all that comes if only the progress may be seen.
    Progress(Box<JobProgress>),
    /// The open job belongs to another key, and only its progress may be seen.
    OnlyProgress,
    /// A verified output of the open job, which comes with this message as a `Blob`. Only pictures
    /// are sent in parts.
    Part { task: u32 },
    /// Rows of the result.
    Rows(Box<RowsPage>),
    /// Output files of the open job. An array with a `Blob` for each comes with this message.
    OutputFiles(FilesPage),
    /// How far the deletion of the open job is.
    Deleting(JobDeletion),
    /// Progress of making the zip: the number of files in it.
    Zipping { done: u32 },
    /// The zip of the open job's output files comes with this message.
    Zip,
    /// The coordinator has recorded what everybody may see of the open job.
    ListingRecorded,
    /// The link of the open job, if it has one.
    Link(JobLink),
    Tasks {
        tasks: Vec<TaskView>,
        /// Input and parameters of each of these tasks. They come with its output, so they are
        /// empty until a job with files has its result, and for a task that failed.
        labels: Vec<String>,
        /// Token of the next page; empty on the last page.
        next_page_token: String,
    },
    /// One task of the open job.
    Task {
        view: Box<TaskView>,
        /// What its guests wrote, unverified.
        log: Option<TaskLog>,
    },
    /// The answer to [`ToSubmitter::Recheck`]. An update with the news has come before it.
    Rechecked {
        number: u32,
        /// Whether the result is the same, and its verdict no worse.
        still_holds: bool,
    },
    /// A copy of the open job is the draft of this tab.
    Duplicated,
    /// The answer to [`ToSubmitter::Reuse`].
    Reuse(Box<ReuseAnswer>),
    /// Asks whether a head of the ledger continues the ledger that this browser has pinned.
    Head {
        /// Repeated in the answer.
        number: u32,
        /// The checkpoint with its signatures; `None` for the newest one of the server.
        certificate: Option<String>,
    },
    /// The proof bundle of the open job. It was verified here and comes with this message.
    Proof {
        /// Text of the policy with which the bundle begins. This policy is enough to check the
        /// bundle.
        policy: String,
    },
    /// Result of checking a bundle.
    Bundle {
        /// Number of the request.
        number: u32,
        check: BundleCheck,
    },
    /// Answer to a question about the ledger.
    Ledger {
        /// Number of the question.
        number: u32,
        answer: Box<Answer>,
    },
    /// Progress of verifying the whole ledger.
    Whole(Box<VerificationProgress>),
    /// Answer to a request about shared data.
    Source(SourceUpdate),
    /// Answer to a request about standing jobs.
    StandingJob(StandingJobEvent),
    /// The [`SumAnswer`](super::sum::SumAnswer) or the error for the request with this number.
    Sum { number: u32, answer: Vec<u8> },
    /// The answer or the error for the [`PolicyRequest`] with this number.
    Policy { number: u32, answer: Vec<u8> },
    /// The answer or the error for the [`ProjectRequest`] with this number.
    Project { number: u32, answer: Vec<u8> },
    /// The [`SheetAnswer`] for the request with this number, encoded again like that of a sum.
    Sheet { number: u32, answer: Vec<u8> },
    /// The QR code of a text.
    Qr {
        text: String,
        /// Side of the SVG's `viewBox`, which begins at 0.
        side: u32,
        /// SVG path of the dark modules. The quiet zone around them is part of the side.
        path: String,
    },
    /// The volunteer's key, in answer to [`ToSubmitter::LinkDevice`].
    DeviceLinked(Result<NodeKey, PageError>),
    /// A request has failed.
    Failed { what: RequestKind, error: PageError },
}

/// Request about the project with this name, which the submitter's key must sign.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProjectRequest {
    /// Answered with `()`. Creates a key if there is none.
    Change(String, ChangeProject),
    /// Answered with a [`ProjectRisk`](shared::api::nodes::ProjectRisk).
    Risk(String),
}

/// Kind of request that a page makes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RequestKind {
    /// The worker itself.
    Worker,
    /// An operation on the key.
    Key,
    /// The question whether the key may post.
    Posting,
    /// The list of programs.
    Programs,
    /// A published program, or an uploaded module.
    Program,
    /// A run of the first task.
    Try,
    /// A submission.
    Submit,
    /// A job that is opened or followed.
    Job,
    /// Rows of a result.
    Rows,
    /// The list of output files.
    OutputFiles,
    /// The deletion of a job.
    DeleteJob,
    /// The zip of output files.
    Zip,
    /// The spreadsheet of a result.
    Spreadsheet,
    /// A conversion of the input.
    Convert,
    /// A small picture of a draft.
    PicturePreview,
    /// The content of a source.
    Content,
    /// What everybody may see of a job.
    Listing,
    /// The link of a job.
    Link,
    /// A QR code.
    Qr,
    /// The list of jobs.
    Jobs,
    /// The tasks of a job.
    Tasks,
    /// A cancel.
    Cancel,
    /// A change of priority.
    Priority,
    /// A copy of a job.
    Duplicate,
    /// Failed tasks that run again.
    Rerun,
    /// The proof bundle of a job.
    Proof,
    /// A question about the ledger.
    Ledger,
    /// A permission to read shared data.
    Source,
    /// A publication of data.
    Publish,
    /// The chain around a source.
    Chain,
    /// A version that is reduced.
    Reduce,
    /// The list of standing jobs.
    StandingJobs,
    /// A standing job that is begun, renewed or ended.
    StandingJob,
}

/// The submitter's key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyFacts {
    /// The public key.
    pub key: SubmitterKey,
    /// How the browser stores it.
    pub storage: KeyStorage,
    /// Whether its key file can still be saved, because it never was.
    pub can_save: bool,
    /// Whether its key file was given out.
    pub is_saved: bool,
    /// Earlier keys that this browser still stores, newest first.
    pub earlier: Vec<SubmitterKey>,
}
