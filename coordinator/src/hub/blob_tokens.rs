//! Blob tokens: each lets one connected node fetch the inputs of its live assignments.

use platform::entropy::random_bytes;
use shared::ids::{Digest, to_hex};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Tokens of all connected nodes, by their hashes.
#[derive(Debug, Default)]
pub(super) struct BlobTokens {
    grants: Mutex<HashMap<Digest, Arc<ReadableBlobs>>>,
}

/// Token of one connection. It is revoked when this is dropped.
#[derive(Debug)]
pub(super) struct BlobToken {
    tokens: Arc<BlobTokens>,
    sha256: Digest,
    grant: Arc<ReadableBlobs>,
}

/// Number of live assignments that read each blob.
#[derive(Debug, Default)]
struct ReadableBlobs {
    readers: Mutex<HashMap<Digest, u32>>,
}

/// Ignores poisoning: no code here can panic between two changes that belong together.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The hash of a token. Only the node keeps the token itself.
pub(super) fn token_sha256(text: &str) -> Digest {
    Digest::of(text.as_bytes())
}

impl BlobTokens {
    /// Issues a token that may not fetch anything yet. Also returns it as it is sent to the node.
    pub(super) fn issue(self: &Arc<Self>) -> (BlobToken, String) {
        let text = to_hex(&random_bytes::<16>());
        (self.restore(token_sha256(&text)), text)
    }

    /// Accepts the token with this hash, which an earlier coordinator may have issued.
    pub(super) fn restore(self: &Arc<Self>, sha256: Digest) -> BlobToken {
        let grant = Arc::new(ReadableBlobs::default());
        lock(&self.grants).insert(sha256, grant.clone());
        BlobToken {
            tokens: self.clone(),
            sha256,
            grant,
        }
    }

    /// Whether the token's holder may fetch `blob`.
    pub(super) fn may_read(&self, token: &str, blob: Digest) -> bool {
        let grant = lock(&self.grants).get(&token_sha256(token)).cloned();
        grant.is_some_and(|grant| lock(&grant.readers).contains_key(&blob))
    }
}

impl BlobToken {
    pub(super) const fn sha256(&self) -> Digest {
        self.sha256
    }

    /// Call this when an assignment that reads `blob` begins.
    pub(super) fn allow(&self, blob: Digest) {
        *lock(&self.grant.readers).entry(blob).or_default() += 1;
    }

    /// Call this when an assignment that reads `blob` has ended.
    pub(super) fn forget(&self, blob: Digest) {
        let mut readers = lock(&self.grant.readers);
        if let Some(count) = readers.get_mut(&blob) {
            *count -= 1;
            if *count == 0 {
                readers.remove(&blob);
            }
        }
    }
}

impl Drop for BlobToken {
    fn drop(&mut self) {
        lock(&self.tokens.grants).remove(&self.sha256);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_reads_the_blobs_of_its_live_assignments_and_nothing_else() {
        let tokens = Arc::new(BlobTokens::default());
        let ((ann, of_ann), (_bob, of_bob)) = (tokens.issue(), tokens.issue());
        let input = Digest::of(b"input");
        assert!(!tokens.may_read(&of_ann, input));
        ann.allow(input);
        ann.allow(input);
        assert!(tokens.may_read(&of_ann, input));
        assert!(!tokens.may_read(&of_bob, input));
        ann.forget(input);
        assert!(tokens.may_read(&of_ann, input));
        ann.forget(input);
        assert!(!tokens.may_read(&of_ann, input));
    }

    #[test]
    fn a_token_ends_with_its_connection() {
        let tokens = Arc::new(BlobTokens::default());
        let ((token, text), blob) = (tokens.issue(), Digest::of(b"input"));
        token.allow(blob);
        drop(token);
        assert!(!tokens.may_read(&text, blob));
    }
}
