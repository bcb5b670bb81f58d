//! What the simulated hub and store know about sealed results: who signed them, which are in
//! doubt, and which checks and disputes the scheduler must get (TRUST.md section 5).

use crate::chance::Chance;
use coordinator::scheduler::{Accepted, Check, Checked, Effect, Event, Rounds, Sealed};
use shared::ids::{JobId, NodeKey, SubmitterKey};
use shared::vote::cert::{Dissent, SeatVote};
use shared::vote::outcome::Outcome;
use shared::vote::tally::majority;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// Unanswered checks of one job: the same limit as in the hub.
const MAX_OPEN_CHECKS: usize = 8_192;

#[derive(Debug, Default)]
pub(super) struct Doubts {
    jobs: HashMap<JobId, Results>,
    /// The tasks that each key has signed, so that catching it costs only as much as its votes.
    signed: HashMap<NodeKey, Vec<(JobId, u32)>>,
    caught: HashSet<NodeKey>,
}

/// The results of one job.
#[derive(Debug, Default)]
struct Results {
    owner: Option<SubmitterKey>,
    stored: BTreeMap<u32, Stored>,
    disputes: HashMap<u32, Vec<Dissent>>,
    /// Tasks with a late dissent that the scheduler has not been sent yet.
    late: BTreeSet<u32>,
    /// Tasks that may need a check.
    queued: BTreeSet<u32>,
    /// Tasks with an unanswered check.
    checking: HashSet<u32>,
    /// Keys that were caught in this job.
    liars: HashSet<NodeKey>,
    rounds: Rounds,
}

#[derive(Debug)]
struct Stored {
    sealed: Sealed,
    /// Votes that it needs: none if the referee has signed it.
    needed: u8,
    /// Keys in `sealed.agree` that are refuted for the owner. A later vote can still convict them.
    refuted: Vec<NodeKey>,
    is_committed: bool,
    /// Whether the current round has yet to check it.
    is_in_round: bool,
}

impl Stored {
    fn missing(&self) -> u8 {
        let counted = self
            .sealed
            .agree
            .iter()
            .filter(|vote| !self.refuted.contains(&vote.node_key));
        let votes = u8::try_from(counted.count()).unwrap_or(u8::MAX);
        self.needed.saturating_sub(votes)
    }

    fn needs_check(&self) -> bool {
        self.is_committed && (self.is_in_round || self.missing() > 0)
    }
}

impl Results {
    fn queue(&mut self, task: u32) {
        if self.stored.get(&task).is_some_and(Stored::needs_check) {
            self.queued.insert(task);
        }
    }

    fn next_checks(&mut self) -> Vec<Check> {
        let mut checks = Vec::new();
        while self.checking.len() < MAX_OPEN_CHECKS
            && let Some(task) = self.queued.pop_first()
        {
            // A task with an open dispute or check is queued again when that ends.
            if let Some(stored) = self.stored.get_mut(&task)
                && stored.needs_check()
                && !self.disputes.contains_key(&task)
                && self.checking.insert(task)
            {
                stored.is_in_round = false;
                checks.push(Check {
                    task,
                    sealed: stored.sealed.clone(),
                    missing: stored.missing(),
                });
            }
        }
        checks
    }

    fn is_busy(&self) -> bool {
        !(self.late.is_empty() && self.queued.is_empty() && self.checking.is_empty())
    }
}

impl Doubts {
    fn job(&mut self, job: JobId) -> &mut Results {
        self.jobs.entry(job).or_default()
    }

    pub(super) fn seal(&mut self, owner: SubmitterKey, accepted: &Accepted) {
        self.job(accepted.job).owner = Some(owner);
        let stored = Stored {
            sealed: Sealed {
                attempt: accepted.attempt,
                outcome: accepted.outcome,
                agree: Vec::new(),
                signers: Vec::new(),
            },
            needed: if accepted.referee.is_some() {
                0
            } else {
                majority(accepted.chosen)
            },
            refuted: Vec::new(),
            is_committed: false,
            is_in_round: false,
        };
        self.job(accepted.job).stored.insert(accepted.task, stored);
        self.add_votes(accepted.job, accepted.task, &accepted.agree);
    }

    pub(super) fn commit(&mut self, job: JobId, task: u32) {
        let results = self.job(job);
        if let Some(stored) = results.stored.get_mut(&task) {
            stored.is_committed = true;
        }
        results.queue(task);
    }

    /// Stores what an effect says about disputes, checks and caught keys.
    pub(super) fn apply(&mut self, effect: &Effect) {
        match effect {
            Effect::Disputed { job, task, votes } => self.dispute(*job, *task, votes),
            Effect::LateDissent { job, task, vote } => {
                self.dispute(*job, *task, std::slice::from_ref(&**vote));
                self.job(*job).late.insert(*task);
            }
            // Nothing can repair an unresolved result, so its job does not wait for it.
            Effect::Resolved { job, task } | Effect::Unresolved { job, task } => {
                let results = self.job(*job);
                if !results.late.contains(task) {
                    results.disputes.remove(task);
                    results.queue(*task);
                }
            }
            Effect::Void(contradicted) => {
                let results = self.job(contradicted.job);
                results.stored.remove(&contradicted.task);
                results.rounds.has_voided = true;
            }
            Effect::Caught { key, job } => self.catch(*key, *job),
            Effect::Refuted(refutation) => self.refute(refutation.key, refutation.owner),
            Effect::Checked(checked) => self.checked(checked),
            _ => {}
        }
    }

