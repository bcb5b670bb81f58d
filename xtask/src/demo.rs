//! `cargo xtask demo`: `manyhands demo` with a fourth volunteer that lies, and a whole job.

mod corpus;
mod interrupt;
mod private;
mod processes;
mod report;
mod server;
mod words;

use crate::build;
use crate::cargo::Metadata;
use crate::step::step;
use anyhow::{Context as _, Result, ensure};
use clap::Args;
use interrupt::Interrupt;
use processes::Processes;
use serde_json::Value;
use server::Server;
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

/// The three volunteers of `manyhands demo`, and the liar.
const VOLUNTEERS: u64 = 4;
/// Longest time for the coordinator to start, and for the volunteers to join.
const START_LIMIT: Duration = Duration::from_mins(1);

#[derive(Debug, Args)]
pub(crate) struct DemoArgs {
    /// Port of the coordinator on 127.0.0.1.
    #[arg(long, default_value_t = 8080)]
    port: u16,
    /// Exit once the result is shown, instead of serving on until Ctrl-C.
    #[arg(long)]
    once: bool,
    /// Show a private sum instead: five contributors, one of whom cheats.
    #[arg(long)]
    private: bool,
}

/// Builds everything and runs the demo. Fails if the result differs from a local run.
pub(crate) fn run(args: &DemoArgs) -> Result<()> {
    port_is_free(args.port)?;
    let target = Metadata::read()?.target_directory()?;
    let binary = build::trial(&target)?;
    let folder = target.join("demo").join(args.port.to_string());
    run_with(binary, folder, args, &Interrupt::listen()?)
}

/// Runs both demos with this binary on free ports, each until its result.
pub(crate) fn rehearse(binary: &Path) -> Result<()> {
    let folder = Metadata::read()?.target_directory()?.join("demo/rehearsal");
    let interrupt = Interrupt::listen()?;
    for private in [false, true] {
        let args = DemoArgs {
            port: free_port()?,
            once: true,
            private,
        };
        run_with(binary.to_owned(), folder.clone(), &args, &interrupt)?;
    }
    Ok(())
}

fn free_port() -> Result<u16> {
    let any = TcpListener::bind((Ipv4Addr::LOCALHOST, 0));
    let address = any.and_then(|any| any.local_addr());
    Ok(address.context("no port is free")?.port())
}

fn run_with(
    binary: PathBuf,
    folder: PathBuf,
    args: &DemoArgs,
    interrupt: &Interrupt,
) -> Result<()> {
    let demo = Demo {
        binary,
        folder,
        server: Server::new(args.port),
    };
    port_is_free(args.port)?;
    empty_folder(&demo.folder)?;
    let mut processes = Processes::new();
    if args.private {
        private::run(&demo, &mut processes, interrupt)?;
    } else {
        let input = demo.folder.join("input.rs");
        let metadata = Metadata::read()?;
        step(
            "input: the first 32 MiB of .rs files of all packages",
            || corpus::write(&metadata.package_folders()?, &input),
        )?;
        demo.start(&mut processes, interrupt, args)?;
        let counts = demo.count_words(&mut processes, interrupt, &input)?;
        demo.show(&mut processes, interrupt, &input, &counts)?;
    }
    if !args.once {
        println!("page: {}", demo.server.url());
        println!("logs: {}", demo.folder.display());
        println!("serving on until Ctrl-C");
        processes.watch(interrupt)?;
    }
    Ok(())
}

#[derive(Debug)]
struct Demo {
    binary: PathBuf,
    folder: PathBuf,
    server: Server,
}

/// A finished job.
#[derive(Debug)]
struct FinishedJob {
    output: PathBuf,
    /// Last object that `job submit --json` printed.
    job: Value,
    time: Duration,
}

impl Demo {
    fn manyhands(&self, args: &[&str]) -> Command {
        let mut command = Command::new(&self.binary);
        command.args(args);
        command.env("MANYHANDS_CACHE", self.folder.join("cache"));
        command.env("MANYHANDS_PRIORITY", "normal");
        command
    }

