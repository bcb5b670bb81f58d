//! `cargo xtask test`: everything that must hold before a change lands, cheapest first.

mod report;

use crate::axe;
use crate::build;
use crate::cargo::{self, Metadata, compiled_once};
use crate::check;
use crate::demo;
use crate::deny;
use crate::dist;
use crate::examples;
use crate::harness;
use crate::javascript;
use crate::memory_folder;
use crate::programs::{TARGET, TARGET_DIR, WORKSPACE};
use crate::step::{step, summarize};
use crate::tools;
use anyhow::{Context as _, Result, bail, ensure};
use clap::{Args, ValueEnum};
use report::Report;
use std::ffi::OsString;
use std::io::{BufRead as _, BufReader};
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Packages whose unit tests also run as guests.
const RULES: [&str; 2] = ["guest-abi", "shared"];

/// Flags of the tests.
#[derive(Debug, Args)]
pub(crate) struct TestArgs {
    /// The kinds of browsers in which jobs run, and programs must end as natively.
    #[arg(long, value_enum, default_value_t = Engines::Chromium)]
    engines: Engines,
}

/// Kinds of browsers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Engines {
    /// Chromium alone.
    Chromium,
    /// Chromium, Firefox and WebKit.
    All,
}

impl Engines {
    /// Installs what is missing of them. Answers with geckodriver's folder when it is needed.
    pub(crate) fn install(self, target: &Path) -> Result<Option<PathBuf>> {
        step("Chromium", tools::chromium)?;
        if self == Self::Chromium {
            return Ok(None);
        }
        let geckodriver = step("Firefox", || tools::firefox(target))?;
        step("WebKit", tools::webkit)?;
        Ok(Some(geckodriver))
    }

    /// Tells a command which browsers it is to drive.
    pub(crate) fn tell(self, command: &mut Command, geckodriver: Option<&Path>) -> Result<()> {
        if self == Self::All {
            command.env("MANYHANDS_ENGINES", "chromium,firefox,webkit");
        }
        if let Some(folder) = geckodriver {
            command.env("PATH", path_with(folder)?);
        }
        Ok(())
    }
}

/// Runs all steps and says how long each took; the last line is the sum of all tests.
pub(crate) fn everything(args: &TestArgs) -> Result<()> {
    let passed = all_steps(args);
    summarize();
    println!("tests: {} passed, 0 failed", passed?);
    Ok(())
}

/// Answers with the number of tests that passed.
fn all_steps(args: &TestArgs) -> Result<u64> {
    step("format", check::format)?;
    step("packages, licences and sources", deny::check)?;
    step("C compiler", tools::c_compiler)?;
    build::guest_programs()?;
    let target = Metadata::read()?.target_directory()?;
    let (web, beside) = std::thread::scope(|scope| {
        let beside = scope.spawn(|| beside_the_web_part(args.engines, &target));
        (build::web_part(), beside.join())
    });
    web?;
    let beside = beside.unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
    // It embeds the web part.
    step("lints and build", || {
        let all = ["build", "--workspace", "--all-targets", "--locked"];
        cargo::finish(linted(&[&all[..], &["--profile", "test"]].concat()))
    })?;
    let own = step("tests", || {
        let mut tests = linted(&["test", "--workspace", "--locked", "--no-fail-fast"]);
        prepare(&mut tests);
        tests.env("MANYHANDS_WASM_TESTS", &beside.in_wasm);
        tests.env("MANYHANDS_EXAMPLES", &beside.examples);
        tests.env("MANYHANDS_JAVASCRIPT", &beside.javascript);
        args.engines
            .tell(&mut tests, beside.geckodriver.as_deref())?;
        count(tests)
    })?;
    let binary = target.join("debug/manyhands");
    let packages = dist::pack_for_tests(&binary, &target)?;
    let installed = step("tests of the packages", || {
        let chosen = ["--test", "end_to_end", "--", "--ignored", "installed"];
        let mut tests = linted(&[&["test", "--workspace", "--locked"], &chosen[..]].concat());
        tests.env("MANYHANDS_PACKAGES", packages);
        count(tests)
    })?;
    step("the demo", || demo::rehearse(binary))?;
    Ok(own
        .saturating_add(beside.of_programs)
        .saturating_add(installed))
}

/// [`cargo::linted`] without incremental compilation, unless `CARGO_INCREMENTAL` asks for it.
fn linted(args: &[&str]) -> Command {
    compiled_once(cargo::linted(args))
}

