//! Benchmark of dispatch: simulated volunteers over real WebSockets, with trivial tasks and real
//! signatures.
//!
//! The volunteers run no guest: the output of a task is its input. So nearly all of the cost is the
//! coordinator's: sockets, scheduler, signature checks and commits.

use crate::job::{self, Load};
use crate::ledger::signature_us;
use crate::node::{Done, Idlers, Volunteers};
use crate::process::{Server, empty_folder};
use crate::table::{row, write_rows};
use anyhow::{Context as _, Result};
use serde::Serialize;
use std::fmt::{self, Display, Formatter};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// What to measure.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    #[command(flatten)]
    load: Load,
    /// Connections that only wait
    #[arg(long, default_value_t = 5_000)]
    idle: u32,
    /// Use a temporary PostgreSQL, which does not sync, instead of SQLite
    #[arg(long)]
    postgres: bool,
}

/// What was measured.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    #[serde(flatten)]
    pub(crate) load: Load,
    /// Time from the submission to the last certificate.
    pub(crate) seconds: f64,
    /// Number of votes that the coordinator checked.
    pub(crate) votes: u32,
    /// Votes a second.
    pub(crate) votes_per_second: f64,
    /// Certificates a second.
    pub(crate) certificates_per_second: f64,
    /// User and system time of the coordinator's process for each vote, microseconds.
    pub(crate) coordinator_cpu_us_per_vote: f64,
    /// The same in verifications of one signature.
    pub(crate) coordinator_signatures_per_vote: f64,
    /// Median time from an assignment's arrival to the report of its certificate, milliseconds.
    pub(crate) assignment_to_certificate_p50_ms: f64,
    /// 99th percentile of the same, milliseconds.
    pub(crate) assignment_to_certificate_p99_ms: f64,
    /// Assignments for each task.
    pub(crate) executions_per_task: f64,
    /// Number of idle connections.
    pub(crate) idle_connections: u32,
    /// Growth of the coordinator's resident memory for each idle connection, bytes.
    pub(crate) memory_bytes_per_idle_connection: u64,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "{}; then {} idle connections",
            self.load, self.idle_connections
        )?;
        let memory = u32::try_from(self.memory_bytes_per_idle_connection);
        let memory = memory.map_or(f64::INFINITY, f64::from);
        let rows = [
            row("votes", self.votes_per_second, "/s"),
            row("certificates", self.certificates_per_second, "/s"),
            row(
                "coordinator CPU for a vote",
                self.coordinator_cpu_us_per_vote,
                "µs",
            ),
            row(
                "the same in checks of a signature",
                self.coordinator_signatures_per_vote,
                "",
            ),
            row(
                "assignment to certificate, half within",
                self.assignment_to_certificate_p50_ms,
                "ms",
            ),
            row(
                "assignment to certificate, 99 % within",
                self.assignment_to_certificate_p99_ms,
                "ms",
            ),
            row("executions for a task", self.executions_per_task, ""),
            row("memory of an idle connection", memory, "bytes"),
        ];
        write_rows(f, &rows)
    }
}

/// Makes all measurements.
pub(crate) async fn run(options: &Options) -> Result<Figures> {
    let folder = empty_folder("bench-dispatch")?;
    let load = options.load;
    let database = options.postgres.then(::tests::postgres::new_database);
    let flags = Vec::from_iter(database.map(|url| format!("--database={url}")));
    let before = signature_us()?;
    let work = work(load, &folder, &flags)
        .await
        .context("measuring the work")?;
    let signature_us = f64::midpoint(before, signature_us()?);
    let memory = idle_memory(options.idle, &folder)
        .await
        .context("measuring idle connections")?;
    let (votes, tasks) = (f64::from(work.done.votes), f64::from(load.tasks));
    let cpu_us = work.cpu.as_secs_f64() * 1e6 / votes;
    Ok(Figures {
        load,
        seconds: work.seconds,
        votes: work.done.votes,
        votes_per_second: votes / work.seconds,
        certificates_per_second: tasks / work.seconds,
        coordinator_cpu_us_per_vote: cpu_us,
        coordinator_signatures_per_vote: cpu_us / signature_us,
        assignment_to_certificate_p50_ms: work.done.certified.percentile_ms(50),
        assignment_to_certificate_p99_ms: work.done.certified.percentile_ms(99),
        executions_per_task: f64::from(work.done.assignments) / tasks,
        idle_connections: options.idle,
        memory_bytes_per_idle_connection: memory,
    })
}

/// Sums over the whole job.
struct Work {
    seconds: f64,
    cpu: Duration,
    done: Done,
}

async fn work(load: Load, folder: &Path, flags: &[String]) -> Result<Work> {
    let server = Server::serve(&folder.join("work"), flags).await?;
    let client = Arc::new(job::client(&server, folder).await?);
    let program = job::publish(&client).await?;
    let volunteers = Volunteers::start(server.address(), load.volunteers, Duration::ZERO);
    let volunteers = volunteers.await?;
    let (seconds, cpu) = job::measure(&server, &client, &program, load).await?;
    let done = volunteers.stop().await?;
    server.stop().await?;
    Ok(Work { seconds, cpu, done })
}

/// Bytes of the coordinator's memory for each idle connection.
async fn idle_memory(connections: u32, folder: &Path) -> Result<u64> {
    let server = Server::serve(&folder.join("idle"), &[]).await?;
    let before = server.resident_bytes()?;
    let idle = Idlers::start(server.address(), connections).await?;
    let after = server.resident_bytes()?;
    drop(idle);
    server.stop().await?;
    let grown = after.saturating_sub(before);
    Ok(grown / u64::from(connections.max(1)))
}
