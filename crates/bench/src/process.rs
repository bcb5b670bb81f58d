//! Measured processes, which are coordinators and storage nodes: their CPU time, memory and files.

use crate::process_tree::Process;
use ::tests::command_line::manyhands;
use ::tests::ports::free_address;
use anyhow::{Context as _, Result, bail, ensure};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs::File;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};
use tokio::process::{Child, Command};
use tokio::time::timeout;

/// Pause between two checks whether a process is ready.
const ASK_EVERY: Duration = Duration::from_millis(5);
/// Timeout for a process to be ready, and to end properly.
const TIMEOUT: Duration = Duration::from_mins(1);

/// A running coordinator or storage node; dropping it kills the process.
#[derive(Debug)]
pub(super) struct Server {
    process: Child,
    pid: u32,
    address: SocketAddr,
    log: PathBuf,
    ready_after: Duration,
}

impl Server {
    /// Starts a coordinator with its data in `data` and waits until it is ready.
    pub(super) async fn serve(data: &Path, flags: &[String]) -> Result<Self> {
        let mut command = Command::new(manyhands());
        command.arg("serve").args(flags);
        Self::start(command, data, "/readyz").await
    }

    /// Starts a storage node of that name with its data in `data` and waits until it answers.
    pub(super) async fn store(data: &Path, name: &str) -> Result<Self> {
        let mut command = Command::new(manyhands());
        command.args(["storage", "--name", name]);
        Self::start(command, data, "/livez").await
    }

    /// Like [`store`](Self::store), as the second aggregator of private sums.
    pub(super) async fn aggregate(data: &Path) -> Result<Self> {
        let mut command = Command::new(manyhands());
        command.args(["storage", "--aggregator"]);
        Self::start(command, data, "/livez").await
    }

    /// Listens on a free port of 127.0.0.1.
    async fn start(mut command: Command, data: &Path, ready: &str) -> Result<Self> {
        let address = free_address();
        std::fs::create_dir_all(data)?;
        let log = data.with_extension("log");
        command
            .args(["--listen", &address.to_string(), "--data"])
            .arg(data)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(File::create(&log)?)
            .kill_on_drop(true);
        let http = http_client()?;
        let ready = format!("http://{address}{ready}");
        let began = Instant::now();
        let mut process = command.spawn().context("cannot start manyhands")?;
        loop {
            let answer = http.get(&ready).send().await;
            if answer.is_ok_and(|answer| answer.status().is_success()) {
                break;
            }
            if let Some(status) = process.try_wait()? {
                bail!("it ended at its start: {status}; see {}", log.display());
            }
            if began.elapsed() > TIMEOUT {
                bail!("it is not ready after {TIMEOUT:?}; see {}", log.display());
            }
            tokio::time::sleep(ASK_EVERY).await;
        }
        let pid = process.id().context("a running process has an id")?;
        Ok(Self {
            process,
            pid,
            address,
            log,
            ready_after: began.elapsed(),
        })
    }

    /// Time from its start until it was ready.
    pub(super) const fn ready_after(&self) -> Duration {
        self.ready_after
    }

    /// SHA-256 of the ledger's policy, from the coordinator's log.
    pub(super) fn policy(&self) -> Result<String> {
        let log = std::fs::read_to_string(&self.log)?;
        let policy = log.split_once("the ledger's policy policy=");
        let policy = policy.and_then(|(_, after)| after.get(..64));
        policy.map(str::to_owned).context("no policy in the log")
    }

    /// Pauses or resumes the process.
    pub(super) fn hold(&self, is_held: bool) -> Result<()> {
        self.signal(if is_held {
            Signal::SIGSTOP
        } else {
            Signal::SIGCONT
        })
    }

    fn signal(&self, signal: Signal) -> Result<()> {
        Ok(kill(Pid::from_raw(self.pid.try_into()?), signal)?)
    }

    pub(super) const fn address(&self) -> SocketAddr {
        self.address
    }

    /// User and system time that the process has used.
    pub(super) fn cpu(&self) -> Result<Duration> {
        cpu_of(self.pid)
    }

    /// Memory of the process that is in RAM, bytes.
    pub(super) fn resident_bytes(&self) -> Result<u64> {
        self.memory("VmRSS:")
    }

    /// The most of that since its start.
    pub(super) fn peak_bytes(&self) -> Result<u64> {
        self.memory("VmHWM:")
    }

    fn memory(&self, field: &str) -> Result<u64> {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.pid))?;
        bytes_of(&status, field).context("/proc/PID/status has another form than expected")
    }

    /// Kills the process with signal 9.
    pub(super) async fn kill(mut self) -> Result<()> {
        Ok(self.process.kill().await?)
    }

    /// Stops the process properly.
    pub(super) async fn stop(mut self) -> Result<()> {
        self.signal(Signal::SIGTERM)?;
        let ended = timeout(TIMEOUT, self.process.wait()).await;
        let status = ended.context("it does not end")??;
        ensure!(
            status.success(),
            "it ended with {status}; see {}",
            self.log.display()
        );
        Ok(())
    }
}

pub(super) fn http_client() -> Result<reqwest::Client> {
    let tls = platform::remote::tls::client_config(None)?;
    let http = reqwest::Client::builder().tls_backend_preconfigured(tls);
    Ok(http.no_proxy().build()?)
}

/// A path below cargo's target directory. This program is `release/bench` there.
pub(super) fn target(name: &str) -> Result<PathBuf> {
    let program = std::env::current_exe()?;
    let target = program.ancestors().nth(2);
    Ok(target.context("no target directory")?.join(name))
}

/// An empty folder there, for the data of the measured processes.
pub(super) fn empty_folder(name: &str) -> Result<PathBuf> {
    let folder = target(name)?;
    if folder.exists() {
        std::fs::remove_dir_all(&folder)
            .with_context(|| format!("cannot empty {}", folder.display()))?;
    }
    std::fs::create_dir_all(&folder)?;
    Ok(folder)
}

/// User and system time of a process.
pub(super) fn cpu_of(process: u32) -> Result<Duration> {
    Ok(Duration::from_secs_f64(Process::read(process)?.cpu_s))
}

fn bytes_of(status: &str, field: &str) -> Option<u64> {
    let line = status.lines().find_map(|line| line.strip_prefix(field))?;
    let kib: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    kib.checked_mul(1024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_is_read_from_proc() {
        let status = "Name:\tmanyhands\nVmRSS:\t   2048 kB\nThreads:\t9\n";
        assert_eq!(bytes_of(status, "VmRSS:"), Some(2048 * 1024));
    }
}
