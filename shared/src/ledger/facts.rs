//! Ledger facts: what must be known to check the next block. The caller loads them from a database
//! or keeps them in memory, and the rules do no I/O.

mod tasks;

use super::cut::Tip;
use super::entry::Entry;
use super::entry::ban::Ban;
use super::entry::evidence::EvidenceKind;
use super::entry::policy::PolicyEntry;
use super::entry::reuse::ReuseRange;
use super::rules::SumFacts;
use crate::crypto::codec::Canonical as _;
use crate::ids::{
    ChainId, Digest, JobId, NodeKey, QuestionId, SourceId, StandingJobId, StudyId, SubmitterKey,
    UnixMs,
};
use crate::job::leaf::Leaf;
use crate::job::{Input, Job};
use crate::source::{Reach, Source};
use crate::standing_job::Run;
use crate::vote::Vote;
use crate::vote::cert::Cert;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
pub(super) use tasks::JobTasks;
pub use tasks::{TaskFact, TaskFacts};

/// The newest block.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Head {
    pub height: u64,
    /// Number of entries in the log, this block included.
    pub size: u64,
    pub header_hash: Digest,
    pub time_ms: UnixMs,
}

/// The policy under which the next block is made and certified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyInForce {
    pub entry: PolicyEntry,
    /// Hash of the encoded entry.
    pub sha256: Digest,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JobFact {
    /// Index of the Job entry.
    pub index: u64,
    pub job: Job,
    /// The signed deadline, or 30 days after the job's block if it has none.
    pub deadline_ms: UnixMs,
    /// Index of the Done entry.
    pub done: Option<u64>,
    /// Number of Certs with status 0 that are not void, and of tasks that took a result.
    pub accepted: u32,
    /// Number of other Certs and of Fails that are not void.
    pub failed: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProgramFact {
    /// Index of the Prog entry.
    pub index: u64,
    pub publisher_key: SubmitterKey,
    pub module_sha256: Digest,
    pub manifest_sha256: Digest,
    /// Whether the version takes no new jobs.
    pub withdrawn: bool,
}

/// What is known before a block. Checking a valid block adds the block to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Facts {
    /// SHA-256 of the ledger's origin.
    pub chain: ChainId,
    pub tip: Tip,
    /// The policy of the next block; `None` before block 0.
    pub policy: Option<PolicyInForce>,
    pub jobs: BTreeMap<JobId, JobFact>,
    pub tasks: TaskFacts,
    /// Results that undecided tasks took from earlier jobs, by job and first task.
    /// [`Facts::decision`] looks a task up.
    pub reused: BTreeMap<(JobId, u32), ReusedRange>,
    /// Whether certificates of earlier jobs may be missing in `tasks`. A result that was taken from
    /// such a job counts as good.
    pub is_partial: bool,
    /// Leaves of chunk jobs and subset jobs.
    pub leaves: BTreeMap<(JobId, u32), Leaf>,
    /// Leaf lists of subset jobs in the block.
    pub subset_lists: BTreeMap<JobId, Vec<u32>>,
    /// Whether the caller has the leaf lists. They are not public, so a reader of the ledger alone
    /// cannot check inputs.
    pub knows_leaves: bool,
    /// By name and version.
    pub programs: BTreeMap<(String, String), ProgramFact>,
    /// Owner of each program name.
    pub names: BTreeMap<String, SubmitterKey>,
    /// How many program versions with this module and manifest are not withdrawn.
    pub offered: BTreeMap<(Digest, Digest), u32>,
    /// By name.
    pub sources: BTreeMap<String, SourceFact>,
    /// Versions of sources.
    pub versions: BTreeMap<SourceId, VersionFact>,
    /// When the newest Grant of a key for the source of this name ends; `None` if it has no end.
    pub grants: BTreeMap<(String, SubmitterKey), Option<UnixMs>>,
    /// Standing jobs.
    pub standing_jobs: BTreeMap<StandingJobId, StandingJobFact>,
    pub sums: SumFacts,
    /// The newest Ban of each node.
    pub bans: BTreeMap<NodeKey, Ban>,
    /// Earlier entries that the block refers to, by index.
    pub earlier: BTreeMap<u64, Vec<u8>>,
}

