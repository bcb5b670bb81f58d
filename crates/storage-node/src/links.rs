//! Links to the storage nodes of the policy in force. They may change while other parts of the
//! process hold them.

use super::link::Link;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::{CertifiedCheckpoint, QuorumPolicy};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::watch;

/// In the order of the policy. Cheap to clone; all clones change together.
#[derive(Debug, Clone)]
pub struct Links {
    current: Arc<watch::Sender<Arc<[Link]>>>,
    policies: Arc<Mutex<Vec<QuorumPolicy>>>,
    newest: Arc<Mutex<Option<NewestCheckpoint>>>,
}

/// The newest certified checkpoint that a storage node has given.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct NewestCheckpoint {
    size: u64,
    /// Time of the newest cosignature, Unix seconds.
    time_s: u64,
    text: String,
}

impl Links {
    pub fn new(links: Vec<Link>) -> Self {
        Self {
            current: Arc::new(watch::Sender::new(links.into())),
            policies: Arc::default(),
            newest: Arc::default(),
        }
    }

    pub fn get(&self) -> Arc<[Link]> {
        self.current.borrow().clone()
    }

    /// Replaces all links, as another policy is in force.
    pub fn replace(&self, links: Vec<Link>) {
        self.current.send_replace(links.into());
    }

    /// Sets the policies that are and were in force. A checkpoint counts when one of them certifies
    /// it.
    pub fn set_policies(&self, policies: Vec<QuorumPolicy>) {
        *lock(&self.policies) = policies;
    }

    /// The smallest number of nodes that has a member of every quorum among them.
    pub(super) fn conclusive(&self) -> usize {
        let nodes = self.get().len();
        let in_force = lock(&self.policies).last().map(QuorumPolicy::threshold);
        nodes.saturating_sub(in_force.unwrap_or(nodes / 2 + 1)) + 1
    }

    /// Remembers a checkpoint if it is certified and newer. Without a quorum it does not count, or
    /// a lying storage node could set the newest checkpoint.
    pub(super) fn remember_checkpoint(&self, text: String) {
        if self.newest().as_ref() == Some(&text) {
            return;
        }
        let Ok(note) = Note::parse(text.as_bytes()) else {
            return;
        };
        let policies = lock(&self.policies).clone();
        let certified = policies
            .iter()
            .rev()
            .find_map(|policy| policy.certify(&note).ok());
        let Some(CertifiedCheckpoint {
            checkpoint,
            cosigned,
        }) = certified
        else {
            return;
        };
        let seen = NewestCheckpoint {
            size: checkpoint.size,
            time_s: cosigned.iter().map(|one| one.time_s).max().unwrap_or(0),
            text,
        };
        let mut newest = lock(&self.newest);
        if newest.as_ref().is_none_or(|newest| *newest < seen) {
            *newest = Some(seen);
        }
    }

    /// The newest certified checkpoint that any of the nodes has given so far.
    pub(super) fn newest(&self) -> Option<String> {
        lock(&self.newest)
            .as_ref()
            .map(|newest| newest.text.clone())
    }
}

fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
