//! When the engine commits its batch. A commit of one decision costs almost as much as one of
//! twenty, so a stream of decisions shares commits. A single one does not wait, and neither does the
//! last one of a job.

use crate::hub::commit::Haste;
use std::time::Duration;
use tokio::time::Instant;

/// Least time between the commits of a stream of decisions, and longest wait of any change.
const COMMIT_EVERY: Duration = Duration::from_millis(40);

#[derive(Debug, Default)]
pub(super) struct CommitTimes {
    /// When the batch got its first change.
    filling_since: Option<Instant>,
    /// When the last awaited commit began.
    last_awaited: Option<Instant>,
}

impl CommitTimes {
    /// When to commit a batch that is not empty. Call this after each change of the batch.
    pub(super) fn due_at(&mut self, haste: Haste, now: Instant) -> Instant {
        let since = *self.filling_since.get_or_insert(now);
        match (haste, self.last_awaited) {
            (Haste::Bookkeeping, _) => since + COMMIT_EVERY,
            (Haste::Awaited, Some(last)) => last + COMMIT_EVERY,
            (Haste::Awaited, None) | (Haste::Finishing, _) => now,
        }
    }

    pub(super) fn note_commit(&mut self, haste: Haste, now: Instant) {
        self.filling_since = None;
        if haste != Haste::Bookkeeping {
            self.last_awaited = Some(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_bookkeeping_and_a_stream_of_decisions_wait() {
        let mut times = CommitTimes::default();
        let began = Instant::now();
        let at = |ms| began + Duration::from_millis(ms);

        assert_eq!(times.due_at(Haste::Bookkeeping, at(0)), at(40));
        assert_eq!(times.due_at(Haste::Bookkeeping, at(30)), at(40));
        times.note_commit(Haste::Bookkeeping, at(40));

        assert_eq!(times.due_at(Haste::Awaited, at(41)), at(41));
        times.note_commit(Haste::Awaited, at(41));
        assert_eq!(times.due_at(Haste::Awaited, at(42)), at(81));
        assert_eq!(times.due_at(Haste::Finishing, at(43)), at(43));
    }
}
