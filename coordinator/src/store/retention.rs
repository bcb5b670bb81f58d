//! Keeps the data of jobs beyond the usual time, while a project or a correction needs it.
//!
//! Each round of garbage collection first advances `kept_at_ms` of these jobs. When the need ends,
//! the usual time begins. So deleting a project or taking a job out of it deletes no data at once.

use super::names::named;
use super::project::jobs_of_project;
use super::{Result, Store};
use server::query::{Columns as _, sql};
use shared::ids::{DAY_MS, UnixMs};

/// For each project with data: when its last job ended, or `$1` if one is open. Without `+ 0`,
/// SQLite builds an index on that flag, and reads all retained jobs for each job of a project.
const LAST_WORK: &str = "SELECT c.name, MAX(COALESCE(j.ended_at_ms, $1)) AS at_ms \
     FROM projects c CROSS JOIN job_faces f CROSS JOIN jobs o CROSS JOIN jobs j \
     WHERE c.hidden = 0 AND f.project = c.name AND f.hidden = 0 AND o.num = f.job \
     AND (j.num = o.num OR j.parent = o.id) AND j.blobs_deleted + 0 = 0 GROUP BY c.name";

/// Keeps the ended jobs with these numbers as if they had ended at `$1`.
macro_rules! keep {
    ($($jobs:expr),+) => {
        concat!(
            "UPDATE jobs SET kept_at_ms = $1 WHERE kept_at_ms < $1 AND ended_at_ms < $1 \
             AND blobs_deleted = 0 AND num IN (",
            $($jobs,)+
            ")"
        )
    };
}
const KEEP_PROJECT: &str = keep!(jobs_of_project!("$2"));
/// Jobs that show their result or picture in a project, with their reruns.
const KEEP_SHOWN: &str = named!(keep!(
    "SELECT j.num FROM projects c CROSS JOIN job_faces f CROSS JOIN jobs o CROSS JOIN jobs j \
     WHERE c.hidden = 0 AND f.project = c.name AND f.hidden = 0 AND f.shown > {Shown::Progress} AND o.num = f.job \
     AND (j.num = o.num OR j.parent = o.id)"
));
/// Jobs with an open correction, with their reruns.
const KEEP_CORRECTED: &str = keep!(
    "SELECT j.num FROM corrections k CROSS JOIN jobs c CROSS JOIN jobs j WHERE c.id = k.job_id \
     AND c.ended_at_ms IS NULL AND (j.id = k.original_id OR j.parent = k.original_id)"
);

impl Store {
    pub(super) async fn keep_needed_jobs(&self, now: UnixMs) -> Result<()> {
        // The end of this day, so that each row changes only once a day.
        let tonight = UnixMs(now.0 / DAY_MS * DAY_MS).plus(DAY_MS);
        for row in sql!(LAST_WORK, tonight).fetch_all(&self.reader).await? {
            let keep = sql!(KEEP_PROJECT, row.time("at_ms")?, row.string("name")?);
            keep.execute(&self.writer).await?;
        }
        for sql in [KEEP_SHOWN, KEEP_CORRECTED] {
            sql!(sql, tonight).execute(&self.writer).await?;
        }
        Ok(())
    }
}
