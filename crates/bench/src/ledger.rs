//! Benchmark of the ledger: what certificates cost on their way to the storage quorum.
//!
//! The volunteers are those of `dispatch`. Costs are CPU times of processes, so they hold on a busy
//! machine too. A coordinator with embedded storage nodes is one process. A second run, with each
//! storage node in a process of its own, shows which part of the cost is theirs.

mod apart;
mod embedded;
mod in_browser;
mod startup;

use apart::Apart;
use embedded::Embedded;
use in_browser::InBrowser;
use startup::Startup;

use crate::job::Load;
use crate::process::{cpu_of, empty_folder};
use crate::table::{row, write_rows};
use anyhow::{Context as _, Result, ensure};
use serde::Serialize;
use shared::crypto::{PublicKey as _, SecretKey};
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

/// What to measure.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    #[command(flatten)]
    load: Load,
    /// Certificates of the ledger with which starts are measured; it takes minutes to make and is
    /// kept
    #[arg(long, default_value_t = 1_000_000)]
    long_tasks: u32,
}

/// What was measured. Times are CPU time for each certificate unless they say otherwise.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Figures {
    #[serde(flatten)]
    pub(crate) load: Load,
    /// Time to verify one signature, µs. It shows how fast this machine is, and is most of the cost
    /// of a vote.
    pub(crate) signature_us: f64,
    /// Figures with three storage nodes inside the coordinator.
    pub(crate) embedded: Embedded,
    /// Figures with three storage nodes in processes of their own.
    pub(crate) apart: Apart,
    /// CPU time of all three storage nodes inside the coordinator, µs: the difference between the
    /// coordinator's time with and without them.
    pub(crate) embedded_storage_us: f64,
    /// A browser that verifies the ledger of the first measurement.
    pub(crate) in_browser: InBrowser,
    /// Start times with a long ledger.
    pub(crate) startup: Startup,
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self {
            embedded,
            apart,
            in_browser,
            startup,
            ..
        } = self;
        writeln!(f, "{}\nhow fast this machine is", self.load)?;
        let signature = row("CPU for verifying one signature", self.signature_us, "µs");
        writeln!(f, "{signature}\nthree storage nodes inside the coordinator")?;
        write_rows(f, &embedded.rows())?;
        let storage = "CPU of the storage nodes for it, all three";
        writeln!(f, "{}", row(storage, self.embedded_storage_us, "µs"))?;
        writeln!(
            f,
            "three storage nodes of their own, held still until all certificates are there"
        )?;
        write_rows(f, &apart.rows())?;
        writeln!(f, "the whole ledger in Chromium, on all cores")?;
        write_rows(f, &in_browser.rows())?;
        writeln!(
            f,
            "with {} certificates on the ledger",
            startup.certificates
        )?;
        write_rows(f, &startup.rows())
    }
}

/// Makes all measurements.
pub(crate) async fn run(options: &Options) -> Result<Figures> {
    let folder = empty_folder("bench-ledger")?;
    let load = options.load;
    let before = signature_us()?;
    let embedded = embedded::run(load, &folder)
        .await
        .context("measuring with storage nodes inside the coordinator")?;
    let in_browser = in_browser::run(&folder)
        .await
        .context("verifying in a browser")?;
    let apart = apart::run(load, &folder)
        .await
        .context("measuring with storage nodes of their own")?;
    let after = signature_us()?;
    let startup = startup::run(load, options.long_tasks)
        .await
        .context("measuring starts")?;
    Ok(Figures {
        load,
        signature_us: f64::midpoint(before, after),
        embedded_storage_us: embedded.all_us - apart.votes_us - apart.leader_us,
        embedded,
        apart,
        in_browser,
        startup,
    })
}

/// CPU time of verifying one signature by the rule of the ledger, µs.
pub(crate) fn signature_us() -> Result<f64> {
    const TIMES: u32 = 10_000;
    let key = SecretKey::from_seed(&[1; 32]);
    // As long as an encoded vote.
    let message = [7; 250];
    let signature = key.sign(&message);
    let before = cpu_of(std::process::id())?;
    for _ in 0..TIMES {
        ensure!(key.node_key().verifies(&message, &signature));
    }
    Ok(each_us(
        cpu_of(std::process::id())?.saturating_sub(before),
        TIMES,
    ))
}

/// CPU time for each of `count` certificates, µs.
fn each_us(cpu: Duration, count: u32) -> f64 {
    cpu.as_secs_f64() * 1e6 / f64::from(count)
}
