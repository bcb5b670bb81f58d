//! Handlers of the storage protocol (LEDGER.md section 5), one for each request.

use super::super::error::StorageError;
use super::super::wire::{
    Append, AppendAnswer, Approval, CommitProof, Committed, Delete, Heartbeat, HeartbeatAnswer,
    IsApproved, Missing, Prepare, PrepareAnswer, PutBlobs, ReadBlocks, Refusal, WhichMissing,
};
use super::StorageApi;
use super::answer::{check_chain, question, signed};
use super::caller::{AllowedCaller, Caller};
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::response::Response;
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::crypto::codec::Canonical as _;
use shared::ids::{JobId, SubmitterKey};
use shared::ledger::entry::policy::PolicyEntry;
use std::sync::Arc;

type Api = State<Arc<StorageApi>>;
type Answered = Result<Response, ApiError>;

const fn always_ok<T>(_: &T) -> StatusCode {
    StatusCode::OK
}

pub(super) async fn identity(State(api): Api, request: Request) -> Answered {
    let (caller, ()) = question(&api, request, AllowedCaller::Anyone).await?;
    signed(&api, &caller, Ok(api.node.identity()), always_ok)
}

pub(super) async fn approved(State(api): Api, request: Request) -> Answered {
    let (caller, asked): (_, IsApproved) = question(&api, request, AllowedCaller::Anyone).await?;
    let approved = api.node.approved(asked.policy_sha256);
    signed(&api, &caller, Ok(Approval { approved }), always_ok)
}

pub(super) async fn ownership(State(api): Api, request: Request) -> Answered {
    let (caller, ()) = question(&api, request, AllowedCaller::Leader).await?;
    let owned = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.store_ownership().await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, owned, always_ok)
}

pub(super) async fn handover(State(api): Api, request: Request) -> Answered {
    let (caller, told) = question(&api, request, AllowedCaller::Leader).await?;
    let newest = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.db().newest_handover(told).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, newest, always_ok)
}

pub(super) async fn prepare(State(api): Api, request: Request) -> Answered {
    let (caller, prepare): (_, Prepare) = question(&api, request, AllowedCaller::Leader).await?;
    let prepared = match check_chain(&api, caller.chain) {
        Err(Refusal::NoLedger) => {
            check_first_leader(&caller, &prepare)?;
            api.node.prepare(prepare).await
        }
        Err(refusal) => Err(refusal.into()),
        Ok(()) => api.node.prepare(prepare).await,
    };
    signed(&api, &caller, prepared, |prepared: &PrepareAnswer| {
        if prepared.is_given {
            StatusCode::OK
        } else {
            StatusCode::CONFLICT
        }
    })
}

/// A node without a ledger takes the leader's key from Policy 0, whose hash its operator has
/// approved.
fn check_first_leader(caller: &Caller, prepare: &Prepare) -> Result<(), ApiError> {
    let policy = prepare.policy.as_deref().map(PolicyEntry::decode);
    let is_leader = match policy {
        Some(Ok((chain, policy))) => {
            chain == caller.chain && policy.leader_key == caller.leader_key
        }
        // The node refuses this request anyway, as it has no valid Policy 0.
        Some(Err(_)) | None => true,
    };
    if is_leader {
        return Ok(());
    }
    let detail = "PREPARE must be signed by the leader's key of the policy that it carries";
    Err(ApiError::new(ProblemCode::Forbidden, detail))
}

pub(super) async fn promised(State(api): Api, request: Request) -> Answered {
    let (caller, ()) = question(&api, request, AllowedCaller::LeaderOrPeer).await?;
    let promised = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.promised().await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, promised, always_ok)
}

pub(super) async fn append(State(api): Api, request: Request) -> Answered {
    let (caller, append): (_, Append) = question(&api, request, AllowedCaller::Leader).await?;
    let appended = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.append(Arc::new(append)).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, appended, |appended| match appended {
        AppendAnswer::Ack(_) => StatusCode::OK,
        AppendAnswer::Broken { .. } => StatusCode::UNPROCESSABLE_ENTITY,
        AppendAnswer::NotNext { .. }
        | AppendAnswer::StaleBallot { .. }
        | AppendAnswer::MissingBlobs(_)
        | AppendAnswer::PolicyNotApproved(_)
        | AppendAnswer::ClockAhead { .. } => StatusCode::CONFLICT,
    })
}

