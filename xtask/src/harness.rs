//! Builds test programs with cargo, and runs several of them at once. Cargo runs them one by one,
//! so cores are idle while each waits for its slowest test.

use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;
use std::io::Write as _;
use std::num::NonZero;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};

/// A test program, from the message `compiler-artifact` (The Cargo Book, "External tools").
#[derive(Debug, Deserialize)]
pub(crate) struct Harness {
    pub(crate) executable: PathBuf,
    manifest_path: PathBuf,
    target: Target,
    profile: Profile,
}

#[derive(Debug, Deserialize)]
struct Target {
    name: String,
}

#[derive(Debug, Deserialize)]
struct Profile {
    /// False for the binaries that cargo builds for integration tests to start.
    test: bool,
}

/// Builds what this `cargo test` would run, and returns it in the order of the names.
pub(crate) fn build(mut cargo: Command) -> Result<Vec<Harness>> {
    cargo.args(["--no-run", "--message-format", "json-render-diagnostics"]);
    let output = cargo.stderr(Stdio::inherit()).output();
    let output = output.context("cannot start cargo")?;
    let status = output.status;
    ensure!(status.success(), "cargo ended with {status}");
    let messages = String::from_utf8_lossy(&output.stdout);
    let programs = messages.lines().map(serde_json::from_str::<Harness>);
    let mut harnesses: Vec<_> = programs.flatten().filter(|it| it.profile.test).collect();
    ensure!(!harnesses.is_empty(), "cargo built no test");
    harnesses.sort_by(|one, other| one.target.name.cmp(&other.target.name));
    Ok(harnesses)
}

/// Runs all test programs, one for each core at a time. Prints the output of each when it ends.
/// `prepare` adds arguments and variables. The error names the programs that failed.
pub(crate) fn run_all(harnesses: &[Harness], prepare: impl Fn(&mut Command) + Sync) -> Result<()> {
    let waiting = Mutex::new(harnesses.iter());
    let next = || {
        waiting
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .next()
    };
    let work = || -> Vec<String> {
        let results = std::iter::from_fn(next).map(|harness| harness.run(&prepare));
        let errors = results.filter_map(Result::err);
        errors.map(|error| format!("{error:#}")).collect()
    };
    let cores = std::thread::available_parallelism().map_or(2, NonZero::get);
    let failed: Vec<String> = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        let ended = workers.into_iter().map(std::thread::ScopedJoinHandle::join);
        ended
            .flat_map(|errors| errors.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            .collect()
    });
    ensure!(failed.is_empty(), "{}", failed.join("; "));
    Ok(())
}

impl Harness {
    /// Name of its crate, such as `shared` or `end_to_end`.
    pub(crate) fn name(&self) -> &str {
        &self.target.name
    }

    /// Starts it as cargo does (cargo-test(1), "Working directory of tests").
    pub(crate) fn command(&self) -> Command {
        let package = self.manifest_path.parent().expect("a file is in a folder");
        let mut command = Command::new(&self.executable);
        command.current_dir(package).stdin(Stdio::null());
        command.env("CARGO_MANIFEST_DIR", package);
        command
    }

    fn run(&self, prepare: impl Fn(&mut Command)) -> Result<()> {
        let (name, mut command) = (self.name(), self.command());
        prepare(&mut command);
        let output = command.output();
        let output = output.with_context(|| format!("cannot start the tests of {name}"))?;
        let mut stdout = std::io::stdout().lock();
        writeln!(stdout, "tests of {name}:")?;
        stdout.write_all(&output.stderr)?;
        stdout.write_all(&output.stdout)?;
        let status = output.status;
        ensure!(status.success(), "the tests of {name} ended with {status}");
        Ok(())
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::{Harness, Profile, Target, run_all};

    pub(crate) fn harness(name: &str, executable: &str) -> Harness {
        Harness {
            executable: executable.into(),
            manifest_path: "/Cargo.toml".into(),
            target: Target { name: name.into() },
            profile: Profile { test: true },
        }
    }

    #[test]
    fn every_program_runs_and_each_that_fails_is_named() {
        let all = [("a", "false"), ("b", "true"), ("c", "true"), ("d", "false")];
        let all = all.map(|(name, executable)| harness(name, executable));
        let error = run_all(&all, |_| {}).unwrap_err().to_string();
        let is_named = |name| error.contains(&format!("the tests of {name} ended"));
        assert_eq!(
            ["a", "b", "c", "d"].map(is_named),
            [true, false, false, true]
        );
        run_all(&all[1..3], |_| {}).unwrap();
    }
}
