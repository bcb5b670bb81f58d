//! HTTP server of coordinators and storage nodes, with or without TLS.

mod certificate;
mod certificate_addresses;
mod certificate_end;
mod connections;
mod idle;
mod self_signed;
mod unread_body;

use crate::problem::code_name;
use anyhow::{Context as _, Result};
use axum::http::{Extensions, HeaderValue, header};
use axum::middleware::from_fn;
use axum::{Extension, Router};
use axum_server::Handle;
use axum_server::accept::DefaultAcceptor;
use axum_server::tls_rustls::RustlsAcceptor;
pub use certificate::{Certificate, Tls, TlsFiles};
pub(crate) use certificate_end::CertificateEnd;
pub use connections::ConnectionLimits;
use connections::{Acceptor, Connections};
use hyper_util::rt::TokioTimer;
pub use idle::{IdleLimits, LongWork};
pub use self_signed::SelfSigned;
use shared::api::problem::{Problem, ProblemCode};
use shared::ids::UnixMs;
use std::net::{SocketAddr, TcpListener};
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::task::JoinHandle;
use tower_http::set_header::SetResponseHeaderLayer;

/// How long open requests may take when the server stops.
const GRACE: Duration = Duration::from_secs(5);
/// How long a connection may wait for its next request. Longer than the 60 s of nginx and of AWS's
/// load balancers and the 90 s of our own clients (reqwest), so that they do not send a request
/// into a connection that is just closing.
const KEEP_ALIVE: Duration = Duration::from_secs(100);
/// Browsers that have come by TLS must use TLS for 30 days.
const HSTS: HeaderValue = HeaderValue::from_static("max-age=2592000");

/// Maximum number of connections of one address: room for 256 pages, which open at most 7 each.
pub const MAX_CONNECTIONS_PER_ADDRESS: usize = 2_048;

/// Binds the address. Called early, so that a taken port is reported before anything else happens.
pub fn bind(address: SocketAddr) -> Result<TcpListener> {
    let listener = TcpListener::bind(address).with_context(|| {
        format!("cannot listen on {address}; is another program using it? --listen takes another address")
    })?;
    listener
        .set_nonblocking(true)
        .context("cannot listen without blocking")?;
    Ok(listener)
}

/// A running server.
#[derive(Debug)]
pub struct Server {
    handle: Handle<SocketAddr>,
    task: Mutex<Option<JoinHandle<std::io::Result<()>>>>,
}

impl Server {
    pub fn start(
        listener: TcpListener,
        tls: Option<Tls>,
        limits: ConnectionLimits,
        router: Router,
    ) -> Result<Self> {
        let handle = Handle::new();
        let mut server = axum_server::from_tcp(listener)?.handle(handle.clone());
        let mut http = server.http_builder().http1();
        http.timer(TokioTimer::new())
            .header_read_timeout(KEEP_ALIVE);
        let router = router.layer(from_fn(unread_body::watch));
        let idle_limits = limits.idle_limits;
        let connections = Connections::new(limits);
        let task = match tls {
            None => {
                let acceptor = Acceptor {
                    inner: DefaultAcceptor::new(),
                    connections,
                    idle_limits,
                    is_plain: true,
                };
                let service = router.into_make_service_with_connect_info::<SocketAddr>();
                tokio::spawn(server.acceptor(acceptor).serve(service))
            }
            Some(Tls { config, end, hsts }) => {
                let acceptor = Acceptor {
                    inner: RustlsAcceptor::new(config),
                    connections,
                    idle_limits,
                    is_plain: false,
                };
                let mut router = router.layer(Extension(end));
                if hsts {
                    let name = header::STRICT_TRANSPORT_SECURITY;
                    router = router.layer(SetResponseHeaderLayer::overriding(name, HSTS));
                }
                let service = router.into_make_service_with_connect_info::<SocketAddr>();
                tokio::spawn(server.acceptor(acceptor).serve(service))
            }
        };
        Ok(Self {
            handle,
            task: Mutex::new(Some(task)),
        })
    }

    /// Waits until the server ends by itself, which happens only when it fails.
    pub async fn ended(&self) -> Result<()> {
        let mut task = self.task.lock().await;
        let Some(running) = task.as_mut() else {
            return Ok(());
        };
        let ended = running.await;
        *task = None;
        ended?.context("the server failed")
    }

