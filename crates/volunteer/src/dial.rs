//! Connects to the coordinator, directly or through a proxy.

use anyhow::{Context as _, Result, anyhow};
use http::Uri;
use hyper_rustls::{HttpsConnector, MaybeHttpsStream};
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::GaiResolver;
use hyper_util::client::legacy::connect::proxy::{SocksV4, SocksV5, Tunnel};
use hyper_util::client::proxy::matcher::Intercept;
use hyper_util::rt::TokioIo;
use platform::remote::address::Address;
use platform::remote::proxy::ProxyChoice;
use platform::remote::reason::in_plain_words;
use rustls::ClientConfig;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpStream;
use tower::ServiceExt as _;

#[cfg(test)]
mod tests;

/// Delay before IPv4 is tried beside an IPv6 address that does not answer, or the other way round.
/// RFC 8305 recommends it (section 5).
const OTHER_FAMILY_AFTER: Duration = Duration::from_millis(250);
/// Timeout for connecting. The addresses of one family share it, so that the next one can be tried
/// before the whole handshake times out.
pub(super) const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// A byte stream to the coordinator, before TLS.
pub(super) type Line = TokioIo<MaybeHttpsStream<TokioIo<TcpStream>>>;

/// How to reach the coordinator.
#[derive(Debug, Clone)]
pub(super) struct Route {
    pub(super) address: Address,
    /// Local address to connect from.
    pub(super) bind: Option<IpAddr>,
    pub(super) tls: Arc<ClientConfig>,
    pub(super) proxy: ProxyChoice,
}

impl Route {
    pub(super) fn new(address: Address, bind: Option<IpAddr>, tls: Arc<ClientConfig>) -> Self {
        Self {
            proxy: ProxyChoice::of(&address),
            address,
            bind,
            tls,
        }
    }

    pub(super) async fn dial(&self) -> Result<Line> {
        let line = match &self.proxy.0 {
            None => self.connect_directly().await,
            Some(proxy) => self.tunnel(proxy).await,
        };
        line.with_context(|| {
            let from = self.bind.map(|bind| format!(" from {bind}"));
            let from = from.unwrap_or_default();
            format!("cannot reach {}{from}{}", self.address, self.proxy.note())
        })
    }

    async fn connect_directly(&self) -> Result<Line> {
        let line = tcp(GaiResolver::new(), self.bind).oneshot(self.target()?);
        let line = line.await.map_err(root_cause)?;
        Ok(TokioIo::new(MaybeHttpsStream::Http(line)))
    }

    /// Opens a tunnel through a proxy. RFC 6455 (section 4.1) asks for one for every WebSocket,
    /// with or without TLS.
    async fn tunnel(&self, proxy: &Intercept) -> Result<Line> {
        let to_proxy = tcp(GaiResolver::new(), self.bind);
        let at = proxy.uri().clone();
        let scheme = proxy.uri().scheme_str().unwrap_or_default();
        // With socks4 and socks5 this machine resolves the name, with socks4a and socks5h the proxy
        // does, as in curl.
        let target = match scheme {
            "socks4" | "socks5" => self.resolved(scheme == "socks4").await?,
            _ => self.target()?,
        };
        let plain = |line| TokioIo::new(MaybeHttpsStream::Http(line));
        match scheme {
            "socks4" | "socks4a" => {
                let tunnel = SocksV4::new(at, to_proxy).oneshot(target);
                tunnel.await.map(plain).map_err(root_cause)
            }
            "socks5" | "socks5h" => {
                let mut tunnel = SocksV5::new(at, to_proxy);
                if let Some((name, password)) = proxy.raw_auth() {
                    tunnel = tunnel.with_auth(name.into(), password.into());
                }
                tunnel.oneshot(target).await.map(plain).map_err(root_cause)
            }
            _ => {
                let to_proxy = HttpsConnector::from((to_proxy, Arc::clone(&self.tls)));
                let mut tunnel = Tunnel::new(at, to_proxy);
                if let Some(auth) = proxy.basic_auth() {
                    tunnel = tunnel.with_auth(auth.clone());
                }
                let line = tunnel.oneshot(target).await;
                line.map(TokioIo::new).map_err(root_cause)
            }
        }
    }

    /// Host and port for connectors. The scheme is always http, because TLS with the coordinator
    /// begins later.
    fn target(&self) -> Result<Uri> {
        let host = self.address.host();
        let host = if host.contains(':') {
            format!("[{host}]")
        } else {
            host.to_owned()
        };
        Ok(format!("http://{host}:{}/", self.address.port()).parse()?)
    }

    async fn resolved(&self, only_v4: bool) -> Result<Uri> {
        let host = self.address.host();
        let mut found = tokio::net::lookup_host((host, self.address.port())).await?;
        let found = found.find(|address| address.is_ipv4() || !only_v4);
        let found = found.with_context(|| format!("{host} has no address for this proxy"))?;
        Ok(format!("http://{found}/").parse()?)
    }
}

/// Opens a TCP connection to the first address of a host that answers.
fn tcp<R>(resolver: R, bind: Option<IpAddr>) -> HttpConnector<R> {
    let mut tcp = HttpConnector::new_with_resolver(resolver);
    // It only opens TCP connections, so any scheme is allowed.
    tcp.enforce_http(false);
    tcp.set_nodelay(true);
    tcp.set_local_address(bind);
    tcp.set_connect_timeout(Some(CONNECT_TIMEOUT));
    tcp.set_happy_eyeballs_timeout(Some(OTHER_FAMILY_AFTER));
    tcp
}

/// The innermost cause, without the layers above it. It is put into plain words here, because later
/// they would replace the whole message, with the address of the proxy.
fn root_cause(error: impl std::error::Error + Send + Sync + 'static) -> anyhow::Error {
    let cause = anyhow::Error::new(error).root_cause().to_string();
    anyhow!("{}", in_plain_words(&cause))
}
