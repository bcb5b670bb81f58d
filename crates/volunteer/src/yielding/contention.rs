//! Decides from the load whether the machine is busy, and whether tasks are starved.

use super::load::Load;
use std::time::Duration;

/// The machine is busy while other programs use more than this many cores, and more than
/// [`BUSY_SHARE`] of all cores. The background work of a desktop stays below that.
const BUSY_CORES: f64 = 0.5;
const BUSY_SHARE: f64 = 0.1;
/// Two measurements, so that starting a program causes no pause.
const BUSY_AFTER: Duration = Duration::from_secs(4);
/// Tasks are starved below this share of the cores that they could use. Above it, 6 times a job's
/// wall-clock limit takes less than the 20 times after which every run ends.
const STARVED_SHARE: f64 = 1.0 / 3.0;
const STARVED_AFTER: Duration = Duration::from_secs(10);
/// A starved volunteer resumes when all its slots would get this share.
const RESUME_SHARE: f64 = 0.5;
/// A pause ends only after this time without its cause, because the owner's work comes in bursts.
const RESUME_AFTER: Duration = Duration::from_secs(30);
/// Above this share, the rest is an error of measurement and does not extend any limit.
const FULL_SHARE: f64 = 0.9;

#[derive(Debug)]
pub(super) struct Contention {
    slots: u16,
    busy: Debounced,
    starved: Debounced,
}

/// A flag that changes only after the evidence for a change has lasted.
#[derive(Debug)]
struct Debounced {
    is_set: bool,
    evidence: Duration,
}

impl Contention {
    /// The machine counts as busy until a measurement shows that it is idle.
    pub(super) const fn new(slots: u16) -> Self {
        Self {
            slots,
            busy: Debounced {
                is_set: true,
                evidence: RESUME_AFTER,
            },
            starved: Debounced {
                is_set: false,
                evidence: Duration::ZERO,
            },
        }
    }

    pub(super) const fn is_busy(&self) -> bool {
        self.busy.is_set
    }

    pub(super) const fn is_starved(&self) -> bool {
        self.starved.is_set
    }

    /// Takes a measurement, during which the volunteer worked on `tasks` tasks. Returns the time
    /// that each of them lost to other programs.
    pub(super) fn update(&mut self, load: Load, tasks: usize) -> Duration {
        let is_busy = load.others > BUSY_CORES.max(load.cores * BUSY_SHARE);
        self.busy.update(is_busy, load.period, BUSY_AFTER);
        let tasks = u16::try_from(tasks).unwrap_or(u16::MAX).min(self.slots);
        let current = share(load, tasks);
        let is_starved = if self.starved.is_set {
            share(load, self.slots) < RESUME_SHARE
        } else {
            current < STARVED_SHARE
        };
        self.starved.update(is_starved, load.period, STARVED_AFTER);
        if current < FULL_SHARE {
            load.period.mul_f64(1.0 - current)
        } else {
            Duration::ZERO
        }
    }

    /// Notes that the volunteer holds no task, and so none is starved.
    pub(super) const fn reset_starvation(&mut self) {
        self.starved.evidence = Duration::ZERO;
    }
}

impl Debounced {
    fn update(&mut self, observed: bool, period: Duration, set_after: Duration) {
        if observed == self.is_set {
            self.evidence = Duration::ZERO;
            return;
        }
        self.evidence += period;
        let needed = if observed { set_after } else { RESUME_AFTER };
        if self.evidence >= needed {
            self.is_set = observed;
            self.evidence = Duration::ZERO;
        }
    }
}

/// What other programs leave to so many tasks, as a share of what an idle machine gives them.
fn share(load: Load, tasks: u16) -> f64 {
    if tasks == 0 {
        return 1.0;
    }
    let usable = f64::from(tasks).min(load.cores);
    ((load.cores - load.others) / usable).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Other programs use so many of 8 cores for this time. Returns the time that tasks lost, ms.
    fn pass(contention: &mut Contention, seconds: u32, others: f64, tasks: usize) -> u128 {
        let load = Load {
            period: Duration::from_secs(2),
            cores: 8.0,
            others,
        };
        (0..seconds / 2)
            .map(|_| contention.update(load, tasks).as_millis())
            .sum()
    }

    #[test]
    fn a_machine_is_busy_after_four_seconds_and_idle_after_thirty() {
        let mut contention = Contention::new(8);
        assert!(contention.is_busy(), "nothing is known yet");
        for (seconds, others, is_busy) in [
            (2, 0.7, false),
            (2, 1.0, false),
            (2, 0.0, false),
            (2, 1.0, false),
            (2, 1.0, true),
            (28, 0.0, true),
            (2, 1.0, true),
            (28, 0.0, true),
            (2, 0.0, false),
        ] {
            pass(&mut contention, seconds, others, 0);
            assert_eq!(contention.is_busy(), is_busy, "{seconds} s at {others}");
        }
    }

    #[test]
    fn tasks_starve_after_ten_seconds_and_the_pause_lasts_until_there_is_room() {
        let mut contention = Contention::new(8);
        for (seconds, others, tasks, is_starved) in [
            (60, 8.0, 0, false),
            (60, 7.0, 1, false),
            (60, 5.0, 8, false),
            (8, 7.0, 8, false),
            (2, 7.0, 8, true),
            (60, 5.0, 0, true),
            (28, 4.0, 0, true),
            (2, 4.0, 0, false),
        ] {
            pass(&mut contention, seconds, others, tasks);
            assert_eq!(
                contention.is_starved(),
                is_starved,
                "{seconds} s at {others}"
            );
        }
    }

    #[test]
    fn tasks_lose_only_the_time_that_other_programs_take() {
        let lost = |slots, others, tasks| pass(&mut Contention::new(slots), 2, others, tasks);
        assert_eq!(lost(8, 8.0, 8), 2_000);
        assert_eq!(lost(8, 4.0, 8), 1_000);
        assert_eq!(lost(8, 0.5, 8), 0, "background work");
        assert_eq!(lost(4, 4.0, 9), 0, "its slots have cores of their own");
        assert_eq!(lost(64, 0.0, 64), 0, "its own tasks are no other programs");
    }
}
