//! Loads the facts about the committed log that the rules need to check a block.

use super::{Db, InlineLists};
use crate::error::{Result, StorageError};
use crate::rebuild::is_block;
use server::query::{Batch, Columns as _, Dialect, bind, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest, JobId};
use shared::job::{Input, Job, SignedJob};
use shared::ledger::entry::Entry;
use shared::ledger::entry::ban::Ban;
use shared::ledger::facts::{self, Facts, JobFact, Needs, ProgramFact};
use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

const JOB: &str = "SELECT num, idx, deadline_ms, done_idx, accepted, failed FROM jobs WHERE id = ?";
const PROGRAM: &str = "SELECT idx, publisher_key, module_sha256, manifest_sha256, withdrawn FROM programs \
     WHERE name = ? AND version = ?";
const OWNER: &str = "SELECT publisher_key FROM programs WHERE name = ? LIMIT 1";
const OFFERED: &str = "SELECT COUNT(*) AS offered FROM programs \
     WHERE module_sha256 = ? AND manifest_sha256 = ? AND withdrawn = 0";
static BANS: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (node_key) AS (",
        1,
        ") SELECT b.entry FROM wanted w JOIN bans b ON b.node_key = w.node_key",
    )
});

/// Cache of recently read jobs.
#[derive(Debug, Clone, Default)]
pub(super) struct JobCache(Arc<Mutex<BTreeMap<JobId, Arc<Job>>>>);

/// Maximum number of jobs in the cache: some 600 bytes each, at most 32 KiB.
const MAX_CACHED_JOBS: usize = 1024;

impl JobCache {
    fn get(&self, id: JobId) -> Option<Arc<Job>> {
        let jobs = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        jobs.get(&id).cloned()
    }

    fn put(&self, id: JobId, job: Arc<Job>) {
        let mut jobs = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if jobs.len() >= MAX_CACHED_JOBS {
            jobs.clear();
        }
        jobs.insert(id, job);
    }
}

impl Db {
    /// Loads what the check of `entries` looks up into `facts`, in which chain, tip and policy are
    /// set. The leaf lists of the block's jobs must be recorded already, or be `inline`.
    pub(crate) async fn load_facts(
        &self,
        facts: &mut Facts,
        entries: &[Entry],
        inline: &InlineLists,
    ) -> Result<Needs> {
        for index in facts::indexes(entries) {
            if let Some(entry) = self.entry_bytes(index).await? {
                facts.earlier.insert(index, entry);
            }
        }
        let needs = facts::needs(facts, entries);
        let mut nums = BTreeMap::new();
        for id in &needs.jobs {
            self.load_job(facts, *id, &mut nums).await?;
        }
        for id in facts.missing_parents() {
            self.load_job(facts, id, &mut nums).await?;
        }
        self.load_decisions(facts, &needs, &mut nums).await?;
        self.load_standing_jobs(facts, &needs).await?;
        self.load_sums(facts, &needs).await?;
        self.load_programs(facts, &needs).await?;
        self.load_sources(facts, &needs, entries).await?;
        self.load_bans(facts, &needs).await?;
        self.load_leaves(facts, &needs, entries, inline).await?;
        Ok(needs)
    }

    /// An entry of the committed log. It is not compared with its hash.
    async fn entry_bytes(&self, index: u64) -> Result<Option<Vec<u8>>> {
        let Some(block) = self.block_of(index).await? else {
            return Ok(None);
        };
        let place = usize::try_from(index - block.first_index).unwrap_or(usize::MAX);
        let entries = self.entries(block.height).await?;
        Ok(entries.into_iter().nth(place))
    }

    async fn load_job(
        &self,
        facts: &mut Facts,
        id: JobId,
        nums: &mut BTreeMap<i64, JobId>,
    ) -> Result<()> {
        let query = sql!(JOB, id);
        let Some(row) = query.fetch_optional(&self.reader).await? else {
            return Ok(());
        };
        let index = row.number("idx")?;
        let job = self.job(facts.chain, id, index).await?;
        let fact = JobFact {
            index,
            job: job.as_ref().clone(),
            deadline_ms: row.time("deadline_ms")?,
            done: row.number_or_null("done_idx")?,
            accepted: row.number("accepted")?,
            failed: row.number("failed")?,
        };
        facts.jobs.insert(id, fact);
        nums.insert(row.signed("num")?, id);
        Ok(())
    }

