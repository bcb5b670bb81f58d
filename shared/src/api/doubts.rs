//! Results in doubt (TRUST.md): `jobs/{id}/doubts` and `jobs/{id}/appeals`.

use super::verdict::Verdict;
use crate::ids::{NodeKey, SeatNonce, Signature};
use crate::vote::cert::SeatVote;
use crate::vote::outcome::Outcome;
use serde::{Deserialize, Serialize};

/// Maximum number of tasks in one appeal.
pub const MAX_APPEAL_TASKS: usize = 4096;
/// How many of them go to the referee. A few are enough, because all results of a volunteer are
/// checked once the referee has contradicted one.
pub const MAX_REFEREED_TASKS: usize = 16;

/// How many results of one job are in doubt, including those that it has reused.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default)]
pub struct Doubts {
    /// Results that are contradicted, or have no majority without caught or refuted volunteers.
    pub results: u32,
    /// Those of them that only such volunteers have signed.
    pub only_liars: u32,
    /// Those of them that a vote, another certificate or the job's owner contradicts.
    pub contradicted: u32,
    /// Those of them that the job's owner has appealed against, or that equal a void result, until
    /// the referee upholds them.
    pub disproved: u32,
    /// Those of the disproved ones whose outcome the referee had declared void before.
    pub repeated: u32,
    /// A liar was just caught, and the search for its votes is not finished. The numbers may be
    /// too low.
    pub counting: bool,
    /// The tasks are being checked again, because several liars were caught in the job.
    pub round: bool,
    /// Why none of the results in doubt is being repaired.
    pub obstacle: Option<Obstacle>,
}

impl Doubts {
    /// Whether waiting can change the results or what is known about them.
    pub const fn is_repairing(&self) -> bool {
        self.counting || ((self.results > 0 || self.round) && self.obstacle.is_none())
    }
}

/// Why results in doubt are not being repaired.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Obstacle {
    /// The inputs of the job that computed them are deleted or lost.
    InputsDeleted,
    /// The submitter may no longer read the job's source.
    GrantRevoked,
    /// The program or the selection policy is withdrawn.
    ProgramWithdrawn,
    /// The job that computed them was stopped by an admin.
    JobStopped,
    /// They are void, and their job was cancelled, has expired or has reached its limit on
    /// failures. Only a verdict has this reason.
    JobEnded,
    /// They are contradicted, and the server has no referee.
    RefereeOff,
    /// They are contradicted, and the referee could not settle that.
    RefereeUnable,
    /// The owner has appealed against more tasks than the referee takes in an hour.
    AppealLimit,
    /// Volunteers have tried, but could not run the tasks.
    VolunteersUnable,
    /// No other volunteer that may take the job is connected. Temporary.
    NoVolunteers,
    /// The job is paused, its key is over a quota, or the disk is nearly full. Temporary.
    Held,
    /// A reason that this version does not know.
    #[serde(other)]
    Other,
}

impl Obstacle {
    /// The obstacle of several repairs together, each of which has one or is under way. The most
    /// hopeful counts, because it is worth waiting while any of them can still go on.
    pub fn of_repairs(repairs: impl IntoIterator<Item = Option<Self>>) -> Option<Self> {
        let is_final = |obstacle: Self| !obstacle.is_temporary();
        let most_hopeful = repairs.into_iter().min_by_key(|one| one.map(is_final));
        most_hopeful.flatten()
    }

    /// Whether the repair is only delayed, as a running job would be.
    pub const fn is_temporary(self) -> bool {
        matches!(self, Self::NoVolunteers | Self::Held)
    }

    /// Text for people.
    pub const fn words(self) -> &'static str {
        match self {
            Self::InputsDeleted => "the inputs are no longer stored",
            Self::GrantRevoked => "the submitter may no longer read the source",
            Self::ProgramWithdrawn => "the program or the selection policy is withdrawn",
            Self::JobStopped => "the job that computed them was stopped by an admin",
            Self::JobEnded => "the job has ended",
            Self::RefereeOff => "the server's referee is off",
            Self::RefereeUnable => "the referee could not settle the dispute",
            Self::AppealLimit => "the key has used up its appeals to the referee for this hour",
            Self::VolunteersUnable => "other volunteers could not run the tasks",
            Self::NoVolunteers => "no other volunteer that may take the job is connected",
            Self::Held => "the job is held back by a pause, a quota or a full disk",
            Self::Other => "the server gives a reason that this version does not know",
        }
    }
}

/// A page of `GET jobs/{id}/doubts`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct DoubtsPage {
    /// The summary for the whole job. Only the last page has it, and only if there is something to
    /// report.
    pub doubts: Option<Doubts>,
    /// The server's verdict on the job and its reruns. Only the last page has it.
    #[serde(default)]
    pub verdict: Option<Verdict>,
    /// Volunteers who have signed a disproved result of this job, of one of its reruns, or of a job
    /// whose results it has reused. A result that has no majority without them is in doubt. Only
    /// the last page has them.
    #[serde(default)]
    pub suspects: Vec<NodeKey>,
    /// Tasks in ascending order. A page may be empty although more follow.
    pub items: Vec<TaskReview>,
    /// Pass this as `page_token` to get the next page. Empty on the last page.
    #[serde(default)]
    pub next_page_token: String,
}

/// What has become known about a task since it was first decided.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaskReview {
    /// Index of the task in this job.
    pub task: u32,
    /// The outcome that counts now, if any. A certificate with another outcome is void.
    pub outcome: Option<Outcome>,
    /// Keys whose votes for the outcome do not count: caught liars, and keys that the referee has
    /// contradicted in a job of the same owner.
    pub caught: Vec<NodeKey>,
    /// Whether the outcome is contradicted, and the referee has not confirmed it.
    pub disputed: bool,
    /// Whether the job's owner contradicts the outcome, or the referee has declared it void before.
    #[serde(default)]
    pub disproved: bool,
    /// Whether the referee has run the task since it was last disproved, and has computed `outcome`.
    #[serde(default)]
    pub upheld: bool,
    /// Further votes for the outcome, without those of caught liars. They name the job and task of
    /// the certificate, which are those of an earlier job if the result is reused.
    pub checks: Vec<CheckVote>,
}

/// A vote from a check: the fields of LEDGER.md's Vote that the certificate does not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CheckVote {
    /// The node that voted.
    pub node_key: NodeKey,
    /// The attempt of its assignment.
    pub attempt: u16,
    /// The seat of its assignment. Other votes may have the same number.
    pub seat: u8,
    /// The nonce of its assignment.
    pub nonce: SeatNonce,
    /// The node's signature over the Vote.
    pub signature: Signature,
}

impl From<SeatVote> for CheckVote {
    fn from(vote: SeatVote) -> Self {
        Self {
            node_key: vote.node_key,
            attempt: vote.attempt,
            seat: vote.seat,
            nonce: vote.nonce,
            signature: vote.signature,
        }
    }
}

impl From<CheckVote> for SeatVote {
    fn from(vote: CheckVote) -> Self {
        Self {
            node_key: vote.node_key,
            attempt: vote.attempt,
            seat: vote.seat,
            nonce: vote.nonce,
            signature: vote.signature,
        }
    }
}

/// Report of tasks whose results the job's owner could not reproduce.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Appeal {
    /// Indexes of 1 to 4,096 tasks.
    #[cfg_attr(feature = "openapi", schema(min_items = 1, max_items = 4096))]
    pub tasks: Vec<u32>,
    /// For each task, the `index` of the result that was compared. A task that has another result
    /// by now is skipped. If absent, the present results are meant.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub indexes: Vec<u64>,
}
