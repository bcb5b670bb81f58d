//! Rules for Job and Done entries.

use super::{At, LedgerRule, broken};
use crate::crypto::Signatures;
use crate::ids::{ChainId, JobId, SubmitterKey};
use crate::job::leaf::input_root;
use crate::job::subset;
use crate::job::{Cancel, DEFAULT_DEADLINE_MS, Input, Job, SignedJob};
use crate::ledger::entry::done::{Done, DoneReason};
use crate::ledger::facts::JobFact;

impl<S: Signatures> At<'_, S> {
    pub(super) fn job(mut self, signed: &SignedJob) -> Result<(), LedgerRule> {
        let (id, job) = (signed.id(), signed.job());
        if let Some(earlier) = self.facts.jobs.get(&id) {
            return broken("job_once", format!("job {id} is entry {}", earlier.index));
        }
        if let Some(run) = signed.run() {
            self.run(run)?;
        }
        self.offered(job)?;
        let deadline_ms = match job.deadline_ms.0 {
            0 => self.time_ms.plus(DEFAULT_DEADLINE_MS),
            _ => job.deadline_ms,
        };
        if deadline_ms <= self.time_ms {
            return broken("job_deadline", "the deadline is not later than the block");
        }
        match job.input {
            Input::Chunks => {}
            Input::Range(range) => {
                if input_root(range.leaves()) != job.input_root {
                    return broken("input_root", "it is not the root of the range's leaves");
                }
            }
            Input::Subset { parent } => self.subset(id, job, parent)?,
            Input::Source { source } => self.over_source(job, source)?,
        }
        let fact = JobFact {
            index: self.index,
            job: job.clone(),
            deadline_ms,
            done: None,
            accepted: 0,
            failed: 0,
        };
        self.facts.jobs.insert(id, fact);
        if let Some(run) = signed.run() {
            self.count_run(run);
        }
        Ok(())
    }

    /// Checks that the job's program is on offer, and its selection policy if that is a program.
    pub(super) fn offered(&self, job: &Job) -> Result<(), LedgerRule> {
        let rules = ["job_program", "job_policy"];
        for (rule, (module, manifest)) in rules.into_iter().zip(job.programs()) {
            let count = self.facts.offered.get(&(module, manifest));
            if count.is_none_or(|count| *count == 0) {
                let words = format!(
                    "no earlier program that is not withdrawn has module {module} with manifest {manifest}"
                );
                return broken(rule, words);
            }
        }
        Ok(())
    }

    fn subset(&self, id: JobId, job: &Job, parent_id: JobId) -> Result<(), LedgerRule> {
        let Some(parent) = self.facts.jobs.get(&parent_id) else {
            return broken(
                "subset_parent",
                format!("the parent {parent_id} is not earlier"),
            );
        };
        let tasks = self.facts.subset_lists.get(&id);
        if tasks.is_none() && self.facts.knows_leaves {
            return broken("input_root", "the list of leaves is not there");
        }
        let tasks = tasks.map_or_default(Vec::as_slice);
        subset::check(job, parent_id, &parent.job, tasks)?;
        match parent.job.input {
            // The tasks read the source again.
            Input::Source { source } => self.reader(source, job.submitter_key),
            Input::Chunks | Input::Range(_) | Input::Subset { .. } => Ok(()),
        }
    }

    pub(super) fn done(self, done: &Done) -> Result<(), LedgerRule> {
        let id = done.job_id;
        if self.facts.standing_jobs.contains_key(&done.standing_id()) {
            return self.standing_done(done);
        }
        let chain = self.facts.chain;
        let Some(fact) = self.facts.jobs.get_mut(&id) else {
            return broken("job_known", format!("job {id} is not earlier"));
        };
        if let Some(index) = fact.done {
            return broken("done_once", format!("entry {index} ended the job"));
        }
        if (done.accepted, done.failed) != (fact.accepted, fact.failed) {
            let words = format!(
                "the ledger has {} accepted and {} failed tasks of the job, not {} and {}",
                fact.accepted, fact.failed, done.accepted, done.failed
            );
            return broken("done_counts", words);
        }
        match done.reason {
            DoneReason::Complete => {
                let decided = u64::from(done.accepted) + u64::from(done.failed);
                if decided != u64::from(fact.job.task_count) {
                    let words = format!("{decided} of {} tasks are decided", fact.job.task_count);
                    return broken("done_complete", words);
                }
            }
            DoneReason::Cancelled => cancelled(chain, fact.job.submitter_key, done)?,
            DoneReason::Expired => {
                if self.time_ms < fact.deadline_ms {
                    return broken("done_expired", "the block is earlier than the deadline");
                }
            }
            DoneReason::Stopped => {}
        }
        fact.done = Some(self.index);
        Ok(())
    }

    /// Ends a standing job, so that no run follows. Runs that have begun go on.
    fn standing_done(self, done: &Done) -> Result<(), LedgerRule> {
        let chain = self.facts.chain;
        let Some(fact) = self.facts.standing_jobs.get_mut(&done.standing_id()) else {
            return broken("job_known", "the standing job is not earlier");
        };
        if let Some(index) = fact.done {
            return broken("done_once", format!("entry {index} ended the standing job"));
        }
        if (done.accepted, done.failed) != (0, 0) {
            return broken("done_counts", "a standing job has no tasks of its own");
        }
        match done.reason {
            DoneReason::Cancelled => cancelled(chain, fact.submitter_key, done)?,
            DoneReason::Stopped => {}
            DoneReason::Complete | DoneReason::Expired => {
                let words = "only its submitter or the operator ends a standing job early";
                return broken("done_complete", words);
            }
        }
        fact.done = Some(self.index);
        Ok(())
    }
}

/// Checks that the submitter has signed the cancellation.
fn cancelled(chain: ChainId, key: SubmitterKey, done: &Done) -> Result<(), LedgerRule> {
    let cancel = match Cancel::decode_signed(chain, key, &done.cancel) {
        Ok(cancel) => cancel,
        Err(error) => return broken("done_cancel", error.to_string()),
    };
    if cancel.job_id != done.job_id {
        return broken("done_cancel", format!("it cancels job {}", cancel.job_id));
    }
    Ok(())
}
