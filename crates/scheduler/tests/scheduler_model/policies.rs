//! Policy programs: their weights, and the rules that the weight 0 excludes and that only the
//! referee makes such a job change a reputation.

use crate::world::World;
use scheduler::{Effect, Event, NodeId, SeatRef};
use shared::ids::{Digest, JobId};
use shared::job::{Policy, PolicyProgram};
use shared::selection::{Engine, Speed, Weights};
use std::collections::BTreeMap;

#[derive(Default)]
pub(crate) struct Policies {
    /// Whether the run has policy programs at all.
    pub(crate) are_used: bool,
    /// For each job whose policy has run, a bit for each [`kind`] of node that it admits.
    admitted: BTreeMap<JobId, u64>,
}

impl Policies {
    /// After a crash every policy must run again.
    pub(crate) fn forget_runs(&mut self) {
        self.admitted.clear();
    }
}

/// A bit for each combination of the facts that the model knows. `engine` is a bit too.
fn kind(proven: bool, streak: u32, engine: u8) -> u64 {
    1 << (u32::from(engine) * 4 + u32::from(proven) * 2 + streak.min(1))
}

fn weights(admitted: u64) -> Weights {
    Weights::from_fn(|facts| {
        let engine = match facts.engine {
            Engine::Wasmi => 1,
            Engine::Wasmtime => 2,
            Engine::V8 => 4,
            _ => return 1,
        };
        match (
            admitted & kind(facts.proven, facts.streak, engine),
            facts.speed,
        ) {
            (0, _) => 0,
            (_, Speed::Fast) => u16::MAX,
            _ => u16::from(engine),
        }
    })
}

impl World {
    /// Often replaces a built-in policy with a program.
    pub(crate) fn draw_policy(&mut self, built_in: Policy) -> Policy {
        if !self.policies.are_used || self.chance.percent(40) {
            return built_in;
        }
        Policy::Program(PolicyProgram {
            module_sha256: Digest([1; 32]),
            manifest_sha256: Digest([2; 32]),
        })
    }

    /// Runs the policies that have no weights yet. Each run fails with this chance.
    pub(crate) fn run_policies(&mut self, failing_percent: u64) {
        let jobs: Vec<JobId> = self.reference.jobs.keys().copied().collect();
        for job in jobs {
            if !self.has_policy_program(job) || self.policies.admitted.contains_key(&job) {
                continue;
            }
            let mut run = None;
            if !self.chance.percent(failing_percent) {
                // The honest nodes at the end of a run must be admitted.
                let admitted = self.chance.below(1 << 20) | kind(true, 0, 1) | kind(true, 1, 1);
                self.policies.admitted.insert(job, admitted);
                run = Some(weights(admitted));
            }
            self.tell(Event::PolicyRun { job, weights: run });
        }
    }

    /// Checks an assignment of any kind.
    pub(crate) fn check_weight(&mut self, node: NodeId, seat: SeatRef) {
        if !self.has_policy_program(seat.job) {
            return;
        }
        let admitted = self.policies.admitted.get(&seat.job).copied().unwrap_or(0);
        let info = &self.nodes[&node];
        let proven = info.reputation.is_proven(self.now);
        let kind = kind(proven, info.reputation.streak(self.now), info.engines);
        assert_ne!(admitted & kind, 0, "a node with the weight 0 got a seat");
        self.seen
            .insert(if self.reference.assignments[&seat.nonce].is_check {
                "weighted check"
            } else {
                "weighted seat"
            });
    }

    /// Whether an event is about a task with a policy program that the referee has not run.
    pub(crate) fn must_not_judge(&self, event: &Event) -> bool {
        let (job, task) = match event {
            Event::Committed { job, task } => (*job, *task),
            Event::Unable { nonce, .. } => {
                let seat = self.reference.assignments[nonce].seat;
                (seat.job, seat.task)
            }
            _ => return false,
        };
        self.has_policy_program(job) && !self.reference.was_refereed(job, task)
    }

    /// Checks the effects of such an event.
    pub(crate) fn check_not_judged(&mut self, effects: &[Effect]) {
        for effect in effects {
            let is_judged = matches!(effect, Effect::Reputation { .. } | Effect::Lied { .. });
            assert!(!is_judged, "chosen voters have changed a reputation");
            if crate::seen::name(effect).contains(&"outvoted") {
                self.seen.insert("weighted dissent");
            }
        }
    }

    fn has_policy_program(&self, job: JobId) -> bool {
        let plan = self.reference.jobs.get(&job);
        plan.is_some_and(|plan| plan.policy.program().is_some())
    }
}
