//! Trial of the user's own function on this machine, before its job is posted: most mistakes show
//! in the first lines.

use super::shared_outputs::say_first_lines;
use super::submit::SubmitArgs;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::usage;
use crate::own_function::OwnFunction;
use anyhow::{Context as _, Result};
use bytes::Bytes;
use guest_runner::local_run::{GuestFailed, LocalJob, TrialRun};
use shared::api::programs::ProgramView;
use shared::job::Limits;
use shared::job::input::ChunkPlace;
use shared::job::leaf::Leaf;
use shared::job::split::{SplitSpec, Splitter, halves};
use shared::program::manifest::Manifest;
use shared::submitter::folding::joining::is_open_text;
use std::sync::Arc;
use submitter::connection::ApiClient;
use submitter::input_files::InputFiles;
use submitter::submission::{Submission, SubmissionInput};

/// The function gets about this many bytes of the input.
const INPUT_BYTES: u64 = 16 << 10;
/// Fuel of each stage: about two seconds in an interpreter.
const FUEL: u64 = 1_000_000_000;
/// Of a long log, this many lines from the beginning and from the end are shown. The warnings of
/// a function, at most five, are the last ones.
const LOG_LINES: usize = 5;

const DEPENDS_ON_CUT: &str = "Warning: the result depends on where the input is cut into tasks: \
    the first lines give another result, or an error, when they are cut in two. Each task sees only \
    its own lines. Read a table with mapRow or map_row, combine lines in reduce, or keep each file \
    whole with --split files.";

/// An input on whose beginning a function is tried.
enum TrialInput {
    Files(Arc<InputFiles>),
    /// The first chunk of published data, and how the data was cut.
    Chunk(Bytes, SplitSpec),
}

impl TrialInput {
    /// `None` if there is nothing to try the function on.
    async fn of(input: &SubmissionInput, client: &ApiClient) -> Result<Option<Self>> {
        let (id, source) = match input {
            SubmissionInput::Files(files) => return Ok(Some(Self::Files(Arc::clone(files)))),
            SubmissionInput::Range(_) => return Ok(None),
            SubmissionInput::Source { id, source } => (*id, source),
        };
        let view = client.source(&id.to_string()).await?;
        let chunks = client.source_chunks(&view.version).await?;
        match (chunks.first(), source.split.parse::<SplitSpec>()) {
            (Some(Leaf::Chunk { sha256, len }), Ok(split)) => {
                let chunk = client.source_blob(id, *sha256, *len).await?;
                Ok(Some(Self::Chunk(chunk, split)))
            }
            _ => Ok(None),
        }
    }

    fn split(&self) -> &SplitSpec {
        match self {
            Self::Files(files) => files.split(),
            Self::Chunk(_, split) => split,
        }
    }

    /// Where the beginning is, once it has been read.
    fn place(&self) -> Option<ChunkPlace> {
        match self {
            Self::Files(files) => files.place(0),
            Self::Chunk(..) => Some(ChunkPlace::start_of("the source")),
        }
    }

    /// The first task's input, cut to about `size` bytes. `None` if something is wrong with it,
    /// which is said when all of it is read.
    fn beginning(&self, size: u64) -> Option<Vec<u8>> {
        match self {
            Self::Files(files) => files.beginning(size).ok(),
            Self::Chunk(chunk, _) if chunk.len() as u64 <= size => Some(chunk.to_vec()),
            Self::Chunk(chunk, split) => first_part(chunk, split, size),
        }
    }
}

/// Cuts a chunk again, and returns the first part of about `size` bytes.
fn first_part(chunk: &[u8], split: &SplitSpec, size: u64) -> Option<Vec<u8>> {
    let size = split.size().map_or(size, |own| own.min(size));
    let split = split.clone().with_size(size);
    let mut splitter = Splitter::new(&split, usize::MAX).ok()?;
    let mut first = None;
    let mut keep_first = |part: Vec<u8>| {
        first.get_or_insert(part);
    };
    splitter.push(chunk, &mut keep_first).ok()?;
    splitter.end_file(&mut keep_first).ok()?;
    first
}

