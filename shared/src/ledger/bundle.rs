//! Proof bundle (LEDGER.md section 3): proves offline which outcomes of a job count. The reader
//! needs only a pinned policy.
//!
//! Verifies a bundle under a pinned policy: first the policies, then the newest checkpoint and its
//! header, then the records in log order.

mod fault;
mod parse;
mod policies;
mod reading;
mod used;
mod verified;

use super::entry::{Entry, MAX_ENTRY_BYTES};
use super::facts::{self, Facts};
use super::log::note::Note;
use super::log::policy_text::{CertifiedCheckpoint, QuorumPolicy};
use super::log::text::to_base64;
use crate::ids::{ChainId, Digest, JobId};
use crate::job::leaf::Leaf;
use crate::job::{Job, MAX_TASKS, ReuseMode};
pub use fault::{BundleFault, BundlePlace};
pub use parse::BundleTextError;
use policies::{Policies, check_inclusion};
use reading::{RecordReader, lenders};
use std::collections::BTreeMap;
use std::fmt;
pub use used::{UNKNOWN_ENTRY_RULE, UsedEntries, VOID_CERT_RULE};
pub use verified::{BundleJob, CountedTask, VerifiedBundle, VoidedCert};

/// Largest bundle accepted, bytes. A job of 1,048,576 tasks with short certificates fits.
pub const MAX_BUNDLE_BYTES: usize = 2_000_000_000;
/// Maximum number of policies after the pinned one.
pub const MAX_CHANGES: usize = 1000;
/// Maximum number of records: four per task, for a job and its subset jobs.
pub const MAX_RECORDS: usize = 4 * MAX_TASKS as usize;
/// Longest audit path, hashes: that of a tree of 2^63 - 1 leaves.
const MAX_PATH: usize = 63;
/// Longest leaf list, bytes.
const MAX_LEAVES_BYTES: usize = MAX_TASKS as usize * Leaf::CHUNK_LEN;
/// Longest line that holds an entry, base64 characters.
const MAX_ENTRY_LINE: usize = MAX_ENTRY_BYTES.div_ceil(3) * 4;

/// An entry with the proof that it is in the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    pub index: u64,
    pub entry: Vec<u8>,
    /// Audit path, from the leaf's sibling upwards.
    pub path: Vec<Digest>,
}

/// A record and the certified checkpoint that its audit path leads to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certification {
    pub record: Record,
    pub checkpoint: Note,
}

/// Version of a bundle's text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BundleFormat {
    V1,
    /// For a job that shares results: it may also have Reuse entries, and entries of the jobs that
    /// they name.
    V2,
}

impl BundleFormat {
    pub fn of_job(job: &Job) -> Self {
        if job.reuse == ReuseMode::Never {
            Self::V1
        } else {
            Self::V2
        }
    }

    const fn first_line(self) -> &'static str {
        match self {
            Self::V1 => "manyhands/bundle@v1",
            Self::V2 => "manyhands/bundle@v2",
        }
    }
}

/// Proof of the outcomes that count for a job. `Display` writes the text of the bundle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProofBundle {
    format: BundleFormat,
    job_id: JobId,
    partial: bool,
    changes: Vec<Certification>,
    head: Certification,
    leaves: BTreeMap<JobId, Vec<u8>>,
    records: Vec<Record>,
}

/// Input of [`ProofBundle::new`], in any order.
#[derive(Debug, Clone)]
pub struct BundleParts {
    pub format: BundleFormat,
    /// The job, or for a subset job its parent.
    pub job_id: JobId,
    /// Whether a task of the job has no counted outcome among the records.
    pub partial: bool,
    /// Policies after the pinned one up to the one in force at the head, each with the checkpoint
    /// of its block.
    pub changes: Vec<Certification>,
    /// The newest header, with the checkpoint of its block.
    pub head: Certification,
    /// Leaf lists by job: those of all subset jobs, and the job's own if the reader may see it.
    pub leaves: BTreeMap<JobId, Vec<u8>>,
    /// Entries of the job and its subset jobs, and the Jobs, Certs and Voids of earlier jobs whose
    /// results it took. Also the Policy in force wherever a check needs one
    /// that `changes` does not have: at the head, for Certs settled by a referee, and for Voids.
    pub records: Vec<Record>,
}

impl ProofBundle {
    /// Builds a bundle and checks its form. [`verify`](Self::verify) checks what it proves.
    pub fn new(parts: BundleParts) -> Result<Self, BundleTextError> {
        let BundleParts {
            format,
            job_id,
            partial,
            mut changes,
            head,
            leaves,
            mut records,
        } = parts;
        changes.sort_by_key(|change| change.record.index);
        records.sort_by_key(|record| record.index);
        let bundle = Self {
            format,
            job_id,
            partial,
            changes,
            head,
            leaves,
            records,
        };
        Self::parse(bundle.to_string().as_bytes())
    }

