//! Shows who may read a source (`GET sources/{name}/readers`), and whether the caller may (`GET
//! sources/{name}/access`).

use super::super::auth::{Caller, Reader};
use super::super::extract::Path;
use super::super::shares::Network;
use super::super::{Api, ApiError};
use super::reading::{access as access_of, by_name};
use axum::Json;
use axum::extract::State;
use shared::api::problem::Problem;
use shared::api::sources::{Readers, SourceAccess};
use std::sync::Arc;

/// The keys that may read a source, besides its owner.
///
/// If everybody may read it, only keys with a Grant are named.
#[utoipa::path(get, path = "/api/v1/sources/{name}/readers", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    responses((status = 200, body = Readers), (status = 404, body = Problem)))]
pub(in super::super) async fn readers(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
) -> Result<Json<Readers>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    by_name(&api, &name).await?;
    Ok(Json(read(&api, &name).await?))
}

/// The readers of a source that exists.
pub(super) async fn read(api: &Api, name: &str) -> Result<Readers, ApiError> {
    let now = api.hub.time().now();
    let (last_grant, readers) = api.store.source_readers(name, now).await?;
    Ok(Readers {
        last_grant,
        readers,
    })
}

/// What the caller may do with a source.
#[utoipa::path(get, path = "/api/v1/sources/{name}/access", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    responses((status = 200, body = SourceAccess), (status = 404, body = Problem)))]
pub(in super::super) async fn access(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Path(name): Path<String>,
) -> Result<Json<SourceAccess>, ApiError> {
    let newest = by_name(&api, &name).await?;
    // Permissions are public, and anybody can make keys to ask with. So the nonce is not used up:
    // it would take memory that submitters need.
    Ok(Json(match caller {
        Caller::Key(signer) => access_of(&api, &name, signer.key).await?,
        Caller::Token(_) => SourceAccess {
            may_read: newest.is_kept(),
            until_ms: None,
            asked_at_ms: None,
        },
    }))
}
