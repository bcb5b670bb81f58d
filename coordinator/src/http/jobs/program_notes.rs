//! Notes of a job's program, as far as the coordinator uses them: which exit codes are answers, and
//! which jobs draw a picture.

use super::super::{Api, ApiError};
use super::decode;
use crate::store::JobRecord;
use shared::ids::SubmitterKey;
use shared::program::notes::Notes;
use shared::program::picture::PictureShape;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The notes that count for a recorded job.
pub(super) async fn notes_of(api: &Api, record: &JobRecord) -> Result<Notes, ApiError> {
    let program = api.store.job_program(record).await?;
    let notes = program.map(|program| program.notes_for(record.job.submitter_key));
    Ok(notes.unwrap_or_default())
}

/// The picture that a job draws, by these notes.
pub(super) fn picture(record: &JobRecord, notes: &Notes) -> Result<Option<PictureShape>, ApiError> {
    let Some(picture) = &notes.picture else {
        return Ok(None);
    };
    Ok(PictureShape::of(picture, &decode(record)?))
}

/// Notes of programs, each read once. Whose jobs they concern depends on the submitter.
#[derive(Debug, Default)]
pub(in super::super) struct KnownNotes(BTreeMap<(String, SubmitterKey), Arc<Notes>>);

impl KnownNotes {
    pub(in super::super) async fn of(
        &mut self,
        api: &Api,
        record: &JobRecord,
    ) -> Result<Arc<Notes>, ApiError> {
        let key = (record.job.program.clone(), record.job.submitter_key);
        if let Some(notes) = self.0.get(&key) {
            return Ok(notes.clone());
        }
        let notes = Arc::new(notes_of(api, record).await?);
        self.0.insert(key, notes.clone());
        Ok(notes)
    }
}
