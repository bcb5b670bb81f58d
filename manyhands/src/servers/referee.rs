//! `referee`: runs tasks of one job for the coordinator that started this process. Not for users.
//!
//! Guests are untrusted, so this process starts a confined one for the guest, as volunteers do.

use anyhow::{Context as _, Result, bail};
use clap::Args;
use coordinator::referee::{RefereeReport, RefereeResult, RefereeTask, encode};
use guest_runner::{CompiledProgram, Engine, EngineChoice, ProcessSettings, RunEnd, RunSpec};
use shared::guest::argv::{Stage, argv};
use shared::guest::files::{ChunkReader, FileList, JobFiles, Unreadable};
use std::io::{self, Read as _, Write as _};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

pub(super) const EXAMPLES: &str =
    "Examples:\n  manyhands referee < order > report    # a coordinator runs this automatically";

/// Chunks of a job's files that are kept in memory: at most 256 MiB.
const KEPT_CHUNKS: usize = 64;
/// How often the process checks that its coordinator still runs.
#[cfg(unix)]
const PARENT_CHECK: Duration = Duration::from_secs(1);

/// No arguments: the tasks come on stdin.
#[derive(Debug, Args)]
pub(crate) struct RefereeArgs {}

/// Chunks that the coordinator sends on request.
#[derive(Debug)]
struct RequestedChunks {
    list: Arc<FileList>,
    /// By their numbers, the most recently used last.
    kept: Mutex<Vec<(usize, Vec<u8>)>>,
}

/// Main function of the referee process. `coordinator::referee` describes its messages.
pub(super) fn run() -> Result<()> {
    #[cfg(unix)]
    end_with_parent()?;
    let (first, processor_time) = next_task()?.context("there is no task on stdin")?;
    // Ends the guest if the coordinator, which watches the time, hangs or was gone at the start.
    end_after(processor_time.saturating_add(Duration::from_secs(1)))?;
    let choice = if first.is_policy {
        EngineChoice::Interpreter
    } else {
        EngineChoice::Auto
    };
    let engine = Engine::in_processes(ProcessSettings {
        choice,
        ..ProcessSettings::default()
    })?;
    let program = engine.compile(&first.module)?;
    let mut next = Some(first);
    while let Some(task) = next {
        send(&RefereeReport::Done(run_task(&engine, &program, task)?))?;
        next = next_task()?.map(|(task, _)| task);
    }
    Ok(())
}

/// `None` once stdin is closed.
fn next_task() -> Result<Option<(RefereeTask, Duration)>> {
    let Ok(len) = <[u8; 8]>::try_from(read(8)?) else {
        return Ok(None);
    };
    Ok(Some(postcard::from_bytes(&read(u64::from_le_bytes(len))?)?))
}

/// Ends this process once it has another parent. The guest's process ends with it.
#[cfg(unix)]
fn end_with_parent() -> io::Result<()> {
    use std::os::unix::process::parent_id;
    let parent = parent_id();
    thread::Builder::new().spawn(move || {
        while parent_id() == parent {
            thread::sleep(PARENT_CHECK);
        }
        std::process::exit(1);
    })?;
    Ok(())
}

/// Limits the processor time of this process and its guest.
#[cfg(unix)]
fn end_after(time: Duration) -> io::Result<()> {
    guest_runner::confinement::limit_processor_time(time.as_secs())
}

/// On Windows it is the time on the clock. The guest's job object ends it with this process.
#[cfg(windows)]
fn end_after(time: Duration) -> io::Result<()> {
    thread::Builder::new().spawn(move || {
        thread::sleep(time);
        std::process::exit(1);
    })?;
    Ok(())
}

fn read(len: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    io::stdin().take(len).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn send(report: &RefereeReport) -> Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(&encode(report)?)?;
    Ok(stdout.flush()?)
}

/// Logs what the referee's sandbox lacks on this system.
pub(super) fn check_sandbox() {
    let problem = match Engine::in_processes(ProcessSettings::default()) {
        Ok(engine) => engine.sandbox_warning().map(str::to_owned),
        Err(error) => Some(error.to_string()),
    };
    if let Some(problem) = problem {
        coordinator::referee::warn_of(&problem);
    }
}

fn run_task(
    engine: &Engine,
    program: &CompiledProgram,
    request: RefereeTask,
) -> Result<RefereeResult> {
    let argv = argv(request.argv_mode, Stage::Map, &request.args);
    let mut spec = RunSpec::task(
        argv,
        request.input,
        request.seed,
        request.random_task,
        &request.limits,
    );
    spec.common = request.common.map(Into::into);
    if let Some(list) = request.file_list {
        let list = Arc::new(FileList::decode(&list)?);
        let chunks = Arc::new(RequestedChunks {
            list: Arc::clone(&list),
            kept: Mutex::default(),
        });
        spec.files = Some(JobFiles { list, chunks });
    }
    spec.wall = None;
    match engine.run(program, spec) {
        RunEnd::Finished {
            outcome,
            output,
            stderr_tail,
            ..
        } => Ok(RefereeResult {
            outcome,
            output,
            stderr_tail,
        }),
        RunEnd::Unable(reason) => bail!("the task cannot be run here: {reason:?}"),
    }
}

impl ChunkReader for RequestedChunks {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let mut kept = self.kept.lock().map_err(|_| Unreadable)?;
        let bytes = if let Some(at) = kept.iter().position(|(number, _)| *number == chunk) {
            kept.remove(at).1
        } else {
            let len = self.list.chunks().get(chunk).ok_or(Unreadable)?.len;
            send(&RefereeReport::NeedsChunk(chunk)).map_err(|_| Unreadable)?;
            read(len.into()).map_err(|_| Unreadable)?
        };
        let mut rest = bytes.get(offset as usize..).ok_or(Unreadable)?;
        rest.read_exact(into).map_err(|_| Unreadable)?;
        if kept.len() == KEPT_CHUNKS {
            kept.remove(0);
        }
        kept.push((chunk, bytes));
        Ok(())
    }
}
