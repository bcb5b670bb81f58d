//! Trivial tasks a second, from `job submit` to the verified file with real volunteers, and the
//! times of a tiny job and of a small and a large `map` in Python, beside Dask's local cluster.

mod distance;
mod tiny_jobs;

use crate::process::{Server, empty_folder};
use crate::table::{row, write_rows};
use ::tests::command_line::CommandLine;
use ::tests::python_program::{python_program, with_client};
use anyhow::{Context as _, Result, ensure};
use serde::Serialize;
use shared::api::nodes::NodeView;
use std::fmt::{self, Display, Formatter, Write as _};
use std::ops::Range;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};
use tiny_jobs::{ROUND_TRIP, TinyJobs};

/// Tasks of a first job, after which the volunteers have compiled the program.
const WARM_UP: u32 = 500;
/// Calls of the small `map`.
const FEW_CALLS: u32 = 10;
/// Timeout for the volunteers to join.
const JOIN_TIMEOUT: Duration = Duration::from_mins(1);

#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    /// Lines of the input, each of which is a task, and calls of the large map
    #[arg(long, default_value_t = 5_000)]
    tasks: u32,
    /// Use the default settings, instead of volunteers that an admin trusts and `--recompute 0`
    #[arg(long)]
    defaults: bool,
    /// Small maps and tiny jobs in a loop. Their median time counts
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// The same for the large map
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..))]
    large_rounds: u32,
}

#[derive(Debug, Serialize)]
pub(crate) struct Figures {
    tasks: u32,
    defaults: bool,
    tasks_per_second: f64,
    dask_tasks_per_second: f64,
    /// With its storage nodes.
    coordinator_cpu_us_per_task: f64,
    maps: MapSeconds,
    dask_maps: MapSeconds,
    tiny_jobs: TinyJobs,
}

/// Median times of `map` with a trivial Python function.
#[derive(Debug, Clone, Copy, Serialize)]
struct MapSeconds {
    small: f64,
    large: f64,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let settings = if self.defaults {
            "default settings"
        } else {
            "trusted by an admin, nothing recomputed"
        };
        writeln!(f, "{} tasks, 3 volunteers, trust 3; {settings}", self.tasks)?;
        let (own, dask) = (self.tasks_per_second, self.dask_tasks_per_second);
        let cpu = self.coordinator_cpu_us_per_task;
        let rows = [
            row("tasks, up to the verified file", own, "/s"),
            row("tasks of Dask, each run once", dask, "/s"),
            row("times Dask", own / dask, ""),
            row("coordinator CPU for a task", cpu, "µs"),
        ];
        write_rows(f, &rows)?;

        let dask_ms = self.dask_maps.small * 1e3;
        writeln!(f, "a map of {FEW_CALLS} calls in Python")?;
        let rows = [
            row(
                "Pool, up to the verified values",
                self.maps.small * 1e3,
                "ms",
            ),
            row("Dask", dask_ms, "ms"),
            row("times as long as Dask", self.maps.small * 1e3 / dask_ms, ""),
        ];
        write_rows(f, &rows)?;

        let jobs = self.tiny_jobs;
        writeln!(f, "job submit --wait of one tiny task")?;
        let rows = [
            row("the first 8 jobs", jobs.first, "ms"),
            row("times as long as Dask's map", jobs.first / dask_ms, ""),
            row("all jobs of the loop", jobs.all, "ms"),
            row("times as long as Dask's map", jobs.all / dask_ms, ""),
        ];
        write_rows(f, &rows)?;

        writeln!(f, "the same with {ROUND_TRIP:?} to the server and back")?;
        let rows = [
            row("a job", jobs.distant, "ms"),
            row("in round trips", jobs.round_trips(), ""),
        ];
        write_rows(f, &rows)?;

        let (own, dask) = (self.maps.large, self.dask_maps.large);
        writeln!(f, "a map of {} calls in Python", self.tasks)?;
        let rows = [
            row("Pool, up to the verified values", own * 1e3, "ms"),
            row("Dask", dask * 1e3, "ms"),
            row("times as fast as Dask", dask / own, ""),
        ];
        write_rows(f, &rows)
    }
}

