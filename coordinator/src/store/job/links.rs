//! What a job belongs to beside the ledger: its listing and project, and the job that it corrects.

use super::listing;
use crate::store::column::{concat, with_digests};
use crate::store::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::jobs::CorrectedTasks;
use shared::ids::{Digest, JobId};
use std::collections::BTreeMap;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct JobLinks {
    /// Title in its listing, unless the operator hides that. A rerun keeps its own title.
    pub listing_title: Option<String>,
    /// Name of its project, unless that was taken down.
    pub project: Option<String>,
    /// The job whose tasks it runs with a corrected program.
    pub corrects: Option<JobId>,
    /// The jobs that correct it, oldest first.
    pub corrections: Vec<JobId>,
}

/// A rerun has the listing and the project of the job whose tasks it runs again.
const LISTINGS: &str = with_digests!(
    "SELECT j.id, j.parent, f.signed, c.name FROM jobs j \
     LEFT JOIN jobs p ON p.id = j.parent \
     LEFT JOIN job_faces f ON f.job = COALESCE(p.num, j.num) AND f.hidden = 0 \
     LEFT JOIN projects c ON c.name = COALESCE(f.project, j.former_project) AND c.hidden = 0 \
     WHERE j.id IN (SELECT d.sha256 FROM digests d)"
);
const CORRECTIONS: &str = with_digests!(
    "SELECT k.job_id, k.original_id FROM corrections k JOIN jobs j ON j.id = k.job_id \
     WHERE j.state <> 'receiving' AND (k.job_id IN (SELECT d.sha256 FROM digests d) \
     OR k.original_id IN (SELECT d.sha256 FROM digests d)) ORDER BY j.num"
);
const ADD_CORRECTION: &str =
    "INSERT INTO corrections (job_id, original_id) VALUES ($1, $2) ON CONFLICT (job_id) DO NOTHING";
/// A correction reads a part of the original's input, so the same doubts apply to it.
const COPY_STAGE_LINKS: &str = "INSERT INTO stage_links (job_id, earlier_id, outputs_root, own_tasks) \
     SELECT $1, earlier_id, outputs_root, own_tasks FROM stage_links WHERE job_id = $2 \
     ON CONFLICT (job_id, earlier_id) DO NOTHING";

impl Store {
    /// The links of each of these jobs.
    pub async fn job_links(&self, jobs: &[JobId]) -> Result<BTreeMap<JobId, JobLinks>> {
        let mut links: BTreeMap<JobId, JobLinks> =
            jobs.iter().map(|id| (*id, JobLinks::default())).collect();
        if jobs.is_empty() {
            return Ok(links);
        }
        let ids: Vec<Digest> = jobs.iter().map(|id| Digest(id.0)).collect();
        let query = |sql| sql!(sql, concat(&ids), ids.len()).fetch_all(&self.reader);
        for row in query(LISTINGS).await? {
            if let Some(job) = links.get_mut(&row.id("id")?) {
                let parent: Option<JobId> = row.id_or_null("parent")?;
                if parent.is_none()
                    && let Some(signed) = row.bytes_or_null("signed")?
                {
                    job.listing_title = Some(listing::decode(&signed)?.title);
                }
                job.project = row.string_or_null("name")?;
            }
        }
        for row in query(CORRECTIONS).await? {
            let (correction, original) = (row.id("job_id")?, row.id("original_id")?);
            if let Some(job) = links.get_mut(&correction) {
                job.corrects = Some(original);
            }
            if let Some(job) = links.get_mut(&original) {
                job.corrections.push(correction);
            }
        }
        Ok(links)
    }

    /// Call this before [`Store::job_add`], so that a crash leaves no job without its link.
    pub async fn correction_add(&self, job: JobId, corrected: &CorrectedTasks) -> Result<()> {
        self.rerun_list_add(job, &corrected.tasks).await?;
        let mut tx = self.tx("correction_add").await?;
        for sql in [ADD_CORRECTION, COPY_STAGE_LINKS] {
            sql!(sql, job, corrected.job_id).execute(tx.conn()).await?;
        }
        tx.commit().await
    }
}