impl Facts {
    /// Facts about a ledger without blocks.
    pub fn new(chain: ChainId, knows_leaves: bool) -> Self {
        Self {
            chain,
            tip: Tip::default(),
            policy: None,
            jobs: BTreeMap::new(),
            tasks: TaskFacts::default(),
            reused: BTreeMap::new(),
            is_partial: false,
            leaves: BTreeMap::new(),
            subset_lists: BTreeMap::new(),
            knows_leaves,
            programs: BTreeMap::new(),
            names: BTreeMap::new(),
            offered: BTreeMap::new(),
            sources: BTreeMap::new(),
            versions: BTreeMap::new(),
            grants: BTreeMap::new(),
            standing_jobs: BTreeMap::new(),
            sums: SumFacts::default(),
            bans: BTreeMap::new(),
            earlier: BTreeMap::new(),
        }
    }

    /// Parents of loaded subset jobs that must still be loaded into [`Facts::jobs`].
    pub fn missing_parents(&self) -> BTreeSet<JobId> {
        let parents = self.jobs.values().filter_map(|fact| match fact.job.input {
            Input::Subset { parent } => Some(parent),
            Input::Chunks | Input::Range(_) | Input::Source { .. } => None,
        });
        parents
            .filter(|parent| !self.jobs.contains_key(parent))
            .collect()
    }

    /// Leaves that the check of `entries` needs and that are not loaded yet. Call this again after
    /// loading them: a subset job's leaf names a leaf of its parent.
    pub fn missing_leaves(&self, entries: &[Entry]) -> BTreeSet<(JobId, u32)> {
        let mut missing = BTreeSet::new();
        for mut at in entries.iter().flat_map(tasks_of) {
            // A subset job's leaf leads to a leaf of its parent.
            while let Some(job) = self
                .job_of(at.0, entries)
                .filter(|job| at.1 < job.task_count)
            {
                match (job.input, self.leaves.get(&at)) {
                    (Input::Subset { parent }, Some(Leaf::Subset { task })) if parent != at.0 => {
                        at = (parent, *task);
                    }
                    (Input::Range(_), _) | (_, Some(_)) => break,
                    (_, None) => {
                        missing.insert(at);
                        break;
                    }
                }
            }
        }
        missing
    }

    fn job_of<'a>(&'a self, id: JobId, entries: &'a [Entry]) -> Option<&'a Job> {
        let known = self.jobs.get(&id).map(|fact| &fact.job);
        known.or_else(|| {
            entries.iter().find_map(|entry| match entry {
                Entry::Job(job) if job.id() == id => Some(job.job()),
                _ => None,
            })
        })
    }

    /// Adds a Cert, a Fail or a single task of a Reuse entry, and counts it.
    pub(super) fn decide(&mut self, at: (JobId, u32), fact: TaskFact) {
        let before = self.decision(at.0, at.1);
        // A result that was taken stays counted when it becomes void, a Cert of the job does not.
        let was_taken = before.is_some_and(|before| before.of.is_some());
        self.tasks.insert(at, fact);
        let Some(job) = self.jobs.get_mut(&at.0) else {
            return;
        };
        job.accepted = job.accepted.saturating_sub(u32::from(was_taken));
        let count = if fact.accepted {
            &mut job.accepted
        } else {
            &mut job.failed
        };
        *count = count.saturating_add(1);
    }

    /// SHA-256 of a task's input; `None` if its leaf is not known.
    pub fn input_sha256(&self, job_id: JobId, task: u32) -> Option<Digest> {
        let mut at = (job_id, task);
        // The parent of a subset job is never a subset job, so two steps are enough.
        for _ in 0..2 {
            let leaf = match self.jobs.get(&at.0)?.job.input {
                Input::Range(range) => range.leaf(at.1)?,
                Input::Chunks | Input::Subset { .. } | Input::Source { .. } => {
                    *self.leaves.get(&at)?
                }
            };
            match (leaf, self.jobs.get(&at.0)?.job.input) {
                (Leaf::Subset { task }, Input::Subset { parent }) => at = (parent, task),
                (leaf, _) => return leaf.input_sha256(),
            }
        }
        None
    }

    /// Takes it as known that a run keeps within the bounds of its standing job. For readers that
    /// have only a part of the ledger. `trust_source` makes its version known.
    pub(in crate::ledger) fn trust_standing(&mut self, run: &Run) {
        let standing = StandingJobFact {
            index: 0,
            submitter_key: run.standing.standing_job().submitter_key(),
            until_ms: UnixMs(u64::MAX),
            source: String::new(),
            runs: 0,
            version: 0,
            published: None,
            done: None,
        };
        self.standing_jobs.insert(run.standing.id(), standing);
    }

