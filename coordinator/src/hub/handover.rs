//! Handover of sockets: a node with long tasks that reconnects continues its old connection, so
//! the scheduler sees neither a leave nor a join.

use super::NodeSeat;
use super::blob_tokens::token_sha256;
use axum::extract::ws::WebSocket;
use shared::ids::{Digest, NodeKey};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::mpsc;

/// Key of a node, and hash of its connection's blob token. A node needs both to resume.
type Claim = (NodeKey, Digest);
type SocketSender = mpsc::Sender<Box<SeatedSocket>>;

/// A socket that counts towards the limits on nodes until it is dropped.
#[derive(Debug)]
pub(super) struct SeatedSocket {
    pub(super) socket: WebSocket,
    _seat: NodeSeat,
}

impl SeatedSocket {
    pub(super) fn boxed(socket: WebSocket, seat: NodeSeat) -> Box<Self> {
        Box::new(Self {
            socket,
            _seat: seat,
        })
    }
}

/// The connections that can be resumed.
#[derive(Debug, Default)]
pub(super) struct Handovers(Mutex<HashMap<Claim, SocketSender>>);

/// Receives the new sockets of one connection, until it is dropped.
#[derive(Debug)]
pub(super) struct Handover {
    all: Arc<Handovers>,
    claim: Claim,
    sockets: mpsc::Receiver<Box<SeatedSocket>>,
}

impl Handovers {
    /// Ignores poisoning: each change is a single call.
    fn lock(&self) -> MutexGuard<'_, HashMap<Claim, SocketSender>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn open(self: &Arc<Self>, key: NodeKey, token: Digest) -> Handover {
        let (sender, sockets) = mpsc::channel(1);
        let claim = (key, token);
        self.lock().insert(claim, sender);
        Handover {
            all: self.clone(),
            claim,
            sockets,
        }
    }

    /// Where the new socket of a node goes; `None` if it has no such connection.
    pub(super) fn find(&self, key: NodeKey, blob_token: &str) -> Option<SocketSender> {
        self.lock().get(&(key, token_sha256(blob_token))).cloned()
    }
}

/// Waits for the next socket of a connection. `None` at once if it cannot be resumed.
pub(super) async fn next_socket(handover: Option<&mut Handover>) -> Option<Box<SeatedSocket>> {
    handover?.sockets.recv().await
}

impl Drop for Handover {
    fn drop(&mut self) {
        self.all.lock().remove(&self.claim);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_its_own_key_and_token_resume_a_connection_and_only_while_it_lasts() {
        let all = Arc::new(Handovers::default());
        let (ann, bob) = (NodeKey([1; 32]), NodeKey([2; 32]));
        let handover = all.open(ann, token_sha256("token"));
        assert!(all.find(ann, "token").is_some());
        assert!(all.find(bob, "token").is_none());
        assert!(all.find(ann, "other").is_none());
        drop(handover);
        assert!(all.find(ann, "token").is_none());
    }
}
