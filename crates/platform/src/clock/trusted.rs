//! Trusted time, for what cannot be undone: deleting outputs and ending jobs.
//!
//! It continues from the last recorded time at the pace of the monotonic clock. If the system's
//! clock is ahead of that, the machine was off or the clock is wrong. It is then believed only
//! after a day of running time, which may include restarts.

use super::Clock;
use shared::ids::{DAY_MS, UnixMs};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Tolerated difference between the clock and the expected time, ms. Clocks are corrected a little
/// all the time, and a restart takes a moment.
const SLACK_MS: u64 = 2 * 60 * 1000;
/// Running time after which an unexpected reading of the clock is believed, ms.
const PROBATION_MS: u64 = DAY_MS;

/// A time that has certainly come, even if the clock is wrong.
#[derive(Debug)]
pub struct TrustedTime {
    clock: Clock,
    known: Mutex<ClockState>,
}

#[derive(Debug)]
struct ClockState {
    /// The trusted time at the last check.
    trusted: UnixMs,
    /// Set while the clock is ahead of the trusted time.
    ahead: Option<Ahead>,
    /// Running time for which the clock has been behind, ms.
    behind_ms: u64,
    /// The monotonic clock at the last check, ms.
    steady_ms: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Ahead {
    /// The first unexpected reading of the clock.
    since: UnixMs,
    /// Running time for which the clock has not gone back before `since`, ms.
    kept_ms: u64,
}

impl TrustedTime {
    /// Continues from `record`, which [`TrustedTime::record`] has returned. Without a record it
    /// begins with `newest`, the time of the newest stored thing. Without both it believes the
    /// clock, as there is nothing to delete.
    pub fn resume(clock: Clock, record: Option<&str>, newest: Option<UnixMs>) -> Self {
        let steady_ms = clock.steady_ms();
        let known = record.and_then(|record| ClockState::read(record, steady_ms));
        let known = known.unwrap_or_else(|| ClockState {
            trusted: newest.unwrap_or_else(|| clock.now()),
            ahead: None,
            behind_ms: 0,
            steady_ms,
        });
        let time = Self {
            clock,
            known: Mutex::new(known),
        };
        let clock = time.clock.now();
        let behind = clock.since(time.now());
        if behind > SLACK_MS {
            tracing::warn!(
                minutes = behind / 60_000,
                "the clock is ahead of the time that was recorded last: this machine was off, or the clock is wrong. Nothing \
                 expires by it until it has run on for a day"
            );
        }
        time
    }

    /// The trusted time. Never ahead of the clock.
    pub fn now(&self) -> UnixMs {
        let now = self.clock.now();
        self.update(now).trusted.min(now)
    }

    /// Whether a deadline has passed that was set at `set_at`. If it was set by the clock that is
    /// not trusted yet, that same clock decides: the time between the two is right even if the date
    /// is wrong.
    #[must_use]
    pub fn has_passed(&self, deadline: UnixMs, set_at: UnixMs) -> bool {
        let now = self.clock.now();
        let known = self.update(now);
        // The jump of the clock may have been noticed only after the deadline was set by it.
        let is_after_jump = |since| set_at >= since || set_at > known.trusted.plus(SLACK_MS);
        let is_of_now = known.ahead.is_some_and(|ahead| is_after_jump(ahead.since));
        let time = if is_of_now {
            now
        } else {
            known.trusted.min(now)
        };
        deadline <= time
    }

    /// The state that the next process needs.
    pub fn record(&self) -> String {
        let known = self.update(self.clock.now());
        let (trusted, behind_ms) = (known.trusted.0, known.behind_ms);
        match known.ahead {
            None => format!("{trusted} {behind_ms}"),
            Some(Ahead { since, kept_ms }) => {
                format!("{trusted} {behind_ms} {} {kept_ms}", since.0)
            }
        }
    }

    fn update(&self, now: UnixMs) -> MutexGuard<'_, ClockState> {
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        known.update(now, self.clock.steady_ms());
        known
    }
}

impl ClockState {
    fn read(record: &str, steady_ms: u64) -> Option<Self> {
        let numbers: Result<Vec<u64>, _> = record.split(' ').map(str::parse).collect();
        let (trusted, behind_ms, ahead) = match numbers.ok()?.as_slice() {
            [trusted, behind] => (*trusted, *behind, None),
            [trusted, behind, since, kept_ms] => {
                let (since, kept_ms) = (UnixMs(*since), *kept_ms);
                (*trusted, *behind, Some(Ahead { since, kept_ms }))
            }
            _ => return None,
        };
        Some(Self {
            trusted: UnixMs(trusted),
            ahead,
            behind_ms,
            steady_ms,
        })
    }

    fn update(&mut self, now: UnixMs, steady_ms: u64) {
        let passed = steady_ms.saturating_sub(self.steady_ms);
        self.steady_ms = steady_ms;
        let expected = self.trusted.plus(passed);
        self.trusted = expected;
        if now > expected.plus(SLACK_MS) {
            self.behind_ms = 0;
            self.note_ahead(now, passed);
        } else if now.plus(SLACK_MS) < expected {
            self.note_behind(now, passed);
        } else {
            *self = Self {
                trusted: now,
                ahead: None,
                behind_ms: 0,
                steady_ms,
            };
        }
    }

    fn note_ahead(&mut self, now: UnixMs, passed: u64) {
        let ahead = match self.ahead {
            Some(ahead) if now >= ahead.since => Ahead {
                kept_ms: ahead.kept_ms.saturating_add(passed),
                ..ahead
            },
            // The clock was set back, so at least one of the two readings was wrong.
            _ => Ahead {
                since: now,
                kept_ms: 0,
            },
        };
        self.ahead = Some(ahead);
        if ahead.kept_ms >= PROBATION_MS {
            // Believe only the time that was observed. If the clock is still ahead of that, a new
            // day begins.
            self.trusted = ahead.since.plus(ahead.kept_ms).min(now);
            self.ahead = None;
        }
    }

