//! Runs one task with the native tool.

use super::task_folder::TaskFolder;
use crate::failure::{Exit, unreadable, usage, with_exit};
use crate::print::size;
use anyhow::{Context as _, Result, bail, ensure};
use guest_runner::RunSpec;
use shared::guest::files::{OUTPUT_FOLDER, TEMPORARY_FOLDER};
use shared::guest::wasi::STDERR_TAIL_BYTES;
use std::collections::BTreeMap;
use std::fmt;
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus};
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// Time between two looks at a running tool.
const LOOK_EVERY: Duration = Duration::from_millis(10);
/// A tool that writes more to stderr is ended, so that it does not fill the disk.
const MAX_STDERR_BYTES: u64 = 1 << 30;
/// A task has no environment. The tool keeps only what it may need to start.
const KEPT_VARIABLES: [&str; 4] = ["PATH", "LD_LIBRARY_PATH", "DYLD_LIBRARY_PATH", "SystemRoot"];

// Names in the scratch folder. Files instead of pipes: nothing blocks, and a child of the tool that
// keeps them open delays nothing.
const TASK: &str = "task";
const STDIN: &str = "stdin";
const STDOUT: &str = "stdout";
const STDERR: &str = "stderr";

#[derive(Debug)]
pub(in super::super) struct NativeTool {
    /// As the user wrote it.
    given: PathBuf,
    /// Absolute, because the tool runs in another directory.
    path: PathBuf,
}

/// A run that has ended. Dropping it removes its files.
#[derive(Debug)]
pub(super) struct NativeRun {
    scratch: TempDir,
    status: ExitStatus,
    output_limit: u64,
    /// Absolute paths in the arguments that were made relative.
    pub(super) moved_paths: Vec<String>,
}

impl NativeTool {
    /// Finds a tool as a shell does: a name without a folder is looked up in `PATH`.
    pub(super) fn find(given: &Path) -> Result<Self> {
        let name = given.display();
        if given.extension().is_some_and(|ending| ending == "wasm") {
            return Err(usage(format!(
                "--compare takes a native program, such as the one that gcc builds, not {name}"
            )));
        }
        let mut folders = vec![PathBuf::new()];
        let is_name = given.parent() == Some(Path::new(""));
        if is_name {
            let search = std::env::var_os("PATH").unwrap_or_default();
            folders = std::env::split_paths(&search).collect();
            // An empty or missing PATH would stand for this directory.
            folders.retain(|folder| !folder.as_os_str().is_empty());
        }
        let paths = folders.iter().map(|folder| folder.join(given));
        let suffix = std::env::consts::EXE_EXTENSION;
        let mut paths = paths.flat_map(|path| [path.with_added_extension(suffix), path]);
        if let Some(path) = paths.find(|path| is_executable(path)) {
            return Ok(Self {
                given: given.to_owned(),
                path: std::path::absolute(path)?,
            });
        }
        Err(match fs::metadata(given) {
            _ if is_name => with_exit(
                Exit::NotFound,
                format!(
                    "--compare: there is no {name} in PATH; for a file in this directory, write ./{name}"
                ),
            ),
            Ok(_) => usage(format!("--compare: {name} is not an executable file")),
            Err(error) => unreadable(given, &error).context("--compare"),
        })
    }

    /// Runs a task in a scratch folder. Fails if the tool passes `timeout` or the output limit.
    pub(super) fn run(&self, spec: &RunSpec, timeout: Duration) -> Result<NativeRun> {
        let scratch = tempfile::tempdir().context("cannot create a temporary directory")?;
        let at = |name: &str| scratch.path().join(name);
        let task = TaskFolder::write(spec, &at(TASK)).context("cannot write the task's files")?;
        fs::write(at(STDIN), &task.stdin)?;
        // A tool may open `/dev/stdout` beside its own stdout.
        let appended = |name| File::options().create(true).append(true).open(at(name));
        let kept = KEPT_VARIABLES.map(|name| Some((name, std::env::var_os(name)?)));
        let mut command = Command::new(&self.path);
        command
            .args(&task.args)
            .current_dir(at(TASK))
            .env_clear()
            .envs(kept.into_iter().flatten())
            .env("TMPDIR", at(TASK).join(TEMPORARY_FOLDER))
            // A module has one thread and no time zone.
            .env("OMP_NUM_THREADS", "1")
            .env("TZ", "UTC")
            .stdin(File::open(at(STDIN))?)
            .stdout(appended(STDOUT)?)
            .stderr(appended(STDERR)?);
        // Many tools print their own name.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::arg0(&mut command, &task.program);
        let mut child = command.spawn().context("it does not start")?;
        let status = wait(&mut child, scratch.path(), timeout, spec.output_limit);
        if status.is_err() {
            // Fails if it has ended already.
            let _ = child.kill();
            let _ = child.wait();
        }
        Ok(NativeRun {
            status: status?,
            scratch,
            output_limit: spec.output_limit,
            moved_paths: task.moved_paths,
        })
    }
}

