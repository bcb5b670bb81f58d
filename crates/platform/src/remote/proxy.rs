//! Chooses the proxy for a server. HTTP clients and the volunteer's WebSocket share this choice.

use super::address::Address;
use http::Uri;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use reqwest::{ClientBuilder, Proxy};
use std::net::IpAddr;
use std::sync::Arc;

/// Names that the public DNS does not have: RFC 6762 (section 3 and appendix G) and RFC 8375.
const PRIVATE_DOMAINS: [&str; 4] = [".local", ".lan", ".internal", ".home.arpa"];

/// The proxy for one server, or none.
#[derive(Debug, Clone)]
pub struct ProxyChoice(pub Option<Arc<Intercept>>);

impl ProxyChoice {
    /// Follows the variables of the environment, and then the settings of macOS or Windows.
    pub fn of(address: &Address) -> Self {
        Self::among(&Matcher::from_env(), &Matcher::from_system(), address)
    }

    fn among(variables: &Matcher, system: &Matcher, address: &Address) -> Self {
        // A proxy could not reach a server on this machine.
        if address.is_loopback() {
            return Self(None);
        }
        let proxy = find_proxy(variables, address);
        // hyper-util 0.1.21 reads neither the exceptions of macOS nor `<local>` on Windows
        // (client/proxy/matcher.rs). They usually name the local network.
        if proxy.is_some() || is_private(address.host()) {
            return Self(proxy);
        }
        Self(find_proxy(system, address))
    }

    /// Makes an HTTP client follow this choice, instead of reading the settings itself.
    pub fn apply(&self, client: ClientBuilder) -> reqwest::Result<ClientBuilder> {
        let Some(chosen) = &self.0 else {
            return Ok(client.no_proxy());
        };

        let mut proxy = Proxy::all(chosen.uri().to_string())?;
        if let Some(header) = chosen.basic_auth() {
            proxy = proxy.custom_http_auth(header.clone());
        }
        if let Some((name, password)) = chosen.raw_auth() {
            // reqwest 0.13 puts both into a URL without escaping `%`, and decodes them again
            // (`url_auth` in its proxy.rs).
            proxy = proxy.basic_auth(&name.replace('%', "%25"), &password.replace('%', "%25"));
        }
        Ok(client.proxy(proxy))
    }

    /// Words to follow the server's address in an error. Empty without a proxy. The proxy's
    /// password is not part of its URI.
    pub fn note(&self) -> String {
        let Some(proxy) = &self.0 else {
            return String::new();
        };
        let uri = proxy.uri().to_string();
        format!(" (through the proxy {})", uri.trim_end_matches('/'))
    }
}

fn find_proxy(proxies: &Matcher, address: &Address) -> Option<Arc<Intercept>> {
    // `*` in `no_proxy` exempts every host, as in curl, but the matcher applies it only to names
    // (`NoProxy::contains`). No other entry exempts the name `*`.
    let any_host = if address.is_tls() {
        "https://*/"
    } else {
        "http://*/"
    };
    proxies.intercept(&Uri::from_static(any_host))?;

    let server: Uri = address.text().parse().ok()?;
    proxies.intercept(&server).map(Arc::new)
}

fn is_private(host: &str) -> bool {
    match host.parse::<IpAddr>() {
        Ok(IpAddr::V4(ip)) => ip.is_private() || ip.is_link_local(),
        Ok(IpAddr::V6(ip)) => ip.is_unique_local() || ip.is_unicast_link_local(),
        Err(_) => !host.contains('.') || PRIVATE_DOMAINS.iter().any(|end| host.ends_with(end)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const THROUGH_VARIABLE: &str = " (through the proxy http://variable:1)";
    const THROUGH_SYSTEM: &str = " (through the proxy http://system:1)";

    /// Nothing connects to these addresses.
    fn note(variable: &str, no_proxy: &str, url: &str) -> String {
        let matcher = |proxy: &str| Matcher::builder().all(proxy).no(no_proxy).build_lossy();
        let address = url.parse().unwrap();
        ProxyChoice::among(&matcher(variable), &matcher("system:1"), &address).note()
    }

    #[test]
    fn a_proxy_variable_holds_for_other_machines_unless_no_proxy_names_them() {
        for (no_proxy, url, expected) in [
            ("", "http://192.168.1.5:8080", THROUGH_VARIABLE),
            ("a.example", "https://b.example", THROUGH_VARIABLE),
            ("a.example", "https://a.example", ""),
            ("192.168.0.0/16", "http://192.168.1.5", ""),
            ("*", "http://192.168.1.5", ""),
            ("a.example, *", "https://[2001:db8::1]", ""),
            ("", "http://localhost:8080", ""),
        ] {
            let note = note("http://ann:secret@variable:1", no_proxy, url);
            assert_eq!(note, expected, "{no_proxy} {url}");
        }
    }

    #[test]
    fn the_proxy_of_the_system_holds_only_for_public_addresses() {
        for host in ["a.example", "192.0.2.1", "[2001:db8::1]"] {
            assert_eq!(note("", "", &format!("https://{host}")), THROUGH_SYSTEM);
        }
        for host in ["10.0.0.5", "[fd00::1]", "lab", "lab.local"] {
            assert_eq!(note("", "", &format!("https://{host}")), "", "{host}");
        }
    }
}
