//! Host names that a server answers to.
//!
//! A page of another site can reach a private server under a name that leads to 127.0.0.1 (DNS
//! rebinding). Its requests name that host, so they are refused.

use axum::http::header::HOST;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, Uri};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// Host names that a server answers to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Hosts {
    /// Any name: the server does not know its own.
    Any,
    /// Loopback names only, as no other machine can reach the server.
    Loopback,
    /// This name, loopback names and IP addresses. DNS rebinding needs a name of the attacker's
    /// own.
    Public(String),
}

/// Why a server does not answer to the host that a request names.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ForeignHost {
    /// There is no Host, or there are two that differ.
    #[error("the request must name exactly one Host")]
    NotOne,
    /// A Host that another machine may have.
    #[error("the Host is {0:?}, not 127.x.x.x, [::1] or localhost")]
    NotLoopback(String),
    /// Not the public name of the server.
    #[error("the Host is {found:?}, and this server is {own}")]
    NotOwn {
        /// The host in the request.
        found: String,
        /// The server's name.
        own: String,
    },
}

impl Hosts {
    /// Checks the host that a request names.
    pub fn check(&self, uri: &Uri, headers: &HeaderMap) -> Result<(), ForeignHost> {
        let own = match self {
            Self::Any => return Ok(()),
            Self::Loopback => return loopback_host(uri, headers).map(|_| ()),
            // Browsers always name a host; health checks of proxies do not.
            Self::Public(_) if !headers.contains_key(HOST) && uri.authority().is_none() => {
                return Ok(());
            }
            Self::Public(own) => own,
        };
        let host = host_of(uri, headers).ok_or(ForeignHost::NotOne)?;
        let name = host.host().trim_end_matches('.');
        if is_loopback(&host) || is_ip_address(name) || name.eq_ignore_ascii_case(own) {
            return Ok(());
        }
        Err(ForeignHost::NotOwn {
            found: shown(&host),
            own: own.clone(),
        })
    }
}

/// The host that a request names, if it is a loopback name.
pub fn loopback_host(uri: &Uri, headers: &HeaderMap) -> Result<Authority, ForeignHost> {
    let host = host_of(uri, headers).ok_or(ForeignHost::NotOne)?;
    if is_loopback(&host) {
        Ok(host)
    } else {
        Err(ForeignHost::NotLoopback(shown(&host)))
    }
}

/// The host that the request names, in its target or in `Host`. `None` if it names several.
pub fn host_of(uri: &Uri, headers: &HeaderMap) -> Option<Authority> {
    let mut hosts = Vec::new();
    for value in headers.get_all(HOST) {
        hosts.push(value.to_str().ok()?.parse::<Authority>().ok()?);
    }
    hosts.extend(uri.authority().cloned());
    let (first, rest) = hosts.split_first()?;
    rest.iter()
        .all(|other| other == first)
        .then(|| first.clone())
}

fn is_loopback(host: &Authority) -> bool {
    if host.as_str().contains('@') {
        return false;
    }
    let name = host.host();
    name.eq_ignore_ascii_case("localhost")
        || name
            .parse::<Ipv4Addr>()
            .is_ok_and(|address| address.is_loopback())
        || name
            .strip_prefix('[')
            .and_then(|name| name.strip_suffix(']'))
            .is_some_and(|name| name.parse::<Ipv6Addr>() == Ok(Ipv6Addr::LOCALHOST))
}

fn is_ip_address(host: &str) -> bool {
    let bare = host.trim_matches(['[', ']']);
    bare.parse::<IpAddr>().is_ok()
}

/// The beginning of a host, to quote in a message.
fn shown(host: &Authority) -> String {
    host.as_str().chars().take(200).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(hosts: &Hosts, named: &[&str]) -> Result<(), ForeignHost> {
        let mut headers = HeaderMap::new();
        for host in named {
            headers.append(HOST, host.parse().unwrap());
        }
        hosts.check(&Uri::from_static("/"), &headers)
    }

    #[test]
    fn a_private_server_answers_to_a_literal_loopback_host_with_any_port() {
        for host in [
            "127.0.0.1",
            "127.0.0.1:8080",
            "127.9.8.7:1",
            "localhost",
            "LOCALHOST:99",
            "[::1]",
            "[::1]:8080",
        ] {
            assert_eq!(check(&Hosts::Loopback, &[host]), Ok(()), "{host}");
        }
    }

    #[test]
    fn a_private_server_answers_to_no_host_that_only_looks_like_loopback() {
        for host in [
            "evil.example",
            "evil.example:8080",
            "localhost.evil.example",
            "127.0.0.1.nip.io",
            "127.1",
            "0.0.0.0",
            "[::ffff:127.0.0.1]",
            "localhost@evil.example",
            "evil@127.0.0.1",
            "192.168.1.2:8080",
        ] {
            let refused = ForeignHost::NotLoopback(host.to_owned());
            assert_eq!(check(&Hosts::Loopback, &[host]), Err(refused), "{host}");
        }
        for named in [&[][..], &[""], &["localhost", "evil.example"]] {
            assert_eq!(check(&Hosts::Loopback, named), Err(ForeignHost::NotOne));
        }
    }

    #[test]
    fn a_public_server_answers_to_its_name_to_addresses_and_to_health_checks_without_a_host() {
        let hosts = Hosts::Public("hands.example.org".to_owned());
        for host in [
            "hands.example.org",
            "Hands.Example.org.:8443",
            "192.0.2.1:8080",
            "[2001:db8::1]",
            "localhost",
        ] {
            assert_eq!(check(&hosts, &[host]), Ok(()), "{host}");
        }
        for host in ["evil.example", "x.hands.example.org", "192.0.2.1.nip.io"] {
            assert!(check(&hosts, &[host]).is_err(), "{host}");
        }
        assert_eq!(check(&hosts, &[]), Ok(()));
        assert_eq!(check(&Hosts::Any, &["evil.example"]), Ok(()));
    }
}
