//! Time estimates: how long tasks and jobs take, from the measured speed of a program, and how
//! large tasks should be.

use serde::{Deserialize, Serialize};
use shared::api::programs::ProgramSpeed;
use shared::api::status::Status;
use shared::job::Policy;
use shared::job::leaf::RangeInput;
use shared::job::split::SplitSpec;
use shared::vote::tally::majority;

/// Good length of a task, ms, from and to. A shorter task costs more to assign than to run. With a
/// longer one, too much work is lost when a volunteer leaves.
const GOOD_TASK_MS: [u64; 2] = [2_000, 20_000];
/// Advice for larger tasks leaves at least this many, because more volunteers may come.
const FEWEST_TASKS: u64 = 16;

/// Fuel that a core uses in a second, for compiled programs. The size of tasks follows from it, so
/// with another value jobs would not reuse earlier results.
pub const USUAL_FUEL_PER_SECOND: u64 = 4_000_000_000;

/// Fuel for a task with so many bytes or numbers, lowest and highest.
pub fn fuel_range(speed: &ProgramSpeed, parts: u64) -> [u64; 2] {
    speed
        .fuel_per_1024
        .map(|fuel| scaled(fuel, parts, 1024).max(1))
}

/// Time that a volunteer needs for this much fuel, ms; at least 1.
pub fn ms_for_fuel(speed: &ProgramSpeed, fuel: u64) -> u64 {
    scaled(fuel, 1000, speed.fuel_per_second).max(1)
}

/// `value * times / by` without overflow in between.
pub(super) fn scaled(value: u64, times: u64, by: u64) -> u64 {
    let scaled = u128::from(value) * u128::from(times) / u128::from(by.max(1));
    u64::try_from(scaled).unwrap_or(u64::MAX)
}

/// Maximum time that a run takes besides the program, ms: assigning the task and taking its vote.
const HANDING_OUT_MS: u64 = 10;
/// Maximum time that the end of a job takes, seconds, until its last votes are on the ledger.
const END_SECONDS: u64 = 3;

/// Volunteers that can run a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VolunteerCapacity {
    /// Tasks that the connected volunteers run at once.
    pub slots: u64,
    /// Number of other unfinished jobs that share the volunteers.
    pub other_jobs: u32,
}

impl VolunteerCapacity {
    /// Volunteers for a new job. `None` while too few are connected to decide a task, and when the
    /// policy may exclude some, because it is not known how many remain.
    pub fn of(status: &Status, policy: &Policy, trust: u8) -> Option<Self> {
        let takes_all = !matches!(
            policy,
            Policy::Proven | Policy::Pool(_) | Policy::Program(_)
        );
        let is_enough = status.nodes.connected >= majority(trust).into();
        (takes_all && is_enough).then_some(Self {
            slots: status.nodes.slots,
            other_jobs: status.jobs_open,
        })
    }
}

/// Estimated time for a job, seconds, lowest and highest. A task takes `task_ms` and runs `runs`
/// times on average. Other jobs may end at any time, or share the volunteers until the end. `None`
/// when there are no volunteers.
pub fn job_seconds(
    task_ms: [u64; 2],
    tasks: u32,
    runs: f64,
    crew: VolunteerCapacity,
) -> Option<[u64; 2]> {
    if crew.slots == 0 {
        return None;
    }
    #[expect(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "an estimate; a cast of any float saturates"
    )]
    let seconds = |task_ms: u64, least_rounds: f64, factor: f64| {
        let rounds = (f64::from(tasks) * runs / crew.slots as f64).max(least_rounds);
        (task_ms as f64 * rounds * factor / 1000.0) as u64
    };
    let [from, to] = task_ms;
    let shares = f64::from(crew.other_jobs) + 1.0;
    let to = to.saturating_add(HANDING_OUT_MS);
    // The other runs of a task usually start after the first has voted.
    Some([
        seconds(from, 1.0, 0.75),
        seconds(to, 2.0, 1.5 * shares) + END_SECONDS,
    ])
}

/// Time that a volunteer needs for this much fuel, ms, also if none has run the program yet.
pub fn volunteer_ms(fuel: u64, speed: Option<ProgramSpeed>) -> u64 {
    let per_second = speed.map_or(USUAL_FUEL_PER_SECOND, |speed| speed.fuel_per_second);
    scaled(fuel, 1000, per_second).max(1)
}

