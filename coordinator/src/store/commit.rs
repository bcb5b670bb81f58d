//! Commits decided tasks, with everything that follows from them, in one transaction. This is the
//! hot path. Nothing is reported before the commit.

mod locked_job;
mod results;
mod rows;

use super::ledger::{self, EntryKind};
use super::{
    CaughtKey, JobEnd, Lease, LongTaskChanges, NodeDelta, RefutationChange, Result, ReviewChange,
    Store, dispute, doubt, event, job, long_task, node, reuse,
};
use shared::api::events::JobEvent;
use shared::api::jobs::ReuseView;
use shared::ids::{JobId, NodeKey, UnixMs};
use shared::vote::cert::Cert;
use shared::vote::fail::Fail;
use shared::vote::outcome::Outcome;
use std::collections::BTreeSet;

#[derive(Debug, Clone, Default)]
pub struct Commit {
    pub decisions: Vec<NewDecision>,
    /// Events besides those of the decisions.
    pub events: Vec<NewEvent>,
    /// Changes to the records of nodes.
    pub nodes: Vec<NodeDelta>,
    /// Encoded Evid entries (LEDGER.md).
    pub evidence: Vec<Vec<u8>>,
    /// Encoded Ban entries. They are queued after the decisions and the evidence.
    pub bans: Vec<Vec<u8>>,
    pub long_tasks: LongTaskChanges,
    /// By job and task. They are applied in this order, after the decisions.
    pub reviews: Vec<(JobId, u32, ReviewChange)>,
    /// Their votes in this commit do not count either.
    pub caught: BTreeSet<CaughtKey>,
    /// They are applied in this order, before the caught keys.
    pub refutations: Vec<RefutationChange>,
    /// Lookups that found no results to take. See [`Store::job_set_reuse`].
    pub lookups: Vec<(JobId, ReuseView)>,
    /// They are applied last, as by [`Store::job_close`].
    pub ends: Vec<NewEnd>,
}

#[derive(Debug, Clone)]
pub struct NewEnd {
    pub job_id: JobId,
    pub end: JobEnd,
    pub reason: Option<String>,
    pub at: UnixMs,
}

#[derive(Debug, Clone)]
pub struct NewDecision {
    pub job_id: JobId,
    pub task: u32,
    /// The attempt that decided the task.
    pub attempt: u16,
    pub decided: Decided,
    /// Votes in the entry, outvoted ones included.
    pub votes: u32,
    /// Outvoted votes.
    pub dissent: u32,
    /// Guests' stderr.
    pub logs: Vec<TaskLogRecord>,
    /// A [`shared::api::disputes::Dispute`] as JSON, if there was one.
    pub dispute: Option<String>,
}

impl NewDecision {
    /// The decision that a Cert records, without logs and dispute. `encoded` are its bytes.
    pub fn of_cert(cert: &Cert, encoded: Vec<u8>, output: OutputPlace) -> Self {
        Self {
            job_id: cert.job_id,
            task: cert.task,
            attempt: cert.attempt,
            decided: Decided::Cert {
                outcome: cert.outcome,
                relaxed: cert.relaxed.bits(),
                cert: encoded,
                output,
            },
            votes: count(cert.agree.len() + cert.dissent.len()),
            dissent: count(cert.dissent.len()),
            logs: Vec::new(),
            dispute: None,
        }
    }

    /// The decision that a Fail records, without logs and dispute. `encoded` are its bytes.
    pub fn of_fail(fail: &Fail, encoded: Vec<u8>) -> Self {
        Self {
            job_id: fail.job_id,
            task: fail.task,
            attempt: fail.attempt,
            decided: Decided::Fail {
                reason: fail.reason.number(),
                words: fail.reason.words().to_owned(),
                fail: encoded,
            },
            votes: count(fail.votes.len()),
            dissent: count(fail.votes.len()),
            logs: Vec::new(),
            dispute: None,
        }
    }
}

fn count(votes: usize) -> u32 {
    u32::try_from(votes).unwrap_or(u32::MAX)
}

