//! Publishes a version of a source (`POST sources`): records it and answers which chunks are still
//! missing. It can be posted again to ask for them.

mod contents;
pub(in super::super) mod origin;

use super::super::ledger_features::require;
use super::super::posted::{Posted, PostedBody, check_may_post};
use super::super::quotas::{check_chunks, lengths};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError};
use crate::standing_jobs::writer::taken_down_by_admin;
use crate::store::{NewVersion, SourceAdded, WhichSource};
use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use contents::{Contents, check_texts, check_version};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sources::{PublishSource, SourcePublished};
use shared::api::tokens::Scope;
use shared::ids::SourceId;
use shared::ledger::feature;
use shared::source::Source;
use std::sync::Arc;

/// Maximum number of missing chunks that an answer names.
const MAX_MISSING: u32 = 10_000;
/// When to publish again while another version is on its way to the ledger, seconds.
const BUSY_SECONDS: u64 = 5;

impl PostedBody for PublishSource {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::JobsWrite;
    /// 65,536 leaves and the version in base64, and some room.
    const MAX_BYTES: usize = 4 << 20;
    const IS_POSTING: bool = true;
    /// A version that takes its source down, in base64, and some room.
    const NARROWING_BYTES: usize = 8192;
}

/// Publishes the next version of a source.
///
/// The answer has the version's id and the chunks that its owner must still upload. The version is
/// published once none is missing and it is on the ledger. A key that may not post can only take
/// its source down.
#[utoipa::path(post, path = "/api/v1/sources", tag = "sources", request_body = PublishSource,
    responses(
    (status = 200, body = SourcePublished), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 409, body = Problem), (status = 410, body = Problem), (status = 422, body = Problem),
    (status = 429, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn publish(
    State(api): State<Arc<Api>>,
    parts: Parts,
    Posted { caller, body }: Posted<PublishSource>,
) -> Result<Json<SourcePublished>, ApiError> {
    let verified = body.verify(|body| {
        let source = check_version(&api, &caller, &body.source)?;
        Ok((source.owner_key, source))
    })?;
    let (body, source) = verified.admit(&api).await?;

    let id = source.id(api.chain);
    if api.store.source_find(WhichSource::Id(id)).await?.is_some() {
        // It stays published, even if a check would fail by now.
        return Ok(Json(complete(id)));
    }
    if !takes_down_own_data(&api, &source).await? {
        check_may_post(&api, &parts, &caller).await?;
    }
    check_texts(&source)?;
    require(&api, feature::SOURCES).await?;
    record(&api, &source, &body.source, body.leaves).await?;
    Ok(Json(begin(&api, id).await?))
}

/// Whether the version takes down data of its signer that is still published.
async fn takes_down_own_data(api: &Api, source: &Source) -> Result<bool, ApiError> {
    if !source.takes_down() {
        return Ok(false);
    }
    let newest = api.store.source_find(WhichSource::Newest(&source.name));
    let newest = newest.await?;
    Ok(newest.is_some_and(|newest| newest.owner_key == source.owner_key && newest.is_kept()))
}

/// Queues versions for the ledger whose last chunk has just come. They wait if a storage node does
/// not know shared data by now: their owner hears that when posting them again.
pub(in super::super) async fn begin_versions(
    api: &Api,
    complete: &[SourceId],
) -> Result<(), ApiError> {
    if complete.is_empty() {
        return Ok(());
    }
    match require(api, feature::SOURCES).await {
        Ok(()) => {}
        Err(ApiError::Refused(_)) => return Ok(()),
        Err(error) => return Err(error),
    }
    for id in complete {
        api.store.source_begin(&api.lease, *id).await?;
    }
    Ok(())
}

/// Checks the data of a version and records it with the list of its chunks. Call [`begin`] next.
pub(in super::super) async fn record(
    api: &Api,
    source: &Source,
    signed: &[u8],
    leaves: Vec<u8>,
) -> Result<(), ApiError> {
    let contents = Contents::check(api, source, leaves).await?;
    origin::check(api, source, &contents.chunks).await?;
    // The outputs of a job are stored already.
    if source.made_by.is_none() {
        check_chunks(
            api,
            source.owner_key,
            &lengths(contents.chunks.iter().copied()),
        )
        .await?;
    }
    if source.is_empty() {
        require(api, feature::EMPTY).await?;
        // Nobody needs to upload the empty chunk.
        let now = api.clock.now();
        let chunk = api.store.blob_put(&[], now).await?;
        let owned = api.store.blob_own(source.owner_key, chunk.sha256, 0, now);
        owned.await?;
    }
    let mut leaves_sha256 = None;
    if !contents.list.is_empty() {
        // Storing a known list again makes it young, so that it is not deleted before the version
        // refers to it.
        let stored = api.store.blob_put(&contents.list, api.clock.now());
        leaves_sha256 = Some(stored.await?.sha256);
    }
    let new = NewVersion {
        id: source.id(api.chain),
        source,
        signed,
        chunks: &contents.chunks,
        leaves_sha256,
        added: contents.added,
        is_by_leader: false,
    };
    add(api, &new).await
}

pub(super) async fn add(api: &Api, new: &NewVersion<'_>) -> Result<(), ApiError> {
    let room = api.config.limits.source_bytes;
    let adding = api
        .store
        .source_add(&api.lease, new, Some(room), api.clock.now());
    check_added(new.source, adding.await?, room)
}

/// Queues a version for the ledger if all its chunks are there. Otherwise the answer names those
/// that are missing.
pub(in super::super) async fn begin(api: &Api, id: SourceId) -> Result<SourcePublished, ApiError> {
    if api.store.source_is_complete(id).await? {
        api.store.source_begin(&api.lease, id).await?;
        return Ok(complete(id));
    }
    let missing = api.store.source_missing(id, MAX_MISSING).await?;
    Ok(SourcePublished {
        source_id: id,
        missing: missing.items,
        missing_total: api.store.source_missing_total(id).await?,
    })
}

/// The answer for a version that needs no more chunks.
pub(super) const fn complete(source_id: SourceId) -> SourcePublished {
    SourcePublished {
        source_id,
        missing: Vec::new(),
        missing_total: 0,
    }
}

fn check_added(source: &Source, added: SourceAdded, room: u64) -> Result<(), ApiError> {
    let name = &source.name;
    let refused = |code, detail| Err(ApiError::field(code, "/source", detail));
    match added {
        SourceAdded::New | SourceAdded::Existing => Ok(()),
        SourceAdded::NameTaken(owner) => {
            let detail = format!("the name {name} belongs to {owner}; choose another");
            refused(ProblemCode::NameTaken, detail)
        }
        SourceAdded::TakenDown => refused(ProblemCode::Forbidden, taken_down_by_admin(name)),
        SourceAdded::NotNext { version, .. } => {
            let detail = format!("version {version} of {name} comes next; publish again");
            refused(ProblemCode::VersionTaken, detail)
        }
        SourceAdded::Busy => {
            let detail =
                format!("another version of {name} is on its way to the ledger; try again");
            Err(ApiError::later(ProblemCode::Busy, BUSY_SECONDS, detail))
        }
        SourceAdded::NoRoom { bytes } => {
            let detail = format!(
                "the data of this key would have {bytes} bytes: at most {room}; keep fewer versions, or take down what nobody needs"
            );
            refused(ProblemCode::QuotaExceeded, detail)
        }
        SourceAdded::WrongLength { sha256, len } => {
            let detail = format!(
                "chunk {sha256} has {len} bytes in an earlier version of {name}: the list must say the same"
            );
            let code = ProblemCode::LeavesMismatch;
            Err(ApiError::field(code, "/leaves", detail))
        }
    }
}
