//! Shared data (`sources`): versions of data that others may read (docs/spec/SOURCES.md).
//! [`reading`] alone decides who may read it.

pub(super) mod access_requests;
mod behind;
pub(super) mod chain;
pub(super) mod events;
pub(super) mod grants;
pub(super) mod publish;
pub(super) mod readers;
pub(super) mod reading;
pub(super) mod show;
pub(super) mod take_down;

use crate::store::SourceRecord;
use shared::api::sources::{SourceView, VersionView};
use shared::ids::Digest;

/// A source with one of its versions, as lists show it.
fn view(record: SourceRecord) -> SourceView {
    SourceView {
        owner_key: record.owner_key,
        newest: record.newest,
        first_kept: record.first_kept,
        jobs: record.jobs,
        version: version_view(record),
        copies: Vec::new(),
        made_with: None,
        signed_by: Vec::new(),
        behind: None,
        written_by: None,
        doubts: None,
        verdict: None,
    }
}

fn version_view(record: SourceRecord) -> VersionView {
    let kept = record.is_kept();
    // Versions without data are all equal, which says nothing.
    let has_data = !record.source.takes_down();
    let (new_chunks, new_bytes) = record.added;
    let source = record.source;
    VersionView {
        name: source.name,
        version: source.version,
        source_id: record.id,
        title: source.title,
        about: source.about,
        reach: source.reach,
        split: source.split,
        chunk_count: source.chunk_count,
        bytes: source.bytes,
        new_chunks,
        new_bytes,
        published_at_ms: record.published_at_ms,
        index: Some(record.index),
        kept,
        owners: if has_data { record.owners } else { 1 },
        copy_of: source.copy_of,
        made_by: source.made_by,
        leaves_sha256: record.leaves_sha256.unwrap_or(Digest::NONE),
        source: record.signed,
    }
}