#[derive(Debug, Clone)]
pub enum Decided {
    Cert {
        outcome: Outcome,
        /// Bits of `relaxed` in LEDGER.md.
        relaxed: u8,
        /// The encoded Cert.
        cert: Vec<u8>,
        output: OutputPlace,
    },
    /// The task failed without a certificate.
    Fail {
        /// The reason's number in LEDGER.md.
        reason: u8,
        /// The reason in words.
        words: String,
        /// The encoded Fail.
        fail: Vec<u8>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OutputPlace {
    /// The bytes, at most [`super::INLINE_BYTES`]. Empty if the output is empty or no longer
    /// exists.
    Here(Vec<u8>),
    /// Already stored as a blob.
    Blob,
}

/// Stderr of one volunteer's guest. It is not verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TaskLogRecord {
    pub node_key: NodeKey,
    pub attempt: u16,
    pub seat: u8,
    /// The outcome that this volunteer voted for.
    pub outcome: Outcome,
    /// The end of stderr.
    pub stderr: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewEvent {
    /// Events of unknown jobs are dropped.
    pub job_id: JobId,
    pub event: JobEvent,
}

/// Result of committing one decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Committed {
    /// The decision counts.
    First {
        /// Number of its event within the job.
        seq: u64,
        /// The job and task of an earlier certificate for the same computation and input that has
        /// another outcome. One of the two is wrong.
        contradicts: Option<(JobId, u32)>,
    },
    /// The task has a decision already, and that one stays.
    AlreadyDecided,
    /// The job does not run or does not exist.
    JobNotRunning,
    /// The decision names a blob as output that is not stored.
    OutputMissing,
}

impl Store {
    /// Commits decisions with everything that belongs to them, and queues them for the ledger. The
    /// answers are in the order of `commit.decisions`.
    ///
    /// The first decision on a task stays. A second one is no error.
    pub async fn commit_decisions(
        &self,
        lease: &Lease,
        commit: &Commit,
        now: UnixMs,
    ) -> Result<Vec<Committed>> {
        let mut tx = self.tx("commit_decisions").await?;
        lease.check(&mut tx).await?;

        let mut jobs = locked_job::lock(&mut tx, commit).await?;
        let missing = rows::keep_outputs(&mut tx, commit, &jobs, now).await?;
        let (mut rows, mut answers) = rows::number(commit, &mut jobs, &missing);

        // Of two decisions on one task in this commit, the first is inserted.
        rows.sort_unstable_by_key(|row| (row.job, row.new.task, row.seq));
        let late = rows::insert(&mut tx, &rows, now).await?;
        rows.retain(|row| !late.contains(&row.index));
        for (index, answer) in answers.iter_mut().enumerate() {
            if late.contains(&index) {
                *answer = Committed::AlreadyDecided;
            }
        }

        let mut may_repeat_void = Vec::new();
        for row in &rows {
            if let Some(job) = jobs.get_mut(&row.new.job_id) {
                job.count(row.new);
                if job.may_repeat_void {
                    may_repeat_void.push((row.job, row.new.task));
                }
            }
        }

        // Before new doubts, which the end of an earlier dispute must not settle.
        doubt::apply(&mut tx, &commit.reviews).await?;
        doubt::repeated::find(&mut tx, &may_repeat_void).await?;

        // The ledger has the entries in the order of the commit.
        rows.sort_unstable_by_key(|row| row.index);
        for (index, earlier) in results::record(&mut tx, &rows, &jobs).await? {
            if let Some(Committed::First { contradicts, .. }) = answers.get_mut(index) {
                *contradicts = Some(earlier);
            }
        }

        let queued = rows.iter().map(|row| {
            let kind = match row.new.decided {
                Decided::Cert { .. } => EntryKind::Cert,
                Decided::Fail { .. } => EntryKind::Fail,
            };
            (kind, row.job, row.new.task)
        });
        ledger::queue::add_decisions(&mut tx, &queued.collect::<Vec<_>>()).await?;
        for body in &commit.evidence {
            ledger::queue::add(&mut tx, EntryKind::Evidence, body).await?;
        }
        for body in &commit.bans {
            ledger::queue::add(&mut tx, EntryKind::Ban, body).await?;
        }

        locked_job::write_counts(&mut tx, &jobs, now).await?;
        rows::insert_logs(&mut tx, &rows).await?;
        let disputes = rows.iter().filter_map(|row| {
            let dispute = row.new.dispute.as_deref()?;
            Some((row.job, row.new.task, dispute))
        });
        dispute::insert(&mut tx, &disputes.collect::<Vec<_>>(), now).await?;

        let mut events = Vec::with_capacity(commit.events.len());
        for new in &commit.events {
            if let Some(job) = jobs.get_mut(&new.job_id) {
                events.push((job.num, job.take_seq(), &new.event));
            }
        }
        event::insert(&mut tx, &events, now).await?;

        node::apply(&mut tx, &commit.nodes, now).await?;
        long_task::apply(&mut tx, &commit.long_tasks).await?;
        doubt::refuted::apply(&mut tx, &commit.refutations).await?;
        doubt::caught::add(&mut tx, &commit.caught).await?;
        for (id, view) in &commit.lookups {
            reuse::set_view(&mut tx, *id, view).await?;
        }
        for new in &commit.ends {
            job::close(&mut tx, new.job_id, &new.end, new.reason.as_deref(), new.at).await?;
        }

        self.commit_queued(tx).await?;
        Ok(answers)
    }
}
