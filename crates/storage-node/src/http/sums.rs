//! Handlers of the leader's requests to the helper of private sums.

use super::StorageApi;
use super::answer::{check_chain, question, signed};
use super::caller::AllowedCaller;
use crate::error::StorageError;
use crate::helper::Helper;
use crate::wire::Refusal;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::response::Response;
use server::problem::ApiError;
use shared::ids::ChainId;
use std::sync::Arc;

type Api = State<Arc<StorageApi>>;
type Answered = Result<Response, ApiError>;

fn helper(api: &StorageApi, chain: ChainId) -> Result<Helper<'_>, StorageError> {
    check_chain(api, chain)?;
    if !api.settings.is_aggregator {
        return Err(Refusal::NoAggregator.into());
    }
    if api.node.view().wiped {
        return Err(Refusal::Wiped.into());
    }
    Ok(Helper {
        node: &api.node,
        chain,
    })
}

pub(super) async fn offered(State(api): Api, request: Request) -> Answered {
    let (caller, ()) = question(&api, request, AllowedCaller::Leader).await?;
    signed(&api, &caller, helper(&api, caller.chain).map(drop), |()| {
        StatusCode::OK
    })
}

pub(super) async fn open(State(api): Api, request: Request) -> Answered {
    let (caller, asked) = question(&api, request, AllowedCaller::Leader).await?;
    let answer = async { helper(&api, caller.chain)?.open(asked).await };
    signed(&api, &caller, answer.await, |_| StatusCode::OK)
}

pub(super) async fn verify(State(api): Api, request: Request) -> Answered {
    let (caller, asked) = question(&api, request, AllowedCaller::Leader).await?;
    let answer = async { helper(&api, caller.chain)?.verify(asked).await };
    signed(&api, &caller, answer.await, |_| StatusCode::OK)
}

pub(super) async fn total(State(api): Api, request: Request) -> Answered {
    let (caller, asked) = question(&api, request, AllowedCaller::Leader).await?;
    let answer = async { helper(&api, caller.chain)?.total(asked).await };
    signed(&api, &caller, answer.await, |_| StatusCode::OK)
}
