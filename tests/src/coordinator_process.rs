//! One coordinator in a process of its own: starts, pauses and kills it.

use crate::command_line::CommandLine;
use crate::ports::free_address;
use crate::running::peak_memory;
use crate::signal;
use std::fs::File;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// A coordinator with its data directory in a user's home. Dropping it kills the process.
#[derive(Debug)]
pub struct Coordinator {
    home: PathBuf,
    data: String,
    address: SocketAddr,
    args: Vec<String>,
    process: Option<Child>,
}

impl Coordinator {
    /// A coordinator that is not started yet, on a free port. `{listen}` in `args` stands for its
    /// address.
    pub fn new(user: &CommandLine, data: &str, args: Vec<String>) -> Self {
        Self {
            home: user.home().to_owned(),
            data: data.to_owned(),
            address: free_address(),
            args,
            process: None,
        }
    }

    /// Another coordinator for the same ledger, with the same keys and arguments.
    #[must_use]
    pub fn another(&self, user: &CommandLine, data: &str) -> Self {
        let keys = self.directory().join("keys");
        let copied = user.home().join(data).join("keys");
        std::fs::create_dir_all(&copied).expect("a new directory");
        for key in std::fs::read_dir(keys).expect("it has keys") {
            let key = key.expect("its keys can be listed");
            std::fs::copy(key.path(), copied.join(key.file_name())).expect("it can be copied");
        }
        Self::new(user, data, self.args.clone())
    }

    /// Sets its arguments from its next start on.
    pub fn set_args(&mut self, args: &[&str]) {
        self.args = args.iter().map(ToString::to_string).collect();
    }

    /// Starts it, without waiting until it is ready.
    pub fn start(&mut self, user: &CommandLine) {
        let listen = self.address.to_string();
        let mut args = vec!["serve", "--data", &self.data, "--listen", &listen];
        let own = self.args.iter().map(|arg| arg.replace("{listen}", &listen));
        let own: Vec<String> = own.collect();
        args.extend(own.iter().map(String::as_str));
        let log = File::create(self.log_file()).expect("a log");
        let process = user
            .command(&args)
            .stdout(Stdio::null())
            .stderr(log)
            .spawn();
        self.process = Some(process.expect("the coordinator starts"));
    }

    /// Deletes its SQLite database. It must not run.
    pub fn lose_database(&self) {
        for file in [
            "manyhands.sqlite",
            "manyhands.sqlite-wal",
            "manyhands.sqlite-shm",
        ] {
            let path = self.directory().join(file);
            if path.exists() {
                std::fs::remove_file(path).expect("it can be deleted");
            }
        }
    }

    /// Kills it with signal 9.
    pub fn kill(&mut self) {
        let mut process = self.process.take().expect("it runs");
        process.kill().expect("our own process can be killed");
        process.wait().expect("a killed process ends");
    }

    /// Pauses the process until [`Coordinator::resume`].
    pub fn pause(&self) {
        signal::pause(self.running());
    }

    /// Resumes the process.
    pub fn resume(&self) {
        signal::resume(self.running());
    }

    /// Asks it to stop.
    pub fn terminate(&self) {
        signal::terminate(self.running());
    }

    /// Tells it to read its certificate again.
    pub fn hang_up(&self) {
        signal::hang_up(self.running());
    }

    fn running(&self) -> &Child {
        self.process.as_ref().expect("it runs")
    }

    /// Limits the data of its process, and of those that it starts from now on (`prlimit(1)`).
    pub fn limit_memory(&self, bytes: u64) {
        let process = self.running();
        let limit = [format!("--pid={}", process.id()), format!("--data={bytes}")];
        let status = std::process::Command::new("prlimit").args(limit).status();
        assert!(status.expect("prlimit can be started").success());
    }

    /// The most memory that it has had since its start, bytes.
    pub fn peak_memory(&self) -> u64 {
        peak_memory(self.running()).expect("it runs")
    }

    /// Its exit status, if it has ended.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        let process = self.process.as_mut().expect("it was started");
        process.try_wait().expect("our own process")
    }

    /// Waits until it has ended by itself.
    pub fn until_ended(&mut self) -> ExitStatus {
        let deadline = Instant::now() + Duration::from_mins(1);
        loop {
            if let Some(ended) = self.ended() {
                return ended;
            }
            assert!(Instant::now() < deadline, "it still runs: {}", self.log());
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    /// Its address.
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Its data directory.
    pub fn directory(&self) -> PathBuf {
        self.home.join(&self.data)
    }

    /// Its log since the last start.
    pub fn log(&self) -> String {
        std::fs::read_to_string(self.log_file()).unwrap_or_default()
    }

    fn log_file(&self) -> PathBuf {
        self.home.join(format!("{}.log", self.data))
    }
}

impl Drop for Coordinator {
    fn drop(&mut self) {
        if let Some(process) = &mut self.process {
            // It may have ended already.
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}
