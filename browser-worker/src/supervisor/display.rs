//! Sends status snapshots to the page and to other tabs: at once when the phase changes, otherwise
//! at a limited rate.

use super::port::{Channel, Port};
use super::{Message, Supervisor};
use gloo_timers::callback::Timeout;
use page_protocol::volunteer::{FromSupervisor, Phase, Reason, Snapshot};
use shared::ids::UnixMs;

/// Shortest time between two snapshots of the same phase, ms.
const SNAPSHOT_MS: u32 = 200;
/// Time for the last frames to leave the socket before the worker closes, ms.
const CLOSE_DELAY_MS: u32 = 250;

/// The recipients, what was sent last, and a timer for the next snapshot.
#[derive(Debug)]
pub(super) struct Display {
    pub(super) port: Port,
    channel: Option<Channel>,
    shown: Option<(Phase, Option<Reason>)>,
    shown_at: UnixMs,
    last: Option<Box<Snapshot>>,
    /// Fires when a delayed snapshot may be sent.
    trailing: Option<Timeout>,
}

impl Display {
    pub(super) fn new(port: Port) -> Self {
        Self {
            port,
            channel: None,
            shown: None,
            shown_at: UnixMs::default(),
            last: None,
            trailing: None,
        }
    }

    /// From now on, other tabs get the snapshots too, and can send commands.
    pub(super) fn open_channel(&mut self, supervisor: &Supervisor) {
        self.channel = Channel::open(supervisor);
    }

    /// Whether a snapshot may be sent now. If not, `supervisor` gets a tick when it may.
    pub(super) fn is_due(
        &mut self,
        supervisor: &Supervisor,
        now: UnixMs,
        shown: (Phase, Option<Reason>),
    ) -> bool {
        let is_new = self.shown.as_ref() != Some(&shown);
        if is_new || now.since(self.shown_at) >= SNAPSHOT_MS.into() {
            self.shown = Some(shown);
            self.shown_at = now;
            self.trailing = None;
            return true;
        }
        if self.trailing.is_none() {
            let handle = supervisor.clone();
            let tick = move || handle.send(Message::Tick);
            self.trailing = Some(Timeout::new(SNAPSHOT_MS, tick));
        }
        false
    }

    /// Sends a snapshot, unless it equals the last one.
    pub(super) fn show(&mut self, snapshot: Snapshot) {
        if self.last.as_deref() == Some(&snapshot) {
            return;
        }
        if let Some(channel) = &self.channel {
            channel.post(&snapshot);
        }
        let snapshot = Box::new(snapshot);
        self.last = Some(snapshot.clone());
        self.port.post(&FromSupervisor::Snapshot(snapshot));
    }

    /// Sends the last snapshot to all tabs again.
    pub(super) fn repeat(&self) {
        if let (Some(channel), Some(snapshot)) = (&self.channel, &self.last) {
            channel.post(snapshot);
        }
    }

    /// After a short delay, sends the final snapshot to the page and closes the worker.
    pub(super) fn close(&self, snapshot: Snapshot) {
        let port = self.port.clone();
        let close = move || {
            port.post(&FromSupervisor::Ended(Box::new(snapshot)));
            port.close();
        };
        Timeout::new(CLOSE_DELAY_MS, close).forget();
    }
}
