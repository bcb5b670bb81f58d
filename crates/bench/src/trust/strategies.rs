//! Liars who plan ahead: they earn a record first, answer at once, wait for accomplices or change
//! their keys. Each figure is a mean over several jobs with different seeds (measurement 8).

use super::kind::Kind::{self, Cautious, Copying, Gambling, GamblingOnce, GamblingRarely, Lying};
use super::ledger::{Fate, job};
use super::population::{Group, MACHINES, part, people};
use super::simulation::{Setting, begin_of_day, deployed, run_on_day};
use super::volunteer::{Habits, Volunteer};
use anyhow::{Context as _, Result};
use coordinator::scheduler::{Diversity, Reputation, Source};
use serde::Serialize;
use shared::ids::SubmitterKey;
use shared::job::Policy;

const SHARES: [f64; 3] = [0.1, 0.3, 0.6];
/// Spread of very unequal machines: one in a hundred is 16 times as slow as the median.
const VERY_UNEQUAL: f64 = 1.2;
/// Accepted votes in the record of a proven volunteer. They also give it its full quota.
const EARNED_VOTES: u8 = 30;
/// The jobs run on the day after those votes.
const DAY: u32 = 1;

/// Who has a record when the job is posted.
#[derive(Debug, Clone, Copy)]
enum Proven {
    Nobody,
    Liars,
    Everybody,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Strategy {
    pub(super) name: &'static str,
    /// Equally many liars are of each kind.
    kinds: &'static [Kind],
    proven: Proven,
    changes_keys: bool,
    /// How much the machines differ.
    spread: f64,
}

#[rustfmt::skip]
const STRATEGIES: [Strategy; 13] = [
    Strategy::new("no liars", &[], Proven::Everybody),
    Strategy::new("no liars, very unequal machines", &[], Proven::Everybody).very_unequal(),
    Strategy::new("always, new server", &[Lying], Proven::Nobody),
    Strategy::new("always", &[Lying], Proven::Everybody),
    Strategy::new("at once, only liars proven", &[Copying], Proven::Liars),
    Strategy::new("at once", &[Copying], Proven::Everybody),
    Strategy::new("only with a majority", &[Cautious], Proven::Everybody),
    Strategy::new("unless watched", &[Gambling], Proven::Everybody),
    Strategy::new("half only back the others", &[Gambling, Cautious], Proven::Everybody),
    Strategy::new("one task in 1,000", &[GamblingRarely], Proven::Everybody),
    Strategy::new("one lie", &[GamblingOnce], Proven::Everybody),
    Strategy::new("new keys", &[Gambling], Proven::Everybody).with_new_keys(),
    Strategy::new("new keys, new server", &[Gambling], Proven::Nobody).with_new_keys(),
];

#[derive(Debug, Clone, Copy)]
pub(super) struct Size {
    pub(super) volunteers: u32,
    /// Tasks of each job.
    pub(super) tasks: u32,
    pub(super) jobs: u32,
}

/// What a strategy achieves. Fractions are means over the jobs, and counts are totals.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub(crate) struct Damage {
    pub(crate) strategy: &'static str,
    /// Share of the volunteers that lie.
    pub(crate) share: f64,
    pub(crate) tasks: u32,
    pub(crate) jobs: u32,
    /// Lies that still stand when a job ends.
    pub(crate) wrong: f64,
    /// Jobs in which every task has the right answer.
    pub(crate) right_jobs: u32,
    /// Runs per task, without those that were cancelled or lost.
    pub(crate) runs: f64,
    /// Runs per task, including those.
    pub(crate) begun: f64,
    /// Runs of the referee.
    pub(crate) refereed: f64,
    /// Time until a job ends, including the wait for the referee.
    pub(crate) seconds: f64,
    pub(crate) honest_paused: usize,
    pub(crate) honest_banned: u32,
}

pub(super) fn names() -> impl Iterator<Item = &'static str> {
    STRATEGIES.into_iter().map(|strategy| strategy.name)
}

/// Every strategy with each share of liars.
pub(super) fn all() -> impl Iterator<Item = (Strategy, f64)> {
    STRATEGIES.into_iter().flat_map(|strategy| {
        let shares: &[f64] = if strategy.kinds.is_empty() {
            &[0.0]
        } else {
            &SHARES
        };
        shares.iter().map(move |share| (strategy, *share))
    })
}

pub(super) fn measure(strategy: Strategy, share: f64, size: Size, seed: u64) -> Result<Damage> {
    let Size {
        volunteers,
        tasks,
        jobs,
    } = size;
    let mut damage = Damage {
        strategy: strategy.name,
        share,
        tasks,
        jobs,
        ..Damage::default()
    };
    let per_job = |count: u32| f64::from(count) / f64::from(jobs);
    for number in 0..jobs {
        let seed = seed.wrapping_add(u64::from(number));
        let setting = Setting {
            scheduler: deployed(Diversity::Auto),
            volunteers: strategy.volunteers(volunteers, share, seed),
            jobs: vec![job(1, tasks, 3, Policy::Balanced)],
            task_ms: 5_000.0,
            seed,
        };
        let ended = run_on_day(DAY, setting).with_context(|| format!("{strategy:?}, {share}"))?;
        let course = ended.course;
        damage.wrong += per_job(course.count(Fate::Wrong));
        damage.right_jobs += u32::from(course.count(Fate::Right) == tasks);
        damage.runs += per_job(course.votes) / f64::from(tasks);
        damage.begun += course.runs_each(tasks) / f64::from(jobs);
        damage.refereed += per_job(course.refereed.try_into()?);
        damage.seconds += per_job(ended.now.since(begin_of_day(DAY)).try_into()?) / 1_000.0;
        damage.honest_paused += course.paused.len();
        damage.honest_banned += course.banned(true);
    }
    Ok(damage)
}

