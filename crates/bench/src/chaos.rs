//! A whole cluster under load whose parts are killed or frozen, and whose blobs are lost or damaged,
//! at random. `tests::chaos` does the work.

use ::tests::chaos::{Chaos, Fault, Report};
use serde::Serialize;
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    /// How long faults are caused
    #[arg(long, default_value_t = 10)]
    minutes: u32,
    /// Seed of the order and the times
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Freeze no process, and lose or damage no blob
    #[arg(long)]
    only_kills: bool,
}

#[derive(Debug, Serialize)]
pub(crate) struct Figures(Report);

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Report {
            leaders_share,
            faults,
            jobs,
            lost_jobs,
            repeated_commands,
        } = &self.0;
        let percent = leaders_share * 100.0;
        writeln!(
            f,
            "the leader's part of all downloads, before any fault: {percent:.1} %"
        )?;
        writeln!(f, "faults: {faults:?}")?;
        writeln!(f, "jobs, each equal to a local run: {jobs}")?;
        writeln!(
            f,
            "jobs that lost an input and were posted again: {lost_jobs}"
        )?;
        writeln!(
            f,
            "commands that were run again after exit code 6: {repeated_commands}"
        )?;
        writeln!(
            f,
            "the ledger verifies at the proxy and at each storage node"
        )
    }
}

/// Panics if a check fails.
pub(crate) fn run(options: &Options) -> Figures {
    let lasts = Duration::from_mins(options.minutes.into());
    let mut faults = Fault::KILLS.to_vec();
    if !options.only_kills {
        faults.extend(Fault::OTHERS);
    }
    Figures(Chaos::start(options.seed).run(&faults, lasts))
}
