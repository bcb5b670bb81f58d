//! Appeals: results for which their owner has computed another outcome.

use super::{ReviewChange, ReviewState, apply};
use crate::store::names::named;
use crate::store::{Lease, Result, Store};
use server::query::{Batch, Columns as _, bind, sql};
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, NodeKey};
use shared::vote::cert::Cert;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// Disproved certificates that are read at once.
const AT_ONCE: u32 = 1_000;

static CERTIFICATES: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (id, task) AS (",
        2,
        named!(
            ") SELECT d.task, d.idx, o.id AS origin, COALESCE(d.of_task, d.task) AS origin_task, r.state \
             FROM wanted w CROSS JOIN jobs j CROSS JOIN decisions d JOIN jobs o ON o.num = COALESCE(d.of_job, d.job) \
             LEFT JOIN reviews r ON r.job = o.num AND r.task = COALESCE(d.of_task, d.task) \
             WHERE j.id = w.id AND d.job = j.num AND d.task = w.task AND d.kind = {DecisionKind::Cert}"
        ),
    )
});
/// The job itself, and those whose results it has reused.
const DISPROVED: &str = concat!(
    "SELECT o.id, (SELECT COUNT(*) FROM reviews r WHERE r.job = p.job AND r.is_disproved = 1) AS results \
     FROM repairs p JOIN jobs o ON o.num = p.job WHERE ",
    concerns_job!("p"),
    " AND EXISTS (SELECT 1 FROM reviews r WHERE r.job = p.job AND r.is_disproved = 1) AND (o.id = $1 OR EXISTS \
     (SELECT 1 FROM decisions d WHERE d.of_job = p.job AND +d.job = (SELECT num FROM jobs WHERE id = $1))) ORDER BY p.job"
);
const ENTRIES: &str = "SELECT r.task, d.entry FROM reviews r CROSS JOIN decisions d \
     WHERE r.job = (SELECT num FROM jobs WHERE id = $1) AND r.is_disproved = 1 AND r.task > $2 \
     AND d.job = r.job AND d.task = r.task ORDER BY r.task LIMIT $3";

impl Store {
    /// Marks the results of these tasks as disproved. A task with a ledger index is skipped unless
    /// its result has that one. Returns the job and task of each certificate that does not wait for
    /// the referee, with those last that the referee has already failed to settle.
    pub async fn results_disprove(
        &self,
        lease: &Lease,
        job: JobId,
        tasks: &BTreeMap<u32, Option<u64>>,
    ) -> Result<Vec<(JobId, u32)>> {
        let mut tx = self.tx("results_disprove").await?;
        lease.check(&mut tx).await?;
        let numbers: Vec<u32> = tasks.keys().copied().collect();
        let mut certificates = BTreeMap::new();
        for (sql, chunk) in CERTIFICATES.cut(tx.dialect, &numbers) {
            let mut query = sqlx::query(sql);
            for task in chunk {
                query = bind!(query, job, task);
            }
            for row in query.fetch_all(tx.conn()).await? {
                let compared = tasks.get(&row.number::<u32>("task")?).copied().flatten();
                if compared.is_none() || compared == row.number_or_null("idx")? {
                    let origin: (JobId, u32) = (row.id("origin")?, row.number("origin_task")?);
                    certificates.insert(origin, ReviewState::read(&row)?);
                }
            }
        }
        let changes = certificates
            .keys()
            .map(|(job, task)| (*job, *task, ReviewChange::Disproved));
        apply(&mut tx, &changes.collect::<Vec<_>>()).await?;
        tx.commit().await?;

        let mut undisputed: Vec<_> = certificates.into_iter().collect();
        undisputed.retain(|(_, state)| *state != ReviewState::Disputed);
        undisputed.sort_by_key(|(_, state)| *state == ReviewState::BeyondReferee);
        Ok(undisputed.into_iter().map(|(origin, _)| origin).collect())
    }

    /// The number of disproved certificates in the job, and in each job whose results it has reused.
    /// Jobs without any are left out.
    pub async fn disproved_counts(&self, job: JobId) -> Result<Vec<(JobId, u32)>> {
        let rows = sql!(DISPROVED, job).fetch_all(&self.reader).await?;
        rows.iter()
            .map(|row| Ok((row.id("id")?, row.number("results")?)))
            .collect()
    }

    /// The volunteers who have signed the job's disproved certificates.
    pub async fn disproved_signers(&self, job: JobId) -> Result<BTreeSet<NodeKey>> {
        let mut signers = BTreeSet::new();
        let mut after = -1_i64;
        loop {
            let query = sql!(ENTRIES, job, after, AT_ONCE);
            let rows = query.fetch_all(&self.reader).await?;
            for row in &rows {
                after = row.signed("task")?;
                // Readers refuse a damaged certificate anyway.
                if let Ok((_, cert)) = Cert::decode(&row.bytes("entry")?) {
                    signers.extend(cert.agree.iter().map(|vote| vote.node_key));
                }
            }
            if rows.len() < AT_ONCE as usize {
                return Ok(signers);
            }
        }
    }
}
