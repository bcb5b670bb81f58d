//! Reads the records of a bundle in log order and finds the decision that counts for each task.

use super::verified::{BundleJob, CountedTask, VoidedCert};
use super::{BundleFault, BundleFormat, BundlePlace, ProofBundle};
use crate::crypto::codec::{Canonical as _, DecodeError};
use crate::crypto::{Signatures, Strict};
use crate::guest::exit_codes::SuccessCodes;
use crate::ids::{Digest, JobId, NodeKey, Signature, UnixMs};
use crate::job::leaf::{Leaf, decode_chunk_list, decode_subset_list, input_root};
use crate::job::precedence::{Precedence, Rank};
use crate::job::subset;
use crate::job::verified_job::Decision;
use crate::job::{Input, SignedError, SignedJob};
use crate::ledger::entry::Entry;
use crate::ledger::entry::done::Done;
use crate::ledger::entry::header::Header;
use crate::ledger::entry::policy::PolicyEntry;
use crate::ledger::entry::reuse::{Reuse, ReuseRange};
use crate::ledger::entry::void::Void;
use crate::ledger::facts::Facts;
use crate::ledger::rules::{self, EntryContext};
use crate::vote::cert::Cert;
use std::collections::{BTreeMap, BTreeSet};

/// A Cert or Fail that is not void.
pub(super) struct Decided {
    pub(super) index: u64,
    pub(super) verdict: Decision,
    input_checked: bool,
}

enum Leaves {
    Chunks(Vec<Leaf>),
    Subset(Vec<u32>),
}

/// For an entry whose signatures the reader has verified before.
struct Verified;

impl Signatures for Verified {
    fn verify(&self, _: &[u8; 32], _: &[u8], _: &Signature) -> bool {
        true
    }
}

/// What the records read so far say.
pub(super) struct RecordReader<'a> {
    pub(super) bundle: &'a ProofBundle,
    own_leaves: &'a BTreeMap<JobId, Vec<u8>>,
    pub(super) facts: Facts,
    pub(super) header: Header,
    policies: BTreeMap<u64, PolicyEntry>,
    /// Indexes of the Certs that Voids in the bundle name.
    voided: BTreeSet<u64>,
    /// Earlier jobs whose results the bundle's job takes.
    lenders: BTreeSet<JobId>,
    pub(super) jobs: BTreeMap<JobId, BundleJob>,
    lists: BTreeMap<JobId, Leaves>,
    /// Input of each task of the bundle's job, as the first entry about the task states it.
    pub(super) inputs: BTreeMap<u32, Digest>,
    pub(super) decisions: BTreeMap<(JobId, u32), Decided>,
    /// Where tasks of the bundle's job took their results.
    pub(super) taken: BTreeMap<u32, TakenResult>,
    /// Indexes of the Certs behind these results, without void ones. Empty until all is read.
    pub(super) taken_certs: BTreeMap<u32, u64>,
    pub(super) voids: Vec<VoidedCert>,
    /// Indexes of the Certs whose signatures the reader has verified before.
    pub(super) checked_certs: BTreeSet<u64>,
}

impl<'a> RecordReader<'a> {
    /// Starts before the first record. `facts` hold only the ledger's id, `policies` the known
    /// policies by index, `voided` the indexes that Voids name, and `lenders` the earlier jobs that
    /// Reuse entries name.
    pub(super) const fn new(
        bundle: &'a ProofBundle,
        own_leaves: &'a BTreeMap<JobId, Vec<u8>>,
        facts: Facts,
        header: Header,
        policies: BTreeMap<u64, PolicyEntry>,
        voided: BTreeSet<u64>,
        lenders: BTreeSet<JobId>,
    ) -> Self {
        Self {
            bundle,
            own_leaves,
            facts,
            header,
            policies,
            voided,
            lenders,
            jobs: BTreeMap::new(),
            lists: BTreeMap::new(),
            inputs: BTreeMap::new(),
            decisions: BTreeMap::new(),
            taken: BTreeMap::new(),
            taken_certs: BTreeMap::new(),
            voids: Vec::new(),
            checked_certs: BTreeSet::new(),
        }
    }

