//! Who may see a job: its link, which shows the job and its result and can be taken back, and a
//! count of the writes to links and listings. The API keeps both in memory while the count stays
//! the same.

use super::{Result, Store};
use server::query::{Columns as _, sql};
use shared::ids::JobId;
use sqlx::Any;
use sqlx::any::AnyArguments;
use sqlx::query::Query;
use std::sync::atomic::Ordering;

const GET: &str = "SELECT link FROM job_links WHERE job = (SELECT num FROM jobs WHERE id = $1)";
const ADD: &str = "INSERT INTO job_links (job, link) VALUES ((SELECT num FROM jobs WHERE id = $1), $2) \
     ON CONFLICT (job) DO NOTHING";
const DELETE: &str = "DELETE FROM job_links WHERE job = (SELECT num FROM jobs WHERE id = $1)";

impl Store {
    /// The link of a job.
    pub async fn job_link(&self, job: JobId) -> Result<Option<String>> {
        let row = sql!(GET, job).fetch_optional(&self.reader).await?;
        row.map(|row| row.string("link")).transpose()
    }

    /// Gives a recorded job this link, unless it has one.
    pub async fn job_link_add(&self, job: JobId, link: &str) -> Result<()> {
        let add = sql!(ADD, job, link);
        self.change_audience(add).await?;
        Ok(())
    }

    /// Takes the link of a job back.
    pub async fn job_link_delete(&self, job: JobId) -> Result<()> {
        let delete = sql!(DELETE, job);
        self.change_audience(delete).await?;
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