pub(crate) async fn run(options: &Options) -> Result<Figures> {
    let Options {
        tasks, defaults, ..
    } = *options;
    let data = empty_folder("bench-throughput")?.join("data");
    let dask_maps = time_maps(options, "dask", &data, None)?;

    let server = Server::serve(&data, &[]).await?;
    let (user, url) = (
        CommandLine::default(),
        format!("http://{}", server.address()),
    );
    // With `jit`, a warm-up cannot end before the compiler does.
    let volunteers = [1, 2, 3].map(|number| {
        let line = format!(
            "volunteer --url {url} --data v{number} --bind 127.0.{number}.1 --slots 1 --engine jit"
        );
        user.start(
            &line.split(' ').collect::<Vec<_>>(),
            &format!("v{number}.log"),
        )
    });
    if !defaults {
        trust_all(&user, &url, &data, volunteers.len()).await?;
    }
    // Up to version 0.4.0 there is no such flag, and nothing is recomputed.
    let help = user.run(&["job", "submit", "--help"]).ended(0);
    let flags = if !defaults && help.text().contains("--recompute") {
        " --recompute 0"
    } else {
        ""
    };
    count_words(&user, &url, flags, tasks..tasks + WARM_UP)?;
    let cpu_before = server.cpu()?;
    let seconds = count_words(&user, &url, flags, 0..tasks)?;
    let cpu = server.cpu()?.saturating_sub(cpu_before);
    let unused = tasks + WARM_UP;
    let tiny_jobs =
        TinyJobs::measure(&user, server.address(), flags, unused, options.rounds).await?;

    let mut add = user.command(&["program", "add", "--url", &url, "--data"]);
    add.arg(&data).arg(python_program()).arg("--notes");
    let added = add
        .arg(python_program().with_extension("notes"))
        .stdout(Stdio::null());
    ensure!(
        added.status()?.success(),
        "cannot publish the program python"
    );
    let maps = time_maps(options, &url, &data, (!defaults).then_some("0"))?;
    drop(volunteers);
    server.stop().await?;
    Ok(Figures {
        tasks,
        defaults,
        tasks_per_second: f64::from(tasks) / seconds,
        dask_tasks_per_second: f64::from(tasks) / dask_maps.large,
        coordinator_cpu_us_per_task: cpu.as_secs_f64() * 1e6 / f64::from(tasks),
        maps,
        dask_maps,
        tiny_jobs,
    })
}

/// Waits until `count` volunteers have joined, and trusts them as the admin.
async fn trust_all(user: &CommandLine, url: &str, data: &Path, count: usize) -> Result<()> {
    let data = data.to_str().context("a path is not UTF-8")?;
    let server = ["--json", "--url", url, "--data", data];
    let as_admin = |args: &[&str]| user.run(&[args, &server[..]].concat()).ended(0);
    let began = Instant::now();
    loop {
        let nodes: Vec<NodeView> = serde_json::from_value(as_admin(&["node", "list"]).json())?;
        if nodes.len() == count {
            for node in nodes {
                let _ = as_admin(&["node", "trust", &node.node_key.to_string()]);
            }
            return Ok(());
        }
        ensure!(began.elapsed() < JOIN_TIMEOUT, "the volunteers do not join");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// `way` is `dask`, or the address of the server whose data directory is `data`.
fn time_maps(
    options: &Options,
    way: &str,
    data: &Path,
    recompute: Option<&str>,
) -> Result<MapSeconds> {
    let ran = with_client()
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/python/trivial.py"))
        .args(
            [
                FEW_CALLS,
                options.rounds,
                options.tasks,
                options.large_rounds,
            ]
            .map(|one| one.to_string()),
        )
        .arg(way)
        .args(recompute)
        .env("MANYHANDS_DATA", data)
        .stderr(Stdio::inherit())
        .output()?;
    ensure!(ran.status.success(), "the maps on {way} have failed");
    let printed = String::from_utf8(ran.stdout)?;
    let (small, large) = printed
        .trim()
        .split_once(' ')
        .context("two times are expected")?;
    Ok(MapSeconds {
        small: small.parse()?,
        large: large.parse()?,
    })
}

/// Runs a job with a task for each number. Returns its seconds.
fn count_words(user: &CommandLine, url: &str, flags: &str, numbers: Range<u32>) -> Result<f64> {
    let mut input = String::new();
    numbers
        .clone()
        .try_for_each(|number| writeln!(input, "{number}"))?;
    user.file("numbers.txt", input);
    let line = format!(
        "job submit --url {url} --program wordcount --input numbers.txt --split lines:1 --wait --output counts.tsv{flags}"
    );
    let began = Instant::now();
    let _ = user.run(&line.split(' ').collect::<Vec<_>>()).ended(0);
    let seconds = began.elapsed().as_secs_f64();
    let counts = std::fs::read_to_string(user.home().join("counts.tsv"))?;
    ensure!(
        counts.lines().count() == numbers.len(),
        "the result is wrong"
    );
    Ok(seconds)
}
