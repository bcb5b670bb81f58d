//! How much longer the owner's own program takes beside a volunteer on all cores.

use crate::process_tree::Process;
use crate::table::{row, write_rows};
use ::tests::cluster::Cluster;
use ::tests::command_line::words;
use anyhow::{Context as _, Result, ensure};
use serde::Serialize;
use std::fmt::{self, Display, Formatter};
use std::process::Command;
use std::time::Instant;

/// The owner's program. It takes a few seconds, which is too short for a volunteer to pause.
const OWNERS_PROGRAM: &str = "BEGIN { for (i = 0; i < 50000000; i++) sum += i }";
/// Each time is the median of so many runs.
const RUNS: usize = 5;
/// More work than the volunteers do during the measurement.
const JOB: &str = "--program primes --range 0..4000000000000";

#[derive(Debug, Serialize)]
pub(crate) struct Figures {
    cores: usize,
    alone: Times,
    beside_lowest_priority: Times,
    beside_normal_priority: Times,
}

/// Times of the owner's program.
#[derive(Debug, Serialize)]
struct Times {
    one_core_s: f64,
    all_cores_s: f64,
    /// Elapsed time for each second of CPU time. Unlike the times themselves, it does not depend on
    /// the speed of the machine, which can drift by more than the target.
    one_core_stretch: f64,
    all_cores_stretch: f64,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (priority, beside) in [
            ("lowest", &self.beside_lowest_priority),
            ("normal", &self.beside_normal_priority),
        ] {
            let cores = self.cores;
            writeln!(
                f,
                "beside volunteers on {cores} cores at {priority} priority"
            )?;
            let more = |of: fn(&Times) -> f64| (of(beside) / of(&self.alone) - 1.0) * 100.0;
            let (one, all) = (more(|t| t.one_core_s), more(|t| t.all_cores_s));
            let waiting = "  for the same CPU time";
            let rows = [
                row("a program on one core takes", one, "% longer"),
                row(waiting, more(|t| t.one_core_stretch), "% longer"),
                row("a program on all cores takes", all, "% longer"),
                row(waiting, more(|t| t.all_cores_stretch), "% longer"),
            ];
            write_rows(f, &rows)?;
        }
        Ok(())
    }
}

pub(crate) fn run() -> Result<Figures> {
    let cores = std::thread::available_parallelism()?.get();
    Ok(Figures {
        cores,
        alone: measure(cores, || {})?,
        beside_lowest_priority: measure_beside("lowest", cores)?,
        beside_normal_priority: measure_beside("normal", cores)?,
    })
}

/// Two volunteers share the cores, because every task needs two votes.
fn measure_beside(priority: &str, cores: usize) -> Result<Times> {
    let mut cluster = Cluster::start(&[]);
    let (names, slots) = (["ann", "bob"], cores.div_ceil(2));
    let flags = format!("--priority {priority} --slots {slots} --engine jit");
    for name in names {
        cluster.volunteer(name, &words(&flags));
    }
    let _ = cluster.submit(&words(JOB));
    measure(cores, || {
        for name in names {
            cluster.until("a volunteer computes on all its slots", |cluster| {
                let status = ["volunteer", "status", "--json", "--data", name];
                let status = cluster.user.run(&status).ended(0).json();
                (status.get("running")? == status.get("slots")?).then_some(())
            });
        }
    })
}

fn measure(cores: usize, before_each_run: impl Fn()) -> Result<Times> {
    let (mut one, mut all) = (Vec::new(), Vec::new());
    for _ in 0..RUNS {
        for (times, copies) in [(&mut one, 1), (&mut all, cores)] {
            before_each_run();
            times.push(time_owners_program(copies)?);
        }
    }
    Ok(Times {
        one_core_s: median(one.iter().map(|run| run.elapsed_s)),
        all_cores_s: median(all.iter().map(|run| run.elapsed_s)),
        one_core_stretch: median(one.iter().map(|run| run.stretch)),
        all_cores_stretch: median(all.iter().map(|run| run.stretch)),
    })
}

struct Run {
    elapsed_s: f64,
    stretch: f64,
}

/// The copies share a session of their own, like the programs of another terminal. A priority alone
/// does not protect these, because Linux first divides the processor among sessions.
fn time_owners_program(copies: usize) -> Result<Run> {
    let script = r#"seq "$0" | xargs -P "$0" -n 1 awk "$1""#;
    let mut command = Command::new("setsid");
    command.args([
        "--wait",
        "sh",
        "-c",
        script,
        &copies.to_string(),
        OWNERS_PROGRAM,
    ]);
    let used_cpu_s = || Process::read(std::process::id()).map(|own| own.children_cpu_s);
    let (before, began) = (used_cpu_s()?, Instant::now());
    let status = command.status().context("cannot run setsid")?;
    ensure!(status.success(), "the owner's program ended with {status}");
    let elapsed_s = began.elapsed().as_secs_f64();
    let cpu_s = (used_cpu_s()? - before) / f64::from(u16::try_from(copies)?);
    Ok(Run {
        elapsed_s,
        stretch: elapsed_s / cpu_s,
    })
}

fn median(times: impl Iterator<Item = f64>) -> f64 {
    let mut times: Vec<f64> = times.collect();
    times.sort_by(f64::total_cmp);
    times.get(times.len() / 2).copied().unwrap_or_default()
}
