//! Records what the entries of a committed block say, so that the rules need not read them again.

use super::Tx;
use crate::error::{Result, StorageError};
use crate::taken::voided_cert;
use server::query::{Batch, Columns as _, Dialect, big, bind, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, Digest, JobId, NodeKey};
use shared::job::Input;
use shared::ledger::entry::Entry;
use shared::ledger::entry::evidence::EvidenceKind;
use shared::ledger::facts::{Facts, JobFact, Needs};
use shared::ledger::rules::Block;
use shared::vote::Vote;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

const JOB: &str = "INSERT INTO jobs (id, idx, deadline_ms, done_idx, done_at_ms, accepted, failed, parent, common, files) \
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (id) DO UPDATE SET done_idx = excluded.done_idx, \
     done_at_ms = COALESCE(done_at_ms, excluded.done_at_ms), accepted = excluded.accepted, failed = excluded.failed \
     RETURNING num";
const PROGRAM: &str = "INSERT INTO programs \
     (name, version, idx, publisher_key, module_sha256, manifest_sha256, withdrawn) VALUES (?, ?, ?, ?, ?, ?, ?) \
     ON CONFLICT (name, version) DO UPDATE SET withdrawn = excluded.withdrawn";
const BAN: &str = "INSERT INTO bans (node_key, entry) VALUES (?, ?) \
     ON CONFLICT (node_key) DO UPDATE SET entry = excluded.entry";
const VOID: &str = "INSERT INTO voids (idx, job, task, cert_idx) VALUES (?, ?, ?, ?)";
static NODES: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO nodes (node_key)",
        1,
        "ON CONFLICT (node_key) DO UPDATE SET node_key = excluded.node_key RETURNING num, node_key",
    )
});
static NODE_ENTRIES: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "INSERT INTO node_entries (node, idx)",
        2,
        "ON CONFLICT (node, idx) DO NOTHING",
    )
});

impl Tx {
    /// Records a committed block. `facts` are those after it, and `needs` names those that it may
    /// have changed.
    pub(crate) async fn record(
        &mut self,
        facts: &Facts,
        needs: &Needs,
        block: &Block,
        leaf_lists: &BTreeMap<Digest, Digest>,
    ) -> Result<()> {
        let nums = self.record_jobs(facts, needs, block).await?;
        self.record_decisions(facts, needs, block, &nums).await?;
        self.record_voids(facts, block, &nums).await?;
        for version in &needs.programs {
            let Some(program) = facts.programs.get(version) else {
                continue;
            };
            let insert = sql!(
                PROGRAM,
                version.0,
                version.1,
                program.index,
                program.publisher_key,
                program.module_sha256,
                program.manifest_sha256,
                program.withdrawn
            );
            insert.execute(self.conn()).await?;
        }
        for (index, entry) in (block.header.first_index..).zip(&block.entries) {
            if let Entry::Policy(policy) = entry {
                let bytes = policy.encode(facts.chain);
                self.put_policy(policy.version, block.header.height, index, &bytes)
                    .await?;
            }
        }
        self.record_sources(facts, needs, block).await?;
        self.record_standing_jobs(facts, needs, block).await?;
        self.record_sums(facts, needs).await?;
        self.record_nodes(facts.chain, block).await?;
        self.use_blobs(&uses(block, leaf_lists)).await
    }

    async fn record_jobs(
        &mut self,
        facts: &Facts,
        needs: &Needs,
        block: &Block,
    ) -> Result<BTreeMap<JobId, i64>> {
        let mut nums = BTreeMap::new();
        for id in &needs.jobs {
            let Some(fact) = facts.jobs.get(id) else {
                continue;
            };
            let done_at = fact.done.map(|_| big(block.header.time_ms.0));
            let upsert = sql!(
                JOB,
                id,
                fact.index,
                fact.deadline_ms,
                fact.done,
                done_at,
                fact.accepted,
                fact.failed,
                parent_of(fact),
                common_of(fact),
                fact.job.files
            );
            let row = upsert.fetch_one(self.conn()).await?;
            nums.insert(*id, row.signed("num")?);
        }
        Ok(nums)
    }

