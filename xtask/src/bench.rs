//! `cargo xtask bench`: builds `manyhands` and the crate `bench` in release, gets what a
//! measurement needs, and runs it. `bench` declares the flags and prints the figures.

use crate::build;
use crate::cargo::{self, Metadata};
use crate::programs::Kernels;
use crate::python;
use crate::step::step;
use crate::test::Engines;
use crate::{json, tools, wheels};
use anyhow::{Context as _, Result, ensure};
use clap::{Args, Subcommand};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Rows of `workloads` that need the whole scientific stack (`crates/bench/src/workloads/python.rs`).
const ANALYSES: [&str; 3] = ["scipy", "pandas", "scikit-learn"];
const STACK: &str =
    "--python 3.12 --with scipy --with pandas --with scikit-learn --with matplotlib";

/// What can be measured.
#[derive(Debug, Subcommand)]
pub(crate) enum Bench {
    /// Votes and certificates a second, and what a vote costs the coordinator.
    #[command(disable_help_flag = true)]
    Dispatch(Flags),
    /// Trivial tasks a second, and the time of a small and a large map in Python, beside Dask.
    #[command(disable_help_flag = true)]
    Throughput(Flags),
    /// The time of Python jobs on thirty stand-in laptops, beside the ideal.
    #[command(disable_help_flag = true)]
    Room(Flags),
    /// Time and memory for 5 GiB of input, a million tasks and 20,000 sockets, beside a tenth.
    #[command(disable_help_flag = true)]
    Scale(Flags),
    /// A cluster with PostgreSQL, S3 and nginx, whose parts are killed or frozen and lose blobs.
    #[command(disable_help_flag = true)]
    Chaos(Flags),
    /// What it costs to get certificates to their storage quorum.
    #[command(disable_help_flag = true)]
    Ledger(Flags),
    /// How much of a core a volunteer's Chromium gives to guests, and how soon.
    #[command(disable_help_flag = true)]
    Browser(Flags),
    /// How much slower and larger programs are after rewriting.
    #[command(disable_help_flag = true)]
    Guests(Flags),
    /// How much slower functions in JavaScript and Python are than programs in Rust, or other
    /// scripts than in node.
    #[command(disable_help_flag = true)]
    Functions(Flags),
    /// How much fuel compiled programs and scripts use in a second.
    #[command(disable_help_flag = true)]
    Fuel(Flags),
    /// What hostile volunteers achieve, in a simulation, beside the theory.
    #[command(disable_help_flag = true)]
    Trust(Flags),
    /// What a job over a new version of shared data computes, and what it adds to the ledger.
    #[command(disable_help_flag = true)]
    Sources(Flags),
    /// What a private sum costs contributors and aggregators, beside the bare library.
    #[command(disable_help_flag = true)]
    Sums(Flags),
    /// How many volunteer cores equal one core of your own, for other people's tools.
    #[command(disable_help_flag = true)]
    Workloads(Flags),
    /// Time and memory of the scheduler alone.
    #[command(disable_help_flag = true)]
    Scheduler(Flags),
    /// How much longer the owner's own program takes beside a volunteer on all cores.
    #[command(disable_help_flag = true)]
    Yielding(Flags),
}

/// Flags for the measurement.
#[derive(Debug, Args)]
pub(crate) struct Flags {
    /// Passed on; --help lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    flags: Vec<String>,
}

