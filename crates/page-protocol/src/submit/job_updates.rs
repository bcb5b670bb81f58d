//! State of the open job: what the coordinator reports, and what this browser has verified.

use super::{Checked, Fault, OnLedger, PageError, Recomputed, Repair};
use serde::{Deserialize, Serialize};
use shared::api::jobs::{EarlierResult, JobState, JobView, JobWarnings, TaskCounts};
use shared::api::public::FailureGroup;
use shared::api::status::ServerLimits;
use shared::api::verdict::Verdict;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{Digest, JobId, UnixMs};
use shared::job::results::NoOutput;
use shared::job::{Limits, Listing, PolicyProgram};
use shared::program::notes::{ChartNotes, ColumnNames, column_names};
use shared::program::picture::PictureShape;
use std::collections::{BTreeMap, BTreeSet};
use submitter_core::equal_runs::EqualRuns;
use submitter_core::failure_counts::FailureCounts;

/// With which rights this browser reads the open job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JobReader {
    /// Its submitter, who may do everything.
    Owner,
    /// Somebody who has its link.
    Link,
    /// Anybody, because its submitter shows the result.
    Anyone,
}

/// Update on the open job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobUpdate {
    /// The coordinator's last report. Only the signed job in it is verified, and `policy` is taken
    /// from there.
    pub view: JobView,
    pub reader: JobReader,
    /// Whether this reader gets everything that the tasks read.
    pub may_read_inputs: bool,
    /// What its submitter shows to everybody, as signed. `None` if that was never said, or if the
    /// operator has hidden it.
    pub listing: Option<Listing>,
    /// The policy programs that chose volunteers for the job or for its reruns, as signed.
    pub policy_programs: BTreeSet<PolicyProgram>,
    /// The shared data that the tasks read, as `NAME@VERSION`.
    pub source: Option<String>,
    /// When the report arrived, by this machine's clock.
    pub at_ms: UnixMs,
    /// Why there is no newer report, and when the next try is.
    pub stale: Option<(PageError, UnixMs)>,
    /// Media type of the result, from the program's manifest.
    pub media_type: String,
    /// Title of the program by language, from its notes.
    pub program_titles: BTreeMap<String, String>,
    /// Names of the result's columns, from the program's notes.
    pub columns: ColumnNames,
    /// Whether the first line of a tab-separated result names its columns.
    pub has_header: bool,
    /// Columns of the result that make a chart.
    pub chart: Option<ChartNotes>,
    /// The picture that the outputs are tiles of, if they are.
    pub picture: Option<PictureShape>,
    /// Exit codes that count as success.
    pub success: SuccessCodes,
    /// Results that this browser has verified.
    pub checked: Checked,
    /// How many of these results are on the ledger. Only they count as verified.
    pub ledger: OnLedger,
    /// The verdict on these results, with what this browser has computed itself.
    pub verdict: Verdict,
    pub repair: Repair,
    /// Why computing tasks in this browser has failed, until the user tries again.
    pub computing_error: Option<PageError>,
    /// `None` until the sample has ended.
    pub recomputed: Option<Recomputed>,
    /// State of the result.
    pub result: ResultState,
    /// The link from a job that gets the result as its input. `None` until all checks have ended.
    pub as_input: Option<EarlierResult>,
    /// Number of files in the zip of the outputs; 0 while there is none.
    pub output_files: usize,
    /// Whether tasks wrote some of them. The others hold what the tasks printed.
    pub has_written_files: bool,
    /// Runs of a sweep that should differ and do not. Known once the result is ready.
    pub equal_runs: Option<EqualRuns>,
    /// Why tasks have no output, as verified here. Tasks that ran again are included.
    pub lacking: FailureCounts,
    /// The coordinator's limits.
    pub offered: ServerLimits,
    /// Jobs that run tasks of this one again, oldest first.
    pub subsets: Vec<SubsetUpdate>,
    /// Jobs that run its tasks without an output with another program, oldest first. Only its
    /// submitter gets these.
    pub corrections: Vec<CorrectionUpdate>,
    /// What its guests wrote to stderr, unverified. Empty until the job has ended.
    pub warnings: JobWarnings,
    /// Why tasks failed, as the coordinator says. Only its submitter gets this.
    pub failures: Vec<FailureGroup>,
    /// The beginning of a task's output, to show its submitter what readers get. Empty for others.
    pub first_output: Vec<u8>,
    /// The beginning of the function that the job runs, for those who may read it.
    pub function: Option<String>,
}

