//! Simulation of results that are reused for months: counts the lies left in the newest version of
//! a source, with and without audits of reused results (measurement 6).
//!
//! Each day the data has a new version, and a job over it takes the results of the job before.

use super::course::Course;
use super::kind::Kind;
use super::ledger::{Fate, job};
use super::population::{Group, MACHINES, part, people};
use super::simulation::{Setting, deployed, run_on_day};
use super::volunteer::who;
use crate::chance::Chance;
use anyhow::Result;
use coordinator::scheduler::Diversity;
use serde::Serialize;
use shared::ids::NodeKey;
use shared::job::Policy;
use shared::vote::tally::majority;

/// The trust level of all jobs.
const TRUST: u8 = 3;
/// Submitters, each with data of their own. Votes for a single submitter make no node proven.
const SUBMITTERS: u8 = 8;
/// Versions of the data.
pub(super) const VERSIONS: u32 = 100;
/// One in this number of chunks changes with each version.
const CHANGES: usize = 100;
/// A version has one chunk for so many of the tasks that the user asks for. The later versions need
/// tasks too.
const TASKS_FOR_CHUNK: u32 = 10;

/// What is left of the lies after many versions.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Months {
    /// How the attackers behave.
    pub(crate) kind: Kind,
    /// Their share of the volunteers.
    pub(crate) share: f64,
    /// Chunks of each version, for all submitters together.
    pub(crate) chunks: u32,
    /// Wrong results in the first version.
    pub(crate) first: u32,
    /// Wrong results in the last version if no result that is taken is checked again.
    pub(crate) unchecked: u32,
    /// Wrong results in the last version if some are.
    pub(crate) checked: u32,
    /// Tasks that were computed again to check their results.
    pub(crate) audits: u32,
}

/// Follows the data with and without audits. The same chunks change both times.
pub(super) fn measure(
    (kind, share): (Kind, f64),
    volunteers: u32,
    tasks: u32,
    seed: u64,
) -> Result<Months> {
    let chunks = tasks.div_ceil(TASKS_FOR_CHUNK * u32::from(SUBMITTERS));
    let unchecked = follow((kind, share), volunteers, (chunks, false), seed)?;
    let checked = follow((kind, share), volunteers, (chunks, true), seed)?;
    Ok(Months {
        kind,
        share,
        chunks: chunks * u32::from(SUBMITTERS),
        first: checked.first,
        unchecked: unchecked.last,
        checked: checked.last,
        audits: checked.audits,
    })
}

#[derive(Debug, Default)]
struct Followed {
    /// Wrong results in the first version.
    first: u32,
    /// The same in the last version.
    last: u32,
    /// Tasks that were computed again to check their results.
    audits: u32,
}

fn follow(
    (kind, share): (Kind, f64),
    volunteers: u32,
    (chunks, is_checked): (u32, bool),
    seed: u64,
) -> Result<Followed> {
    let attackers = part(volunteers, share);
    let groups = [
        Group::of(Kind::Honest, volunteers - attackers),
        Group::of(kind, attackers),
    ];
    let mut crowd = people(&groups, MACHINES, seed);
    let (mut edits, mut lots) = (Chance::new(seed), Chance::new(!seed));
    let mut all: Vec<Data> = (0..SUBMITTERS).map(|_| Data::new(chunks)).collect();
    let mut followed = Followed::default();
    for day in 0..VERSIONS {
        let mut plans = Vec::new();
        for data in &mut all {
            if day > 0 {
                data.edit(&mut edits);
            }
            let (mut plan, taken) = data.plan();
            if is_checked {
                let again = draw(taken, |taken| audits(taken, plan.len()), &mut lots);
                followed.audits += count(again.len());
                plan.extend(again);
                plan.sort_unstable();
            }
            plans.push(plan);
        }
        let jobs = (1..=SUBMITTERS).zip(&plans);
        let jobs = jobs
            .map(|(submitter, plan)| job(submitter, count(plan.len()), TRUST, Policy::Balanced));
        let ended = run_on_day(
            day,
            Setting {
                scheduler: deployed(Diversity::Auto),
                volunteers: crowd,
                jobs: jobs.collect(),
                task_ms: 5_000.0,
                seed: seed.wrapping_add(u64::from(day)),
            },
        )?;
        crowd = ended.volunteers;
        for ((data, plan), decided) in all.iter_mut().zip(&plans).zip(&ended.decided) {
            for (chunk, decision) in plan.iter().zip(decided) {
                for liar in data.record(*chunk, Kept::of(&ended.course, *decision)) {
                    if let Some(volunteer) = crowd.get_mut(who(&liar) as usize)
                        && !volunteer.reputation.is_banned(ended.now)
                    {
                        volunteer.reputation.lied(ended.now);
                    }
                }
            }
        }
        for data in &mut all {
            data.strike(|key| {
                let signer = crowd.get(who(key) as usize);
                signer.is_some_and(|one| one.reputation.is_banned(ended.now))
            });
        }
        followed.last = all.iter().map(Data::wrong).sum();
        if day == 0 {
            followed.first = followed.last;
        }
    }
    Ok(followed)
}

/// The data of one submitter, with the results that later jobs can take.
#[derive(Debug)]
struct Data(Vec<Kept>);

/// What is known of a chunk.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Kept {
    /// The chunk is new, its task failed, or its result is in doubt.
    Nothing,
    Right,
    /// A lie was accepted. These nodes agreed with it.
    Wrong(Vec<NodeKey>),
}

