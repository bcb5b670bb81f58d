//! Connection of one volunteer after it has joined. Passes its messages to the engine and the
//! engine's messages to it. All queues are bounded: a node that breaks the protocol or reads too
//! slowly is disconnected.
//!
//! A connection is serving a socket or waiting for a new one. It waits only if the node has long
//! tasks, for at most [`RESUME_MS`], and then sends the messages that the node has missed. In every
//! other case the end of the socket ends the connection, and the engine takes the node's seats
//! back. A connection that was restored after a restart begins by waiting, also for short tasks.

use super::assigned::Assigned;
use super::handover::{Handover, SeatedSocket, next_socket};
use super::incoming::Incoming;
use super::job_context::{JobContext, Seat};
use super::{HubContext, engine::ToEngine};
use axum::extract::ws::{CloseFrame, Message, WebSocket, close_code};
use scheduler::NodeId;
use shared::ids::{Digest, NodeKey, SeatNonce};
use shared::volunteer::LAST_RETRY_MS;
use shared::volunteer::protocol::{
    FrameError, IdleReason, PING_MS, RESUME_MS, RefuseReason, Settlement, ToCoordinator, ToNode,
    decode, encode,
};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};

/// Messages that may wait for one node to read them. One ruling can settle all votes of a node at
/// once, and each is reported again when its block is stored. The queue uses memory only as it
/// fills.
pub(super) const QUEUE: usize = 2 * shared::volunteer::MAX_UNSETTLED + 2048;
/// Timeout for writing one frame.
const WRITE_TIMEOUT: Duration = Duration::from_secs(20);
/// How often a connection without a socket checks whether the engine has dropped its node.
const AWAY_CHECK: Duration = Duration::from_secs(1);
/// How long short tasks wait for their node after a restart, ms: two of its attempts to connect.
const RETURN_MS: u64 = 2 * LAST_RETRY_MS;

/// Messages from the engine to a node.
#[derive(Debug)]
pub(super) enum Outgoing {
    Assign(Vec<AssignedSeat>),
    NeedOutput(Box<WantedOutput>),
    Cancel(SeatNonce),
    Settled(SeatNonce, Settlement),
    Idle(IdleReason),
    Refuse(RefuseReason),
}

/// A seat that is assigned to this node.
#[derive(Debug)]
pub(super) struct AssignedSeat {
    pub(super) job: Arc<JobContext>,
    pub(super) seat: Seat,
}

/// An output that the node must send.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WantedOutput {
    pub(super) job: shared::ids::JobId,
    pub(super) task: u32,
    pub(super) sha256: Digest,
    pub(super) len: u64,
}

/// A joined node's connection.
pub(super) struct Connection {
    pub(super) hub: Arc<HubContext>,
    pub(super) node: NodeId,
    pub(super) node_key: NodeKey,
    pub(super) outgoing: mpsc::Receiver<Outgoing>,
    pub(super) assigned: Assigned,
    /// Set with its first long task, or when it is restored.
    pub(super) handover: Option<Handover>,
}

/// Why a socket is no longer served.
enum End {
    /// The node left.
    Left,
    /// The socket broke, or the node is silent.
    Lost,
    /// It belonged to the last coordinator.
    Restarted,
    /// The node has opened this socket instead.
    Replaced(Box<SeatedSocket>),
    /// The node is told this reason.
    Refused(RefuseReason),
}

impl From<Option<RefuseReason>> for End {
    fn from(reason: Option<RefuseReason>) -> Self {
        reason.map_or(Self::Left, Self::Refused)
    }
}

impl End {
    /// Why a message ends its socket. `Busy` means that the store failed. A refusal would end the
    /// node's long tasks, so such a node only loses its socket, and resumes.
    fn after_message(reason: Option<RefuseReason>, has_long: bool) -> Self {
        match reason {
            Some(RefuseReason::Busy) if has_long => Self::Lost,
            _ => reason.into(),
        }
    }
}

impl Connection {
    /// Serves the node until it is gone, then returns its assignments. A restored connection has no
    /// socket yet.
    pub(super) async fn run(mut self, mut seated: Option<Box<SeatedSocket>>) {
        let mut incoming = Incoming::new(self.hub.clone(), self.node, self.node_key);
        let mut end = match &mut seated {
            Some(seated) => self.serve(&mut seated.socket, &mut incoming).await,
            None => End::Restarted,
        };
        loop {
            let next = match end {
                End::Lost if self.assigned.has_long() => {
                    // The node may need this seat to come back.
                    drop(seated.take());
                    let given_back = incoming.give_back_short_tasks(&mut self.assigned).await;
                    match given_back {
                        Ok(()) => self.wait_for_node(&incoming).await,
                        Err(_) => None,
                    }
                }
                End::Restarted if self.assigned.has_live() => self.wait_for_node(&incoming).await,
                End::Replaced(next) => Some(next),
                End::Refused(reason) => {
                    if let Some(seated) = &mut seated {
                        // A node that is refused gives up its tasks, although the next
                        // coordinator can continue them.
                        if reason == RefuseReason::ShuttingDown && self.assigned.has_live() {
                            close(&mut seated.socket, close_code::AWAY, "it is stopping").await;
                        } else {
                            refuse(&mut seated.socket, reason).await;
                        }
                    }
                    None
                }
                End::Left | End::Lost | End::Restarted => None,
            };
            let Some(next) = next else { break };

            let socket = &mut seated.insert(next).socket;
            end = match self.resume(socket, &mut incoming).await {
                Ok(()) => self.serve(socket, &mut incoming).await,
                Err(end) => end,
            };
        }
        let left = ToEngine::Left { node: self.node };
        if self.hub.engine.send(left).await.is_err() {
            tracing::debug!("the engine stopped before a node left");
        }
    }