    /// The newest decision about a task: a Cert, a Fail, or a Reuse entry.
    pub fn decision(&self, job_id: JobId, task: u32) -> Option<TaskFact> {
        if let Some(fact) = self.tasks.get(&(job_id, task)) {
            return Some(fact);
        }
        let ((of, first), range) = self.reused.range(..=(job_id, task)).next_back()?;
        let at = task.checked_sub(*first)?;
        (*of == job_id && at < range.count).then(|| TaskFact {
            index: range.index,
            accepted: true,
            void: false,
            of: Some((range.of_job, range.of_task.saturating_add(at))),
        })
    }

    /// Whether a decision no longer holds, so that the task may be decided again: its Cert is void,
    /// or the Cert whose result it took.
    pub fn is_void(&self, fact: &TaskFact) -> bool {
        let Some(of) = fact.of else {
            return fact.void;
        };
        match self.tasks.get(&of) {
            // A later decision of that task means that the Cert became void.
            Some(lender) => lender.void || lender.index > fact.index,
            None => !self.is_partial,
        }
    }

    /// Tasks whose results were taken by tasks that the check reads. Load them into
    /// [`Facts::tasks`], after the rest of `needs`.
    pub fn missing_lenders(&self, needs: &Needs) -> BTreeSet<(JobId, u32)> {
        let ranges = needs.task_ranges.iter();
        let in_ranges =
            ranges.flat_map(|(id, first, end)| (*first..*end).map(move |task| (*id, task)));
        let tasks = needs.tasks.iter().copied().chain(in_ranges);
        let of = tasks.filter_map(|(job_id, task)| self.decision(job_id, task)?.of);
        of.filter(|of| self.tasks.get(of).is_none()).collect()
    }

    /// What the check of `entries` looks up about the sources that they read. Call this after jobs
    /// and their parents are loaded, load the versions, and call it again: only then it knows the
    /// names.
    pub fn source_reads(&self, entries: &[Entry]) -> SourceReads {
        let new = entries.iter().filter_map(|entry| match entry {
            Entry::Source(source) => Some((source.id(self.chain), source.name.as_str())),
            _ => None,
        });
        let new: BTreeMap<SourceId, &str> = new.collect();
        let mut reads = SourceReads::default();
        for (id, key) in entries
            .iter()
            .filter_map(|entry| self.read_by(entry, entries))
        {
            let known = self.versions.get(&id).map(|version| version.name.as_str());
            match known.or_else(|| new.get(&id).copied()) {
                Some(name) => {
                    reads.readers.insert((name.to_owned(), key));
                }
                None => {
                    reads.versions.insert(id);
                }
            }
        }
        reads
    }

    /// The version that an entry reads, and the key that must be allowed to.
    fn read_by(&self, entry: &Entry, entries: &[Entry]) -> Option<(SourceId, SubmitterKey)> {
        match entry {
            Entry::Source(source) => Some((source.copy_of?, source.owner_key)),
            Entry::StandingJob(signed) => {
                let standing = signed.standing_job();
                Some((standing.first_version()?, standing.submitter_key()))
            }
            Entry::Job(signed) => {
                let job = signed.job();
                let input = match job.input {
                    Input::Subset { parent } => self.job_of(parent, entries)?.input,
                    own => own,
                };
                match input {
                    Input::Source { source } => Some((source, job.submitter_key)),
                    Input::Chunks | Input::Range(_) | Input::Subset { .. } => None,
                }
            }
            _ => None,
        }
    }

    /// Whether `key` may read a source at `time`. Nobody may read one that is taken down.
    pub fn may_read(&self, name: &str, key: SubmitterKey, time: UnixMs) -> bool {
        let Some(source) = self.sources.get(name) else {
            return false;
        };
        let grant = self.grants.get(&(name.to_owned(), key));
        let is_granted = grant.is_some_and(|until| until.is_none_or(|until| until > time));
        source.first_kept <= source.version
            && (source.reach == Reach::Everybody || source.owner_key == key || is_granted)
    }

    /// Takes it as known that the submitter of `job` may read its source and that the job has the
    /// input of that version. For readers that have only a part of the ledger.
    pub(in crate::ledger) fn trust_source(&mut self, id: SourceId, job: &Job) {
        let name = String::new();
        let fact = SourceFact {
            owner_key: job.submitter_key,
            version: 1,
            id,
            reach: Reach::Everybody,
            first_kept: 1,
            last_grant: 0,
        };
        self.sources.insert(name.clone(), fact);
        let version = VersionFact {
            index: 0,
            name,
            version: 1,
            chunk_count: job.task_count,
            root: job.input_root,
        };
        self.versions.insert(id, version);
    }
}

