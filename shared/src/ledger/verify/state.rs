//! Saved state of a verifier: what the rules must know of the verified blocks, and the certificate
//! of these blocks. The state is trusted, so load only one that this reader has saved.

use super::{Ended, LedgerVerifier};
use crate::crypto::codec::{Canonical, DecodeError};
use crate::crypto::merkle::{FrontierError, TreeHasher};
use crate::ids::{ChainId, Digest, JobId, SourceId, StandingJobId, SubmitterKey, UnixMs};
use crate::job::Job;
use crate::ledger::cut::Tip;
use crate::ledger::entry::ban::Ban;
use crate::ledger::entry::policy::PolicyEntry;
use crate::ledger::facts::{
    Facts, Head, JobFact, JobTasks, PolicyInForce, ProgramFact, ReusedRange, SourceFact,
    StandingJobFact, VersionFact,
};
use crate::ledger::log::note::{Note, NoteError};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Format version, the first byte of a state.
const FORMAT: u8 = 5;
/// The same without the facts of private sums, which follow [`SavedReuse`].
const FORMAT_WITHOUT_SUMS: u8 = 4;
/// The same without [`SavedReuse`].
const FORMAT_WITHOUT_REUSE: u8 = 3;
/// [`SavedState`] alone.
const FORMAT_WITHOUT_SOURCES: u8 = 2;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StateError {
    #[error("it is not a state that this version keeps")]
    Format,
    #[error(transparent)]
    Decode(#[from] DecodeError),
    #[error(transparent)]
    Certificate(#[from] NoteError),
    #[error(transparent)]
    Tree(#[from] FrontierError),
    #[error("its certificate is not that of its blocks: {0}")]
    Other(String),
}

#[derive(Serialize, Deserialize)]
struct SavedState<'a> {
    chain: ChainId,
    policy: Vec<u8>,
    certifier: Vec<u8>,
    height: u64,
    header_hash: Digest,
    time_ms: UnixMs,
    size: u64,
    roots: Vec<Digest>,
    jobs: Vec<SavedJob<'a>>,
    programs: Vec<SavedProgram>,
    bans: Vec<Vec<u8>>,
    /// Empty if the newest block had no certificate yet.
    certificate: String,
}

#[derive(Serialize, Deserialize)]
struct SavedJob<'a> {
    id: JobId,
    job: Vec<u8>,
    index: u64,
    deadline_ms: UnixMs,
    done: Option<u64>,
    ended_ms: Option<UnixMs>,
    accepted: u32,
    failed: u32,
    tasks: Cow<'a, JobTasks>,
}

#[derive(Serialize, Deserialize)]
struct SavedProgram {
    name: String,
    version: String,
    index: u64,
    publisher_key: SubmitterKey,
    module_sha256: Digest,
    manifest_sha256: Digest,
    withdrawn: bool,
}

/// What follows [`SavedState`].
#[derive(Serialize, Deserialize)]
struct SavedSources {
    sources: BTreeMap<String, SourceFact>,
    versions: BTreeMap<SourceId, VersionFact>,
    grants: BTreeMap<(String, SubmitterKey), Option<UnixMs>>,
}

/// What follows [`SavedSources`].
#[derive(Serialize, Deserialize)]
struct SavedReuse {
    reused: BTreeMap<(JobId, u32), ReusedRange>,
    /// Tasks that were decided again by a Reuse entry, with the tasks whose results they took.
    taken: BTreeMap<(JobId, u32), (JobId, u32)>,
    standing_jobs: BTreeMap<StandingJobId, StandingJobFact>,
}

impl LedgerVerifier {
    /// The state to save; `None` unless the newest block has its certificate.
    pub fn state(&self) -> Option<Vec<u8>> {
        let is_newest = self.certified_size() == Some(self.size()) && self.pending.is_empty();
        let certificate = self.certificate.as_ref().filter(|_| is_newest)?;
        self.encode_state(certificate.to_string())
    }

    /// The state to save when verification is interrupted, as of the last complete block. Its
    /// blocks keep every rule, but only a later certificate shows that they belong to this ledger.
    /// `None` if the next thing needed is the certificate of a new Policy.
    pub fn unfinished(&self) -> Option<Vec<u8>> {
        if self.awaits_certificate {
            return None;
        }
        self.encode_state(String::new())
    }

    fn encode_state(&self, certificate: String) -> Option<Vec<u8>> {
        let (facts, chain) = (&self.facts, self.facts.chain);
        let head = facts.tip.head?;
        let (policy, certifier) = (facts.policy.as_ref()?, self.certifier.as_ref()?);
        let saved = SavedState {
            chain,
            policy: policy.entry.encode(chain),
            certifier: certifier.entry.encode(chain),
            height: head.height,
            header_hash: head.header_hash,
            time_ms: head.time_ms,
            size: head.size,
            roots: facts.tip.tree.roots().to_vec(),
            jobs: jobs_of(facts, &self.ended),
            programs: facts.programs.iter().map(saved_program).collect(),
            bans: facts.bans.values().map(|ban| ban.encode(chain)).collect(),
            certificate,
        };
        let sources = SavedSources {
            sources: facts.sources.clone(),
            versions: facts.versions.clone(),
            grants: facts.grants.clone(),
        };
        let reuse = SavedReuse {
            reused: facts.reused.clone(),
            taken: facts.tasks.taken.clone(),
            standing_jobs: facts.standing_jobs.clone(),
        };
        // The parts follow each other, as postcard writes a tuple.
        let parts = (saved, sources, reuse, &facts.sums);
        let mut bytes = vec![FORMAT];
        postcard::to_extend(&parts, &mut bytes).ok()?;
        Some(bytes)
    }

    fn certified_size(&self) -> Option<u64> {
        let note = self.certificate.as_ref()?;
        let checkpoint: crate::ledger::log::checkpoint::Checkpoint = note.text().parse().ok()?;
        Some(checkpoint.size)
    }

    /// Restores a verifier. If the state is damaged, start again with block 0.
    pub fn restore(state: &[u8]) -> Result<Self, StateError> {
        let (format, body) = state.split_first().ok_or(StateError::Format)?;
        if !(FORMAT_WITHOUT_SOURCES..=FORMAT).contains(format) {
            return Err(StateError::Format);
        }
        let (saved, mut rest): (SavedState<'_>, _) = next_part(body)?;
        let chain = saved.chain;
        let mut facts = Facts::new(chain, false);
        if *format >= FORMAT_WITHOUT_REUSE {
            let (saved, end): (SavedSources, _) = next_part(rest)?;
            facts.sources = saved.sources;
            facts.versions = saved.versions;
            facts.grants = saved.grants;
            rest = end;
        }
        if *format >= FORMAT_WITHOUT_SUMS {
            let (saved, end): (SavedReuse, _) = next_part(rest)?;
            facts.reused = saved.reused;
            facts.standing_jobs = saved.standing_jobs;
            facts.tasks.taken = saved.taken;
            rest = end;
        }
        if *format >= FORMAT {
            (facts.sums, rest) = next_part(rest)?;
        }
        if !rest.is_empty() {
            return Err(StateError::Format);
        }
        facts.tip = Tip {
            head: Some(Head {
                height: saved.height,
                size: saved.size,
                header_hash: saved.header_hash,
                time_ms: saved.time_ms,
            }),
            tree: TreeHasher::restore(saved.size, saved.roots)?,
        };
        facts.policy = Some(policy(chain, &saved.policy)?);
        let mut ended = Ended::new();
        for job in saved.jobs {
            ended.extend(job.ended_ms.map(|at| (job.id, at)));
            restore_job(&mut facts, job)?;
        }
        if facts
            .tasks
            .taken
            .keys()
            .any(|at| facts.tasks.get(at).is_none())
        {
            return Err(StateError::Format);
        }
        for program in saved.programs {
            restore_program(&mut facts, program);
        }
        for ban in saved.bans {
            let (_, ban) = Ban::decode(&ban)?;
            facts.bans.insert(ban.node_key, ban);
        }
        let mut verifier = Self {
            facts,
            pending: Vec::new(),
            certifier: Some(policy(chain, &saved.certifier)?),
            awaits_certificate: false,
            certificate: None,
            ended,
        };
        if !saved.certificate.is_empty() {
            let note = Note::parse(saved.certificate.as_bytes())?;
            let certified = verifier.certify(&note);
            certified.map_err(|fault| StateError::Other(fault.to_string()))?;
        }
        Ok(verifier)
    }
}

/// Reads the next part of a state. Returns it with the bytes behind it.
fn next_part<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<(T, &'a [u8]), StateError> {
    postcard::take_from_bytes(bytes).map_err(|_| StateError::Format)
}

fn policy(chain: ChainId, bytes: &[u8]) -> Result<PolicyInForce, StateError> {
    let (_, entry) = PolicyEntry::decode(bytes)?;
    let sha256 = entry.sha256(chain);
    Ok(PolicyInForce { entry, sha256 })
}

fn jobs_of<'a>(facts: &'a Facts, ended: &Ended) -> Vec<SavedJob<'a>> {
    let jobs = facts.jobs.iter().map(|(id, fact)| SavedJob {
        id: *id,
        job: fact.job.encode(facts.chain),
        index: fact.index,
        deadline_ms: fact.deadline_ms,
        done: fact.done,
        ended_ms: ended.get(id).copied(),
        accepted: fact.accepted,
        failed: fact.failed,
        tasks: facts.tasks.jobs.get(id).map_or_default(Cow::Borrowed),
    });
    jobs.collect()
}