impl Kept {
    fn of(course: &Course, decision: Option<usize>) -> Self {
        let Some(at) = decision else {
            return Self::Nothing;
        };
        match course.decisions.get(at) {
            Some((_, Fate::Right)) => Self::Right,
            Some((_, Fate::Wrong)) => {
                Self::Wrong(course.liars.get(&at).cloned().unwrap_or_default())
            }
            Some((_, Fate::Failed | Fate::Voided)) | None => Self::Nothing,
        }
    }
}

impl Data {
    fn new(chunks: u32) -> Self {
        Self(vec![Kept::Nothing; chunks as usize])
    }

    /// Changes some chunks, chosen at random.
    fn edit(&mut self, chance: &mut Chance) {
        let all = (0..self.0.len()).collect();
        for chunk in draw(all, |all| all.div_ceil(CHANGES), chance) {
            if let Some(kept) = self.0.get_mut(chunk) {
                *kept = Kept::Nothing;
            }
        }
    }

    /// The chunks that a job must compute, and those whose results it can take.
    fn plan(&self) -> (Vec<usize>, Vec<usize>) {
        let chunks = 0..self.0.len();
        chunks.partition(|chunk| self.0.get(*chunk) == Some(&Kept::Nothing))
    }

    /// Records the result of a chunk that was computed. If it differs from the earlier one, the
    /// referee refutes the lie, and the right result counts. Returns the nodes that agreed with the
    /// lie.
    fn record(&mut self, chunk: usize, result: Kept) -> Vec<NodeKey> {
        let Some(kept) = self.0.get_mut(chunk) else {
            return Vec::new();
        };
        let earlier = std::mem::replace(kept, Kept::Nothing);
        let (counts, refuted) = match (earlier, result) {
            (Kept::Nothing, result) => (result, Vec::new()),
            (Kept::Wrong(liars), Kept::Right) | (Kept::Right, Kept::Wrong(liars)) => {
                (Kept::Right, liars)
            }
            // All liars tell the same lie, so two lies do not differ.
            (earlier, _) => (earlier, Vec::new()),
        };
        *kept = counts;
        refuted
    }

    /// Strikes the votes of caught liars. A lie that loses its majority is not reused.
    fn strike(&mut self, is_caught: impl Fn(&NodeKey) -> bool) {
        for kept in &mut self.0 {
            if let Kept::Wrong(liars) = kept {
                liars.retain(|key| !is_caught(key));
                if liars.len() < usize::from(majority(TRUST)) {
                    *kept = Kept::Nothing;
                }
            }
        }
    }

    /// Number of wrong results.
    fn wrong(&self) -> u32 {
        let wrong = self.0.iter().filter(|kept| matches!(kept, Kept::Wrong(_)));
        count(wrong.count())
    }
}

/// Number of results that a job checks again, as in `coordinator/src/hub/reuse.rs`: 1 %, at least
/// one, and at most one for five new tasks.
fn audits(taken: usize, computed: usize) -> usize {
    if taken == 0 || computed == 0 {
        return 0;
    }
    (taken / 100).min(computed / 5).max(1)
}

/// Draws some of the chunks. `number` gets their count and says how many.
fn draw(
    mut chunks: Vec<usize>,
    number: impl FnOnce(usize) -> usize,
    chance: &mut Chance,
) -> Vec<usize> {
    let number = number(chunks.len());
    chance.shuffle(&mut chunks);
    chunks.truncate(number);
    chunks
}

fn count(items: usize) -> u32 {
    u32::try_from(items).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIAR: NodeKey = NodeKey([7; NodeKey::LEN]);

    #[test]
    fn a_lie_stays_until_its_chunk_changes_or_an_audit_contradicts_it() {
        let lie = || Kept::Wrong(vec![LIAR]);
        let mut data = Data::new(3);
        for chunk in 0..3 {
            assert!(data.record(chunk, lie()).is_empty());
        }
        assert_eq!((data.plan(), data.wrong()), ((vec![], vec![0, 1, 2]), 3));
        assert!(data.record(0, lie()).is_empty());
        assert!(data.record(1, Kept::Nothing).is_empty());
        assert_eq!(data.wrong(), 3);
        assert_eq!(data.record(1, Kept::Right), [LIAR]);
        assert_eq!(data.record(1, lie()), [LIAR], "now the audit lies");
        assert_eq!(data.wrong(), 2);
        data.edit(&mut Chance::new(1));
        assert_eq!(data.plan().0.len(), 1);
    }

    #[test]
    fn a_lie_is_computed_again_once_it_has_no_majority_without_caught_keys() {
        let signed_by = |numbers: &[u8]| {
            Kept::Wrong(
                numbers
                    .iter()
                    .map(|number| NodeKey([*number; NodeKey::LEN]))
                    .collect(),
            )
        };
        let mut data = Data(vec![signed_by(&[1, 7]), signed_by(&[1, 2, 7])]);
        data.strike(|key| *key == LIAR);
        assert_eq!(data.plan(), (vec![0], vec![1]));
    }

    #[test]
    fn few_results_are_checked_again() {
        assert_eq!(audits(9_990, 10), 2);
        assert_eq!(audits(1_000, 1_000), 10);
        assert_eq!(audits(5, 1), 1);
        assert_eq!((audits(0, 100), audits(100, 0)), (0, 0));
    }
}
