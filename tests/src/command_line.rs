//! Runs the real binary `manyhands` with an empty home directory.

use crate::running::Running;
use crate::shifted_clock;
use crate::temp_dir::{TempDir, temp_dir};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use platform::known_ledgers::LedgersFile;
use shared::ids::UnixMs;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::LazyLock;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

/// Timeout for a command, so that one that hangs does not hold up all other tests.
const LONGEST: Duration = Duration::from_mins(10);

/// Path of the binary: `MANYHANDS_BINARY`, otherwise the one that cargo has built for this test.
pub fn manyhands() -> &'static Path {
    static BINARY: LazyLock<PathBuf> = LazyLock::new(|| {
        // Cargo 1.94 and later set the second for the tests of the package `manyhands`.
        let named = ["MANYHANDS_BINARY", "CARGO_BIN_EXE_manyhands"].map(std::env::var_os);
        let binary = named.into_iter().flatten().next();
        binary.expect("MANYHANDS_BINARY names the binary").into()
    });
    &BINARY
}

/// The arguments of a command line that needs no quotes.
pub fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

/// The cache of machine code that all tests share, so that each program is compiled once.
pub fn shared_cache() -> PathBuf {
    manyhands().with_file_name("manyhands-cache")
}

/// A user with an empty home directory.
#[derive(Debug)]
pub struct CommandLine {
    home: TempDir,
    binary: Option<PathBuf>,
    /// Library that shifts the clock of the processes.
    clock: Option<PathBuf>,
}

/// Exit code and output of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ran {
    /// Its exit code.
    pub code: i32,
    /// Standard output.
    pub stdout: Vec<u8>,
    /// Standard error.
    pub stderr: String,
}

impl Ran {
    /// The output as text.
    pub fn text(&self) -> &str {
        std::str::from_utf8(&self.stdout).expect("the output is text")
    }

    /// The output as JSON.
    pub fn json(&self) -> serde_json::Value {
        serde_json::from_slice(&self.stdout).expect("the output is JSON")
    }

    /// Fails the test unless the exit code is `code`.
    #[must_use]
    pub fn ended(self, code: i32) -> Self {
        assert_eq!(self.code, code, "{}", self.stderr);
        self
    }
}

impl Default for CommandLine {
    fn default() -> Self {
        Self {
            home: temp_dir(),
            binary: None,
            clock: None,
        }
    }
}

impl CommandLine {
    /// Uses this binary from now on; `None` stands for the current one.
    pub fn use_binary(&mut self, binary: Option<PathBuf>) {
        self.binary = binary;
    }

    /// Sets the clock of all processes that this user starts from now on; `None` is the real one.
    pub fn set_clock(&mut self, now: Option<UnixMs>) {
        self.clock = now.map(|now| shifted_clock::build(self.home(), now));
    }

    /// The user's home.
    pub fn home(&self) -> &Path {
        self.home.path()
    }

    /// The user's default data directory.
    pub fn data(&self) -> PathBuf {
        self.home().join(".local/share/manyhands")
    }

    /// Number of entries in the checkpoint that the user has saved of their only ledger.
    pub fn kept_ledger_size(&self) -> u64 {
        let known = LedgersFile::new(self.data())
            .read()
            .expect("it can be read");
        let kept = known.ledgers.values().next().expect("a ledger is known");
        kept.pinned().checkpoint().expect("a checkpoint").1.size
    }

    /// A file in the home.
    pub fn file(&self, name: &str, bytes: impl AsRef<[u8]>) -> PathBuf {
        let path = self.home().join(name);
        std::fs::write(&path, bytes).expect("a file can be written");
        path
    }

    /// The content of a file in the home. Fails the test if it cannot be read.
    pub fn read(&self, name: impl AsRef<Path>) -> Vec<u8> {
        let path = self.home().join(name);
        std::fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    }

    /// Like [`read`](Self::read), for a text file.
    pub fn read_text(&self, name: impl AsRef<Path>) -> String {
        String::from_utf8(self.read(name)).expect("the file is text")
    }

