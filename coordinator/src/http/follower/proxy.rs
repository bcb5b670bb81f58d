//! Passes a request to the leader unchanged, as its signature covers method, target and body. The
//! bytes of a WebSocket are copied both ways.

use axum::body::Body;
use axum::http::header::{CONNECTION, HOST, TE, TRANSFER_ENCODING, UPGRADE, VIA};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Request, StatusCode, Version};
use axum::response::Response;
use futures_util::{StreamExt as _, stream};
use hyper::upgrade::OnUpgrade;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use platform::remote::address::Address;
use platform::remote::tls;
use server::hosts::host_of;
use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// Marks a request that a follower has passed on (RFC 9110, section 7.6.3).
const PASSED_ON: HeaderValue = HeaderValue::from_static("1.1 manyhands-follower");
/// Buffer for each direction of a socket, bytes. Most sockets are idle.
const SOCKET_BUFFER: usize = 4096;

#[derive(Debug, Clone)]
pub(super) struct Leader {
    pub(super) address: Address,
    /// Cancelled when it no longer leads. It may hang, and never close its connections.
    pub(super) term: CancellationToken,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum ProxyError {
    #[error("the leader cannot be reached; another coordinator takes over if that lasts")]
    Unreachable,
    #[error("the connection to the leader broke off; try again")]
    BrokenOff,
    #[error("the request came back to a follower: --peer-url must name each coordinator itself")]
    Loop,
}

#[derive(Debug)]
pub(super) struct Proxy(Client<HttpsConnector<HttpConnector>, Body>);

impl Proxy {
    pub(super) fn new(ca: Option<&Path>) -> anyhow::Result<Self> {
        let mut tcp = HttpConnector::new();
        tcp.enforce_http(false);
        tcp.set_nodelay(true);
        tcp.set_connect_timeout(Some(CONNECT_TIMEOUT));
        let connector = HttpsConnectorBuilder::new()
            .with_tls_config(tls::client_config(ca)?)
            .https_or_http()
            .enable_http1()
            .wrap_connector(tcp);
        let mut client = Client::builder(TokioExecutor::new());
        Ok(Self(client.pool_timer(TokioTimer::new()).build(connector)))
    }

    pub(super) async fn send(
        &self,
        leader: &Leader,
        client: Option<IpAddr>,
        mut parts: Parts,
        body: Body,
    ) -> Result<Response, ProxyError> {
        if parts
            .headers
            .get_all(VIA)
            .iter()
            .any(|via| via == PASSED_ON)
        {
            return Err(ProxyError::Loop);
        }
        let upgrade = parts.extensions.remove::<OnUpgrade>();
        let mut headers = parts.headers;
        if upgrade.is_none() {
            remove_hop_by_hop(&mut headers);
        }
        // HTTP/2 has the host in the target.
        let host = host_of(&parts.uri, &headers);
        if let Some(host) = host.and_then(|host| host.as_str().parse().ok()) {
            headers.insert(HOST, host);
        }
        // With this header the leader never takes a request for one from its own machine.
        headers.append(VIA, PASSED_ON);
        headers.remove("x-forwarded-for");
        if let Some(client) = client.and_then(|client| client.to_string().parse().ok()) {
            headers.insert("x-forwarded-for", client);
        }
        let target = parts
            .uri
            .path_and_query()
            .map_or("/", |target| target.as_str());
        let mut request = Request::new(body);
        let uri = leader.address.join(target).parse();
        *request.uri_mut() = uri.map_err(|_| ProxyError::Unreachable)?;
        (*request.method_mut(), *request.headers_mut()) = (parts.method, headers);
        *request.version_mut() = Version::HTTP_11;
        let answer = leader
            .term
            .run_until_cancelled(self.0.request(request))
            .await;
        let mut answer = match answer {
            Some(Ok(answer)) => answer,
            Some(Err(error)) if error.is_connect() => return Err(ProxyError::Unreachable),
            Some(Err(_)) | None => return Err(ProxyError::BrokenOff),
        };
        if let Some(upgrade) =
            upgrade.filter(|_| answer.status() == StatusCode::SWITCHING_PROTOCOLS)
        {
            let copying = copy(upgrade, hyper::upgrade::on(&mut answer));
            tokio::spawn(leader.term.clone().run_until_cancelled_owned(copying));
            return Ok(answer.map(|_| Body::empty()));
        }
        remove_hop_by_hop(answer.headers_mut());
        Ok(answer.map(|body| until_cancelled(Body::new(body), leader.term.clone())))
    }
}

/// Headers that concern one connection only (RFC 9110, section 7.6.1).
fn remove_hop_by_hop(headers: &mut HeaderMap) {
    for name in [CONNECTION, TE, TRANSFER_ENCODING, UPGRADE] {
        headers.remove(name);
    }
    headers.remove("keep-alive");
}

/// A body that fails with the end of the term, so that its reader does not take it for whole.
fn until_cancelled(body: Body, term: CancellationToken) -> Body {
    let pieces = stream::unfold(
        (body.into_data_stream(), term),
        async |(mut pieces, term)| {
            let next = term.run_until_cancelled(pieces.next()).await;
            let ended = || {
                Some(Err(axum::Error::new(io::Error::other(
                    "another coordinator leads",
                ))))
            };
            Some((next.unwrap_or_else(ended)?, (pieces, term)))
        },
    );
    Body::from_stream(pieces)
}

async fn copy(client: OnUpgrade, leader: OnUpgrade) {
    let (Ok(client), Ok(leader)) = tokio::join!(client, leader) else {
        return;
    };
    let (mut client, mut leader) = (TokioIo::new(client), TokioIo::new(leader));
    let copying = tokio::io::copy_bidirectional_with_sizes(
        &mut client,
        &mut leader,
        SOCKET_BUFFER,
        SOCKET_BUFFER,
    );
    // Both sides notice the end of their connection.
    let _ = copying.await;
}