    /// Waits for the new socket of a node. Messages for it stay in their queue.
    async fn wait_for_node(&mut self, incoming: &Incoming) -> Option<Box<SeatedSocket>> {
        incoming.take_no_work().await.ok()?;
        let wait_ms = if self.assigned.has_long() {
            RESUME_MS
        } else {
            RETURN_MS
        };
        let deadline = Instant::now() + Duration::from_millis(wait_ms);

        // The engine closes the queue when the node's key has joined anew or is banned.
        while !self.outgoing.is_closed() && Instant::now() < deadline {
            let next = timeout(AWAY_CHECK, next_socket(self.handover.as_mut()));
            if let Ok(socket) = next.await {
                return socket;
            }
        }
        None
    }

    /// Sends a node on its new socket what it has missed.
    async fn resume(&mut self, socket: &mut WebSocket, incoming: &mut Incoming) -> Result<(), End> {
        for request in incoming.resume(&self.assigned) {
            send_message(socket, &request).await?;
        }
        while let Ok(outgoing) = self.outgoing.try_recv() {
            self.handle_outgoing(socket, incoming, outgoing).await?;
        }
        // The node repeats the votes whose results it has missed. That is no replay.
        self.assigned.forget_ended();
        Ok(())
    }

    async fn serve(&mut self, socket: &mut WebSocket, incoming: &mut Incoming) -> End {
        let ping_every = Duration::from_millis(PING_MS);
        let mut next_ping = Instant::now() + ping_every;
        let mut unanswered = 0_u8;
        loop {
            let capacity_due = incoming.capacity_due();
            let wake_at = capacity_due.unwrap_or(next_ping);
            tokio::select! {
                Some(next) = next_socket(self.handover.as_mut()) => return End::Replaced(next),
                () = tokio::time::sleep_until(wake_at), if capacity_due.is_some() => {
                    if let Err(reason) = incoming.pass_on_capacity().await {
                        return reason.into();
                    }
                }
                message = socket.recv() => {
                    unanswered = 0;
                    let Some(Ok(message)) = message else { return End::Lost };
                    if let Err(end) = self.handle_message(socket, incoming, message).await {
                        return end;
                    }
                }
                outgoing = self.outgoing.recv() => {
                    // The engine drops its sender when the node's key has joined again, or when
                    // this queue was full.
                    let Some(outgoing) = outgoing else { return End::Refused(RefuseReason::Busy) };
                    if let Err(end) = self.handle_outgoing(socket, incoming, outgoing).await {
                        return end;
                    }
                }
                () = tokio::time::sleep_until(next_ping) => {
                    // Two pings in a row without any message from the node.
                    if unanswered == 2 {
                        return End::Lost;
                    }
                    unanswered += 1;
                    next_ping += ping_every;
                    if send(socket, Message::Ping(bytes::Bytes::new())).await.is_err() {
                        return End::Lost;
                    }
                    if let Err(end) = send_message(socket, &ToNode::Beat).await {
                        return end;
                    }
                }
            }
        }
    }

    async fn handle_message(
        &mut self,
        socket: &mut WebSocket,
        incoming: &mut Incoming,
        message: Message,
    ) -> Result<(), End> {
        let frame = match message {
            Message::Binary(frame) => frame,
            Message::Ping(_) | Message::Pong(_) => return Ok(()),
            Message::Close(_) => return Err(End::Left),
            Message::Text(_) => return Err(End::Refused(RefuseReason::Protocol)),
        };
        let message = match decode::<ToCoordinator>(&frame) {
            Ok(message) => message,
            Err(FrameError::Version) => return Err(End::Refused(RefuseReason::Version)),
            Err(error) => {
                tracing::debug!(node.id = %self.node_key, %error, "a frame cannot be read");
                return Err(End::Refused(RefuseReason::Protocol));
            }
        };
        // Free the frame before waiting for the queues below: `message` has its own copy.
        drop(frame);
        let answers = incoming.receive(&mut self.assigned, message).await;
        let answers =
            answers.map_err(|reason| End::after_message(reason, self.assigned.has_long()))?;
        for answer in answers {
            send_message(socket, &answer).await?;
        }
        Ok(())
    }