/// Builds and measures.
pub(crate) fn run(bench: &Bench) -> Result<()> {
    let (name, Flags { flags }) = match bench {
        Bench::Dispatch(flags) => ("dispatch", flags),
        Bench::Throughput(flags) => ("throughput", flags),
        Bench::Room(flags) => ("room", flags),
        Bench::Scale(flags) => ("scale", flags),
        Bench::Chaos(flags) => ("chaos", flags),
        Bench::Ledger(flags) => ("ledger", flags),
        Bench::Browser(flags) => ("browser", flags),
        Bench::Guests(flags) => ("guests", flags),
        Bench::Functions(flags) => ("functions", flags),
        Bench::Fuel(flags) => ("fuel", flags),
        Bench::Trust(flags) => ("trust", flags),
        Bench::Sources(flags) => ("sources", flags),
        Bench::Sums(flags) => ("sums", flags),
        Bench::Workloads(flags) => ("workloads", flags),
        Bench::Scheduler(flags) => ("scheduler", flags),
        Bench::Yielding(flags) => ("yielding", flags),
    };
    let starts_processes = !matches!(bench, Bench::Trust(_) | Bench::Scheduler(_));
    let counts_instructions =
        matches!(bench, Bench::Guests(_)) && flags.iter().any(|flag| flag == "--instructions");
    let needs_browser = matches!(
        bench,
        Bench::Ledger(_)
            | Bench::Browser(_)
            | Bench::Guests(_)
            | Bench::Sums(_)
            | Bench::Functions(_)
            | Bench::Workloads(_)
    );
    if starts_processes {
        build::embed(Kernels::With)?;
    }
    // One call: each alone would compile shared packages with other features.
    step("manyhands and the measurements, release", || {
        let packages = ["--package", "manyhands", "--package", "bench"];
        cargo::run(&[&["build", "--release", "--locked"], &packages[..]].concat())
    })?;
    let target = Metadata::read()?.target_directory()?;
    let release = target.join("release");
    let mut measure = Command::new(release.join("bench"));
    measure.arg(name).args(flags).stdin(Stdio::null());
    measure.env("MANYHANDS_BINARY", release.join("manyhands"));
    if counts_instructions {
        step("valgrind", tools::valgrind)?;
    } else if needs_browser {
        let is_all = |flag: &String| flag == "all" || flag == "--engines=all";
        let engines = if flags.iter().any(is_all) {
            Engines::All
        } else {
            Engines::Chromium
        };
        engines.install(&target)?;
        engines.tell(&mut measure, &target)?;
    }
    let python = |flags| python::program(&release.join("manyhands"), &target, flags);
    if counts_instructions
        || matches!(
            bench,
            Bench::Functions(_) | Bench::Fuel(_) | Bench::Workloads(_) | Bench::Throughput(_)
        )
    {
        // It also installs npm, which brings node.
        step("zig and esbuild", || tools::compilers(&target))?;
        let program = step("the program python", || python(&[]))?;
        measure.env("MANYHANDS_PYTHON", program);
    }
    if matches!(bench, Bench::Workloads(_)) {
        step("zlib", tools::zlib)?;
        step("build systems for C", tools::build_systems)?;
        step("the program python-numpy", || python(&["--numpy"]))?;
        let has_analysis = chooses_analysis(flags);
        let wheels = step("Pyodide and wheels", || wheels::fill(&target, has_analysis))?;
        if has_analysis {
            let link = || link_stack(&release.join("manyhands"), &target, &wheels);
            measure.env(
                "MANYHANDS_PYTHON_STACK",
                step("the scientific stack", link)?,
            );
        }
        measure.env("MANYHANDS_WHEELS", wheels);
    }
    if matches!(bench, Bench::Chaos(_)) || flags.iter().any(|flag| flag == "--postgres") {
        step("PostgreSQL", tools::postgresql)?;
    }
    if matches!(bench, Bench::Chaos(_)) {
        step("MinIO and nginx", || {
            tools::servers::minio_and_nginx(&target)
        })?;
        measure.env("PATH", tools::path_with(&target.join(tools::BIN))?);
    }
    if matches!(bench, Bench::Workloads(_) | Bench::Throughput(_)) {
        let install = || python::environment(&target, &["dask[distributed]"]);
        measure.env("MANYHANDS_PYTHON_ENVIRONMENT", step("Dask", install)?);
    }
    if matches!(bench, Bench::Room(_)) {
        prepare_room(&mut measure, &release.join("manyhands"), &target)?;
    }
    let status = measure.status().context("cannot start the measurement")?;
    ensure!(status.success(), "the measurement ended with {status}");
    Ok(())
}

fn prepare_room(measure: &mut Command, binary: &Path, target: &Path) -> Result<()> {
    let program = step("the program python", || {
        python::program(binary, target, &[])
    })?;
    let environment = step("Python packages", || python::environment(target, &[]))?;
    measure.env("MANYHANDS_PYTHON", program);
    measure.env("MANYHANDS_PYTHON_ENVIRONMENT", environment);
    Ok(())
}

/// Without the name of a row, `workloads` measures all of them.
fn chooses_analysis(flags: &[String]) -> bool {
    let words = flags.iter().map(String::as_str);
    let rows: Vec<&str> = words
        .filter(|word| word.starts_with(char::is_alphabetic))
        .collect();
    rows.is_empty() || rows.iter().any(|row| ANALYSES.contains(row))
}

/// Links the program of the analyses unless it is up to date, and returns its file.
fn link_stack(binary: &Path, target: &Path, wheels: &Path) -> Result<PathBuf> {
    let data = target.join("python-program");
    let mut command = Command::new(binary);
    command.args(["program", "add-python", "--local", "--json"]);
    command.args(STACK.split(' ')).arg("--data").arg(&data);
    command.arg("--cache").arg(data.join("cache"));
    command.env("MANYHANDS_WHEELS", wheels);
    let printed: serde_json::Value = serde_json::from_str(&tools::output(&mut command)?)?;
    Ok(json::text(&printed, "/file")?.into())
}
