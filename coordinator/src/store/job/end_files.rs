//! Files for the ends of jobs that the ledger does not record, so that they outlive the database.
//!
//! A Done does not say whether an admin or a failure limit has stopped a job. And a job has only one
//! Done, so the ledger does not show that its repair was stopped or cancelled.

use super::{JobEnd, record_job_state, returning_job_state};
use crate::store::column::text;
use crate::store::{Lease, Result, Store, StoreError};
use platform::private_file;
use serde::{Deserialize, Serialize};
use server::query::sql;
use shared::ids::{JobId, UnixMs};
use std::path::Path;
use std::{fs, io};

/// Name of their folder in the data directory.
pub const JOB_ENDS_FOLDER: &str = "job-ends";
const EXTENSION: &str = "json";

const RESTORE: &str = returning_job_state!(
    "UPDATE jobs SET state = $2, end_reason = $3, cancel = $4, reason = $5, last_seq = last_seq + 1 \
     WHERE id = $1 AND ended_at_ms IS NOT NULL AND (state <> $2 OR COALESCE(reason, '') <> COALESCE($5, ''))"
);

#[derive(Debug, Serialize, Deserialize)]
struct EndFile {
    job_id: JobId,
    end: JobEnd,
    reason: Option<String>,
}

impl Store {
    /// Writes the file of a job, unless it has one: such an end is final. A failure is only logged,
    /// because an admin must be able to stop a job when the disk is full.
    pub(super) async fn write_end_file(&self, job_id: JobId, end: &JobEnd, reason: Option<&str>) {
        let Some(folder) = &self.job_ends else {
            return;
        };
        let path = folder.join(job_id.to_string()).with_extension(EXTENSION);
        let file = EndFile {
            job_id,
            end: end.clone(),
            reason: reason.map(str::to_owned),
        };
        let bytes = serde_json::to_vec(&file).expect("plain fields serialise");

        let writing = tokio::task::spawn_blocking(move || private_file::create(&path, &bytes));
        if let Err(error) = writing.await.expect("writing a file does not panic") {
            tracing::warn!(job.id = %job_id, %error, "the end of a job is recorded only in the database");
        }
    }

    /// Ends the jobs of a rebuilt database as their files say.
    pub async fn job_ends_restore(&self, lease: &Lease, now: UnixMs) -> Result<()> {
        let Some(folder) = self.job_ends.clone() else {
            return Ok(());
        };
        let reading = tokio::task::spawn_blocking(move || read_all(&folder));
        let files = reading.await.expect("reading files does not panic");

        for file in files.map_err(StoreError::EndFiles)? {
            let reason = file.reason.as_deref();
            let closing = self.job_close(lease, file.job_id, &file.end, reason, now);
            if closing.await?.is_none() {
                self.replace_end(lease, &file, now).await?;
            }
        }
        Ok(())
    }

    /// Corrects a job that has ended as its Done says.
    async fn replace_end(&self, lease: &Lease, file: &EndFile, now: UnixMs) -> Result<()> {
        let end = &file.end;
        let cancel = Some(end.cancel()).filter(|cancel| !cancel.is_empty());
        let restore = sql!(
            RESTORE,
            file.job_id,
            end.stage().word(),
            end.reason().number(),
            cancel,
            file.reason.as_deref().map(text)
        );

        let mut tx = self.tx("replace_end").await?;
        lease.check(&mut tx).await?;
        if let Some(row) = restore.fetch_optional(tx.conn()).await? {
            record_job_state(&mut tx, &row, now).await?;
        }
        tx.commit().await
    }
}

fn read_all(folder: &Path) -> io::Result<Vec<EndFile>> {
    private_file::make_folder(folder)?;

    let mut files = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        // A killed write leaves a temporary file with another ending.
        if path.extension().is_some_and(|ending| ending == EXTENSION) {
            let damaged = |error| io::Error::other(format!("{}: {error}", path.display()));
            files.push(serde_json::from_slice(&fs::read(&path)?).map_err(damaged)?);
        }
    }
    Ok(files)
}
