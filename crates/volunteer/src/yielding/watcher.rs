//! A thread that watches the machine and the control files, and publishes the volunteer's status.

use super::contention::Contention;
use super::load::LoadMeter;
use super::{PauseReason, Yielding};
use crate::control::{Control, Status};
use anyhow::{Result, ensure};
use chrono::{DateTime, Local, Timelike as _};
use platform::battery::is_on_battery;
use platform::clock::Clock;
use shared::ids::UnixMs;
use std::fs::File;
use std::io;
use std::path::Path;
use std::time::{Duration, Instant};
use tokio::sync::watch;

const LOOK_EVERY: Duration = Duration::from_millis(500);
/// The power source is read less often, because macOS needs a process for that.
const BATTERY_EVERY: Duration = Duration::from_secs(5);

/// Result of one look at the machine.
#[derive(Debug)]
pub(crate) struct Findings {
    pub(crate) reasons: Vec<PauseReason>,
    /// Time that each running task lost to other programs since the last look.
    pub(crate) lost: Duration,
}

#[derive(Debug)]
pub(crate) struct Watcher {
    settings: Yielding,
    clock: Clock,
    control: Control,
    /// The lock that marks the volunteer as running. Without it, no status is published.
    running: io::Result<File>,
    meter: Option<LoadMeter>,
    contention: Contention,
    /// When the power source was read, and whether it was a battery.
    battery: Option<(Instant, bool)>,
}

impl Watcher {
    /// The caller has locked the data directory.
    pub(crate) fn new(settings: Yielding, slots: u16, data: &Path, clock: Clock) -> Result<Self> {
        let needs_load = settings.only_idle || settings.has_lowest_priority;
        let meter = needs_load.then(LoadMeter::new).flatten();
        ensure!(
            meter.is_some() || !settings.only_idle,
            "--only-idle cannot be used, because this system does not show its processor load"
        );
        let control = Control::of(data);
        Ok(Self {
            settings,
            clock,
            running: control.mark_running(),
            control,
            meter,
            contention: Contention::new(slots),
            battery: None,
        })
    }

    /// Why the owner cannot control the volunteer, as in a read-only data directory.
    pub(crate) fn control_error(&self) -> Option<&io::Error> {
        self.running.as_ref().err()
    }

    /// Watches until the sender of `status` is dropped. This blocks.
    pub(crate) fn run(mut self, status: &watch::Receiver<Status>, report: impl Fn(Findings)) {
        let mut published = None;
        loop {
            std::thread::sleep(LOOK_EVERY);
            if status.has_changed().is_err() {
                return;
            }
            let current = status.borrow().clone();
            report(self.look(current.running + current.preparing));
            if self.running.is_ok() && published.as_ref() != Some(&current) {
                match self.control.publish(&current) {
                    Ok(()) => published = Some(current),
                    // Windows cannot replace a file that is being read. The next turn tries again.
                    Err(error) => tracing::debug!(%error, "cannot write the status"),
                }
            }
        }
    }

    /// Looks at the machine while the volunteer works on so many tasks.
    pub(crate) fn look(&mut self, tasks: usize) -> Findings {
        let settings = self.settings;
        let lost = self.measure_load(tasks);
        let is_off_hours = settings
            .hours
            .is_some_and(|hours| !hours.contains(local_minute(self.clock.now())));
        let is_unplugged = settings.not_on_battery && self.read_battery();
        let is_busy = settings.only_idle && self.contention.is_busy();
        let reasons = [
            (PauseReason::Request, self.control.is_paused()),
            (PauseReason::Hours, is_off_hours),
            (PauseReason::Battery, is_unplugged),
            (PauseReason::Busy, is_busy),
            (PauseReason::Starved, self.contention.is_starved()),
        ];
        let reasons = reasons.into_iter();
        let reasons = reasons.filter_map(|(reason, applies)| applies.then_some(reason));
        Findings {
            reasons: reasons.collect(),
            lost,
        }
    }

    fn measure_load(&mut self, tasks: usize) -> Duration {
        let Some(meter) = &mut self.meter else {
            return Duration::ZERO;
        };
        // Tasks at normal priority get their share of the processor, so they cannot starve.
        let yielding_tasks = if self.settings.has_lowest_priority {
            tasks
        } else {
            0
        };
        if yielding_tasks == 0 && !self.settings.only_idle && !self.contention.is_starved() {
            // A volunteer without work does not spend the owner's processor on measuring.
            meter.reset();
            self.contention.reset_starvation();
            return Duration::ZERO;
        }
        let load = meter.measure();
        load.map_or(Duration::ZERO, |load| {
            self.contention.update(load, yielding_tasks)
        })
    }

    fn read_battery(&mut self) -> bool {
        self.battery
            .take_if(|(at, _)| at.elapsed() >= BATTERY_EVERY);
        let read = || (Instant::now(), is_on_battery());
        self.battery.get_or_insert_with(read).1
    }
}

/// Minute of the day in the machine's time zone.
fn local_minute(now: UnixMs) -> u16 {
    let utc = DateTime::from_timestamp_millis(now.0.cast_signed()).unwrap_or_default();
    let local = utc.with_timezone(&Local);
    u16::try_from(local.hour() * 60 + local.minute()).expect("a day has 1,440 minutes")
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::volunteer::hours::Hours;

    #[test]
    fn a_volunteer_pauses_when_its_hours_end_and_names_every_reason() {
        let data = tempfile::tempdir().unwrap();
        let clock = Clock::manual(UnixMs(1_800_000_000_000));
        let from = local_minute(clock.now());
        let to = (from + 10) % (24 * 60);
        let settings = Yielding {
            hours: Some(Hours { from, to }),
            ..Yielding::default()
        };
        let mut watcher = Watcher::new(settings, 1, data.path(), clock.clone()).unwrap();
        clock.advance(9 * 60_000);
        assert!(watcher.look(0).reasons.is_empty());
        clock.advance(60_000);
        watcher.control.set_paused(true).unwrap();
        let both = [PauseReason::Request, PauseReason::Hours];
        assert_eq!(watcher.look(0).reasons, both);
    }

    #[test]
    fn with_only_idle_no_task_is_taken_before_the_load_is_known() {
        let data = tempfile::tempdir().unwrap();
        let settings = Yielding {
            only_idle: true,
            ..Yielding::default()
        };
        let mut watcher = Watcher::new(settings, 1, data.path(), Clock::System).unwrap();
        assert_eq!(watcher.look(0).reasons, [PauseReason::Busy]);
    }
}
