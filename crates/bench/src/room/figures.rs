//! The log of a scenario, and from it the efficiency and where the time of the slots went.
//! Slot time is in seconds of an average laptop's slot.

use crate::table::row;
use serde::Serialize;
use shared::ids::{JobId, SeatNonce};
use std::collections::{BTreeMap, HashMap};
use std::fmt::{self, Display, Formatter};
use std::time::Duration;
use tokio::time::Instant;

/// Slots of each stand-in.
pub(super) const SLOTS: u16 = 4;
/// Runs that a task needs at trust level 3.
const MAJORITY: u32 = 2;

#[derive(Default)]
pub(super) struct Log {
    /// Number of volunteers that have what the operator preloads, if anything.
    pub(super) preloaded: u16,
    pub(super) is_gathered: bool,
    /// The connected volunteers, by their number.
    pub(super) loads: BTreeMap<u16, Load>,
    pub(super) first_seats: HashMap<JobId, Instant>,
    pub(super) runs: HashMap<SeatNonce, Run>,
    pub(super) maps: Vec<Map>,
    /// Speed of all workers at home, in slots.
    pub(super) home_slots: f64,
    /// Seconds of the whole script with `where="auto"`, and with `multiprocessing`.
    pub(super) against_standard: Option<(f64, f64)>,
    samples: Vec<Sample>,
}

/// The seats that a volunteer holds.
pub(super) struct Load {
    pub(super) speed: f64,
    pub(super) running: u16,
    pub(super) fetching: u16,
    pub(super) queued: u16,
}

pub(super) struct Run {
    pub(super) task: (JobId, u32),
    pub(super) speed: f64,
    pub(super) began: Instant,
    pub(super) ended: Option<(Instant, RunKind)>,
}

#[derive(Clone, Copy)]
pub(super) enum RunKind {
    /// With the time of its calls.
    Voted(Duration),
    OverLimit,
    Cancelled,
    Left,
}

pub(super) struct Map {
    /// Time of all calls.
    pub(super) work_s: f64,
    pub(super) began: Instant,
    /// With the submitter's CPU seconds until then. `job submit` does not report this step.
    pub(super) posted: Option<(Instant, f64)>,
    pub(super) ended: Option<Instant>,
}

/// Slots at one moment, weighted by their speed.
struct Sample {
    at: Instant,
    offered: f64,
    fetching: f64,
    idle: f64,
    queued: f64,
}

#[derive(Debug, Default, Serialize)]
pub(super) struct Figures {
    scenario: &'static str,
    pub(super) error: Option<String>,
    target: Option<f64>,
    /// The ideal time divided by the real one, or 0 after an error.
    efficiency: f64,
    /// The same if posting had taken only its CPU time.
    efficiency_by_cpu: f64,
    seconds: f64,
    ideal_seconds: f64,
    /// The time with `multiprocessing`, if the scenario compares with that.
    standard_seconds: Option<f64>,
    seconds_to_first_seat: f64,
    jobs: usize,
    tasks: usize,
    runs: usize,
    slot_seconds: BTreeMap<&'static str, f64>,
}

impl Log {
    pub(super) fn end_run(&mut self, nonce: SeatNonce, kind: RunKind) {
        if let Some(run) = self.runs.get_mut(&nonce) {
            run.ended = Some((Instant::now(), kind));
        }
    }

    pub(super) fn sample(&mut self) {
        let sum = |slots: fn(&Load) -> u16| -> f64 {
            self.loads
                .values()
                .map(|load| f64::from(slots(load)) * load.speed)
                .sum()
        };
        let sample = Sample {
            at: Instant::now(),
            offered: sum(|_| SLOTS),
            fetching: sum(|load| load.fetching.min(SLOTS - load.running)),
            idle: sum(|load| SLOTS.saturating_sub(load.running + load.fetching)),
            queued: sum(|load| (load.running + load.fetching + load.queued).saturating_sub(SLOTS)),
        };
        self.samples.push(sample);
    }