    /// Checks the next record and adds what it says.
    pub(super) fn record(
        &mut self,
        index: u64,
        entry: &Entry,
        bytes: &[u8],
    ) -> Result<(), BundleFault> {
        match entry {
            Entry::Job(signed) => self.job(index, entry, signed),
            Entry::Cert(cert) => {
                let verdict = Decision::Accepted(cert.as_ref().clone());
                if self.voided.contains(&index) {
                    self.facts.earlier.insert(index, bytes.to_vec());
                }
                self.decision(index, entry, cert.job_id, cert.input_sha256, verdict)
            }
            Entry::Fail(fail) => {
                let verdict = Decision::Failed(fail.as_ref().clone());
                self.decision(index, entry, fail.job_id, fail.input_sha256, verdict)
            }
            Entry::Void(void) => self.void(index, entry, void),
            Entry::Done(done) => self.done(index, entry, done),
            Entry::Reuse(reuse) if self.bundle.format == BundleFormat::V2 => {
                self.reuse(index, entry, reuse)
            }
            Entry::Policy(_) => Ok(()),
            _ => BundlePlace::Record(index).broken(
                "bundle_record",
                format!("a bundle has no record of the kind {}", entry.kind()),
            ),
        }
    }

    /// Checks the entry against the records before it.
    pub(super) fn check(
        &mut self,
        index: u64,
        entry: &Entry,
        time_ms: UnixMs,
    ) -> Result<(), BundleFault> {
        let context = EntryContext {
            index,
            time_ms,
            leader_key: self.header.leader_key,
            referee_key: self.referee_key(index),
        };
        let checked = if self.checked_certs.contains(&index) {
            rules::check_entry(&mut self.facts, entry, context, &Verified)
        } else {
            rules::check_entry(&mut self.facts, entry, context, &Strict)
        };
        BundlePlace::Record(index).of(checked)
    }

    /// Referee key of the newest known Policy before `index`.
    fn referee_key(&self, index: u64) -> Option<NodeKey> {
        let newest = self.policies.range(..index).next_back();
        newest.and_then(|(_, policy)| policy.referee_key)
    }

    fn job(&mut self, index: u64, entry: &Entry, signed: &SignedJob) -> Result<(), BundleFault> {
        let (id, job) = (signed.id(), signed.job());
        let parent = self.bundle.job_id;
        let is_subset = job.input == (Input::Subset { parent });
        if id != parent && !is_subset && !self.lenders.contains(&id) {
            let words = format!("job {id} has no results for the job of the bundle");
            return BundlePlace::Record(index).broken("bundle_record", words);
        }
        self.leaf_list(signed)?;
        if let Some(Leaves::Subset(tasks)) = self.lists.get(&id) {
            self.facts.subset_lists.insert(id, tasks.clone());
        }
        // The rules for programs, sources, standing jobs and times need the whole log. Here the
        // quorum's word counts: the program and the selection policy are taken as published, the
        // source as readable, and a run as within its bounds.
        for program in job.programs() {
            self.facts.offered.insert(program, 1);
        }
        if let Input::Source { source } = job.input {
            self.facts.trust_source(source, job);
        }
        if let Some(run) = signed.run() {
            self.facts.trust_standing(run);
        }
        self.check(index, entry, UnixMs(0))?;
        let signed = signed.clone();
        let done = None;
        let known = BundleJob {
            index,
            signed,
            done,
        };
        self.jobs.insert(id, known);
        Ok(())
    }

    /// Reads and checks a job's leaf list. A subset job must have one.
    fn leaf_list(&mut self, signed: &SignedJob) -> Result<(), BundleFault> {
        let (id, job) = (signed.id(), signed.job());
        let place = BundlePlace::Leaves(id);
        let bytes = self.bundle.leaves.get(&id);
        let bytes = bytes.or_else(|| self.own_leaves.get(&id));
        let list = match (job.input, bytes) {
            (Input::Range(_), Some(_)) => {
                return place.broken("leaves", "the leaves of a range are computed");
            }
            (Input::Subset { .. }, None) => {
                return place.broken("leaves", "the list of a subset job must be in the bundle");
            }
            (Input::Chunks | Input::Range(_) | Input::Source { .. }, None) => return Ok(()),
            (Input::Chunks | Input::Source { .. }, Some(bytes)) => {
                Leaves::Chunks(place.of(decode_chunk_list(bytes).map_err(signed_error))?)
            }
            (Input::Subset { .. }, Some(bytes)) => {
                Leaves::Subset(place.of(decode_subset_list(bytes).map_err(signed_error))?)
            }
        };
        let (count, root) = match &list {
            Leaves::Chunks(leaves) => (leaves.len(), input_root(leaves.iter().copied())),
            Leaves::Subset(tasks) => (tasks.len(), input_root(subset::leaves(tasks))),
        };
        if count != job.task_count as usize || root != job.input_root {
            return place.broken("input_root", "it is not the list that the job signs");
        }
        self.lists.insert(id, list);
        Ok(())
    }

