//! Dispute queue: which case the referee runs next. It runs one long task and one other at a time,
//! so that a case of hours does not hold up the jobs with short tasks.
//!
//! Under a policy program, accomplices can make any number of cases and certificates. So such jobs
//! have a lane for each submitter. These lanes take turns while no case of another job waits.

use super::lane::Lane;
use super::ruling::{Refuted, Ruling};
use crate::disputes::Answer;
use crate::effect::Effect;
use crate::event::CaseId;
use crate::jobs::Task;
use crate::reputation::Reputations;
use crate::votes::SeatedVote;
use shared::ids::{JobId, NodeKey, SubmitterKey, UnixMs};
use shared::vote::outcome::Outcome;
use std::collections::{BTreeMap, HashMap, HashSet};

/// Reviews that may wait in a lane. No node is banned for a further dissent.
const MAX_DISSENTS: usize = 256;

/// The same limit for certificates that only nodes with a lost vote elsewhere support. They go
/// first.
const MAX_CASES: usize = 1024;

/// Recent certificates kept in case one of their voters turns out to be a liar.
const RECENT: usize = 4096;

/// The lanes of submitters share that number, but each keeps at least this many.
const LEAST_RECENT: usize = 256;

/// The submitter of a job with a policy program; `None` for all other jobs.
type LaneKey = Option<SubmitterKey>;

/// Every method that can start a case returns the questions to the referee: [`Effect::Referee`].
#[derive(Debug, Default)]
pub(crate) struct Disputes {
    lanes: BTreeMap<LaneKey, Lane>,
    /// The submitter of each job with a policy program.
    policy_jobs: HashMap<JobId, SubmitterKey>,
    /// The last submitter whose lane had a turn.
    last_turn: LaneKey,
    /// The cases that the referee is running: at most one long and one other.
    current: Vec<Case>,
    /// Jobs with long tasks.
    long_jobs: HashSet<JobId>,
    last: u64,
    /// Outcomes of certificates that are being declared void.
    void: BTreeMap<(JobId, u32), Outcome>,
    /// Votes that only the referee contradicts, until their task is decided again.
    refuted: BTreeMap<(JobId, u32), Refuted>,
}

/// A committed certificate.
#[derive(Debug)]
pub(crate) struct Certificate {
    pub(super) job: JobId,
    pub(super) task: u32,
    pub(super) attempt: u16,
    pub(super) outcome: Outcome,
    pub(super) votes: Vec<SeatedVote>,
}

/// Where a case enters the queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Turn {
    First,
    InOrder,
}

#[derive(Debug)]
pub(super) struct Case {
    id: CaseId,
    is_long: bool,
    pub(super) job: JobId,
    pub(super) task: u32,
    pub(super) attempt: u16,
    pub(super) matter: Matter,
}

#[derive(Debug)]
pub(super) enum Matter {
    /// No outcome can reach a majority.
    NoMajority,
    /// The shadow seat's vote differs from the outcome that is held back.
    Shadow,
    /// A committed certificate is in doubt, usually because a vote differs from it.
    Certificate {
        outcome: Outcome,
        votes: Vec<SeatedVote>,
    },
}

impl Certificate {
    pub(super) fn new((job, number): (JobId, u32), task: &Task, outcome: Outcome) -> Self {
        Self {
            job,
            task: number,
            attempt: task.attempt,
            outcome,
            votes: task.casts(job, number),
        }
    }

    /// Whether all nodes that agreed with it are resting or banned.
    fn is_doubtful(&self, now: UnixMs, reputations: &Reputations) -> bool {
        let votes = self.votes.iter();
        let mut agreeing = votes.filter(|vote| vote.counted.outcome == self.outcome);
        agreeing.all(|vote| reputations.is_resting(&vote.counted.holder.key, now))
    }
}

impl Disputes {
    pub(crate) fn add_long_job(&mut self, job: JobId) {
        self.long_jobs.insert(job);
    }

    pub(crate) fn add_policy_job(&mut self, job: JobId, submitter: SubmitterKey) {
        self.policy_jobs.insert(job, submitter);
    }

    /// Questions about a job that are still open.
    pub(crate) fn open_cases(&self, job: JobId) -> usize {
        let lane = self.lanes.get(&self.lane_key(job)).into_iter();
        let waiting = lane.flat_map(|lane| lane.urgent.iter().chain(&lane.reviews));
        let cases = waiting.chain(&self.current);
        cases.filter(|case| case.job == job).count()
    }

