//! Measurements of the project. `cargo xtask bench` builds this program and `manyhands` in release,
//! and passes the flags on.

mod browser;
mod chance;
mod chaos;
mod dispatch;
mod functions;
mod guests;
mod job;
mod latency;
mod ledger;
mod node;
mod process;
mod process_tree;
mod room;
mod scale;
mod scheduler;
mod sources;
mod sums;
mod table;
mod throughput;
mod trust;
mod volunteer_pair;
mod workloads;
mod yielding;

use anyhow::{Context as _, Result};
use clap::{Parser, Subcommand};
use serde::Serialize;
use std::fmt::Display;

#[derive(Debug, Parser)]
#[command(name = "cargo xtask bench", bin_name = "cargo xtask bench")]
struct Args {
    #[command(subcommand)]
    measurement: Measurement,
}

#[derive(Debug, Subcommand)]
enum Measurement {
    /// Votes and certificates a second, the coordinator's CPU for each, latency, memory of idle
    /// connections
    Dispatch(Measured<dispatch::Options>),
    /// Trivial tasks a second, and the time of a small and a large map in Python, beside Dask
    Throughput(Measured<throughput::Options>),
    /// The time of Python jobs on thirty stand-in laptops, beside the ideal
    Room(Measured<room::Options>),
    /// Time and memory for 5 GiB of input, a million tasks and 20,000 sockets, beside a tenth
    Scale(Measured<scale::Options>),
    /// A cluster with PostgreSQL, S3 and nginx, whose parts are killed or frozen and lose blobs
    Chaos(Measured<chaos::Options>),
    /// Certificates on their way to the storage quorum: CPU of coordinator and storage nodes,
    /// latency, bytes
    Ledger(Measured<ledger::Options>),
    /// A volunteer's Chromium: the guests' part of a core, time to the first verified vote, sizes
    /// of what is loaded
    Browser(Measured<()>),
    /// What rewriting costs the kernels in wasmi, in wasmtime and in browsers, and how many bytes
    /// it adds
    Guests(Measured<guests::Options>),
    /// Three small jobs as functions in JavaScript and Python, and as programs in Rust: natively,
    /// in a browser, and in node and python3. Or other scripts in JavaScript, beside node
    Functions(Measured<functions::scripts::Options>),
    /// Fuel for a second of wasmi: the kernels, and scripts in JavaScript and Python
    Fuel(Measured<()>),
    /// Simulated volunteers, some of them hostile: wrong answers, runs, bans and the ends of jobs,
    /// beside the theory
    Trust(Measured<trust::Options>),
    /// A new version of shared data: what a job over it computes, and what it adds to the ledger
    Sources(Measured<sources::Options>),
    /// A private sum: a report's time natively and in Chromium, and the aggregators' CPU and memory
    Sums(Measured<sums::Options>),
    /// Other people's tools, unchanged: how many volunteer cores equal one core of your own
    Workloads(Measured<workloads::Options>),
    /// How much longer the owner's own program takes beside a volunteer on all cores
    Yielding(Measured<()>),
    /// The scheduler alone: time for each kind of event, memory for nodes and tasks
    Scheduler,
}

#[derive(Debug, clap::Args)]
struct Measured<Options: clap::Args> {
    #[command(flatten)]
    options: Options,
    /// Print the figures as JSON
    #[arg(long)]
    json: bool,
}

impl<Options: clap::Args> Measured<Options> {
    /// Measures and prints.
    fn show<Figures: Serialize + Display>(
        &self,
        measure: impl FnOnce(&Options) -> Result<Figures>,
    ) -> Result<()> {
        let figures = measure(&self.options)?;
        if self.json {
            println!("{}", serde_json::to_string_pretty(&figures)?);
        } else {
            print!("{figures}");
        }
        Ok(())
    }
}

fn main() -> Result<()> {
    // One thread: the other cores are for what is measured.
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .context("cannot start the runtime")?;
    match Args::parse().measurement {
        Measurement::Dispatch(measured) => {
            measured.show(|options| runtime.block_on(dispatch::run(options)))
        }
        Measurement::Throughput(measured) => {
            measured.show(|options| runtime.block_on(throughput::run(options)))
        }
        Measurement::Room(Measured { options, json }) => {
            runtime.block_on(room::run(&options, json))
        }
        Measurement::Scale(measured) => {
            measured.show(|options| runtime.block_on(scale::run(options)))
        }
        Measurement::Chaos(measured) => measured.show(|options| Ok(chaos::run(options))),
        Measurement::Ledger(measured) => {
            measured.show(|options| runtime.block_on(ledger::run(options)))
        }
        Measurement::Browser(measured) => measured.show(|()| browser::run()),
        Measurement::Guests(measured) if measured.options.run_task => {
            guests::instructions::run_task()
        }
        Measurement::Guests(measured) if measured.options.instructions => {
            measured.show(|_| guests::instructions::run())
        }
        Measurement::Guests(measured) => measured.show(|options| Ok(guests::run(options))),
        Measurement::Functions(measured) if measured.options.scripts.is_empty() => {
            measured.show(|_| functions::run())
        }
        Measurement::Functions(measured) => measured.show(functions::scripts::run),
        Measurement::Fuel(measured) => measured.show(|()| functions::fuel::run()),
        Measurement::Trust(measured) => measured.show(trust::run),
        Measurement::Sources(measured) => {
            measured.show(|options| runtime.block_on(sources::run(options)))
        }
        Measurement::Sums(measured) => {
            measured.show(|options| runtime.block_on(sums::run(options)))
        }
        Measurement::Workloads(measured) => measured.show(workloads::run),
        Measurement::Yielding(measured) => measured.show(|()| yielding::run()),
        Measurement::Scheduler => {
            scheduler::run();
            Ok(())
        }
    }
}
