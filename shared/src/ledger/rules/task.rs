//! Rules for Cert, Fail and Void entries that depend on other entries.

use super::{At, LedgerRule, broken};
use crate::crypto::Signatures;
use crate::crypto::codec::Canonical as _;
use crate::ids::{Digest, JobId, NodeKey};
use crate::job::Job;
use crate::ledger::entry::Entry;
use crate::ledger::entry::ban::Ban;
use crate::ledger::entry::void::Void;
use crate::ledger::facts::TaskFact;
use crate::vote::cert::Cert;
use crate::vote::counted::{BrokenRule, Dissent};
use crate::vote::fail::Fail;
use crate::vote::outcome::Status;
use crate::vote::{REFEREE_SEAT, Vote};

impl<S: Signatures> At<'_, S> {
    pub(super) fn cert(self, cert: &Cert) -> Result<(), LedgerRule> {
        let job = self.undecided_job(cert.job_id, cert.task)?;
        let input = self.input(cert.job_id, cert.task, cert.input_sha256)?;
        cert.check_with_referee(
            self.facts.chain,
            cert.job_id,
            job,
            input,
            self.referee_key,
            self.signatures,
        )?;
        self.not_banned(cert.votes().map(|(vote, _)| vote.node_key))?;
        let accepted = cert.outcome.status == Status::Ok;
        self.decide(cert.job_id, cert.task, accepted);
        Ok(())
    }

    pub(super) fn fail(self, fail: &Fail) -> Result<(), LedgerRule> {
        let job = self.undecided_job(fail.job_id, fail.task)?;
        let input = self.input(fail.job_id, fail.task, fail.input_sha256)?;
        fail.check_with(self.facts.chain, fail.job_id, job, input, self.signatures)?;
        self.not_banned(fail.votes.iter().map(|one| one.vote.node_key))?;
        self.decide(fail.job_id, fail.task, false);
        Ok(())
    }

    /// Returns the job if the task may still be decided.
    pub(super) fn undecided_job(&self, id: JobId, task: u32) -> Result<&Job, LedgerRule> {
        let Some(fact) = self.facts.jobs.get(&id) else {
            return broken("job_known", format!("job {id} is not earlier"));
        };
        match self.facts.decision(id, task) {
            Some(decided) if !self.facts.is_void(&decided) => {
                let words = format!("entry {} decided task {task} of the job", decided.index);
                broken("task_once", words)
            }
            None if fact.done.is_some() => broken("after_done", "the job has ended"),
            Some(_) | None => Ok(&fact.job),
        }
    }

    /// Hash of the task's input. If the leaf lists are not known, it is what the entry says.
    fn input(&self, id: JobId, task: u32, says: Digest) -> Result<Digest, LedgerRule> {
        match self.facts.input_sha256(id, task) {
            Some(input) => Ok(input),
            None if self.facts.knows_leaves => {
                let job = self.facts.jobs.get(&id);
                let task_count = job.map_or(0, |fact| fact.job.task_count);
                if task >= task_count {
                    return Err(BrokenRule::Task { task, task_count }.into());
                }
                broken("input", format!("the leaf of task {task} is not there"))
            }
            None => Ok(says),
        }
    }

    fn not_banned(&self, keys: impl Iterator<Item = NodeKey>) -> Result<(), LedgerRule> {
        let time = self.time_ms;
        let mut banned = keys.filter(|key| {
            let ban: Option<&Ban> = self.facts.bans.get(key);
            ban.is_some_and(|ban| !ban.allows_at(time))
        });
        match banned.next() {
            Some(key) => broken("banned", format!("node {key} is banned")),
            None => Ok(()),
        }
    }

    fn decide(self, id: JobId, task: u32, accepted: bool) {
        let fact = TaskFact {
            index: self.index,
            accepted,
            void: false,
            of: None,
        };
        self.facts.decide((id, task), fact);
    }

    pub(super) fn void(self, void: &Void) -> Result<(), LedgerRule> {
        let cert = self.cert_at(void.cert_index)?;
        let at = (cert.job_id, cert.task);
        let counts = self
            .facts
            .tasks
            .get(&at)
            .filter(|fact| fact.index == void.cert_index);
        if counts.is_none_or(|fact| fact.void) {
            let words = format!("the Cert at {} does not count any more", void.cert_index);
            return broken("void_cert", words);
        }
        let Some(referee) = void.referee else {
            return broken("void_referee", "exactly one vote of the referee is needed");
        };
        let Some(node_key) = self.referee_key else {
            return broken("void_referee", "the ledger's policy names no referee");
        };
        if referee.outcome == cert.outcome {
            return broken("void_referee", "the referee's outcome is the Cert's");
        }
        let vote = Vote {
            job_id: cert.job_id,
            task: cert.task,
            attempt: cert.attempt,
            seat: REFEREE_SEAT,
            nonce: referee.nonce,
            input_sha256: cert.input_sha256,
            module_sha256: cert.module_sha256,
            outcome: referee.outcome,
            node_key,
        };
        let message = vote.encode_for_referee(self.facts.chain);
        if !self
            .signatures
            .verify(&node_key.0, &message, &referee.signature)
        {
            return broken("void_referee", "the referee's signature does not verify");
        }
        self.void_votes(&cert, &void.votes)?;
        self.void_decision(at);
        Ok(())
    }

    /// The Cert at an earlier index, in this block or before it.
    fn cert_at(&self, index: u64) -> Result<Cert, LedgerRule> {
        let not_there = || broken("void_cert", format!("entry {index} is no earlier Cert"));
        if index >= self.index {
            return not_there();
        }
        if let Some(place) = index.checked_sub(self.first_index) {
            let entry = usize::try_from(place)
                .ok()
                .and_then(|place| self.before.get(place));
            return match entry {
                Some(Entry::Cert(cert)) => Ok(cert.as_ref().clone()),
                _ => not_there(),
            };
        }
        let bytes = self.facts.earlier.get(&index);
        match bytes.and_then(|bytes| Cert::decode(bytes).ok()) {
            Some((_, cert)) => Ok(cert),
            None => not_there(),
        }
    }

    fn void_votes(&self, cert: &Cert, votes: &[Dissent]) -> Result<(), LedgerRule> {
        for one in votes {
            let message = cert.vote(&one.vote, one.outcome).encode(self.facts.chain);
            let key = one.vote.node_key;
            if !self
                .signatures
                .verify(&key.0, &message, &one.vote.signature)
            {
                return Err(BrokenRule::Signature(key).into());
            }
        }
        Ok(())
    }

    fn void_decision(self, at: (JobId, u32)) {
        let Some(mut task) = self.facts.tasks.get(&at) else {
            return;
        };
        task.void = true;
        self.facts.tasks.insert(at, task);
        if let Some(job) = self.facts.jobs.get_mut(&at.0) {
            let count = if task.accepted {
                &mut job.accepted
            } else {
                &mut job.failed
            };
            *count = count.saturating_sub(1);
        }
    }
}
