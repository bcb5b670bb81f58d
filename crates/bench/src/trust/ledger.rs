//! Simulated store: the jobs, and a check of every decision by the rules of the ledger.

use super::kind::Answer;
use super::vote::{CHAIN, Hashed, REFEREE, outcome};
use anyhow::{Context as _, Result, ensure};
use coordinator::scheduler::{Accepted, Contradicted, Decision, Failed};
use shared::ids::{Digest, JobId, JobNonce, JobSeed, SubmitterKey, UnixMs};
use shared::job::leaf::RangeInput;
use shared::job::{ArgvMode, Input, Job, Limits, Policy, ReuseMode};
use shared::vote::Vote;
use shared::vote::cert::Cert;
use shared::vote::fail::Fail;

/// Input of every task.
const INPUT: Digest = Digest([3; Digest::LEN]);

#[derive(Debug)]
pub(super) struct Ledger {
    jobs: Vec<Posted>,
}

#[derive(Debug)]
struct Posted {
    job: Job,
    /// Number of the decision of each task.
    decided: Vec<Option<usize>>,
    /// Tasks without a committed decision.
    left: u32,
}

/// Result of a task.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    Right,
    /// A lie was accepted.
    Wrong,
    /// There is no answer.
    Failed,
    /// A lie was accepted, and found out later.
    Voided,
}

/// A job of this submitter. Its other fields do not matter.
pub(super) fn job(submitter: u8, task_count: u32, trust: u8, policy: Policy) -> Job {
    let range = RangeInput {
        start: 0,
        end: i64::from(task_count),
        chunk: 1,
    };
    Job {
        nonce: JobNonce([0; JobNonce::LEN]),
        submitter_key: SubmitterKey([submitter; SubmitterKey::LEN]),
        module_sha256: Digest([1; Digest::LEN]),
        manifest_sha256: Digest([2; Digest::LEN]),
        argv_mode: ArgvMode::Staged,
        args: Vec::new(),
        common_sha256: Digest::NONE,
        files: false,
        input: Input::Range(range),
        task_count,
        input_root: Digest::NONE,
        trust,
        policy,
        referee_allowed: true,
        reuse: ReuseMode::Never,
        limits: Limits::default(),
        seed: JobSeed([0; JobSeed::LEN]),
        deadline_ms: UnixMs(0),
    }
}

impl Ledger {
    pub(super) fn new(jobs: Vec<Job>) -> Self {
        let post = |job: Job| Posted {
            decided: vec![None; job.task_count as usize],
            left: job.task_count,
            job,
        };
        Self {
            jobs: jobs.into_iter().map(post).collect(),
        }
    }

    pub(super) fn jobs(&self) -> impl Iterator<Item = (JobId, &Job)> {
        let numbered = (0..).zip(&self.jobs);
        numbered.map(|(number, posted)| (job_id(number), &posted.job))
    }

    pub(super) fn job(&self, job: JobId) -> Option<&Job> {
        self.jobs.get(number(job)).map(|posted| &posted.job)
    }

    /// Commits a decision.
    pub(super) fn commits(&mut self, job: JobId) {
        if let Some(posted) = self.jobs.get_mut(number(job)) {
            posted.left -= 1;
        }
    }

    /// Whether every task of the job has a committed decision.
    pub(super) fn is_decided(&self, job: JobId) -> bool {
        let posted = self.jobs.get(number(job));
        posted.is_some_and(|posted| posted.left == 0)
    }

    /// Completes the vote that a node signs for a seat.
    pub(super) fn vote(&self, job: JobId, vote: Vote) -> Result<Vote> {
        let posted = self.jobs.get(number(job)).context("there is no such job")?;
        Ok(Vote {
            input_sha256: INPUT,
            module_sha256: posted.job.module_sha256,
            ..vote
        })
    }

    /// Records decision number `at`.
    pub(super) fn record(&mut self, at: usize, decision: &Decision) -> Result<Fate> {
        let (id, task) = match decision {
            Decision::Accepted(accepted) => (accepted.job, accepted.task),
            Decision::Failed(failed) => (failed.job, failed.task),
        };
        let posted = self.jobs.get_mut(number(id));
        let posted = posted.context("there is no such job")?;
        let fate = match decision {
            Decision::Accepted(accepted) => check_accepted(&posted.job, accepted),
            Decision::Failed(failed) => check_failed(&posted.job, failed),
        };
        let fate = fate.with_context(|| format!("the ledger refuses task {task}"))?;
        let decided = posted.decided.get_mut(task as usize);
        let before = decided.context("there is no such task")?.replace(at);
        ensure!(before.is_none(), "task {task} is decided twice");
        Ok(fate)
    }

    /// Number of the decision that counts for a task.
    pub(super) fn decision(&self, job: JobId, task: u32) -> Option<usize> {
        *self.jobs.get(number(job))?.decided.get(task as usize)?
    }

    /// For each job the number of the decision that counts for each task.
    pub(super) fn into_decided(self) -> Vec<Vec<Option<usize>>> {
        let jobs = self.jobs.into_iter();
        jobs.map(|posted| posted.decided).collect()
    }

    /// Takes back an accepted task. Returns the number of its decision.
    pub(super) fn void(&mut self, contradicted: &Contradicted) -> Result<usize> {
        let task = contradicted.task;
        let posted = self.jobs.get_mut(number(contradicted.job));
        let posted = posted.context("there is no such job")?;
        let decided = posted.decided.get_mut(task as usize);
        let decided = decided.and_then(Option::take);
        posted.left += 1;
        decided.with_context(|| format!("task {task} has no certificate to void"))
    }
}

fn check_accepted(job: &Job, accepted: &Accepted) -> Result<Fate> {
    let cert = Cert {
        job_id: accepted.job,
        task: accepted.task,
        attempt: accepted.attempt,
        chosen: accepted.chosen,
        relaxed: accepted.relaxed,
        input_sha256: INPUT,
        module_sha256: job.module_sha256,
        outcome: accepted.outcome,
        agree: accepted.agree.clone(),
        dissent: accepted.dissent.clone(),
        referee: accepted.referee,
    };
    cert.check_with_referee(CHAIN, accepted.job, job, INPUT, Some(REFEREE), &Hashed)?;
    let truth = outcome(accepted.task, Answer::Truth);
    Ok(if accepted.outcome == truth {
        Fate::Right
    } else {
        Fate::Wrong
    })
}

fn check_failed(job: &Job, failed: &Failed) -> Result<Fate> {
    let fail = Fail {
        job_id: failed.job,
        task: failed.task,
        attempt: failed.attempt,
        reason: failed.reason,
        input_sha256: INPUT,
        module_sha256: job.module_sha256,
        votes: failed.votes.clone(),
    };
    fail.check_with(CHAIN, failed.job, job, INPUT, &Hashed)?;
    Ok(Fate::Failed)
}

fn job_id(number: u32) -> JobId {
    let mut id = [0; JobId::LEN];
    if let Some(front) = id.first_chunk_mut() {
        *front = number.to_be_bytes();
    }
    JobId(id)
}

fn number(job: JobId) -> usize {
    u32::from_be_bytes(job.0.first_chunk().copied().unwrap_or_default()) as usize
}
