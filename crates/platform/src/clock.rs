//! Clock: the system's, or one that a test sets.

mod trusted;

pub use trusted::TrustedTime;

use shared::ids::{DAY_MS, UnixMs};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Instant;
use time::{Duration, UtcDateTime};

/// A source of Unix time that can be cloned into every part.
#[derive(Debug, Clone)]
pub enum Clock {
    /// The system's clock.
    System,
    /// A clock for tests, which stands still until it is set.
    Manual(Arc<ManualClock>),
}

/// State of a manual clock.
#[derive(Debug)]
pub struct ManualClock {
    now: AtomicU64,
    /// Elapsed time, ms. Setting the clock does not change it.
    steady_ms: AtomicU64,
}

impl Clock {
    /// A manual clock that shows `now`.
    pub fn manual(now: UnixMs) -> Self {
        Self::Manual(Arc::new(ManualClock {
            now: AtomicU64::new(now.0),
            steady_ms: AtomicU64::new(0),
        }))
    }

    pub fn now(&self) -> UnixMs {
        match self {
            #[expect(
                clippy::disallowed_methods,
                reason = "the one place that reads the clock"
            )]
            Self::System => {
                let since_epoch = std::time::SystemTime::now()
                    .duration_since(std::time::UNIX_EPOCH)
                    .unwrap_or_default();
                UnixMs(u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX))
            }
            Self::Manual(hands) => UnixMs(hands.now.load(Ordering::SeqCst)),
        }
    }

    /// Time since some moment in this process, ms. Setting the system's clock does not change it.
    pub fn steady_ms(&self) -> u64 {
        static BEGAN: OnceLock<Instant> = OnceLock::new();
        match self {
            Self::System => {
                let elapsed = BEGAN.get_or_init(Instant::now).elapsed();
                u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX)
            }
            Self::Manual(hands) => hands.steady_ms.load(Ordering::SeqCst),
        }
    }

    /// Lets time pass on a manual clock. Does nothing to the system's clock.
    pub fn advance(&self, ms: u64) {
        if let Self::Manual(hands) = self {
            hands.steady_ms.fetch_add(ms, Ordering::SeqCst);
            hands.now.fetch_add(ms, Ordering::SeqCst);
        }
    }

    /// Sets a manual clock forward or back while no time passes, as when a user changes the date.
    pub fn jump(&self, ms: i64) {
        if let Self::Manual(hands) = self {
            // Adding a negative number is adding its two's complement.
            hands.now.fetch_add(ms.cast_unsigned(), Ordering::SeqCst);
        }
    }
}

/// Formats a time for people, in UTC: `2026-11-21 05:40`.
pub fn in_words(at: UnixMs) -> String {
    // `time` ends with the year 9999 (`Date::MAX`), but a peer may name any time. The calendar
    // repeats after 400 years.
    const CYCLE_MS: u64 = 146_097 * DAY_MS;
    let utc = UtcDateTime::UNIX_EPOCH + Duration::milliseconds((at.0 % CYCLE_MS).cast_signed());
    let year = u64::from(utc.year().cast_unsigned()) + at.0 / CYCLE_MS * 400;
    let (month, day, hour, minute) = (u8::from(utc.month()), utc.day(), utc.hour(), utc.minute());
    format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}")
}