pub(super) async fn commit(State(api): Api, request: Request) -> Answered {
    let (caller, proof): (_, CommitProof) =
        question(&api, request, AllowedCaller::LeaderOrPeer).await?;
    let committed = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.commit(&proof).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, committed, |committed| match committed {
        Committed::Cosigned(_) => StatusCode::OK,
        Committed::Unknown(_) => StatusCode::CONFLICT,
        Committed::Invalid(_) => StatusCode::UNPROCESSABLE_ENTITY,
    })
}

pub(super) async fn heartbeat(State(api): Api, request: Request) -> Answered {
    let (caller, heartbeat): (_, Heartbeat) =
        question(&api, request, AllowedCaller::Leader).await?;
    let beaten = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.heartbeat(&heartbeat).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, beaten, |beaten| match beaten {
        HeartbeatAnswer::Cosigned(_) => StatusCode::OK,
        HeartbeatAnswer::NotHead(_) => StatusCode::CONFLICT,
        HeartbeatAnswer::Invalid(_) => StatusCode::UNPROCESSABLE_ENTITY,
    })
}

pub(super) async fn missing(State(api): Api, request: Request) -> Answered {
    let (caller, asked): (_, WhichMissing) =
        question(&api, request, AllowedCaller::LeaderOrPeer).await?;
    let missing = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.blobs.missing(&asked.blobs).await,
        Err(refusal) => Err(StorageError::from(refusal)),
    };
    let missing = missing.map(|blobs| Missing { blobs });
    signed(&api, &caller, missing, always_ok)
}

pub(super) async fn put(State(api): Api, request: Request) -> Answered {
    let (caller, asked): (_, PutBlobs) = question(&api, request, AllowedCaller::Leader).await?;
    let stored = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.blobs.put_all(&asked.blobs).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, stored, always_ok)
}

pub(super) async fn delete(State(api): Api, request: Request) -> Answered {
    let (caller, asked): (_, Delete) = question(&api, request, AllowedCaller::Leader).await?;
    let deleted = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.delete(&asked).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, deleted, always_ok)
}

pub(super) async fn blocks(State(api): Api, request: Request) -> Answered {
    let (caller, asked): (_, ReadBlocks) =
        question(&api, request, AllowedCaller::LeaderOrPeer).await?;
    let blocks = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.log.blocks(asked.from).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, blocks, always_ok)
}

pub(super) async fn restored(State(api): Api, request: Request) -> Answered {
    let (caller, notices): (_, Vec<Vec<u8>>) =
        question(&api, request, AllowedCaller::Leader).await?;
    let kept = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.notices.keep(&notices).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, kept, always_ok)
}

pub(super) async fn stolen(State(api): Api, request: Request) -> Answered {
    let (caller, marks): (_, Vec<(SubmitterKey, bool)>) =
        question(&api, request, AllowedCaller::Leader).await?;
    let noted = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.db().note_stolen_keys(&marks).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, noted, always_ok)
}

pub(super) async fn ended(State(api): Api, request: Request) -> Answered {
    let (caller, notes): (_, Vec<(JobId, Vec<u8>)>) =
        question(&api, request, AllowedCaller::Leader).await?;
    let kept = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.db().keep_job_ends(&notes).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, kept, always_ok)
}

pub(super) async fn ends(State(api): Api, request: Request) -> Answered {
    let (caller, after): (_, JobId) = question(&api, request, AllowedCaller::Leader).await?;
    let notes = match check_chain(&api, caller.chain) {
        Ok(()) => api.node.db().job_ends(after).await,
        Err(refusal) => Err(refusal.into()),
    };
    signed(&api, &caller, notes, always_ok)
}
