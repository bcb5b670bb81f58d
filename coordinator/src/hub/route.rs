//! Opens a volunteer's WebSocket (`GET /api/v1/node`), for our own pages and for programs that send
//! no Origin.

use super::assigned::Assigned;
use super::blob_tokens::BlobToken;
use super::connection::{Connection, Outgoing, QUEUE, refuse};
use super::engine::{NewNode, ToEngine};
use super::handover::SeatedSocket;
use super::handshake::{Handshake, Joined};
use super::network::network_of;
use super::network_limits::NetworkSlot;
use super::{HubContext, NodeSeat, reputation_record};
use axum::Router;
use axum::extract::ws::{Message, WebSocket, WebSocketUpgrade};
use axum::extract::{ConnectInfo, State};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::any;
use scheduler::{NodeId, Reputation};
use shared::ids::NodeKey;
use shared::volunteer::protocol::{
    Capabilities, EXTENDED_QUERY, LOADS_CODE_QUERY, MAX_FRAME_BYTES, NODE_PATH, NodeLimits,
    PROJECTS_QUERY, RefuseReason, ToCoordinator, ToNode, decode, encode,
};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout, timeout_at};

/// Timeout for a node's answer to the challenge, including its puzzle.
const JOIN_TIMEOUT: Duration = Duration::from_mins(1);
/// Read buffer of a socket, bytes. tungstenite's default of 128 KiB would waste memory on idle
/// sockets.
const READ_BUFFER_BYTES: usize = 4096;

/// The route of the volunteers' sockets.
pub(super) fn router(hub: Arc<HubContext>) -> Router {
    Router::new().route(NODE_PATH, any(open)).with_state(hub)
}

async fn open(
    State(hub): State<Arc<HubContext>>,
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    uri: Uri,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, axum::extract::ws::rejection::WebSocketUpgradeRejection>,
) -> Response {
    let upgrade = match upgrade {
        Ok(upgrade) => upgrade,
        Err(rejection) => return rejection.into_response(),
    };
    if !is_own_origin(&headers, hub.config.public_origin.as_deref()) {
        let text = "only pages of this site may connect as a volunteer";
        return (StatusCode::FORBIDDEN, text).into_response();
    }
    let upgrade = upgrade
        .read_buffer_size(READ_BUFFER_BYTES)
        .write_buffer_size(0)
        .max_message_size(MAX_FRAME_BYTES)
        .max_frame_size(MAX_FRAME_BYTES);
    let query = uri.query().unwrap_or_default().split('&');
    let extensions = [
        (EXTENDED_QUERY, ToNode::Extended),
        (PROJECTS_QUERY, ToNode::Projects),
    ];
    let asked = extensions
        .into_iter()
        .filter(|(name, _)| query.clone().any(|part| part == *name));
    let agreed: Vec<ToNode> = asked.map(|(_, message)| message).collect();
    let loads_code = query.clone().any(|part| part == LOADS_CODE_QUERY);

    match hub.take_seat(network_of(peer.ip())) {
        Ok(seat) => upgrade
            .on_upgrade(move |socket| accept(hub, seat, socket, peer.ip(), agreed, loads_code)),
        // Refuse over the open socket: a browser does not show its page why an upgrade failed.
        Err(reason) => {
            upgrade.on_upgrade(move |mut socket| async move { refuse(&mut socket, reason).await })
        }
    }
}

/// Whether a request comes from our own page, or from a program without an Origin.
fn is_own_origin(headers: &HeaderMap, public_origin: Option<&str>) -> bool {
    let Some(origin) = headers.get(header::ORIGIN) else {
        return true;
    };
    let Ok(origin) = origin.to_str() else {
        return false;
    };
    let host = headers
        .get(header::HOST)
        .and_then(|host| host.to_str().ok());
    let of_host = |scheme: &str| host.is_some_and(|host| origin == format!("{scheme}://{host}"));
    public_origin == Some(origin) || of_host("http") || of_host("https")
}

async fn accept(
    hub: Arc<HubContext>,
    seat: NodeSeat,
    mut socket: WebSocket,
    peer: IpAddr,
    agreed: Vec<ToNode>,
    loads_code: bool,
) {
    for message in agreed {
        if send(&mut socket, &message).await.is_err() {
            return;
        }
    }
    match join(&hub, &seat.entered, &mut socket, peer, loads_code).await {
        Ok(Admitted::New {
            node,
            node_key,
            outgoing,
            token,
        }) => {
            let assigned = Assigned::new(node, token);
            let connection = Connection {
                hub,
                node,
                node_key,
                outgoing,
                assigned,
                handover: None,
            };
            // On the heap, so that the task of an idle node is small.
            Box::pin(connection.run(Some(SeatedSocket::boxed(socket, seat)))).await;
        }
        Ok(Admitted::Resumed(connection)) => {
            // If the connection has just ended, the socket closes and the node joins anew.
            let _ = connection.try_send(SeatedSocket::boxed(socket, seat));
        }
        Err(Some(reason)) => refuse(&mut socket, reason).await,
        Err(None) => {}
    }
}

/// A node that was sent its Welcome.
enum Admitted {
    New {
        node: NodeId,
        node_key: NodeKey,
        outgoing: mpsc::Receiver<Outgoing>,
        token: BlobToken,
    },
    /// It continues a connection, which gets the socket.
    Resumed(mpsc::Sender<Box<SeatedSocket>>),
}

