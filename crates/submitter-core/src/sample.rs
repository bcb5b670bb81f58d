//! The secret sample of tasks that a reader recomputes: its size, its order and what it shows.

use serde::{Deserialize, Serialize};
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;
use std::time::Duration;

/// Most tasks of a default sample. So many reveal an error rate of 1 % in a job of any size.
pub const MAX_DEFAULT_TASKS: u32 = 300;
/// How long a default sample continues once the results are in.
pub const GRACE: Duration = Duration::from_secs(2);
/// How long a reader who has not posted the job tries to finish one task.
pub const READER_TIME: Duration = Duration::from_secs(30);

/// How many tasks the user wants to recompute.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Recompute {
    /// One in twenty, as far as time allows.
    #[default]
    Default,
    Tasks(u32),
    All,
}

/// Limits of a sample. Times count from when the results are in; `Duration::MAX` is no limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    pub tasks: u32,
    pub grace: Duration,
    /// Applies instead of a shorter `grace` until one task is finished.
    pub first: Duration,
}

impl Recompute {
    pub fn budget(self, task_count: u32, is_poster: bool) -> Budget {
        let (tasks, grace) = match self {
            Self::Default => (task_count.div_ceil(20).min(MAX_DEFAULT_TASKS), GRACE),
            Self::Tasks(tasks) => (tasks.min(task_count), Duration::MAX),
            Self::All => (task_count, Duration::MAX),
        };
        let first = if is_poster {
            Duration::MAX
        } else {
            READER_TIME.max(grace)
        };
        Budget {
            tasks,
            grace,
            first,
        }
    }
}

impl Budget {
    /// Whether the user has chosen the number of tasks, so that the reader waits for all of them.
    pub fn is_required(&self) -> bool {
        self.grace == Duration::MAX
    }

    /// When to stop, after `completed` tasks.
    pub fn time(&self, completed: u32) -> Duration {
        if completed == 0 {
            self.first.max(self.grace)
        } else {
            self.grace
        }
    }
}

impl FromStr for Recompute {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "default" => Ok(Self::Default),
            "all" => Ok(Self::All),
            _ => text
                .parse()
                .map(Self::Tasks)
                .map_err(|_| "give a number of tasks, all, or 0 for none".to_owned()),
        }
    }
}

impl fmt::Display for Recompute {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Default => f.write_str("default"),
            Self::Tasks(tasks) => write!(f, "{tasks}"),
            Self::All => f.write_str("all"),
        }
    }
}

/// All tasks in a random order. Only a prefix without gaps is a fair sample: others could hide a
/// wrong task by delaying its input, or by lying only where a run is slow.
pub fn order(secret: [u8; 32], task_count: u32) -> impl Iterator<Item = u32> {
    // A Fisher-Yates shuffle that stores only the places that were swapped.
    let mut swapped = BTreeMap::new();
    (0..task_count).map(move |place| {
        let hash = Digest::of(&[secret.as_slice(), &place.to_be_bytes()].concat()).0;
        let left = u64::from(task_count - place);
        let offset = hash
            .iter()
            .fold(0, |rest, byte| (rest * 256 + u64::from(*byte)) % left);
        let drawn = place + u32::try_from(offset).expect("it is below the number of tasks");
        let displaced = swapped.get(&place).copied().unwrap_or(place);
        swapped.insert(drawn, displaced).unwrap_or(drawn)
    })
}

/// The smallest number of wrong results that a sample of this size finds at least 19 times in 20.
/// `None` for an empty sample.
pub fn detectable(results: u32, recomputed: u32) -> Option<u32> {
    if recomputed == 0 {
        return None;
    }
    let mut all_missed = 1.0;
    (1..=results).find(|wrong| {
        let places = results - (wrong - 1);
        all_missed *= f64::from(places.saturating_sub(recomputed)) / f64::from(places);
        // Rounding must not decide a chance of exactly 1 in 20.
        all_missed < 0.05 + 1e-12
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_default_sample_is_limited_in_size_and_time_and_a_chosen_one_is_waited_for() {
        let sizes =
            [1, 20, 21, 100, 1_000_000].map(|count| Recompute::Default.budget(count, true).tasks);
        assert_eq!(sizes, [1, 1, 2, 5, 300]);
        let (never, seconds) = (Duration::MAX, Duration::from_secs);
        for (text, is_poster, expected) in [
            ("default", true, (5, never, seconds(2))),
            ("default", false, (5, seconds(30), seconds(2))),
            ("7", false, (7, never, never)),
            ("700", false, (100, never, never)),
            ("all", false, (100, never, never)),
        ] {
            let budget = text.parse::<Recompute>().unwrap().budget(100, is_poster);
            assert_eq!((budget.tasks, budget.time(0), budget.time(1)), expected);
        }
        assert!("5%".parse::<Recompute>().is_err());
    }

    #[test]
    fn all_orders_of_a_sample_are_equally_likely() {
        let mut counts = BTreeMap::<Vec<u32>, u32>::new();
        for seed in 0..4_800_u32 {
            let secret = Digest::of(&seed.to_be_bytes()).0;
            *counts.entry(order(secret, 4).collect()).or_default() += 1;
        }
        assert_eq!(counts.len(), 24);
        for (mut tasks, count) in counts {
            assert!((145..255).contains(&count), "{tasks:?}: {count}");
            tasks.sort_unstable();
            assert_eq!(tasks, [0, 1, 2, 3]);
        }
    }

    #[test]
    fn a_sample_claims_what_the_hypergeometric_distribution_allows() {
        assert_eq!(detectable(100, 0), None);
        assert_eq!(detectable(100, 1), Some(95));
        assert_eq!(detectable(100, 10), Some(25));
        assert_eq!(detectable(100, 100), Some(1));
        assert_eq!(detectable(100_000, 300), Some(993));
    }
}