    /// Adds a case whose task waits for the answer.
    pub(super) fn ask_urgently(
        &mut self,
        (job, task): (JobId, u32),
        attempt: u16,
        matter: Matter,
    ) -> Option<Effect> {
        let (id, is_long) = (self.next_id(), self.long_jobs.contains(&job));
        self.lane(job).urgent.push_back(Case {
            id,
            is_long,
            job,
            task,
            attempt,
            matter,
        });
        self.start_next()
    }

    /// Handles a committed certificate. If a vote differs from it, the referee checks the task
    /// before anyone is banned.
    pub(super) fn certified(
        &mut self,
        now: UnixMs,
        certificate: Certificate,
        reputations: &mut Reputations,
    ) -> Vec<Effect> {
        let votes = certificate.votes.iter();
        let differ = votes.filter(|vote| vote.counted.outcome != certificate.outcome);
        let differ: Vec<NodeKey> = differ.map(|vote| vote.counted.holder.key).collect();
        let has_policy_program = self.lane_key(certificate.job).is_some();
        let accused = &self.lane(certificate.job).accused;
        let is_new = differ
            .iter()
            .any(|key| !accused.contains(key) && !reputations.is_banned(key, now));
        let first = if is_new {
            self.queue_review(certificate, Turn::InOrder, reputations)
        } else if certificate.is_doubtful(now, reputations) {
            self.queue_review(certificate, Turn::First, reputations)
        } else {
            let most = if has_policy_program {
                (RECENT / self.lanes.len().max(1)).max(LEAST_RECENT)
            } else {
                RECENT
            };
            self.lane(certificate.job).keep(certificate, most);
            None
        };
        let mut questions: Vec<Effect> = first.into_iter().collect();
        if !has_policy_program {
            for key in differ {
                questions.extend(self.review_doubtful_wins(now, &key, reputations));
            }
        }
        questions
    }

    /// Handles a lost vote: reviews recent certificates that now only resting or banned nodes
    /// support.
    fn review_doubtful_wins(
        &mut self,
        now: UnixMs,
        key: &NodeKey,
        reputations: &mut Reputations,
    ) -> Vec<Effect> {
        let doubtful = self.take_won_by(key, |one| one.is_doubtful(now, reputations));
        let mut questions = Vec::new();
        for certificate in doubtful {
            questions.extend(self.queue_review(certificate, Turn::First, reputations));
        }
        questions
    }

    /// Queues recent certificates that a liar helped to accept.
    pub(super) fn review_wins(
        &mut self,
        liar: &NodeKey,
        reputations: &mut Reputations,
    ) -> Vec<Effect> {
        let mut questions = Vec::new();
        for certificate in self.take_won_by(liar, |_| true) {
            questions.extend(self.queue_review(certificate, Turn::InOrder, reputations));
        }
        questions
    }

    /// Queues a committed certificate for the referee. Does nothing if its lane is full.
    fn queue_review(
        &mut self,
        certificate: Certificate,
        turn: Turn,
        reputations: &mut Reputations,
    ) -> Option<Effect> {
        let Certificate {
            job,
            task,
            attempt,
            outcome,
            votes,
        } = certificate;
        let most = match turn {
            Turn::First => MAX_CASES,
            Turn::InOrder => MAX_DISSENTS,
        };
        let lane = self.lane(job);
        if lane.reviews.len() >= most {
            return None;
        }
        for vote in &votes {
            let key = vote.counted.holder.key;
            reputations.count_unsettled(&key, true);
            if vote.counted.outcome != outcome {
                lane.accused.insert(key);
            }
        }
        let id = self.next_id();
        let case = Case {
            id,
            is_long: self.long_jobs.contains(&job),
            job,
            task,
            attempt,
            matter: Matter::Certificate { outcome, votes },
        };
        let reviews = &mut self.lane(job).reviews;
        match turn {
            Turn::First => reviews.push_front(case),
            Turn::InOrder => reviews.push_back(case),
        }
        self.start_next()
    }

