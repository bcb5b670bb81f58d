//! `cargo xtask test`: builds the tests, prepares what the chosen suites need, and runs them.

mod args;
mod cpu_time;
mod machine;
mod main_paths;
mod needs;
mod passed;
mod report;
mod selection;
mod suites;

pub(crate) use args::{Engines, TestArgs};

use crate::cargo::{self, Metadata, compiled_once};
use crate::harness::{self, Harness};
use crate::programs::{Kernels, TARGET_DIR, WORKSPACE};
use crate::step::{step, summarize};
use crate::{
    build, check, client_only, cross, demo, deny, javascript, memory_folder, node_client, python,
    tools, workflows,
};
use anyhow::{Result, bail, ensure};
use clap::ValueEnum as _;
use needs::{Need, Supplies};
use passed::{Passed, clean_commit};
use report::Report;
use selection::Test;
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::num::NonZero;
use std::process::Command;
use suites::Suite;

/// Arguments of cargo for the tests of the workspace, and for those of the guest programs. Cargo
/// builds the end-to-end tests only by name, and then no others.
const OWN_TESTS: &[&str] = &["test", "--locked", "--workspace"];
const END_TO_END_TESTS: &[&str] = &["test", "--locked", "--workspace", "--test", "end_to_end"];
const PROGRAM_TESTS: &[&str] = &["test", "--locked", WORKSPACE, TARGET_DIR];
/// Names of the parts of a run that are not suites.
const LINTS: &str = "lints";
const DEMOS: &str = "demos";
/// File in the target directory with the time of each test, and how many of them are printed.
const TIMES: (&str, usize) = ("test-times.txt", 10);
/// Variable with the seed of the random tests.
const SEED: &str = "PROPTEST_RNG_SEED";

/// Runs the chosen parts, even after one of them has failed, and prints a summary.
pub(crate) fn run(args: &TestArgs) -> Result<()> {
    let (seed, commit) = (seed()?, clean_commit());
    ensure!(
        !args.resume || commit.is_some(),
        "--resume needs a git clone without uncommitted changes: commit them, or leave out --resume"
    );
    step("C compiler", tools::c_compiler)?;
    let target = Metadata::read()?.target_directory()?;
    let mut run = Run {
        args,
        passed: Passed::new(&target, commit, format!("{seed} {:?}", args.engines)),
        supplies: Supplies::new(args.engines, !args.ci, target.clone()),
        report: Report::default(),
        failures: Vec::new(),
    };
    run.all_parts()?;

    let (times, file) = (run.report.times(), target.join(TIMES.0));
    std::fs::write(&file, times.join("\n") + "\n")?;
    eprintln!("==> slowest tests (all are in {})", file.display());
    for line in times.iter().take(TIMES.1) {
        eprintln!("{line}");
    }
    summarize();
    eprintln!("random tests: {seed}");
    println!("{}", run.report.summary());
    ensure!(
        run.failures.is_empty(),
        "{}\n{}",
        run.failures.join("\n"),
        run.report.panics()
    );
    Ok(())
}

struct Run<'a> {
    args: &'a TestArgs,
    passed: Passed,
    supplies: Supplies,
    report: Report,
    failures: Vec<String>,
}

