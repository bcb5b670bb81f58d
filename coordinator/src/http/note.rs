//! Notes that come with a request to read or to post.

use super::error::ApiError;
use shared::api::problem::ProblemCode;
use shared::api::sources::MAX_NOTE_CHARS;
use shared::text::plain::hidden_in;

/// When to ask again if too many requests wait for an answer, seconds.
pub(super) const ASK_AGAIN_SECONDS: u64 = 3600;

pub(super) fn check_note(note: &str) -> Result<(), ApiError> {
    let refused = |detail: String| {
        Err(ApiError::field(
            ProblemCode::InvalidRequest,
            "/note",
            detail,
        ))
    };
    let chars = note.chars().count();
    if chars > MAX_NOTE_CHARS {
        return refused(format!(
            "the note has {chars} characters: at most {MAX_NOTE_CHARS}"
        ));
    }
    if let Some(hidden) = hidden_in(note) {
        return refused(format!(
            "the note has {hidden}, which cannot be seen: plain text only"
        ));
    }
    Ok(())
}
