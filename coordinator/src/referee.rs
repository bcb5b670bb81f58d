//! Referee process: runs a contested task or a selection policy on the coordinator's own machine.
//!
//! The coordinator starts `manyhands referee`, and kills it when a task takes too long. That process
//! has no keys, and runs the guest in a confined process (`guest_runner`). It serves only one job,
//! so a guest that breaks out of the engine can falsify no ruling in another.
//!
//! Messages on its stdin and stdout are a length in 8 bytes, then postcard. It gets a task with the
//! processor time that it may use in all, and sends [`RefereeReport`]s. Further tasks may follow,
//! without the module.

use anyhow::{Context as _, Result, bail};
use futures_util::future::BoxFuture;
use platform::own_program;
use serde::{Deserialize, Serialize};
use shared::guest::files::{FileChunk, FileList};
use shared::ids::{JobId, JobSeed};
use shared::job::{ArgvMode, Limits};
use shared::vote::outcome::Outcome;
use std::process::Stdio;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::{Child, Command};
use tokio::time::Instant;

/// Command of this binary that runs a task.
pub const COMMAND: &str = "referee";

/// A process gets further tasks for this long after its start, so that tiny tasks share its cost.
const REUSED_FOR: Duration = Duration::from_mins(1);

/// A task with everything needed to run it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RefereeTask {
    pub module: Vec<u8>,
    /// How the guest gets its arguments.
    pub argv_mode: ArgvMode,
    pub args: Vec<Vec<u8>>,
    /// The guest's standard input.
    pub input: Vec<u8>,
    /// Content of the file `/common`.
    pub common: Option<Vec<u8>>,
    /// The encoded list of a job with files.
    pub file_list: Option<Vec<u8>>,
    /// Seed of `random_get`.
    pub seed: JobSeed,
    /// Task number that `random_get` uses together with the seed.
    pub random_task: u32,
    /// Limits of the run. The wall-clock limit is ignored: the coordinator sets a timeout.
    pub limits: Limits,
    /// Whether it is a selection policy. That short run is interpreted, because compiling would
    /// take longer.
    pub is_policy: bool,
}

/// Result of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefereeResult {
    /// The outcome to vote for.
    pub outcome: Outcome,
    /// The output to which the outcome refers.
    pub output: Vec<u8>,
    /// Last part of the guest's stderr.
    pub stderr_tail: Vec<u8>,
}

/// From the referee process.
#[derive(Debug, Serialize, Deserialize)]
pub enum RefereeReport {
    /// The guest reads this chunk of the file list. The answer is its bytes, without a length.
    NeedsChunk(usize),
    Done(RefereeResult),
}

/// Reads a whole chunk of a job's files.
pub type ReadChunk = Box<dyn Fn(FileChunk) -> BoxFuture<'static, Result<Vec<u8>>> + Send + Sync>;

/// The processes that wait for their job's next task. They end with the last clone.
#[derive(Debug, Clone, Default)]
pub struct IdleProcesses {
    /// The oldest comes first.
    all: Arc<Mutex<Vec<Process>>>,
    /// The job whose processes this handle takes.
    job: Option<JobId>,
}

#[derive(Debug)]
struct Process {
    child: Child,
    job: Option<JobId>,
    reused_until: Instant,
}

impl IdleProcesses {
    /// A handle to the same processes for the tasks of this job.
    #[must_use]
    pub fn of_job(&self, job: JobId) -> Self {
        Self {
            all: self.all.clone(),
            job: Some(job),
        }
    }

    /// A process of this job. If there is none, one of another job is ended to make room for a new
    /// one. So there are never more processes than tasks have run at once.
    fn take(&self) -> Option<Process> {
        let mut idle = self.usable();
        let own = idle.iter().rposition(|process| process.job == self.job);
        let taken = (!idle.is_empty()).then(|| idle.remove(own.unwrap_or(0)));
        taken.filter(|process| process.job == self.job)
    }

    /// Those that can take a task. The others are ended.
    fn usable(&self) -> MutexGuard<'_, Vec<Process>> {
        let mut idle = self.all.lock().unwrap_or_else(PoisonError::into_inner);
        idle.retain_mut(|process| {
            // The kernel may have killed it to get memory.
            Instant::now() < process.reused_until && matches!(process.child.try_wait(), Ok(None))
        });
        idle
    }

    /// Makes sure that no process is still idle after this time.
    fn tidy_at(&self, time: Instant) {
        let idle = Arc::downgrade(&self.all);
        tokio::spawn(async move {
            tokio::time::sleep_until(time).await;
            if let Some(all) = idle.upgrade() {
                drop(Self { all, job: None }.usable());
            }
        });
    }
}