    /// Maps a task of job `id` to the task of the bundle's job.
    fn task_of(&self, id: JobId, task: u32) -> Option<u32> {
        match self.lists.get(&id) {
            Some(Leaves::Subset(tasks)) => tasks.get(usize::try_from(task).ok()?).copied(),
            Some(Leaves::Chunks(_)) | None => Some(task),
        }
    }

    /// Adds the leaf of a task of the bundle's job to what the rules know, if there is a list.
    pub(super) fn learn_leaf(&mut self, task: u32) {
        let own = self.bundle.job_id;
        if let Some(Leaves::Chunks(leaves)) = self.lists.get(&own)
            && let Some(leaf) = leaves.get(task as usize)
        {
            self.facts.leaves.insert((own, task), *leaf);
        }
    }

    fn decision(
        &mut self,
        index: u64,
        entry: &Entry,
        id: JobId,
        input: Digest,
        verdict: Decision,
    ) -> Result<(), BundleFault> {
        let task = verdict.task();
        if self.lenders.contains(&id) {
            self.check(index, entry, self.header.time_ms)?;
            let decision = Decided {
                index,
                verdict,
                input_checked: false,
            };
            self.decisions.insert((id, task), decision);
            return Ok(());
        }
        let of_job = self.task_of(id, task);
        if let (Some(Leaves::Subset(_)), Some(task_of)) = (self.lists.get(&id), of_job) {
            let leaf = Leaf::Subset { task: task_of };
            self.facts.leaves.insert((id, task), leaf);
        }
        if let Some(of_job) = of_job {
            self.learn_leaf(of_job);
        }
        self.check(index, entry, self.header.time_ms)?;
        let input_checked = self.facts.input_sha256(id, task).is_some();
        let of_job = of_job.unwrap_or(task);
        if *self.inputs.entry(of_job).or_insert(input) != input {
            let words = format!("entries about task {of_job} of the job name two inputs");
            return BundlePlace::Record(index).broken("input", words);
        }
        let decision = Decided {
            index,
            verdict,
            input_checked,
        };
        self.decisions.insert((id, task), decision);
        Ok(())
    }

    fn void(&mut self, index: u64, entry: &Entry, void: &Void) -> Result<(), BundleFault> {
        self.check(index, entry, self.header.time_ms)?;
        let cert = self.facts.earlier.get(&void.cert_index);
        if let Some((_, cert)) = cert.and_then(|bytes| Cert::decode(bytes).ok()) {
            let (job_id, task) = (cert.job_id, cert.task);
            self.decisions.remove(&(job_id, task));
            self.voids.push(VoidedCert {
                void_index: index,
                cert_index: void.cert_index,
                job_id,
                task,
                input_sha256: cert.input_sha256,
                outcome: cert.outcome,
            });
        }
        Ok(())
    }

    fn done(&mut self, index: u64, entry: &Entry, done: &Done) -> Result<(), BundleFault> {
        // A partial bundle may lack entries that the Done has counted.
        if self.bundle.partial
            && let Some(fact) = self.facts.jobs.get_mut(&done.job_id)
        {
            fact.accepted = fact.accepted.max(done.accepted);
            fact.failed = fact.failed.max(done.failed);
        }
        self.check(index, entry, self.header.time_ms)?;
        if let Some(job) = self.jobs.get_mut(&done.job_id) {
            job.done = Some((index, done.clone()));
        }
        Ok(())
    }