impl Run<'_> {
    fn all_parts(&mut self) -> Result<()> {
        let args = self.args;
        let has_lints = args.has_lints_and_demos() && self.is_due(LINTS);
        let mut suites = Suite::value_variants().to_vec();
        suites.retain(|suite| args.has_suite(*suite) && self.is_due(suite.name()));
        if has_lints {
            // They take seconds, so their errors come before the long build.
            step("format", check::format)?;
            step("packages, licences and sources", deny::check)?;
        }
        let harnesses = if args.is_default() {
            build_like_the_demo()?
        } else {
            self.build_for(&suites, has_lints)?
        };
        let tests = self.choose(selection::list(&harnesses, args.filter.as_deref())?)?;
        if has_lints {
            self.part(LINTS, |_| step("lints of the binaries", lint_binaries))?;
        }
        for suite in suites {
            let own: Vec<&Test<'_>> = tests.iter().filter(|test| test.suite == suite).collect();
            if !own.is_empty() {
                self.part(suite.name(), |run| run.suite(suite, own))?;
            }
        }
        if args.has_lints_and_demos() && self.is_due(DEMOS) {
            self.part(DEMOS, |run| {
                step(DEMOS, || demo::rehearse(&run.supplies.binary()))
            })?;
        }
        Ok(())
    }

    /// False for a part that `--resume` leaves out, which is then noted in the report.
    fn is_due(&mut self, part: &'static str) -> bool {
        let has_passed = self.args.resume && self.passed.contains(part);
        if has_passed {
            self.report.passed_before(part);
        }
        !has_passed
    }

    /// Runs one part, and records whether it has passed.
    fn part(&mut self, name: &str, work: impl FnOnce(&mut Self) -> Result<()>) -> Result<()> {
        match work(self) {
            Ok(()) if self.args.has_whole_suites() => {
                self.passed.add(name, clean_commit().as_deref())
            }
            Ok(()) => Ok(()),
            Err(error) => {
                eprintln!("{error:#}");
                self.failures.push(format!("{error:#}"));
                self.passed.remove(name)
            }
        }
    }

    /// Builds the test programs with clippy and the profile `test`, which optimises more packages.
    ///
    /// Other work runs during the build of the pages. It uses other target folders, so cargo allows
    /// both at once, and each alone leaves a core idle for minutes.
    fn build_for(&mut self, suites: &[Suite], has_lints: bool) -> Result<Vec<Harness>> {
        let needs = if self.args.ci {
            suites::needs_of(main_paths::all())
        } else if self.args.filter.is_none() {
            suites::needs_of(suites.iter().flat_map(|suite| suite.folders()))
        } else {
            // Only the test programs know which tests match.
            BTreeSet::new()
        };
        build::guest_programs()?;
        let is_ci = self.args.ci;
        let (supplies, has_pages) = (&mut self.supplies, needs.contains(&Need::Pages));
        let mut harnesses = std::thread::scope(|scope| {
            let pages = scope.spawn(|| has_pages.then(build::web_part).transpose());
            needs
                .range(..Need::Pages)
                .try_for_each(|need| supplies.add(*need))?;
            if has_lints {
                step("lints of Python", || python::lint(&supplies.target))?;
                step("lints of the npm package", node_client::lint)?;
                supplies.add(Need::Clang)?;
                step("lints of the program javascript", javascript::lint)?;
                step("lints of the workflows", || {
                    workflows::lint(&supplies.target)
                })?;
                step("the check of the client for Windows", client_only::check)?;
                if !is_ci {
                    step("the check for Windows and macOS", cross::check)?;
                }
            }
            let built = step("build of the programs' tests", || {
                harness::build(linted(PROGRAM_TESTS))
            });
            pages
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
            built
        })?;
        harnesses.extend(step("build with lints", build_with_lints)?);
        if has_pages {
            supplies.prepared.insert(Need::Pages);
        }
        Ok(harnesses)
    }

    /// Keeps the tests that the flags choose, and counts the others in the report.
    fn choose<'a>(&mut self, mut tests: Vec<Test<'a>>) -> Result<Vec<Test<'a>>> {
        let args = self.args;
        let filter = args.filter.as_deref().unwrap_or_default();
        let Some(first_suite) = tests.first().map(|test| test.suite.name()) else {
            bail!("no test has `{filter}` in its name");
        };
        if args.ci {
            main_paths::check(&tests.iter().map(|test| &*test.path).collect::<Vec<_>>())?;
        }
        tests.retain(|test| {
            let is_in_ci = || test.suite == Suite::Core || main_paths::contains(&test.path);
            let is_chosen = args.has_suite(test.suite) && (!args.ci || is_in_ci());
            if !is_chosen {
                self.report.leave_out(test.suite);
            }
            is_chosen
        });
        ensure!(
            !tests.is_empty(),
            "`{filter}` matches only tests of other suites: run `cargo xtask test --suite {first_suite} {filter}`"
        );
        Ok(tests)
    }

    /// Prepares and runs these tests of a suite, except those that this machine cannot run.
    fn suite(&mut self, suite: Suite, tests: Vec<&Test<'_>>) -> Result<()> {
        let mut possible = Vec::new();
        for test in tests {
            match &test.ignored {
                Some(reason) if !machine::can_run(reason, &self.supplies.target) => {
                    let is_main_path = self.args.ci && suite != Suite::Core;
                    ensure!(!is_main_path, "CI must run {}, which {reason}", test.path);
                    self.report.skip(reason);
                }
                _ => possible.push(test),
            }
        }
        ensure!(
            !possible.is_empty(),
            "none of the chosen tests can run on this machine"
        );
        let needs = suites::needs_of(possible.iter().map(|test| &*test.path));
        needs.iter().try_for_each(|need| self.supplies.add(*need))?;
        let tell = |command: &mut Command| {
            prepare(command);
            self.supplies.tell(command, &needs)
        };
        step(&format!("suite {}", suite.name()), || {
            self.report
                .measure(suite, |report| selection::run(&possible, tell, report))
        })
    }
}

