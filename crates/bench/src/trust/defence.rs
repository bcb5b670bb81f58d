//! Attacks on a scheduler with every defence on: how many lies are accepted, and who is banned
//! (measurements 2 and 5).

use super::course::Course;
use super::kind::Kind;
use super::ledger::{Fate, job};
use super::population::{Group, MACHINES, part, people};
use super::simulation::{Setting, deployed, run};
use anyhow::Result;
use coordinator::scheduler::Diversity;
use serde::Serialize;
use shared::job::Policy;
use shared::vote::trust_odds;

/// The trust level of all jobs.
const TRUST: u8 = 3;
/// Number of submitters, each with one job. Votes for a single submitter make no node proven.
const SUBMITTERS: u8 = 8;
/// Number of decisions after which liars should be known.
const LEARNING: usize = 1_000;
/// Networks from which volunteers join in bulk.
const FEW_NETWORKS: u32 = 5;
/// Share of the honest volunteers that an admin trusts, except in a new deployment.
const VOUCHED_FOR: f64 = 0.1;

/// One attack.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct Attack {
    /// How the attackers behave.
    pub(crate) kind: Kind,
    /// Their share of the volunteers.
    pub(crate) share: f64,
    /// The attacked deployment.
    pub(crate) deployment: Deployment,
}

/// Deployments that are attacked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Deployment {
    /// All volunteers are new, so newcomers may be a majority.
    New,
    /// An admin trusts one in ten honest volunteers.
    Known,
    /// The same with `--diversity strict`, and the attackers join in bulk, from five networks.
    Strict,
}

impl Deployment {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Known => "known",
            Self::Strict => "strict",
        }
    }
}

/// Result of an attack.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Defended {
    /// The attack.
    pub(crate) attack: Attack,
    /// Tasks.
    pub(crate) tasks: u32,
    /// Tasks with a lie that was accepted and never found out.
    pub(crate) wrong: u32,
    /// The same after the first 1,000 decisions.
    pub(crate) wrong_later: u32,
    /// Lies that were accepted first and found out later.
    pub(crate) voided: u32,
    /// Tasks without an answer.
    pub(crate) failed: u32,
    /// Share of wrong answers without any defence, by the formula.
    pub(crate) wrong_undefended: f64,
    /// Runs for each task, with checks, but without those that were cancelled or lost.
    pub(crate) runs: f64,
    /// Runs of the referee.
    pub(crate) refereed: u64,
    /// Attackers.
    pub(crate) attackers: u32,
    /// Share of the attackers that were banned after so many decisions.
    pub(crate) banned: Vec<(u32, f64)>,
    /// Honest volunteers that were banned.
    pub(crate) honest_banned: u32,
    /// Time at which the last task was decided, seconds.
    pub(crate) ended_s: f64,
}

pub(super) fn measure(attack: Attack, volunteers: u32, tasks: u32, seed: u64) -> Result<Defended> {
    let attackers = part(volunteers, attack.share);
    let honest = volunteers - attackers;
    let is_strict = attack.deployment == Deployment::Strict;
    let vouched_for = match attack.deployment {
        Deployment::New => 0,
        Deployment::Known | Deployment::Strict => part(honest, VOUCHED_FOR),
    };
    let groups = [
        Group {
            are_trusted: true,
            ..Group::of(Kind::Honest, vouched_for)
        },
        Group::of(Kind::Honest, honest - vouched_for),
        Group {
            networks: is_strict.then_some(FEW_NETWORKS),
            ..Group::of(attack.kind, attackers)
        },
    ];
    let share = tasks.div_ceil(u32::from(SUBMITTERS));
    let jobs = (1..=SUBMITTERS).map(|submitter| job(submitter, share, TRUST, Policy::Balanced));
    let course = run(Setting {
        scheduler: deployed(if is_strict {
            Diversity::Strict
        } else {
            Diversity::Auto
        }),
        volunteers: people(&groups, MACHINES, seed),
        jobs: jobs.collect(),
        task_ms: 5_000.0,
        seed,
    })?;
    let tasks = share * u32::from(SUBMITTERS);
    Ok(Defended {
        attack,
        tasks,
        wrong: course.count(Fate::Wrong),
        wrong_later: course.wrong_from(LEARNING),
        voided: course.count(Fate::Voided),
        failed: course.count(Fate::Failed),
        wrong_undefended: trust_odds::wrong(TRUST, attack.share) * attack.kind.common_lies(),
        runs: f64::from(course.votes) / f64::from(tasks),
        refereed: course.refereed,
        attackers,
        banned: banned_by_then(&course, attackers, tasks),
        honest_banned: course.banned(true),
        ended_s: course.ended_s(),
    })
}

/// The share of the attackers that were banned after 1, 2, 5, 10, … decisions.
fn banned_by_then(course: &Course, attackers: u32, tasks: u32) -> Vec<(u32, f64)> {
    let steps = (0..).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u32.pow(power)));
    let steps = steps.take_while(|step| *step < tasks).chain([tasks]);
    let share = |after: u32| {
        let attackers = f64::from(attackers.max(1));
        let banned = course.banned.iter();
        let banned = banned.filter(|(at, kind)| !kind.is_honest() && *at <= after as usize);
        f64::from(u32::try_from(banned.count()).unwrap_or(u32::MAX)) / attackers
    };
    steps.map(|after| (after, share(after))).collect()
}
