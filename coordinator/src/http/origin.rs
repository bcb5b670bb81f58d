//! Origin of a request: whether it names this server, and whether it was made on this machine. The
//! latter decides who may post while submitters are `open` (DESIGN.md section 6).

use super::{Api, ApiError};
use axum::extract::{ConnectInfo, Request, State};
use axum::http::header::{FORWARDED, HeaderName, ORIGIN, SEC_WEBSOCKET_KEY, UPGRADE, VIA};
use axum::http::request::Parts;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderValue, Version};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use server::hosts::{ForeignHost, host_of, loopback_host};
use shared::api::problem::ProblemCode;
use std::net::SocketAddr;
use std::sync::Arc;

/// Headers that proxies add, besides `Forwarded` and `X-Forwarded-*`.
const PROXY_HEADERS: [HeaderName; 5] = [
    VIA,
    HeaderName::from_static("x-real-ip"),
    HeaderName::from_static("x-client-ip"),
    HeaderName::from_static("cf-connecting-ip"),
    HeaderName::from_static("true-client-ip"),
];

/// Layer before all routes and sockets: refuses requests for foreign host names.
pub(super) async fn known_host(
    State(api): State<Arc<Api>>,
    request: Request,
    next: Next,
) -> Response {
    if is_of_silent_proxy(&request) {
        api.silent_proxy.call_once(|| {
            tracing::error!(
                "a proxy on this machine does not say whose requests it passes on, so from now on no request counts as \
                 made here: let the proxy send X-Forwarded-For, and start the coordinator again with --public-url"
            );
        });
    }
    let checked = api.config.hosts.check(request.uri(), request.headers());
    let Err(foreign) = checked else {
        return next.run(request).await;
    };
    let detail = match foreign {
        ForeignHost::NotOne => foreign.to_string(),
        ForeignHost::NotLoopback(_) => format!(
            "{foreign}: only this machine can use this coordinator; behind a proxy it is started with --public-url"
        ),
        ForeignHost::NotOwn { .. } => format!("{foreign}, as --public-url says"),
    };
    ApiError::new(ProblemCode::ForeignOrigin, detail).into_response()
}

/// Why a request does not count as made on this machine.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum NotLocal {
    /// The connection comes from another machine.
    #[error("the connection comes from another machine")]
    Peer,
    /// It names no loopback host.
    #[error(transparent)]
    Host(#[from] ForeignHost),
    /// A page of another site.
    #[error("the Origin is {0:?}, not this server's")]
    Origin(String),
    /// A proxy has passed the request on.
    #[error("the header {0:?} says that a proxy passed it on")]
    Forwarded(String),
    /// HTTP/1.0, which some proxies speak that add no header. nginx before 1.29.7 does so by
    /// default.
    #[error("it is HTTP/1.0, as proxies speak it")]
    OldVersion,
    /// An earlier request has come through a proxy that adds no header. This one may have too.
    #[error(
        "a proxy on it hides who sends a request: let it send X-Forwarded-For, and start the coordinator again with --public-url"
    )]
    SilentProxy,
}

/// Checks that a request was made on this machine, as far as that can be known.
pub(super) fn check_this_machine(api: &Api, parts: &Parts) -> Result<(), NotLocal> {
    check_local(parts)?;
    if api.silent_proxy.is_completed() {
        return Err(NotLocal::SilentProxy);
    }
    Ok(())
}

/// Checks that a request was made on this machine, not by a page of another site, and not through a
/// proxy that can be recognised.
fn check_local(parts: &Parts) -> Result<(), NotLocal> {
    let headers = &parts.headers;
    if !is_loopback_peer(parts.extensions.get()) {
        return Err(NotLocal::Peer);
    }
    let host = loopback_host(&parts.uri, headers)?;
    let mut origins = headers.get_all(ORIGIN).iter();
    if let Some(origin) = origins.next()
        && (!is_origin_of(&host, origin) || origins.next().is_some())
    {
        return Err(NotLocal::Origin(shown(origin.as_bytes())));
    }
    check_no_proxy(headers, parts.version)
}

fn check_no_proxy(headers: &HeaderMap, version: Version) -> Result<(), NotLocal> {
    for name in headers.keys() {
        let is_of_proxy = name == FORWARDED
            || name.as_str().starts_with("x-forwarded-")
            || PROXY_HEADERS.contains(name);
        if is_of_proxy {
            return Err(NotLocal::Forwarded(name.to_string()));
        }
    }
    if version < Version::HTTP_11 {
        return Err(NotLocal::OldVersion);
    }
    Ok(())
}

/// Whether a request has come through a proxy on this machine that passes [`check_no_proxy`]. nginx
/// since 1.29.7 speaks HTTP/1.1 and, unless told otherwise, replaces `Host` and drops `Upgrade`.
///
/// Pages of other sites cannot cause this: browsers set the headers that begin with `Sec-`.
fn is_of_silent_proxy<T>(request: &Request<T>) -> bool {
    let headers = request.headers();
    if !is_loopback_peer(request.extensions().get())
        || check_no_proxy(headers, request.version()).is_err()
    {
        return false;
    }
    // A client that opens a WebSocket sends both (RFC 6455, section 4.1).
    let lacks_upgrade = headers.contains_key(SEC_WEBSOCKET_KEY) && !headers.contains_key(UPGRADE);
    // The browser has sent it to the host of its page, which is not the one in `Host`.
    let is_of_own_page = headers
        .get("sec-fetch-site")
        .is_some_and(|site| site == "same-origin");
    let origin = headers.get(ORIGIN).zip(host_of(request.uri(), headers));
    let is_host_replaced = origin.is_some_and(|(origin, host)| {
        origin.as_bytes().starts_with(b"http") && !is_origin_of(&host, origin)
    });
    lacks_upgrade || is_of_own_page && is_host_replaced
}

