//! Ten times the usual load beside a tenth of that: bytes of input, tasks, and volunteers that
//! connect again at the same moment. Each run has a new coordinator with storage nodes inside.

use crate::job::{self, Load};
use crate::node::{Idlers, Volunteers};
use crate::process::{Server, empty_folder};
use ::tests::command_line::CommandLine;
use anyhow::Result;
use serde::Serialize;
use std::fmt::{self, Display, Formatter};
use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::time::{Duration, Instant};

const FOLDER: &str = "bench-scale";
const VOLUNTEERS: u32 = 64;

#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    /// MiB of input; the disk needs three times as much. 0 leaves it out
    #[arg(long, default_value_t = 5_120)]
    mib: u32,
    /// Tasks; 0 leaves it out
    #[arg(long, default_value_t = 1_000_000)]
    tasks: u32,
    /// Volunteers that connect again; `ulimit -n` must be higher. 0 leaves it out
    #[arg(long, default_value_t = 20_000)]
    sockets: u32,
}

#[derive(Debug, Serialize)]
pub(crate) struct Figures(Vec<Compared>);

#[derive(Debug, Serialize)]
struct Compared {
    unit: &'static str,
    tenth: Run,
    whole: Run,
}

#[derive(Debug, Serialize)]
struct Run {
    count: u32,
    seconds: f64,
    /// The most memory that the coordinator had.
    peak_mib: u64,
}

impl Run {
    async fn end(server: Server, count: u32, seconds: f64) -> Result<Self> {
        let peak_mib = server.peak_bytes()? >> 20;
        server.stop().await?;
        empty_folder(FOLDER)?;
        Ok(Self {
            count,
            seconds,
            peak_mib,
        })
    }

    fn each_ms(&self) -> f64 {
        self.seconds * 1e3 / f64::from(self.count)
    }
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "load              seconds  ms each  at a tenth  ratio  MiB  at a tenth"
        )?;
        self.0
            .iter()
            .try_for_each(|Compared { unit, tenth, whole }| {
                let (each, at_tenth) = (whole.each_ms(), tenth.each_ms());
                writeln!(
                    f,
                    "{:>7} {unit:<9}{:>8.1}{each:>9.3}{at_tenth:>12.3}{:>7.2}{:>5}{:>12}",
                    whole.count,
                    whole.seconds,
                    each / at_tenth,
                    whole.peak_mib,
                    tenth.peak_mib
                )
            })
    }
}

pub(crate) async fn run(options: &Options) -> Result<Figures> {
    let all = [
        compare("MiB", options.mib, input).await?,
        compare("tasks", options.tasks, tasks).await?,
        compare("sockets", options.sockets, sockets).await?,
    ];
    Ok(Figures(all.into_iter().flatten().collect()))
}

async fn compare(
    unit: &'static str,
    count: u32,
    measure: impl AsyncFn(u32) -> Result<Run>,
) -> Result<Option<Compared>> {
    if count == 0 {
        return Ok(None);
    }
    eprintln!("{count} {unit}");
    let tenth = measure(count.div_ceil(10)).await?;
    let whole = measure(count).await?;
    Ok(Some(Compared { unit, tenth, whole }))
}

/// From `job submit` to the verified result. The volunteers download each chunk. They invent their
/// results, so the submitter must not recompute any.
async fn input(mib: u32) -> Result<Run> {
    let folder = empty_folder(FOLDER)?;
    let path = folder.join("input.txt");
    let mut file = BufWriter::new(File::create(&path)?);
    for line in 0..mib * 1024 {
        writeln!(file, "{line:<1023}")?;
    }
    file.into_inner()?.sync_all()?;
    let server = Server::serve(&folder.join("data"), &[]).await?;
    let program = job::publish(&job::client(&server, &folder).await?).await?;
    let volunteers = Volunteers::start(server.address(), 4, Duration::ZERO).await?;
    let line = format!(
        "job submit --url http://{} --program {} --split lines:4MiB --wait --recompute 0 --output result --input",
        server.address(),
        program.name
    );
    let began = Instant::now();
    let submitting = tokio::task::spawn_blocking(move || {
        let path = path.to_string_lossy();
        let args: Vec<&str> = line.split(' ').chain([&*path]).collect();
        let _ = CommandLine::default().run(&args).ended(0);
    });
    submitting.await?;
    let seconds = began.elapsed().as_secs_f64();
    volunteers.stop().await?;
    Run::end(server, mib, seconds).await
}

async fn tasks(tasks: u32) -> Result<Run> {
    let folder = empty_folder(FOLDER)?;
    let server = Server::serve(&folder.join("data"), &[]).await?;
    let client = job::client(&server, &folder).await?;
    let program = job::publish(&client).await?;
    let volunteers = Volunteers::start(server.address(), VOLUNTEERS, Duration::ZERO).await?;
    let load = Load {
        volunteers: VOLUNTEERS,
        tasks,
        trust: 3,
    };
    let (seconds, _) = job::measure(&server, &client, &program, load).await?;
    volunteers.stop().await?;
    Run::end(server, tasks, seconds).await
}

/// The coordinator is killed and started again. Then all volunteers connect without a pause.
async fn sockets(count: u32) -> Result<Run> {
    let data = empty_folder(FOLDER)?.join("data");
    let first = Server::serve(&data, &[]).await?;
    let idle = Idlers::start(first.address(), count).await?;
    first.kill().await?;
    drop(idle);
    let server = Server::serve(&data, &[]).await?;
    let began = Instant::now();
    let idle = Idlers::start_at_once(server.address(), count).await?;
    let seconds = began.elapsed().as_secs_f64();
    drop(idle);
    Run::end(server, count, seconds).await
}
