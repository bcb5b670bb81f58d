//! Client addresses behind proxies (`X-Forwarded-For`). Only proxies that the operator has named
//! are believed.

use crate::trusted_proxy::TrustedProxy;
use axum::extract::{ConnectInfo, Request, State};
use axum::http::HeaderMap;
use axum::middleware::Next;
use axum::response::Response;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Once};

/// The proxies that a server trusts.
#[derive(Debug)]
pub struct TrustedProxies {
    proxies: Vec<TrustedProxy>,
    /// Done once a header that cannot be read was logged.
    unreadable: Once,
}

impl TrustedProxies {
    pub fn new(proxies: Vec<TrustedProxy>) -> Arc<Self> {
        Arc::new(Self {
            proxies,
            unreadable: Once::new(),
        })
    }
}

/// Layer that replaces a proxy's address with the client's, for everything behind it.
pub async fn client(
    State(trusted): State<Arc<TrustedProxies>>,
    mut request: Request,
    next: Next,
) -> Response {
    let peer = request.extensions().get::<ConnectInfo<SocketAddr>>();
    if let Some(ConnectInfo(peer)) = peer.copied() {
        let told = client_of(peer.ip(), request.headers(), &trusted.proxies);
        let client = told.unwrap_or_else(|UnreadableHeader { proxy, hop }| {
            trusted.unreadable.call_once(|| {
                tracing::warn!(
                    "the trusted proxy {proxy} sends an X-Forwarded-For that has {hop:?} where an address belongs: all that \
                     comes through it counts as one network"
                );
            });
            proxy
        });
        let client = SocketAddr::new(client, peer.port());
        request.extensions_mut().insert(ConnectInfo(client));
    }
    next.run(request).await
}

/// A trusted proxy whose `X-Forwarded-For` has no address where one belongs.
#[derive(Debug, PartialEq, Eq)]
struct UnreadableHeader {
    proxy: IpAddr,
    hop: String,
}

/// Walks back through `X-Forwarded-For` from the connection's peer, as long as each sender is a
/// trusted proxy.
fn client_of(
    peer: IpAddr,
    headers: &HeaderMap,
    proxies: &[TrustedProxy],
) -> Result<IpAddr, UnreadableHeader> {
    let is_trusted = |address| proxies.iter().any(|proxy| proxy.has(address));
    let mut client = peer;
    let lines = headers.get_all("x-forwarded-for").iter();
    let lines: Vec<&str> = lines.map(|line| line.to_str().unwrap_or("")).collect();
    for hop in lines.iter().rev().flat_map(|line| line.rsplit(',')) {
        if !is_trusted(client) {
            break;
        }
        let address = address_of(hop.trim()).ok_or_else(|| UnreadableHeader {
            proxy: client,
            hop: hop.trim().chars().take(100).collect(),
        })?;
        client = address.to_canonical();
    }
    Ok(client)
}

/// Reads an address with or without a port. Azure's gateways add one (Microsoft, "Rewrite HTTP
/// headers with Azure Application Gateway").
fn address_of(hop: &str) -> Option<IpAddr> {
    let bare = hop.strip_prefix('[').and_then(|hop| hop.strip_suffix(']'));
    let with_port = || hop.parse::<SocketAddr>().map(|address| address.ip());
    let address = bare.unwrap_or(hop).parse().or_else(|_| with_port());
    address.ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn client(peer: &str, forwarded: &[&str], proxies: &[&str]) -> String {
        let mut headers = HeaderMap::new();
        for line in forwarded {
            headers.append("x-forwarded-for", line.parse().unwrap());
        }
        let proxies: Vec<TrustedProxy> = proxies.iter().map(|text| text.parse().unwrap()).collect();
        match client_of(peer.parse().unwrap(), &headers, &proxies) {
            Ok(client) => client.to_string(),
            Err(UnreadableHeader { proxy, hop }) => format!("{proxy} says {hop}"),
        }
    }

    #[test]
    fn nobody_is_believed_who_is_no_trusted_proxy() {
        let says = ["192.0.2.1"];
        assert_eq!(client("198.51.100.7", &says, &[]), "198.51.100.7");
        let other = ["10.0.0.0/8"];
        assert_eq!(client("198.51.100.7", &says, &other), "198.51.100.7");
        assert_eq!(client("10.1.2.3", &says, &other), "192.0.2.1");
        assert_eq!(client("::ffff:10.1.2.3", &says, &other), "192.0.2.1");
    }

    #[test]
    fn what_a_client_says_itself_before_the_first_proxy_does_not_count() {
        let proxies = ["127.0.0.1", "2001:db8::/32"];
        let lines = ["1.1.1.1, 192.0.2.9", "2001:db8::5"];
        assert_eq!(client("127.0.0.1", &lines, &proxies), "192.0.2.9");
        assert_eq!(client("127.0.0.1", &[], &proxies), "127.0.0.1");
    }

    #[test]
    fn an_address_may_have_a_port_and_what_is_none_is_named() {
        let client = |hop| client("127.0.0.1", &[hop], &["127.0.0.1"]);
        for (hop, found) in [
            ("192.0.2.9:443", "192.0.2.9"),
            ("[2001:db8::5]:443", "2001:db8::5"),
            ("[2001:db8::5]", "2001:db8::5"),
            ("::ffff:192.0.2.9", "192.0.2.9"),
            ("unknown", "127.0.0.1 says unknown"),
            ("192.0.2.9:x", "127.0.0.1 says 192.0.2.9:x"),
        ] {
            assert_eq!(client(hop), found);
        }
    }

    #[test]
    fn a_proxy_is_an_address_or_a_network() {
        for bad in ["", "proxy", "10.0.0.0/33", "10.0.0.0/x", "::/129"] {
            assert!(bad.parse::<TrustedProxy>().is_err(), "{bad}");
        }
    }
}
