//! Counts the votes on the tasks of a job.

use super::{Cluster, get};

impl Cluster {
    /// Number of seats that were opened early since the coordinator's start, at the end of jobs.
    fn early_seats(&self) -> u64 {
        let (_, metrics) = get(self.address(), "/metrics").expect("an answer");
        let metrics = String::from_utf8(metrics).expect("metrics are text");
        let mut lines = metrics.lines();
        let count = lines.find_map(|line| line.strip_prefix("manyhands_early_assignments_total "));
        let count = count.and_then(|count| count.parse().ok());
        count.expect("early seats are counted")
    }

    /// Checks a job at trust 3 without liars: two volunteers voted on each task, and more only
    /// where a seat was opened early.
    pub fn two_votes_were_enough(&self, job: &str) {
        let view = self.job(job);
        assert_eq!(view.dissent, 0);
        let beyond = view.votes.checked_sub(u64::from(view.task_count) * 2);
        let beyond = beyond.expect("two votes on each task");
        // Metrics are up to a second old.
        self.until(&format!("{beyond} more votes had early seats"), |cluster| {
            (beyond <= cluster.early_seats()).then_some(())
        });
    }
}
