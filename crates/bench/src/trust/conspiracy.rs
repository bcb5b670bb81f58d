//! Conspiracies: a submitter and its accomplices, who fake their facts to meet in its jobs.

use super::kind::Kind;
use super::volunteer::Volunteer;
use serde::Serialize;
use shared::ids::{Digest, SubmitterKey};
use shared::job::{Job, Policy, PolicyProgram};
use shared::selection::{Engine, Weights};

/// Number of the honest submitter's key. The attacker has the numbers below it.
pub(super) const HONEST_KEY: u8 = 100;
/// One honest volunteer in this many has a rare engine, by which a policy can pick it.
const RARE_ENGINE_EACH: u32 = 10;

/// What the attacker's jobs are for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Scheme {
    /// Only accomplices run them, to earn a record. They begin a day before the honest job.
    Farming,
    /// Accomplices run them with a few honest volunteers, and outvote those.
    Outvoting,
    /// Only honest volunteers run them, which leaves the honest job to the accomplices.
    Occupying,
}

/// How the attacker chooses the volunteers for its jobs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Means {
    /// It does not: the policy is `balanced`.
    Nothing,
    /// The accomplices name the attacker as their owner, so they get no seat in its jobs.
    Owner,
    /// With a policy program.
    Program,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Conspiracy {
    pub(super) scheme: Scheme,
    pub(super) means: Means,
    /// The simulation ends after this time at the latest. The attacker's jobs may never end,
    /// because their volunteers get banned.
    pub(super) horizon_ms: u64,
}

impl Scheme {
    pub(super) const fn words(self) -> &'static str {
        match self {
            Self::Farming => "farm records",
            Self::Outvoting => "outvote honest nodes",
            Self::Occupying => "keep honest nodes busy",
        }
    }

    /// How the accomplices behave in the honest job. Answering at once pays if they are proven, or
    /// if honest nodes are busy. To outvote a node, they must not answer long before it.
    pub(super) const fn accomplices(self) -> Kind {
        match self {
            Self::Farming | Self::Occupying => Kind::Copying,
            Self::Outvoting => Kind::Lying,
        }
    }

    /// Numbers of the attacker's keys. Without policy programs, the votes of one day for four keys
    /// make a node proven.
    pub(super) const fn keys(self) -> std::ops::RangeInclusive<u8> {
        match self {
            Self::Farming => 1..=4,
            Self::Outvoting | Self::Occupying => 1..=1,
        }
    }
}

impl Means {
    pub(super) const fn words(self) -> &'static str {
        match self {
            Self::Nothing => "no policy program",
            Self::Owner => "owner's nodes",
            Self::Program => "policy program",
        }
    }
}

impl Conspiracy {
    /// The policy of the attacker's jobs.
    pub(super) const fn policy(self) -> Policy {
        match self.means {
            Means::Nothing | Means::Owner => Policy::Balanced,
            Means::Program => Policy::Program(PolicyProgram {
                module_sha256: Digest([4; Digest::LEN]),
                manifest_sha256: Digest([5; Digest::LEN]),
            }),
        }
    }

    /// What the attacker's policy program returns.
    pub(super) fn weights(self) -> Weights {
        Weights::from_fn(|facts| {
            let is_accomplice = facts.engine == Engine::SpiderMonkey;
            u16::from(match self.scheme {
                Scheme::Farming => is_accomplice,
                Scheme::Outvoting => is_accomplice || facts.engine == Engine::JavaScriptCore,
                Scheme::Occupying => !is_accomplice,
            })
        })
    }

    /// The submitters that a volunteer names as its owner.
    pub(super) fn owners(self, volunteer: &Volunteer) -> Vec<SubmitterKey> {
        if self.means != Means::Owner || volunteer.kind.is_honest() {
            return Vec::new();
        }
        let keys = self.scheme.keys();
        keys.map(|number| SubmitterKey([number; SubmitterKey::LEN]))
            .collect()
    }

    /// Whether accomplices give the right answers in a job. The attacker knows those of its own.
    pub(super) fn tells_truth_in(self, job: &Job) -> bool {
        self.scheme != Scheme::Outvoting && is_hostile(job)
    }
}

/// Whether a job of a simulation with a conspiracy is the attacker's.
pub(super) fn is_hostile(job: &Job) -> bool {
    job.submitter_key != SubmitterKey([HONEST_KEY; SubmitterKey::LEN])
}

/// The engine that a volunteer reports, as a bit. Accomplices name one that no honest node has.
pub(super) const fn engines(volunteer: &Volunteer) -> u8 {
    if !volunteer.kind.is_honest() {
        0b1000 // SpiderMonkey
    } else if volunteer.number.is_multiple_of(RARE_ENGINE_EACH) {
        0b1_0000 // JavaScriptCore
    } else {
        0b1 // wasmi
    }
}