    /// Finds what counts for each task of the job.
    pub(super) fn counted(&mut self) -> Result<BTreeMap<u32, CountedTask>, BundleFault> {
        let place = BundlePlace::Whole;
        let Some(job) = self.jobs.get(&self.bundle.job_id) else {
            return place.broken("bundle_job", "the job's own entry is not in the bundle");
        };
        let task_count = job.signed.job().task_count as usize;
        if let Some(id) = self
            .bundle
            .leaves
            .keys()
            .find(|id| !self.jobs.contains_key(id))
        {
            return BundlePlace::Leaves(*id).broken("leaves", "the job is not in the bundle");
        }
        let mut decisions = std::mem::take(&mut self.decisions);
        let mut tasks = self.taken_tasks(&decisions);
        self.taken_certs = tasks.iter().map(|(task, one)| (*task, one.index)).collect();
        decisions.retain(|(job_id, _), _| !self.lenders.contains(job_id));
        for ((job_id, task), decision) in decisions {
            let Some(task) = self.task_of(job_id, task) else {
                continue;
            };
            let counted = CountedTask {
                job_id,
                index: decision.index,
                reuse: None,
                verdict: decision.verdict,
                input_checked: decision.input_checked,
            };
            let old = tasks.get(&task).map(precedence);
            if old.is_none_or(|old| precedence(&counted).replaces(old)) {
                tasks.insert(task, counted);
            }
        }
        if (tasks.len() < task_count) != self.bundle.partial {
            let words = format!(
                "{} of {task_count} tasks have an outcome, and the word partial {}",
                tasks.len(),
                if self.bundle.partial {
                    "stands"
                } else {
                    "does not stand"
                },
            );
            return place.broken("bundle_partial", words);
        }
        Ok(tasks)
    }
}

/// A bundle has no notes of the program, so only status 0 is an answer.
fn precedence(task: &CountedTask) -> Precedence {
    let accepted = match &task.verdict {
        Decision::Accepted(cert) => Some(&cert.outcome),
        Decision::Failed(_) => None,
    };
    Rank::of_decision(accepted, &SuccessCodes::default()).at(task.reuse.unwrap_or(task.index))
}

fn signed_error(error: DecodeError) -> SignedError {
    error.into()
}

/// Where the result of a task comes from.
pub(super) struct TakenResult {
    /// Index of the Reuse entry.
    reuse: u64,
    /// The earlier job and its task.
    of: (JobId, u32),
}

/// The jobs whose results a job takes.
pub(super) fn lenders(entries: &[(u64, Entry)], job: JobId) -> BTreeSet<JobId> {
    let lenders = entries.iter().filter_map(|(_, entry)| match entry {
        Entry::Reuse(reuse) if reuse.job_id == job => Some(reuse.of_job),
        _ => None,
    });
    lenders.collect()
}

impl RecordReader<'_> {
    pub(super) fn reuse(
        &mut self,
        index: u64,
        entry: &Entry,
        reuse: &Reuse,
    ) -> Result<(), BundleFault> {
        let place = BundlePlace::Record(index);
        let own = self.bundle.job_id;
        if reuse.job_id != own {
            let words = format!("it is about job {}", reuse.job_id);
            return place.broken("bundle_record", words);
        }
        self.check(index, entry, self.header.time_ms)?;
        for (task, of_task) in reuse.ranges.iter().flat_map(ReuseRange::pairs) {
            let of = (reuse.of_job, of_task);
            // A bundle of some tasks lacks the Certs of the others.
            let Some(Decision::Accepted(cert)) = self.decisions.get(&of).map(|one| &one.verdict)
            else {
                continue;
            };
            let input = cert.input_sha256;
            self.learn_leaf(task);
            let known = self.facts.input_sha256(own, task).unwrap_or(input);
            if known != input || *self.inputs.entry(task).or_insert(input) != input {
                let words = format!("task {task} took a result for another input");
                return place.broken("input", words);
            }
            self.taken.insert(task, TakenResult { reuse: index, of });
        }
        Ok(())
    }

    /// Tasks whose result is that of an earlier job.
    pub(super) fn taken_tasks(
        &self,
        decisions: &BTreeMap<(JobId, u32), Decided>,
    ) -> BTreeMap<u32, CountedTask> {
        let own = self.bundle.job_id;
        let counted = self.taken.iter().filter_map(|(task, taken)| {
            // The Cert is missing if it is void. A newer one is not the one that was taken.
            let reused = decisions.get(&taken.of);
            let reused = reused.filter(|reused| reused.index < taken.reuse)?;
            let counted = CountedTask {
                job_id: taken.of.0,
                index: reused.index,
                reuse: Some(taken.reuse),
                verdict: reused.verdict.clone(),
                input_checked: self.facts.input_sha256(own, *task).is_some(),
            };
            Some((*task, counted))
        });
        counted.collect()
    }
}
