//! Rate limits for client addresses, in coordinators and storage nodes. Public reads are counted
//! apart from requests that change something or have credentials.

use crate::problem::ApiError;
use axum::extract::{ConnectInfo, Request};
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, Method};
use governor::clock::{Clock as _, DefaultClock};
use governor::{DefaultKeyedRateLimiter, Quota, RateLimiter};
use shared::api::problem::ProblemCode;
use shared::volunteer::protocol::NODE_PATH;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::num::NonZeroU32;
use std::sync::atomic::{AtomicU32, Ordering};

/// Requests a second from one address, and how many at once after a pause. 256 pages behind one
/// address make some 130 requests a second.
const REMOTE: (NonZeroU32, NonZeroU32) = (nonzero(200), nonzero(2_000));
/// The same for this machine, where a proxy may stand for many clients, and for the storage
/// protocol.
const LOCAL: (NonZeroU32, NonZeroU32) = (nonzero(10_000), nonzero(50_000));
/// Number of counted requests after which addresses with a full quota are forgotten.
const FORGET_EVERY: u32 = 4_096;

const fn nonzero(number: u32) -> NonZeroU32 {
    NonZeroU32::new(number).expect("the constants above are not zero")
}

/// Kinds of requests. Each has its own quota.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum RequestKind {
    /// It changes something or has credentials.
    Signed,
    /// Everyone may read it.
    Public,
    /// Requests of the leader and of other storage nodes to a storage node: a large job has a
    /// million blobs.
    Storage,
}

impl RequestKind {
    /// Files that never change are not counted, because verifying a ledger or opening the pages
    /// reads many of them at once.
    fn of(method: &Method, path: &str, headers: &HeaderMap) -> Option<Self> {
        if path.starts_with("/api/v1/storage/") {
            return Some(Self::Storage);
        }
        let credentials = headers.get(AUTHORIZATION);
        // Volunteers read inputs with a blob token. It is looked up in memory, so such requests are
        // not counted.
        if method.is_safe()
            && path.starts_with("/api/v1/blobs/")
            && credentials.is_some_and(|value| is_blob_token(value.as_bytes()))
        {
            return None;
        }
        if !method.is_safe() || credentials.is_some() {
            return Some(Self::Signed);
        }
        // Volunteers' sockets have their own limit, for each network.
        let module = path.strip_prefix("/api/v1/programs/");
        let is_free = ["/livez", NODE_PATH].contains(&path)
            || path.starts_with("/assets/")
            || path.starts_with("/api/v1/ledger/tile/")
            || module.is_some_and(|name| name.strip_suffix(".wasm").is_some());
        (!is_free).then_some(Self::Public)
    }
}

/// Whether credentials are a blob token, as volunteers send it. It begins with a hex digit, and all
/// other tokens and links begin with `mh`.
fn is_blob_token(credentials: &[u8]) -> bool {
    let token = credentials.strip_prefix(b"Bearer ");
    let first = token.and_then(<[u8]>::first);
    first.is_some_and(u8::is_ascii_hexdigit)
}

/// Requests that each address has used.
#[derive(Debug)]
pub struct RateLimit {
    remote: DefaultKeyedRateLimiter<(RequestKind, IpAddr)>,
    local: DefaultKeyedRateLimiter<(RequestKind, IpAddr)>,
    clock: DefaultClock,
    counted: AtomicU32,
}

impl Default for RateLimit {
    fn default() -> Self {
        let limiter =
            |(rate, burst)| RateLimiter::keyed(Quota::per_second(rate).allow_burst(burst));
        Self {
            remote: limiter(REMOTE),
            local: limiter(LOCAL),
            clock: DefaultClock::default(),
            counted: AtomicU32::new(0),
        }
    }
}

impl RateLimit {
    /// Counts a request for its sender's address. Fails with `RateLimited` if it is one too many.
    /// If the server does not know the address, there is no limit.
    pub fn check(&self, request: &Request) -> Result<(), ApiError> {
        let peer = request.extensions().get::<ConnectInfo<SocketAddr>>();
        let kind = RequestKind::of(request.method(), request.uri().path(), request.headers());
        match (peer, kind) {
            (Some(ConnectInfo(peer)), Some(kind)) => self.count(kind, peer.ip()),
            _ => Ok(()),
        }
    }

