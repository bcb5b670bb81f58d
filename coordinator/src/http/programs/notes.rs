//! Notes of a program (`POST programs/{program}/notes`): what its publisher says beside the
//! manifest.

use super::super::extract::Path;
use super::super::posted::{Posted, PostedBody};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError};
use super::{find, refuse_former_leader, view};
use axum::Json;
use axum::extract::State;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::programs::{ProgramView, SignedNotes};
use shared::api::tokens::Scope;
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::program::notes::{MAX_NOTES_BYTES, Notes, NotesError};
use std::sync::Arc;

impl PostedBody for SignedNotes {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::ProgramsWrite;
    /// The longest notes in base64, the statement, and some room.
    const MAX_BYTES: usize = MAX_NOTES_BYTES * 2;
    const IS_POSTING: bool = true;
}

/// Replaces the notes of a published version.
///
/// Notes are JSON, signed by the publisher. Readers ignore fields that they do not know. Notes that
/// are older than the present ones are refused.
#[utoipa::path(post, path = "/api/v1/programs/{program}/notes", tag = "programs",
    params(("program" = String, Path, description = "NAME@VERSION", example = "wordcount@1.0.0",
        pattern = "^[a-z][a-z0-9-]{1,39}@[^/]{1,64}$")),
    request_body = SignedNotes, responses(
    (status = 200, body = ProgramView), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 404, body = Problem), (status = 422, body = Problem),
))]
pub(in super::super) async fn set(
    State(api): State<Arc<Api>>,
    Path(program): Path<String>,
    Posted { body, .. }: Posted<SignedNotes>,
) -> Result<Json<ProgramView>, ApiError> {
    let record = find(&api, &program).await?;
    refuse_former_leader(&api, record.prog.publisher_key)?;
    let invalid =
        |field, detail: String| ApiError::field(ProblemCode::ProgramInvalid, field, detail);
    let verified = body.verify(|body| {
        let (about, _) = Notes::verified(api.chain, &record.prog, &body.statement, &body.notes)
            .map_err(|error| invalid(field_of(&error), error.to_string()))?;
        Ok((record.prog.publisher_key, about))
    })?;
    let (body, about) = verified.admit(&api).await?;

    let now = api.clock.now();
    // Notes from the future would block all others until that time.
    if about.time_ms.since(now) > MAX_SKEW_MS {
        let detail = "the notes are signed in the future; check this machine's clock";
        return Err(invalid("/statement", detail.to_owned()));
    }
    let is_set = api.store.program_set_notes(&api.lease, &about, &body);
    if !is_set.await? && record.notes.as_ref() != Some(&body) {
        let detail = format!("{program} has later notes already; sign these again");
        return Err(invalid("/statement", detail));
    }
    Ok(Json(view(&api, find(&api, &program).await?).await?))
}

const fn field_of(error: &NotesError) -> &'static str {
    match error {
        NotesError::TooLarge(_) | NotesError::Json(_) => "/notes",
        NotesError::Statement(_)
        | NotesError::Other
        | NotesError::Stranger
        | NotesError::BadSignature => "/statement",
    }
}