    /// Machines without a battery start in 1970 until a time server answers. So a clock that is
    /// behind changes nothing until it has been behind for a day.
    fn note_behind(&mut self, now: UnixMs, passed: u64) {
        self.behind_ms = self.behind_ms.saturating_add(passed);
        if self.behind_ms >= PROBATION_MS {
            self.trusted = now;
            self.ahead = None;
            self.behind_ms = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: UnixMs = UnixMs(1_800_000_000_000);
    const MINUTE: u64 = 60_000;
    const DAY: i64 = 24 * 3_600_000;

    /// A machine with its clock, and the time of a process on it.
    struct Machine {
        clock: Clock,
        time: TrustedTime,
    }

    impl Machine {
        fn new() -> Self {
            let clock = Clock::manual(NOW);
            let time = TrustedTime::resume(clock.clone(), None, None);
            Self { clock, time }
        }

        /// Lets time pass, with a check every ten minutes.
        fn run(&self, minutes: u64) {
            for _ in 0..minutes / 10 {
                self.clock.advance(10 * MINUTE);
                let _ = self.time.now();
            }
        }

        /// Ends the process and starts the next one. Between them the clock moves by `after` ms.
        fn restart(&mut self, after: i64) {
            let record = self.time.record();
            self.clock.jump(after);
            self.time = TrustedTime::resume(self.clock.clone(), Some(&record), None);
        }

        /// How far the trusted time is behind the clock, minutes.
        fn lag(&self) -> u64 {
            self.clock.now().since(self.time.now()) / MINUTE
        }
    }

    #[test]
    fn a_clock_that_is_right_is_followed() {
        let mut machine = Machine::new();
        machine.run(40 * 24 * 60);
        machine.restart(30_000);
        assert_eq!(machine.time.now(), machine.clock.now());
    }

    #[test]
    fn a_process_that_starts_40_days_ahead_for_a_moment_sees_nothing_expire() {
        let mut machine = Machine::new();
        machine.run(60);
        let right = machine.clock.now();
        machine.restart(40 * DAY);
        machine.clock.advance(5_000);
        assert!(machine.time.now() <= right.plus(5_000));
        assert!(!machine.time.has_passed(right.plus(MINUTE), NOW));
        machine.restart(-40 * DAY);
        assert_eq!(machine.time.now(), machine.clock.now());
    }

    #[test]
    fn a_clock_that_jumps_while_the_process_runs_is_not_believed_for_a_day() {
        let machine = Machine::new();
        machine.clock.jump(40 * DAY);
        machine.run(23 * 60);
        assert_eq!(machine.time.now(), NOW.plus(23 * 60 * MINUTE));
        machine.clock.jump(-40 * DAY);
        machine.run(60);
        assert_eq!(machine.time.now(), machine.clock.now());
    }

    #[test]
    fn a_machine_that_was_off_for_40_days_cleans_up_a_day_later() {
        let mut machine = Machine::new();
        machine.restart(40 * DAY);
        machine.run(23 * 60);
        assert!(machine.lag() > 39 * 24 * 60);
        machine.run(2 * 60);
        assert_eq!(machine.lag(), 0);
    }

    #[test]
    fn a_machine_that_runs_for_an_hour_a_day_catches_up_too() {
        let mut machine = Machine::new();
        for _ in 0..100 {
            machine.run(60);
            machine.restart(DAY / 24 * 23);
        }
        assert!(machine.lag() < 50 * 24 * 60, "{}", machine.lag());
    }

    #[test]
    fn a_clock_that_is_behind_expires_nothing_and_is_forgotten_when_it_is_right_again() {
        let mut machine = Machine::new();
        machine.restart(-1000 * DAY);
        machine.run(60);
        assert_eq!(machine.time.now(), machine.clock.now());
        machine.restart(1000 * DAY);
        assert_eq!(machine.lag(), 0);
        machine.restart(-1000 * DAY);
        machine.run(25 * 60);
        assert_eq!(machine.lag(), 0, "it has stood by it for a day");
        machine.restart(1000 * DAY);
        assert!(machine.lag() > 0, "now the other date is the strange one");
    }

    #[test]
    fn a_deadline_that_was_set_since_the_machine_was_off_is_kept() {
        let mut machine = Machine::new();
        machine.restart(40 * DAY);
        let set_at = machine.clock.now();
        machine.run(10);
        assert!(!machine.time.has_passed(set_at.plus(11 * MINUTE), set_at));
        assert!(machine.time.has_passed(set_at.plus(10 * MINUTE), set_at));
        assert!(!machine.time.has_passed(NOW.plus(11 * MINUTE), NOW));
        assert!(machine.time.has_passed(NOW.plus(10 * MINUTE), NOW));
    }

    #[test]
    fn a_deadline_that_was_set_before_anybody_saw_the_clock_jump_is_kept() {
        let machine = Machine::new();
        machine.clock.jump(40 * DAY);
        let set_at = machine.clock.now();
        machine.clock.advance(60 * MINUTE);
        assert!(machine.time.has_passed(set_at.plus(60 * MINUTE), set_at));
        assert!(!machine.time.has_passed(NOW.plus(61 * MINUTE), NOW));
    }

    #[test]
    fn a_database_that_never_recorded_the_time_begins_with_its_newest_record() {
        let clock = Clock::manual(NOW);
        clock.jump(40 * DAY);
        let time = TrustedTime::resume(clock, Some("of another version"), Some(NOW));
        assert_eq!(time.now(), NOW);
    }
}
