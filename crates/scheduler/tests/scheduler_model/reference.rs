//! Reference of the model test: what must always hold between events and effects. It shares no
//! logic with the scheduler.

use scheduler::{
    Accepted, Decision, Effect, Failed, JobPlan, Lie, Network, NodeId, NodeInfo, Refutation,
    SeatRef,
};
use shared::ids::{JobId, NodeKey, SeatNonce, UnixMs};
use shared::job::Policy;
use shared::volunteer::protocol::{RejectReason, Settlement, UnableReason};
use shared::vote::cert::{Relaxed, SeatVote, chosen_seats};
use shared::vote::fail::FailReason;
use shared::vote::outcome::{Outcome, Status};
use shared::vote::tally::{Tally, majority, tally};
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// One assignment. It is never removed.
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Assignment {
    pub(crate) to: NodeInfo,
    pub(crate) seat: SeatRef,
    /// The first vote that came while the seat was assigned.
    pub(crate) vote: Option<Outcome>,
    /// Whether the node may still vote on it.
    pub(crate) is_running: bool,
    /// Whether it was taken back or its vote is void. Then it counts for nothing.
    pub(crate) is_void: bool,
    pub(crate) was_proven: bool,
    /// Whether its task was committed already.
    pub(crate) is_check: bool,
    pub(crate) given_at: UnixMs,
}

#[derive(Default)]
pub(crate) struct Reference {
    pub(crate) assignments: HashMap<SeatNonce, Assignment>,
    /// In the order of assignment.
    pub(crate) nonces: Vec<SeatNonce>,
    pub(crate) jobs: BTreeMap<JobId, JobPlan>,
    /// Tasks decided since the last crash, including those in `committed`.
    pub(crate) decided: BTreeSet<(JobId, u32)>,
    pub(crate) committed: BTreeSet<(JobId, u32)>,
    pub(crate) outputs: BTreeSet<(JobId, u32, Outcome)>,
    /// Checks without an answer.
    pub(crate) checks: BTreeSet<(JobId, u32)>,
    /// All votes that were sent, late and double ones too.
    pub(crate) signed: BTreeSet<(SeatNonce, NodeKey, Outcome)>,
    unable: BTreeMap<(JobId, u32), BTreeSet<NodeKey>>,
    timed_out: BTreeMap<(JobId, u32), BTreeSet<NodeKey>>,
    /// Nodes that can never run the task.
    barred: BTreeSet<(JobId, u32, NodeKey)>,
    counted: BTreeSet<SeatNonce>,
    running: BTreeMap<NodeId, BTreeSet<SeatNonce>>,
    by_task: BTreeMap<(JobId, u32), Vec<SeatNonce>>,
    /// The referee's results.
    refereed: BTreeMap<(JobId, u32), Outcome>,
    banned: BTreeSet<NodeKey>,
    /// The refutations that hold.
    pub(crate) refutations: Vec<Refutation>,
    /// Accepted outcomes.
    certified: BTreeMap<(JobId, u32), Outcome>,
}

impl Reference {
    /// The assignments that a node is running.
    pub(crate) fn running(&self, node: NodeId) -> Vec<SeatNonce> {
        self.running
            .get(&node)
            .into_iter()
            .flatten()
            .copied()
            .collect()
    }

    pub(crate) fn outstanding(&self, node: NodeId) -> usize {
        self.running.get(&node).map_or(0, BTreeSet::len)
    }

    pub(crate) fn of_task(&self, job: JobId, task: u32) -> impl Iterator<Item = &Assignment> {
        let nonces = self.by_task.get(&(job, task)).into_iter().flatten();
        nonces.map(|nonce| &self.assignments[nonce])
    }

    /// Ends the run of an assignment. With `is_void` it also counts for nothing from now on.
    pub(crate) fn stop(&mut self, nonce: SeatNonce, is_void: bool) {
        let assignment = self.assignments.get_mut(&nonce).unwrap();
        assignment.is_running = false;
        assignment.is_void |= is_void;
        if let Some(running) = self.running.get_mut(&assignment.to.id) {
            running.remove(&nonce);
        }
    }

