//! Voting without any other defence: compares accepted lies and runs of tasks with the formula
//! (measurements 1 and 3).

use super::kind::Kind;
use super::ledger::{Fate, job};
use super::population::{ALIKE, Group, part, people};
use super::simulation::{Setting, run};
use anyhow::Result;
use coordinator::scheduler::{Diversity, SchedulerConfig};
use serde::Serialize;
use shared::job::Policy;
use shared::vote::trust_odds;

/// Result for one trust level and one share of liars.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Odds {
    /// The trust level.
    pub(crate) trust: u8,
    /// Share of the volunteers that lie, all with one lie.
    pub(crate) liars: f64,
    /// Decided tasks.
    pub(crate) tasks: u32,
    /// Tasks with an accepted lie.
    pub(crate) wrong: u32,
    /// Share of wrong answers by the formula.
    pub(crate) wrong_expected: f64,
    /// Difference between count and formula, in standard errors. One half is subtracted, because
    /// the count is a whole number.
    pub(crate) standard_errors: f64,
    /// Runs for each task.
    pub(crate) runs: f64,
    /// Runs for each task by the formula.
    pub(crate) runs_expected: f64,
}

/// Runs a job with this number of tasks. The formula is for infinitely many volunteers with equal
/// machines.
pub(super) fn measure(
    trust: u8,
    liars: f64,
    volunteers: u32,
    tasks: u32,
    seed: u64,
) -> Result<Odds> {
    let lying = part(volunteers, liars);
    let groups = [
        Group::of(Kind::Honest, volunteers - lying),
        Group::of(Kind::Lying, lying),
    ];
    let course = run(Setting {
        scheduler: SchedulerConfig {
            diversity: Diversity::Off,
            ..SchedulerConfig::default()
        },
        volunteers: people(&groups, ALIKE, seed),
        jobs: vec![job(1, tasks, trust, Policy::Random)],
        task_ms: 5_000.0,
        seed,
    })?;
    let wrong = course.count(Fate::Wrong);
    let wrong_expected = trust_odds::wrong(trust, liars);
    let expected = wrong_expected * f64::from(tasks);
    let error = (expected * (1.0 - wrong_expected)).sqrt();
    Ok(Odds {
        trust,
        liars,
        tasks,
        wrong,
        wrong_expected,
        standard_errors: ((f64::from(wrong) - expected).abs() - 0.5).max(0.0) / error,
        runs: course.runs_each(tasks),
        runs_expected: trust_odds::runs(trust, liars),
    })
}
