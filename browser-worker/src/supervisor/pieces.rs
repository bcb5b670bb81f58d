//! Sends large outputs that the coordinator asked for: in pieces, one output after another, without
//! delaying votes.

use super::outputs::Output;
use super::shell::Shell;
use super::socket::Socket;
use super::{Fact, Supervisor};
use gloo_timers::callback::Timeout;
use shared::ids::Digest;
use shared::volunteer::protocol::{OUTPUT_PIECE_BYTES, ToCoordinator, encode};
use std::collections::VecDeque;
use wasm_bindgen_futures::spawn_local;

/// Pause before a full socket is checked again, ms.
const FULL_MS: u32 = 20;
/// Maximum number of outputs in the queue. If one is dropped, the coordinator asks another voter.
const MAX_WAITING: usize = 1_024;

/// The output that is being sent, and the queue.
#[derive(Debug, Default)]
pub(super) struct Pieces {
    waiting: VecDeque<Digest>,
    now: Option<Sending>,
    /// Timer for checking a full socket again.
    again: Option<Timeout>,
}

/// An output that is being sent.
#[derive(Debug)]
struct Sending {
    socket: u32,
    sha256: Digest,
    output: Output,
    offset: u64,
    /// A piece is being read.
    is_reading: bool,
}

impl Shell {
    /// Queues an output that the coordinator asked for. If it is lost, there is no answer, and the
    /// coordinator asks another voter.
    pub(super) fn want_output(&mut self, supervisor: &Supervisor, sha256: Digest) {
        if self.pieces.waiting.len() < MAX_WAITING && self.outputs.get(sha256).is_some() {
            self.pieces.waiting.push_back(sha256);
            self.send_pieces(supervisor);
        }
    }

    /// Continues with the current output, or starts the next one.
    pub(super) fn send_pieces(&mut self, supervisor: &Supervisor) {
        self.pieces.again = None;
        let Some(socket) = self.socket.as_ref() else {
            self.pieces = Pieces::default(); // asked for on a connection that is gone
            return;
        };
        let number = socket.number();
        if self
            .pieces
            .now
            .as_ref()
            .is_some_and(|now| now.socket != number)
        {
            self.pieces = Pieces::default();
            return;
        }
        if self.pieces.now.is_none() {
            let Some(sha256) = self.pieces.waiting.pop_front() else {
                return;
            };
            let Some(output) = self.outputs.get(sha256).cloned() else {
                return self.send_pieces(supervisor);
            };
            self.pieces.now = Some(Sending {
                socket: number,
                sha256,
                output,
                offset: 0,
                is_reading: false,
            });
        }
        let Some(now) = &mut self.pieces.now else {
            return;
        };
        if now.is_reading {
            return;
        }
        if !socket.has_room() {
            let handle = supervisor.clone();
            let again = Timeout::new(FULL_MS, move || handle.give(Fact::SendPieces));
            self.pieces.again = Some(again);
            return;
        }
        now.is_reading = true;
        let (output, offset, sha256) = (now.output.clone(), now.offset, now.sha256);
        let handle = supervisor.clone();
        spawn_local(async move {
            let piece = output.piece(offset, OUTPUT_PIECE_BYTES).await;
            handle.give(Fact::Piece(number, sha256, piece));
        });
    }

    /// Sends a piece that was read. An empty piece ends the output.
    pub(super) fn take_piece(
        &mut self,
        supervisor: &Supervisor,
        number: u32,
        sha256: Digest,
        piece: Option<Vec<u8>>,
    ) {
        let is_now = |now: &Sending| now.socket == number && now.sha256 == sha256;
        let is_open = self.socket.as_ref().map(Socket::number) == Some(number);
        let Some(now) = self.pieces.now.as_mut().filter(|now| is_now(now)) else {
            return;
        };
        let Some(bytes) = piece.filter(|_| is_open) else {
            self.pieces.now = None; // the browser has lost it, or the connection is gone
            return self.send_pieces(supervisor);
        };
        let message = ToCoordinator::Output {
            sha256,
            offset: now.offset,
            bytes,
        };
        now.is_reading = false;
        if let ToCoordinator::Output { bytes, .. } = &message {
            now.offset = now.offset.saturating_add(bytes.len() as u64);
            if bytes.is_empty() {
                self.pieces.now = None;
            }
        }
        self.send_frame(&encode(&message));
        self.send_pieces(supervisor);
    }
}