    pub(super) fn figures(
        &self,
        scenario: &'static str,
        target: Option<f64>,
        error: Option<anyhow::Error>,
    ) -> Figures {
        let mut figures = Figures {
            scenario,
            target,
            error: error.map(|error| format!("{error:#}")),
            ..Figures::default()
        };
        if let Some((ours, standard)) = self.against_standard {
            (figures.seconds, figures.ideal_seconds) = (ours, standard);
            (figures.standard_seconds, figures.jobs) = (Some(standard), self.first_seats.len());
        }
        let mut waited_s = 0.0;
        for map in &self.maps {
            let end = map.ended.unwrap_or_else(Instant::now);
            let jobs = self
                .first_seats
                .values()
                .filter(|at| (map.began..end).contains(*at));
            figures.jobs += jobs.clone().count();
            let first = jobs.min().copied().unwrap_or(end);
            let last = self.count_runs(map.began, first, end, &mut figures);
            let slots = self.count_idle(first, last, end, &mut figures);
            let before_s = (first - map.began).as_secs_f64();
            figures.add("before the first seat", before_s * slots);
            figures.seconds_to_first_seat += before_s;
            figures.seconds += (end - map.began).as_secs_f64();
            figures.ideal_seconds += map.work_s / (slots / f64::from(MAJORITY) + self.home_slots);
            if let Some((at, cpu_s)) = map.posted {
                waited_s += ((at.min(first) - map.began).as_secs_f64() - cpu_s).max(0.0);
            }
        }
        if figures.error.is_none() {
            figures.efficiency = figures.ideal_seconds / figures.seconds;
            figures.efficiency_by_cpu = figures.ideal_seconds / (figures.seconds - waited_s);
        }
        figures
    }

    /// Returns the latest start and the latest end of the runs that the map needed.
    fn count_runs(
        &self,
        begin: Instant,
        first: Instant,
        end: Instant,
        figures: &mut Figures,
    ) -> [Instant; 2] {
        let ending = |run: &Run| run.ended.unwrap_or((end, RunKind::Cancelled));
        let overlaps = |run: &&Run| run.began < end && ending(run).0 > begin;
        let mut runs: Vec<&Run> = self.runs.values().filter(overlaps).collect();
        runs.sort_by_key(|run| ending(run).0);
        let (mut votes, mut last) = (HashMap::new(), [begin; 2]);
        for run in runs {
            let (ended, kind) = ending(run);
            let mut used = (ended.min(end) - run.began.max(first)).as_secs_f64() * run.speed;
            if self.first_seats.get(&run.task.0) < Some(&begin) {
                figures.add("earlier jobs", used);
                continue;
            }
            figures.runs += 1;
            let count = votes.entry(run.task).or_insert(0);
            let name = match kind {
                RunKind::Voted(calls) if *count < MAJORITY => {
                    *count += 1;
                    last = [last[0].max(run.began), ended];
                    figures.add("needed calls", calls.as_secs_f64());
                    used -= calls.as_secs_f64();
                    "task startup"
                }
                RunKind::Voted(_) | RunKind::Cancelled => "spare and cancelled runs",
                RunKind::OverLimit => "runs over a limit",
                RunKind::Left => "runs lost with a visitor",
            };
            figures.add(name, used);
        }
        figures.tasks += votes.len();
        last
    }

    /// Returns the mean number of slots from the first seat to the end.
    fn count_idle(
        &self,
        first: Instant,
        [last_start, last_end]: [Instant; 2],
        end: Instant,
        figures: &mut Figures,
    ) -> f64 {
        let (mut from, mut offered) = (first, 0.0);
        for sample in self
            .samples
            .iter()
            .filter(|one| one.at > first && one.at <= end)
        {
            let seconds = (sample.at - from).as_secs_f64();
            let beside_queued = sample.idle.min(sample.queued);
            let name = match sample.at {
                at if at <= last_start => "idle before the last run starts",
                at if at <= last_end => "idle during the last runs",
                _ => "idle after the last vote",
            };
            figures.add(name, (sample.idle - beside_queued) * seconds);
            figures.add("idle beside queued seats", beside_queued * seconds);
            figures.add("downloading and compiling", sample.fetching * seconds);
            offered += sample.offered * seconds;
            from = sample.at;
        }
        offered / (from - first).as_secs_f64()
    }
}