/// Estimated time for `program run` on so many cores, seconds, lowest and highest. The time of a
/// trial would mislead, as most of it is interpreted. So a core counts as a usual one, or as a
/// volunteer's if those are faster.
pub fn local_seconds(
    task_fuel: u64,
    speed: Option<ProgramSpeed>,
    tasks: u32,
    cores: u32,
) -> [u64; 2] {
    let task_ms = volunteer_ms(task_fuel, speed).min(volunteer_ms(task_fuel, None));
    let ms = task_ms.saturating_mul(tasks.div_ceil(cores.max(1)).into());
    [scaled(ms, 3, 4000), scaled(ms, 3, 2000) + 1]
}

/// Whether the first of two estimates is the shorter one, by their middles.
pub const fn is_faster([from, to]: [u64; 2], [other_from, other_to]: [u64; 2]) -> bool {
    from.midpoint(to) < other_from.midpoint(other_to)
}

/// How an input is cut into tasks.
#[derive(Debug, Clone, Copy)]
pub enum Cut<'a> {
    Data {
        split: &'a SplitSpec,
        /// Length of the data.
        bytes: u64,
        /// Longest chunk that the coordinator accepts.
        most: u64,
    },
    Range(RangeInput),
}

/// Advice to use another split, so that tasks have a good length.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SplitAdvice {
    /// Current length of a task, ms.
    pub task_ms: u64,
    /// Whether tasks should be larger, not smaller.
    pub larger: bool,
    /// The split as typed on the command line; for a range, the numbers in each task.
    pub split: String,
}

/// Trial run of the first task on the submitter's machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrialRun {
    pub fuel: u64,
    /// How long it took, ms.
    pub ms: u64,
}

impl Cut<'_> {
    /// Time that a task takes on volunteers, ms, lowest and highest, and advice for a better split.
    /// The time is `None` until volunteers have run the program. The advice then comes from the
    /// trial run, if there was one.
    pub fn estimate(
        &self,
        (tasks, slots): (u32, u64),
        speed: Option<ProgramSpeed>,
        trial: Option<TrialRun>,
    ) -> (Option<[u64; 2]>, Option<SplitAdvice>) {
        // Parts of a text cost about the same. In a range the first numbers are often the cheapest,
        // so a trial run gives only the shortest time.
        let is_typical = matches!(self, Self::Data { .. });
        let task_ms = speed.map(|speed| {
            let [low, high] = fuel_range(&speed, self.parts(tasks));
            let fuel = match trial {
                Some(trial) if is_typical => [trial.fuel; 2],
                Some(trial) => [low.min(trial.fuel), high.max(trial.fuel)],
                None => [low, high],
            };
            fuel.map(|fuel| ms_for_fuel(&speed, fuel))
        });
        let here = trial.map(|trial| [trial.ms, if is_typical { trial.ms } else { u64::MAX }]);
        let advice = task_ms.or(here);
        let advice = advice.and_then(|ms| self.advice(ms, tasks, slots));
        (task_ms, advice)
    }

    /// Bytes or numbers of a typical task.
    pub fn parts(&self, tasks: u32) -> u64 {
        match self {
            Self::Data { bytes, .. } => bytes / u64::from(tasks.max(1)),
            Self::Range(range) => range.chunk.min(range.end.abs_diff(range.start)),
        }
    }

    /// Advises a better split when tasks take `task_ms`, lowest and highest. `None` when there is
    /// none.
    pub fn advice(&self, task_ms: [u64; 2], tasks: u32, slots: u64) -> Option<SplitAdvice> {
        let (size, most) = match self {
            Self::Data { split, bytes, most } => {
                // Halving a size that exceeds the whole input would change nothing.
                let size = split.size().map(|size| size.min(*bytes));
                (split.count().or(size)?, *most)
            }
            Self::Range(_) => (self.parts(tasks), u64::MAX),
        };
        let better = better_size(size, most, task_ms, tasks, slots)?;
        let ([from, to], larger) = (task_ms, better > size);
        Some(SplitAdvice {
            task_ms: if larger { to } else { from },
            larger,
            split: match self {
                Self::Data { split, .. } if split.count().is_some() => {
                    (*split).clone().with_count(better).to_string()
                }
                Self::Data { split, .. } => (*split).clone().with_size(better).to_string(),
                Self::Range(_) => better.to_string(),
            },
        })
    }
}

