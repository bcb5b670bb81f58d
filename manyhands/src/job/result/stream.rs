//! `job results --stream`: prints a line of JSON for each task, as soon as the task is verified.

use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{BadResults, usage};
use crate::job::failures::agreed_log;
use crate::job::reading::JobReader;
use crate::job::verdict::listed;
use crate::print::{line, plain_lines};
use anyhow::Result;
use serde::Serialize;
use shared::api::bytes64;
use shared::api::feed::Release;
use shared::guest::files::TaskLabel;
use shared::ids::{Digest, NodeKey};
use shared::job::Input;
use shared::job::backing::Backing;
use shared::job::results::{NoOutput, TaskFate};
use shared::job::verified_job::VerifiedJob;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use submitter::connection::ApiClient;
use submitter::guest_reducer::SpooledCollection;
use submitter::reader::Stage;
use submitter::spool::{Piece, Spool};
use submitter_core::folding::joining::Joining;
use submitter_core::output_tree::StoredOutput;
use submitter_core::raising::{LimitKind, Overrun, options, raise};

/// Prints tasks, and remembers them. It outlives a collection that is read again after a Void.
#[derive(Debug)]
pub(in crate::job) struct TaskStream {
    with_input: bool,
    pub(super) release: Release,
    /// The hash of each output that was printed, and its certificate if volunteers computed it.
    outputs: BTreeMap<u32, (Digest, Option<Backing>)>,
    failures: BTreeSet<u32>,
    /// The tasks that were printed before their block, and have not been named as confirmed.
    early: BTreeSet<u32>,
}

/// docs/reference/results.md describes the fields.
#[derive(Debug, Serialize)]
struct TaskLine {
    task: u32,
    task_count: u32,
    state: TaskState,
    computed_here: bool,
    /// Only `false` is printed.
    #[serde(skip_serializing_if = "Option::is_none")]
    on_ledger: Option<bool>,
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
    pub(in crate::job) fn new(with_input: bool, release: Release) -> Self {
        Self {
            with_input,
            release,
            outputs: BTreeMap::new(),
            failures: BTreeSet::new(),
            early: BTreeSet::new(),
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

    /// Prints the decided tasks that are new and that the reader releases, except the failures that
    /// are `not_final`. Once the reader has settled, it also prints the undecided tasks.
    pub(super) async fn print(
        &mut self,
        reader: &mut JobReader,
        (session, console): (Option<&Session>, &Console),
        not_final: &[u32],
    ) -> Result<()> {
        self.check_printed(reader)?;
        let Some(mut withheld) = reader.withheld() else {
            return Ok(());
        };
        withheld.extend(not_final);
        let job = Arc::clone(reader.collection().job());
        let show = |text: &str| console.bars().suspend(|| line(text));
        let unconfirmed: BTreeSet<u32> = reader.unconfirmed().into_iter().collect();
        let confirmed = self
            .early
            .extract_if(.., |task| !unconfirmed.contains(task));
        let confirmed: Vec<u32> = confirmed.collect();
        if !confirmed.is_empty() && session.is_some_and(|session| session.print.is_json()) {
            show(&serde_json::json!({ "confirmed": confirmed }).to_string())?;
        }

        for output in reader.released() {
            let task = output.task;
            if self.outputs.contains_key(&task) {
                continue;
            }
            let mut described = TaskLine::of_output(&job, output, reader.host())?;
            let collection = reader.collection();
            described.computed_here = collection.is_computed_here(task);
            if unconfirmed.contains(&task) {
                described.on_ledger = Some(false);
                self.early.insert(task);
            }
            if let Some(session) = session.filter(|_| self.with_input) {
                described.add_input(&session.client, &job).await?;
            }
            show(&serde_json::to_string(&described)?)?;
            let voted = collection.result_of(task);
            let voted = voted.filter(|_| !described.computed_here);
            let backing = voted.map(|result| result.backing.clone());
            if let Some(outcome) = collection.outcome_of(task) {
                self.outputs.insert(task, (outcome.output_sha256, backing));
            }
        }
        let (collection, is_last) = (reader.collection(), reader.stage() == Stage::Settled);
        let fates = collection.fates();
        let mut missing = without_output(&fates);
        missing.retain(|(task, _)| !withheld.contains(task));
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
                described.computed_here = collection.is_computed_here(task);
                let kind = fates.get(task as usize).and_then(LimitKind::passed_by);
                let overrun = worst.iter().find(|one| Some(one.kind) == kind);
                described.limit = overrun.map(|one| PassedLimit::of(one, &job, session));
                show(&serde_json::to_string(&described)?)?;
            }
        }
        Ok(())
    }

    /// Fails if an output that was printed no longer counts.
    fn check_printed(&self, reader: &JobReader) -> Result<()> {
        let (collection, findings) = (reader.collection(), reader.findings());
        let revoked = self.outputs.iter().filter_map(|(task, (printed, _))| {
            let stands = collection.outcome_of(*task).is_some_and(|now| {
                collection.success().accept(&now) && now.output_sha256 == *printed
            });
            (!stands || findings.void.contains(task)).then_some(*task)
        });
        let revoked: BTreeSet<u32> = revoked.collect();
        if revoked.is_empty() {
            return Ok(());
        }
        let backing = |task: &u32| self.outputs.get(task)?.1.as_ref();
        let signers = revoked.iter().filter_map(backing);
        let suspects: BTreeSet<NodeKey> = signers.flat_map(|one| &one.signers).copied().collect();
        let affected = self.outputs.keys().filter(|task| {
            revoked.contains(task)
                || findings.in_doubt.contains(task)
                || backing(task).is_some_and(|backing| backing.depends_on(&suspects))
        });
        let affected: BTreeSet<u32> = affected.copied().collect();
        let message = format!(
            "the result of task {} was revoked after it had been printed.\nAffected tasks, which depend on the same volunteers or are in doubt: {}\nDiscard them, and read the results again with --wait",
            listed(&revoked),
            listed(&affected),
        );
        Err(BadResults {
            cause: "revoked",
            tasks: affected.into_iter().collect(),
            verdict: None,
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
            computed_here: false,
            on_ledger: None,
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

fn without_output(tasks: &[TaskFate<()>]) -> Vec<(u32, NoOutput)> {
    let missing = tasks.iter().zip(0_u32..).filter_map(|(fate, task)| {
        let why = match fate {
            TaskFate::Ok(()) => return None,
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