/// What [`beside_the_web_part`] has made and found out.
struct Beside {
    geckodriver: Option<PathBuf>,
    /// The folder with the examples of docs/programs.
    examples: PathBuf,
    /// The module of the program `javascript`.
    javascript: PathBuf,
    /// Test programs of the rules as guests, as a search path.
    in_wasm: OsString,
    /// Number of tests of the guest programs that passed.
    of_programs: u64,
}

/// Steps that use other target folders than the web part, so that cargo runs both at once. Each
/// alone leaves a core idle for minutes, while it optimises or links one large module.
fn beside_the_web_part(engines: Engines, target: &Path) -> Result<Beside> {
    let of_programs = step("lints and tests of the guest programs", || {
        // The tests alone would not compile the programs' own `main`.
        let all = ["build", "--all-targets", "--locked", WORKSPACE, TARGET_DIR];
        cargo::finish(linted(&all))?;
        count(linted(&["test", "--locked", WORKSPACE, TARGET_DIR]))
    })?;
    step("PostgreSQL", tools::postgresql)?;
    let geckodriver = engines.install(target)?;
    step("Python", tools::python)?;
    step("axe-core", || axe::fetch(target))?;
    step("compilers of the examples", || {
        tools::c_for_wasi()?;
        tools::install_npm()?;
        tools::go(target)
    })?;
    let examples = target.join("examples");
    step("the examples in Rust", || examples::build(&examples))?;
    let javascript = step("the program javascript", || {
        javascript::lint()?;
        javascript::build_module()
    })?;
    let in_wasm = step("tests of the rules, for wasm", || {
        let built = tests_in_wasm()?;
        std::env::join_paths(built).context("the target directory cannot stand in a search path")
    })?;
    Ok(Beside {
        geckodriver,
        examples,
        javascript,
        in_wasm,
        of_programs,
    })
}

/// Tells a command how many tests run at once, and where they keep their files.
pub(crate) fn prepare(tests: &mut Command) {
    // Tests often wait for processes and browsers. With more threads, the browsers need more CPU
    // time and the tests end no sooner.
    let threads = std::thread::available_parallelism().map_or(2, NonZero::get) * 2;
    tests.env("RUST_TEST_THREADS", threads.to_string());
    if let Some(folder) = memory_folder::find() {
        tests.env("TMPDIR", folder);
    }
}

/// Builds the test programs of the rules as guests, and says where they are. With one call of cargo
/// they share their dependencies.
fn tests_in_wasm() -> Result<Vec<PathBuf>> {
    let args = ["test", "--locked", "--lib", "--target", TARGET];
    let mut build = compiled_once(cargo::command(&args));
    for package in RULES {
        // Without optimisation, a test program would be too large for a guest.
        let level = format!("profile.dev.package.{package}.opt-level=1");
        build.args(["--package", package, "--config", &level]);
    }
    // With debug information it comes close to the 16 MiB that a module may have.
    build.env("CARGO_PROFILE_DEV_DEBUG", "false");
    let harnesses = harness::build(build)?.into_iter();
    let programs: Vec<PathBuf> = harnesses.map(|harness| harness.executable).collect();
    ensure!(
        programs.len() == RULES.len(),
        "cargo names the test programs {programs:?}"
    );
    Ok(programs)
}

/// The search path with this folder in front.
fn path_with(folder: &Path) -> Result<OsString> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = std::iter::once(folder.to_owned()).chain(std::env::split_paths(&path));
    std::env::join_paths(folders).context("the target directory cannot stand in a search path")
}

/// Runs a `cargo test` and adds up what its harnesses report.
fn count(mut command: Command) -> Result<u64> {
    command.stdin(Stdio::null()).stdout(Stdio::piped());
    let mut child = command.spawn().context("cannot start cargo")?;
    let stdout = child.stdout.take().context("cargo has no output")?;
    let mut report = Report::default();
    for line in BufReader::new(stdout).lines() {
        let line = line.context("cannot read what cargo prints")?;
        println!("{line}");
        report.read(&line);
    }
    let status = child.wait().context("cannot wait for cargo")?;
    if !status.success() {
        bail!("cargo test ended with {status}\n{}", report.panics());
    }
    ensure!(report.passed() > 0, "cargo test ran no test");
    Ok(report.passed())
}
