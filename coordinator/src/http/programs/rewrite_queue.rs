//! Queue for rewriting published programs. One is rewritten at a time, because that takes many
//! times the memory of the module. Requests that run a selection policy take the same turns.

use super::super::ApiError;
use server::slots::{Full, Slot, Slots};
use shared::api::problem::ProblemCode;
use shared::ids::SubmitterKey;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Maximum number of publications at once: one is rewritten, the others wait.
const MAX_AT_ONCE: usize = 17;
/// The same for one key: one is rewritten, one waits.
const MAX_OF_KEY: usize = 2;

/// Queue for the one rewriter.
#[derive(Debug)]
pub(in super::super) struct RewriteQueue {
    slots: Arc<Slots<SubmitterKey>>,
    rewriter: Arc<Semaphore>,
}

/// Permission to load a module and rewrite or run it, until it is dropped.
#[derive(Debug)]
pub(super) struct RewritePermit {
    _rewriter: OwnedSemaphorePermit,
    _slot: Slot<SubmitterKey>,
}

impl Default for RewriteQueue {
    fn default() -> Self {
        Self {
            slots: Slots::new(MAX_AT_ONCE, MAX_OF_KEY),
            rewriter: Arc::new(Semaphore::new(1)),
        }
    }
}

impl RewriteQueue {
    /// Waits until a publication of `key` may be rewritten. Fails with `Busy` or `RateLimited` if
    /// too many wait.
    pub(super) async fn turn(&self, key: SubmitterKey) -> Result<RewritePermit, ApiError> {
        let slot = self.slots.take(Some(key)).map_err(|full| match full {
            Full::Total => {
                let detail = "too many programs wait to be published; try again";
                ApiError::later(ProblemCode::Busy, 5, detail)
            }
            Full::Holder => {
                let detail = "two programs of this key are being published or checked; try again";
                ApiError::later(ProblemCode::RateLimited, 5, detail)
            }
        })?;
        let rewriter = self.rewriter.clone().acquire_owned().await;
        Ok(RewritePermit {
            _rewriter: rewriter.map_err(ApiError::internal)?,
            _slot: slot,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt as _;

    #[tokio::test]
    async fn one_key_waits_once_and_others_still_come_to_their_turn() {
        let rewriting = RewriteQueue::default();
        let (ann, bob) = (SubmitterKey([1; 32]), SubmitterKey([2; 32]));
        let first = rewriting.turn(ann).await.unwrap();
        let mut second = Box::pin(rewriting.turn(ann));
        assert!((&mut second).now_or_never().is_none(), "it waits");
        let Err(ApiError::Refused(refusal)) = rewriting.turn(ann).await else {
            panic!("a third one is refused");
        };
        assert_eq!(refusal.code, ProblemCode::RateLimited);
        let mut other = Box::pin(rewriting.turn(bob));
        assert!((&mut other).now_or_never().is_none(), "it waits");
        drop(first);
        drop(second.await.unwrap());
        assert!(other.await.is_ok());
    }

    #[tokio::test]
    async fn no_more_than_16_publications_wait() {
        let rewriting = RewriteQueue::default();
        let turn = |key: u8| Box::pin(rewriting.turn(SubmitterKey([key; 32])));
        let _first = turn(0).await.unwrap();
        let mut waiting: Vec<_> = (1..=16).map(turn).collect();
        for publication in &mut waiting {
            assert!(publication.now_or_never().is_none(), "it waits");
        }
        let Err(ApiError::Refused(refusal)) = turn(17).await else {
            panic!("one more is refused");
        };
        assert_eq!(refusal.code, ProblemCode::Busy);
    }
}
