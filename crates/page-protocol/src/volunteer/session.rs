//! The jobs that a node has helped with since Start, and when.

use super::RunningTask;
use serde::{Deserialize, Serialize};
use shared::ids::{JobId, UnixMs};

/// Maximum number of jobs in a [`Snapshot`](super::Snapshot).
const MAX_JOBS: usize = 20;
/// Number of minutes in a [`Snapshot`](super::Snapshot).
const MINUTES: u8 = 30;
const MINUTE_MS: u64 = 60_000;

/// A job for which results of the node were verified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HelpedJob {
    pub job_id: JobId,
    /// Title of the job. Untrusted text.
    pub title: String,
    /// The program as `name@version`. Untrusted text. Empty in the history of an older release.
    #[serde(default)]
    pub program: String,
    /// Number of these results.
    pub results: u64,
}

/// The verified results of a node since Start.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Session {
    jobs: Vec<HelpedJob>,
    /// Minutes since 1970 with results, and how many. The last one is the newest.
    minutes: Vec<(u64, u32)>,
}

impl Session {
    /// Counts a result that was verified now.
    pub fn add(&mut self, task: &RunningTask, now: UnixMs) {
        let known = self.jobs.iter().position(|job| job.job_id == task.job_id);
        let mut job = match known {
            Some(at) => self.jobs.remove(at),
            None => HelpedJob {
                job_id: task.job_id,
                title: task.title.clone(),
                program: task.program.clone(),
                results: 0,
            },
        };
        job.results = job.results.saturating_add(1);
        self.jobs.insert(0, job);
        self.jobs.truncate(MAX_JOBS);

        let minute = now.0 / MINUTE_MS;
        match self.minutes.last_mut().filter(|(last, _)| *last == minute) {
            Some((_, results)) => *results = results.saturating_add(1),
            None => self.minutes.push((minute, 1)),
        }
        let first = minute.saturating_sub(MINUTES.into());
        self.minutes.retain(|(minute, _)| *minute > first);
    }

    /// The latest jobs, the last one first.
    pub fn jobs(&self) -> &[HelpedJob] {
        &self.jobs
    }

    /// Verified results in each of the last 30 minutes, the present one last.
    pub fn per_minute(&self, now: UnixMs) -> Vec<u32> {
        let minute = now.0 / MINUTE_MS;
        let count_in = |ago: u8| {
            let wanted = minute.saturating_sub(ago.into());
            let found = self.minutes.iter().find(|(minute, _)| *minute == wanted);
            found.map_or(0, |(_, results)| *results)
        };
        (0..MINUTES).rev().map(count_in).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::Digest;

    fn task(job: u8) -> RunningTask {
        RunningTask {
            program: "primes@1".into(),
            title: format!("Job {job}"),
            job_id: JobId([job; 32]),
            task: 0,
            module_sha256: Digest([0; 32]),
            since_ms: UnixMs(0),
        }
    }

    #[test]
    fn results_are_counted_by_job_and_the_last_job_is_first() {
        let mut session = Session::default();
        for job in [1, 2, 1] {
            session.add(&task(job), UnixMs(0));
        }
        let jobs = session.jobs().iter();
        let jobs: Vec<_> = jobs.map(|job| (job.title.as_str(), job.results)).collect();
        assert_eq!(jobs, [("Job 1", 2), ("Job 2", 1)]);
        for job in 3..=30 {
            session.add(&task(job), UnixMs(0));
        }
        assert_eq!(session.jobs().len(), MAX_JOBS);
        assert_eq!(session.jobs()[0].title, "Job 30");
    }

    #[test]
    fn results_are_counted_by_minute_for_half_an_hour() {
        let at = |minute: u64| UnixMs(1_800_000_000_000 + minute * MINUTE_MS);
        let mut session = Session::default();
        for minute in [0, 2, 2, 3] {
            session.add(&task(1), at(minute));
        }
        let counts = session.per_minute(at(3));
        assert_eq!(counts.len(), 30);
        assert_eq!(counts[26..], [1, 0, 2, 1]);
        assert_eq!(session.per_minute(at(31))[..4], [2, 1, 0, 0]);
        session.add(&task(1), at(90));
        assert_eq!(session.minutes.len(), 1);
        assert_eq!(session.per_minute(at(90)).last(), Some(&1));
    }
}
