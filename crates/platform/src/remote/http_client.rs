//! HTTP clients for coordinators and storage nodes. All have the same timeouts and TLS settings.

use super::address::Address;
use super::proxy::ProxyChoice;
use super::tls::{self, TlsError};
use reqwest::redirect::Policy;
use reqwest::{Client, IntoUrl, Method, RequestBuilder};
use std::path::Path;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Silence after which a server counts as unreachable. A storage node checks a block in a few
/// seconds, and a coordinator sends comments into quiet event streams.
const SILENCE_TIMEOUT: Duration = Duration::from_mins(1);
/// Larger bodies get time by their size, bytes.
const LARGE_BODY_BYTES: usize = 2 << 20;
/// Speed at which a large body still arrives in time.
const SLOWEST_BYTES_PER_SECOND: u64 = 32 << 10;

#[derive(Debug, thiserror::Error)]
pub enum HttpClientError {
    #[error(transparent)]
    Tls(#[from] TlsError),
    #[error("cannot make an HTTP client: {0}")]
    Client(#[from] reqwest::Error),
}

/// A client for one server. Clones share its connections.
#[derive(Debug, Clone)]
pub struct HttpClient {
    usual: Client,
    /// Has no read timeout. That runs from the start of a request until its answer begins, also
    /// while the body is sent (`PendingRequest::poll` in reqwest 0.13).
    for_slow_requests: Client,
    proxy: ProxyChoice,
}

impl HttpClient {
    /// `ca` is a PEM file with more certificates to trust.
    pub fn new(address: &Address, ca: Option<&Path>) -> Result<Self, HttpClientError> {
        let tls = tls::config_for(address, ca)?;
        let proxy = ProxyChoice::of(address);
        let builder = || {
            let builder = Client::builder()
                .tls_backend_preconfigured(tls.clone())
                .redirect(Policy::none())
                .connect_timeout(CONNECT_TIMEOUT)
                .user_agent(concat!("manyhands/", env!("CARGO_PKG_VERSION")));
            proxy.apply(builder)
        };
        let usual = builder()?.read_timeout(SILENCE_TIMEOUT).build()?;
        let for_slow_requests = builder()?.build()?;
        Ok(Self {
            usual,
            for_slow_requests,
            proxy,
        })
    }

    pub const fn proxy(&self) -> &ProxyChoice {
        &self.proxy
    }

    pub fn get(&self, url: impl IntoUrl) -> RequestBuilder {
        self.usual.get(url)
    }

    /// Begins a request whose body will have `body_bytes`.
    pub fn request(&self, method: Method, url: impl IntoUrl, body_bytes: usize) -> RequestBuilder {
        if body_bytes <= LARGE_BODY_BYTES {
            return self.usual.request(method, url);
        }
        let sending = Duration::from_secs(body_bytes as u64 / SLOWEST_BYTES_PER_SECOND);
        self.request_with_extra_time(method, url, sending)
    }

    /// Begins a request that may take `extra` longer than usual.
    pub fn request_with_extra_time(
        &self,
        method: Method,
        url: impl IntoUrl,
        extra: Duration,
    ) -> RequestBuilder {
        if extra.is_zero() {
            return self.usual.request(method, url);
        }
        self.for_slow_requests
            .request(method, url)
            .timeout(SILENCE_TIMEOUT + extra)
    }
}
