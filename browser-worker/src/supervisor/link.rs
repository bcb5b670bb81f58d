//! The node's link to the coordinator: its current socket, what is valid only on that socket, and
//! the traffic of the session.

use super::Supervisor;
use super::input_cache::BlobAccess;
use super::outputs::Outputs;
use super::pieces::Pieces;
use super::socket::{Socket, SocketEvent};
use crate::entropy::random_bytes;
use shared::ids::Digest;
use shared::volunteer::Event;
use shared::volunteer::protocol::{
    FrameError, MAX_INLINE_BYTES, SignedVote, ToCoordinator, decode, encode,
};
use std::rc::{Rc, Weak};
use web_sys::WorkerGlobalScope;

/// A method that can lose the connection returns the `Event::Closed` for the state machine.
#[derive(Debug, Default)]
pub(super) struct Link {
    socket: Option<Socket>,
    /// Number of the newest socket. Events of older sockets are ignored.
    socket_number: u32,
    /// Dropping this cancels the answer to a challenge.
    challenge: Option<Rc<()>>,
    /// Set while the node has joined.
    pub(super) access: Option<BlobAccess>,
    pieces: Pieces,
    pub(super) traffic: Traffic,
}

/// Bytes that this session has transferred, and its limit.
#[derive(Debug, Default)]
pub(super) struct Traffic {
    pub(super) received: u64,
    pub(super) sent: u64,
    pub(super) limit: Option<u64>,
}

impl Traffic {
    pub(super) const fn add_received(&mut self, bytes: u64) {
        self.received = self.received.saturating_add(bytes);
    }

    pub(super) fn remaining(&self) -> u64 {
        let used = self.received.saturating_add(self.sent);
        self.limit.unwrap_or(u64::MAX).saturating_sub(used)
    }
}

impl Link {
    pub(super) const fn has_socket(&self) -> bool {
        self.socket.is_some()
    }

    fn is_current(&self, number: u32) -> bool {
        self.socket.as_ref().map(Socket::number) == Some(number)
    }

    #[must_use]
    pub(super) fn open(
        &mut self,
        supervisor: &Supervisor,
        scope: &WorkerGlobalScope,
    ) -> Option<Event> {
        self.socket_number = self.socket_number.wrapping_add(1);
        let Ok(socket) = Socket::open(scope, supervisor, self.socket_number) else {
            return Some(self.close("the browser refuses to connect"));
        };
        self.socket = Some(socket);
        None
    }

    /// Drops the connection without an event.
    fn disconnect(&mut self) {
        self.socket = None;
        self.access = None;
        self.challenge = None;
    }

    #[must_use]
    pub(super) fn close(&mut self, why: &str) -> Event {
        self.disconnect();
        let (why, jitter) = (why.into(), random_bytes().unwrap_or_default());
        let jitter = u16::from_le_bytes(jitter);
        Event::Closed { why, jitter }
    }

    /// The result dangles once the connection is gone, or the next challenge arrives.
    pub(super) fn begin_challenge(&mut self) -> Weak<()> {
        Rc::downgrade(self.challenge.insert(Rc::new(())))
    }

    /// Translates an event of the socket with this number for the state machine.
    pub(super) fn receive(&mut self, number: u32, event: SocketEvent) -> Option<Event> {
        self.is_current(number).then(|| match event {
            SocketEvent::Opened => Event::Opened,
            SocketEvent::Frame(frame) => {
                self.traffic.add_received(frame.len() as u64);
                decode(&frame).map_or_else(Event::Garbled, Event::Received)
            }
            SocketEvent::Text => Event::Garbled(FrameError::Version),
            SocketEvent::Closed(why) => self.close(&why),
        })
    }

    #[must_use]
    pub(super) fn send(&mut self, message: &ToCoordinator) -> Option<Event> {
        self.send_frame(&encode(message))
    }

    fn send_frame(&mut self, frame: &[u8]) -> Option<Event> {
        if !self.socket.as_ref()?.send(frame) {
            return Some(self.close("the coordinator reads too slowly"));
        }
        self.traffic.sent = self.traffic.sent.saturating_add(frame.len() as u64);
        None
    }

    /// Small outputs travel inside their votes. A vote whose small output is lost is left out.
    #[must_use]
    pub(super) fn send_votes(
        &mut self,
        outputs: &Outputs,
        mut votes: Vec<SignedVote>,
    ) -> Option<Event> {
        votes.retain_mut(|vote| {
            if vote.outcome.output_len > MAX_INLINE_BYTES as u64 {
                return true;
            }
            if let Some(output) = outputs.small(vote.outcome.output_sha256) {
                vote.output = output.to_vec();
            }
            vote.output.len() as u64 == vote.outcome.output_len
        });
        self.send(&ToCoordinator::Vote(votes))
    }

    /// Queues a large output, which is sent in pieces.
    pub(super) fn send_output(&mut self, supervisor: &Supervisor, outputs: &Outputs, id: Digest) {
        self.pieces
            .push(supervisor, self.socket.as_ref(), outputs, id);
    }

    pub(super) fn read_next_piece(&mut self, supervisor: &Supervisor, outputs: &Outputs) {
        self.pieces
            .read_next(supervisor, self.socket.as_ref(), outputs);
    }

    /// Sends a piece that was read for the socket with this number, and reads the next one.
    #[must_use]
    pub(super) fn send_piece(
        &mut self,
        supervisor: &Supervisor,
        outputs: &Outputs,
        number: u32,
        sha256: Digest,
        piece: Option<Vec<u8>>,
    ) -> Option<Event> {
        if !self.pieces.is_sending(number, sha256) {
            return None;
        }
        let piece = piece.filter(|_| self.is_current(number));
        let frame = self.pieces.take_piece(piece);
        let closed = frame.and_then(|frame| self.send_frame(&frame));
        self.read_next_piece(supervisor, outputs);
        closed
    }
}
