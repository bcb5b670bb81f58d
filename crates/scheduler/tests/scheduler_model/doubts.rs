//! Fake store of results, disputes and caught keys, which survives crashes and asks for checks as
//! the hub does. Also the rules on them: no dissent is lost, and no honest node is punished.

use crate::world::{World, truth};
use scheduler::{Accepted, Check, Checked, Decision, Effect, Event, Rounds, Sealed};
use shared::ids::{JobId, NodeKey, SeatNonce};
use shared::vote::cert::{Dissent, chosen_seats};
use shared::vote::tally::majority;
use std::collections::{BTreeMap, BTreeSet};

type Task = (JobId, u32);

#[derive(Default)]
pub(crate) struct Doubts {
    /// The last accepted outcome of each task. It counts while the task is committed.
    results: BTreeMap<Task, Sealed>,
    disputes: BTreeMap<Task, Vec<Dissent>>,
    /// Disputes that the scheduler has not heard of yet.
    unsent: BTreeSet<Task>,
    /// Tasks for which the referee has answered since the last crash, and whether it ran them.
    pub(crate) rulings: BTreeMap<Task, bool>,
    /// Results that no check can repair.
    hopeless: BTreeSet<Task>,
    caught: BTreeSet<NodeKey>,
    rounds: BTreeMap<JobId, Rounds>,
    /// Nodes that have sent a wrong or invalid vote.
    pub(crate) guilty: BTreeSet<NodeKey>,
}

impl Doubts {
    /// A new scheduler must hear of all disputes again.
    pub(crate) fn restart(&mut self) {
        self.unsent = self.disputes.keys().copied().collect();
        self.rulings.clear();
    }

    pub(crate) fn end_job(&mut self, job: JobId) {
        self.results.retain(|task, _| task.0 != job);
        self.disputes.retain(|task, _| task.0 != job);
        self.unsent.retain(|task| task.0 != job);
    }
}

impl World {
    /// Stores an effect, and checks it against what is stored.
    pub(crate) fn store(&mut self, effect: &Effect) {
        let doubts = &mut self.doubts;
        match effect {
            Effect::Decided(Decision::Accepted(accepted)) => self.store_result(accepted),
            Effect::Decided(Decision::Failed(failed)) => {
                doubts.results.remove(&(failed.job, failed.task));
            }
            Effect::Disputed { job, task, votes } => {
                doubts
                    .disputes
                    .entry((*job, *task))
                    .or_default()
                    .extend(votes);
            }
            Effect::LateDissent { job, task, vote } if self.reference.jobs.contains_key(job) => {
                doubts
                    .disputes
                    .entry((*job, *task))
                    .or_default()
                    .push(**vote);
                doubts.unsent.insert((*job, *task));
            }
            Effect::Resolved { job, task } => self.resolve((*job, *task)),
            Effect::Unresolved { job, task } => {
                let task = (*job, *task);
                assert!(!self.config.defences.referee || !doubts.rulings[&task]);
                doubts.disputes.remove(&task);
                doubts.unsent.remove(&task);
                doubts.hopeless.insert(task);
            }
            Effect::Caught { key, job } => {
                assert!(doubts.guilty.contains(key), "an honest node was caught");
                if self.config.defences.reputation && doubts.caught.insert(*key) {
                    doubts.rounds.entry(*job).or_default().caught += 1;
                }
            }
            Effect::Reputation { key, reputation } if reputation.quota(self.now, 1) == 0 => {
                assert!(doubts.guilty.contains(key), "an honest node was paused");
            }
            Effect::Refuted(refutation) => {
                assert!(
                    doubts.guilty.contains(&refutation.key),
                    "an honest node was refuted"
                );
            }
            Effect::Void(void) => doubts.rounds.entry(void.job).or_default().has_voided = true,
            Effect::Checked(checked) => self.store_check(checked),
            _ => {}
        }
    }

    fn store_result(&mut self, accepted: &Accepted) {
        let Accepted {
            job,
            attempt,
            outcome,
            ..
        } = *accepted;
        let (task, doubts) = ((job, accepted.task), &mut self.doubts);
        if doubts.rulings.get(&task) == Some(&true) {
            assert_eq!(outcome, truth(job, task.1), "accepted against a ruling");
        } else if !self.reference.was_refereed(job, task.1) {
            let open = doubts.disputes.iter().filter(|(other, _)| {
                other.0 == job
                    && !doubts.rulings.contains_key(other)
                    && !doubts.unsent.contains(other)
            });
            let disputed: BTreeSet<_> = open
                .flat_map(|(_, votes)| votes)
                .map(|one| one.vote.node_key)
                .collect();
            let others = accepted
                .agree
                .iter()
                .filter(|vote| !disputed.contains(&vote.node_key));
            assert!(
                others.count() >= usize::from(majority(accepted.chosen)),
                "a result rests on disputed keys"
            );
        }
        let agree = accepted.agree.clone();
        let signers = agree.iter().map(|vote| vote.node_key).collect();
        doubts.results.insert(
            task,
            Sealed {
                attempt,
                outcome,
                agree,
                signers,
            },
        );
    }

    /// A dispute ends without the referee only if its other side was caught.
    fn resolve(&mut self, task: Task) {
        if self.doubts.unsent.contains(&task) {
            return; // it has a vote that the scheduler has yet to hear of
        }
        let mut outcomes: BTreeSet<_> = self.dissents(task).iter().map(|one| one.outcome).collect();
        outcomes.extend(self.sealed(task).map(|sealed| sealed.outcome));
        let is_settled = self.doubts.rulings.contains_key(&task) || outcomes.len() <= 1;
        assert!(
            is_settled || !self.config.defences.referee,
            "a dissent was dropped"
        );
        self.doubts.disputes.remove(&task);
    }

