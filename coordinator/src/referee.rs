//! Referee process: runs a contested task on the coordinator's own machine.
//!
//! The coordinator starts `manyhands referee` for each task and kills it when it takes too long.
//! Guests are untrusted. If one breaks out of the engine, its process has no keys and can open no
//! files (`guest_runner::confinement`).

use anyhow::{Context as _, Result, bail};
use platform::own_program;
use serde::{Deserialize, Serialize};
use shared::ids::JobSeed;
use shared::job::{ArgvMode, Limits};
use shared::vote::outcome::Outcome;
use std::io;
use std::process::Stdio;
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::{Child, Command};

/// Command of this binary that runs a task.
pub const COMMAND: &str = "referee";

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
    /// Seed of `random_get`.
    pub seed: JobSeed,
    /// Task number that `random_get` uses together with the seed.
    pub random_task: u32,
    /// Limits of the run. The wall-clock limit is ignored: the coordinator sets a timeout.
    pub limits: Limits,
}

/// Result of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefereeResult {
    /// The outcome to vote for.
    pub outcome: Outcome,
    /// The output to which the outcome refers.
    pub output: Vec<u8>,
}

/// Logs why the referee is not safe on this system, or cannot run.
pub fn warn_of(problem: &str) {
    tracing::warn!("referee: {problem}. With --referee off, no programs run here");
}

/// Runs the task in another process, for at most the time `most`. Dropping the future kills that
/// process.
pub async fn ask(request: &RefereeTask, most: Duration) -> Result<RefereeResult> {
    let request = postcard::to_extend(request, Vec::new())?;
    let report = exchange(start()?, &request, most).await?;
    Ok(postcard::from_bytes(&report)?)
}

/// Gives the process its request and reads its report.
async fn exchange(mut child: Child, request: &[u8], most: Duration) -> Result<Vec<u8>> {
    let mut stdin = child.stdin.take().context("its input is ours")?;
    let mut stdout = child.stdout.take().context("its output is ours")?;
    let mut report = Vec::new();
    let run = async {
        // This cannot block both sides: the process reads the whole request before it writes.
        let written = stdin.write_all(request).await;
        drop(stdin);
        stdout.read_to_end(&mut report).await?;
        Ok::<_, io::Error>((child.wait().await?, written))
    };
    let ended = tokio::time::timeout(most, run).await;
    let (ended, written) = ended.context("it took too long")??;
    // A process that fails early breaks the pipe. Its exit status says more than that.
    if !ended.success() {
        bail!("it ended with {ended}");
    }
    written.context("it did not read its order")?;
    Ok(report)
}

fn start() -> Result<Child> {
    let command = own_program::command(&[COMMAND]).context("this program's own file")?;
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
        let error = exchange(ends.unwrap(), &request, Duration::from_mins(1)).await;
        let error = error.unwrap_err().to_string();
        assert!(error.contains("exit status: 3"), "{error}");
    }
}
