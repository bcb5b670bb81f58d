//! The enums that the database stores as numbers. Released databases have these numbers, so a
//! variant keeps its own for ever.

use super::{BlobRole, EntryKind, Result, ReviewState, StoreError};
use server::query::Columns as _;
use server::sql_names::Name;
use shared::api::doubts::Obstacle;
use shared::job::Shown;
use shared::ledger::entry::done::DoneReason;
use shared::vote::outcome::Status;
use sqlx::any::AnyRow;

/// `decisions.kind`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DecisionKind {
    Cert = 0,
    Fail = 1,
}

/// `ledger_blocks.state`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum BlockState {
    /// It waits for its storage quorum.
    Cut = 0,
    Stored = 1,
}

/// `source_versions.state`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum VersionState {
    /// Some of its chunks are not uploaded yet.
    Waiting = 0,
    /// It is in the ledger's queue.
    Queued = 1,
    Stored = 2,
}

/// `uploads.finished`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum UploadState {
    Unfinished = 0,
    Finished = 1,
    /// Its bytes are to be deleted.
    Retired = 2,
}

/// `blob_owners.referenced`: what the owner uses an upload for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reference {
    None = 0,
    /// A job or a standing job.
    Job = 1,
    /// A version of a source that is not published yet.
    Source = 2,
}

/// `results.problem`: why no job can take a result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ResultProblem {
    /// The task has no good answer.
    Failed = 1,
    Void = 2,
    OutputDeleted = 3,
}

/// `reports.state`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReportStage {
    Waiting = 0,
    Counted = 1,
    Refused = 2,
}

/// `jobs.paused`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Pause {
    None = 0,
    BySubmitter = 1,
    ByAdmin = 2,
}

/// `team_members.ranked`: where a member's name is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Ranking {
    None = 0,
    InTeam = 1,
    Public = 2,
}

/// An enum that can be read from a column.
pub(super) trait Numbered: Sized {
    fn from_column(number: i64) -> Option<Self>;
}

/// Makes variants readable from columns, and gives them and some lists of them names for SQL.
macro_rules! numbered {
    ($($enum:ident { $($variant:ident),+ $(; $list:ident)? })+) => {
        $(impl Numbered for $enum {
            fn from_column(number: i64) -> Option<Self> {
                [$(Self::$variant),+].into_iter().find(|variant| *variant as i64 == number)
            }
        })+

        pub(super) const NAMES: &[Name] = server::sql_names!($($enum { $($variant),+ $(; $list)? })+);
    };
}

numbered! {
    BlobRole { Input, Common, Leaves, Output, OfSource; UPLOADED }
    BlockState { Cut, Stored }
    DecisionKind { Cert, Fail }
    DoneReason { Complete, Cancelled, Expired, Stopped }
    EntryKind {
        Job, Cert, Fail, Done, Prog, Withdraw, Ban, Evidence, Policy, Void, Source, Grant, Reuse,
        StandingJob, StandingJobDone, Study, Question, Total
    }
    Obstacle { InputsDeleted, GrantRevoked, ProgramWithdrawn, JobStopped, Held }
    Pause { None, BySubmitter, ByAdmin }
    Ranking { None, InTeam, Public }
    Reference { None, Job, Source }
    ReportStage { Waiting, Counted, Refused }
    ResultProblem { Failed, Void, OutputDeleted }
    ReviewState {
        Settled, Comparing, BeyondReferee, BeyondVolunteers, Disputed, LacksVotes, InRound,
        Disproved; IN_DOUBT
    }
    Shown { Nothing, Progress, Picture, Result }
    Status { Ok, Exit, Trap, OutOfFuel, OutputTooLarge, OutOfMemory }
    UploadState { Unfinished, Finished, Retired }
    VersionState { Waiting, Queued, Stored }
}

pub(super) fn variant<T: Numbered>(row: &AnyRow, column: &'static str) -> Result<T> {
    variant_or_null(row, column)?.ok_or(StoreError::Corrupt(column))
}

pub(super) fn variant_or_null<T: Numbered>(
    row: &AnyRow,
    column: &'static str,
) -> Result<Option<T>> {
    let number = row.signed_or_null(column)?;
    number
        .map(|number| T::from_column(number).ok_or(StoreError::Corrupt(column)))
        .transpose()
}