    fn store_check(&mut self, checked: &Checked) {
        let task = (checked.job, checked.task);
        if checked.is_beyond_nodes {
            self.doubts.hopeless.insert(task);
        }
        let result = self.doubts.results.get_mut(&task).unwrap();
        for vote in &checked.agree {
            assert_eq!(
                self.reference.assignments[&vote.nonce].vote,
                Some(result.outcome)
            );
            assert!(
                result
                    .agree
                    .iter()
                    .all(|other| other.node_key != vote.node_key),
                "a node has checked itself"
            );
            result.agree.push(*vote);
            result.signers.push(vote.node_key);
        }
    }

    /// Checks after a vote that all counted votes on its task are stored if they differ.
    pub(crate) fn check_dissent_is_stored(&self, nonce: SeatNonce) {
        let seat = self.reference.assignments[&nonce].seat;
        let task = (seat.job, seat.task);
        if !self.config.defences.referee || self.doubts.rulings.contains_key(&task) {
            return;
        }
        let sealed = self.sealed(task).map(|sealed| sealed.outcome);
        let votes = self
            .reference
            .of_task(seat.job, seat.task)
            .filter(|one| !one.is_void && one.is_check == sealed.is_some());
        let votes: Vec<_> = votes
            .filter_map(|one| Some((one.seat.nonce, one.vote?)))
            .collect();
        let outcomes: BTreeSet<_> = votes.iter().map(|vote| vote.1).chain(sealed).collect();
        let stored = self.dissents(task);
        let is_stored = |nonce| stored.iter().any(|one| one.vote.nonce == nonce);
        assert!(
            outcomes.len() <= 1 || votes.iter().all(|vote| is_stored(vote.0)),
            "a dissent is not stored"
        );
    }

    /// The owner of a job asks for a ruling on a random result.
    pub(crate) fn appeal(&mut self) {
        if let Some(task) = self.chance.pick(&self.sealed_tasks()) {
            self.doubts.disputes.entry(task).or_default();
            self.doubts.unsent.insert(task);
        }
    }

    /// Sends the disputes and checks that are due.
    pub(crate) fn review(&mut self) {
        for at @ (job, task) in self.doubts.unsent.clone() {
            if !self
                .uncommitted
                .iter()
                .any(|other| (other.0, other.1) == at)
            {
                self.doubts.unsent.remove(&at);
                let (votes, sealed) = (self.dissents(at), self.sealed(at));
                self.seen.insert(if sealed.is_some() {
                    "sealed dispute"
                } else {
                    "restored dispute"
                });
                self.tell(Event::Dispute {
                    job,
                    task,
                    votes,
                    sealed,
                });
            }
        }
        let mut due = BTreeSet::new();
        let is_quiet = !self.has_doubts();
        for (job, plan) in &self.reference.jobs {
            let rounds = self.doubts.rounds.entry(*job).or_default();
            if is_quiet && plan.undecided.is_empty() && rounds.is_due() {
                rounds.begun += 1;
                rounds.has_voided &= rounds.begun > 1 && rounds.begun % 2 == 1;
                due.insert(*job);
                self.seen.insert("round");
            }
        }
        for task in self.sealed_tasks() {
            self.check(task, due.contains(&task.0));
        }
    }

    pub(crate) fn check_random(&mut self) {
        if let Some(task) = self.chance.pick(&self.sealed_tasks()) {
            self.check(task, true);
        }
    }

    /// Asks for the votes that a result lacks, or for one more if a round `is_due`.
    fn check(&mut self, at @ (job, task): Task, is_due: bool) {
        let sealed = self.sealed(at).unwrap();
        let chosen = chosen_seats(self.reference.jobs[&job].trust, sealed.attempt).unwrap();
        let missing = majority(chosen).saturating_sub(sealed.agree.len().try_into().unwrap());
        if (missing > 0 || is_due)
            && !self.doubts.hopeless.contains(&at)
            && self.reference.begin_check(at)
        {
            let checks = vec![Check {
                task,
                sealed,
                missing,
            }];
            self.tell(Event::Checks { job, checks });
        }
    }

    pub(crate) fn is_disputed(&self, task: Task) -> bool {
        self.doubts.disputes.contains_key(&task)
    }

    pub(crate) fn has_doubts(&self) -> bool {
        !self.doubts.disputes.is_empty() || !self.reference.checks.is_empty()
    }

    fn sealed_tasks(&self) -> Vec<Task> {
        let tasks = self.doubts.results.keys().copied();
        tasks
            .filter(|task| self.reference.committed.contains(task))
            .collect()
    }

    /// The committed result of a task, without the votes of caught keys.
    fn sealed(&self, task: Task) -> Option<Sealed> {
        let mut sealed = self.doubts.results.get(&task)?.clone();
        sealed
            .agree
            .retain(|vote| !self.doubts.caught.contains(&vote.node_key));
        self.reference.committed.contains(&task).then_some(sealed)
    }

    /// The stored votes of a dispute, without those of caught keys.
    fn dissents(&self, task: Task) -> Vec<Dissent> {
        let votes = self.doubts.disputes.get(&task).into_iter().flatten();
        votes
            .filter(|one| !self.doubts.caught.contains(&one.vote.node_key))
            .copied()
            .collect()
    }
}
