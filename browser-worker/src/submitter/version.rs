//! Versions of shared data, as the input of jobs.

use super::api::Api;
use super::prepare::{empty_facts, preview};
use super::trial::DATA;
use page_protocol::submit::{Cause, ErrorCode, PageError, SplitFacts};
use shared::api::problem::ProblemCode;
use shared::ids::SourceId;
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use shared::program::manifest::{AcceptedSplits, DefaultSplit};
use shared::source::Source;
use std::cell::RefCell;
use std::rc::Rc;
use submitter::sources::VerifiedSource;
use submitter::trial::TrialInput;

/// A version that a job can read, as its owner has signed it.
#[derive(Debug, Clone)]
pub(super) struct Version {
    pub(super) id: SourceId,
    pub(super) source: Rc<Source>,
    pub(super) split: SplitSpec,
}

/// The version, facts about its chunks for the page, and the first chunk.
type Found = (Version, SplitFacts, Rc<TrialInput>);

/// The last version that was found.
#[derive(Debug, Default)]
pub(super) struct VersionCache(RefCell<Option<Found>>);

impl VersionCache {
    /// Finds a version by `NAME`, which stands for the newest one, `NAME@VERSION` or its id. Fails
    /// if the program does not accept its split, or if this key may not read it.
    pub(super) async fn find(
        &self,
        api: &Api,
        wanted: &str,
        accepted: &AcceptedSplits,
    ) -> Result<Found, PageError> {
        if wanted.is_empty() {
            return Err(PageError::new(ErrorCode::NoInput, "no data is chosen"));
        }
        let (view, VerifiedSource { id, source }) = api.find_version(wanted).await?;
        let name = source.label();
        let wrong =
            |detail: String| PageError::new(ErrorCode::Split, detail).caused_by(Cause::Split);
        let split = source.split.parse::<SplitSpec>();
        let split = split.map_err(|error| wrong(error.to_string()))?;
        if !accepted.takes(&split) {
            let detail = format!("{name} is cut by {split}, which the program does not take");
            let DefaultSplit::Data(needed) = &accepted.default else {
                return Err(wrong(detail));
            };
            let cause = Cause::OtherSplit {
                found: split.to_string(),
                needed: needed.to_string(),
            };
            return Err(PageError::new(ErrorCode::Split, detail).caused_by(cause));
        }
        let chunks = api.source_chunks(&view.version).await;
        let chunks = chunks.map_err(|error| match error.code() {
            Some(ProblemCode::Unauthenticated) => {
                PageError::new(ErrorCode::NoKey, error.to_string())
            }
            _ => error.into(),
        })?;
        // Only now is it known that the data still exists, and that this key may still read it.
        if let Some(last) = &*self.0.borrow()
            && last.0.id == id
        {
            return Ok(last.clone());
        }
        let lengths = chunks.iter().map(|leaf| match leaf {
            Leaf::Chunk { len, .. } => *len,
            Leaf::Range { .. } | Leaf::Subset { .. } => 0,
        });
        let longest_bytes = lengths.max().unwrap_or(0);
        let Some(Leaf::Chunk { sha256, len }) = chunks.first() else {
            let detail = format!("{name} has no data");
            return Err(PageError::new(ErrorCode::NoInput, detail));
        };
        let first = api.source_blob(id, *sha256, *len).await?;
        let facts = SplitFacts {
            task_count: source.chunk_count,
            total_bytes: source.bytes,
            longest_bytes,
            first: vec![preview(&first)],
            source: Some(name),
            ..empty_facts(source.split.clone())
        };
        let mut first = TrialInput::of_source(split.clone(), first.to_vec(), DATA);
        first.has_unread_tasks = chunks.len() > 1;
        let version = Version {
            id,
            source: Rc::new(source),
            split,
        };
        let found: Found = (version, facts, Rc::new(first));
        self.0.replace(Some(found.clone()));
        Ok(found)
    }
}

/// `NAME@VERSION` of the version with this id. `None` if the server does not know it, as storage
/// nodes do not.
pub(super) async fn name_of(api: &Api, id: SourceId) -> Option<String> {
    let (_, found) = api.find_version(&id.to_string()).await.ok()?;
    Some(found.source.label())
}
