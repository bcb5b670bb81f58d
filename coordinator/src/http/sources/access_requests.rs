//! Keys that ask to read a source (`POST`, `GET` and `DELETE sources/{name}/wishes`).

use super::super::auth::{Caller, Reader};
use super::super::extract::{Path, Query};
use super::super::plain_text::{ASK_AGAIN_SECONDS, check_note};
use super::super::posted::{Claim, Posted, PostedBody};
use super::super::shares::Network;
use super::super::{Api, ApiError};
use super::reading::{access, by_name, check_not_taken_down};
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::request::Parts;
use serde::Deserialize;
use shared::api::Page;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sources::{AccessRequestView, AskToRead, SourceAccess};
use shared::api::tokens::Scope;
use shared::ids::{Digest, SubmitterKey};

use std::sync::Arc;

impl PostedBody for AskToRead {
    type Received = Self;
    const SCOPE: Scope = Scope::JobsWrite;
    const MAX_BYTES: usize = 4096;
    /// Everybody may ask, from anywhere.
    const IS_POSTING: bool = false;
}

/// Asks the owner of a source to let the caller's key read it.
///
/// A key asks once. The wish is kept for 30 days, or until the owner answers it.
#[utoipa::path(post, path = "/api/v1/sources/{name}/wishes", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$")),
    request_body = AskToRead, responses(
    (status = 200, body = SourceAccess), (status = 404, body = Problem), (status = 410, body = Problem),
))]
pub(in super::super) async fn ask(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(name): Path<String>,
    Posted { caller, body }: Posted<AskToRead>,
) -> Result<Json<SourceAccess>, ApiError> {
    // Its nonce is not used up: anybody can make keys, and asking again changes nothing.
    let Caller::Key(signer) = caller else {
        let detail = "a token has no key that could be let in: sign the request";
        return Err(ApiError::new(ProblemCode::Unauthenticated, detail));
    };
    check_note(&body.note)?;
    let _turn = api.shares.turn(network).await?;
    check_not_taken_down(&by_name(&api, &name).await?)?;
    let before = access(&api, &name, signer.key).await?;
    if before.may_read || before.asked_at_ms.is_some() {
        return Ok(Json(before));
    }
    let (network, now) = (api.shares.pseudonym(network), api.clock.now());
    let asking = api
        .store
        .source_ask(&name, signer.key, &body.note, network, now);
    asking.await?;
    let after = access(&api, &name, signer.key).await?;
    if after.may_read || after.asked_at_ms.is_some() {
        return Ok(Json(after));
    }
    let detail = format!(
        "too many keys wait for an answer of the owner of {name}, in all or from your network; ask later, or send the owner your key"
    );
    Err(ApiError::later(
        ProblemCode::RateLimited,
        ASK_AGAIN_SECONDS,
        detail,
    ))
}

/// Which requests are listed.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct RequestFilter {
    /// Those that were granted, in place of those that wait: the 1,000 newest.
    #[serde(default)]
    granted: bool,
}

/// Who asks to read a source, newest first. For its owner.
///
/// All are on one page.
#[utoipa::path(get, path = "/api/v1/sources/{name}/wishes", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$"), RequestFilter),
    responses((status = 200, body = Page<AccessRequestView>), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn list(
    State(api): State<Arc<Api>>,
    Reader(caller): Reader,
    Query(filter): Query<RequestFilter>,
    Path(name): Path<String>,
) -> Result<Json<Page<AccessRequestView>>, ApiError> {
    let owner = by_name(&api, &name).await?.owner_key;
    if !caller.may_see(owner) {
        let detail = format!("only its owner, the key {owner}, sees who asks to read {name}");
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    caller.read_once(&api)?;
    Ok(Json(Page {
        items: api.store.access_requests(&name, filter.granted).await?,
        next_page_token: String::new(),
    }))
}

/// Whose request is declined.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
pub(in super::super) struct Declined {
    /// The key that asks. If absent, all keys.
    key: Option<SubmitterKey>,
}

/// Declines requests to read a source. For its owner.
///
/// Nothing is written to the ledger, and the keys may ask again.
#[utoipa::path(delete, path = "/api/v1/sources/{name}/wishes", tag = "sources",
    params(("name" = String, Path, example = "logs", pattern = "^[a-z][a-z0-9-]{1,39}$"), Declined),
    responses((status = 204, description = "They do not ask any longer"), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn decline(
    State(api): State<Arc<Api>>,
    Path(name): Path<String>,
    Query(Declined { key }): Query<Declined>,
    parts: Parts,
) -> Result<StatusCode, ApiError> {
    let claim = Claim::of(&parts, &api, &[Scope::Admin]).await?;
    let caller = claim.prove(&parts, &api, Digest::of(&[])).await?;
    let owner = by_name(&api, &name).await?.owner_key;
    if !caller.may_see(owner) {
        let detail = format!("only its owner, the key {owner}, declines requests to read {name}");
        return Err(ApiError::new(ProblemCode::Forbidden, detail));
    }
    caller.change_once(&api).await?;
    let declined = api.store.source_decline(&name, key).await?;
    if let Caller::Token(_) = caller {
        let detail = format!("{name}: {declined}");
        api.audit(&caller.name(), "source.decline", &detail).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}
