//! Revocation: a node loses its seats and undecided votes in the jobs from which an admin has
//! excluded it (TRUST.md section 3). That is no fault of the node, so its reputation stays.

use super::effect::{Effect, NodeFact};
use super::jobs::{Phase, SeatState, Task};
use super::seats::ReturnReason;
use super::votes::{CountedVote, Holder};
use super::{Scheduler, bug};
use crate::index::TaskRef;
use shared::ids::NodeKey;
use shared::job::Policy;
use shared::volunteer::protocol::Settlement;

impl Scheduler {
    /// Takes a node out of all jobs whose policy `excludes` it. The node need not be connected.
    /// Update the roster first, or the node gets the same seats again.
    pub(super) fn revoke(&mut self, key: &NodeKey, excludes: impl Fn(&Policy) -> bool) {
        for job_at in self.jobs.indexes() {
            let Some(job) = self.jobs.get(job_at).filter(|job| excludes(&job.policy)) else {
                continue;
            };
            for number in job.open_tasks() {
                self.revoke_vote(key, job_at.task(number));
                let task = self.jobs.task(job_at.task(number));
                if let Some(Holder { node, nonce, .. }) = task.and_then(|task| task.run_of(key)) {
                    self.effects.push(Effect::Cancel { node, nonce });
                    self.take_back(nonce, ReturnReason::Left);
                }
            }
        }
    }

    /// Whether a node is known to be outside the private group of a job with this policy.
    pub(super) fn has_left_group(&self, key: &NodeKey, policy: &Policy) -> bool {
        let Policy::Pool(name) = policy else {
            return false;
        };
        let node = self.roster.find_key(key).and_then(|at| self.roster.get(at));
        let pools = node.map(|node| &node.pools).or(self.regrouped.get(key));
        pools.is_some_and(|pools| !pools.contains(name))
    }

    pub(super) fn revoke_vote(&mut self, key: &NodeKey, task_at: TaskRef) {
        let Some(job) = self.jobs.get_mut(task_at.job) else {
            return bug("a vote is revoked without a job");
        };
        let Some(task) = job.task_mut(task_at.number) else {
            return bug("a vote is revoked without a task");
        };
        let Some(vote) = task.remove_vote(key) else {
            return;
        };
        task.phase = Phase::Voting;
        self.settle(&vote, Settlement::Superseded, Some(NodeFact::Superseded));
        self.tally_votes(task_at);
    }
}

impl Task {
    /// The seat on which this node is still computing.
    fn run_of(&self, key: &NodeKey) -> Option<Holder> {
        self.runs().find(|holder| holder.key == *key).copied()
    }

    /// Removes a node's vote from an undecided task. The referee still rules on it if it is in dispute.
    fn remove_vote(&mut self, key: &NodeKey) -> Option<CountedVote> {
        if matches!(self.phase, Phase::Decided(_)) {
            return None;
        }
        for seat in &mut self.seats {
            if let SeatState::Voted(vote) = &seat.state
                && vote.holder.key == *key
            {
                let vote = *vote;
                seat.state = SeatState::Empty;
                return Some(vote);
            }
        }
        None
    }
}
