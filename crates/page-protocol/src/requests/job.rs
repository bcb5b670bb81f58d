//! Requests about jobs. Most are about the open job, which is the one of the newest [`FollowJob`].

use crate::call::{Attachment, ByteProgress, Never, request};
use crate::submit::{
    FilesPage, InputList, JobDeletion, JobUpdate, LimitsDraft, ListingDraft, PageError, RowsPage,
    RowsQuery, TableExport, TaskRun,
};
use serde::{Deserialize, Serialize};
use shared::api::jobs::{JobView, Priority, TaskLog, TaskView};
use shared::api::public::{InputReaders, JobLink, JobProgress, SharedInputs};
use shared::ids::JobId;

/// Lists the newest jobs of the key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListJobs;
request!(ListJobs -> JobList);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobList {
    /// Newest first.
    pub jobs: Vec<JobView>,
    /// Whether there are more jobs than these.
    pub is_truncated: bool,
}

/// Opens a job: follows it, verifies its results and reduces them, until the call is cancelled.
/// The call fails when the job is deleted, or when this browser may no longer see any of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowJob {
    pub id: JobId,
    /// The link with which the page was opened: `mhl_` and 32 hex digits.
    pub link: Option<String>,
}
request!(FollowJob -> Never, progress: JobEvent);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobEvent {
    Update {
        update: Box<JobUpdate>,
        /// Comes only once, with the first update that says that the result is ready.
        result: Option<Attachment>,
    },
    /// How far the job is, as the coordinator tells everybody who may know. Unverified.
    Progress(Box<JobProgress>),
    /// The job belongs to another key, and only its progress may be seen.
    OnlyProgress,
    /// The page must drop all that it has of the job, which was deleted or is no longer shared.
    /// Later events say what may still be seen.
    Withdrawn,
    /// The verified output of a task. Only pictures are sent in parts.
    Part(Attachment),
    /// An upload was interrupted, and goes on now.
    Uploading(ByteProgress),
    /// The job was just posted, but without what everybody should see of it.
    NotListed(PageError),
    /// The coordinator has recorded a [`SetListing`].
    Listed,
    /// The answer to a [`Recheck`], for the page as a whole.
    Rechecked { still_holds: bool },
    /// Why there is no update. After a temporary error, the worker tries again.
    Failed(PageError),
}

/// Tells the worker whether the page is hidden. It asks for updates less often then.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetHidden(pub bool);
request!(SetHidden -> ());

/// Tries to reach the server now, without waiting for the next try.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetryNow;
request!(RetryNow -> ());

/// Reduces the outputs that the job has, although tasks are missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoldPartial;
request!(FoldPartial -> ());

/// Stops the reduce stage.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StopFolding;
request!(StopFolding -> ());

/// Starts or stops computing those tasks in this browser that are missing, in doubt or wrong. These
/// runs cast no vote. They go on when the job is opened again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetComputingHere(pub bool);
request!(SetComputingHere -> ());

/// Shows the result even if it is known to be wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptDoubt;
request!(AcceptDoubt -> ());

/// Stops recomputing the sample, and goes on to the result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SkipSample;
request!(SkipSample -> ());

/// Goes on with a sample that was skipped or has run out of time, for as long as it takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContinueSample;
request!(ContinueSample -> ());

/// Asks the server for news now. The answer is whether the result is the same, and its verdict no
/// worse.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recheck;
request!(Recheck -> bool);

/// Returns rows of the result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetRows(pub RowsQuery);
request!(GetRows -> RowsPage);

/// Converts the rows of the result to a file, unless the result is no table.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportTable {
    pub format: TableExport,
    /// Names of the columns in the user's language, if the program's notes have some.
    pub columns: Vec<String>,
}
request!(ExportTable -> Option<Attachment>);

/// Lists output files, and returns the content of each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListOutputFiles {
    /// Number of the first one.
    pub first: usize,
}
request!(ListOutputFiles -> (FilesPage, Vec<Attachment>));

/// Makes a zip of the output files. The progress is the number of files in it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZipOutputFiles;
request!(ZipOutputFiles -> Attachment, progress: u32);

/// Makes the proof bundle, once all results are found on the ledger.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MakeProof;
request!(MakeProof -> Proof);

/// A proof bundle that this browser has verified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    pub bundle: Attachment,
    /// Text of the policy with which the bundle begins. It is enough to check the bundle.
    pub policy: String,
}

/// Reports a page of the job's tasks at once, and again whenever one of them gets its label.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListTasks {
    /// Only tasks without a good answer.
    pub failed_only: bool,
    /// From the previous page. Empty for the first one.
    pub page_token: String,
}
request!(ListTasks -> Never, progress: TaskPage);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskPage {
    pub tasks: Vec<TaskView>,
    /// Input and parameters of each task. Empty where they are not known yet.
    pub labels: Vec<String>,
    /// Empty on the last page.
    pub next_page_token: String,
}

/// Returns one task, and what its guests wrote, unverified.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetTask(pub u32);
request!(GetTask -> (TaskView, Option<TaskLog>));

/// Runs one task in this browser, to compare it with the voted outcome.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunTask(pub u32);
request!(RunTask -> TaskRun);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct CancelJob;
request!(CancelJob -> ());

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetPriority(pub Priority);
request!(SetPriority -> ());

/// Deletes the job's data on all servers. Cancelling the call ends only the reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeleteJob;
request!(DeleteJob -> (), progress: JobDeletion);

/// Makes a copy of the job the draft of this tab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DuplicateJob;
request!(DuplicateJob -> ());

/// Runs tasks again, as a new job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Rerun {
    /// The failed tasks, with these limits.
    Failed(LimitsDraft),
    /// The tasks whose results are in doubt.
    InDoubt,
}
request!(Rerun -> ());

/// Signs and posts what everybody may see of the job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetListing {
    pub title: String,
    pub listing: ListingDraft,
}
request!(SetListing -> ());

/// Reads or changes the link with which others see the job, and returns it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Link {
    Get,
    /// Creates it unless there is one. Without `days`, it keeps the expiry time that it has, if any.
    Share {
        days: Option<u32>,
    },
    Revoke,
}
request!(Link -> JobLink);

/// Reads or changes who may read the job's inputs. Also returns what they get.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum InputAccess {
    Get,
    /// Without `days`, the access keeps the expiry time that it has, if any.
    Set {
        readers: InputReaders,
        days: Option<u32>,
    },
}
request!(InputAccess -> (InputList, SharedInputs));