    /// Voids everything that was in flight before a restart.
    pub(crate) fn forget_flight(&mut self) {
        for assignment in self.assignments.values_mut() {
            assignment.is_running = false;
            assignment.is_void = true;
        }
        self.running.clear();
        self.decided.clear();
        self.checks.clear();
        self.outputs.clear();
        self.unable.clear();
        self.timed_out.clear();
        self.barred.clear();
    }

    /// Votes of a node on tasks that are not committed. The node keeps them and sends them again.
    pub(crate) fn unsettled(&self, key: &NodeKey) -> Vec<SeatNonce> {
        let is_meant = |nonce: &&SeatNonce| {
            let assignment = &self.assignments[*nonce];
            let task = (assignment.seat.job, assignment.seat.task);
            assignment.to.key == *key
                && assignment.vote.is_some()
                && !assignment.is_void
                && !self.committed.contains(&task)
        };
        self.nonces.iter().filter(is_meant).copied().collect()
    }

    fn is_refuted(&self, key: NodeKey, job: JobId) -> bool {
        let owner = self.jobs.get(&job).map(|plan| plan.submitter_key);
        self.refutations
            .iter()
            .any(|one| one.key == key && Some(one.owner) == owner)
    }

    /// Records a result of the referee.
    pub(crate) fn refereed(&mut self, job: JobId, task: u32, outcome: Outcome) {
        self.refereed.insert((job, task), outcome);
    }

    pub(crate) fn was_refereed(&self, job: JobId, task: u32) -> bool {
        self.refereed.contains_key(&(job, task))
    }

    /// Removes a certificate that was declared void.
    pub(crate) fn voided(&mut self, job: JobId, task: u32) {
        assert!(self.committed.remove(&(job, task)));
        self.decided.remove(&(job, task));
        self.outputs
            .retain(|output| (output.0, output.1) != (job, task));
        let outcome = self.certified[&(job, task)];
        assert_ne!(outcome, self.refereed[&(job, task)]);
        let plan = self.jobs.get_mut(&job).unwrap();
        plan.undecided.insert(task);
        *(if outcome.status == Status::Ok {
            &mut plan.accepted
        } else {
            &mut plan.failed
        }) -= 1;
        self.forget_seats(job, task);
    }

    /// Returns false if the task is being checked already.
    pub(crate) fn begin_check(&mut self, (job, task): (JobId, u32)) -> bool {
        let is_new = self.checks.insert((job, task));
        if is_new {
            self.forget_seats(job, task);
        }
        is_new
    }

    fn forget_seats(&mut self, job: JobId, task: u32) {
        for nonce in self.by_task.remove(&(job, task)).unwrap_or_default() {
            self.stop(nonce, true);
        }
        self.barred
            .retain(|(of, number, _)| (*of, *number) != (job, task));
    }

    /// Checks a ban: the vote must be wrong, and another vote must agree with the referee.
    fn lied(&mut self, key: NodeKey, lie: &Lie) {
        let task = (lie.seat.job, lie.seat.task);
        let truth = self.refereed[&task];
        let assignment = &self.assignments[&lie.seat.nonce];
        assert_eq!((assignment.to.key, assignment.seat), (key, lie.seat));
        assert!(self.signed.contains(&(lie.seat.nonce, key, lie.outcome)));
        assert_ne!(lie.outcome, truth);
        let mut votes = self
            .assignments
            .values()
            .filter(|assignment| (assignment.seat.job, assignment.seat.task) == task);
        assert!(votes.any(|other| {
            self.signed
                .contains(&(other.seat.nonce, other.to.key, truth))
        }));
    }

