//! Notes of a job's program, as far as the coordinator uses them: which exit codes are answers, and
//! which jobs draw a picture.

use super::super::{Api, ApiError};
use super::decode;
use crate::store::{JobRecord, ProgramRecord};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::SubmitterKey;
use shared::program::manifest::Manifest;
use shared::program::notes::Notes;
use shared::program::picture::PictureShape;
use shared::vote::outcome::Outcome;

/// The notes that count for a job of this submitter; empty if there are none.
///
/// Their signature was checked when they were set. They must be the author's or the submitter's
/// own, as in [`Notes::of_job`].
pub(super) fn notes_for(program: &ProgramRecord, submitter: SubmitterKey) -> Notes {
    let (prog, manifest) = (&program.prog, Manifest::parse(&program.manifest));
    let is_named = manifest
        .is_ok_and(|manifest| manifest.name == prog.name && manifest.version == prog.version);
    if !is_named && prog.publisher_key != submitter {
        return Notes::default();
    }
    let notes = program.notes.as_ref();
    let notes = notes.and_then(|signed| Notes::parse(&signed.notes).ok());
    notes.unwrap_or_default()
}

/// The notes that count for a recorded job.
pub(super) async fn notes_of(api: &Api, record: &JobRecord) -> Result<Notes, ApiError> {
    let program = match record.job.program.split_once('@') {
        Some((name, version)) => api.store.program_by_name(name, Some(version)).await?,
        None => None,
    };
    let notes = program.map(|program| notes_for(&program, record.job.submitter_key));
    Ok(notes.unwrap_or_default())
}

/// The picture that a job draws, by these notes.
pub(super) fn picture(record: &JobRecord, notes: &Notes) -> Result<Option<PictureShape>, ApiError> {
    let Some(picture) = &notes.picture else {
        return Ok(None);
    };
    Ok(PictureShape::of(picture, &decode(record)?))
}

/// Number of failed tasks whose exit code is an answer.
pub(super) async fn answers(
    api: &Api,
    record: &JobRecord,
    program: Option<&ProgramRecord>,
) -> Result<u32, ApiError> {
    let Some(program) = program.filter(|_| record.failed > 0) else {
        return Ok(0);
    };
    let codes = notes_for(program, record.job.submitter_key).success_exit_codes;
    if codes.is_empty() {
        return Ok(0);
    }
    let codes = SuccessCodes::Listed(codes);
    let ended = api.store.exit_codes(record.num).await?;
    let accepted = ended
        .iter()
        .filter(|(code, _)| codes.accept(&Outcome::exit(*code, &[], 0)));
    Ok(accepted.map(|(_, tasks)| tasks).sum())
}
