//! Sources and standing jobs as a coordinator shows them.

use shared::api::jobs::Priority;
use shared::api::sources::{SourceView, VersionView};
use shared::api::standing_jobs::{StandingJobState, StandingJobView};
use shared::ids::{ChainId, Digest, UnixMs};
use shared::job::leaf::{Leaf, encode_list};
use shared::source::Source;
use shared::standing_job::SignedStandingJob;

/// A source by its newest version, whose entry is `entry`.
pub(crate) fn source_view(
    source: &Source,
    chain: ChainId,
    entry: Vec<u8>,
    chunks: &[Leaf],
) -> SourceView {
    let version = VersionView {
        name: source.name.clone(),
        version: source.version,
        source_id: source.id(chain),
        title: source.title.clone(),
        about: source.about.clone(),
        reach: source.reach,
        split: source.split.clone(),
        chunk_count: source.chunk_count,
        bytes: source.bytes,
        new_chunks: source.chunk_count,
        new_bytes: source.bytes,
        published_at_ms: UnixMs(0),
        index: None,
        kept: true,
        owners: 1,
        copy_of: source.copy_of,
        made_by: source.made_by,
        leaves_sha256: Digest::of(&encode_list(chunks)),
        source: entry,
    };
    SourceView {
        owner_key: source.owner_key,
        newest: source.version,
        first_kept: 1,
        jobs: 0,
        version,
        copies: Vec::new(),
        made_with: None,
        signed_by: Vec::new(),
        behind: None,
        written_by: None,
        doubts: None,
        verdict: None,
    }
}

/// A standing job that waits for the next version of `logs`.
pub(crate) fn standing_view(signed: &SignedStandingJob) -> StandingJobView {
    let standing = signed.standing_job();
    StandingJobView {
        standing_id: signed.id(),
        submitter_key: standing.submitter_key(),
        program: "upper@1.0.0".to_owned(),
        reads: "logs".to_owned(),
        publishes: standing.publishes.as_ref().map(|one| one.name.clone()),
        state: StandingJobState::Waiting,
        problem: None,
        end: None,
        runs: 0,
        most_runs: standing.runs,
        until_ms: standing.until_ms,
        created_at_ms: UnixMs(0),
        priority: Priority::Normal,
        newest_runs: Vec::new(),
        standing: signed.encode(),
        refuses_wrong_input: false,
    }
}