    /// Starts the next case, unless the referee is still running one of its kind.
    pub(super) fn start_next(&mut self) -> Option<Effect> {
        let (lanes, current) = (&mut self.lanes, &self.current);
        let may_start = |case: &Case| current.iter().all(|other| other.is_long != case.is_long);
        let mut order: Vec<LaneKey> = lanes.keys().copied().collect();
        let last_turn = self.last_turn;
        order.sort_by_key(|key| (key.is_some(), *key <= last_turn));
        let (key, next) = order
            .into_iter()
            .find_map(|key| Some((key, lanes.get_mut(&key)?.take_next(may_start)?)))?;
        self.last_turn = key.or(last_turn);
        self.current.push(next);
        let case = self.current.last()?;
        Some(Effect::Referee {
            job: case.job,
            task: case.task,
            attempt: case.attempt,
            case: case.id,
        })
    }

    /// The case that the referee has answered. `None` if its job has ended.
    pub(super) fn answered(&mut self, id: CaseId) -> Option<Case> {
        self.current.extract_if(.., |case| case.id == id).next()
    }

    /// Compares a committed certificate and its votes with the referee's answer.
    pub(super) fn rule(
        &mut self,
        (job, task): (JobId, u32),
        (outcome, votes): (Outcome, &[SeatedVote]),
        answer: Answer,
    ) -> Ruling {
        let ruling = Ruling::new((outcome, votes), answer);
        if ruling.is_void {
            self.void.insert((job, task), outcome);
        }
        if !ruling.is_backed {
            let votes = votes.to_vec();
            self.refuted.insert((job, task), Refuted { answer, votes });
        }
        ruling
    }

    /// Votes that only the referee had refuted, if volunteers agree with it now that the task is
    /// decided again.
    pub(super) fn backed(&mut self, place: (JobId, u32), task: &Task) -> Option<Refuted> {
        let refuted = self.refuted.remove(&place)?;
        let truth = refuted.answer.truth.outcome;
        let is_backed = task.counted_votes().any(|vote| vote.outcome == truth);
        is_backed.then_some(refuted)
    }

    /// Records that a certificate is declared void. Returns its outcome, if it was in dispute here.
    pub(super) fn voided(&mut self, place: (JobId, u32)) -> Option<Outcome> {
        self.void.remove(&place)
    }

    /// Releases the voters of a case that is answered or dropped.
    pub(super) fn release_voters(&mut self, case: &Case, reputations: &mut Reputations) {
        if let Matter::Certificate { votes, .. } = &case.matter {
            for vote in votes {
                let key = &vote.counted.holder.key;
                self.lane(case.job).accused.remove(key);
                reputations.count_unsettled(key, false);
            }
        }
    }

    /// Drops everything about a job that has ended.
    pub(crate) fn drop_job(&mut self, job: JobId, reputations: &mut Reputations) -> Option<Effect> {
        self.long_jobs.remove(&job);
        self.void.retain(|(of, _), _| *of != job);
        self.refuted.retain(|(of, _), _| *of != job);
        let mut dropped = self.lane(job).drop_job(job);
        dropped.extend(self.current.extract_if(.., |case| case.job == job));
        for case in &dropped {
            self.release_voters(case, reputations);
        }
        if let Some(submitter) = self.policy_jobs.remove(&job)
            && self.policy_jobs.values().all(|other| *other != submitter)
        {
            self.lanes.remove(&Some(submitter));
        }
        self.start_next()
    }

    fn lane_key(&self, job: JobId) -> LaneKey {
        self.policy_jobs.get(&job).copied()
    }

    fn lane(&mut self, job: JobId) -> &mut Lane {
        let key = self.lane_key(job);
        self.lanes.entry(key).or_default()
    }

    /// Removes the suspect ones among the newest certificates in each lane that a node agreed with.
    fn take_won_by(
        &mut self,
        key: &NodeKey,
        is_suspect: impl Fn(&Certificate) -> bool,
    ) -> Vec<Certificate> {
        let lanes = self.lanes.values_mut();
        let suspects = lanes.flat_map(|lane| lane.take_won_by(key, &is_suspect));
        suspects.collect()
    }

    fn next_id(&mut self) -> CaseId {
        self.last += 1;
        CaseId(self.last)
    }
}

impl Reputations {
    /// Whether the node is known and gets no tasks for now.
    pub(crate) fn is_resting(&self, key: &NodeKey, now: UnixMs) -> bool {
        let reputation = self.reputation(key);
        reputation.is_some_and(|reputation| reputation.quota(now, 1) == 0)
    }
}