impl fmt::Display for NativeTool {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.given.display().fmt(f)
    }
}

fn is_executable(path: &Path) -> bool {
    let Ok(about) = fs::metadata(path) else {
        return false;
    };
    #[cfg(unix)]
    if std::os::unix::fs::MetadataExt::mode(&about) & 0o111 == 0 {
        return false;
    }
    about.is_file()
}

fn wait(child: &mut Child, scratch: &Path, timeout: Duration, limit: u64) -> Result<ExitStatus> {
    let began = Instant::now();
    loop {
        let status = child.try_wait()?;
        for (name, limit) in [(STDOUT, limit), (STDERR, MAX_STDERR_BYTES)] {
            let is_within = fs::metadata(scratch.join(name))?.len() <= limit;
            ensure!(is_within, "it wrote more than {} to {name}", size(limit));
        }
        if let Some(status) = status {
            return Ok(status);
        }
        if began.elapsed() > timeout {
            let seconds = timeout.as_secs_f64();
            bail!("it was stopped after {seconds:.1} s; --limit wall=TIME gives it more time");
        }
        std::thread::sleep(LOOK_EVERY);
    }
}

impl NativeRun {
    /// Whether it has ended like a module with this exit code. `None` stands for a crash.
    pub(super) fn has_ended_with(&self, code: Option<u32>) -> bool {
        // Unix keeps only the lowest byte, so `exit(-1)` gives 255.
        let mask = if cfg!(unix) { 0xff } else { u32::MAX };
        self.status.code().map(i32::cast_unsigned) == code.map(|code| code & mask)
    }

    /// How it has ended, with the end of its stderr. Untrusted text: escape it before printing.
    pub(super) fn end_words(&self) -> String {
        let how = match self.status.code() {
            Some(code) => format!("ended with exit code {code}"),
            None => format!("was ended by {}", self.status),
        };
        match String::from_utf8_lossy(&self.stderr_tail().unwrap_or_default()).trim() {
            "" => how,
            tail => format!("{how}; its stderr ends with: {tail}"),
        }
    }

    fn stderr_tail(&self) -> io::Result<Vec<u8>> {
        let (mut file, mut tail) = (File::open(self.scratch.path().join(STDERR))?, Vec::new());
        let limit = STDERR_TAIL_BYTES as u64;
        let start = file.metadata()?.len().saturating_sub(limit);
        file.seek(SeekFrom::Start(start))?;
        file.take(limit).read_to_end(&mut tail)?;
        Ok(tail)
    }

    pub(super) fn stdout(&self) -> io::Result<Vec<u8>> {
        self.read(&self.scratch.path().join(STDOUT))
    }

    /// Reads enough of a file to tell it from any that a task may write.
    pub(super) fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        let (limit, mut bytes) = (self.output_limit.saturating_add(1), Vec::new());
        File::open(path)?.take(limit).read_to_end(&mut bytes)?;
        Ok(bytes)
    }

    /// The regular files below `out/`, by their paths there. A task's output has no links either.
    pub(super) fn files(&self) -> io::Result<BTreeMap<String, PathBuf>> {
        let mut files = BTreeMap::new();
        let top = self.scratch.path().join(TASK).join(OUTPUT_FOLDER);
        let mut folders = Vec::from_iter(top.is_dir().then(|| (String::new(), top)));
        while let Some((prefix, folder)) = folders.pop() {
            for entry in fs::read_dir(folder)? {
                let entry = entry?;
                let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
                let kind = entry.file_type()?;
                if kind.is_dir() {
                    folders.push((name + "/", entry.path()));
                } else if kind.is_file() {
                    files.insert(name, entry.path());
                }
            }
        }
        Ok(files)
    }
}
