//! Project tasks: `cargo xtask build | programs | javascript | web | wheels | dist | check | test |
//! compat | demo | bench`.
//!
//! Runs cargo and the built programs as processes and links none of them.

mod axe;
mod bench;
mod build;
mod cargo;
mod check;
mod client_only;
mod compat;
mod cross;
mod demo;
mod deny;
mod dist;
mod emulators;
mod examples;
mod frozen_scheduler;
mod harness;
mod javascript;
mod json;
mod memory_folder;
mod node_client;
mod programs;
mod python;
mod python_runtime;
mod step;
mod test;
mod tools;
mod wasm_targets;
mod web;
mod wheels;
mod workflows;

use clap::{Parser, Subcommand};
use std::path::PathBuf;
use std::process::ExitCode;

/// Builds, tests and demonstrates Manyhands.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Args {
    #[command(subcommand)]
    task: Task,
}

#[derive(Debug, Subcommand)]
enum Task {
    /// Build the guest programs and the web part, then `manyhands` in release.
    Build,
    /// Build only the guest programs, which the coordinator embeds.
    Programs,
    /// Build the module of the program `javascript`, which is part of the repository. Needs clang.
    Javascript,
    /// Build the C runtime of the Python programs, which is part of the repository.
    PythonRuntime,
    /// Build the module that replays event logs up to version 0.5.0, which is part of the
    /// repository. Needs that version's commit.
    FrozenScheduler,
    /// Build only the web part, which the coordinator embeds: the pages and the browser's workers.
    Web,
    /// Fetch Pyodide and the wheels that tests link into a folder, and print its path.
    Wheels(wheels::WheelsArgs),
    /// Check a change while you work on it: format, lints, unit tests. Under a minute when warm.
    Check,
    /// Check that everything compiles for Windows and macOS.
    CrossCheck,
    /// Build the web part of a release into a folder, for the build script of `bundle`.
    #[command(hide = true)]
    ReleasePages { folder: PathBuf },
    /// The same without optimisation.
    #[command(hide = true)]
    DebugPages { folder: PathBuf },
    /// Build a tarball, a Debian package and a wheel of `manyhands`, with the program `python`,
    /// completions, manual pages and a systemd unit. With --target, build packages for other
    /// systems.
    Dist(dist::DistArgs),
    /// Run the core tests, which need only Rust and a C compiler, or other suites.
    Test(test::TestArgs),
    /// Test that processes of the released versions work with those of this one.
    Compat(compat::CompatArgs),
    /// Build and start `manyhands demo`, add a volunteer that lies, and show the verified result of
    /// a word count.
    Demo(demo::DemoArgs),
    /// Run benchmarks, in release mode.
    #[command(subcommand)]
    Bench(bench::Bench),
}

fn main() -> ExitCode {
    let done = match Args::parse().task {
        Task::Build => build::release(),
        Task::Programs => build::guest_programs(),
        Task::Javascript => javascript::replace_module(),
        Task::PythonRuntime => python_runtime::replace(),
        Task::FrozenScheduler => frozen_scheduler::replace_module(),
        Task::Web => build::web_part(),
        Task::Wheels(args) => wheels::run(&args),
        Task::Check => check::run(),
        Task::CrossCheck => cross::check(),
        Task::DebugPages { folder } => build::debug_pages(&folder),
        Task::ReleasePages { folder } => build::release_pages(&folder),
        Task::Dist(args) => dist::run(&args),
        Task::Test(args) => test::run(&args),
        Task::Compat(args) => compat::run(&args),
        Task::Demo(args) => demo::run(&args),
        Task::Bench(bench) => bench::run(&bench),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("xtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}
