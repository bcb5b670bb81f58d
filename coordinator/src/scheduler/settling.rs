//! Settling: tells voters the result after the commit, and remembers it for late and repeated
//! votes.

use super::Scheduler;
use super::bugs::bug;
use super::effect::{Effect, NodeFact};
use super::event::NodeId;
use super::jobs::{Phase, SeatState, Task};
use super::nodes::{smooth, speed};
use super::reputation::{Conduct, Source};
use super::seats::{LateVote, LendingState, SettledVote};
use super::votes::Ballot;
use shared::ids::{JobId, NodeKey, SeatNonce, SubmitterKey};
use shared::volunteer::protocol::{RejectReason, Settlement};
use shared::vote::outcome::Outcome;

const ACCEPTED: Settlement = Settlement::Accepted { ledger_index: None };
const OUTVOTED: Settlement = Settlement::Rejected(RejectReason::Outvoted);

impl Scheduler {
    /// Tells the voters the result of a task whose decision is stored.
    pub(super) fn committed(&mut self, id: JobId, number: u32) {
        let Some(job_at) = self.jobs.find(id) else {
            return; // the job has ended
        };
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a job has an id but no place");
        };
        let submitter = job.submitter_key;
        let Some(task) = job.committed(number) else {
            return; // the store has decided the task before
        };
        let Phase::Decided(verdict) = task.phase else {
            return bug("a task is committed that is not decided");
        };
        for ballot in task.ballots() {
            self.settle_counted(job_at, &submitter, ballot, verdict);
        }
        self.settle_shadow(&task, &submitter, verdict);
        if let Some(outcome) = verdict {
            self.certified((id, number), &task, outcome);
            self.reputation.pairs.count(task.ballots(), &outcome);
        }
        for nonce in &task.cancelled {
            if let Some(late) = self.lendings.commit_cancelled(self.now, *nonce) {
                self.settle_late(late);
            }
        }
        self.jobs.enlist(job_at);
    }

    /// Settles a vote that was counted.
    fn settle_counted(
        &mut self,
        job_at: usize,
        submitter: &SubmitterKey,
        ballot: &Ballot,
        verdict: Option<Outcome>,
    ) {
        let key = &ballot.holder.key;
        match verdict {
            Some(outcome) if outcome == ballot.outcome => {
                self.learn_speed(job_at, ballot);
                self.judge(key, Conduct::Right(Source::Submitter(submitter)));
                let credit = outcome.fuel;
                self.settle(ballot, ACCEPTED, Some(NodeFact::Accepted { credit }));
            }
            Some(_) => {
                self.judge(key, Conduct::Wrong);
                self.settle(ballot, OUTVOTED, Some(NodeFact::Outvoted));
            }
            None => self.settle(ballot, Settlement::Rejected(RejectReason::TaskFailed), None),
        }
    }

    /// Settles the vote of a shadow seat like any other. A vote that differs costs nothing unless
    /// the referee has refuted it.
    fn settle_shadow(&mut self, task: &Task, submitter: &SubmitterKey, verdict: Option<Outcome>) {
        let (Some(shadow), Some(ballot)) = (&task.shadow, task.shadow_ballot()) else {
            return; // it had none, or that has not voted
        };
        let key = &ballot.holder.key;
        if let Some(outcome) = verdict.filter(|outcome| *outcome == ballot.outcome) {
            // A test that the node may have recognised proves no more than a normal vote.
            let source = if shadow.is_copy() || self.config.only_late_shadows {
                Source::Canary
            } else {
                Source::Submitter(submitter)
            };
            self.judge(key, Conduct::Right(source));
            let credit = outcome.fuel;
            self.settle(ballot, ACCEPTED, Some(NodeFact::Accepted { credit }));
        } else if shadow.is_lie {
            self.judge(key, Conduct::Wrong);
            self.settle(ballot, OUTVOTED, Some(NodeFact::Outvoted));
        } else {
            let fact = NodeFact::Superseded;
            self.settle(ballot, Settlement::Superseded, Some(fact));
        }
    }

    /// Uses accepted runs only, because a liar could claim any fuel.
    fn learn_speed(&mut self, job_at: usize, ballot: &Ballot) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a vote is settled whose job is gone");
        };
        let Some(ran_ms) = ballot.ran_ms else {
            return; // its run was not timed
        };
        let run = speed(ballot.outcome.fuel, ran_ms);
        job.runs.add(ballot.outcome.fuel, ran_ms);
        job.speed = Some(job.speed.map_or(run, |usual| smooth(usual, run)));
        let node = self.roster.find(ballot.holder.node);
        if let Some(node) = node.and_then(|at| self.roster.get_mut(at)) {
            node.speeds.learn(&job.module_sha256, run);
        }
    }

    /// Tells a voter the result of its vote, and remembers it in case the vote is sent again.
    pub(super) fn settle(
        &mut self,
        ballot: &Ballot,
        settlement: Settlement,
        fact: Option<NodeFact>,
    ) {
        let Ballot {
            holder,
            outcome,
            signature,
            ..
        } = *ballot;
        let (node, key, nonce) = (holder.node, holder.key, holder.nonce);
        self.tell_result((node, key, nonce), settlement);
        if let Some(fact) = fact {
            self.record(key, fact);
        }
        self.reputation.count_unsettled(&key, false);
        let Some(at) = self.roster.find(node) else {
            self.lendings.remove(nonce);
            return;
        };
        if let Some(lending) = self.lendings.get_mut(nonce) {
            lending.state = LendingState::Settled(Box::new(SettledVote {
                told: node,
                outcome,
                signature,
                settlement,
            }));
        }
        if let Some(oldest) = self.roster.settled(at, nonce) {
            self.lendings.remove(oldest);
        }
    }

    /// Tells a node the result of its vote on a cancelled assignment.
    pub(super) fn settle_late(&mut self, late: LateVote) {
        let LateVote {
            node,
            key,
            nonce,
            agrees,
            credit,
            submitter,
        } = late;
        if agrees {
            self.tell_result((node, key, nonce), ACCEPTED);
            self.record(key, NodeFact::Accepted { credit });
            self.counters.late_votes += 1;
            self.judge(&key, Conduct::Right(Source::Submitter(&submitter)));
        } else {
            self.tell_result((node, key, nonce), Settlement::Superseded);
            self.record(key, NodeFact::Superseded);
        }
    }

    /// Cancels the runs of a task whose job has ended, and marks its votes as superseded.
    pub(super) fn drop_task(&mut self, task: &Task) {
        for state in task.states() {
            let holder = match state {
                SeatState::Empty | SeatState::Wanted => continue,
                SeatState::Lent(holder) => {
                    let (node, nonce) = (holder.node, holder.nonce);
                    self.effects.push(Effect::Cancel { node, nonce });
                    holder
                }
                SeatState::Voted(ballot) => {
                    let holder = &ballot.holder;
                    self.reputation.count_unsettled(&holder.key, false);
                    let vote = (holder.node, holder.key, holder.nonce);
                    self.tell_result(vote, Settlement::Superseded);
                    holder
                }
            };
            if let Some(lending) = self.lendings.remove(holder.nonce)
                && let LendingState::Lent(lease) = lending.state
            {
                self.roster.returned(lease.node, holder.nonce, self.now);
            }
        }
        for nonce in &task.cancelled {
            self.lendings.remove(*nonce);
        }
    }

    pub(super) fn tell_result(
        &mut self,
        (node, key, nonce): (NodeId, NodeKey, SeatNonce),
        settlement: Settlement,
    ) {
        self.effects.push(Effect::Settled {
            node,
            key,
            nonce,
            settlement,
        });
    }
}
