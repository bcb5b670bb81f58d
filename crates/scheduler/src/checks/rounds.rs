//! Rounds of checks: when the tasks of a job get one more vote (TRUST.md, Rounds).

/// One caught key may be a faulty machine. Two may have accomplices who have not been caught.
const SUSPICIOUS_KEYS: u32 = 2;
/// Tasks that the first round checks for each caught key. A large job meets some faulty machines.
const TASKS_PER_KEY: u32 = 10_000;

/// What has been found in one job. The caller stores it and sends the checks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Rounds {
    /// Number of different keys that were caught lying in the job.
    pub caught: u32,
    /// Number of rounds that have begun.
    pub begun: u32,
    /// Whether a certificate was declared void in the first round, or later in the current pair.
    pub has_voided: bool,
}

impl Rounds {
    /// Whether another round must begin. Ask once all tasks are decided, and no check or dispute is
    /// open. After the first, rounds come in pairs, because among many liars one can miss a lie.
    pub const fn is_due(self) -> bool {
        self.caught >= SUSPICIOUS_KEYS && (self.begun.is_multiple_of(2) || self.has_voided)
    }

    /// The current round checks one in this many tasks, at random. If the first round finds a lie,
    /// the later ones check all.
    pub fn one_in(self, task_count: u32) -> u32 {
        if self.begun > 1 {
            return 1;
        }
        let sample = self.caught.max(1).saturating_mul(TASKS_PER_KEY);
        (task_count / sample).max(1)
    }
}