fn is_loopback_peer(peer: Option<&ConnectInfo<SocketAddr>>) -> bool {
    peer.is_some_and(|ConnectInfo(peer)| peer.ip().to_canonical().is_loopback())
}

fn is_origin_of(host: &Authority, origin: &HeaderValue) -> bool {
    let own = ["http", "https"].map(|scheme| format!("{scheme}://{host}"));
    own.iter()
        .any(|own| origin.as_bytes().eq_ignore_ascii_case(own.as_bytes()))
}

/// The beginning of a header's value, to quote in a message.
fn shown(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).chars().take(200).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(peer: Option<&str>, headers: &[(&str, &str)]) -> Parts {
        let mut request = Request::builder();
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let (mut parts, ()) = request.body(()).unwrap().into_parts();
        if let Some(peer) = peer {
            let peer = SocketAddr::new(peer.parse().unwrap(), 4000);
            parts.extensions.insert(ConnectInfo(peer));
        }
        parts
    }

    fn check(headers: &[(&str, &str)]) -> Result<(), NotLocal> {
        check_local(&parts(Some("127.0.0.1"), headers))
    }

    #[test]
    fn only_a_request_for_a_loopback_host_is_local() {
        assert_eq!(check(&[("host", "localhost:8080")]), Ok(()));
        let foreign = ForeignHost::NotLoopback("evil.example".to_owned());
        let found = check(&[("host", "evil.example")]);
        assert_eq!(found, Err(NotLocal::Host(foreign)));
        assert_eq!(check(&[]), Err(NotLocal::Host(ForeignHost::NotOne)));
    }

    #[test]
    fn only_our_own_origin_or_none_is_local() {
        let host = ("host", "127.0.0.1:8080");
        assert_eq!(check(&[host, ("origin", "http://127.0.0.1:8080")]), Ok(()));
        for origin in [
            "null",
            "http://127.0.0.1:9090",
            "http://localhost:8080",
            "https://evil.example",
            "",
        ] {
            assert!(
                matches!(check(&[host, ("origin", origin)]), Err(NotLocal::Origin(_))),
                "{origin}"
            );
        }
    }

    #[test]
    fn a_request_that_a_proxy_passed_on_is_elsewhere() {
        for name in [
            "forwarded",
            "x-forwarded-for",
            "X-Forwarded-Anything",
            "via",
            "X-Real-IP",
            "x-client-ip",
            "CF-Connecting-IP",
            "true-client-ip",
        ] {
            let found = check(&[("host", "localhost"), (name, "")]);
            assert_eq!(found, Err(NotLocal::Forwarded(name.to_ascii_lowercase())));
        }
    }

    #[test]
    fn a_proxy_that_adds_nothing_is_known_by_its_version_of_http() {
        let mut parts = parts(Some("127.0.0.1"), &[("host", "127.0.0.1:8080")]);
        assert_eq!(check_local(&parts), Ok(()));
        parts.version = Version::HTTP_10;
        assert_eq!(check_local(&parts), Err(NotLocal::OldVersion));
    }

    #[test]
    fn a_proxy_that_hides_itself_is_known_by_what_it_changes() {
        let shows = |peer, headers: &[(&str, &str)]| {
            let headers = [&[("host", "127.0.0.1:8080")][..], headers].concat();
            is_of_silent_proxy(&Request::from_parts(parts(Some(peer), &headers), ()))
        };
        let here = |headers: &[(&str, &str)]| shows("127.0.0.1", headers);
        let key = ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ==");
        assert!(here(&[key]));
        assert!(!here(&[key, ("upgrade", "websocket")]));
        let own_page = ("sec-fetch-site", "same-origin");
        let public = ("origin", "https://hands.example.org");
        assert!(here(&[own_page, public]));
        assert!(!here(&[own_page, ("origin", "http://127.0.0.1:8080")]));
        assert!(!here(&[own_page, ("origin", "null")]));
        assert!(!here(&[("sec-fetch-site", "cross-site"), public]));
        assert!(!here(&[own_page]) && !here(&[public]));
        // It does not hide itself, or it is no proxy of this machine.
        assert!(!here(&[key, ("x-forwarded-for", "192.0.2.1")]));
        assert!(!shows("192.0.2.1", &[key]));
    }

    #[test]
    fn a_peer_that_is_elsewhere_or_unknown_is_elsewhere_whatever_its_headers_say() {
        for peer in [Some("192.168.1.9"), None] {
            let parts = parts(peer, &[("host", "localhost")]);
            assert_eq!(check_local(&parts), Err(NotLocal::Peer));
        }
    }
}