/// A correction of the open job, as this browser has read it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CorrectionUpdate {
    pub job_id: JobId,
    /// Its program as `name@version`.
    pub program: String,
    /// Number of outputs that it adds to the result.
    pub tasks: u32,
    /// Whether it still runs, or is still being checked.
    pub is_pending: bool,
    pub verdict: Verdict,
}

impl JobUpdate {
    /// Names of the result's columns, in this language if there are some. Empty if there are none.
    pub fn columns_in(&self, language: &str) -> &[String] {
        column_names(&self.columns, language)
    }

    /// Decided tasks without an output, as verified here.
    pub const fn without_output(&self) -> u32 {
        self.checked.not_good.saturating_add(self.checked.failed)
    }

    /// Whether this browser has verified every task, with or without an output.
    pub const fn is_checked(&self) -> bool {
        let checked = self.without_output().saturating_add(self.checked.good);
        checked >= self.view.task_count
    }

    /// Number of tasks in each state. The coordinator counts every exit code but 0 as a failure.
    /// Once all tasks are verified here, those with a success code count as stored.
    pub fn tasks(&self) -> TaskCounts {
        if self.is_checked() && self.subsets.is_empty() {
            with_answers(self.view.tasks, self.without_output())
        } else {
            self.view.tasks
        }
    }
}

/// Counts the tasks with a success code as stored, not as failed.
fn with_answers(counts: TaskCounts, without_output: u32) -> TaskCounts {
    let answers = counts.failed.saturating_sub(without_output);
    TaskCounts {
        stored: counts.stored.saturating_add(answers),
        failed: counts.failed - answers,
        ..counts
    }
}

/// A job that runs tasks of the open job again, as the coordinator reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubsetUpdate {
    pub job_id: JobId,
    pub state: JobState,
    /// Tasks with a good answer that is stored.
    pub accepted: u32,
    pub task_count: u32,
    pub limits: Limits,
}

/// How far the deletion of a job is, as the coordinator reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobDeletion {
    pub job_id: JobId,
    /// Whether every server has deleted the data.
    pub is_done: bool,
    /// Whether some of the data stays, because something else needs it.
    pub is_partly_kept: bool,
}

/// State of the result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ResultState {
    /// Some tasks are still open. It also stays like this if the reduce stage needs a common file
    /// that this reader may not have.
    Waiting,
    /// All results are in, and this browser is still recomputing its sample.
    Recomputing { done: u32, count: u32 },
    /// The last reduction is running.
    Folding,
    /// This browser runs the tasks itself.
    Computing {
        /// Tasks that have a sound result.
        done: u32,
    },
    /// The result is known to be wrong, and is made only on request.
    Withheld,
    /// The result is ready. Its bytes came with the first message that said so.
    Ready {
        /// Length in bytes.
        bytes: u64,
        sha256: Digest,
        /// Tasks that are missing in it.
        missing: u32,
        /// Whether its lines are rows of a table.
        is_table: bool,
    },
    /// The job has ended, and some tasks have no output.
    Incomplete {
        /// Number of these tasks.
        missing: u32,
        /// The first of them.
        first: u32,
        why: NoOutput,
    },
    /// The result belongs to the result of another job.
    PartOf {
        /// The job whose tasks this one runs again.
        parent: JobId,
    },
    /// The reduce stage failed, or something else went wrong in this browser.
    Failed(PageError),
    /// Data from the coordinator breaks a rule. Nothing about this job can be trusted.
    Broken(Fault),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_task_without_output_counts_once_and_an_answer_is_no_failure() {
        let counts = TaskCounts {
            stored: 1,
            failed: 2,
            ..TaskCounts::default()
        };
        for (without_output, expected) in [(2, (1, 2)), (1, (2, 1)), (0, (3, 0))] {
            let counts = with_answers(counts, without_output);
            assert_eq!((counts.stored, counts.failed), expected);
        }
    }
}
