//! Resuming a lost connection: tasks go on while the volunteer reconnects.
//!
//! There is no time limit. A volunteer cannot tell whether its network or the coordinator is down,
//! and in the second case its seats are kept however long that takes. At worst it finishes the
//! tasks that it has for nothing.

use super::link::Link;
use super::protocol::ToCoordinator;
use super::queue::Stage;
use super::{Effect, Volunteer};

impl Volunteer {
    /// Gives up the short tasks that have not begun, as the connection is being lost. Those that
    /// have begun still count if the coordinator is only restarting.
    pub(super) fn suspend(&mut self) {
        if !matches!(self.link, Link::Joined(_)) {
            return;
        }
        for nonce in self.queue.short_nonces() {
            if !self.stage_is(nonce, Stage::has_begun) {
                self.let_go(nonce);
            }
        }

        // A vote may have been sent into a socket that was already dead.
        let has_work = !self.queue.is_empty() || self.votes.unsettled() > 0;
        if !has_work || self.resumable.is_none() {
            self.drop_all();
        }
    }

    pub(super) fn ask_to_resume(&mut self) {
        if let Some(blob_token) = self.resumable.clone() {
            self.effects
                .push(Effect::Send(ToCoordinator::Resume { blob_token }));
        }
    }

    /// Keeps the assignments if the Welcome has the token of the lost connection.
    pub(super) fn resume(&mut self, blob_token: &str) {
        if self.resumable.as_deref() == Some(blob_token) {
            // Votes come first: the coordinator takes back what is neither voted on nor listed.
            self.send_votes();
            let running = self.queue.nonces();
            self.effects
                .push(Effect::Send(ToCoordinator::Alive { running }));
        } else {
            self.drop_all();
        }
        self.resumable = Some(blob_token.to_owned());
    }
}
