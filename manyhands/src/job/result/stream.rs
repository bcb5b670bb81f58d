//! `job results --stream`: prints a line of JSON for each task, as soon as the task is verified.

use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{BadResults, usage};
use crate::job::doubt;
use crate::job::failures::agreed_log;
use crate::print::{line, plain_lines};
use anyhow::Result;
use serde::Serialize;
use shared::api::bytes64;
use shared::guest::files::TaskLabel;
use shared::job::Input;
use shared::submitter::backing::Backing;
use shared::submitter::folding::joining::Joining;
use shared::submitter::job_results::{NoOutput, TaskFate};
use shared::submitter::output_tree::StoredOutput;
use shared::submitter::raising::{LimitKind, Overrun, options, raise};
use shared::submitter::verified_job::VerifiedJob;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
use submitter::connection::ApiClient;
use submitter::doubts::Review;
use submitter::guest_reducer::SpooledCollection;
use submitter::spool::{Piece, Spool};

/// Each fetch reads again from the first open task on. So the next one for only a few results
/// waits this many times as long as the last one took.
pub(super) const PAUSE_FACTOR: u32 = 3;

/// Prints tasks, and remembers them. It outlives a collection that is read again after a Void.
#[derive(Debug)]
pub(in crate::job) struct TaskStream {
    with_input: bool,
    /// The certificate of each task whose output was printed.
    outputs: BTreeMap<u32, Backing>,
    failures: BTreeSet<u32>,
    due_at: Instant,
}

/// docs/jobs.md describes the fields.
#[derive(Debug, Serialize)]
struct TaskLine {
    task: u32,
    task_count: u32,
    state: TaskState,
    name: Option<String>,
    parameters: BTreeMap<String, String>,
    stdout: Option<Content>,
    files: BTreeMap<String, Content>,
    error: Option<String>,
    log: Option<String>,
    input: Option<Content>,
    limit: Option<PassedLimit>,
}

#[derive(Debug, Serialize)]
struct PassedLimit {
    name: &'static str,
    task: u32,
    suggested: BTreeMap<&'static str, String>,
}

#[derive(Debug, Clone, Copy, Serialize)]
#[serde(rename_all = "lowercase")]
enum TaskState {
    Ok,
    Failed,
    Undecided,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "lowercase")]
enum Content {
    Text(String),
    Base64(#[serde(serialize_with = "bytes64::serialize")] Vec<u8>),
}

impl TaskStream {
    pub(in crate::job) fn new(with_input: bool) -> Self {
        Self {
            with_input,
            outputs: BTreeMap::new(),
            failures: BTreeSet::new(),
            due_at: Instant::now(),
        }
    }

    pub(in crate::job) fn check_key(&self, client: &ApiClient, job: &VerifiedJob) -> Result<()> {
        // Callers rely on the inputs being their own.
        if self.with_input && client.submitter_key() != Some(job.job().submitter_key) {
            return Err(usage(
                "--with-input needs the key that submitted the job: give it with --key FILE",
            ));
        }
        Ok(())
    }

    /// Whether a single new result is worth a fetch.
    pub(super) fn is_due(&self) -> bool {
        Instant::now() >= self.due_at
    }

    /// Notes that fetching and verifying took so long.
    pub(super) fn pause_after(&mut self, took: Duration) {
        self.due_at = Instant::now() + took.saturating_mul(PAUSE_FACTOR);
    }

    /// Prints the decided tasks that are new and not `withheld`. The caller must have found them on
    /// the ledger, unless there is no `session`. The last call also prints the undecided tasks.
    pub(super) async fn print(
        &mut self,
        collection: &mut SpooledCollection,
        (session, console): (Option<&Session>, &Console),
        withheld: &BTreeSet<u32>,
        is_last: bool,
    ) -> Result<()> {
        let job = Arc::clone(collection.job());
        let show = |text: &str| console.bars().suspend(|| line(text));
        let mut missing = without_output(collection.tasks());
        missing.retain(|(task, _)| !withheld.contains(task));
        for output in collection.outputs() {
            let task = output.task;
            if self.outputs.contains_key(&task) || withheld.contains(&task) {
                continue;
            }
            let mut described = TaskLine::of_output(&job, output, collection.host())?;
            if let Some(session) = session.filter(|_| self.with_input) {
                described.add_input(&session.client, &job).await?;
            }
            show(&serde_json::to_string(&described)?)?;
            let result = collection.result_of(task);
            self.outputs
                .extend(result.map(|result| (task, result.backing.clone())));
        }
        let worst = collection.overruns().worst();
        for (task, why) in missing {
            let has_failed = why != NoOutput::Undecided;
            let is_wanted = if has_failed {
                self.failures.insert(task)
            } else {
                is_last
            };
            if is_wanted {
                let mut described = self
                    .describe_missing(collection, task, why, session)
                    .await?;
                let kind = collection
                    .tasks()
                    .get(task as usize)
                    .and_then(LimitKind::passed_by);
                let overrun = worst.iter().find(|one| Some(one.kind) == kind);
                described.limit = overrun.map(|one| PassedLimit::of(one, &job, session));
                show(&serde_json::to_string(&described)?)?;
            }
        }
        Ok(())
    }