    pub(crate) fn check(
        &mut self,
        nodes: &BTreeMap<NodeId, NodeInfo>,
        effect: &Effect,
        now: UnixMs,
    ) {
        match effect {
            Effect::Assign { node, seat } => self.assigned(&nodes[node], *seat, now),
            Effect::Lied { key, lie, .. } => {
                self.lied(*key, lie);
                self.banned.insert(*key);
            }
            Effect::Refuted(refutation) => self.refutations.push(*refutation),
            Effect::Lifted(lifted) => self.refutations.retain(|one| one != lifted),
            Effect::Caught { key, .. } => self.refutations.retain(|one| one.key != *key),
            Effect::Checked(checked) => {
                let was_open = self.checks.remove(&(checked.job, checked.task));
                assert!(was_open, "a check was answered twice");
                self.forget_seats(checked.job, checked.task);
            }
            Effect::Reputation { key, reputation } if reputation.is_banned(now) => {
                self.banned.insert(*key);
            }
            Effect::Cancel { nonce, .. } => {
                let task = (
                    self.assignments[nonce].seat.job,
                    self.assignments[nonce].seat.task,
                );
                // Before the verdict, a cancel frees the seat.
                self.stop(
                    *nonce,
                    !self.decided.contains(&task) || self.checks.contains(&task),
                );
            }
            Effect::Decided(Decision::Accepted(accepted)) => self.accepted(accepted),
            Effect::Decided(Decision::Failed(failed)) => self.failed(failed),
            Effect::Settled {
                node,
                key,
                nonce,
                settlement,
            } => self.settled(nodes.contains_key(node), *key, *nonce, *settlement),
            Effect::NeedOutput {
                node, job, task, ..
            } => {
                assert!(nodes.contains_key(node));
                assert!(!self.decided.contains(&(*job, *task)));
            }
            _ => {}
        }
    }

    fn assigned(&mut self, node: &NodeInfo, seat: SeatRef, now: UnixMs) {
        let was_proven = node.reputation.is_proven(now);
        assert!(
            !self.banned.contains(&node.key),
            "a banned node was assigned a seat"
        );
        assert!(
            !self.is_refuted(node.key, seat.job),
            "a refuted node was assigned a seat"
        );
        let plan = &self.jobs[&seat.job];
        let task = (seat.job, seat.task);
        assert!(
            !node.owners.contains(&plan.submitter_key),
            "an owner's node was assigned a seat"
        );
        assert!(node.memory_pages >= plan.memory_pages);
        match &plan.policy {
            Policy::Proven => assert!(was_proven),
            Policy::Pool(name) => assert!(node.pools.contains(name)),
            _ => {}
        }
        let is_check = self.checks.contains(&task);
        assert_eq!(
            self.decided.contains(&task) || self.committed.contains(&task),
            is_check
        );
        assert!(
            !self.barred.contains(&(seat.job, seat.task, node.key)),
            "a node got a task again that it could not run"
        );
        assert_eq!(
            chosen_seats(plan.trust, seat.attempt).map(|chosen| seat.seat < chosen),
            Some(true)
        );
        for other in self
            .of_task(seat.job, seat.task)
            .filter(|other| !other.is_void)
        {
            assert!(
                other.seat.seat != seat.seat
                    || (other.is_running && now.since(other.given_at) > 1000),
                "a seat was assigned again before it was late"
            );
            assert_ne!(other.to.key, node.key, "one node has two seats of a task");
        }
        let (to, vote) = (node.clone(), None);
        let assignment = Assignment {
            to,
            seat,
            vote,
            is_running: true,
            is_void: false,
            was_proven,
            is_check,
            given_at: now,
        };
        assert!(
            self.assignments.insert(seat.nonce, assignment).is_none(),
            "a nonce was given twice"
        );
        self.nonces.push(seat.nonce);
        self.running.entry(node.id).or_default().insert(seat.nonce);
        self.by_task.entry(task).or_default().push(seat.nonce);
    }