/// Runs the function on the beginning of the input, and its reduce stage on what that gives. Fails
/// if the function does, also with the whole first task. A function that is not done in time may be
/// posted. Prints its messages, and warns if its result depends on the split.
pub(super) async fn try_function(
    session: &Session,
    program: &ProgramView,
    submission: &Submission,
    function: &OwnFunction,
    args: &SubmitArgs,
) -> Result<()> {
    let input = TrialInput::of(&submission.input, &session.client).await?;
    let Some(input) = input else {
        return Ok(());
    };
    let manifest = Manifest::parse(&program.manifest)?;
    let module = session.client.module_of(program.module_sha256).await?;
    let (function, output) = (function.clone(), args.output.clone());
    let (console, is_one_task) = (session.console.clone(), args.is_one_task);
    let is_public = args.listing.shows_result();
    let request = submission.request.clone();
    let trying = tokio::task::spawn_blocking(move || -> Result<()> {
        let Some(mut lines) = input.beginning(INPUT_BYTES) else {
            return Ok(());
        };
        let engine = output.engine.for_tasks(1)?;
        let program = engine.compile(&module)?;
        let mut job = LocalJob::new(engine, program, &manifest, request.args);
        job.common = Some(Arc::from(&*function.script));
        job.seed = request.seed;
        job.limits = Limits {
            fuel: FUEL.min(request.limits.fuel),
            ..request.limits
        };
        job.success = output.success_exit_codes.unwrap_or_default();
        let mut tried = job.try_task(lines.clone());
        if tried.is_err() {
            // The function may need all lines of a task, such as those of one document.
            let Some(task) = input.beginning(u64::MAX) else {
                return Ok(());
            };
            lines = task;
            tried = job.try_task(lines.clone());
        }
        let place = input.place();
        let mapped = tried.map_err(|failed| {
            let why = function.explain(&failed, place.as_ref());
            usage(format!("{why}\nNothing was posted."))
        })?;
        let Some(mapped) = mapped else { return Ok(()) };
        let log = |run: &TrialRun| {
            function.translate(&String::from_utf8_lossy(&run.stderr_tail), place.as_ref())
        };
        tell_log(&console, "map", &log(&mapped));
        if is_public {
            let heading = "With --show result, everybody can read what map returns:";
            say_first_lines(&console, heading, &mapped.output);
        }
        let reduced = match job.try_reduce(mapped.output.clone()) {
            Ok(reduced) => reduced,
            // Without results there is nothing that reduce must be able to read.
            Err(_) if mapped.output.is_empty() => None,
            Err(failed) => {
                let (why, path) = (function.explain(&failed, None), function.path.display());
                let program = &manifest.name;
                return Err(usage(format!(
                    "{why}\nNothing was posted: reduce failed on the results of the first lines. \
                     If it needs those of more lines, use the program {program} with --common {path}"
                )));
            }
        };
        let Some(reduced) = reduced else {
            return Ok(());
        };
        tell_log(&console, "reduce", &log(&reduced));
        if let Some(halves) = halves(&lines, input.split()).filter(|_| !is_one_task)
            && differs(&job, halves, &mapped, &reduced).unwrap_or(true)
        {
            console.say(DEPENDS_ON_CUT);
        }
        Ok(())
    });
    trying.await.context("the trial has panicked")?
}

/// Whether two tasks give another result than one task with the same lines. `false` if a run is not
/// done in time.
fn differs(
    job: &LocalJob,
    halves: [Vec<u8>; 2],
    mapped: &TrialRun,
    reduced: &TrialRun,
) -> Result<bool, GuestFailed> {
    let mut outputs = Vec::new();
    for half in halves {
        let Some(run) = job.try_task(half)? else {
            return Ok(false);
        };
        if is_open_text(&outputs) && !run.output.is_empty() {
            outputs.push(b'\n');
        }
        outputs.extend(run.output);
    }
    if outputs == mapped.output {
        return Ok(false);
    }
    let again = job.try_reduce(outputs)?;
    Ok(again.is_some_and(|again| again.output != reduced.output))
}

/// Prints what a stage wrote to stderr.
fn tell_log(console: &Console, stage: &str, log: &str) {
    let mut lines: Vec<&str> = log.trim().lines().collect();
    if lines.len() > 2 * LOG_LINES + 1 {
        lines.splice(LOG_LINES..lines.len() - LOG_LINES, ["…"]);
    }
    if !lines.is_empty() {
        let lines = lines.join("\n  ");
        console.say(&format!(
            "Messages of {stage} in the trial on the first lines:\n  {lines}"
        ));
    }
}
