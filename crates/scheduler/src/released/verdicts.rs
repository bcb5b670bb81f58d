//! How the released versions tallied votes, and what followed from a commit.

use crate::effect::{Effect, NodeFact};
use crate::jobs::{Phase, Task};
use crate::reputation::{Conduct, Source};
use crate::settling::{ACCEPTED, OUTVOTED};
use crate::{Scheduler, bug};
use shared::api::jobs::AttemptReason;
use shared::ids::SubmitterKey;
use shared::volunteer::protocol::Settlement;
use shared::vote::cert::chosen_seats;
use shared::vote::outcome::Outcome;
use shared::vote::tally::{Verdict, tally};

impl Scheduler {
    /// Tallies the votes on a task. Decides it, or opens as many seats as a verdict still needs.
    pub(crate) fn released_tally(&mut self, job_at: usize, number: u32) {
        self.strike_banned(job_at, number);
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("votes are tallied without a job");
        };
        let (id, trust) = (job.id, job.trust);
        let Some(task) = job.task_mut(number) else {
            return bug("votes are tallied without a task");
        };
        match task.phase {
            Phase::Decided(_) | Phase::Held(_) | Phase::Disputed => return,
            Phase::Output(_) | Phase::Voting => {}
        }
        let outcomes: Vec<Outcome> = task
            .counted_votes()
            .map(|counted| counted.outcome)
            .collect();
        let mut is_new_attempt = false;
        let more = loop {
            match tally(&outcomes, task.chosen) {
                Verdict::Accepted(outcome) => {
                    return self.released_accept(job_at, number, outcome);
                }
                Verdict::Ask { more } => break more,
                Verdict::Impossible => {
                    let attempt = task.attempt.saturating_add(1);
                    let Some(chosen) = chosen_seats(trust, attempt) else {
                        return self.released_no_majority(job_at, number);
                    };
                    task.attempt = attempt;
                    task.chosen = chosen;
                    is_new_attempt = true;
                }
            }
        };
        task.phase = Phase::Voting;
        let opened = task.want(more);
        let reason = match (is_new_attempt, opened) {
            (true, _) => Some(AttemptReason::NoMajority),
            (false, 1..) => Some(AttemptReason::VotesDiffer),
            (false, 0) => None,
        };
        let attempt = task.attempt;
        self.effects.extend(reason.map(|reason| Effect::Attempt {
            job: id,
            task: number,
            attempt,
            reason,
        }));
        if task.wanted().is_some() {
            job.withdraw_copy(number);
        }
        job.refile(number);
        self.offer(job_at, number);
    }

    /// Accepts an outcome that has a majority, once its bytes are in hand and no shadow seat is
    /// awaited.
    fn released_accept(&mut self, job_at: usize, number: u32, outcome: Outcome) {
        let Some(task) = self.jobs.task(job_at, number) else {
            return bug("an outcome is accepted without a task");
        };
        // The referee has refuted this outcome before.
        if let Some(answer) = task.answer()
            && answer.truth.outcome != outcome
        {
            self.released_refute(job_at, number, (outcome, answer));
            return self.tally_votes(job_at, number);
        }
        if !task.has_output(&outcome) {
            self.want_output(job_at, number, outcome);
        } else if !self.hold_back(job_at, number, outcome) {
            self.certify(job_at, number, outcome, None);
        }
    }

    /// Settles the vote of a shadow seat like any other. A vote that differs costs nothing unless
    /// the referee has refuted it.
    pub(crate) fn settle_shadow(
        &mut self,
        task: &Task,
        submitter: Option<&SubmitterKey>,
        verdict: Option<Outcome>,
    ) {
        let (Some(shadow), Some(counted)) = (&task.shadow, task.shadow_vote()) else {
            return; // it had none, or that has not voted
        };
        let key = &counted.holder.key;
        if let Some(outcome) = verdict.filter(|outcome| *outcome == counted.outcome) {
            // A test that the node may have recognised proves no more than a normal vote.
            let source = if shadow.is_copy() || self.config.only_late_shadows() {
                submitter.and(Some(Source::Canary))
            } else {
                submitter.map(Source::Submitter)
            };
            self.reward(key, source);
            let credit = outcome.fuel;
            self.settle(counted, ACCEPTED, Some(NodeFact::Accepted { credit }));
        } else if shadow.is_lie {
            self.judge(key, Conduct::Wrong);
            self.settle(counted, OUTVOTED, Some(NodeFact::Outvoted));
        } else {
            let fact = NodeFact::Superseded;
            self.settle(counted, Settlement::Superseded, Some(fact));
        }
    }
}
