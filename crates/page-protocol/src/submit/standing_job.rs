//! Standing jobs, as the user describes them in a form.

use super::Consent;
use serde::{Deserialize, Serialize};
use shared::ids::{DAY_MS, JobId, UnixMs};

/// A standing job that repeats a job for each new version of a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandingJobDraft {
    /// The job that it repeats. The key has posted that.
    pub job: JobId,
    /// Name of the source that it reads.
    pub reads: String,
    pub bounds: StandingJobBounds,
    /// The source that gets the outputs of its runs.
    pub publishes: Option<OutputsDraft>,
}

/// How often and how long a standing job may run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandingJobBounds {
    /// No run begins after this number of days.
    pub days: u32,
    /// Maximum number of runs.
    pub runs: u32,
    /// Maximum number of tasks of a run. `None` means twice as many as the newest version has
    /// chunks.
    pub most_tasks: Option<u32>,
}

/// A source that a standing job publishes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutputsDraft {
    /// Name of the source.
    pub name: String,
    /// Whether everybody may read it, and not only the keys that its owner lets in.
    pub everybody: bool,
    /// How many versions stay readable. `None` leaves that as it was.
    pub keep: Option<u16>,
    pub consent: Consent,
}

impl StandingJobBounds {
    /// Maximum number of days that can be chosen. The ledger allows one more. So the clock of the
    /// submitter may be ahead of the coordinator's.
    pub const MAX_DAYS: u32 = 364;

    /// `until_ms` of a standing job that is signed now.
    pub fn until_ms(self, now: UnixMs) -> UnixMs {
        now.plus(u64::from(self.days).saturating_mul(DAY_MS))
    }

    /// Maximum number of tasks of a run. `chunks` is the number of chunks of the newest version,
    /// and `allowed` that of tasks that the server takes.
    pub fn most_tasks(self, chunks: u32, allowed: u32) -> u32 {
        let usual = chunks.saturating_mul(2).min(allowed).max(chunks);
        self.most_tasks.unwrap_or(usual)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::standing_job::MAX_LASTS_MS;

    const BOUNDS: StandingJobBounds = StandingJobBounds {
        days: StandingJobBounds::MAX_DAYS,
        runs: 1,
        most_tasks: None,
    };

    #[test]
    fn the_ledger_takes_the_longest_time_also_from_a_clock_that_is_ahead() {
        let until = BOUNDS.until_ms(UnixMs(7));
        assert_eq!(until.since(UnixMs(7)), MAX_LASTS_MS - DAY_MS);
    }

    #[test]
    fn the_data_may_double_unless_the_user_or_the_server_says_otherwise() {
        assert_eq!(BOUNDS.most_tasks(20, 1_000), 40);
        assert_eq!(BOUNDS.most_tasks(600, 1_000), 1_000);
        assert_eq!(BOUNDS.most_tasks(u32::MAX, 1_000), u32::MAX);
        let chosen = StandingJobBounds {
            most_tasks: Some(25),
            ..BOUNDS
        };
        assert_eq!(chosen.most_tasks(20, 1_000), 25);
    }
}