    /// Accepts no new connections. Open requests have five seconds to finish.
    pub fn stop_taking_requests(&self) {
        self.handle.graceful_shutdown(Some(GRACE));
    }

    /// Waits until all connections are closed.
    pub async fn stop(&self) {
        self.stop_taking_requests();
        if let Err(error) = self.ended().await {
            tracing::warn!(
                error = format!("{error:#}"),
                "the server did not shut down cleanly"
            );
        }
    }
}

/// When the TLS certificate of the server ends that has got a request with these extensions.
pub fn certificate_end(extensions: &Extensions) -> Option<UnixMs> {
    let seconds = extensions.get().and_then(CertificateEnd::unix_seconds)?;
    Some(UnixMs(seconds.saturating_mul(1000)))
}

/// The body of an error that does not come from a route.
pub fn problem(code: ProblemCode, detail: &str, retry_after_seconds: u64) -> String {
    let problem = Problem {
        r#type: format!("/docs/problems#{}", code_name(code)),
        retry_after_seconds: Some(retry_after_seconds),
        ..Problem::new(code, detail)
    };
    serde_json::to_string(&problem).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::StatusCode;
    use axum::routing::{get, post};
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpStream;

    #[tokio::test]
    async fn a_client_that_sends_all_before_it_reads_gets_the_refusal() {
        let listener = bind(([127, 0, 0, 1], 0).into()).unwrap();
        let address = listener.local_addr().unwrap();
        let limits = ConnectionLimits {
            total: 2,
            of_address: 2,
            proxies: Vec::new(),
            idle_limits: IdleLimits::DEFAULT,
        };
        let router = Router::new()
            .route("/read", post(async |body: String| body))
            .route("/refused", post(async || (StatusCode::FORBIDDEN, "why")));
        let server = Server::start(listener, None, limits, router).unwrap();
        let mut stream = TcpStream::connect(address).await.unwrap();
        // The second is more than the buffers of a socket take.
        for (path, body) in [("read", vec![b'x'; 3]), ("refused", vec![b'x'; 32 << 20])] {
            let length = body.len();
            let head = format!("POST /{path} HTTP/1.1\r\nHost: x\r\nContent-Length: {length}");
            stream.write_all(head.as_bytes()).await.unwrap();
            stream.write_all(b"\r\n\r\n").await.unwrap();
            stream.write_all(&body).await.unwrap();
        }
        let mut answers = String::new();
        stream.read_to_string(&mut answers).await.unwrap();
        let (read, refused) = answers.split_once("xxxHTTP/1.1 403").unwrap();
        assert!(!read.contains("connection: close"), "{read}");
        assert!(refused.contains("connection: close"), "{refused}");
        assert!(refused.ends_with("why"), "{refused}");
        drop(stream);
        server.stop().await;
    }

    #[tokio::test]
    async fn silent_connections_end_and_make_room_for_others() {
        let listener = bind(([127, 0, 0, 1], 0).into()).unwrap();
        let address = listener.local_addr().unwrap();
        let limits = ConnectionLimits {
            total: 2,
            of_address: 2,
            proxies: Vec::new(),
            idle_limits: IdleLimits {
                head: Duration::from_secs(1),
                idle: Duration::from_mins(1),
            },
        };
        let router = Router::new().route("/", get(async || "here"));
        let server = Server::start(listener, None, limits, router).unwrap();
        let ask = async |words: &str| {
            let mut stream = TcpStream::connect(address).await.unwrap();
            stream.write_all(words.as_bytes()).await.unwrap();
            let mut answer = String::new();
            // After a stall the server may close before it has read, which resets the connection.
            let _ = stream.read_to_string(&mut answer).await;
            answer
        };
        let whole = "GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        let silence = tokio::time::timeout(Duration::from_mins(1), async {
            tokio::join!(ask(""), ask("GET / HT"))
        });
        let (silent, half) = silence.await.expect("both end");
        assert_eq!((silent.as_str(), half.as_str()), ("", ""));
        // Their slots are free a moment after they see the end.
        let deadline = tokio::time::Instant::now() + Duration::from_mins(1);
        while !ask(whole).await.ends_with("here") {
            assert!(tokio::time::Instant::now() < deadline, "they made no room");
        }
        server.stop().await;
    }
}