    fn dispute(&mut self, job: JobId, task: u32, votes: &[Dissent]) {
        let stored = self.job(job).disputes.entry(task).or_default();
        stored.retain(|vote| !votes.contains(vote));
        stored.extend_from_slice(votes);
    }

    fn catch(&mut self, key: NodeKey, job: JobId) {
        let results = self.job(job);
        results.rounds.caught += u32::from(results.liars.insert(key));
        self.caught.insert(key);
        for (job, task) in self.signed.remove(&key).unwrap_or_default() {
            let results = self.job(job);
            if let Some(stored) = results.stored.get_mut(&task) {
                stored.sealed.agree.retain(|vote| vote.node_key != key);
            }
            results.queue(task);
        }
    }

    fn refute(&mut self, key: NodeKey, owner: SubmitterKey) {
        for (job, task) in self.signed.get(&key).cloned().unwrap_or_default() {
            let results = self.job(job);
            if results.owner == Some(owner)
                && let Some(stored) = results.stored.get_mut(&task)
            {
                stored.refuted.push(key);
                results.queue(task);
            }
        }
    }

    fn checked(&mut self, checked: &Checked) {
        let (job, task) = (checked.job, checked.task);
        if self.outcome(job, task) == Some(checked.outcome) {
            self.add_votes(job, task, &checked.agree);
        }
        let results = self.job(job);
        results.checking.remove(&task);
        results.queue(task);
    }

    /// Each key counts once, and a caught one never.
    fn add_votes(&mut self, job: JobId, task: u32, votes: &[SeatVote]) {
        let Some(stored) = self.jobs.entry(job).or_default().stored.get_mut(&task) else {
            return;
        };
        let Sealed { agree, signers, .. } = &mut stored.sealed;
        for vote in votes {
            let key = vote.node_key;
            if !self.caught.contains(&key) && !signers.contains(&key) {
                agree.push(*vote);
                signers.push(key);
                self.signed.entry(key).or_default().push((job, task));
            }
        }
    }

    /// The disputes and checks that the scheduler must get now.
    pub(super) fn take_events(&mut self, job: JobId) -> Vec<Event> {
        let results = self.jobs.entry(job).or_default();
        let mut events = Vec::new();
        for task in std::mem::take(&mut results.late) {
            let stored = results.stored.get(&task);
            if stored.is_some_and(|stored| !stored.is_committed) {
                results.late.insert(task);
                continue;
            }
            let mut votes = results.disputes.get(&task).cloned().unwrap_or_default();
            votes.retain(|dissent| !self.caught.contains(&dissent.vote.node_key));
            let sealed = stored.map(|stored| stored.sealed.clone());
            events.push(Event::Dispute {
                job,
                task,
                votes,
                sealed,
            });
        }
        let checks = results.next_checks();
        if !checks.is_empty() {
            events.push(Event::Checks { job, checks });
        }
        events
    }

    /// Begins a round of checks if one is due, and returns whether it was.
    pub(super) fn begin_round(&mut self, job: JobId, chance: &mut Chance) -> bool {
        let results = self.job(job);
        if !results.rounds.is_due() {
            return false;
        }
        results.rounds.begun += 1;
        results.rounds.has_voided &= results.rounds.begun > 1 && results.rounds.begun % 2 == 1;
        let one_in = results
            .rounds
            .one_in(u32::try_from(results.stored.len()).unwrap_or(u32::MAX));
        for (task, stored) in &mut results.stored {
            if chance.part() * f64::from(one_in) < 1.0 {
                stored.is_in_round = true;
                results.queued.insert(*task);
            }
        }
        true
    }

    /// Whether anything about the job has yet to be sent, or a check is unanswered.
    pub(super) fn is_busy(&self, job: JobId) -> bool {
        self.jobs.get(&job).is_some_and(Results::is_busy)
    }

    pub(super) fn is_any_busy(&self) -> bool {
        self.jobs.values().any(Results::is_busy)
    }

    /// Number of stored disputes in all jobs.
    pub(super) fn disputes(&self) -> usize {
        self.jobs.values().map(|job| job.disputes.len()).sum()
    }

    pub(super) fn is_disputed(&self, job: JobId, task: u32) -> bool {
        let results = self.jobs.get(&job);
        results.is_some_and(|results| results.disputes.contains_key(&task))
    }

    /// `None` if the task is not sealed.
    pub(super) fn outcome(&self, job: JobId, task: u32) -> Option<Outcome> {
        Some(self.jobs.get(&job)?.stored.get(&task)?.sealed.outcome)
    }
}