impl Figures {
    fn add(&mut self, name: &'static str, seconds: f64) {
        *self.slot_seconds.entry(name).or_default() += seconds;
    }
}

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let (Some(standard), None) = (self.standard_seconds, &self.error) {
            let allowed = 1.1 * standard + 0.3;
            let verdict = if self.seconds > allowed {
                "MISSES"
            } else {
                "meets"
            };
            return writeln!(
                f,
                "{}: {:.2} s, and {standard:.2} s with multiprocessing; {verdict} its target of \
                 {allowed:.2} s; jobs: {}",
                self.scenario, self.seconds, self.jobs
            );
        }
        let verdict = match (&self.error, self.target) {
            (Some(error), _) => format!("FAILED: {error}"),
            (_, Some(target)) if self.efficiency < target => {
                format!("MISSES its target of {target}")
            }
            (_, Some(target)) => format!("meets its target of {target}"),
            (_, None) => "no target".into(),
        };
        writeln!(
            f,
            "{}: efficiency {:.3} ({:.3} with posting as CPU time); {verdict}",
            self.scenario, self.efficiency, self.efficiency_by_cpu
        )?;
        writeln!(
            f,
            "  {:.1} s, of which {:.1} s before the first seat; ideal {:.1} s",
            self.seconds, self.seconds_to_first_seat, self.ideal_seconds
        )?;
        writeln!(
            f,
            "  jobs: {}, tasks: {}, runs: {}",
            self.jobs, self.tasks, self.runs
        )?;
        let total: f64 = self.slot_seconds.values().sum();
        let mut shares: Vec<_> = self.slot_seconds.iter().collect();
        shares.retain(|(_, seconds)| **seconds > total / 2000.0);
        shares.sort_by(|a, b| b.1.total_cmp(a.1));
        shares.into_iter().try_for_each(|(name, seconds)| {
            writeln!(f, "{}", row(name, seconds / total * 100.0, "%"))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_majority_of_runs_is_needed_and_all_slot_time_is_accounted_for() {
        let (began, job, second) = (Instant::now(), JobId([1; 32]), Duration::from_secs(1));
        let at = |seconds: u32| began + second * seconds;
        let mut log = Log::default();
        log.first_seats.insert(job, at(4));
        log.maps.push(Map {
            work_s: 4.0,
            began,
            posted: Some((at(4), 2.0)),
            ended: Some(at(10)),
        });
        for number in 0..3 {
            let ended = Some((at(9), RunKind::Voted(second * 4)));
            let run = Run {
                task: (job, 0),
                speed: 1.0,
                began: at(4),
                ended,
            };
            log.runs.insert(SeatNonce([number; 16]), run);
        }
        for (at, idle) in [(at(9), 1.0), (at(10), 4.0)] {
            log.samples.push(Sample {
                at,
                offered: 4.0,
                fetching: 0.0,
                idle,
                queued: 0.0,
            });
        }
        let shown = log.figures("three", Some(0.21), None).to_string();
        assert_eq!(
            shown.split_whitespace().collect::<Vec<_>>().join(" "),
            "three: efficiency 0.200 (0.250 with posting as CPU time); MISSES its target of 0.21 \
             10.0 s, of which 4.0 s before the first seat; ideal 2.0 s jobs: 1, tasks: 1, runs: 3 \
             before the first seat 40.0 % needed calls 20.0 % idle during the last runs 12.5 % \
             spare and cancelled runs 12.5 % idle after the last vote 10.0 % task startup 5.0 %"
        );
    }
}
