//! Measures how much of the processor other programs use.
//!
//! The guests of other volunteers at the lowest priority do not count as other programs. Otherwise
//! the volunteers of one machine would pause for each other.

use super::LOWEST_PRIORITY_FLAG;
use platform::processor_time::{self, MachineTimes};
use std::collections::HashMap;
use std::time::{Duration, Instant};
use sysinfo::{
    CpuRefreshKind, Pid, Process, ProcessRefreshKind, ProcessesToUpdate, System, UpdateKind,
};

/// Least time between two measurements. Each one reads the list of all processes.
const PERIOD: Duration = Duration::from_secs(2);

/// Use of the processor since the last measurement.
#[derive(Debug, Clone, Copy)]
pub(super) struct Load {
    pub(super) period: Duration,
    /// Cores of the machine.
    pub(super) cores: f64,
    /// Cores that other programs used, on average.
    pub(super) others: f64,
}

#[derive(Debug)]
pub(super) struct LoadMeter {
    system: System,
    own: Pid,
    cores: f64,
    /// The last reading, on Windows.
    machine: MachineTimes,
    /// When the last measurement was made, and its result.
    last: Option<(Instant, Times)>,
}

/// Processor time of volunteers, ms.
#[derive(Debug)]
struct Times {
    /// That of each process.
    running: HashMap<Pid, u64>,
    /// That of all guests of this volunteer that have ended, as those of cancelled tasks do.
    ended: u64,
}

impl LoadMeter {
    /// `None` if the system hides its load, as systemd's `ProcSubset=pid` does.
    pub(super) fn new() -> Option<Self> {
        let mut system = System::new().ok()?;
        system.refresh_cpu_list(CpuRefreshKind::nothing());
        let cores = u32::try_from(system.cpus().len()).ok();
        Some(Self {
            system,
            own: sysinfo::get_current_pid().ok()?,
            cores: cores.filter(|cores| *cores > 0)?.into(),
            machine: MachineTimes::default(),
            last: None,
        })
    }

    /// Forgets the last measurement, so that the next period begins with the next call.
    pub(super) fn reset(&mut self) {
        self.last = None;
    }

    /// The load, once in each period.
    pub(super) fn measure(&mut self) -> Option<Load> {
        if matches!(&self.last, Some((at, _)) if at.elapsed() < PERIOD) {
            return None;
        }
        let now = Instant::now();
        let all = self.busy_share() * self.cores;
        let times = Times {
            running: self.volunteer_times(),
            ended: u64::try_from(processor_time::of_ended_children().as_millis()).unwrap_or(0),
        };
        let load = self.last.as_ref().map(|(at, before)| {
            let period = now.duration_since(*at);
            let used = Duration::from_millis(used_ms(before, &times));
            Load {
                period,
                cores: self.cores,
                others: (all - used.div_duration_f64(period)).max(0.0),
            }
        });
        self.last = Some((now, times));
        load
    }

    /// The share of all cores that was used since the last call. On Windows, `sysinfo` would read
    /// performance counters, which can be disabled or damaged, and which crash under Wine 8.0.
    fn busy_share(&mut self) -> f64 {
        if let Some(now) = processor_time::of_machine() {
            return now.busy_share_since(std::mem::replace(&mut self.machine, now));
        }
        self.system.refresh_cpu_usage();
        f64::from(self.system.global_cpu_usage()) / 100.0
    }

    fn volunteer_times(&mut self) -> HashMap<Pid, u64> {
        // Linux would list each thread as a process too (`ProcessRefreshKind::nothing`).
        let wanted = ProcessRefreshKind::nothing()
            .without_tasks()
            .with_cpu()
            .with_cmd(UpdateKind::OnlyIfNotSet);
        self.system
            .refresh_processes_specifics(ProcessesToUpdate::All, true, wanted);
        let is_volunteer = |process: &&Process| {
            process.pid() == self.own
                || process.parent() == Some(self.own)
                || matches!(process.cmd(), [_, command, flag]
                    if command == "guest" && flag == LOWEST_PRIORITY_FLAG)
        };
        let volunteers = self.system.processes().values().filter(is_volunteer);
        volunteers
            .map(|process| (process.pid(), process.accumulated_cpu_time()))
            .collect()
    }
}

/// Processor time between two measurements. That of a process that ended meanwhile is missed if it
/// was another volunteer's. So no decision rests on a single period.
fn used_ms(before: &Times, now: &Times) -> u64 {
    let (mut running, mut ended) = (0_u64, now.ended.saturating_sub(before.ended));
    for (id, ms) in &now.running {
        running += ms.saturating_sub(before.running.get(id).copied().unwrap_or(0));
    }
    for (id, ms) in &before.running {
        if !now.running.contains_key(id) {
            // Earlier periods have counted this part.
            ended = ended.saturating_sub(*ms);
        }
    }
    running + ended
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_processes_count_in_full_and_ended_ones_since_the_last_measurement() {
        let times = |all: [(u32, u64); 2], ended: u64| Times {
            running: HashMap::from(all.map(|(id, ms)| (Pid::from_u32(id), ms))),
            ended,
        };
        let before = times([(1, 500), (2, 9_000)], 100);
        let used = |ended| used_ms(&before, &times([(1, 700), (3, 40)], ended));
        assert_eq!(used(10_100), 1_240);
        assert_eq!(used(100), 240, "2 was another volunteer's");
    }

    #[test]
    fn this_process_counts_as_a_volunteer_and_its_parent_does_not() {
        let mut meter = LoadMeter::new().unwrap();
        let times = meter.volunteer_times();
        assert!(times.contains_key(&meter.own));
        let parent = meter.system.process(meter.own).unwrap().parent().unwrap();
        assert!(!times.contains_key(&parent));
    }
}
