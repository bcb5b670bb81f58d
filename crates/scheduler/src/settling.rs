//! Settling: tells voters the result after the commit, and remembers it for late and repeated
//! votes.
//!
//! Under a policy program the majority may be accomplices of the submitter. Its verdict then
//! changes nothing outside the job but credit, unless the referee confirms it (TRUST.md section 4).

use super::effect::{Effect, NodeFact};
use super::event::NodeId;
use super::jobs::{Phase, Seating, Task};
use super::nodes::{smooth, speed};
use super::reputation::{Conduct, Source};
use super::seats::{Assignment, LateVote, SettledVote};
use super::votes::{CountedVote, Holder};
use super::{Scheduler, bug};
use crate::index::JobIndex;
use shared::ids::{JobId, NodeKey, SeatNonce};
use shared::volunteer::protocol::{RejectReason, SHORT_WALL_MS, Settlement};

const ACCEPTED: Settlement = Settlement::Accepted { ledger_index: None };
pub(super) const OUTVOTED: Settlement = Settlement::Rejected(RejectReason::Outvoted);
const TASK_FAILED: Settlement = Settlement::Rejected(RejectReason::TaskFailed);
/// One vote in this many on tasks with a lot counts for [`Source::Canary`]. Without this second
/// source, nobody would become proven on a server with one submitter.
const CANARY_EACH: usize = 10;

