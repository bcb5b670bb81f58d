//! Connection limits, for each address and in all, so that no client can use up the open files.

use super::idle::{IdleLimits, IdleTimeout, Watched};
use crate::rate::network;
use crate::slots::{Full, Slot, Slots};
use crate::trusted_proxy::TrustedProxy;
use axum_server::accept::Accept;
use shared::api::problem::{MEDIA_TYPE, ProblemCode};
use std::io;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;

/// Maximum number of refusals that are sent at the same time. Further connections are closed
/// without an answer.
const MAX_REFUSALS: usize = 64;
/// How long a client may take to read a refusal.
const REFUSAL_TIME: Duration = Duration::from_secs(1);
const RETRY_SECONDS: u64 = 10;

/// Limits for client connections.
#[derive(Debug, Clone)]
pub struct ConnectionLimits {
    /// Maximum number in all.
    pub total: usize,
    /// Maximum number of one address, or of one /64 of IPv6. This machine has no such limit,
    /// because a proxy on it may stand for many clients.
    pub of_address: usize,
    /// Proxies, which have no such limit either.
    pub proxies: Vec<TrustedProxy>,
    /// How long connections may stay silent.
    pub idle_limits: IdleLimits,
}

/// The connections of a server.
#[derive(Debug)]
pub(super) struct Connections {
    limits: ConnectionLimits,
    open: Arc<Slots<IpAddr>>,
    refusals: Semaphore,
}

impl Connections {
    pub(super) fn new(limits: ConnectionLimits) -> Arc<Self> {
        Arc::new(Self {
            open: Slots::new(limits.total, limits.of_address),
            limits,
            refusals: Semaphore::new(MAX_REFUSALS),
        })
    }

    /// Counts one more connection. If there are too many, the error has the code and the text of
    /// the refusal.
    fn open(&self, peer: IpAddr) -> Result<Slot<IpAddr>, (ProblemCode, String)> {
        // Compare the whole address: `network` cuts one of IPv6 to its /64.
        let is_proxy = self.limits.proxies.iter().any(|proxy| proxy.has(peer));
        let peer = network(peer);
        let stands_for_many = peer.is_loopback() || is_proxy;
        let ConnectionLimits {
            total, of_address, ..
        } = self.limits;
        let slot = self.open.take((!stands_for_many).then_some(peer));
        slot.map_err(|full| match full {
            Full::Total => {
                let detail = format!("all {total} connections are taken");
                (ProblemCode::Busy, detail)
            }
            Full::Holder => {
                let detail =
                    format!("your address has {of_address} connections open, the most it may have");
                (ProblemCode::RateLimited, detail)
            }
        })
    }

    /// Tells the client why it is refused. Closing at once could destroy the answer on its way (RFC
    /// 9112, section 9.6), so the client has a moment to read it.
    async fn refuse(&self, mut stream: TcpStream, code: ProblemCode, detail: &str) {
        let Ok(_slot) = self.refusals.try_acquire() else {
            return;
        };
        let answer = refusal(code, detail);
        let telling = async {
            stream.write_all(answer.as_bytes()).await?;
            stream.shutdown().await?;
            let mut rest = [0; 1024];
            while stream.read(&mut rest).await? > 0 {}
            io::Result::Ok(())
        };
        // Errors do not matter: the connection is refused anyway.
        let _ = tokio::time::timeout(REFUSAL_TIME, telling).await;
    }
}

fn refusal(code: ProblemCode, detail: &str) -> String {
    let body = super::problem(code, detail, RETRY_SECONDS);
    let (status, length) = (code.status(), body.len());
    format!(
        "HTTP/1.1 {status} {}\r\ncontent-type: {MEDIA_TYPE}\r\nretry-after: {RETRY_SECONDS}\r\n\
         content-length: {length}\r\nconnection: close\r\n\r\n{body}",
        code.title()
    )
}

