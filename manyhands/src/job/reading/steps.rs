//! Drives a reader: listens to the job between its steps, and shows what it waits for.

use super::JobReader;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{BadResults, Exit, with_exit};
use crate::job::progress::TaskBar;
use crate::job::verdict::{self, VerdictLog};
use anyhow::Result;
use indicatif::ProgressBar;
use shared::api::feed::Release;
use shared::ids::JobId;
use std::future::pending;
use submitter::collection::CollectError;
use submitter::connection::HttpTransport;
use submitter::error::ClientError;
use submitter::following::Feed;
use submitter::reader::{Pace, ReadError, Server, Stage};
use submitter::this_machine::RunError;
use terminal::progress::task_bar;

#[derive(Debug)]
pub(crate) struct Steps<'a> {
    /// `None` for an exported job.
    session: Option<&'a Session>,
    console: &'a Console,
    pace: Pace<'static>,
    has_begun: bool,
    followed: Option<Followed<'a>>,
    /// Progress of this machine's runs, with its label.
    runs: Option<(&'static str, ProgressBar)>,
    repairs: VerdictLog,
    has_announced_restart: bool,
    has_warned_of_unsaved: bool,
    /// Number of overruled tasks when the user was last told of them.
    overruled: usize,
}

/// The job or rerun that the reader waits for.
#[derive(Debug)]
struct Followed<'a> {
    id: JobId,
    feed: Feed<'a, HttpTransport>,
    bar: TaskBar,
}

impl<'a> Steps<'a> {
    pub(crate) fn online(session: &'a Session, pace: Pace<'static>) -> Self {
        let mut steps = Self::offline(&session.console);
        steps.session = Some(session);
        steps.pace = pace;
        steps
    }

    pub(crate) fn offline(console: &'a Console) -> Self {
        Self {
            session: None,
            console,
            pace: Pace::Bulk,
            has_begun: false,
            followed: None,
            runs: None,
            repairs: VerdictLog::default(),
            has_announced_restart: false,
            has_warned_of_unsaved: false,
            overruled: 0,
        }
    }

    /// Waits until the reader's next step is due, and takes it. Returns `false` once it is done.
    pub(crate) async fn next(&mut self, reader: &mut JobReader) -> Result<bool> {
        let stepped = Box::pin(self.step(reader)).await;
        stepped.map_err(|error| name_unconfirmed(reader, error))
    }

    async fn step(&mut self, reader: &mut JobReader) -> Result<bool> {
        if std::mem::replace(&mut self.has_begun, true) {
            match reader.stage() {
                Stage::Settled => return Ok(false),
                Stage::Differs if !reader.options().computes_here => return Ok(false),
                _ if listens(reader) => Box::pin(self.follow(reader)).await?,
                _ => drop(reader.idle(pending::<()>()).await),
            }
        }
        let ledger = self.session.map(Session::ledger);
        let server = ledger.as_ref().map(|ledger| Server {
            client: ledger.client,
            ledger,
            pace: self.pace,
        });
        let stepped = Box::pin(reader.step(server.as_ref(), &mut |_| {})).await;
        self.tell_of_disproofs(reader);
        stepped.map_err(|error| explain(reader, error))?;
        self.show(reader);
        Ok(true)
    }

    /// Waits for news of the job or rerun that the reader waits for.
    async fn follow(&mut self, reader: &mut JobReader) -> Result<()> {
        let (Some(session), Some(view)) = (self.session, reader.awaited()) else {
            return Ok(());
        };
        let id = view.job_id;
        let earlier = self.followed.take().filter(|followed| followed.id == id);
        let followed = self.followed.insert(earlier.unwrap_or_else(|| {
            let is_owner = session.client.submitter_key() == Some(view.submitter_key);
            let advises = is_owner && !reader.options().computes_here;
            let release = match self.pace {
                Pace::Stream(release) => release,
                Pace::Bulk | Pace::Page(_) => Release::OnLedger,
            };
            Followed {
                id,
                feed: Feed::new(&session.client, id, release, session.ledger().known_log()),
                bar: TaskBar::new(
                    self.console,
                    session.client.address().text(),
                    view.task_count,
                    advises,
                ),
            }
        }));
        if let Some(update) = reader.idle(followed.feed.next()).await {
            let update = update?;
            followed.bar.show(&update.job);
            if update.job.state.has_ended() {
                followed.bar.say("checking");
            }
            reader.receive(update);
        }
        Ok(())
    }