/// A message with its length.
pub fn encode(message: &impl Serialize) -> Result<Vec<u8>> {
    let bytes = postcard::to_vec(message)?;
    Ok([&(bytes.len() as u64).to_le_bytes(), bytes.as_slice()].concat())
}

/// Logs why the referee's process is not safe on this system, or cannot run.
pub fn warn_of(problem: &str) {
    tracing::warn!("referee: {problem}. With --referee off, only selection policies run here");
}

/// Runs the task in another process, for at most the time `most`. Dropping the future kills that
/// process.
pub async fn ask(
    task: RefereeTask,
    most: Duration,
    read: ReadChunk,
    idle: IdleProcesses,
) -> Result<RefereeResult> {
    let command = own_program::command(&[COMMAND]).context("this program's own file")?;
    ask_process(command, task, most, read, idle).await
}

/// The same with any `command` that starts the referee process. The program of a test is not the
/// binary that has it.
pub async fn ask_process(
    command: std::process::Command,
    mut task: RefereeTask,
    most: Duration,
    read: ReadChunk,
    idle: IdleProcesses,
) -> Result<RefereeResult> {
    let list = task
        .file_list
        .as_deref()
        .map(FileList::decode)
        .transpose()?;
    let list = list.unwrap_or_default();
    let mut process = if let Some(process) = idle.take() {
        task.module = Vec::new();
        process
    } else {
        let reused_until = Instant::now() + REUSED_FOR;
        idle.tidy_at(reused_until);
        Process {
            child: start(command)?,
            job: idle.job,

            reused_until,
        }
    };
    let processor_time = most.saturating_add(REUSED_FOR);
    let request = tokio::task::spawn_blocking(move || encode(&(task, processor_time))).await??;
    let run = exchange(&mut process.child, request, &list, &read);
    let ended = tokio::time::timeout(most, run).await;
    let result = ended.context("it took too long")??;
    if Instant::now() < process.reused_until {
        idle.usable().push(process);
    }
    Ok(result)
}

/// Gives the process its request and the chunks that it needs, and reads its result.
async fn exchange(
    child: &mut Child,
    request: Vec<u8>,
    list: &FileList,
    read: &ReadChunk,
) -> Result<RefereeResult> {
    let mut stdin = child.stdin.take().context("its input is ours")?;
    let mut stdout = child.stdout.take().context("its output is ours")?;
    let mut to_send = request;
    loop {
        let mut report = Vec::new();
        let turn = async {
            // This cannot block both sides: the process reads all of it before it writes.
            stdin.write_all(&to_send).await?;
            drop(to_send);
            let len = stdout.read_u64_le().await?;
            (&mut stdout).take(len).read_to_end(&mut report).await
        };
        if turn.await.is_err() {
            // A process that fails breaks the pipes. Its exit status says more than that.
            let status = child.wait().await?;
            bail!("it ended with {status}");
        }
        match postcard::from_bytes(&report)? {
            RefereeReport::NeedsChunk(number) => {
                let chunk = list
                    .chunks()
                    .get(number)
                    .context("it wants an unlisted chunk")?;
                to_send = read(*chunk).await?;
            }
            RefereeReport::Done(result) => {
                child.stdin = Some(stdin);
                child.stdout = Some(stdout);
                return Ok(result);
            }
        }
    }
}

fn start(command: std::process::Command) -> Result<Child> {
    let child = Command::from(command)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .kill_on_drop(true)
        .spawn();
    child.context("cannot start this program again")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_process_that_ends_before_it_has_read_its_request_is_named_by_its_exit_status() {
        let ends = Command::new("sh")
            .args(["-c", "exit 3"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn();
        // More than a pipe holds.
        let request = vec![0; 8 << 20];
        let read: ReadChunk = Box::new(|_| unreachable!("there are no files"));
        let error = exchange(&mut ends.unwrap(), request, &FileList::default(), &read).await;
        let error = error.unwrap_err().to_string();
        assert!(error.contains("exit status: 3"), "{error}");
    }
}
