//! Checks the contents of a new version: its signature, its texts and its list of chunks.

use super::super::super::auth::Caller;
use super::super::super::{Api, ApiError};
use super::super::reading::chunk_list;
use crate::store::WhichSource;
use shared::api::problem::ProblemCode;
use shared::api::status::ServerLimits;
use shared::job::leaf::{Leaf, decode_chunk_list};
use shared::source::difference::added;
use shared::source::{Source, empty_chunk};
use shared::text::plain::{hidden_in, hidden_in_lines};
use std::collections::BTreeMap;

/// Decodes a version and checks its signature. The owner must have signed the request too.
pub(super) fn check_version(api: &Api, caller: &Caller, signed: &[u8]) -> Result<Source, ApiError> {
    let source = Source::decode_signed(api.chain, signed);
    let source = source.map_err(|error| invalid(error.to_string()))?;
    let owner = source.owner_key;
    match caller {
        Caller::Key(sender) if sender.key != owner => {
            let key = sender.key;
            let detail = format!("the version is signed by {owner}, the request by {key}");
            Err(invalid(detail))
        }
        _ => Ok(source),
    }
}

pub(super) fn invalid(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::SourceInvalid, "/source", detail)
}

pub(super) fn check_texts(source: &Source) -> Result<(), ApiError> {
    let texts = [
        ("title", hidden_in(&source.title)),
        ("description", hidden_in_lines(&source.about)),
        ("split", hidden_in(&source.split)),
    ];
    for (what, hidden) in texts {
        if let Some(hidden) = hidden {
            return Err(invalid(format!(
                "the {what} has {hidden}, which cannot be seen: plain text only"
            )));
        }
    }
    Ok(())
}

/// The chunks of a version.
#[derive(Debug)]
pub(super) struct Contents {
    pub(super) chunks: Vec<Leaf>,
    /// The chunks as they were posted, 40 bytes each.
    pub(super) list: Vec<u8>,
    /// What the version before lacks: the number of chunks, and their size.
    pub(super) added: (u32, u64),
}

impl Contents {
    /// Checks that `list` is the signed one and within the limits. This hashes up to 65,536 leaves,
    /// so it runs on a blocking thread.
    pub(super) async fn check(api: &Api, source: &Source, list: Vec<u8>) -> Result<Self, ApiError> {
        let newest = WhichSource::Newest(&source.name);
        let before = match api.store.source_find(newest).await? {
            Some(newest) => chunk_list(api, &newest).await?,
            None => Vec::new(),
        };
        let (source, limits) = (source.clone(), api.config.limits);
        let checking = tokio::task::spawn_blocking(move || {
            let chunks = check_chunks(&source, &list, &limits)?;
            let before = decode_chunk_list(&before).map_err(ApiError::internal)?;
            let added = added(&before, &chunks);
            Ok::<_, ApiError>(Self {
                chunks,
                list,
                added,
            })
        });
        checking.await.map_err(ApiError::internal)?
    }
}

fn check_chunks(
    source: &Source,
    list: &[u8],
    limits: &ServerLimits,
) -> Result<Vec<Leaf>, ApiError> {
    if source.chunk_count > limits.source_chunks {
        let detail = format!(
            "the version has {} chunks: this coordinator takes at most {}; use larger ones",
            source.chunk_count, limits.source_chunks
        );
        return Err(ApiError::field(ProblemCode::NotOffered, "/source", detail));
    }
    let mismatch = |detail: String| ApiError::field(ProblemCode::LeavesMismatch, "/leaves", detail);
    let chunks = source.leaves(list);
    let chunks = chunks.map_err(|error| mismatch(error.to_string()))?;
    if chunks == [empty_chunk()] {
        return Ok(chunks);
    }
    let max = limits.chunk_bytes;
    let mut lengths = BTreeMap::new();
    for (number, chunk) in chunks.iter().enumerate() {
        let Leaf::Chunk { sha256, len } = *chunk else {
            continue;
        };
        if !(1..=max).contains(&len) {
            return Err(mismatch(format!(
                "chunk {number} has {len} bytes: it must have 1 to {max}"
            )));
        }
        let first = *lengths.entry(sha256).or_insert(len);
        if first != len {
            return Err(mismatch(format!(
                "chunk {number} has {len} bytes: the same chunk has {first} earlier in the list"
            )));
        }
    }
    Ok(chunks)
}