    /// Checks the counted votes of a decision. Returns each voter's network and whether it was
    /// proven.
    fn counted<'a>(
        &mut self,
        (job, task, attempt): (JobId, u32, u16),
        votes: impl Iterator<Item = (&'a SeatVote, Outcome)>,
    ) -> Vec<(Network, bool)> {
        assert!(self.decided.insert((job, task)), "a task was decided twice");
        assert!(!self.committed.contains(&(job, task)));
        let (mut counted, mut keys) = (Vec::new(), BTreeSet::new());
        let mut seats = BTreeSet::new();
        for (vote, outcome) in votes {
            let assignment = &self.assignments[&vote.nonce];
            assert_eq!((assignment.seat.job, assignment.seat.task), (job, task));
            assert_eq!(
                (assignment.seat.attempt, assignment.seat.seat),
                (vote.attempt, vote.seat)
            );
            assert_eq!(assignment.to.key, vote.node_key);
            assert_eq!(
                assignment.vote,
                Some(outcome),
                "a vote is listed that was not cast"
            );
            assert!(!assignment.is_void && vote.attempt <= attempt);
            assert!(
                seats.insert(vote.seat),
                "two votes for one seat were counted"
            );
            let is_against_ruling = self
                .refereed
                .get(&(job, task))
                .is_some_and(|truth| *truth != outcome);
            assert!(is_against_ruling || !self.is_refuted(vote.node_key, job));
            assert!(!self.banned.contains(&vote.node_key));
            assert!(self.counted.insert(vote.nonce), "a nonce was counted twice");
            counted.push((assignment.to.network, assignment.was_proven));
            keys.insert(vote.node_key);
        }
        let cast = self
            .of_task(job, task)
            .filter(|assignment| !assignment.is_void && assignment.vote.is_some());
        assert_eq!(cast.count(), counted.len(), "a counted vote is not listed");
        assert_eq!(keys.len(), counted.len());
        counted
    }

    fn accepted(&mut self, accepted: &Accepted) {
        let Accepted {
            job,
            task,
            attempt,
            chosen,
            relaxed,
            outcome,
            agree,
            dissent,
            referee,
        } = accepted;
        let trust = self.jobs[job].trust;
        assert_eq!(chosen_seats(trust, *attempt), Some(*chosen));
        if referee.is_some() {
            assert!(self.jobs[job].referee && *chosen == 15);
            assert_eq!(self.refereed[&(*job, *task)], *outcome);
            let mut outcomes: Vec<_> = dissent.iter().map(|one| one.outcome).collect();
            outcomes.extend(agree.iter().map(|_| *outcome));
            assert_eq!(tally(&outcomes, 15), Tally::Impossible);
        } else {
            assert!(
                agree.len() * 2 > usize::from(*chosen),
                "accepted without a majority"
            );
        }
        assert_eq!(relaxed.contains(Relaxed::REFEREE), referee.is_some());
        self.certified.insert((*job, *task), *outcome);
        assert!(dissent.iter().all(|one| one.outcome != *outcome));
        assert!(agree.is_sorted_by(|left, right| left.node_key < right.node_key));
        assert!(dissent.is_sorted_by(|left, right| left.vote.node_key < right.vote.node_key));
        let votes = agree.iter().map(|vote| (vote, *outcome));
        let votes = votes.chain(dissent.iter().map(|one| (&one.vote, one.outcome)));
        let counted = self.counted((*job, *task, *attempt), votes);
        let networks: BTreeSet<_> = counted.iter().map(|(network, _)| network).collect();
        let unproven = counted
            .iter()
            .take(agree.len())
            .filter(|(_, was_proven)| !was_proven)
            .count();
        assert_eq!(
            relaxed.contains(Relaxed::NETWORK),
            networks.len() < counted.len()
        );
        let newcomers_decide = unproven >= usize::from(majority(*chosen));
        // Newcomers that were drawn may be a majority beside a proven node.
        if !newcomers_decide || unproven == agree.len() {
            assert_eq!(relaxed.contains(Relaxed::UNPROVEN), newcomers_decide);
        }
        let has_output = self.outputs.contains(&(*job, *task, *outcome));
        assert!(
            outcome.output_len == 0 || has_output || referee.is_some(),
            "decided without the bytes"
        );
    }

