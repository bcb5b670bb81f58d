//! `job submit --wait` of one tiny task in a loop, with the server near and far.

use super::count_words;
use super::distance::Distance;
use crate::latency::Latencies;
use ::tests::command_line::CommandLine;
use anyhow::Result;
use serde::Serialize;
use std::net::SocketAddr;
use std::time::Duration;

/// After a pause, the ledger's limiter lets so many jobs through without waiting, at least.
const FIRST_JOBS: u32 = 8;
/// In this time, the limiter saves up all the blocks that it can (`sealer/rate_limit.rs`).
const LIMITER_PAUSE: Duration = Duration::from_secs(5);
pub(super) const ROUND_TRIP: Duration = Duration::from_millis(100);

/// Medians, in milliseconds.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct TinyJobs {
    pub(super) first: f64,
    pub(super) all: f64,
    pub(super) distant: f64,
}

impl TinyJobs {
    /// Each job counts another number, from `first` on, so that none reuses a result.
    pub(super) async fn measure(
        user: &CommandLine,
        server: SocketAddr,
        flags: &str,
        first: u32,
        rounds: u32,
    ) -> Result<Self> {
        let mut numbers = first..;
        let mut time_jobs = |url: &str, count: u32| {
            let mut times = Latencies::default();
            for number in numbers.by_ref().take(count as usize) {
                let seconds = count_words(user, url, flags, number..number + 1)?;
                times.push(Duration::from_secs_f64(seconds));
            }
            anyhow::Ok(times)
        };

        tokio::time::sleep(LIMITER_PAUSE).await;
        let url = format!("http://{server}");
        let mut times = time_jobs(&url, rounds.min(FIRST_JOBS))?;
        let early = times.percentile_ms(50);
        times.extend(time_jobs(&url, rounds.saturating_sub(FIRST_JOBS))?);

        let distance = Distance::to(server, ROUND_TRIP)?;
        // At a new address, the first job has to get to know the ledger.
        time_jobs(&distance.url(), 1)?;
        let distant = time_jobs(&distance.url(), rounds)?;

        Ok(Self {
            first: early,
            all: times.percentile_ms(50),
            distant: distant.percentile_ms(50),
        })
    }

    /// The whole time of a distant job, including the work at both ends.
    pub(super) fn round_trips(self) -> f64 {
        self.distant / 1e3 / ROUND_TRIP.as_secs_f64()
    }
}
