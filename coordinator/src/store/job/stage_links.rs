//! Links from jobs to the earlier jobs whose results are their input, and the lists of reruns.
//! Neither is on the ledger, and both outlast the data of their jobs.

use crate::store::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::jobs::EarlierResult;
use shared::ids::{JobId, SubmitterKey};

/// A link in the chain of stages that leads to a job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StageLink {
    /// The job that has read the earlier result.
    pub read_by: JobId,
    pub earlier: EarlierResult,
    /// Whether another owner has made this link, or one that leads to it.
    pub is_of_others: bool,
}

const ADD: &str = "INSERT INTO stage_links (job_id, earlier_id, outputs_root, own_tasks) VALUES ($1, $2, $3, $4) \
     ON CONFLICT (job_id, earlier_id) DO NOTHING";
/// One statement, because an iteration may have thousands of stages. `UNION` also ends a circle.
const CHAIN: &str = "WITH RECURSIVE chain (job_id, earlier_id, is_of_others) AS (\
     SELECT i.job_id, i.earlier_id, CASE WHEN j.submitter_key = $2 THEN 0 ELSE 1 END \
     FROM stage_links i JOIN jobs j ON j.id = i.job_id WHERE i.job_id = $1 \
     UNION SELECT i.job_id, i.earlier_id, CASE WHEN j.submitter_key = $2 THEN c.is_of_others ELSE 1 END \
     FROM chain c JOIN stage_links i ON i.job_id = c.earlier_id JOIN jobs j ON j.id = i.job_id) \
     SELECT c.job_id, c.earlier_id, CAST(c.is_of_others AS BIGINT) AS is_of_others, i.outputs_root, i.own_tasks \
     FROM chain c CROSS JOIN stage_links i CROSS JOIN jobs e \
     WHERE i.job_id = c.job_id AND i.earlier_id = c.earlier_id AND e.id = c.earlier_id \
     AND (c.job_id = $1 OR e.source IS NOT NULL OR e.taken_back > 0 \
     OR EXISTS (SELECT 1 FROM jobs s WHERE s.parent = e.id) \
     OR EXISTS (SELECT 1 FROM repairs p WHERE p.job = e.num) \
     OR EXISTS (SELECT 1 FROM repairs p WHERE p.computation = e.computation) \
     OR EXISTS (SELECT 1 FROM vote_searches s WHERE s.job = e.num) \
     OR EXISTS (SELECT 1 FROM vote_searches s WHERE s.computation = e.computation)) \
     ORDER BY e.num, c.is_of_others";
const ADD_LIST: &str =
    "INSERT INTO rerun_lists (job_id, list) VALUES ($1, $2) ON CONFLICT (job_id) DO NOTHING";
const LIST: &str = "SELECT list FROM rerun_lists WHERE job_id = $1";

impl Store {
    /// Call this before [`Store::job_add`], so that a crash leaves no job without its links.
    pub async fn stage_links_add(&self, job: JobId, results: &[EarlierResult]) -> Result<()> {
        if results.is_empty() {
            return Ok(());
        }
        let mut tx = self.tx("stage_links_add").await?;
        for result in results {
            let own_tasks = serde_json::to_string(&result.own_tasks).expect("numbers serialise");
            sql!(ADD, job, result.job_id, result.outputs_root, own_tasks)
                .execute(tx.conn())
                .await?;
        }
        tx.commit().await
    }

    /// Keeps the encoded list of a rerun's tasks. Call this before [`Store::job_add`] too.
    pub async fn rerun_list_add(&self, rerun: JobId, list: &[u8]) -> Result<()> {
        let mut tx = self.tx("rerun_list_add").await?;
        sql!(ADD_LIST, rerun, list.to_vec())
            .execute(tx.conn())
            .await?;
        tx.commit().await
    }

    /// `None` for a rerun of version 0.5.0 or earlier, and after a rebuild from the ledger.
    pub async fn rerun_list(&self, rerun: JobId) -> Result<Option<Vec<u8>>> {
        let row = sql!(LIST, rerun).fetch_optional(&self.reader).await?;
        row.map(|row| row.bytes("list")).transpose()
    }

    /// The job's own links, and those further back whose earlier job has read a source or may have
    /// something to report. Oldest first. `owner` is the key for which they are read.
    pub async fn stage_links(&self, job: JobId, owner: SubmitterKey) -> Result<Vec<StageLink>> {
        let rows = sql!(CHAIN, job, owner).fetch_all(&self.reader).await?;
        let links = rows.iter().map(|row| {
            Ok(StageLink {
                read_by: row.id("job_id")?,
                earlier: EarlierResult {
                    job_id: row.id("earlier_id")?,
                    outputs_root: row.digest("outputs_root")?,
                    own_tasks: row.json_or_null("own_tasks")?.unwrap_or_default(),
                },
                is_of_others: row.flag("is_of_others")?,
            })
        });
        links.collect()
    }
}