    async fn record_voids(
        &mut self,
        facts: &Facts,
        block: &Block,
        nums: &BTreeMap<JobId, i64>,
    ) -> Result<()> {
        for (index, entry) in (block.header.first_index..).zip(&block.entries) {
            let Entry::Void(void) = entry else { continue };
            let cert = voided_cert(facts, block, void);
            let cert = cert.ok_or(StorageError::Corrupt("voids"))?;
            let num = nums.get(&cert.job_id).copied();
            let insert = sql!(
                VOID,
                index,
                num.ok_or(StorageError::Corrupt("voids"))?,
                cert.task,
                void.cert_index
            );
            insert.execute(self.conn()).await?;
        }
        Ok(())
    }

    async fn record_nodes(&mut self, chain: ChainId, block: &Block) -> Result<()> {
        let mut places: BTreeSet<(NodeKey, u64)> = BTreeSet::new();
        for (index, entry) in (block.header.first_index..).zip(&block.entries) {
            places.extend(nodes_of(entry).into_iter().map(|node| (node, index)));
            if let Entry::Ban(ban) = entry {
                let upsert = sql!(BAN, ban.node_key, ban.encode(chain));
                upsert.execute(self.conn()).await?;
            }
        }
        let nodes: BTreeSet<NodeKey> = places.iter().map(|(node, _)| *node).collect();
        let nodes: Vec<NodeKey> = nodes.into_iter().collect();
        let mut nums: BTreeMap<NodeKey, i64> = BTreeMap::new();
        for (sql, nodes) in NODES.cut(Dialect::Sqlite, &nodes) {
            let mut insert = sqlx::query(sql);
            for node in nodes {
                insert = bind!(insert, node);
            }
            for row in insert.fetch_all(self.conn()).await? {
                nums.insert(row.id("node_key")?, row.signed("num")?);
            }
        }
        let places = places.into_iter().map(|(node, index)| {
            let num = nums.get(&node).copied();
            let num = num.ok_or(StorageError::Corrupt("nodes"))?;
            Ok((num, index))
        });
        let places: Vec<(i64, u64)> = places.collect::<Result<_>>()?;
        for (sql, places) in NODE_ENTRIES.cut(Dialect::Sqlite, &places) {
            let mut insert = sqlx::query(sql);
            for (node, index) in places {
                insert = bind!(insert, node, index);
            }
            insert.execute(self.conn()).await?;
        }
        Ok(())
    }
}

/// The parent of a subset job.
fn parent_of(fact: &JobFact) -> Option<JobId> {
    match fact.job.input {
        Input::Subset { parent } => Some(parent),
        Input::Chunks | Input::Range(_) | Input::Source { .. } => None,
    }
}

/// The common file, which all tasks of the job can read.
fn common_of(fact: &JobFact) -> Option<Digest> {
    Some(fact.job.common_sha256).filter(|common| !common.is_none())
}

/// The nodes that an entry is about.
fn nodes_of(entry: &Entry) -> Vec<NodeKey> {
    match entry {
        Entry::Cert(cert) => cert.votes().map(|(vote, _)| vote.node_key).collect(),
        Entry::Fail(fail) => fail.votes.iter().map(|one| one.vote.node_key).collect(),
        Entry::Void(void) => void.votes.iter().map(|one| one.vote.node_key).collect(),
        Entry::Ban(ban) => vec![ban.node_key],
        Entry::Evidence(evidence) => match evidence.kind {
            EvidenceKind::DoubleVote | EvidenceKind::RefutedVote => {
                let vote = evidence.first.split_last_chunk::<64>();
                let vote = vote.and_then(|(body, _)| Vote::decode(body).ok());
                vote.map(|(_, vote)| vote.node_key).into_iter().collect()
            }
            EvidenceKind::DoubleHeader | EvidenceKind::DoubleCheckpoint => Vec::new(),
        },
        _ => Vec::new(),
    }
}

/// Blobs that storage nodes keep because of this block, with the numbers of entries that name them.
fn uses(block: &Block, leaf_lists: &BTreeMap<Digest, Digest>) -> BTreeMap<Digest, u64> {
    let mut uses: BTreeMap<Digest, u64> = BTreeMap::new();
    for entry in &block.entries {
        for sha256 in crate::check::blobs_of(entry, leaf_lists) {
            *uses.entry(sha256).or_default() += 1;
        }
    }
    uses
}
