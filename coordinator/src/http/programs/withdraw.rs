//! Withdraws a program version (`POST programs/{program}/withdraw`): with the publisher's
//! signature, or as an admin.

use super::super::auth::Caller;
use super::super::extract::Path;
use super::super::plain_text::check_reason;
use super::super::posted::{Posted, PostedBody};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError};
use super::{find, refuse_former_leader, view};
use crate::store::ProgramRecord;
use axum::Json;
use axum::extract::State;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::programs::{ProgramView, WithdrawProgram};
use shared::api::tokens::Scope;
use shared::crypto::PublicKey as _;
use shared::crypto::codec::Canonical as _;
use shared::ledger::entry::withdraw::{MAX_REASON_BYTES, SignedWithdraw, Withdraw};
use std::sync::Arc;

impl PostedBody for WithdrawProgram {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::ProgramsWrite;
    const MAX_BYTES: usize = 4096;
    /// Anyone who was allowed to publish a program may withdraw it, from anywhere.
    const IS_POSTING: bool = false;
}

/// Withdraws a program version, which then takes no new jobs.
///
/// Running jobs continue. A version that is already withdrawn is not changed.
#[utoipa::path(post, path = "/api/v1/programs/{program}/withdraw", tag = "programs",
    params(("program" = String, Path, description = "NAME@VERSION", example = "wordcount@1.0.0",
        pattern = "^[a-z][a-z0-9-]{1,39}@[^/]{1,64}$")),
    request_body = WithdrawProgram, responses(
    (status = 200, body = ProgramView), (status = 403, body = Problem), (status = 404, body = Problem),
    (status = 422, body = Problem),
))]
pub(in super::super) async fn withdraw(
    State(api): State<Arc<Api>>,
    Path(program): Path<String>,
    Posted { caller, body }: Posted<WithdrawProgram>,
) -> Result<Json<ProgramView>, ApiError> {
    let record = find(&api, &program).await?;
    let verified = body.verify(|body| {
        let signed = signed_withdraw(&api, &caller, &record, body)?;
        Ok((body.signature.map(|_| record.prog.publisher_key), signed))
    })?;
    let (_, signed) = verified.admit(&api).await?;

    if record.withdrawn.is_some() {
        // By now the ledger shows the signature to everyone. Those who send it again must not write
        // nonces into the store.
        return Ok(Json(view(&api, record).await?));
    }
    api.make_room();
    caller.change_once(&api).await?;
    let detail = format!("{program}: {}", signed.withdraw.reason);
    let withdrawing = api.store.program_withdraw(&api.lease, &signed, api.chain);
    if withdrawing.await? {
        api.audit(&caller.name(), "program.withdraw", &detail)
            .await?;
    }
    let record = find(&api, &program).await?;
    Ok(Json(view(&api, record).await?))
}

/// The ledger's entry, with the publisher's signature, or with the leader's for an admin.
fn signed_withdraw(
    api: &Api,
    caller: &Caller,
    record: &ProgramRecord,
    body: &WithdrawProgram,
) -> Result<SignedWithdraw, ApiError> {
    check_reason(&body.reason, MAX_REASON_BYTES)?;
    let withdraw = Withdraw {
        name: record.prog.name.clone(),
        version: record.prog.version.clone(),
        reason: body.reason.clone(),
    };

    let publisher = record.prog.publisher_key;
    let message = withdraw.encode(api.chain);
    let signature = match (body.signature, caller) {
        (Some(signature), _) if publisher.verifies(&message, &signature) => {
            refuse_former_leader(api, publisher)?;
            signature
        }
        (None, Caller::Token(token)) if token.has(Scope::Admin) => api.leader.sign(&message),
        _ => {
            let detail = format!(
                "only its publisher, the key {publisher}, or a token with the scope admin can withdraw it"
            );
            return Err(ApiError::field(
                ProblemCode::Forbidden,
                "/signature",
                detail,
            ));
        }
    };
    Ok(SignedWithdraw {
        withdraw,
        signature,
    })
}
