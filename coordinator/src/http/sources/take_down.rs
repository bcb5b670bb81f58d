//! Takes a source down as an admin (`POST sources/{name}/take-down`). Its owner publishes a version
//! without chunks instead.

use super::super::auth::Admin;
use super::super::extract::{Json, Path};
use super::super::plain_text::check_reason;
use super::super::{Api, ApiError};
use super::publish::{add, begin, complete};
use super::reading::by_name;
use crate::background::deletions::TakeDown;
use crate::store::{DELETED_ON_REQUEST, NewVersion, VersionRecord, WhichSource};
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::sources::{SourcePublished, TakeDownSource};
use shared::crypto::merkle::empty_root;
use shared::source::{MAX_ABOUT_BYTES, Source};
use std::sync::Arc;

/// Reason on the ledger when an admin deletes a source.
const DELETED_BY_ADMIN: &str = "deleted by an admin";

/// Takes a source down: nobody can read it any longer, or publish under its name.
///
/// The leader signs a version without data. A source that an admin has taken down already is not
/// changed.
#[utoipa::path(post, path = "/api/v1/sources/{name}/take-down", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    request_body = TakeDownSource, responses(
    (status = 200, body = SourcePublished), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn take_down(
    State(api): State<Arc<Api>>,
    Admin(token): Admin,
    Path(name): Path<String>,
    Json(request): Json<TakeDownSource>,
) -> Result<axum::Json<SourcePublished>, ApiError> {
    check_reason(&request.reason, MAX_ABOUT_BYTES)?;
    let newest = by_name(&api, &name).await?;
    if newest.is_admin_take_down() {
        return Ok(axum::Json(complete(newest.id)));
    }
    let detail = format!("{name}: {}", request.reason);
    // This reason would mark the version as the owner's own deletion.
    let reason = if request.reason == DELETED_ON_REQUEST {
        DELETED_BY_ADMIN.to_owned()
    } else {
        request.reason
    };
    let published = take_down_as_leader(&api, newest, reason).await?;
    api.audit(&token.id, "source.take_down", &detail).await?;
    Ok(axum::Json(published))
}

/// Takes down a source that an admin deletes, if it is published.
pub(in super::super) async fn take_down_to_delete(api: &Api, name: &str) -> Result<(), ApiError> {
    let newest = api.store.source_find(WhichSource::Newest(name)).await?;
    if let Some(newest) = newest.filter(|newest| !newest.is_admin_take_down()) {
        take_down_as_leader(api, newest, DELETED_BY_ADMIN.to_owned()).await?;
    }
    Ok(())
}

impl TakeDown for Api {
    async fn take_down(&self, newest: VersionRecord, reason: &str) -> Result<(), ApiError> {
        take_down_as_leader(self, newest, reason.to_owned())
            .await
            .map(drop)
    }
}

/// Signs the version behind `newest`, which has no data, and queues it for the ledger.
async fn take_down_as_leader(
    api: &Api,
    newest: VersionRecord,
    reason: String,
) -> Result<SourcePublished, ApiError> {
    let source = Source {
        version: newest.newest.saturating_add(1),
        before: Some(newest.id),
        owner_key: api.leader.submitter_key(),
        copy_of: None,
        made_by: None,
        about: reason,
        chunk_count: 0,
        bytes: 0,
        root: empty_root(),
        keep: 0,
        ..newest.source
    };
    let signed = source.sign(api.chain, &api.leader);
    let signed = signed.map_err(ApiError::internal)?;
    let new = NewVersion {
        id: source.id(api.chain),
        source: &source,
        signed: &signed,
        chunks: &[],
        leaves_sha256: None,
        added: (0, 0),
        is_by_leader: true,
    };
    add(api, &new).await?;
    begin(api, new.id).await
}