    /// Fails if an output that was printed no longer counts.
    pub(super) fn check_printed(
        &self,
        collection: &SpooledCollection,
        review: &Review,
    ) -> Result<()> {
        let revoked = self.outputs.iter().filter_map(|(task, printed)| {
            let now = collection
                .result_of(*task)
                .map(|result| result.backing.outcome);
            let stands = now.is_some_and(|now| {
                collection.success().accept(&now)
                    && now.output_sha256 == printed.outcome.output_sha256
            });
            (!stands || review.replaced.contains(task)).then_some(*task)
        });
        let revoked: Vec<u32> = revoked.collect();
        if revoked.is_empty() {
            return Ok(());
        }
        let printed: Vec<_> = self
            .outputs
            .iter()
            .map(|(task, backing)| (*task, backing))
            .collect();
        let mut tasks = doubt::affected(&printed, &revoked);
        tasks.extend(
            review
                .in_doubt
                .iter()
                .filter(|task| self.outputs.contains_key(*task)),
        );
        tasks.sort_unstable();
        tasks.dedup();
        let message = format!(
            "the result of task {} was revoked after it had been printed.\nAffected tasks, which depend on the same volunteers or are in doubt: {}\nDiscard them, and read the results again with --wait",
            doubt::listed(&revoked),
            doubt::listed(&tasks),
        );
        Err(BadResults {
            cause: "revoked",
            tasks,
            message,
        }
        .into())
    }

    async fn describe_missing(
        &self,
        collection: &SpooledCollection,
        task: u32,
        why: NoOutput,
        session: Option<&Session>,
    ) -> Result<TaskLine> {
        let job = collection.job();
        let has_failed = why != NoOutput::Undecided;
        let state = if has_failed {
            TaskState::Failed
        } else {
            TaskState::Undecided
        };
        let mut described = TaskLine::new(job, task, state);
        described.error = Some(format!("task {task} {why}"));
        let Some(session) = session.filter(|_| has_failed || self.with_input) else {
            return Ok(described);
        };
        let added = described.add_input(&session.client, job).await;
        // Only the submitter gets inputs. Other readers still learn of the failure.
        if self.with_input {
            added?;
        }
        if has_failed {
            let (run, task) = collection
                .result_of(task)
                .map_or((job, task), |last| (last.job, last.task));
            let log = agreed_log(session, run.id(), task).await;
            described.log = log.map(|log| plain_lines(&log));
        }
        Ok(described)
    }
}

impl TaskLine {
    fn new(job: &VerifiedJob, task: u32, state: TaskState) -> Self {
        Self {
            task,
            task_count: job.job().task_count,
            state,
            name: None,
            parameters: BTreeMap::new(),
            stdout: None,
            files: BTreeMap::new(),
            error: None,
            log: None,
            input: None,
            limit: None,
        }
    }

    fn of_output(job: &VerifiedJob, output: StoredOutput<Piece>, spool: &Spool) -> Result<Self> {
        let read = |piece: Piece| spool.read(Joining::Bytes, &[piece]).map(Content::of);
        let mut described = Self::new(job, output.task, TaskState::Ok);
        described.set_label(output.label);
        described.stdout = Some(read(output.stdout)?);
        for (path, piece) in output.files {
            described.files.insert(path, read(piece)?);
        }
        Ok(described)
    }

    fn set_label(&mut self, label: TaskLabel) {
        self.name = Some(label.name).filter(|name| !name.is_empty());
        self.parameters = label.parameters.into_iter().collect();
    }

    /// Downloads the task's input, which must have the hash that the submitter signed.
    async fn add_input(&mut self, client: &ApiClient, job: &VerifiedJob) -> Result<()> {
        // Volunteers wrote the output's label. With an input, the name must be the one that the
        // submitter signed.
        self.set_label(TaskLabel::default());
        let blob = client.task_input(job, self.task).await?;
        let input = match TaskLabel::split(&blob) {
            Ok((label, data)) if job.job().files && job.job().input == Input::Chunks => {
                self.set_label(label);
                data.to_vec()
            }
            _ => blob.to_vec(),
        };
        self.input = Some(Content::of(input));
        Ok(())
    }
}

impl PassedLimit {
    fn of(worst: &Overrun, job: &VerifiedJob, session: Option<&Session>) -> Self {
        let server = super::offered(session);
        let mut suggested = options(
            job.job().limits,
            raise(worst.limits, &[worst.kind], &server),
        );
        if worst.kind.is_highest(worst.limits, &server) {
            suggested.clear();
        }
        Self {
            name: worst.kind.name(),
            task: worst.task,
            suggested,
        }
    }
}

impl Content {
    fn of(bytes: Vec<u8>) -> Self {
        match String::from_utf8(bytes) {
            Ok(text) => Self::Text(text),
            Err(error) => Self::Base64(error.into_bytes()),
        }
    }
}

fn without_output(tasks: &[TaskFate<Piece>]) -> Vec<(u32, NoOutput)> {
    let missing = tasks.iter().zip(0_u32..).filter_map(|(fate, task)| {
        let why = match fate {
            TaskFate::Ok(_) => return None,
            TaskFate::Open => NoOutput::Undecided,
            TaskFate::NotOk(outcome) => NoOutput::NotOk(*outcome),
            TaskFate::Failed(reason) => NoOutput::Failed(*reason),
        };
        Some((task, why))
    });
    missing.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_that_are_not_utf8_are_printed_as_base64() {
        let json = |bytes: &[u8]| serde_json::to_string(&Content::of(bytes.to_vec())).unwrap();
        assert_eq!(json(b"a\n"), r#"{"text":"a\n"}"#);
        assert_eq!(json(b"\xff"), r#"{"base64":"/w=="}"#);
    }
}
