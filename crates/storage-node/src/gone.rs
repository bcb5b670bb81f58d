//! Expired outputs. Storage nodes delete outputs some days after their job's end, so a node that
//! catches up must accept old blocks without them.

use super::link::Link;
use super::wire::WhichMissing;
use shared::ids::Digest;

/// Returns those of `blobs` that neither `giver`, which provides their block, nor any of `others`
/// that answers still has. If `giver` does not answer, no blob counts as gone.
pub async fn gone(blobs: &[Digest], giver: &Link, others: &[Link]) -> Vec<Digest> {
    let mut question = WhichMissing {
        blobs: blobs.to_vec(),
    };
    match giver.which_missing(&question).await {
        Ok(missing) => question.blobs = missing.blobs,
        Err(error) => {
            tracing::debug!(%error, "asking for what is gone");
            return Vec::new();
        }
    }
    for other in others {
        if question.blobs.is_empty() {
            break;
        }
        match other.which_missing(&question).await {
            Ok(missing) => question.blobs = missing.blobs,
            Err(error) => tracing::debug!(%error, "asking for what is gone"),
        }
    }
    question.blobs
}