    fn failed(&mut self, failed: &Failed) {
        let Failed {
            job,
            task,
            attempt,
            reason,
            votes,
        } = failed;
        let trust = self.jobs[job].trust;
        self.counted(
            (*job, *task, *attempt),
            votes.iter().map(|one| (&one.vote, one.outcome)),
        );
        let outcomes: Vec<_> = votes.iter().map(|one| one.outcome).collect();
        match reason {
            FailReason::NoMajority => {
                assert_eq!(chosen_seats(trust, *attempt), Some(15));
                assert_eq!(tally(&outcomes, 15), Tally::Impossible);
            }
            FailReason::Unable => {
                let unable = self.unable.get(&(*job, *task)).map_or(0, BTreeSet::len);
                let timed_out = self.timed_out.get(&(*job, *task)).map_or(0, BTreeSet::len);
                let needed = majority(chosen_seats(trust, *attempt).unwrap());
                assert!(unable >= usize::from(trust) * 2 || timed_out >= usize::from(needed));
            }
        }
    }

    fn settled(
        &mut self,
        is_connected: bool,
        key: NodeKey,
        nonce: SeatNonce,
        settlement: Settlement,
    ) {
        let Some(assignment) = self
            .assignments
            .get(&nonce)
            .filter(|assignment| assignment.to.key == key)
        else {
            assert_eq!(settlement, Settlement::Superseded);
            return;
        };
        let task = (assignment.seat.job, assignment.seat.task);
        // A check has no commit, and the votes of a void certificate were settled after theirs.
        if assignment.is_check || self.counted.contains(&nonce) && assignment.is_void {
            return self.stop(nonce, true);
        }
        let is_open =
            assignment.vote.is_some() && !assignment.is_void && !self.decided.contains(&task);
        let has_output = |outcome| self.outputs.contains(&(task.0, task.1, outcome));
        let is_told_early = match settlement {
            Settlement::Superseded if is_open && self.is_refuted(key, task.0) => {
                self.stop(nonce, true);
                false
            }
            Settlement::Superseded
                if is_open && !is_connected && !assignment.vote.is_some_and(has_output) =>
            {
                // No voter delivered the output and this one is away, so its vote is void.
                self.stop(nonce, true);
                false
            }
            Settlement::Superseded => {
                // This is too early for a counted vote that waits for its verdict, unless its job
                // has ended.
                assignment.vote.is_some()
                    && !assignment.is_void
                    && self.jobs.contains_key(&assignment.seat.job)
                    && !self.committed.contains(&task)
            }
            Settlement::Rejected(RejectReason::BadOutput) => {
                if !assignment.is_void {
                    // No voter delivered the output, so the vote is void.
                    let outcome = assignment.vote.unwrap();
                    assert!(!self.outputs.contains(&(task.0, task.1, outcome)));
                    assert!(!self.decided.contains(&task) && !self.committed.contains(&task));
                    self.unable(nonce, UnableReason::OutputMissing);
                }
                false
            }
            Settlement::Rejected(RejectReason::Outvoted) if !self.committed.contains(&task) => {
                // The node is banned, or the referee has refuted its vote.
                let refereed = self.refereed.get(&task);
                let is_refuted = refereed.is_some_and(|truth| assignment.vote != Some(*truth));
                let is_banned = self.banned.contains(&key);
                self.stop(nonce, true);
                !is_refuted && !is_banned
            }
            Settlement::Accepted { .. } | Settlement::Rejected(_) => {
                !self.committed.contains(&task)
            }
        };
        assert!(!is_told_early, "{settlement:?} was told before the commit");
    }

    /// Voids an assignment that the node could not run or whose output it did not deliver.
    pub(crate) fn unable(&mut self, nonce: SeatNonce, reason: UnableReason) {
        self.stop(nonce, true);
        let assignment = &self.assignments[&nonce];
        let (job, task, key) = (assignment.seat.job, assignment.seat.task, assignment.to.key);
        if reason == UnableReason::WallClock {
            self.timed_out.entry((job, task)).or_default().insert(key);
        }
        if !matches!(reason, UnableReason::Stopped | UnableReason::Frozen) {
            self.unable.entry((job, task)).or_default().insert(key);
            if !matches!(reason, UnableReason::Fetch | UnableReason::OutputMissing) {
                self.barred.insert((job, task, key));
            }
        }
    }
}