/// Tasks whose inputs the check of an entry compares.
fn tasks_of(entry: &Entry) -> Vec<(JobId, u32)> {
    match entry {
        Entry::Cert(cert) => vec![(cert.job_id, cert.task)],
        Entry::Fail(fail) => vec![(fail.job_id, fail.task)],
        Entry::Reuse(reuse) => {
            let pairs = reuse.ranges.iter().flat_map(ReuseRange::pairs);
            let both = pairs.flat_map(|(task, of)| [(reuse.job_id, task), (reuse.of_job, of)]);
            both.collect()
        }
        _ => Vec::new(),
    }
}

/// What the check of a block looks up. Load it into [`Facts`]; whatever is missing there counts as
/// not on the ledger.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Needs {
    /// For [`Facts::jobs`].
    pub jobs: BTreeSet<JobId>,
    /// For [`Facts::tasks`] and [`Facts::reused`].
    pub tasks: BTreeSet<(JobId, u32)>,
    /// Tasks in a row, for the same: the job, the first one, and the one behind the last.
    /// [`Facts::missing_lenders`] names what to load after them.
    pub task_ranges: BTreeSet<(JobId, u32, u32)>,
    /// Subset jobs in the block, for [`Facts::subset_lists`].
    pub subset_lists: BTreeSet<JobId>,
    /// For [`Facts::programs`], and the names for [`Facts::names`].
    pub programs: BTreeSet<(String, String)>,
    /// Module and manifest, for [`Facts::offered`].
    pub offered: BTreeSet<(Digest, Digest)>,
    /// Names of sources that the block changes, for [`Facts::sources`]. [`Facts::source_reads`] has
    /// what it reads.
    pub sources: BTreeSet<String>,
    /// For [`Facts::standing_jobs`].
    pub standing_jobs: BTreeSet<StandingJobId>,
    /// These three are for [`Facts::sums`].
    pub study_names: BTreeSet<String>,
    pub studies: BTreeSet<StudyId>,
    pub questions: BTreeSet<QuestionId>,
    /// For [`Facts::bans`].
    pub nodes: BTreeSet<NodeKey>,
}

/// Indexes of earlier entries that the check of `entries` reads. Load them into [`Facts::earlier`]
/// before calling [`needs`].
pub fn indexes<'a>(entries: impl IntoIterator<Item = &'a Entry>) -> BTreeSet<u64> {
    let voids = entries.into_iter().filter_map(|entry| match entry {
        Entry::Void(void) => Some(void.cert_index),
        _ => None,
    });
    voids.collect()
}

/// Everything else that the check of `entries` looks up.
pub fn needs(facts: &Facts, entries: &[Entry]) -> Needs {
    let mut needs = Needs::default();
    for entry in entries {
        match entry {
            Entry::Job(signed) => {
                let (id, job) = (signed.id(), signed.job());
                needs.jobs.insert(id);
                needs.offered.extend(job.programs());
                if let Input::Subset { parent } = job.input {
                    needs.jobs.insert(parent);
                    needs.subset_lists.insert(id);
                }
                needs
                    .standing_jobs
                    .extend(signed.run().map(|run| run.standing.id()));
            }
            Entry::Cert(cert) => {
                needs.task(cert.job_id, cert.task);
                needs
                    .nodes
                    .extend(cert.votes().map(|(vote, _)| vote.node_key));
            }
            Entry::Fail(fail) => {
                needs.task(fail.job_id, fail.task);
                needs
                    .nodes
                    .extend(fail.votes.iter().map(|one| one.vote.node_key));
            }
            Entry::Reuse(reuse) => {
                for range in &reuse.ranges {
                    needs.range(reuse.job_id, range.task, range.count);
                    needs.range(reuse.of_job, range.of_task, range.count);
                }
            }
            Entry::Done(done) => {
                needs.jobs.insert(done.job_id);
                needs.standing_jobs.insert(done.standing_id());
            }
            Entry::Void(void) => {
                let bytes = facts.earlier.get(&void.cert_index);
                if let Some((_, cert)) = bytes.and_then(|bytes| Cert::decode(bytes).ok()) {
                    needs.task(cert.job_id, cert.task);
                }
            }
            Entry::Prog(prog) => {
                needs
                    .programs
                    .insert((prog.name.clone(), prog.version.clone()));
                needs
                    .offered
                    .insert((prog.module_sha256, prog.manifest_sha256));
            }
            Entry::Withdraw(signed) => {
                let withdraw = &signed.withdraw;
                needs
                    .programs
                    .insert((withdraw.name.clone(), withdraw.version.clone()));
            }
            Entry::StandingJob(signed) => {
                let (id, job) = (signed.id(), &signed.standing_job().job);
                needs.standing_jobs.insert(id);
                needs.offered.extend(job.programs());
            }
            Entry::Source(source) => {
                needs.sources.insert(source.name.clone());
                needs.jobs.extend(source.made_by);
                let standing = source
                    .publication()
                    .map(|publication| publication.standing.id());
                needs.standing_jobs.extend(standing);
            }
            Entry::Grant(signed) => {
                needs.sources.insert(signed.grant.name.clone());
            }
            Entry::Study(_) | Entry::Question(_) | Entry::Total(_) => needs.sum(entry),
            Entry::Ban(ban) => {
                needs.nodes.insert(ban.node_key);
            }
            Entry::Evidence(evidence) if evidence.kind == EvidenceKind::RefutedVote => {
                let vote = evidence.first.split_last_chunk::<64>();
                if let Some((_, vote)) = vote.and_then(|(body, _)| Vote::decode(body).ok()) {
                    needs.jobs.insert(vote.job_id);
                }
            }
            Entry::Evidence(_) | Entry::Policy(_) | Entry::Header(_) => {}
        }
    }
    needs
}