    /// Starts the coordinator and the volunteers, and waits until all are connected.
    fn start(
        &self,
        processes: &mut Processes,
        interrupt: &Interrupt,
        args: &DemoArgs,
    ) -> Result<()> {
        step("start of manyhands demo", || {
            let mut demo = self.manyhands(&["demo", "--port", &args.port.to_string()]);
            demo.arg("--data").arg(self.folder.join("coordinator"));
            if args.once {
                demo.args(["--no-browser", "--no-python"]);
            }
            processes.start("demo", demo, &self.folder)?;
            processes.wait_until(interrupt, START_LIMIT, "the server to be ready", || {
                self.server.is_ready()
            })
        })?;
        step("start of a fourth volunteer, which lies", || {
            let mut liar = self.manyhands(&["volunteer", "--url", &self.server.url()]);
            liar.args(["--slots", "1", "--misbehave", "wrong-output"]);
            liar.arg("--data").arg(self.folder.join("liar"));
            processes.start("liar", liar, &self.folder)?;
            // It exits once it is banned for votes that the referee refuted.
            processes.may_end("liar");
            processes.wait_until(interrupt, START_LIMIT, "the volunteers to join", || {
                self.server.known_nodes() >= VOLUNTEERS
            })
        })
    }

    /// Submits the job and waits for its verified result.
    fn count_words(
        &self,
        processes: &mut Processes,
        interrupt: &Interrupt,
        input: &Path,
    ) -> Result<FinishedJob> {
        step(
            "word count by the volunteers, voted, verified, reduced",
            || {
                let output = self.folder.join("counts.tsv");
                let url = self.server.url();
                let mut submit =
                    self.manyhands(&["job", "submit", "--url", &url, "--json", "--wait"]);
                submit.args([
                    "--program",
                    "wordcount",
                    "--split",
                    "lines:256KiB",
                    "--trust",
                    "3",
                ]);
                submit.args(["--title", "words of Rust sources"]);
                submit.arg("--data").arg(self.folder.join("submitter"));
                submit
                    .arg("--input")
                    .arg(input)
                    .arg("--output")
                    .arg(&output);
                let started = Instant::now();
                let printed = processes.run(interrupt, submit, &self.folder.join("job.json"))?;
                let time = started.elapsed();
                let job = report::finished_job(&printed)?;
                Ok(FinishedJob { output, job, time })
            },
        )
    }

    /// Prints the result and compares it with a local run.
    fn show(
        &self,
        processes: &mut Processes,
        interrupt: &Interrupt,
        input: &Path,
        counted: &FinishedJob,
    ) -> Result<()> {
        let local = self.folder.join("local.tsv");
        step("the same on this machine alone", || {
            let mut run = self.manyhands(&["program", "run", "wordcount", "--whole", "--input"]);
            run.arg(input).arg("--output").arg(&local);
            processes.run(interrupt, run, &self.folder.join("local.log"))
        })?;
        println!();
        report::print(&self.server, counted)?;
        let equal = words::same_bytes(&counted.output, &local)?;
        println!("equal to a local run: {}", if equal { "yes" } else { "no" });
        ensure!(
            equal,
            "the result {} differs from the local run {}",
            counted.output.display(),
            local.display()
        );
        Ok(())
    }
}

fn port_is_free(port: u16) -> Result<()> {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).with_context(|| {
        format!("cannot listen on 127.0.0.1:{port}: choose another port with --port")
    })?;
    Ok(())
}

fn empty_folder(folder: &Path) -> Result<()> {
    if folder.exists() {
        std::fs::remove_dir_all(folder)
            .with_context(|| format!("cannot empty {}", folder.display()))?;
    }
    std::fs::create_dir_all(folder).with_context(|| format!("cannot make {}", folder.display()))
}
