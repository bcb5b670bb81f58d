//! One simulated volunteer: its key, its machine and its assignments.

use super::kind::Kind;
use coordinator::scheduler::{Network, NodeId, Reputation, SeatRef};
use shared::ids::{NodeKey, SeatNonce, UnixMs};

/// Tasks that a volunteer runs at once.
pub(super) const SLOTS: u16 = 2;
/// Assignments that it takes beyond them.
const PREFETCH: u16 = 2;

/// When a volunteer leaves.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Habits {
    /// Whether it comes and goes, whatever its kind.
    pub(super) is_restless: bool,
    /// Whether it takes a new key and network after each lie.
    pub(super) changes_keys: bool,
}

#[derive(Debug)]
pub(super) struct Volunteer {
    pub(super) number: u32,
    pub(super) kind: Kind,
    pub(super) habits: Habits,
    pub(super) network: Network,
    /// Time of a task on its machine, relative to the median machine.
    pub(super) pace: f64,
    /// Number of its accepted answers.
    pub(super) good_answers: u32,
    /// Its reputation, as the store keeps it.
    pub(super) reputation: Reputation,
    pub(super) is_banned: bool,
    /// Counts its connections; the current one is open while `is_here`.
    visit: u32,
    is_here: bool,
    /// Whether it computes and answers. One that has vanished does not, though its connection is
    /// open.
    is_awake: bool,
    held: Vec<HeldSeat>,
}

#[derive(Debug)]
struct HeldSeat {
    seat: SeatRef,
    is_running: bool,
}

impl Volunteer {
    pub(super) fn new(number: u32, kind: Kind, network: Network, pace: f64) -> Self {
        Self {
            number,
            kind,
            habits: Habits::default(),
            network,
            pace,
            good_answers: 0,
            reputation: Reputation::default(),
            is_banned: false,
            visit: 0,
            is_here: false,
            is_awake: false,
            held: Vec::new(),
        }
    }

    /// The same machine with a new key, in a network of its own.
    pub(super) fn with_new_key(&self, number: u32) -> Self {
        let network = Network(u64::from(number).to_be_bytes());
        Self {
            habits: self.habits,
            ..Self::new(number, self.kind, network, self.pace)
        }
    }

    /// Prepares it for a simulation that begins now. It is not connected yet, and a ban of an
    /// earlier simulation may be over.
    pub(super) fn prepare(&mut self, now: UnixMs) {
        self.goes();
        self.is_banned = self.reputation.is_banned(now);
    }

    pub(super) fn key(&self) -> NodeKey {
        key(self.number)
    }

    pub(super) fn connection(&self) -> NodeId {
        NodeId(u64::from(self.visit) << 32 | u64::from(self.number))
    }

    pub(super) fn is_on(&self, connection: NodeId) -> bool {
        self.is_here && self.connection() == connection
    }

    pub(super) fn comes(&mut self) {
        self.visit += 1;
        self.is_here = true;
        self.is_awake = true;
    }

    pub(super) fn falls_silent(&mut self) {
        self.is_awake = false;
    }

    pub(super) fn goes(&mut self) {
        self.is_here = false;
        self.is_awake = false;
        self.held.clear();
    }

    /// Number of assignments that it could take in addition.
    pub(super) fn free(&self) -> u16 {
        let held = u16::try_from(self.held.len()).unwrap_or(u16::MAX);
        (SLOTS + PREFETCH).saturating_sub(held)
    }

    pub(super) fn takes(&mut self, seat: SeatRef) {
        if self.is_here {
            let is_running = false;
            self.held.push(HeldSeat { seat, is_running });
        }
    }

    /// Begins the next task for which it has a slot.
    pub(super) fn begins(&mut self) -> Option<SeatNonce> {
        let running = self.held.iter().filter(|held| held.is_running).count();
        if !self.is_awake || running >= usize::from(SLOTS) {
            return None;
        }
        let next = self.held.iter_mut().find(|held| !held.is_running)?;
        next.is_running = true;
        Some(next.seat.nonce)
    }

    /// Removes an assignment that is computed or cancelled.
    pub(super) fn lets_go(&mut self, nonce: SeatNonce) -> Option<SeatRef> {
        let at = self.held.iter().position(|held| held.seat.nonce == nonce)?;
        Some(self.held.remove(at).seat)
    }

    pub(super) fn is_awake(&self) -> bool {
        self.is_awake
    }

    pub(super) fn holds(&self) -> Vec<SeatNonce> {
        self.held.iter().map(|held| held.seat.nonce).collect()
    }
}

pub(super) fn key(number: u32) -> NodeKey {
    let mut bytes = [0; NodeKey::LEN];
    if let Some(front) = bytes.first_chunk_mut() {
        *front = number.to_be_bytes();
    }
    NodeKey(bytes)
}

/// Number of the volunteer with this connection.
pub(super) fn whose(connection: NodeId) -> u32 {
    u32::try_from(connection.0 & u64::from(u32::MAX)).expect("it has 32 bits")
}

/// Number of the volunteer with this key.
pub(super) fn who(key: &NodeKey) -> u32 {
    u32::from_be_bytes(key.0.first_chunk().copied().unwrap_or_default())
}
