//! Versions of sources as a coordinator describes them.

use shared::api::sources::{SourceView, VersionView};
use shared::ids::{ChainId, Digest, UnixMs};
use shared::job::leaf::encode_list;
use shared::ledger::fixture;
use shared::source::Source;

/// A version on the ledger `chain`, whose entry is `entry`.
pub(crate) fn version_view(source: &Source, chain: ChainId, entry: Vec<u8>) -> VersionView {
    VersionView {
        name: source.name.clone(),
        version: source.version,
        source_id: source.id(chain),
        title: source.title.clone(),
        about: source.about.clone(),
        reach: source.reach,
        split: source.split.clone(),
        chunk_count: source.chunk_count,
        bytes: source.bytes,
        new_chunks: 0,
        new_bytes: 0,
        published_at_ms: UnixMs(0),
        index: None,
        kept: true,
        owners: 1,
        copy_of: None,
        made_by: None,
        leaves_sha256: Digest::of(&encode_list(&fixture::chunks(1))),
        source: entry,
    }
}

/// A source by its newest version.
pub(crate) fn source_view(source: &Source, chain: ChainId, entry: Vec<u8>) -> SourceView {
    SourceView {
        owner_key: source.owner_key,
        newest: source.version,
        first_kept: 1,
        jobs: 0,
        version: version_view(source, chain, entry),
        copies: Vec::new(),
        made_with: None,
        signed_by: Vec::new(),
        behind: None,
        written_by: None,
        doubts: None,
        verdict: None,
    }
}