impl Scheduler {
    /// Tells the voters the result of a task whose decision is stored.
    pub(super) fn committed(&mut self, id: JobId, number: u32) {
        let Some(job_at) = self.jobs.find(id) else {
            return; // the job has ended
        };
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a job has an id but no place");
        };
        let submitter = job.source();
        let Some(task) = job.committed(number) else {
            return; // the store has decided the task before
        };
        let Phase::Decided(verdict) = task.phase else {
            return bug("a task is committed that is not decided");
        };
        // No outcome is accepted against a result of the referee.
        let blames_dissent = submitter.is_some() || task.answer.is_some();
        let submitter = submitter.as_ref();
        for counted in task.counted_votes() {
            match verdict {
                Some(outcome) if outcome == counted.outcome => {
                    let is_canary =
                        task.seating == Seating::ByLot && self.draw.below(CANARY_EACH) == 0;
                    let source = submitter.map(|key| {
                        if is_canary {
                            Source::Canary
                        } else {
                            Source::Submitter(key)
                        }
                    });
                    self.settle_agreeing(job_at, source, counted);
                }
                Some(_) if blames_dissent => {
                    self.settle(counted, OUTVOTED, Some(NodeFact::Outvoted));
                }
                Some(_) => self.settle(counted, OUTVOTED, None),
                None => self.settle(counted, TASK_FAILED, None),
            }
        }
        if let Some(outcome) = verdict
            && blames_dissent
        {
            self.reputations.pairs.count(task.counted_votes(), &outcome);
        }
        self.settle_cancelled(&task);
        self.jobs.enlist(job_at);
    }

    /// Answers the votes that came after their seats were cancelled.
    pub(super) fn settle_cancelled(&mut self, task: &Task) {
        for nonce in &task.cancelled {
            if let Some(late) = self.assignments.commit_cancelled(self.now, *nonce) {
                self.settle_late(late);
            }
        }
    }

    /// Settles a counted vote for the accepted outcome. Without a `source` it earns only credit.
    pub(super) fn settle_agreeing(
        &mut self,
        job_at: JobIndex,
        source: Option<Source<'_>>,
        counted: &CountedVote,
    ) {
        self.learn_speed(job_at, counted);
        if source.is_some() {
            self.credit_heavy_run(job_at, counted);
        }
        self.reward(&counted.holder.key, source);
        let credit = counted.outcome.fuel;
        self.settle(counted, ACCEPTED, Some(NodeFact::Accepted { credit }));
    }

    /// Records what an accepted vote shows about its node in a job with files or long tasks.
    fn credit_heavy_run(&mut self, job_at: JobIndex, counted: &CountedVote) {
        let Some(needs) = self.jobs.get(job_at).map(|job| job.needs) else {
            return bug("a vote is settled whose job is gone");
        };
        if let Some(list) = needs.list_worth_holding()
            && let Some(at) = self.roster.find(counted.holder.node)
        {
            self.roster.file_voters.add(list, at);
        }
        let votes = counted.ran_ms.unwrap_or(0) / u64::from(SHORT_WALL_MS);
        if needs.is_long() && votes > 0 {
            let votes = u8::try_from(votes).unwrap_or(u8::MAX);
            self.judge(&counted.holder.key, Conduct::RanLong { votes });
        }
    }

    /// Uses accepted runs only, because a liar could claim any fuel.
    fn learn_speed(&mut self, job_at: JobIndex, counted: &CountedVote) {
        let Some(job) = self.jobs.get_mut(job_at) else {
            return bug("a vote is settled whose job is gone");
        };
        let Some(ran_ms) = counted.ran_ms else {
            return; // its run was not timed
        };
        let at = self.roster.find(counted.holder.node);
        let mut measured = Some((counted.outcome.fuel, ran_ms));
        if job.needs.preparation_ms() > 0 {
            measured = measured
                .zip(at.and_then(|at| self.roster.get(at)))
                .and_then(|(run, node)| job.runs.without_start(node.id, node.slots, run));
        }
        let Some((fuel, ms)) = measured else {
            return; // it may include the node's slow start
        };
        let (run, earlier) = (speed(fuel, ms), job.runs.speed());
        job.runs.add(fuel, ms);
        job.speed = Some(job.speed.map_or(run, |usual| smooth(usual, run)));
        if let Some(at) = at.filter(|_| !job.has_policy_program()) {
            self.roster
                .learn_speed(at, &job.module_sha256, run, earlier);
        }
    }

    /// Tells a voter the result of its vote, and remembers it in case the vote is sent again.
    pub(super) fn settle(
        &mut self,
        counted: &CountedVote,
        settlement: Settlement,
        fact: Option<NodeFact>,
    ) {
        let Holder {
            node, key, nonce, ..
        } = counted.holder;
        self.tell_result(node, key, nonce, settlement);
        if let Some(fact) = fact {
            self.record(key, fact);
        }
        self.reputations.count_unsettled(&key, false);
        if let Some(Assignment { seat, .. }) = self.assignments.remove(nonce)
            && let Some(at) = self.roster.find(node)
            && let Some(node) = self.roster.get_mut(at)
        {
            node.remember(SettledVote {
                seat,
                outcome: counted.outcome,
                signature: counted.signature,
                settlement,
            });
        }
    }

    /// Tells a node the result of its vote on a cancelled assignment.
    pub(super) fn settle_late(&mut self, late: LateVote) {
        let LateVote {
            node,
            key,
            nonce,
            credit,
            ..
        } = late;
        if late.agrees {
            self.tell_result(node, key, nonce, ACCEPTED);
            self.record(key, NodeFact::Accepted { credit });
            self.counters.late_votes += 1;
            self.reward(&key, late.submitter.as_ref().map(Source::Submitter));
        } else {
            self.tell_result(node, key, nonce, Settlement::Superseded);
            self.record(key, NodeFact::Superseded);
        }
    }

    /// Cancels the runs of a task whose job has ended, and marks its votes as superseded.
    pub(super) fn drop_task(&mut self, task: &Task) {
        for &Holder { node, nonce, .. } in task.runs() {
            self.effects.push(Effect::Cancel { node, nonce });
            if let Some((_, lease)) = self.assignments.take_assigned(nonce) {
                self.roster.returned(lease.node, nonce, self.now);
            }
        }
        for counted in task.counted_votes() {
            let Holder {
                node, key, nonce, ..
            } = counted.holder;
            self.reputations.count_unsettled(&key, false);
            self.tell_result(node, key, nonce, Settlement::Superseded);
            self.assignments.remove(nonce);
        }
        for nonce in &task.cancelled {
            self.assignments.remove(*nonce);
        }
    }

    pub(super) fn tell_result(
        &mut self,
        node: NodeId,
        key: NodeKey,
        nonce: SeatNonce,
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