    /// The committed job whose entry has this index.
    pub(crate) async fn job(&self, chain: ChainId, id: JobId, index: u64) -> Result<Arc<Job>> {
        if let Some(job) = self.jobs.get(id) {
            return Ok(job);
        }
        let entry = self.entry_bytes(index).await?;
        let signed = entry.and_then(|entry| SignedJob::decode(chain, &entry).ok());
        let Some(signed) = signed.filter(|signed| signed.id() == id) else {
            return Err(self.missing_job_error(chain, index, id).await?);
        };
        let job = Arc::new(signed.job().clone());
        self.jobs.put(id, job.clone());
        Ok(job)
    }

    /// Why a job is not at its index: the entries there are damaged, or else the table that names
    /// the index.
    async fn missing_job_error(
        &self,
        chain: ChainId,
        index: u64,
        id: JobId,
    ) -> Result<StorageError> {
        if let Some(row) = self.block_of(index).await?
            && !is_block(chain, &row, &self.entries(row.height).await?)
        {
            let what = format!("entry {index}, job {id}");
            return Ok(StorageError::Damaged { what });
        }
        Ok(StorageError::Corrupt("jobs"))
    }

    async fn load_bans(&self, facts: &mut Facts, needs: &Needs) -> Result<()> {
        let nodes: Vec<_> = needs.nodes.iter().collect();
        for (sql, nodes) in BANS.cut(Dialect::Sqlite, &nodes) {
            let mut query = sqlx::query(sql);
            for node in nodes {
                query = bind!(query, node);
            }
            for row in query.fetch_all(&self.reader).await? {
                let entry = row.bytes("entry")?;
                let (_, ban) = Ban::decode(&entry).map_err(|_| StorageError::Corrupt("bans"))?;
                facts.bans.insert(ban.node_key, ban);
            }
        }
        Ok(())
    }

    async fn load_programs(&self, facts: &mut Facts, needs: &Needs) -> Result<()> {
        for (name, version) in &needs.programs {
            let owner = sql!(OWNER, name);
            if let Some(row) = owner.fetch_optional(&self.reader).await? {
                let owner = row.id("publisher_key")?;
                facts.names.insert(name.clone(), owner);
            }
            let query = sql!(PROGRAM, name, version);
            let Some(row) = query.fetch_optional(&self.reader).await? else {
                continue;
            };
            let program = ProgramFact {
                index: row.number("idx")?,
                publisher_key: row.id("publisher_key")?,
                module_sha256: row.digest("module_sha256")?,
                manifest_sha256: row.digest("manifest_sha256")?,
                withdrawn: row.flag("withdrawn")?,
            };
            let offered = (program.module_sha256, program.manifest_sha256);
            self.load_offered(facts, offered).await?;
            facts
                .programs
                .insert((name.clone(), version.clone()), program);
        }
        for offered in &needs.offered {
            self.load_offered(facts, *offered).await?;
        }
        Ok(())
    }

    async fn load_offered(&self, facts: &mut Facts, offered: (Digest, Digest)) -> Result<()> {
        let query = sql!(OFFERED, offered.0, offered.1);
        let row = query.fetch_one(&self.reader).await?;
        facts.offered.insert(offered, row.number("offered")?);
        Ok(())
    }
}

/// Size of a leaf in the job's leaf list. `None` for a range, whose leaves are computed.
pub(crate) fn leaf_bytes(job: &Job) -> Option<usize> {
    match job.input {
        Input::Chunks | Input::Source { .. } => Some(shared::job::leaf::Leaf::CHUNK_LEN),
        Input::Subset { .. } => Some(shared::job::leaf::Leaf::SUBSET_LEN),
        Input::Range(_) => None,
    }
}
