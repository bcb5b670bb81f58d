//! A volunteer's own profile (`POST nodes/{key}/profile`). It has the id of the team, which lets
//! anybody join, so it goes only to a request that the volunteer has just signed.

use super::extract::{Json, Path};
use super::node_statement::{check_signed_now, refused};
use super::shares::Network;
use super::{Api, ApiError};
use axum::extract::State;
use shared::api::accounts::{Profile, ReadProfile};
use shared::api::problem::Problem;
use shared::ids::NodeKey;
use shared::volunteer::inquiry::Inquiry;
use std::sync::Arc;

/// The name, team and linked devices of a volunteer, for that volunteer only.
///
/// The volunteer signs each request with a new nonce. An unknown key has an empty profile.
#[utoipa::path(post, path = "/api/v1/nodes/{key}/profile", tag = "nodes", params(("key" = NodeKey, Path)),
    request_body = ReadProfile,
    responses((status = 200, body = Profile), (status = 400, body = Problem), (status = 401, body = Problem)))]
pub(super) async fn read(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(key): Path<NodeKey>,
    Json(request): Json<ReadProfile>,
) -> Result<axum::Json<Profile>, ApiError> {
    let inquiry = Inquiry::decode_signed(api.chain, &request.statement);
    let inquiry = inquiry.map_err(|error| refused(format!("the signed inquiry: {error}")))?;
    check_signed_now(&api, "inquiry", key, inquiry.node_key, inquiry.time_ms)?;

    // Also for an unknown key, which may have a team by the time that somebody repeats the request.
    let now = api.clock.now();
    api.inquiry_nonces.use_once(&key.0, inquiry.nonce, now)?;

    let _turn = api.shares.turn(network).await?;
    Ok(axum::Json(api.store.profile(key).await?))
}
