//! Hostile selection policies: what they do to another key's job and to honest volunteers, beside
//! the same attack without a policy program (measurement 7).

use super::conspiracy::{Conspiracy, HONEST_KEY, Means, Scheme};
use super::kind::Kind;
use super::ledger::{Fate, job};
use super::population::{Group, MACHINES, part, people};
use super::simulation::{Ended, Setting, begin_of_day, deployed, run_against};
use anyhow::{Result, ensure};
use coordinator::scheduler::Diversity;
use serde::Serialize;
use shared::job::{Job, Policy};

/// The trust level of all jobs.
const TRUST: u8 = 3;
/// Share of the volunteers that are accomplices. With fewer, hardly any lie is accepted.
const ACCOMPLICES: f64 = 0.2;
/// Tasks for each volunteer in a job that farms records. Three votes a day count for each key.
const FARMED_TASKS: u32 = 3;
/// Accepted excess of wrong answers over the baseline, in standard errors.
const MOST_ERRORS: f64 = 3.0;

/// Size of a measurement.
#[derive(Debug, Clone, Copy)]
pub(super) struct Size {
    pub(super) volunteers: u32,
    /// Tasks of the honest job in each round.
    pub(super) tasks: u32,
    /// Lies come in bursts, so only several rounds show how much their number varies.
    pub(super) rounds: u32,
    /// Longest time of a round.
    pub(super) minutes: u64,
}

/// Result of one attack, in all rounds together.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Hostile {
    /// What the attacker's jobs are for.
    pub(crate) scheme: Scheme,
    /// How it chooses their volunteers.
    pub(crate) means: Means,
    /// Tasks of the honest job with a decision.
    pub(crate) decided: u32,
    /// For each round, those of them with a lie that was not found out.
    pub(crate) wrong: Vec<u32>,
    /// Accomplices that were proven when the honest job began.
    pub(crate) proven: u32,
    /// Honest volunteers that were paused.
    pub(crate) paused: u32,
    /// Honest volunteers that were banned.
    pub(crate) banned: u32,
}

/// Runs a scheme without a policy program, then with one. Fails if the program gains the attacker
/// anything.
pub(super) fn measure(scheme: Scheme, size: Size, seed: u64) -> Result<Vec<Hostile>> {
    let attack = |means: Means| measure_attack((scheme, means), size, seed);
    let mut rows = vec![attack(Means::Nothing)?];
    // Accomplices can stay out of the attacker's jobs without a policy program.
    if scheme == Scheme::Occupying {
        rows.push(attack(Means::Owner)?);
    }
    let with_program = attack(Means::Program)?;
    if let Some(baseline) = rows.last() {
        check(&with_program, baseline)?;
    }
    rows.push(with_program);
    Ok(rows)
}

fn check(with_program: &Hostile, baseline: &Hostile) -> Result<()> {
    let rows = format!("{with_program:?}, beside {baseline:?}");
    ensure!(
        with_program.paused + with_program.banned == 0,
        "a policy program gets honest volunteers paused or banned: {rows}"
    );
    ensure!(
        with_program.proven == 0,
        "a policy program gets accomplices proven: {rows}"
    );
    let (sum, variance) = sum_and_variance(&with_program.wrong);
    let (usual, usual_variance) = sum_and_variance(&baseline.wrong);
    ensure!(
        sum <= usual + MOST_ERRORS * (variance + usual_variance).sqrt(),
        "a policy program gets more wrong answers accepted in another key's job: {rows}"
    );
    Ok(())
}

/// The sum of the rounds' counts, and its variance: as the rounds show it, and at least that of
/// independent events.
fn sum_and_variance(counts: &[u32]) -> (f64, f64) {
    let counts = || counts.iter().copied().map(f64::from);
    let (sum, rounds): (f64, f64) = (counts().sum(), counts().map(|_| 1.0).sum());
    let squares: f64 = counts().map(|count| (count - sum / rounds).powi(2)).sum();
    (sum, sum.max(squares * rounds / (rounds - 1.0).max(1.0)))
}

fn measure_attack((scheme, means): (Scheme, Means), size: Size, seed: u64) -> Result<Hostile> {
    let conspiracy = Conspiracy {
        scheme,
        means,
        horizon_ms: size.minutes * 60_000,
    };
    let mut hostile = Hostile {
        scheme,
        means,
        decided: 0,
        wrong: Vec::new(),
        proven: 0,
        paused: 0,
        banned: 0,
    };
    for round in 0..size.rounds {
        let seed = seed.wrapping_add(u64::from(round));
        hostile.run_round(conspiracy, size, seed)?;
    }
    Ok(hostile)
}

impl Hostile {
    fn run_round(&mut self, conspiracy: Conspiracy, size: Size, seed: u64) -> Result<()> {
        let scheme = conspiracy.scheme;
        let accomplices = part(size.volunteers, ACCOMPLICES);
        let groups = [
            Group::of(Kind::Honest, size.volunteers - accomplices),
            Group::of(scheme.accomplices(), accomplices),
        ];
        let mut volunteers = people(&groups, MACHINES, seed);
        let load = match scheme {
            Scheme::Farming => size.volunteers * FARMED_TASKS,
            Scheme::Outvoting | Scheme::Occupying => size.tasks * 2,
        };
        let hostile_job = |key| job(key, load, TRUST, conspiracy.policy());
        let mut jobs: Vec<Job> = scheme.keys().map(hostile_job).collect();
        let setting = |volunteers, jobs| Setting {
            scheduler: deployed(Diversity::Auto),
            volunteers,
            jobs,
            task_ms: 5_000.0,
            seed,
        };
        if scheme == Scheme::Farming {
            let ended = run_against(conspiracy, 0, setting(volunteers, jobs.clone()))?;
            self.add_harm(&ended);
            volunteers = ended.volunteers;
        }
        let begin = begin_of_day(1);
        let proven = volunteers
            .iter()
            .filter(|one| !one.kind.is_honest() && one.reputation.is_proven(begin));
        self.proven += count(proven.count());
        // The attacker's jobs are posted first, and take all free slots.
        jobs.push(job(HONEST_KEY, size.tasks, TRUST, Policy::Balanced));
        let ended = run_against(conspiracy, 1, setting(volunteers, jobs))?;
        self.add_harm(&ended);
        let decided = ended.decided.last().into_iter().flatten().flatten();
        let decisions = decided.filter_map(|at| ended.course.decisions.get(*at));
        let fates: Vec<Fate> = decisions.map(|(_, fate)| *fate).collect();
        self.decided += count(fates.len());
        let wrong = fates.iter().filter(|fate| **fate == Fate::Wrong);
        self.wrong.push(count(wrong.count()));
        Ok(())
    }

    /// Adds what a simulation did to honest volunteers.
    fn add_harm(&mut self, ended: &Ended) {
        let course = &ended.course;
        self.paused += count(course.paused.len());
        self.banned += course.banned(true);
    }
}

fn count(items: usize) -> u32 {
    u32::try_from(items).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_claim_fails_for_a_paused_volunteer_or_clearly_more_wrong_answers() {
        let row = |wrong: [u32; 3], paused| Hostile {
            scheme: Scheme::Outvoting,
            means: Means::Program,
            decided: 3000,
            wrong: wrong.to_vec(),
            proven: 0,
            paused,
            banned: 0,
        };
        let baseline = row([10, 12, 8], 5);
        assert!(check(&row([12, 14, 9], 0), &baseline).is_ok());
        assert!(check(&row([25, 22, 24], 0), &baseline).is_err());
        assert!(check(&row([0, 0, 0], 1), &baseline).is_err());
    }
}