    fn show(&mut self, reader: &JobReader) {
        let (job, stage) = (reader.collection().job(), reader.stage());
        if !listens(reader) {
            self.followed = None;
        }
        match stage {
            Stage::Computing { done } => {
                self.show_runs("computing here", done, job.job().task_count);
            }
            Stage::Recomputing { done, count } => self.show_runs("recomputing", done, count),
            _ => self.end_runs(),
        }
        if stage == Stage::Repairing {
            self.repairs.show(job.id(), reader.verdict(), self.console);
        }
        if stage == Stage::Restarted && !std::mem::replace(&mut self.has_announced_restart, true) {
            let words =
                "A certificate was declared void in the meantime: reading the results again.";
            self.console.say(words);
        }
    }

    /// Says if later commands will not know of a difference that this machine has found.
    fn tell_of_disproofs(&mut self, reader: &JobReader) {
        if let Some(error) = reader.save_error()
            && !std::mem::replace(&mut self.has_warned_of_unsaved, true)
        {
            let words = format!(
                "Warning: a result differs from what was computed here, and that could not be saved ({error}). A later command may not notice the difference, unless you add --recompute all."
            );
            self.console.say(&words);
        }

        let overruled = reader.overruled_tasks();
        if overruled.len() > self.overruled {
            self.overruled = overruled.len();
            let words = format!(
                "Warning: the referee has upheld results that had differed on this machine, so they count again. Either the server or this machine is at fault. Tasks: {}",
                verdict::listed(overruled)
            );
            self.console.say(&words);
        }
    }

    fn show_runs(&mut self, label: &'static str, done: u32, count: u32) {
        if self.runs.as_ref().is_some_and(|(shown, _)| *shown != label) {
            self.end_runs();
        }
        let new = || (label, task_bar(self.console, label, count));
        let (_, bar) = self.runs.get_or_insert_with(new);
        bar.set_position(done.into());
    }

    fn end_runs(&mut self) {
        if let Some((_, bar)) = self.runs.take() {
            bar.finish_and_clear();
        }
    }
}

impl Drop for Steps<'_> {
    fn drop(&mut self) {
        self.end_runs();
    }
}

/// Whether the reader waits for news of a job. A sample may begin before the job's last block.
fn listens(reader: &JobReader) -> bool {
    match reader.stage() {
        Stage::Collecting | Stage::Confirming => true,
        Stage::Recomputing { .. } => reader.awaited().is_some() && !reader.options().computes_here,
        _ => false,
    }
}

/// Adds to an error which outputs were handed out before their block, and stay unconfirmed.
fn name_unconfirmed(reader: &JobReader, error: anyhow::Error) -> anyhow::Error {
    let tasks = reader.unconfirmed();
    if tasks.is_empty() || error.is::<BadResults>() {
        return error;
    }
    let tasks = verdict::listed(&tasks.into_iter().collect());
    error.context(format!(
        "these tasks were not found on the ledger yet: {tasks}"
    ))
}

/// The cause itself, by whose type the command chooses its exit code and its advice.
fn explain(reader: &JobReader, error: ReadError<RunError>) -> anyhow::Error {
    match error {
        ReadError::Collect(CollectError::Client(error))
        | ReadError::Computing {
            error: RunError::Client(error @ ClientError::WrongBytes { .. }),
            ..
        } => error.into(),
        ReadError::Collect(error) => error.into(),
        ReadError::Ledger(error) => error.into(),
        ReadError::Malformed {
            error,
            task,
            appealed,
        } => verdict::malformed(reader.collection().job().id(), task, &error, &appealed).into(),
        ReadError::Unconfirmed(error) => BadResults::of_unconfirmed(error).into(),
        ReadError::Computing { task, error } => with_exit(
            Exit::Failed,
            format!("--compute-here: this machine cannot compute task {task}: {error}"),
        ),
    }
}
