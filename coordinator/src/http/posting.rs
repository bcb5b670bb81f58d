//! Who may post (`posting`): tells the caller, takes requests, and approves the operator's own browser.

use super::auth::{Caller, is_from_this_machine};
use super::plain_text::{ASK_AGAIN_SECONDS, check_note};
use super::posted::{Claim, Posted, PostedBody, posting_refusal};
use super::shares::Network;
use super::{Api, ApiError};
use axum::Json;
use axum::extract::State;
use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use platform::entropy::random_bytes;
use shared::api::keys::{ApproveOwnKey, AskToPost, PostingRequest, PostingRight};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::status::Submitters;
use shared::api::tokens::Scope;
use shared::ids::{Digest, SubmitterKey, to_hex};
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// Note on a key that was approved with the code.
const NOTE: &str = "opened the link of manyhands serve";

const APPROVED: PostingRight = PostingRight {
    may_post: true,
    asked_at_ms: None,
};

/// Makes the code of the link with which the operator's browser is approved.
pub fn approval_code() -> String {
    format!("mha_{}", to_hex(&random_bytes::<16>()))
}

impl PostedBody for ApproveOwnKey {
    type Received = Self;
    const SCOPE: Scope = Scope::Admin;
    const MAX_BYTES: usize = 4096;
    /// The key may not post yet.
    const IS_POSTING: bool = false;
}

impl PostedBody for AskToPost {
    type Received = Self;
    const SCOPE: Scope = Scope::JobsWrite;
    const MAX_BYTES: usize = 4096;
    /// The key may not post yet.
    const IS_POSTING: bool = false;
}

/// Whether the caller may post jobs and programs.
///
/// Without credentials: whether any key may, in requests like this one.
#[utoipa::path(get, path = "/api/v1/posting", tag = "jobs",
    responses((status = 200, body = PostingRight)))]
pub(super) async fn right(
    State(api): State<Arc<Api>>,
    parts: Parts,
) -> Result<Json<PostingRight>, ApiError> {
    if !parts.headers.contains_key(AUTHORIZATION) {
        let may_post =
            api.config.submitters == Submitters::Open && is_from_this_machine(&api, &parts);
        return Ok(Json(PostingRight {
            may_post,
            asked_at_ms: None,
        }));
    }
    let claim = Claim::of(&parts, &api, &[Scope::JobsWrite]).await?;
    // The nonce is not used up: anybody can make keys to ask with, and asking changes nothing.
    let caller = claim.prove(&parts, &api, Digest::of(&[])).await?;
    let may_post = claim.posting_refusal(&parts, &api).await?.is_none();
    let asked_at_ms = match caller {
        Caller::Key(signer) if !may_post => api.store.posting_asked_at(signer.key).await?,
        _ => None,
    };
    Ok(Json(PostingRight {
        may_post,
        asked_at_ms,
    }))
}

/// Asks the operator to approve the key that signs this request.
///
/// A key asks once. The request is kept for 30 days, or until an admin answers it.
#[utoipa::path(post, path = "/api/v1/posting/requests", tag = "jobs", request_body = AskToPost,
    responses((status = 200, body = PostingRight), (status = 400, body = Problem)))]
pub(super) async fn ask(
    State(api): State<Arc<Api>>,
    network: Network,
    parts: Parts,
    Posted { caller, body }: Posted<AskToPost>,
) -> Result<Json<PostingRight>, ApiError> {
    // Its nonce is not used up: anybody can make keys, and asking again changes nothing.
    let key = signing_key(&caller)?;
    check_note(&body.note)?;
    let _turn = api.shares.turn(network).await?;
    if posting_refusal(&api, &parts, key).await?.is_none() {
        return Ok(Json(APPROVED));
    }
    let request = PostingRequest {
        key,
        note: body.note,
        asked_at_ms: api.clock.now(),
    };
    api.store
        .posting_ask(&request, api.shares.pseudonym(network))
        .await?;
    let Some(asked_at_ms) = api.store.posting_asked_at(key).await? else {
        let detail = "too many keys wait for an answer, in all or from your network; ask later, or send the operator your key";
        return Err(ApiError::later(
            ProblemCode::RateLimited,
            ASK_AGAIN_SECONDS,
            detail,
        ));
    };
    Ok(Json(PostingRight {
        may_post: false,
        asked_at_ms: Some(asked_at_ms),
    }))
}

fn signing_key(caller: &Caller) -> Result<SubmitterKey, ApiError> {
    let Caller::Key(signer) = caller else {
        let detail = "a token has no key that could be approved: sign the request";
        return Err(ApiError::new(ProblemCode::Unauthenticated, detail));
    };
    Ok(signer.key)
}

/// Approves the key that signs this request, so that it may post.
///
/// It takes the code of the link that `manyhands serve` prints. The code works once.
#[utoipa::path(post, path = "/api/v1/posting", tag = "jobs", request_body = ApproveOwnKey,
    responses((status = 200, body = PostingRight), (status = 403, body = Problem)))]
pub(super) async fn approve(
    State(api): State<Arc<Api>>,
    Posted { caller, body }: Posted<ApproveOwnKey>,
) -> Result<Json<PostingRight>, ApiError> {
    // Its nonce is not used up: anybody can make keys, and the code works only once.
    let key = signing_key(&caller)?;
    let right = Json(APPROVED);
    if api.store.key_is_approved(key, api.clock.now()).await? {
        return Ok(right);
    }
    let is_right = api.config.approval_code == Digest::of(body.code.as_bytes());
    if !is_right || api.is_code_used.swap(true, Ordering::Relaxed) {
        let detail = format!(
            "this link is not valid, or a browser was approved with it already; an admin approves this one with `manyhands key approve {key}`"
        );
        return Err(ApiError::new(ProblemCode::NotApproved, detail));
    }
    let (store, now) = (api.store.clone(), api.clock.now());
    // Goes on if the browser leaves. Otherwise the code would be used up and approve no key.
    let approving = tokio::spawn(async move { store.key_approve(key, NOTE, now, None).await });
    if let Err(error) = approving.await.map_err(ApiError::internal)? {
        // The same browser may try again.
        api.is_code_used.store(false, Ordering::Relaxed);
        return Err(error.into());
    }
    api.audit(&caller.name(), "key.approve", &key.to_string())
        .await?;
    Ok(right)
}
