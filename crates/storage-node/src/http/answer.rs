//! Requests with checked signatures, and signed answers.

use super::super::error::StorageError;
use super::super::wire::{self, MEDIA_TYPE, Refusal};
use super::StorageApi;
use super::caller::{AllowedCaller, Caller, Claim};
use axum::body::Body;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use serde::Serialize;
use serde::de::DeserializeOwned;
use server::problem::ApiError;
use server::request_body::{Sender, check_digest, stated_digest};
use shared::api::problem::ProblemCode;
use shared::crypto::http_answer::{Answer, HEADER};
use shared::ids::{ChainId, Digest};

/// Reads a signed request, if its signer may make it.
pub(super) async fn question<Q: DeserializeOwned>(
    api: &StorageApi,
    request: Request,
    who: AllowedCaller,
) -> Result<(Caller, Q), ApiError> {
    let (parts, body) = request.into_parts();
    let claim = Claim::of(&parts, api, who)?;
    // With a stated hash, the signature is checked before the body is read. Clients of the first
    // release state none, so theirs is checked afterwards.
    let stated = stated_digest(&parts.headers);
    let mut sender = Sender::Unproven;
    if let Some(sha256) = stated {
        claim.verify(&parts, sha256)?;
        sender = Sender::Proven;
    }
    let body = api.bodies.read(body, claim.max_body_bytes(api), sender);
    let (body, sha256) = body.await?.aside(Digest::of).await?;
    check_digest(stated, sha256)?;
    if stated.is_none() {
        claim.verify(&parts, sha256)?;
    }
    let caller = claim.use_once(api, &api.member_nonces)?;
    let question = wire::decode(&body.bytes);
    let question =
        question.map_err(|error| ApiError::new(ProblemCode::InvalidRequest, error.to_string()))?;
    Ok((caller, question))
}

/// Checks that the node keeps the ledger that a request names.
pub(super) fn check_chain(api: &StorageApi, chain: ChainId) -> Result<(), Refusal> {
    match api.node.view().chain {
        Some(own) if own == chain => Ok(()),
        Some(own) => Err(Refusal::OtherLedger(own)),
        None => Err(Refusal::NoLedger),
    }
}

/// Signs an answer; refusals have the status 409.
pub(super) fn signed<A: Serialize>(
    api: &StorageApi,
    caller: &Caller,
    answer: Result<A, StorageError>,
    status: impl Fn(&A) -> StatusCode,
) -> Result<Response, ApiError> {
    let (status, answer) = match answer {
        Ok(answer) => (status(&answer), Ok(answer)),
        Err(StorageError::Refused(refusal)) => (StatusCode::CONFLICT, Err(refusal)),
        Err(error) => return Err(ApiError::internal(error)),
    };
    let body = wire::encode(&answer);
    let hash = Digest::of(&body);
    Ok(with_signature(api, caller, status, hash, body.into()))
}

/// Signs an answer whose body has this hash.
pub(super) fn with_signature(
    api: &StorageApi,
    caller: &Caller,
    status: StatusCode,
    body_sha256: Digest,
    body: Body,
) -> Response {
    let answer = Answer {
        request_nonce: caller.nonce,
        status: status.as_u16(),
        body_sha256,
    };
    let signature = answer.sign(caller.chain, &api.node.keys().ack);
    let headers = [
        (CONTENT_TYPE.as_str(), MEDIA_TYPE.to_owned()),
        (CACHE_CONTROL.as_str(), "no-store".to_owned()),
        (HEADER, signature),
    ];
    (status, headers, body).into_response()
}
