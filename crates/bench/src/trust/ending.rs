//! Ends of jobs among volunteers that come, leave, vanish or are slow: when a job ends, and what
//! it costs to give late seats out again (measurement 4).

use super::kind::Kind;
use super::ledger::job;
use super::population::{Group, MACHINES, people};
use super::simulation::{Setting, run};
use anyhow::Result;
use coordinator::scheduler::SchedulerConfig;
use serde::Serialize;
use shared::job::Policy;

/// Tasks of each job. They are few, so that the end of a job matters.
const JOB_TASKS: u32 = 2_000;
/// Volunteers: most come and go, some vanish, some are slow.
const CROWD: [Group; 4] = [
    Group::of(Kind::Honest, 60),
    Group::of(Kind::Churning, 200),
    Group::of(Kind::Vanishing, 20),
    Group::of(Kind::Slow, 20),
];

/// Results of jobs in which late seats are given out again, or are not.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Ending {
    /// Whether late seats were given out again.
    pub(crate) tail: bool,
    /// Jobs, one after the other, each with other volunteers.
    pub(crate) jobs: u32,
    /// Tasks of each.
    pub(crate) tasks: u32,
    /// Runs for each task.
    pub(crate) runs: f64,
    /// Median time of the jobs, seconds.
    pub(crate) middle_s: f64,
    /// 90th percentile of the jobs' times, seconds.
    pub(crate) late_s: f64,
    /// Average time in seconds at which each number of tasks was left.
    pub(crate) left: Vec<(u32, f64)>,
}

pub(super) fn measure(tail: bool, tasks: u32, seed: u64) -> Result<Ending> {
    let jobs = tasks.div_ceil(JOB_TASKS);
    let mut runs = 0.0;
    let mut courses = Vec::new();
    for number in 0..jobs {
        let seed = seed.wrapping_add(u64::from(number));
        let course = run(Setting {
            scheduler: SchedulerConfig {
                tail,
                ..SchedulerConfig::default()
            },
            volunteers: people(&CROWD, MACHINES, seed),
            jobs: vec![job(1, JOB_TASKS, 3, Policy::Balanced)],
            task_ms: 10_000.0,
            seed,
        })?;
        runs += course.runs_each(JOB_TASKS) / f64::from(jobs);
        let times = course.decisions.iter().map(|(at_ms, _)| seconds(*at_ms));
        courses.push(times.collect::<Vec<f64>>());
    }
    // Time of the decision after which this number of tasks is left.
    let when = |left: u32| {
        let at = (JOB_TASKS - left - 1) as usize;
        let mut times: Vec<f64> = courses
            .iter()
            .filter_map(|times| times.get(at).copied())
            .collect();
        times.sort_by(f64::total_cmp);
        times
    };
    let ends = when(0);
    let end = |part: usize| {
        ends.get(ends.len() * part / 10)
            .copied()
            .unwrap_or_default()
    };
    let steps = [1_999, 1_500, 1_000, 500, 200, 100, 50, 20, 10, 5, 2, 1, 0];
    let mean = |left: u32| when(left).iter().sum::<f64>() / f64::from(jobs);
    Ok(Ending {
        tail,
        jobs,
        tasks: JOB_TASKS,
        runs,
        middle_s: end(5),
        late_s: end(9),
        left: steps.map(|left| (left, mean(left))).to_vec(),
    })
}

fn seconds(ms: u64) -> f64 {
    f64::from(u32::try_from(ms).unwrap_or(u32::MAX)) / 1_000.0
}
