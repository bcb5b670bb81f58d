//! Failed tasks of a job: which of them are answers, and how many its submitter allows.

use crate::store::{JobRecord, ProgramRecord, Result, Store};
use server::query::{Columns as _, sql};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{JobId, SubmitterKey};
use shared::program::manifest::Manifest;
use shared::program::notes::Notes;
use shared::vote::outcome::Outcome;
use std::num::NonZeroU32;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FailureLimit {
    pub job: JobId,
    pub max_failures: u32,
}

const ADD_LIMIT: &str = "INSERT INTO failure_limits (job_id, max_failures) VALUES ($1, $2) \
     ON CONFLICT (job_id) DO NOTHING";
const DUE_LIMITS: &str = "SELECT l.job_id, l.max_failures FROM failure_limits l CROSS JOIN jobs j \
     WHERE j.id = l.job_id AND (j.failed >= l.max_failures OR j.ended_at_ms IS NOT NULL)";
const DELETE_LIMIT: &str = "DELETE FROM failure_limits WHERE job_id = $1";

impl ProgramRecord {
    /// The notes that count for a job of this submitter; empty if there are none.
    ///
    /// Their signature was checked when they were set. They must be the author's or the submitter's
    /// own, as in [`Notes::of_job`].
    pub fn notes_for(&self, submitter: SubmitterKey) -> Notes {
        let (prog, manifest) = (&self.prog, Manifest::parse(&self.manifest));
        let is_named = manifest
            .is_ok_and(|manifest| manifest.name == prog.name && manifest.version == prog.version);
        if !is_named && prog.publisher_key != submitter {
            return Notes::default();
        }
        let notes = self.notes.as_ref();
        let notes = notes.and_then(|signed| Notes::parse(&signed.notes).ok());
        notes.unwrap_or_default()
    }
}

impl Store {
    pub async fn job_program(&self, record: &JobRecord) -> Result<Option<ProgramRecord>> {
        match record.job.program.split_once('@') {
            Some((name, version)) => self.program_by_name(name, Some(version)).await,
            None => Ok(None),
        }
    }

    /// Number of failed tasks whose exit code is an answer, by the notes of the job's `program`.
    pub async fn job_answers(
        &self,
        record: &JobRecord,
        program: Option<&ProgramRecord>,
    ) -> Result<u32> {
        let Some(program) = program.filter(|_| record.failed > 0) else {
            return Ok(0);
        };
        let notes = program.notes_for(record.job.submitter_key);
        if notes.success_exit_codes.is_empty() {
            return Ok(0);
        }
        let codes = SuccessCodes::Listed(notes.success_exit_codes);
        let ended = self.exit_codes(record.num).await?;
        let accepted = ended
            .iter()
            .filter(|(code, _)| codes.accept(&Outcome::exit(*code, &[], 0)));
        Ok(accepted.map(|(_, tasks)| tasks).sum())
    }

    /// Call this before [`Store::job_add`], so that a crash leaves no job without its limit.
    pub async fn failure_limit_add(&self, job: JobId, max_failures: NonZeroU32) -> Result<()> {
        let add = sql!(ADD_LIMIT, job, max_failures.get());
        add.execute(&self.writer).await?;
        Ok(())
    }

    /// The limits of jobs that have ended, or that have reached them if answers count as failures.
    pub async fn failure_limits_due(&self) -> Result<Vec<FailureLimit>> {
        let rows = sqlx::query(DUE_LIMITS).fetch_all(&self.reader).await?;
        let limits = rows.iter().map(|row| {
            Ok(FailureLimit {
                job: row.id("job_id")?,
                max_failures: row.number("max_failures")?,
            })
        });
        limits.collect()
    }

    pub async fn failure_limit_delete(&self, job: JobId) -> Result<()> {
        sql!(DELETE_LIMIT, job).execute(&self.writer).await?;
        Ok(())
    }
}
