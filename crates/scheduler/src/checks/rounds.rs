//! Rounds of checks: when all tasks of a job get one more vote (TRUST.md section 5).

/// One caught key may be a faulty machine. Two may have accomplices who have not been caught.
const SUSPICIOUS_KEYS: u32 = 2;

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
}
