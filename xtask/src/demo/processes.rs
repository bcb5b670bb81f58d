//! Processes of the demo. Each writes to a log file, and all end with the demo.

use super::interrupt::Interrupt;
use anyhow::{Context as _, Result, bail, ensure};
#[cfg(unix)]
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// Time between two checks of a condition.
const PAUSE: Duration = Duration::from_millis(50);
/// Time for a process to end before it is killed.
const END_LIMIT: Duration = Duration::from_secs(10);

/// Processes that the demo has started. Dropping this ends them, the last one first.
#[derive(Debug)]
pub(super) struct Processes(Vec<Process>);

#[derive(Debug)]
struct Process {
    name: String,
    log: PathBuf,
    child: Child,
    may_end: bool,
}

impl Processes {
    pub(super) fn new() -> Self {
        Self(Vec::new())
    }

    /// Starts a process in the background. Its output goes to `<folder>/<name>.log`.
    pub(super) fn start(&mut self, name: &str, mut command: Command, folder: &Path) -> Result<()> {
        let log = folder.join(format!("{name}.log"));
        let file = File::create(&log);
        let file = file.with_context(|| format!("cannot make {}", log.display()))?;
        command
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file);
        // In its own process group, Ctrl-C does not reach it. The demo ends all processes in order.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let child = command.spawn();
        let child =
            child.with_context(|| format!("cannot start {}", command.get_program().display()))?;
        let name = name.to_owned();
        self.0.push(Process {
            name,
            log,
            child,
            may_end: false,
        });
        Ok(())
    }

    /// Allows a process to end before the demo does.
    pub(super) fn may_end(&mut self, name: &str) {
        for process in &mut self.0 {
            process.may_end |= process.name == name;
        }
    }

    /// Waits until `condition` holds. Fails after `limit`, when a process ends too early, or at a
    /// signal.
    pub(super) fn wait_until(
        &mut self,
        interrupt: &Interrupt,
        limit: Duration,
        what: &str,
        mut condition: impl FnMut() -> bool,
    ) -> Result<()> {
        let started = Instant::now();
        while !condition() {
            self.check_all_running()?;
            let waited = started.elapsed();
            ensure!(
                waited < limit,
                "waited {} s in vain for {what}",
                limit.as_secs()
            );
            interrupt.pause(PAUSE)?;
        }
        Ok(())
    }

    /// Runs a command to its end and returns its stdout, which is also kept in `printed`. Fails
    /// when a process ends too early, or at a signal.
    pub(super) fn run(
        &mut self,
        interrupt: &Interrupt,
        command: Command,
        printed: &Path,
    ) -> Result<String> {
        self.run_to(0, interrupt, command, printed)
    }

    /// Like [`run`](Self::run), for a command that must end with this exit code.
    pub(super) fn run_to(
        &mut self,
        code: i32,
        interrupt: &Interrupt,
        mut command: Command,
        printed: &Path,
    ) -> Result<String> {
        let file = File::create(printed);
        let file = file.with_context(|| format!("cannot make {}", printed.display()))?;
        let child = command.stdin(Stdio::null()).stdout(file).spawn();
        let mut child =
            child.with_context(|| format!("cannot start {}", command.get_program().display()))?;
        let status = self.wait_for_exit(&mut child, interrupt);
        if status.is_err() {
            end(&mut child);
        }
        let status = status?;
        ensure!(
            status.code() == Some(code),
            "{command:?} ended with {status}"
        );
        std::fs::read_to_string(printed).context("what it printed is not text")
    }

    fn wait_for_exit(&mut self, child: &mut Child, interrupt: &Interrupt) -> Result<ExitStatus> {
        loop {
            if let Some(status) = child.try_wait().context("cannot wait for a process")? {
                return Ok(status);
            }
            self.check_all_running()?;
            interrupt.pause(PAUSE)?;
        }
    }

    /// Waits for a signal. Fails when a process ends too early.
    pub(super) fn watch(&mut self, interrupt: &Interrupt) -> Result<()> {
        while !interrupt.arrives_within(PAUSE) {
            self.check_all_running()?;
        }
        Ok(())
    }

    fn check_all_running(&mut self) -> Result<()> {
        for Process {
            name, log, child, ..
        } in self.0.iter_mut().filter(|process| !process.may_end)
        {
            if let Some(status) = child.try_wait().context("cannot wait for a process")? {
                let text = std::fs::read_to_string(&*log).unwrap_or_default();
                let last = text.lines().next_back().unwrap_or("nothing");
                bail!(
                    "{name} ended with {status} and said last: {last} ({})",
                    log.display()
                );
            }
        }
        Ok(())
    }
}

impl Drop for Processes {
    fn drop(&mut self) {
        for process in self.0.iter_mut().rev() {
            end(&mut process.child);
        }
    }
}

/// Ends a process with SIGTERM. Kills it if it does not end in time, and on Windows at once.
fn end(child: &mut Child) {
    #[cfg(windows)]
    let _ = child.kill();
    #[cfg(unix)]
    if let Ok(id) = i32::try_from(child.id()) {
        // No other process can have this id before the child is waited for.
        let _ = kill(Pid::from_raw(id), Signal::SIGTERM);
    }
    let asked = Instant::now();
    while asked.elapsed() < END_LIMIT {
        if !matches!(child.try_wait(), Ok(None)) {
            return;
        }
        std::thread::sleep(PAUSE);
    }
    let _ = child.kill();
    let _ = child.wait();
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use nix::errno::Errno;

    fn shell(script: &str) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        command
    }

    #[test]
    fn processes_are_ended_when_the_demo_ends() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().to_owned();
        let mut processes = Processes::new();
        processes
            .start("waits", shell("exec sleep 600"), &folder)
            .unwrap();
        let id = Pid::from_raw(processes.0[0].child.id().try_into().unwrap());
        assert_eq!(kill(id, None), Ok(()));
        drop(processes);
        assert_eq!(kill(id, None), Err(Errno::ESRCH));
    }

    #[test]
    fn a_process_that_ends_too_early_is_named_with_its_last_words() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().to_owned();
        let mut processes = Processes::new();
        processes
            .start("coordinator", shell("echo port taken >&2; exit 3"), &folder)
            .unwrap();
        let interrupt = Interrupt::never();
        let limit = Duration::from_mins(1);
        let waited = processes.wait_until(&interrupt, limit, "nothing", || false);
        let error = waited.unwrap_err().to_string();
        assert!(
            error.contains("coordinator ended with exit status: 3"),
            "{error}"
        );
        assert!(error.contains("port taken"), "{error}");
    }

    #[test]
    fn a_process_that_may_end_does_not_end_the_demo() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().to_owned();
        let mut processes = Processes::new();
        processes.start("liar", shell("exit 1"), &folder).unwrap();
        processes.may_end("liar");
        processes.0[0].child.wait().unwrap();
        processes.check_all_running().unwrap();
    }
}