    /// Compiles this source to `NAME.wasm` in the home folder.
    pub fn compile_c(&self, name: &str, source: &str) {
        crate::require("Clang");
        let (input, output) = (format!("{name}.c"), format!("{name}.wasm"));
        self.file(&input, source);
        let mut clang = Command::new("clang");
        clang.args(["--target=wasm32-wasi", "-O1", &input, "-o", &output]);
        let compiled = clang.current_dir(self.home()).status();
        let compiled = compiled.expect("`cargo xtask test` installs clang");
        assert!(compiled.success());
    }

    /// A command that is not started yet.
    pub fn command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(self.binary());
        command.args(args);
        self.prepare(command)
    }

    /// Like [`command`](Self::command), with a hard limit of open files and a lower soft limit,
    /// which the process may raise.
    pub fn command_with_open_files(&self, soft: u64, hard: u64, args: &[&str]) -> Command {
        let script = format!(r#"ulimit -n {hard} && ulimit -S -n {soft} && exec "$0" "$@""#);
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", &script]).arg(self.binary()).args(args);
        self.prepare(shell)
    }

    fn binary(&self) -> &Path {
        self.binary.as_deref().unwrap_or_else(|| manyhands())
    }

    fn prepare(&self, mut command: Command) -> Command {
        command
            .current_dir(self.home())
            .env_clear()
            .env("HOME", self.home())
            .env("MANYHANDS_CACHE", shared_cache())
            // Other tests keep all cores busy. Released binaries ignore this variable.
            .env("MANYHANDS_PRIORITY", "normal")
            .env("NO_COLOR", "1")
            .envs(self.clock.iter().map(|library| ("LD_PRELOAD", library)))
            .stdin(Stdio::null());
        command
    }

    /// Starts a command that runs beside the test. Its messages go to this file in the home.
    pub fn start(&self, args: &[&str], log: &str) -> Running {
        self.spawn(args, log, Stdio::null())
    }

    /// Like [`start`](Self::start). Its standard output goes to the file `output` in the home.
    pub fn start_with_output(&self, args: &[&str], log: &str, output: &str) -> Running {
        let output = File::create(self.home().join(output)).expect("the home takes files");
        self.spawn(args, log, output.into())
    }

    fn spawn(&self, args: &[&str], log: &str, output: Stdio) -> Running {
        let log = self.home().join(log);
        let messages = File::create(&log).expect("a log");
        let mut command = self.command(args);
        let process = command.stdout(output).stderr(messages).spawn();
        Running::new(process.expect("manyhands starts"), log)
    }

    /// Runs a script of the shell to its end, as the user would type it: with `manyhands` in the
    /// search path, and `url` as its server.
    pub fn run_script(&self, script: &str, url: &str) -> Ran {
        let folder = manyhands().parent().expect("it lies in a folder");
        let path = std::env::var_os("PATH").unwrap_or_default();
        let folders = [folder.to_owned()].into_iter();
        let folders = folders.chain(std::env::split_paths(&path));
        let path = std::env::join_paths(folders).expect("a search path");
        let output = Command::new("sh")
            .args(["-euc", script])
            .current_dir(self.home())
            .env_clear()
            .env("PATH", path)
            .env("HOME", self.home())
            .env("MANYHANDS_CACHE", shared_cache())
            .env("MANYHANDS_PRIORITY", "normal")
            .env("MANYHANDS_URL", url)
            .stdin(Stdio::null())
            .output()
            .expect("there is a shell");
        Ran {
            code: output.status.code().expect("it ends by itself"),
            stdout: output.stdout,
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }

    /// Runs a command to its end.
    pub fn run(&self, args: &[&str]) -> Ran {
        let mut command = self.command(args);
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let child = command.spawn().expect("manyhands starts");
        let id = i32::try_from(child.id()).expect("ids of processes are small");
        let (ended, watched) = channel::<()>();
        std::thread::spawn(move || {
            if watched.recv_timeout(LONGEST) == Err(RecvTimeoutError::Timeout) {
                let _ = kill(Pid::from_raw(id), Signal::SIGKILL);
            }
        });
        let output = child.wait_with_output().expect("its output can be read");
        drop(ended);
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        let Some(code) = output.status.code() else {
            panic!("{args:?} did not end by itself in {LONGEST:?}: {stderr}");
        };
        Ran {
            code,
            stdout: output.stdout,
            stderr,
        }
    }
}
