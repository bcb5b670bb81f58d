//! Names a volunteer (`POST nodes/{key}/name`). The node's signature in the body is the only
//! credential.

use super::super::extract::{Json, Path};
use super::super::shares::Network;
use super::super::{Api, ApiError};
use super::find;
use axum::extract::State;
use shared::api::nodes::NodeView;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::public::NameNode;
use shared::crypto::http_auth::MAX_SKEW_MS;
use shared::ids::NodeKey;
use shared::volunteer::name::NodeName;
use std::sync::Arc;

/// Names a volunteer, or takes its name back.
///
/// The volunteer signs this itself. Its latest name counts, and others may have the same one.
#[utoipa::path(post, path = "/api/v1/nodes/{key}/name", tag = "nodes", params(("key" = NodeKey, Path)),
    request_body = NameNode,
    responses((status = 200, body = NodeView), (status = 400, body = Problem), (status = 404, body = Problem)))]
pub(in super::super) async fn set(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(key): Path<NodeKey>,
    Json(request): Json<NameNode>,
) -> Result<axum::Json<NodeView>, ApiError> {
    let name = check(&api, key, &request.statement)?;
    find(&api, key).await?;
    // Anybody can join and post names, and each is written to the disk at once.
    let _turn = api.shares.turn(network).await?;
    let is_set = api.store.node_name_set(key, &name.name, name.time_ms);
    if !is_set.await? {
        return Err(refused(
            "the volunteer has a later name already; sign this one again",
        ));
    }
    find(&api, key).await.map(axum::Json)
}

/// Reads a name that this node has signed itself.
fn check(api: &Api, key: NodeKey, statement: &[u8]) -> Result<NodeName, ApiError> {
    let name = NodeName::decode_signed(api.chain, statement);
    let name = name.map_err(|error| refused(format!("the signed name: {error}")))?;
    if name.node_key != key {
        return Err(refused("the signed name is that of another volunteer"));
    }
    // A name from the future would block all others until that time.
    if name.time_ms.since(api.clock.now()) > MAX_SKEW_MS {
        let detail = "the name is signed in the future; check this machine's clock";
        return Err(refused(detail));
    }
    Ok(name)
}

fn refused(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::InvalidRequest, "/statement", detail)
}
