//! Teams of volunteers (`GET teams/{id}`, `POST nodes/{key}/team`). No route lists teams. Only a
//! volunteer itself and its linked devices learn which one it is in.

use super::extract::{Json, Path, Query};
use super::node_statement::{check_signed, refused};
use super::nodes::{find, without_banned};
use super::shares::Network;
use super::{Api, ApiError};
use crate::store::TeamJoined;
use axum::extract::State;
use axum::http::StatusCode;
use serde::Deserialize;
use shared::api::problem::Problem;
use shared::api::teams::{JoinTeam, TeamView};
use shared::ids::{NodeKey, TeamId};
use shared::volunteer::team::Membership;
use std::sync::Arc;

/// How a team without members is answered.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(super) struct TeamQuery {
    /// With `true`, a team without members is returned with an empty name, instead of 404.
    #[serde(default)]
    allow_empty: bool,
}

/// A team and its ranking, for everybody who knows its id.
#[utoipa::path(get, path = "/api/v1/teams/{id}", tag = "nodes", params(("id" = TeamId, Path), TeamQuery),
    responses((status = 200, body = TeamView), (status = 404, body = Problem)))]
pub(super) async fn one(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(id): Path<TeamId>,
    Query(query): Query<TeamQuery>,
) -> Result<axum::Json<TeamView>, ApiError> {
    let _turn = api.shares.turn(network).await?;
    let team = api.store.team(id).await?;
    let team = team.or_else(|| query.allow_empty.then(TeamView::default));
    let team = team.ok_or_else(|| ApiError::not_found("team"))?;
    let ranking = without_banned(&api, api.store.team_ranking(id).await?).await?;
    Ok(axum::Json(TeamView { ranking, ..team }))
}

/// Puts a volunteer into a team, or into none.
///
/// The volunteer signs this itself. Its latest statement counts. The first member founds a team.
#[utoipa::path(post, path = "/api/v1/nodes/{key}/team", tag = "nodes", params(("key" = NodeKey, Path)),
    request_body = JoinTeam,
    responses((status = 204, description = "It is in this team"), (status = 400, body = Problem), (status = 404, body = Problem)))]
pub(super) async fn join(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(key): Path<NodeKey>,
    Json(request): Json<JoinTeam>,
) -> Result<StatusCode, ApiError> {
    let membership = Membership::decode_signed(api.chain, &request.statement);
    let membership = membership.map_err(|error| refused(format!("the signed team: {error}")))?;
    check_signed(&api, "team", key, membership.node_key, membership.time_ms)?;
    find(&api, key).await?;
    let _turn = api.shares.turn(network).await?;
    match api.store.team_join(&membership).await? {
        TeamJoined::Joined => Ok(StatusCode::NO_CONTENT),
        TeamJoined::Outdated => Err(refused(
            "the volunteer has chosen a team later; sign this one again",
        )),
        TeamJoined::OtherName => Err(refused("the team with this id has another name")),
    }
}