/// Builds the test programs with the demo's profile and compiler, so that each reuses the other's
/// build.
fn build_like_the_demo() -> Result<Vec<Harness>> {
    build::embed_programs(Kernels::Without)?;
    step("build", || {
        let mut harnesses = Vec::new();
        for call in [PROGRAM_TESTS, OWN_TESTS, END_TO_END_TESTS] {
            let cargo = cargo::command(&[call, &["--profile", "dev"]].concat());
            harnesses.extend(harness::build(compiled_once(cargo))?);
        }
        Ok(harnesses)
    })
}

/// Builds all test programs of the workspace.
fn build_with_lints() -> Result<Vec<Harness>> {
    let mut harnesses = harness::build(linted(OWN_TESTS))?;
    harnesses.extend(harness::build(linted(END_TO_END_TESTS))?);
    Ok(harnesses)
}

/// Compiles what the test programs leave out: each `main`, and the examples in comments.
fn lint_binaries() -> Result<()> {
    let all = ["build", "--all-targets", "--locked", "--profile", "test"];
    cargo::finish(linted(&[&all[..], &["--workspace"]].concat()))?;
    cargo::finish(linted(&[&all[..], &[WORKSPACE, TARGET_DIR]].concat()))?;
    cargo::finish(linted(&[PROGRAM_TESTS, &["--doc"]].concat()))
}

fn seed_value() -> OsString {
    std::env::var_os(SEED).unwrap_or_else(|| "1".into())
}

/// The seed as one would set it in a shell.
/// With anything but a number, proptest would draw a seed that nobody knows.
pub(crate) fn seed() -> Result<String> {
    let seed = seed_value();
    let seed = seed.to_string_lossy();
    ensure!(seed.parse::<u64>().is_ok(), "set {SEED} to a whole number");
    Ok(format!("{SEED}={seed}"))
}

/// [`cargo::linted`] without incremental compilation, unless `CARGO_INCREMENTAL` asks for it.
fn linted(args: &[&str]) -> Command {
    compiled_once(cargo::linted(args))
}

/// Tells a command how many tests run at once, their seed, and where they keep their files.
pub(crate) fn prepare(tests: &mut Command) {
    // Tests often wait for processes and browsers. With more threads, the browsers need more CPU
    // time and the tests end no sooner.
    let threads = std::thread::available_parallelism().map_or(2, NonZero::get) * 2;
    tests.env("RUST_TEST_THREADS", threads.to_string());
    tests.env(SEED, seed_value());
    if let Some(folder) = memory_folder::find() {
        tests.env("TMPDIR", folder);
    }
}