    fn count(&self, kind: RequestKind, peer: IpAddr) -> Result<(), ApiError> {
        let counted = self.counted.fetch_add(1, Ordering::Relaxed);
        if counted.is_multiple_of(FORGET_EVERY) {
            self.remote.retain_recent();
            self.local.retain_recent();
        }
        let peer = network(peer);
        let limiter = if peer.is_loopback() || kind == RequestKind::Storage {
            &self.local
        } else {
            &self.remote
        };
        limiter.check_key(&(kind, peer)).map_err(|until| {
            let wait = until.wait_time_from(self.clock.now());
            let seconds = wait.as_secs().saturating_add(1);
            let detail = format!("too many requests from this address; try again in {seconds} s");
            ApiError::later(ProblemCode::RateLimited, seconds, detail)
        })
    }
}

/// The address that stands for a client: an IPv6 user has a whole /64.
pub fn network(peer: IpAddr) -> IpAddr {
    match peer.to_canonical() {
        IpAddr::V6(address) if !address.is_loopback() => {
            IpAddr::V6(Ipv6Addr::from_bits(address.to_bits() >> 64 << 64))
        }
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_that_asks_too_much_is_told_when_to_come_back_and_others_are_not_disturbed() {
        let rate = RateLimit::default();
        let (greedy, other) = ("192.0.2.1".parse().unwrap(), "192.0.2.2".parse().unwrap());
        for what in [RequestKind::Signed, RequestKind::Public] {
            let mut counted = 0..10_000;
            let refused = counted.find_map(|_| rate.count(what, greedy).err());
            let Some(ApiError::Refused(refusal)) = refused else {
                panic!("it is refused");
            };
            // Its first 2,000 requests and the refused one. Others may have come with the time.
            assert!(counted.start > 2_000, "{what:?}: {counted:?}");
            assert_eq!(refusal.code, ProblemCode::RateLimited);
            assert_eq!(refusal.retry_after_seconds, Some(1));
            assert!(rate.count(what, other).is_ok());
        }
    }

    #[test]
    fn what_anybody_may_read_is_counted_apart_and_files_that_never_change_are_not() {
        let of = |method, path, credentials: &str| {
            let mut headers = HeaderMap::new();
            if !credentials.is_empty() {
                headers.insert(AUTHORIZATION, credentials.parse().unwrap());
            }
            RequestKind::of(&method, path, &headers)
        };
        for path in [
            "/",
            "/api/v1/status",
            "/api/v1/ledger/checkpoint",
            "/readyz",
        ] {
            assert_eq!(
                of(Method::GET, path, ""),
                Some(RequestKind::Public),
                "{path}"
            );
            let signed = of(Method::GET, path, "Bearer x");
            assert_eq!(signed, Some(RequestKind::Signed), "{path}");
        }
        for path in [
            "/api/v1/ledger/tile/0/000",
            "/api/v1/programs/00.wasm",
            "/assets/x.js",
        ] {
            assert_eq!(of(Method::GET, path, ""), None, "{path}");
        }
        let blob = "/api/v1/blobs/00";
        assert_eq!(of(Method::GET, blob, "Bearer 0x"), None);
        for credentials in [
            "Bearer mh_x",
            "Bearer mhl_x",
            "bearer mhl_x",
            "Bearer  mhl_x",
            "Manyhands key=1",
        ] {
            assert_eq!(
                of(Method::GET, blob, credentials),
                Some(RequestKind::Signed)
            );
        }
        assert_eq!(
            of(Method::PUT, blob, "Bearer 0x"),
            Some(RequestKind::Signed)
        );
        let storage = of(Method::POST, "/api/v1/storage/append", "");
        assert_eq!(storage, Some(RequestKind::Storage));
    }

    #[test]
    fn one_ipv6_user_is_one_however_many_addresses_they_use() {
        let address = |text: &str| -> IpAddr { text.parse().unwrap() };
        assert_eq!(
            network(address("2001:db8::1")),
            network(address("2001:db8::ffff:2"))
        );
        assert_ne!(
            network(address("2001:db8::1")),
            network(address("2001:db8:0:1::1"))
        );
        assert_eq!(network(address("::1")), address("::1"));
    }
}
