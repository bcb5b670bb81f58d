//! Linked devices (`GET accounts/{id}`, `POST nodes/{key}/account`). No route lists accounts, and
//! only a node itself learns which one it is in.

use super::extract::{Json, Path};
use super::node_statement::{check_signed_now, refused};
use super::shares::Network;
use super::{Api, ApiError};
use crate::store::DeviceLinked;
use axum::extract::State;
use axum::http::StatusCode;
use shared::api::accounts::{AccountView, LinkDevice};
use shared::api::problem::Problem;
use shared::ids::{Digest, NodeKey};
use shared::volunteer::account::{Device, MAX_DEVICES, account_id};
use std::sync::Arc;

/// The linked devices of a volunteer, for everybody who knows the account's id.
///
/// The id is the SHA-256 of the secret in their link.
#[utoipa::path(get, path = "/api/v1/accounts/{id}", tag = "nodes", params(("id" = Digest, Path)),
    responses((status = 200, body = AccountView)))]
pub(super) async fn one(
    State(api): State<Arc<Api>>,
    Path(id): Path<Digest>,
) -> Result<axum::Json<AccountView>, ApiError> {
    Ok(axum::Json(api.store.account(id).await?))
}

/// Links a device to an account, or unlinks it.
///
/// The device signs this itself, and its latest request counts. The first device creates the
/// account, and must have connected before.
#[utoipa::path(post, path = "/api/v1/nodes/{key}/account", tag = "nodes", params(("key" = NodeKey, Path)),
    request_body = LinkDevice,
    responses((status = 204, description = "It is in this account"), (status = 400, body = Problem)))]
pub(super) async fn link(
    State(api): State<Arc<Api>>,
    network: Network,
    Path(key): Path<NodeKey>,
    Json(request): Json<LinkDevice>,
) -> Result<StatusCode, ApiError> {
    let device = Device::decode_signed(api.chain, &request.statement);
    let device = device.map_err(|error| refused(format!("the signed device: {error}")))?;
    check_signed_now(&api, "device", key, device.node_key, device.time_ms)?;
    let _turn = api.shares.turn(network).await?;
    // A caller who hangs up must not leave a link that the scheduler does not know.
    let linking = tokio::spawn(record(Arc::clone(&api), device));
    linking.await.expect("linking does not panic")
}

async fn record(api: Arc<Api>, device: Device) -> Result<StatusCode, ApiError> {
    let (key, account) = (device.node_key, device.secret.map(account_id));
    let _order = api.hub.lock_devices().await;
    let linking = api
        .store
        .device_link(key, account, device.time_ms, api.clock.now());
    let detail = match linking.await? {
        DeviceLinked::Done(keys) => {
            let group = if account.is_some() { keys } else { vec![key] };
            api.hub.devices_joined(group).await?;
            return Ok(StatusCode::NO_CONTENT);
        }
        DeviceLinked::NoAccount => {
            "a link needs a device that has computed; press Start, then create a new link"
                .to_owned()
        }
        DeviceLinked::Full => format!("at most {MAX_DEVICES} devices can be linked"),
        DeviceLinked::Outdated => {
            "the device has been linked or unlinked since; sign this request again".to_owned()
        }
    };
    Err(refused(detail))
}