fn restore_job(facts: &mut Facts, saved: SavedJob<'_>) -> Result<(), DecodeError> {
    let (_, job) = Job::decode(&saved.job)?;
    if *saved.tasks != JobTasks::default() {
        facts.tasks.jobs.insert(saved.id, saved.tasks.into_owned());
    }
    let fact = JobFact {
        index: saved.index,
        job,
        deadline_ms: saved.deadline_ms,
        done: saved.done,
        accepted: saved.accepted,
        failed: saved.failed,
    };
    facts.jobs.insert(saved.id, fact);
    Ok(())
}

fn saved_program(((name, version), fact): (&(String, String), &ProgramFact)) -> SavedProgram {
    SavedProgram {
        name: name.clone(),
        version: version.clone(),
        index: fact.index,
        publisher_key: fact.publisher_key,
        module_sha256: fact.module_sha256,
        manifest_sha256: fact.manifest_sha256,
        withdrawn: fact.withdrawn,
    }
}

fn restore_program(facts: &mut Facts, saved: SavedProgram) {
    facts.names.insert(saved.name.clone(), saved.publisher_key);
    if !saved.withdrawn {
        let program = (saved.module_sha256, saved.manifest_sha256);
        let count = facts.offered.entry(program).or_default();
        *count = count.saturating_add(1);
    }
    let fact = ProgramFact {
        index: saved.index,
        publisher_key: saved.publisher_key,
        module_sha256: saved.module_sha256,
        manifest_sha256: saved.manifest_sha256,
        withdrawn: saved.withdrawn,
    };
    facts.programs.insert((saved.name, saved.version), fact);
}