impl Strategy {
    const fn new(name: &'static str, kinds: &'static [Kind], proven: Proven) -> Self {
        Self {
            name,
            kinds,
            proven,
            changes_keys: false,
            spread: MACHINES,
        }
    }

    const fn with_new_keys(mut self) -> Self {
        self.changes_keys = true;
        self
    }

    const fn very_unequal(mut self) -> Self {
        self.spread = VERY_UNEQUAL;
        self
    }

    /// Every second volunteer comes and goes. That includes liars, or their share would grow.
    fn volunteers(self, count: u32, share: f64, seed: u64) -> Vec<Volunteer> {
        let kinds = u32::try_from(self.kinds.len()).expect("there are few kinds");
        let each = part(count, share) / kinds.max(1);
        let mut groups = vec![Group::of(Kind::Honest, count - each * kinds)];
        groups.extend(self.kinds.iter().map(|kind| Group::of(*kind, each)));
        let (mut volunteers, record) = (people(&groups, self.spread, seed), earned_record());
        for volunteer in &mut volunteers {
            volunteer.habits = Habits {
                is_restless: volunteer.number.is_multiple_of(2),
                changes_keys: self.changes_keys,
            };
            let is_proven = match self.proven {
                Proven::Nobody => false,
                Proven::Liars => !volunteer.kind.is_honest(),
                Proven::Everybody => true,
            };
            if is_proven {
                volunteer.reputation.clone_from(&record);
            }
        }
        volunteers
    }
}

/// The reputation of a volunteer that is proven by its votes. An admin's trust would allow it more.
fn earned_record() -> Reputation {
    let mut reputation = Reputation::default();
    for number in 1..=EARNED_VOTES {
        let submitter = SubmitterKey([number; SubmitterKey::LEN]);
        reputation.accepted(
            begin_of_day(DAY - 1),
            Source::Submitter(&submitter),
            u16::MAX,
        );
    }
    reputation
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trust::simulation::Ended;
    use coordinator::scheduler::SchedulerConfig;

    fn named(name: &str) -> Strategy {
        STRATEGIES.into_iter().find(|one| one.name == name).unwrap()
    }

    /// Without defences, what happens depends only on the liars.
    fn undefended(name: &str, policy: Policy) -> Ended {
        run(name, policy, SchedulerConfig::default(), 1)
    }

    fn defended(name: &str) -> Ended {
        run(name, Policy::Balanced, deployed(Diversity::Auto), 1)
    }

    fn run(name: &str, policy: Policy, scheduler: SchedulerConfig, seed: u64) -> Ended {
        let setting = Setting {
            scheduler,
            volunteers: named(name).volunteers(40, 0.5, seed),
            jobs: vec![job(1, 100, 3, policy)],
            task_ms: 5_000.0,
            seed,
        };
        run_on_day(DAY, setting).unwrap()
    }

    #[test]
    fn volunteers_are_proven_by_their_records_as_the_strategy_says() {
        for (name, expected) in [
            ("always, new server", 0),
            ("at once, only liars proven", 3),
            ("at once", 10),
        ] {
            let volunteers = named(name).volunteers(10, 0.3, 1);
            let records = volunteers.iter().map(|one| &one.reputation);
            let proven = records.filter(|one| {
                one.is_proven(begin_of_day(DAY)) && !one.is_trusted(begin_of_day(DAY))
            });
            assert_eq!(proven.count(), expected, "{name}");
        }
    }

    #[test]
    fn liars_who_wait_for_a_majority_win_tasks_only_where_seats_start_together() {
        let [together, by_lot] = [Policy::Fast, Policy::Random]
            .map(|policy| undefended("only with a majority", policy).course);
        assert!(together.count(Fate::Wrong) > 0);
        assert_eq!(by_lot.count(Fate::Wrong), 0);
        assert_eq!((together.votes, by_lot.votes), (200, 200));
    }

    #[test]
    fn without_liars_a_task_has_two_votes_and_the_referee_runs_at_most_one() {
        let course = defended("no liars, very unequal machines").course;
        assert_eq!(course.votes, 200);
        assert!(course.refereed <= 1);
    }

    #[test]
    fn checks_overturn_sealed_lies_and_harm_nobody_honest() {
        // Most lies are found before they are sealed, so one job may have none.
        let (mut voided, mut wrong) = (0, 0);
        for seed in 1..=6 {
            let scheduler = deployed(Diversity::Auto);
            let course = run("unless watched", Policy::Balanced, scheduler, seed).course;
            voided += course.count(Fate::Voided);
            wrong += course.count(Fate::Wrong);
            assert!(course.votes >= 300, "a round checks every task");
            assert_eq!((course.paused.len(), course.banned(true)), (0, 0));
        }
        assert!(voided > wrong, "{voided} voided, {wrong} wrong");
    }

    #[test]
    fn liars_who_change_keys_outlast_their_bans_and_back_lies_in_checks() {
        let course = defended("new keys, new server").course;
        assert!(course.banned(false) > 20, "there are 20 liars");
        assert!(course.liars.values().any(|keys| keys.len() > 2));
    }

    #[test]
    fn liars_who_change_keys_never_sign_two_accepted_lies_with_one() {
        let ended = undefended("new keys, new server", Policy::Random);
        let keys: Vec<_> = ended.course.liars.values().flatten().collect();
        let different: std::collections::BTreeSet<_> = keys.iter().collect();
        assert!(keys.len() > 10 && ended.volunteers.len() >= 40 + keys.len());
        assert_eq!(different.len(), keys.len());
    }
}
