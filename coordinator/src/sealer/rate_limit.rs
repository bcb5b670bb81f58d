//! Limits how often something happens on average, and lets a quiet ledger do it at once.

use std::time::Duration;
use tokio::time::Instant;

/// Events that may follow each other without a pause. A small job needs about three blocks.
const BURST: u32 = 16;

/// A token bucket that gains one token in each period.
#[derive(Debug)]
pub(super) struct RateLimit {
    period: Duration,
    /// When the bucket is full again.
    full_at: Instant,
}

impl RateLimit {
    pub(super) fn new(period: Duration) -> Self {
        let full_at = Instant::now();
        Self { period, full_at }
    }

    /// Earliest time of the next event. It is at most one period after the last one.
    pub(super) fn next_at(&self, now: Instant) -> Instant {
        let lacking = self.full_at.saturating_duration_since(now);
        now + lacking.saturating_sub(self.period * (BURST - 1))
    }

    /// Takes a token, if there is one.
    pub(super) fn count(&mut self, now: Instant) {
        let when_empty = now + self.period * BURST;
        self.full_at = (self.full_at.max(now) + self.period).min(when_empty);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_a_burst_events_are_one_period_apart() {
        let period = Duration::from_millis(250);
        let mut limit = RateLimit::new(period);
        let now = Instant::now();
        for _ in 0..BURST {
            assert_eq!(limit.next_at(now), now);
            limit.count(now);
        }
        for _ in 0..100 {
            assert_eq!(limit.next_at(now), now + period);
            limit.count(now);
        }
        let later = now + period * 2;
        limit.count(later);
        assert_eq!(limit.next_at(later), later);
    }
}
