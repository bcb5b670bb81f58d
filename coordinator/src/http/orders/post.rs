//! Begins a standing job (`POST orders`). It can be posted again to ask for the common file that is
//! missing.

use super::super::Api;
use super::super::auth::Caller;
use super::super::error::ApiError;
use super::super::posted::{Posted, PostedBody};
use super::begin::begin;
use super::check::{check, invalid};
use crate::standing_jobs::writer::replaced;
use axum::Json;
use axum::extract::State;
use shared::api::orders::{OrderPosted, PostOrder};
use shared::api::problem::Problem;
use shared::api::tokens::Scope;
use shared::order::SignedOrder;
use std::sync::Arc;

impl PostedBody for PostOrder {
    const SCOPE: Scope = Scope::JobsWrite;
    /// An Order of 32 KiB in base64, a title, and some room.
    const MAX_BYTES: usize = 64 << 10;
    const IS_POSTING: bool = true;
}

/// Begins a standing job.
///
/// The answer names the common file if its key must still upload that. The first run is over the
/// newest version of the source. Further runs begin by themselves.
#[utoipa::path(post, path = "/api/v1/orders", tag = "orders", request_body = PostOrder,
    security(("signature" = []), ("token" = ["jobs:write"])), responses(
    (status = 200, body = OrderPosted), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 409, body = Problem), (status = 410, body = Problem), (status = 422, body = Problem),
    (status = 429, body = Problem), (status = 503, body = Problem),
))]
pub(in super::super) async fn post(
    State(api): State<Arc<Api>>,
    Posted { caller, body }: Posted<PostOrder>,
) -> Result<Json<OrderPosted>, ApiError> {
    let signed = decode(&api, &caller, &body.order)?;
    let order_id = signed.id();
    if api.store.order_get(order_id).await?.is_none() {
        let order = check(&api, &signed, body.title).await?;
        api.store.order_add(&order).await?;
    }
    let (missing, replaces) = match api.store.order_get(order_id).await? {
        Some(order) => (
            begin(&api, &order).await?,
            replaced(&api.store, &order).await?,
        ),
        None => (None, None),
    };
    api.order_news.wake();
    Ok(Json(OrderPosted {
        order_id,
        missing,
        replaces,
    }))
}

/// Decodes an Order and checks its signature. Its submitter must have signed the request too.
fn decode(api: &Api, caller: &Caller, bytes: &[u8]) -> Result<SignedOrder, ApiError> {
    let signed = SignedOrder::decode(api.chain, bytes);
    let signed = signed.map_err(|error| invalid(error.to_string()))?;
    let submitter = signed.order().submitter_key();
    match caller {
        Caller::Key(sender) if sender.key != submitter => {
            let key = sender.key;
            let detail = format!("the standing job is signed by {submitter}, the request by {key}");
            Err(invalid(detail))
        }
        _ => Ok(signed),
    }
}
