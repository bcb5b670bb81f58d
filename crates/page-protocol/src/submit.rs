//! What pages and their submitter worker know of a job, from its draft to its verified result.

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
mod unused;

pub use chart::{Chart, ChartChoice, ChartKind};
pub use command::command_line;
pub use draft::{
    ArgFacts, ArgKindFacts, DEFAULT_POLICY, Draft, DraftId, DraftNotice, InputDraft, LimitsDraft,
    ListingDraft, POOL_POLICY, PUBLISHED_POLICY, PreviewTask, ProgramChoice, ProgramFacts,
    ProgramLine, RANGE, SCRIPT_POLICY, SplitFacts, TEXT_FILE, TaskEstimate, TaskSizing,
    UploadFacts, top_name,
};
pub use job_updates::{
    CorrectionUpdate, JobDeletion, JobReader, JobUpdate, ResultState, SubsetUpdate,
};
pub use ledger::{BundleCheck, BundleFacts, Fault, HeadCheck, OnLedger};
pub use output_files::{FILES_PER_PAGE, FilePreview, FilesPage, ListedFile};
pub use policy::{CheckedPolicy, PolicyFacts, PolicyLine, PolicySource};
pub use repair::{Recomputed, Repair};
pub use reuse::TaskRun;
pub use sheet::SheetAnswer;
pub use source::{Beginning, Consent, Permission, SourceRights, VersionDraft};
pub use standing_job::{OutputsDraft, StandingJobBounds, StandingJobDraft};
pub use submitter_core::cause::Cause;
pub use submitter_core::compiling::NotCompiled;
pub use submitter_core::page_error::{ErrorCode, PageError};
pub use submitter_core::reports::{
    Checked, DissentLine, FileFacts, FunctionReport, InputList, LikelyFault,
};
pub use table::{ColumnKind, ResultTable, RowsPage, RowsQuery, TableExport};
pub use tool_command::{ShellError, ToolCommand, tool_name};
pub use trial::{ErrorPlace, Findings, TryReport, function_file};
pub use unused::UnusedEntries;

use super::volunteer::KeyStorage;
use serde::{Deserialize, Serialize};
use shared::ids::SubmitterKey;

/// Largest result whose rows can be asked for, bytes. The worker reads it into its memory.
pub const MAX_TABLE_BYTES: u64 = 32 << 20;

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
    /// Whether the server has said that an admin has revoked it as stolen.
    pub is_stolen: bool,
}