/// Accepts connections within the limits, and closes those that stay silent. `inner` makes the
/// streams, for example by TLS.
#[derive(Debug, Clone)]
pub(super) struct Acceptor<A> {
    pub inner: A,
    pub connections: Arc<Connections>,
    pub idle_limits: IdleLimits,
    /// Whether clients speak plain HTTP, so that a refusal can be sent.
    pub is_plain: bool,
}

type Accepted<T, U> = io::Result<(IdleTimeout<T, Slot<IpAddr>>, Watched<U>)>;

impl<A, S> Accept<TcpStream, S> for Acceptor<A>
where
    A: Accept<TcpStream, S> + Clone + Send + Sync + 'static,
    A::Stream: AsyncRead + AsyncWrite + Unpin + Send,
    A::Service: Send,
    A::Future: Send,
    S: Send + 'static,
{
    type Stream = IdleTimeout<A::Stream, Slot<IpAddr>>;
    type Service = Watched<A::Service>;
    type Future = Pin<Box<dyn Future<Output = Accepted<A::Stream, A::Service>> + Send>>;

    fn accept(&self, stream: TcpStream, service: S) -> Self::Future {
        let this = self.clone();
        Box::pin(async move {
            let peer = stream.peer_addr()?.ip();
            let slot = match this.connections.open(peer) {
                Ok(slot) => slot,
                Err((code, detail)) => {
                    if this.is_plain {
                        this.connections.refuse(stream, code, &detail).await;
                    }
                    return Err(io::Error::other(detail));
                }
            };
            // Otherwise an assignment that follows another small frame waits until the volunteer
            // has acknowledged that one, which Linux delays by 40 ms (RFC 9293, section 3.7.4).
            stream.set_nodelay(true)?;
            let (stream, service) = this.inner.accept(stream, service).await?;
            let stream = IdleTimeout::new(stream, this.idle_limits, slot);
            let service = stream.watch(service);
            Ok((stream, service))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn connections(total: usize, of_address: usize) -> Arc<Connections> {
        Connections::new(ConnectionLimits {
            total,
            of_address,
            proxies: ["10.0.0.0/8", "2001:db8::5"]
                .map(|proxy| proxy.parse().unwrap())
                .to_vec(),
            idle_limits: IdleLimits::DEFAULT,
        })
    }

    fn address(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[test]
    fn an_address_has_its_share_and_others_are_not_disturbed() {
        let connections = connections(100, 1);
        let open = |text| connections.open(address(text));
        let _first = open("192.0.2.1").unwrap();
        let (code, detail) = open("192.0.2.1").unwrap_err();
        assert_eq!(code, ProblemCode::RateLimited);
        assert!(detail.contains('1'), "{detail}");
        assert!(open("192.0.2.2").is_ok());
    }

    #[test]
    fn this_machine_and_named_proxies_stand_for_many_but_not_for_more_than_there_is_room() {
        let connections = connections(8, 1);
        let mut held = Vec::new();
        for text in ["127.0.0.1", "::1", "10.1.2.3", "2001:db8::5"] {
            for _ in 0..2 {
                held.push(connections.open(address(text)).unwrap());
            }
        }
        let (code, _) = connections.open(address("127.0.0.1")).unwrap_err();
        assert_eq!(code, ProblemCode::Busy);
    }

    #[tokio::test]
    async fn a_client_that_is_not_taken_reads_why() {
        let connections = connections(0, 1);
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut client = TcpStream::connect(listener.local_addr().unwrap())
            .await
            .unwrap();
        client.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
        let (ours, _) = listener.accept().await.unwrap();
        let telling = connections.refuse(ours, ProblemCode::Busy, "all are taken");
        let mut answer = String::new();
        let (read, ()) = tokio::join!(client.read_to_string(&mut answer), async {
            telling.await;
        });
        read.unwrap();
        assert!(answer.starts_with("HTTP/1.1 503 "), "{answer}");
        assert!(answer.contains("retry-after: 10\r\n"), "{answer}");
        assert!(answer.contains("all are taken"), "{answer}");
    }
}
