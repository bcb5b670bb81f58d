//! What jobs were posted with, so that the user can duplicate them: the settings of each job, and
//! the files of the last one. If storing fails, a copy is made from what the server has.

use super::records::{self, array, blobs, field, record};
use super::{DraftFiles, Kind, Snapshot};
use crate::database::{Database, DatabaseError};
use page_protocol::submit::{Draft, UnusedEntries};
use shared::ids::JobId;

/// The record with the files. It names their job, so they cannot pass for those of another.
const FILES: &str = "posted";
const JOB: &str = "job";
/// Beginning of the names of settings in the database of keys, where earlier releases stored them
/// too.
const SETTINGS: &str = "draft-";

pub(in crate::submitter) async fn keep(job: JobId, posted: &Snapshot) {
    let used = Draft {
        unused: UnusedEntries::default(),
        ..posted.draft.clone()
    };
    if let Ok(text) = serde_json::to_string(&used)
        && let Ok(database) = Database::open().await
    {
        let _ = database.put(&settings_name(job), &text.into()).await;
    }
    let files = posted.used_files().storable();
    let kinds = Kind::ALL.map(|kind| (kind.name(), array(files.get(kind))));
    let record = record(kinds.into_iter().chain([(JOB, job.to_string().into())]));
    if let Ok(database) = records::open().await {
        // The old files go first, to make space.
        let _ = database.remove(FILES).await;
        let _ = database.replace(FILES, &record).await;
    }
}

/// The settings of a job that was posted in this browser.
pub(in crate::submitter) async fn draft(job: JobId) -> Option<Draft> {
    let database = Database::open().await.ok()?;
    let text = database.get(&settings_name(job)).await.ok()?.as_string()?;
    serde_json::from_str(&text).ok()
}

/// The settings and files of a job, if it is the last one that was posted in this browser.
pub(in crate::submitter) async fn snapshot(job: JobId) -> Option<Snapshot> {
    let record = records::open().await.ok()?.get(FILES).await.ok()?;
    if field(&record, JOB).as_string()? != job.to_string() {
        return None;
    }
    let mut files = DraftFiles::default();
    for kind in Kind::ALL {
        files.set(kind, blobs(&field(&record, kind.name())));
    }
    let draft = draft(job).await?;
    Some(Snapshot { draft, files })
}

/// The jobs whose settings or files are stored.
pub(super) async fn jobs() -> Result<Vec<JobId>, DatabaseError> {
    let names = Database::open().await?.names().await?;
    let ids = names.iter().filter_map(|name| name.strip_prefix(SETTINGS));
    let mut jobs: Vec<JobId> = ids.filter_map(|id| id.parse().ok()).collect();

    jobs.extend(job_of_files(&records::open().await?).await?);
    Ok(jobs)
}

/// Deletes the settings and files of a job.
pub(super) async fn forget(job: JobId) -> Result<(), DatabaseError> {
    let database = records::open().await?;
    if job_of_files(&database).await? == Some(job) {
        database.remove(FILES).await?;
    }

    Database::open().await?.remove(&settings_name(job)).await
}

async fn job_of_files(database: &Database) -> Result<Option<JobId>, DatabaseError> {
    let job = field(&database.get(FILES).await?, JOB).as_string();
    Ok(job.and_then(|job| job.parse().ok()))
}

fn settings_name(job: JobId) -> String {
    format!("{SETTINGS}{job}")
}
