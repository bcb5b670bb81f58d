//! A whole cluster under load whose parts are killed at random. `tests::chaos` does the work.

use ::tests::chaos::{Chaos, Report};
use serde::Serialize;
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

#[derive(Debug, Clone, clap::Args)]
pub(crate) struct Options {
    /// How long parts are killed
    #[arg(long, default_value_t = 10)]
    minutes: u32,
    /// Seed of the order and the times
    #[arg(long, default_value_t = 1)]
    seed: u64,
}

#[derive(Debug, Serialize)]
pub(crate) struct Figures(Report);

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Report {
            leaders_share,
            kills,
            jobs,
            repeated_commands,
        } = &self.0;
        let percent = leaders_share * 100.0;
        writeln!(
            f,
            "the leader's part of all downloads, before any kill: {percent:.1} %"
        )?;
        writeln!(f, "kills: {kills:?}")?;
        writeln!(f, "jobs, each equal to a local run: {jobs}")?;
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
    Figures(Chaos::start(options.seed).run(lasts))
}