    async fn handle_outgoing(
        &mut self,
        socket: &mut WebSocket,
        incoming: &mut Incoming,
        outgoing: Outgoing,
    ) -> Result<(), End> {
        let message = match outgoing {
            Outgoing::Assign(seats) => {
                if self.handover.is_none() && seats.iter().any(|seat| seat.job.needs().is_long()) {
                    let token = self.assigned.token_sha256();
                    self.handover = Some(self.hub.handovers.open(self.node_key, token));
                }
                for frame in self.assigned.assign(&self.hub, seats).await {
                    send(socket, Message::Binary(frame.into())).await?;
                }
                return Ok(());
            }
            Outgoing::NeedOutput(wanted) => {
                let sha256 = wanted.sha256;
                if !incoming.expect_output(*wanted) {
                    return Ok(());
                }
                ToNode::NeedOutput { sha256 }
            }
            Outgoing::Cancel(assignment) => {
                self.assigned.end(assignment);
                ToNode::Cancel { assignment }
            }
            Outgoing::Settled(assignment, verdict) => {
                self.assigned.end(assignment);
                ToNode::Settled {
                    assignment,
                    verdict,
                }
            }
            Outgoing::Idle(reason) => ToNode::Idle { reason },
            Outgoing::Refuse(reason) => return Err(End::Refused(reason)),
        };
        send_message(socket, &message).await
    }
}

async fn send_message(socket: &mut WebSocket, message: &ToNode) -> Result<(), End> {
    send(socket, Message::Binary(encode(message).into())).await
}

/// Writes one frame. A node that does not read for 20 s counts as gone.
async fn send(socket: &mut WebSocket, message: Message) -> Result<(), End> {
    match timeout(WRITE_TIMEOUT, socket.send(message)).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(_)) | Err(_) => Err(End::Lost),
    }
}

/// Timeout for a refused node to read the reason, and again for it to close the socket.
const REFUSE_TIMEOUT: Duration = Duration::from_secs(2);

/// Sends the reason, then closes the socket.
pub(super) async fn refuse(socket: &mut WebSocket, reason: RefuseReason) {
    let frame = Message::Binary(encode(&ToNode::Refuse { reason }).into());
    if matches!(
        timeout(REFUSE_TIMEOUT, socket.send(frame)).await,
        Ok(Ok(()))
    ) {
        let words = format!("{reason:?}");
        close(socket, close_code::POLICY, &words).await;
    }
}

/// Closes the socket.
///
/// It reads until the node closes too, because closing a socket with unread data can destroy the
/// reason on its way (RFC 6455, section 1.4). Errors are ignored, as the node may be gone already.
async fn close(socket: &mut WebSocket, code: u16, reason: &str) {
    let reason = reason.to_owned().into();
    let frame = Message::Close(Some(CloseFrame { code, reason }));
    let told = timeout(REFUSE_TIMEOUT, socket.send(frame)).await;
    if !matches!(told, Ok(Ok(()))) {
        return;
    }
    let closing = async { while let Some(Ok(_)) = socket.recv().await {} };
    // A node that does not close in time is cut off.
    let _ = timeout(REFUSE_TIMEOUT, closing).await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use axum::extract::WebSocketUpgrade;
    use axum::routing::any;
    use futures_util::{SinkExt as _, StreamExt as _};
    use tokio_tungstenite::connect_async;
    use tokio_tungstenite::tungstenite::Message as Sent;

    #[tokio::test]
    async fn a_node_that_is_busy_sending_still_reads_why_it_must_go() {
        let open = async |upgrade: WebSocketUpgrade| {
            upgrade.on_upgrade(|mut socket| async move {
                refuse(&mut socket, RefuseReason::Busy).await;
            })
        };
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("ws://{}/", listener.local_addr().unwrap());
        let router = Router::new().route("/", any(open));
        let serving = tokio::spawn(async move { axum::serve(listener, router).await });
        let (mut socket, _) = connect_async(url).await.unwrap();
        // A socket that was closed with unread data would fail here.
        for _ in 0..64 {
            let frame = Sent::Binary(vec![0; 64 * 1024].into());
            socket.send(frame).await.unwrap();
        }
        let Some(Ok(Sent::Binary(frame))) = socket.next().await else {
            panic!("the reason comes first");
        };
        let refused = ToNode::Refuse {
            reason: RefuseReason::Busy,
        };
        assert_eq!(decode::<ToNode>(&frame).unwrap(), refused);
        serving.abort();
    }

    #[test]
    fn a_failure_of_the_store_does_not_refuse_a_node_with_long_tasks() {
        let end = |reason, has_long| End::after_message(Some(reason), has_long);
        assert!(matches!(end(RefuseReason::Busy, true), End::Lost));
        assert!(matches!(end(RefuseReason::Busy, false), End::Refused(_)));
        assert!(matches!(end(RefuseReason::Protocol, true), End::Refused(_)));
    }
}
