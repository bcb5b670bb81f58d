//! Limits for requests without a submitter key, such as watching a job or naming a volunteer. Each
//! network gets only a share of every limit, so that one network cannot keep out the others.

use super::{Api, ApiError};
use axum::body::{Body, Bytes};
use axum::extract::{ConnectInfo, FromRequestParts};
use axum::http::header::{CONTENT_LENGTH, CONTENT_TYPE};
use axum::http::request::Parts;
use axum::response::{IntoResponse as _, Response};
use futures_util::stream;
use server::rate::network;
use shared::api::problem::ProblemCode;
use std::collections::HashMap;
use std::convert::Infallible;
use std::future::ready;
use std::hash::{BuildHasher as _, RandomState};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;
use tokio::sync::{AcquireError, OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

pub(super) const JSON: &str = "application/json";

/// Requests of such people that use the database at once, and those of one network. SQLite has
/// four connections for reading, and submitters and volunteers need them too.
const TURNS: usize = 3;
const TURNS_OF_NETWORK: usize = 2;
/// Memory for large answers to them, KiB, and that for one network.
const MEMORY_KIB: usize = 256 * 1024;
const MEMORY_OF_NETWORK_KIB: usize = 128 * 1024;
/// Answers of at most this size, bytes, need no share of the memory: the number of connections
/// limits them.
const FREE_BYTES: usize = 64 * 1024;
/// Longest wait for a turn.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The network from which a request comes. `None` if the server does not know it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Network(Option<IpAddr>);

impl FromRequestParts<Arc<Api>> for Network {
    type Rejection = Infallible;

    fn from_request_parts(
        parts: &mut Parts,
        _: &Arc<Api>,
    ) -> impl Future<Output = Result<Self, Infallible>> + Send {
        let peer = parts.extensions.get::<ConnectInfo<SocketAddr>>();
        ready(Ok(Self(peer.map(|ConnectInfo(peer)| network(peer.ip())))))
    }
}

/// What people without a key share.
#[derive(Debug)]
pub(super) struct PublicShares {
    turns: Shares,
    memory: Shares,
    pseudonyms: RandomState,
}

impl Default for PublicShares {
    fn default() -> Self {
        Self {
            turns: Shares::new(TURNS, TURNS_OF_NETWORK),
            memory: Shares::new(MEMORY_KIB, MEMORY_OF_NETWORK_KIB),
            pseudonyms: RandomState::new(),
        }
    }
}

impl PublicShares {
    /// Waits for a turn to use the database for more than a look. Drop it when that is done. Fails
    /// with `Busy` after ten seconds.
    pub(super) async fn turn(&self, network: Network) -> Result<Share, ApiError> {
        let taken = timeout(TIMEOUT, self.turns.wait(network)).await;
        taken.ok().and_then(Result::ok).ok_or_else(busy)
    }

    /// A number that stands for a network in the database, which must not have addresses. It is a
    /// hash with a random key, and changes when the coordinator starts.
    pub(super) fn pseudonym(&self, network: Network) -> i64 {
        self.pseudonyms.hash_one(network).cast_signed()
    }

    /// Sends an answer. A large one has a share of the memory until the client has read it, even if
    /// it is from a cache, which may drop it earlier. Fails with `Busy` if too much is taken.
    pub(super) fn send(
        &self,
        network: Network,
        media_type: &'static str,
        bytes: Bytes,
    ) -> Result<Response, ApiError> {
        let len = bytes.len();
        let body = if len <= FREE_BYTES {
            Body::from(bytes)
        } else {
            let kib = u32::try_from(len.div_ceil(1024)).unwrap_or(u32::MAX);
            let share = self.memory.take(network, kib).ok_or_else(busy)?;
            Body::from_stream(stream::iter(HeldBytes {
                left: bytes,
                _share: share,
            }))
        };
        let headers = [
            (CONTENT_TYPE, media_type.to_owned()),
            (CONTENT_LENGTH, len.to_string()),
        ];
        Ok((headers, body).into_response())
    }
}

fn busy() -> ApiError {
    let detail = "too many people look at public jobs and data just now; try again in a second";
    ApiError::later(ProblemCode::Busy, 1, detail)
}

/// An answer in pieces. Its share of the memory ends with it.
struct HeldBytes {
    left: Bytes,
    _share: Share,
}

impl Iterator for HeldBytes {
    type Item = Result<Bytes, Infallible>;

    fn next(&mut self) -> Option<Self::Item> {
        let len = self.left.len().min(FREE_BYTES);
        (len > 0).then(|| Ok(self.left.split_to(len)))
    }
}

/// A number of equal parts, of which no network gets more than `of_each`.
#[derive(Debug)]
struct Shares {
    all: Arc<Semaphore>,
    of_each: usize,
    /// Networks that have parts or wait for some.
    networks: Mutex<HashMap<Network, Weak<Semaphore>>>,
}

/// Parts that a request has until it drops this.
#[derive(Debug)]
pub(super) struct Share {
    _of_network: OwnedSemaphorePermit,
    _of_all: OwnedSemaphorePermit,
}

impl Shares {
    fn new(all: usize, of_each: usize) -> Self {
        Self {
            all: Arc::new(Semaphore::new(all)),
            of_each,
            networks: Mutex::default(),
        }
    }

    /// Waits for one part.
    async fn wait(&self, network: Network) -> Result<Share, AcquireError> {
        // The network's permit comes first: its further requests wait there and delay nobody else.
        let of_network = self.of_network(network).acquire_owned().await?;
        let of_all = self.all.clone().acquire_owned().await?;
        Ok(Share {
            _of_network: of_network,
            _of_all: of_all,
        })
    }

    /// Takes so many parts, if they are free.
    fn take(&self, network: Network, count: u32) -> Option<Share> {
        let of_network = self.of_network(network);
        let of_network = of_network.try_acquire_many_owned(count).ok()?;
        let of_all = self.all.clone().try_acquire_many_owned(count).ok()?;
        Some(Share {
            _of_network: of_network,
            _of_all: of_all,
        })
    }

    fn of_network(&self, network: Network) -> Arc<Semaphore> {
        // A poisoned lock still holds valid entries: nothing in here panics.
        let mut networks = self.networks.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = networks.get(&network).and_then(Weak::upgrade) {
            return known;
        }
        networks.retain(|_, parts| parts.strong_count() > 0);
        let parts = Arc::new(Semaphore::new(self.of_each));
        networks.insert(network, Arc::downgrade(&parts));
        parts
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn from(last: u8) -> Network {
        Network(Some(IpAddr::from([192, 0, 2, last])))
    }

    #[tokio::test]
    async fn a_network_that_takes_all_it_can_leaves_the_rest_to_others() {
        let shares = Shares::new(3, 2);
        let greedy = shares.take(from(1), 2).unwrap();
        assert!(shares.take(from(1), 1).is_none());
        let other = shares.wait(from(2)).await.unwrap();
        assert!(shares.take(from(3), 1).is_none(), "all are taken");
        drop(greedy);
        let _third = shares.take(from(3), 2).unwrap();
        assert_eq!(shares.networks.lock().unwrap().len(), 2);
        drop(other);
    }

    #[tokio::test]
    async fn who_waits_gets_the_part_that_is_given_up() {
        let shares = Shares::new(1, 1);
        let first = shares.wait(from(1)).await.unwrap();
        let next = async { shares.wait(from(2)).await.is_ok() };
        let (is_taken, ()) = tokio::join!(next, async { drop(first) });
        assert!(is_taken);
    }

    #[tokio::test]
    async fn a_large_answer_has_its_memory_until_it_is_read() {
        let shares = PublicShares {
            memory: Shares::new(300, 200),
            ..PublicShares::default()
        };
        let text = |kib: usize| Bytes::from("x".repeat(kib * 1024));
        let send = |network, kib| shares.send(from(network), JSON, text(kib));
        let held = send(1, 150).unwrap();
        assert!(send(1, 100).is_err() && send(2, 160).is_err());
        assert!(send(1, 64).is_ok(), "small ones are free");
        let read = axum::body::to_bytes(held.into_body(), usize::MAX).await;
        assert_eq!(read.unwrap().len(), 150 * 1024);
        assert!(send(2, 160).is_ok());
    }
}