    /// The job, or for a subset job its parent.
    pub const fn job_id(&self) -> JobId {
        self.job_id
    }

    /// The newest checkpoint, not yet verified.
    pub const fn checkpoint(&self) -> &Note {
        &self.head.checkpoint
    }

    /// Text of the newest checkpoint, not yet verified.
    pub fn checkpoint_text(&self) -> &str {
        self.head.checkpoint.text()
    }

    /// Checks everything that the bundle says under the policy `pinned`. `leaves` are leaf lists
    /// that the reader has itself, by job; with them the inputs of tasks are checked too.
    pub fn verify(
        &self,
        pinned: &QuorumPolicy,
        leaves: &BTreeMap<JobId, Vec<u8>>,
    ) -> Result<VerifiedBundle, BundleFault> {
        self.verify_after(pinned, leaves, &UsedEntries::default())
    }

    /// Like [`verify`](Self::verify), for a reader that has verified the volunteers' signatures in
    /// the entries `checked`. They are not verified again in records with the same bytes.
    pub fn verify_after(
        &self,
        pinned: &QuorumPolicy,
        leaves: &BTreeMap<JobId, Vec<u8>>,
        checked: &UsedEntries,
    ) -> Result<VerifiedBundle, BundleFault> {
        let chain = ChainId::of_origin(pinned.origin());
        let mut policies = Policies::new(chain, pinned);
        for change in &self.changes {
            policies.change(change)?;
        }
        let (checkpoint, header) = policies.head(&self.head)?;
        let entries = self.included(chain, &checkpoint)?;
        for (index, entry) in &entries {
            if let Entry::Policy(policy) = entry {
                policies.known.insert(*index, policy.as_ref().clone());
            }
        }
        let policy = policies.in_force(&header)?;
        let voided = facts::indexes(entries.iter().map(|(_, entry)| entry));
        let lenders = lenders(&entries, self.job_id);
        let mut facts = Facts::new(chain, false);
        facts.is_partial = true;
        let known = policies.known;
        let mut reading = RecordReader::new(self, leaves, facts, header, known, voided, lenders);
        reading.checked_certs = checked.checked_certs(&self.records, &entries);
        for ((index, entry), record) in entries.iter().zip(&self.records) {
            reading.record(*index, entry, &record.entry)?;
        }
        let tasks = reading.counted()?;
        Ok(VerifiedBundle {
            checkpoint,
            header,
            policy,
            job_id: self.job_id,
            jobs: reading.jobs,
            tasks,
            taken: reading.taken_certs,
            voids: reading.voids,
            partial: self.partial,
        })
    }

    /// Decodes the records and checks that each is in the tree of the checkpoint.
    fn included(
        &self,
        chain: ChainId,
        checkpoint: &CertifiedCheckpoint,
    ) -> Result<Vec<(u64, Entry)>, BundleFault> {
        let entries = self.records.iter().map(|record| {
            let place = BundlePlace::Record(record.index);
            check_inclusion(place, record, checkpoint)?;
            let entry = place.of(Entry::decode(chain, &record.entry))?;
            Ok((record.index, entry))
        });
        entries.collect()
    }
}

impl fmt::Display for ProofBundle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\njob {}", self.format.first_line(), self.job_id)?;
        if self.partial {
            writeln!(f, "partial")?;
        }
        for change in &self.changes {
            write_record(f, "policy", &change.record)?;
            write!(f, "\n{}", change.checkpoint)?;
        }
        write_record(f, "header", &self.head.record)?;
        write!(f, "\n{}", self.head.checkpoint)?;
        for (job_id, list) in &self.leaves {
            write!(f, "\nleaves {job_id}\n{}\n", to_base64(list))?;
        }
        self.records.iter().try_for_each(|record| record.fmt(f))
    }
}

/// Writes the record as it appears in a bundle. To save memory, a writer can print a bundle without
/// records and then append one record after the other.
impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_record(f, "record", self)
    }
}

fn write_record(f: &mut fmt::Formatter<'_>, word: &str, record: &Record) -> fmt::Result {
    let entry = to_base64(&record.entry);
    write!(f, "\n{word} {}\n{entry}\n", record.index)?;
    let mut path = record.path.iter();
    path.try_for_each(|hash| writeln!(f, "{}", to_base64(&hash.0)))
}

#[cfg(test)]
mod tests;
