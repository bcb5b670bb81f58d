//! Takes a contributor's report, and tells that contributor what has become of it.

use super::super::auth::Reader;
use super::super::extract::{Path, require_type};
use super::super::posted::Claim;
use super::super::{Api, ApiError};
use super::{MAX_CONTRIBUTORS, conflict, invalid, no_token, question, rules, signer};
use crate::background::sums::private_sum;
use crate::store::{BlobBytes, QuestionRecord, ReportAdded};
use axum::Json;
use axum::extract::Request;
use axum::extract::State;
use private_sums::aggregator::{Aggregator, Rejection};
use private_sums::vdaf::MAX_REPORT_BYTES;
use server::request_body::{Sender, check_digest, stated_digest};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::sums::{QuestionState, ReportState, ReportView};
use shared::api::tokens::Scope;
use shared::ids::{Digest, QuestionId, SubmitterKey};
use std::sync::Arc;

/// Room for the reports of a question that wait for the helper, bytes.
const WAITING_BYTES: usize = 256 << 20;
/// What the database needs for a waiting report besides its shares, bytes.
const ROW_BYTES: usize = 1024;

/// The signed Admission of a key, or nothing where anybody may contribute.
async fn admission(
    api: &Api,
    record: &QuestionRecord,
    key: SubmitterKey,
) -> Result<Option<Vec<u8>>, ApiError> {
    if rules(api, &record.study_entry)?.is_open {
        return Ok(Some(Vec::new()));
    }
    Ok(api.store.study_admission(record.study, key).await?)
}

/// What has become of the report of the key that signs this request.
#[utoipa::path(get, path = "/api/v1/questions/{id}/report", tag = "sums", params(("id" = QuestionId, Path)),
    responses((status = 200, body = ReportView),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn own(
    State(api): State<Arc<Api>>,
    Path(id): Path<QuestionId>,
    Reader(caller): Reader,
) -> Result<Json<ReportView>, ApiError> {
    // The nonce is not used up. Anybody may contribute to an open study, and could fill the memory
    // for nonces, which the reads of submitters need.
    let (record, key) = (question(&api, id).await?, signer(&caller)?.key);
    let state = match api.store.report_get(record.num, key).await? {
        Some((_, state)) => state,
        None if admission(&api, &record, key).await?.is_some() => ReportState::Missing,
        None => ReportState::NotAdmitted,
    };
    Ok(Json(ReportView { state }))
}

/// Sends a report.
///
/// The body is the signed Report as a `var16`, then the leader's encrypted share. The contributor
/// signs the request, with `Content-Digest`. The same report again gets the same answer.
#[utoipa::path(put, path = "/api/v1/questions/{id}/report", tag = "sums", params(("id" = QuestionId, Path)),
    request_body(content = Vec<u8>, content_type = "application/octet-stream"),
    responses((status = 200, body = ReportView),
    (status = 401, body = Problem), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 409, body = Problem), (status = 422, body = Problem), (status = 503, body = Problem)))]
pub(in super::super) async fn put(
    State(api): State<Arc<Api>>,
    Path(id): Path<QuestionId>,
    request: Request,
) -> Result<Json<ReportView>, ApiError> {
    let (parts, body) = request.into_parts();
    require_type(&parts.headers, "application/octet-stream")?;
    let claim = Claim::of(&parts, &api, &[Scope::JobsWrite]).await?;
    if matches!(claim, Claim::Token(_)) {
        return Err(no_token());
    }
    let stated = stated_digest(&parts.headers).ok_or_else(|| {
        ApiError::new(
            ProblemCode::InvalidRequest,
            "a report states its hash in Content-Digest",
        )
    })?;
    let key = signer(&claim.prove(&parts, &api, stated).await?)?.key;
    let record = question(&api, id).await?;
    let admission = admission(&api, &record, key).await?;
    let admission = admission.ok_or_else(|| {
        ApiError::new(
            ProblemCode::Forbidden,
            format!(
                "the owner of {} has not admitted the key {key}",
                record.view.study
            ),
        )
    })?;
    // Without an admission anybody can send, and must not take the memory that is meant for jobs.
    let sender = if admission.is_empty() {
        Sender::Unproven
    } else {
        Sender::Proven
    };
    let body = api.bodies.read(body, MAX_REPORT_BYTES, sender).await?;
    let hash = private_sums::report_hash(&body.bytes);
    if let Some(view) = known(&api, &record, key, hash).await? {
        return Ok(view);
    }
    let secrets = api.store.question_secrets(record.num).await?;
    let secrets = secrets
        .filter(|_| record.view.state == QuestionState::Open)
        .ok_or_else(closed)?;
    let aggregator = Aggregator::new(private_sum(api.chain, &record)?, &secrets);
    let permit = api
        .sums
        .verifying
        .clone()
        .acquire_owned()
        .await
        .map_err(ApiError::internal)?;
    let verifying = tokio::task::spawn_blocking(move || {
        let _permit = permit;
        check_digest(Some(stated), Digest::of(&body.bytes))?;
        aggregator.receive(&body.bytes, admission).map_err(refusal)
    });
    let waiting = verifying.await.map_err(ApiError::internal)??;
    if waiting.contributor != key {
        return Err(invalid(
            "the report and the request are signed by different keys",
        ));
    }
    let bytes = waiting.state.len() + waiting.for_helper.verifier_share.len() + ROW_BYTES;
    check_limits(&record, bytes)?;
    // It goes into the database, whatever its size.
    let _room = api
        .room
        .reserve(
            &api.store,
            BlobBytes {
                small: bytes as u64,
                large: 0,
            },
        )
        .await?;
    match api
        .store
        .report_add(record.num, &waiting, api.clock.now())
        .await?
    {
        ReportAdded::New => {
            api.sums.due.notify_one();
            Ok(Json(ReportView {
                state: ReportState::Waiting,
            }))
        }
        ReportAdded::Known | ReportAdded::Closed => {
            known(&api, &record, key, hash).await?.ok_or_else(closed)
        }
    }
}

/// The answer for a key that has a report.
async fn known(
    api: &Api,
    record: &QuestionRecord,
    key: SubmitterKey,
    hash: Option<Digest>,
) -> Result<Option<Json<ReportView>>, ApiError> {
    match api.store.report_get(record.num, key).await? {
        Some((known, state)) if Some(known) == hash => Ok(Some(Json(ReportView { state }))),
        Some(_) => Err(conflict(
            "this key has sent a report already, and each key counts once",
        )),
        None => Ok(None),
    }
}

fn check_limits(record: &QuestionRecord, bytes: usize) -> Result<(), ApiError> {
    if record.view.counted + record.view.waiting >= MAX_CONTRIBUTORS {
        return Err(conflict("a question takes at most 1,000,000 reports"));
    }
    if record.view.waiting as usize * bytes > WAITING_BYTES {
        return Err(ApiError::later(
            ProblemCode::Busy,
            5,
            "many reports wait for the second aggregator",
        ));
    }
    Ok(())
}

fn closed() -> ApiError {
    conflict("the question takes no reports now")
}

fn refusal(rejection: Rejection) -> ApiError {
    invalid(format!("the report is refused: {rejection}"))
}
