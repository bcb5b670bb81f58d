//! A public job whose visitors never overlap, and a liar who returns with a new key for each of its
//! visits (measurement 9).

use super::kind::Kind;
use super::ledger::{Fate, job};
use super::simulation::{Setting, deployed, run_in_turns};
use super::volunteer::Volunteer;
use crate::chance::Chance;
use anyhow::{Result, ensure};
use coordinator::scheduler::{Diversity, Network};
use serde::Serialize;
use shared::job::Policy;

const TASKS: u32 = 100;
const VISITS: u32 = 40;
/// Enough for about a third of the tasks.
const VISIT_MS: u64 = 20_000;

/// What such a liar achieves.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub(crate) struct Visited {
    /// The liar's share of the visits, percent.
    pub(crate) percent: u32,
    /// Whether each of its keys comes from a new network.
    pub(crate) changes_networks: bool,
    pub(crate) jobs: u32,
    /// Right and wrong results of all jobs after their last visits.
    pub(crate) right: u32,
    pub(crate) wrong: u32,
    /// Jobs that are complete. The others wait for votes, or for a round of checks.
    pub(crate) complete: u32,
    /// How many of the wrong results are in those jobs.
    pub(crate) wrong_in_complete: u32,
}

pub(super) fn measure(
    percent: u32,
    changes_networks: bool,
    jobs: u32,
    seed: u64,
) -> Result<Visited> {
    let mut visited = Visited {
        percent,
        changes_networks,
        jobs,
        ..Visited::default()
    };
    for seed in (0..jobs).map(|number| seed.wrapping_add(number.into())) {
        let mut lies: Vec<bool> = (0..VISITS)
            .map(|nth| nth * 100 < percent * VISITS)
            .collect();
        Chance::new(seed).shuffle(&mut lies);
        let visitors = (0..VISITS).zip(lies).map(|(number, lies)| {
            let kind = if lies { Kind::Gambling } else { Kind::Honest };
            let network = if lies && !changes_networks {
                VISITS
            } else {
                number
            };
            Volunteer::new(number, kind, Network(u64::from(network).to_be_bytes()), 1.0)
        });
        let setting = Setting {
            scheduler: deployed(Diversity::Auto),
            volunteers: visitors.collect(),
            jobs: vec![job(1, TASKS, 3, Policy::Balanced)],
            task_ms: 1_000.0,
            seed,
        };
        let (course, is_complete) = run_in_turns(setting, VISIT_MS)?;
        ensure!(
            course.banned(true) == 0 && course.paused.is_empty(),
            "an honest visitor is punished"
        );
        visited.right += course.count(Fate::Right);
        visited.wrong += course.count(Fate::Wrong);
        if is_complete {
            visited.complete += 1;
            visited.wrong_in_complete += course.count(Fate::Wrong);
        }
    }
    Ok(visited)
}
