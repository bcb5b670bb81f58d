//! Runs the tasks of a job on this machine, prints their logs and explains a failure.

use super::RunArgs;
use super::compare::Comparison;
use super::task_outputs::TaskOutputs;
use crate::console::Console;
use crate::crash::Debuggee;
use crate::failure::{Exit, usage, with_exit};
use crate::own_function::{OwnFunction, with_file_names};
use crate::program_input::ProgramInput;
use anyhow::{Context as _, Result};
use guest_runner::local_run::{GuestFailed, LocalRunError, TaskDone};
use shared::guest::files::TaskLabel;
use shared::vote::outcome::Status;
use std::collections::VecDeque;
use std::io::Write;
use std::ops::ControlFlow;
use std::sync::atomic::Ordering;
use std::sync::{Mutex, PoisonError};
use submitter::input_files::InputError;
use submitter_core::input::ChunkPlace;
use submitter_core::output_tree::label_text;

impl RunArgs {
    pub(super) fn perform(
        &self,
        debuggee: &Debuggee<'_>,
        input: &ProgramInput,
        (out, kept): (&mut dyn Write, &mut TaskOutputs<'_>),
        mut comparison: Option<&mut Comparison>,
        function: Option<&OwnFunction>,
        console: &Console,
    ) -> Result<u32> {
        let job = debuggee.job;
        let mut tasks_done = 0;

        // Labels of the tasks that are not reported yet.
        let labels = Mutex::new(VecDeque::new());
        let open_labels = || labels.lock().unwrap_or_else(PoisonError::into_inner);
        let mut observed = Ok(());
        let mut observe = |done: TaskDone<'_>| {
            tasks_done = done.task.saturating_add(1);
            let what = with_label(format!("task {}", done.task), open_labels().pop_front());
            if observed.is_err() {
                return;
            }
            let log = String::from_utf8_lossy(done.stderr_tail);
            let log = with_file_names(&log, function, input.place(done.task).as_ref());
            if !log.trim().is_empty() {
                console.say(&format!("{what}: {}", log.trim_end()));
            }
            if let Some(comparison) = &mut comparison {
                observed = comparison.check(&what, done, console);
            }
            if job.files.is_some() && observed.is_ok() {
                let pushed = kept.push(done.task, done.output, console);
                observed = pushed.context("cannot keep the output of a task");
            }
            job.stop.fetch_or(observed.is_err(), Ordering::Relaxed);
        };

        let tasks = match input {
            ProgramInput::Range(range) => job.run_range(*range, out, &mut observe).map_err(why),
            ProgramInput::Files(files) if self.whole => {
                let chunks = |feed: &mut dyn FnMut(Vec<u8>) -> Result<(), _>| {
                    feed(files.read_whole()?).map_err(|_| InputError::Stopped)
                };
                job.run(chunks, out, &mut observe).map_err(why)
            }
            ProgramInput::Files(files) => {
                let chunks = |feed: &mut dyn FnMut(Vec<u8>) -> Result<(), _>| {
                    let read = files.each_chunk(
                        |_| {},
                        |chunk| {
                            if job.files.is_some()
                                && let Ok((label, _)) = TaskLabel::split(&chunk)
                            {
                                open_labels().push_back(label);
                            }
                            match feed(chunk) {
                                Ok(()) => ControlFlow::Continue(()),
                                Err(_) => ControlFlow::Break(()),
                            }
                        },
                    );
                    read.map(drop)
                };
                job.run(chunks, out, &mut observe).map_err(why)
            }
        };

        observed?;
        let mut failed = match tasks.map_err(anyhow::Error::downcast::<GuestFailed>) {
            Ok(tasks) => {
                if let Some(comparison) = comparison {
                    comparison.finish(console);
                }
                return Ok(tasks);
            }
            Err(error) => error?,
        };

        let mut details = debuggee.explain(&mut failed, console);
        // Tasks are reported in their order, so a failed one is the next.
        if failed.what.starts_with("task") {
            failed.what = with_label(failed.what, open_labels().pop_front());
            if let Some((comparison, spec)) = comparison.zip(job.failed_run()) {
                details += &comparison.check_failed(&failed, &spec, console);
            }
        }
        let words = failure_words(&failed, function, input.place(tasks_done).as_ref());
        Err(with_exit(Exit::Failed, words + &details))
    }
}

/// Adds the input and the parameters to the name of a task.
fn with_label(task: String, label: Option<TaskLabel>) -> String {
    match label.filter(|label| !label.is_empty()) {
        Some(label) => format!("{task} ({})", label_text(&label)),
        None => task,
    }
}

/// Error of a failed run. Unsuitable input has the same exit code as in `job submit`.
fn why<E: std::error::Error + Send + Sync + 'static>(error: LocalRunError<E>) -> anyhow::Error {
    match error {
        LocalRunError::Input(error) => error.into(),
        LocalRunError::Empty => usage(error.to_string()),
        LocalRunError::Guest(failed) => failed.into(),
        LocalRunError::Output(error) => error.into(),
    }
}

fn failure_words(
    failed: &GuestFailed,
    function: Option<&OwnFunction>,
    place: Option<&ChunkPlace>,
) -> String {
    let has_exited = matches!(failed.ended, Some((Status::Exit, _)));
    match (function.filter(|_| has_exited), advice(failed)) {
        (Some(function), _) => format!("{}: {}", failed.what, function.explain(failed, place)),
        (None, Some(advice)) => format!("{failed}; {advice}"),
        (None, None) => failed.to_string(),
    }
}

/// Suggests what may help a failed guest.
fn advice(failed: &GuestFailed) -> Option<String> {
    let limit = match failed.ended? {
        (Status::Exit, code) => {
            return Some(format!(
                "if this exit code is a normal result, add --success-exit-codes {code}"
            ));
        }
        (Status::OutOfFuel, _) => "fuel",
        (Status::OutputTooLarge, _) => "output",
        (Status::OutOfMemory, _) => "memory",
        (Status::Ok | Status::Trap, _) => return None,
    };
    Some(format!(
        "smaller tasks (--split or --chunk) or a higher --limit {limit}=… may help"
    ))
}
