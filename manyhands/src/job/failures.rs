//! Why tasks of a job failed, with the last words of the program. `job failures` prints all of it.

use super::args::JobArgs;
use super::reading::verified_job;
use super::result::has_files;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::own_function::{OwnFunction, with_file_names};
use crate::print::plain;
use crate::read_files::ReadFiles;
use anyhow::Result;
use shared::api::public::FailureGroup;
use shared::guest::files::{JobFiles, TaskLabel};
use shared::ids::JobId;
use shared::job::Input;
use std::sync::Arc;
use submitter::connection::ApiClient;
use submitter::input_files::InputFiles;
use submitter::submission::{PreparedJob, SubmissionInput};
use submitter_core::output_tree::label_text;

/// Groups in a message of another command.
const MESSAGE_GROUPS: usize = 3;
/// Last lines of the program for each of them.
const MESSAGE_LINES: usize = 5;

impl JobArgs {
    pub(super) async fn failures(&self, console: &Console) -> Result<()> {
        let job = self.job.resolve(&self.coordinator, console).await?;
        let session = self.coordinator.connect_as_submitter(console).await?;
        let mut failures = session.client.failures(job).await?;
        if failures.groups.is_empty() && !session.print.is_json() {
            console.say(&format!("No task of job {job} has failed."));
            return Ok(());
        }
        if !session.print.is_json() {
            add_labels(&session.client, job, &mut failures.groups).await;
        }
        session.print.show(&failures, || {
            let groups = failures.groups.iter();
            let groups: Vec<_> = groups.map(|group| describe(group, usize::MAX)).collect();
            groups.join("\n")
        })
    }
}

/// The files of a job. Only the command that has posted it knows their names.
#[derive(Debug, Default)]
pub(super) struct OwnFiles {
    function: Option<OwnFunction>,
    pub(super) input: Option<Arc<InputFiles>>,
    /// Set in a job with files.
    pub(super) read_only: Option<JobFiles>,
    /// Files that results must not replace.
    pub(super) read: ReadFiles,
}

impl OwnFiles {
    pub(super) fn new(function: Option<&OwnFunction>, job: &PreparedJob, read: ReadFiles) -> Self {
        let input = match job.input() {
            SubmissionInput::Files(files) => Some(Arc::clone(files)),
            SubmissionInput::Range(_) | SubmissionInput::Source { .. } => None,
        };
        let function = function.cloned();
        Self {
            function,
            input,
            read_only: job.files().cloned(),
            read,
        }
    }

    /// Puts the names of the files into the messages of a task.
    pub(super) fn translate(&self, task: u32, messages: &mut String) {
        let place = self.input.as_ref().and_then(|input| input.place(task));
        *messages = with_file_names(messages, self.function.as_ref(), place.as_ref());
    }

    /// Puts the names of the files into what is said about a group.
    async fn name_in(&self, group: &mut FailureGroup, session: &Session, job: JobId) {
        let mut place = self
            .input
            .as_ref()
            .and_then(|input| input.place(group.first));
        let Some(function) = &self.function else {
            // In a job with files, the label names the input.
            if let Some(place) = place.filter(|_| self.read_only.is_none()) {
                group.reason = format!("{} (its input is from {})", group.reason, place.file);
            }
            return;
        };
        // The words of a group are its most frequent ones, which may be those of another task.
        if place.is_some() && group.tasks > 1 {
            match agreed_log(session, job, group.first).await {
                Some(words) => group.words = words,
                None => place = None,
            }
        }
        group.words = function.translate(&group.words, place.as_ref());
    }
}

/// Names the input and parameters of each group's first task, in a job with files. They are read
/// from its input, which the server gives only to the submitter.
async fn add_labels(client: &ApiClient, id: JobId, groups: &mut [FailureGroup]) {
    let Ok(view) = client.job(id).await else {
        return;
    };
    if !has_files(client, &view) {
        return;
    }
    let Ok(job) = verified_job(client, &view).await else {
        return;
    };
    let max = client.status().limits.chunk_bytes;
    for group in groups {
        if job.job().input == Input::Chunks
            && let Some(sha256) = job.input_sha256(group.first)
            && let Ok(input) = client.blob(id, sha256, max).await
            && let Ok((label, _)) = TaskLabel::split(&input)
            && !label.is_empty()
        {
            group.reason = format!("{} ({})", group.reason, label_text(&label));
        }
    }
}

/// The log of a task that several of its volunteers, and most of them, have sent alike.
pub(super) async fn agreed_log(session: &Session, job: JobId, task: u32) -> Option<String> {
    let log = session.client.task_log(job, task).await.ok()?;
    let texts = || log.entries.iter().map(|entry| &entry.stderr);
    let half = (log.entries.len() / 2).max(1);
    let agreed = texts().find(|text| texts().filter(|other| other == text).count() > half);
    agreed.cloned()
}

/// Says why tasks of a job failed, if the server knows it. Storage nodes do not. Returns whether it
/// said anything.
pub(super) async fn tell_failures(session: &Session, job: JobId, files: &OwnFiles) -> bool {
    let Ok(mut failures) = session.client.failures(job).await else {
        return false;
    };
    let count = failures.groups.len();
    failures.groups.truncate(MESSAGE_GROUPS);
    Box::pin(add_labels(&session.client, job, &mut failures.groups)).await;
    for group in &mut failures.groups {
        files.name_in(group, session, job).await;
        session.console.say(&describe(group, MESSAGE_LINES));
    }
    if count > MESSAGE_GROUPS {
        let all = format!("All reasons: manyhands job failures {job}");
        session.console.say(&all);
    }
    !failures.groups.is_empty()
}

/// The reason, and at most so many of the last lines that the program wrote.
fn describe(group: &FailureGroup, most_lines: usize) -> String {
    let (first, reason) = (group.first, plain(&group.reason));
    let mut text = match group.tasks {
        1 => format!("Task {first} failed: {reason}"),
        tasks => format!("{tasks} tasks failed, such as task {first}: {reason}"),
    };
    let lines: Vec<&str> = group.words.trim_end().lines().collect();
    for line in lines.iter().skip(lines.len().saturating_sub(most_lines)) {
        text.push_str("\n  ");
        text.push_str(&plain(line));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_lines_of_the_program_follow_the_reason() {
        let mut group = FailureGroup {
            outcome: None,
            reason: "ended with exit code 2".into(),
            tasks: 24,
            first: 3,
            words: "reading\nthe query has\u{1b}[2J no residue\n".into(),
        };
        assert_eq!(
            describe(&group, 1),
            "24 tasks failed, such as task 3: ended with exit code 2\n  the query has\u{fffd}[2J no residue"
        );
        assert_eq!(describe(&group, 9).lines().count(), 3);
        (group.tasks, group.words) = (1, String::new());
        assert_eq!(describe(&group, 9), "Task 3 failed: ended with exit code 2");
    }
}