/// Performs the handshake. An error without a reason means that the socket broke or the hub has
/// stopped.
async fn join(
    hub: &Arc<HubContext>,
    entered: &NetworkSlot,
    socket: &mut WebSocket,
    peer: IpAddr,
    loads_code: bool,
) -> Result<Admitted, Option<RefuseReason>> {
    let work_bits = match hub.config.join_work {
        0 => 0,
        bits => bits.saturating_add(entered.extra_work_bits(hub.clock.now())),
    };
    let handshake = Handshake::new(hub.config.chain, work_bits);
    let challenge = handshake.challenge(&hub.config.origin, hub.clock.now());
    send(socket, &challenge).await?;
    let deadline = Instant::now() + JOIN_TIMEOUT;
    let (lost_token, message) = match receive(socket, deadline).await? {
        ToCoordinator::Resume { blob_token } => {
            (Some(blob_token), receive(socket, deadline).await?)
        }
        message => (None, message),
    };
    let joined = Joined {
        loads_code,
        ..handshake.join(message).map_err(Some)?
    };
    let (reputation, pools) = admit(hub, entered, &joined).await?;

    let window = joined
        .capabilities
        .slots
        .saturating_add(hub.config.scheduler.window_prefetch);
    let limits = NodeLimits {
        window,
        lease_ms: hub.config.scheduler.lease_ms,
        module_bytes: hub.config.limits.rewritten_bytes(),
        input_bytes: hub.config.limits.chunk_bytes,
    };
    if let Some(blob_token) = lost_token
        && let Some(connection) = hub.handovers.find(joined.node_key, &blob_token)
    {
        send(socket, &ToNode::Welcome { blob_token, limits }).await?;
        return Ok(Admitted::Resumed(connection));
    }
    let (token, blob_token) = hub.tokens.issue();
    send(socket, &ToNode::Welcome { blob_token, limits }).await?;

    let (sender, outgoing) = mpsc::channel(QUEUE);
    let node = hub.next_node();
    let node_key = joined.node_key;
    let new = NewNode {
        node,
        joined,
        token_sha256: Some(token.sha256()),
        network: network_of(peer),
        reputation,
        pools,
        outgoing: sender,
    };
    hub.engine
        .send(ToEngine::Joined(Box::new(new)))
        .await
        .map_err(|_| None)?;
    Ok(Admitted::New {
        node,
        node_key,
        outgoing,
        token,
    })
}

/// Admits a node that has proved its key. Returns its reputation and its private groups.
async fn admit(
    hub: &HubContext,
    entered: &NetworkSlot,
    joined: &Joined,
) -> Result<(Reputation, Vec<String>), Option<RefuseReason>> {
    let busy = |error| {
        tracing::error!(%error, "the record of a joining node cannot be read or written");
        Some(RefuseReason::Busy)
    };
    // A node that once had a vote accepted need not solve the puzzle.
    if !joined.work_done {
        let known = hub.store.node_get(joined.node_key).await.map_err(busy)?;
        if known.is_none_or(|node| node.record.accepted == 0) {
            return Err(Some(RefuseReason::BadWork));
        }
    }
    let Capabilities { engine, agent, .. } = &joined.capabilities;
    let now = hub.clock.now();
    let node = hub
        .store
        .node_joined(joined.node_key, engine, agent, now)
        .await
        .map_err(busy)?;
    if node.first_seen_ms == now {
        entered.count_new_key(now);
    }
    let reputation = reputation_record::read(&node).map_err(busy)?;
    if reputation.is_banned(now) {
        return Err(Some(RefuseReason::Banned));
    }
    let pools = hub.store.pools_of(joined.node_key).await.map_err(busy)?;
    Ok((reputation, pools))
}

async fn send(socket: &mut WebSocket, message: &ToNode) -> Result<(), Option<RefuseReason>> {
    let frame = Message::Binary(encode(message).into());
    match timeout(JOIN_TIMEOUT, socket.send(frame)).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(_)) | Err(_) => Err(None),
    }
}

async fn receive(
    socket: &mut WebSocket,
    deadline: Instant,
) -> Result<ToCoordinator, Option<RefuseReason>> {
    let answer = timeout_at(deadline, next_binary(socket)).await;
    let frame = answer
        .map_err(|_| Some(RefuseReason::Timeout))?
        .ok_or(None)?;
    decode(&frame).map_err(|_| Some(RefuseReason::Protocol))
}

/// The next binary message. The library answers pings in between.
async fn next_binary(socket: &mut WebSocket) -> Option<bytes::Bytes> {
    loop {
        match socket.recv().await?.ok()? {
            Message::Binary(frame) => return Some(frame),
            Message::Ping(_) | Message::Pong(_) => {}
            Message::Text(_) | Message::Close(_) => return None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(origin: Option<&str>) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(header::HOST, "127.0.0.1:8080".parse().unwrap());
        if let Some(origin) = origin {
            headers.insert(header::ORIGIN, origin.parse().unwrap());
        }
        headers
    }

    #[test]
    fn our_own_pages_and_programs_without_an_origin_may_connect() {
        assert!(is_own_origin(&headers(None), None));
        assert!(is_own_origin(&headers(Some("http://127.0.0.1:8080")), None));
        assert!(is_own_origin(
            &headers(Some("https://many.example")),
            Some("https://many.example")
        ));
    }

    #[test]
    fn pages_of_other_sites_may_not_connect() {
        for other in ["http://evil.example", "http://127.0.0.1:8081", "null"] {
            assert!(
                !is_own_origin(&headers(Some(other)), Some("https://many.example")),
                "{other}"
            );
        }
    }
}
