//! A command that runs beside the test, the memory that processes take, and their limits.

use crate::signal;
use std::path::PathBuf;
use std::process::Child;
use std::time::{Duration, Instant};

/// Timeout for a command, so that one that hangs does not hold up all other tests.
const LONGEST: Duration = Duration::from_mins(10);
/// Pause between two looks at a process.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// A running command. Dropping it kills the process.
#[derive(Debug)]
pub struct Running {
    process: Child,
    log: PathBuf,
}

impl Running {
    /// `log` is the file with the command's messages.
    pub const fn new(process: Child, log: PathBuf) -> Self {
        Self { process, log }
    }

    /// The most memory that it has had so far, bytes. Fails the test if it has ended.
    pub fn peak_memory(&self) -> u64 {
        peak_memory(&self.process).unwrap_or_else(|| panic!("it has ended: {}", self.messages()))
    }

    /// Asks it to stop, as `kill` does.
    pub fn terminate(&self) {
        signal::terminate(&self.process);
    }

    /// Presses Ctrl-C and waits for its end. Fails the test unless the exit code is `code`.
    pub fn interrupt(self, code: i32) {
        signal::interrupt(&self.process);
        self.until_ended(code);
    }

    /// Waits for its end. Fails the test unless the exit code is `code`.
    pub fn until_ended(mut self, code: i32) {
        let began = Instant::now();
        while began.elapsed() < LONGEST {
            if let Some(ended) = self.process.try_wait().expect("our own process") {
                assert_eq!(ended.code(), Some(code), "{}", self.messages());
                return;
            }
            std::thread::park_timeout(LOOK_EVERY);
        }
        panic!("it still runs: {}", self.messages());
    }

    /// Waits for its successful end. Returns the most memory that it had until shortly before,
    /// bytes.
    pub fn until_done(mut self) -> u64 {
        let began = Instant::now();
        let mut peak = 0;
        loop {
            // A process that is ending has no memory any longer.
            peak = peak_memory(&self.process).unwrap_or(peak);
            if let Some(ended) = self.process.try_wait().expect("our own process") {
                assert!(ended.success(), "{ended}: {}", self.messages());
                return peak;
            }
            assert!(
                began.elapsed() < LONGEST,
                "it still runs: {}",
                self.messages()
            );
            std::thread::park_timeout(LOOK_EVERY);
        }
    }

    /// Its exit code, once it has ended.
    pub fn exit_code(&mut self) -> Option<i32> {
        let ended = self.process.try_wait().expect("our own process")?;
        Some(ended.code().expect("no signal has ended it"))
    }

    /// What it has written to standard error.
    pub fn messages(&self) -> String {
        std::fs::read_to_string(&self.log).unwrap_or_default()
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Any process, without a log. Dropping it kills the process, also when the test fails.
#[derive(Debug)]
pub struct Started(pub Child);

impl Drop for Started {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The most memory that a process has had so far, bytes. `None` once it has ended.
pub(crate) fn peak_memory(process: &Child) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{}/status", process.id())).ok()?;
    let mut lines = status.lines();
    let peak = lines.find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kib: u64 = peak.trim().strip_suffix(" kB")?.parse().ok()?;
    Some(kib * 1024)
}

/// The soft and the hard limit of open files of a process. `process` is its folder in `/proc`.
/// `None` once it has ended.
pub fn open_file_limits(process: &str) -> Option<[u64; 2]> {
    let limits = std::fs::read_to_string(format!("{process}/limits")).ok()?;
    let mut lines = limits.lines();
    let files = lines.find_map(|line| line.strip_prefix("Max open files"))?;
    // Without a limit there is a word instead of a number.
    let limits = files.split_whitespace();
    let mut limits = limits.map(|limit| limit.parse().unwrap_or(u64::MAX));
    Some([limits.next()?, limits.next()?])
}
