//! Who may see a job: its link, which shows the job and its result and can be taken back, the
//! readers of its inputs, and a count of the writes to these and to listings. The API keeps them in
//! memory while the count stays the same.
//!
//! Sharing again keeps a link and its expiry time, unless another time is given. A link that has
//! expired is never used again.

use super::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::public::{InputReaders, JobLink, SharedInputs};
use shared::ids::{JobId, UnixMs};
use sqlx::Any;
use sqlx::any::AnyArguments;
use sqlx::query::Query;
use std::sync::atomic::Ordering;

const GET: &str = "SELECT link, expires_at_ms FROM job_links WHERE job = (SELECT num FROM jobs WHERE id = $1) \
     AND (expires_at_ms IS NULL OR expires_at_ms > $2)";
const DELETE_EXPIRED: &str = "DELETE FROM job_links WHERE job = (SELECT num FROM jobs WHERE id = $1) AND expires_at_ms <= $2";
const ADD: &str = "INSERT INTO job_links (job, link, expires_at_ms) VALUES ((SELECT num FROM jobs WHERE id = $1), $2, $3) \
     ON CONFLICT (job) DO UPDATE SET expires_at_ms = COALESCE(excluded.expires_at_ms, job_links.expires_at_ms)";
const DELETE: &str = "DELETE FROM job_links WHERE job = (SELECT num FROM jobs WHERE id = $1)";
const INPUTS: &str = "SELECT link, expires_at_ms FROM job_shared_inputs WHERE job = (SELECT num FROM jobs WHERE id = $1) \
     AND (expires_at_ms IS NULL OR expires_at_ms > $2)";
const DELETE_EXPIRED_INPUTS: &str = "DELETE FROM job_shared_inputs WHERE job = (SELECT num FROM jobs WHERE id = $1) AND expires_at_ms <= $2";
/// A link of NULL shares them with everybody.
const SHARE_INPUTS: &str = "INSERT INTO job_shared_inputs (job, link, expires_at_ms) \
     VALUES ((SELECT num FROM jobs WHERE id = $1), $2, $3) ON CONFLICT (job) DO UPDATE SET \
     link = CASE WHEN excluded.link IS NOT NULL THEN COALESCE(job_shared_inputs.link, excluded.link) END, \
     expires_at_ms = COALESCE(excluded.expires_at_ms, job_shared_inputs.expires_at_ms)";
const UNSHARE_INPUTS: &str =
    "DELETE FROM job_shared_inputs WHERE job = (SELECT num FROM jobs WHERE id = $1)";
const UNLINK_INPUTS: &str = "DELETE FROM job_shared_inputs WHERE job = (SELECT num FROM jobs WHERE id = $1) AND link IS NOT NULL";
const UNPUBLISH_INPUTS: &str = "DELETE FROM job_shared_inputs WHERE job = (SELECT num FROM jobs WHERE id = $1) AND link IS NULL";

impl Store {
    /// The link of a job, unless it has expired.
    pub async fn job_link(&self, job: JobId, now: UnixMs) -> Result<JobLink> {
        let Some(row) = sql!(GET, job, now).fetch_optional(&self.reader).await? else {
            return Ok(JobLink::default());
        };
        Ok(JobLink {
            link: Some(row.string("link")?),
            expires_at_ms: row.time_or_null("expires_at_ms")?,
        })
    }

    /// Gives a recorded job this link, unless it has one.
    pub async fn job_link_add(
        &self,
        job: JobId,
        link: &str,
        now: UnixMs,
        expires_at_ms: Option<UnixMs>,
    ) -> Result<()> {
        let delete = sql!(DELETE_EXPIRED, job, now);
        self.change_audience(delete).await?;
        let add = sql!(ADD, job, link, expires_at_ms);
        self.change_audience(add).await?;
        Ok(())
    }

    /// Takes the link of a job back, and that of its inputs.
    pub async fn job_link_delete(&self, job: JobId) -> Result<()> {
        let unlink = sql!(UNLINK_INPUTS, job);
        self.change_audience(unlink).await?;
        let delete = sql!(DELETE, job);
        self.change_audience(delete).await?;
        Ok(())
    }

    /// Who may read the inputs of a job now, besides its submitter.
    pub async fn job_shared_inputs(&self, job: JobId, now: UnixMs) -> Result<SharedInputs> {
        let Some(row) = sql!(INPUTS, job, now).fetch_optional(&self.reader).await? else {
            return Ok(SharedInputs::default());
        };
        let link = row.string_or_null("link")?;
        let readers = if link.is_some() {
            InputReaders::Link
        } else {
            InputReaders::Everybody
        };
        Ok(SharedInputs {
            readers,
            link,
            expires_at_ms: row.time_or_null("expires_at_ms")?,
        })
    }

    /// Shares the inputs of a recorded job by this link only, or by the one that they have. Without
    /// a link, shares them with everybody instead.
    pub async fn job_inputs_share(
        &self,
        job: JobId,
        link: Option<&str>,
        now: UnixMs,
        expires_at_ms: Option<UnixMs>,
    ) -> Result<()> {
        let delete = sql!(DELETE_EXPIRED_INPUTS, job, now);
        self.change_audience(delete).await?;
        let write = sql!(SHARE_INPUTS, job, link, expires_at_ms);
        self.change_audience(write).await?;
        Ok(())
    }

    /// Stops sharing the inputs of a job with everybody. A link to them stays.
    pub async fn job_inputs_unpublish(&self, job: JobId) -> Result<()> {
        let write = sql!(UNPUBLISH_INPUTS, job);
        self.change_audience(write).await?;
        Ok(())
    }

    /// Stops sharing the inputs of a job.
    pub async fn job_inputs_unshare(&self, job: JobId) -> Result<()> {
        let write = sql!(UNSHARE_INPUTS, job);
        self.change_audience(write).await?;
        Ok(())
    }

    /// Number of writes to listings and links by this process. Read it before the listing or link.
    pub fn audience_changes(&self) -> u64 {
        self.audience_changes.load(Ordering::SeqCst)
    }

    /// Writes a listing or a link. Returns the number of changed rows.
    pub(super) async fn change_audience(&self, write: Query<'_, Any, AnyArguments>) -> Result<u64> {
        let written = write.execute(&self.writer).await;
        // An error may come after the commit, so it counts too.
        self.audience_changes.fetch_add(1, Ordering::SeqCst);
        Ok(written?.rows_affected())
    }
}