/// Doubles or halves a size until tasks take 2 to 20 seconds. It stays at most `most`, and enough
/// tasks remain for all slots.
fn better_size(size: u64, most: u64, task_ms: [u64; 2], tasks: u32, slots: u64) -> Option<u64> {
    let [least, longest] = GOOD_TASK_MS;
    let [mut from, mut to] = task_ms.map(|ms| ms.max(1));
    let (mut better, mut tasks) = (size, u64::from(tasks));
    while to < least && better <= most / 2 && tasks / 2 >= slots.max(FEWEST_TASKS) {
        (better, to, tasks) = (better * 2, to * 2, tasks / 2);
    }
    while from > longest && better > 1 {
        (better, from) = (better / 2, from / 2);
    }
    (better != size).then_some(better)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::jobs::TaskCounts;
    use shared::api::status::{DayCounts, NodeCounts, ServerLimits, Submitters};
    use shared::ids::{ChainId, Digest, LeaderKey, UnixMs};
    use shared::job::PolicyProgram;

    const SPEED: ProgramSpeed = ProgramSpeed {
        fuel_per_second: 1_000_000,
        fuel_per_1024: [10_000, 40_000],
    };

    #[test]
    fn a_task_takes_the_time_for_its_fuel() {
        assert_eq!(fuel_range(&SPEED, 64 << 10), [640_000, 2_560_000]);
        assert_eq!(
            fuel_range(&SPEED, 64 << 10).map(|fuel| ms_for_fuel(&SPEED, fuel)),
            [640, 2560]
        );
        assert_eq!(fuel_range(&SPEED, 1), [9, 39]);
        assert_eq!(ms_for_fuel(&SPEED, u64::MAX), u64::MAX / 1000);
    }

    #[test]
    fn a_job_takes_a_range_of_time_and_none_without_volunteers() {
        let crew = |slots, other_jobs| VolunteerCapacity { slots, other_jobs };
        let job = |crew| job_seconds([1000, 2000], 100, 2.0, crew);
        assert_eq!(job(crew(0, 0)), None);
        assert_eq!(job(crew(10, 0)), Some([15, 63]));
        assert_eq!(job(crew(10, 1)), Some([15, 123]), "another job may end");
        // However many volunteers there are, a task can take the time of two runs.
        assert_eq!(job(crew(100_000, 0)), Some([0, 9]));
    }

    #[test]
    fn there_is_no_estimate_under_a_policy_program() {
        let status = Status {
            version: String::new(),
            origin: String::new(),
            chain_id: ChainId([0; 32]),
            leader_key: LeaderKey([0; 32]),
            server_time_ms: UnixMs(0),
            leading: true,
            submitters: Submitters::Approved,
            nodes: NodeCounts {
                connected: 3,
                ..NodeCounts::default()
            },
            networks: 0,
            jobs_open: 0,
            tasks: TaskCounts::default(),
            limits: ServerLimits::default(),
            waiting: Vec::new(),
            rewriter: 0,
            ledger_features: Vec::new(),
            addresses: Vec::new(),
            last_day: DayCounts::default(),
            own_volunteers: 0,
        };
        let program = Policy::Program(PolicyProgram {
            module_sha256: Digest::NONE,
            manifest_sha256: Digest::NONE,
        });
        assert!(VolunteerCapacity::of(&status, &Policy::Balanced, 3).is_some());
        assert_eq!(VolunteerCapacity::of(&status, &program, 3), None);
    }

    #[test]
    fn this_machine_is_faster_until_volunteers_have_twice_its_cores() {
        let fuel = 10 * USUAL_FUEL_PER_SECOND;
        let here = local_seconds(fuel, None, 80, 8);
        assert_eq!(here, [75, 151]);
        let there = |slots| {
            let crew = VolunteerCapacity {
                slots,
                other_jobs: 0,
            };
            job_seconds([volunteer_ms(fuel, None); 2], 80, 2.1, crew).unwrap()
        };
        assert!(is_faster(here, there(16)) && !is_faster(here, there(18)));
    }

    #[test]
    fn parts_grow_until_a_task_takes_seconds_and_shrink_when_it_takes_too_many() {
        let most = 16 << 20;
        let better = |task_ms| better_size(64 << 10, most, task_ms, 1000, 4);
        assert_eq!(better([100, 200]), Some(1 << 20), "3.2 s");
        assert_eq!(better([2000, 2000]), None);
        assert_eq!(better([100, 2000]), None, "it may be long enough");
        assert_eq!(better([20_000, 90_000]), None);
        assert_eq!(better([60_000, 90_000]), Some(16 << 10), "15 s");
        assert_eq!(better_size(1, 10, [90_000, 90_000], 5, 4), None);
        assert_eq!(better_size(1 << 20, most, [0, 0], 1_000_000, 4), Some(most));
        let few = |tasks, slots| better_size(1, 99, [1, 1], tasks, slots);
        assert_eq!(few(31, 4), None);
        assert_eq!(few(64, 4), Some(4), "16 tasks are left");
        assert_eq!(few(64, 30), Some(2), "32 tasks are left for 30");
    }

    fn range(end: i64, chunk: u64) -> Cut<'static> {
        Cut::Range(RangeInput {
            start: 0,
            end,
            chunk,
        })
    }

    #[test]
    fn a_range_that_is_shorter_than_a_chunk_takes_the_time_for_what_it_has() {
        let small = range(5_000, 500_000_000);
        assert_eq!(small.parts(1), 5_000);
        assert_eq!(range(5_000, 1_000).parts(5), 1_000);
        assert_eq!(small.advice([60_000, 90_000], 1, 4).unwrap().split, "1250");
    }

    #[test]
    fn a_quick_first_task_is_typical_of_a_text_and_not_of_a_range() {
        let trial = |ms| Some(TrialRun { fuel: 1_000, ms });
        let advice = |cut: Cut<'_>, speed, trial| {
            let (_, advice) = cut.estimate((1_000, 4), speed, trial);
            advice.map(|advice| advice.larger)
        };
        let lines: SplitSpec = "lines:64KiB".parse().unwrap();
        let text = Cut::Data {
            split: &lines,
            bytes: 64 << 20,
            most: 16 << 20,
        };
        assert_eq!(advice(text, None, trial(200)), Some(true));
        let picture = range(1_000, 1);
        assert_eq!(advice(picture, None, trial(200)), None);
        assert_eq!(advice(picture, None, trial(90_000)), None, "one number");
        assert_eq!(advice(range(9_000, 9), None, trial(90_000)), Some(false));
        // Volunteers needed a second for the dearest numbers, and 200 ms for the first.
        let speed = ProgramSpeed {
            fuel_per_second: 5_000,
            fuel_per_1024: [1_024_000, 5_120_000],
        };
        let (task_ms, _) = picture.estimate((1_000, 4), Some(speed), trial(200));
        assert_eq!(task_ms, Some([200, 1_000]));
    }

    #[test]
    fn advice_is_a_split_as_it_is_typed() {
        let split: SplitSpec = "records:;:64KiB".parse().unwrap();
        let data = Cut::Data {
            split: &split,
            bytes: 64 << 20,
            most: 16 << 20,
        };
        let advice = |task_ms, larger, split: &str| {
            let split = split.to_owned();
            Some(SplitAdvice {
                task_ms,
                larger,
                split,
            })
        };
        assert_eq!(data.parts(1024), 64 << 10);
        let short = data.advice([100, 200], 1024, 4);
        assert_eq!(short, advice(200, true, "records:;:1MiB"));
        let long = range(65_536, 64).advice([50_000, 90_000], 1024, 4);
        assert_eq!(long, advice(50_000, false, "16"));
        let small = Cut::Data {
            split: &split,
            bytes: 8 << 10,
            most: 16 << 20,
        };
        let single = small.advice([50_000, 90_000], 1, 4);
        assert_eq!(single, advice(50_000, false, "records:;:2KiB"));
        let files = Cut::Data {
            split: &SplitSpec::Files,
            bytes: 1,
            most: 1,
        };
        assert_eq!(files.advice([1, 1], 1024, 4), None);
    }
}
