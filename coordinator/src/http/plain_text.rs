//! Checks texts that other people will read: reasons, which the ledger shows, and notes.

use super::ApiError;
use shared::api::problem::ProblemCode;
use shared::api::sources::MAX_NOTE_CHARS;
use shared::text::plain::{hidden_in, is_plain};

/// Fails unless the field `reason` of a request says something in plain text, with at most
/// `max_bytes` bytes.
pub(super) fn check_reason(reason: &str, max_bytes: usize) -> Result<(), ApiError> {
    let says_something = !reason.trim().is_empty();
    if says_something && reason.len() <= max_bytes && reason.chars().all(is_plain) {
        return Ok(());
    }
    let detail = format!("say why in plain text, with at most {max_bytes} bytes");
    Err(ApiError::field(
        ProblemCode::InvalidRequest,
        "/reason",
        detail,
    ))
}

/// When to ask again if too many requests wait for an answer, seconds.
pub(super) const ASK_AGAIN_SECONDS: u64 = 3600;

/// Checks the note that comes with a request to read or to post.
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_is_short_plain_text() {
        assert!(check_reason("It is slow.", 11).is_ok());
        for wrong in ["", " ", "It is slow!!", "slow\u{202e}"] {
            assert!(check_reason(wrong, 11).is_err(), "{wrong:?}");
        }
    }
}