impl Needs {
    fn sum(&mut self, entry: &Entry) {
        match entry {
            Entry::Study(study) => {
                self.study_names.insert(study.name.clone());
                self.studies.insert(study.id());
            }
            Entry::Question(open) => {
                self.studies.insert(open.question.study_id);
                self.questions.insert(open.id());
            }
            Entry::Total(total) => self.questions.extend([total.question_id]),
            _ => {}
        }
    }

    /// Adds a task and its job. [`Facts::missing_parents`] finds the parents of subset jobs.
    fn task(&mut self, job_id: JobId, task: u32) {
        self.jobs.insert(job_id);
        self.tasks.insert((job_id, task));
    }

    fn range(&mut self, job_id: JobId, first: u32, count: u32) {
        self.jobs.insert(job_id);
        let end = first.saturating_add(count);
        self.task_ranges.insert((job_id, first, end));
    }
}

/// A standing job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandingJobFact {
    /// Index of the standing job.
    pub index: u64,
    pub submitter_key: SubmitterKey,
    /// No run begins at this time or later.
    pub until_ms: UnixMs,
    /// Name of the source that it reads.
    pub source: String,
    /// Number of runs so far.
    pub runs: u32,
    /// Number of the newest version that was run. Before the first run, the number of the version
    /// before the one with which the runs begin.
    pub version: u64,
    /// Index of the newest run whose outputs were published, and the root of that version.
    pub published: Option<(u64, Digest)>,
    /// Index of the Done that ended it.
    pub done: Option<u64>,
}

/// Tasks in a row that took results in a row and had no decision before.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReusedRange {
    /// Index of the Reuse entry.
    pub index: u64,
    /// Number of tasks.
    pub count: u32,
    pub of_job: JobId,
    /// First task of that job.
    pub of_task: u32,
}

/// A source, as its newest version says.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceFact {
    /// Key of version 1, to which the name belongs.
    pub owner_key: SubmitterKey,
    /// Number of the newest version.
    pub version: u64,
    /// Id of the newest version.
    pub id: SourceId,
    pub reach: Reach,
    /// First version that is still kept. Above `version` while the source is taken down.
    pub first_kept: u64,
    /// Number of its newest Grant; 0 without one.
    pub last_grant: u64,
}

/// A version of a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VersionFact {
    /// Index of the Source entry.
    pub index: u64,
    /// Name of the source.
    pub name: String,
    pub version: u64,
    pub chunk_count: u32,
    pub root: Digest,
}

impl VersionFact {
    pub fn new(index: u64, source: &Source) -> Self {
        Self {
            index,
            name: source.name.clone(),
            version: source.version,
            chunk_count: source.chunk_count,
            root: source.root,
        }
    }
}

/// What the check of a block looks up about sources that it reads: by jobs, reruns and copies.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SourceReads {
    /// For [`Facts::versions`]. Those that are loaded already are left out.
    pub versions: BTreeSet<SourceId>,
    /// Names and the keys that read them, for [`Facts::sources`] and [`Facts::grants`].
    pub readers: BTreeSet<(String, SubmitterKey)>,
}
