//! Nonces of signed requests, kept in memory for five minutes to detect replays.

use crate::problem::ApiError;
use shared::api::problem::ProblemCode;
use shared::crypto::http_auth::NONCE_MEMORY_MS;
use shared::ids::{Digest, RequestNonce, UnixMs};
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::{Mutex, PoisonError};

/// Maximum number of nonces: 40 MiB of memory, and more than 800 signed reads a second.
const CAPACITY: usize = 262_144;
/// The same for one submitter. A version of a source has up to 65,536 chunks, and a reader with a
/// fast line fetches them all within five minutes, one request for each.
const OF_SUBMITTER: usize = 80_000;

/// Nonces that were used in the last 5 minutes.
#[derive(Debug)]
pub struct Nonces {
    of_key: usize,
    seen: Mutex<UsedNonces>,
}

#[derive(Debug, Default)]
struct UsedNonces {
    known: HashSet<Digest>,
    by_age: VecDeque<(UnixMs, [u8; 32], Digest)>,
    of_key: HashMap<[u8; 32], usize>,
}

/// Why a nonce is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NonceError {
    /// It was used before.
    #[error("a request with this nonce was answered already; sign each request with a new nonce")]
    Used,
    /// The key has used up its share.
    #[error("this key has signed {OF_SUBMITTER} reads in the last 5 minutes; try again later")]
    KeyIsFull,
    /// The memory for nonces is full.
    #[error("too many signed requests in the last 5 minutes; try again later")]
    Full,
}

impl From<NonceError> for ApiError {
    fn from(error: NonceError) -> Self {
        let detail = error.to_string();
        match error {
            NonceError::Used => Self::new(ProblemCode::ReplayedRequest, detail),
            NonceError::KeyIsFull => Self::later(ProblemCode::RateLimited, 30, detail),
            NonceError::Full => Self::later(ProblemCode::Busy, 30, detail),
        }
    }
}

impl Nonces {
    /// For submitters: each has a limited share.
    pub fn of_submitters() -> Self {
        Self {
            of_key: OF_SUBMITTER,
            seen: Mutex::default(),
        }
    }

    /// For the leader and storage nodes, which are few and send many requests.
    pub fn of_members() -> Self {
        Self {
            of_key: CAPACITY,
            seen: Mutex::default(),
        }
    }

    /// Uses up the nonce of a request whose signature was verified. Anyone can create a key and
    /// sign, so first check that the request concerns the signer.
    pub fn use_once(
        &self,
        key: &[u8; 32],
        nonce: RequestNonce,
        now: UnixMs,
    ) -> Result<(), NonceError> {
        let name = Digest::of(&[key.as_slice(), nonce.0.as_slice()].concat());
        // A poisoned lock still holds a valid memory: nothing in here panics.
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        seen.forget_before(now);
        if seen.known.contains(&name) {
            return Err(NonceError::Used);
        }
        if seen.known.len() >= CAPACITY {
            return Err(NonceError::Full);
        }
        let of_key = seen.of_key.entry(*key).or_default();
        if *of_key >= self.of_key {
            return Err(NonceError::KeyIsFull);
        }
        *of_key += 1;
        seen.known.insert(name);
        seen.by_age.push_back((now, *key, name));
        Ok(())
    }
}

impl UsedNonces {
    fn forget_before(&mut self, now: UnixMs) {
        while let Some((since, key, oldest)) = self.by_age.front().copied() {
            // Nonces from the future go too: the clock was set back. Requests of that time are out
            // of date by the present clock, and their nonces would fill the memory until it is
            // there again.
            if now.0.abs_diff(since.0) < NONCE_MEMORY_MS {
                break;
            }
            self.by_age.pop_front();
            self.known.remove(&oldest);
            if let Some(of_key) = self.of_key.get_mut(&key) {
                *of_key = of_key.saturating_sub(1);
                if *of_key == 0 {
                    self.of_key.remove(&key);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_nonce_counts_once_for_each_key_until_it_is_forgotten() {
        let nonces = Nonces::of_submitters();
        let (ann, bob) = ([1; 32], [2; 32]);
        let nonce = RequestNonce([7; 16]);
        let use_at = |key, at| nonces.use_once(&key, nonce, UnixMs(at));
        assert_eq!(use_at(ann, 1_000), Ok(()));
        assert_eq!(use_at(ann, 300_999), Err(NonceError::Used));
        assert_eq!(use_at(bob, 300_999), Ok(()));
        assert_eq!(use_at(ann, 301_000), Ok(()));
    }

    fn nonce(i: usize) -> RequestNonce {
        RequestNonce((i as u128).to_be_bytes())
    }

    #[test]
    fn a_full_memory_refuses_rather_than_forgets() {
        let nonces = Nonces::of_members();
        let key = [1; 32];
        for i in 0..CAPACITY {
            assert_eq!(nonces.use_once(&key, nonce(i), UnixMs(0)), Ok(()));
        }
        let one_more = |at| nonces.use_once(&key, nonce(CAPACITY), UnixMs(at));
        assert_eq!(one_more(1), Err(NonceError::Full));
        let known = nonces.use_once(&key, nonce(0), UnixMs(1));
        assert_eq!(known, Err(NonceError::Used));
        assert_eq!(one_more(NONCE_MEMORY_MS), Ok(()));
    }

    #[test]
    fn a_clock_that_is_set_back_shuts_nobody_out_and_a_corrected_one_forgets_nothing() {
        let nonces = Nonces::of_submitters();
        let key = [1; 32];
        let use_at = |i, at| nonces.use_once(&key, nonce(i), UnixMs(at));
        let hour = 3_600_000;
        for i in 0..OF_SUBMITTER {
            assert_eq!(use_at(i, 9 * hour), Ok(()));
        }
        assert_eq!(use_at(OF_SUBMITTER, hour), Ok(()));
        assert_eq!(use_at(OF_SUBMITTER, hour - 5_000), Err(NonceError::Used));
    }

    #[test]
    fn a_submitter_who_asks_too_much_disturbs_no_other() {
        let nonces = Nonces::of_submitters();
        let (greedy, other) = ([1; 32], [2; 32]);
        for i in 0..OF_SUBMITTER {
            assert_eq!(nonces.use_once(&greedy, nonce(i), UnixMs(0)), Ok(()));
        }
        let one_more = |key| nonces.use_once(key, nonce(OF_SUBMITTER), UnixMs(1));
        assert_eq!(one_more(&greedy), Err(NonceError::KeyIsFull));
        assert_eq!(one_more(&other), Ok(()));
        let later = nonces.use_once(&greedy, nonce(0), UnixMs(NONCE_MEMORY_MS));
        assert_eq!(later, Ok(()));
    }
}
