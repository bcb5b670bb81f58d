//! Resuming a lost connection: long tasks go on while the volunteer reconnects.

use super::link::Link;
use super::protocol::{RESUME_MS, ToCoordinator};
use super::{Effect, Volunteer};
use crate::ids::UnixMs;

/// The newest connection that has joined, if its coordinator can resume it.
#[derive(Debug)]
pub(super) struct Resumable {
    blob_token: String,
    /// Set while the connection is lost: when the leases of its long tasks end.
    until: Option<UnixMs>,
}

impl Volunteer {
    /// When the volunteer stops trying to resume; `None` if it does not try.
    pub(super) fn resume_until(&self) -> Option<UnixMs> {
        self.resumable.as_ref()?.until
    }

    /// Gives up the assignments of a connection that is being lost, except for long tasks.
    pub(super) fn suspend(&mut self) {
        let Link::Joined(joined) = &self.link else {
            return;
        };
        // A vote may have been sent into a socket that was already dead.
        let has_work = self.queue.has_long() || self.votes.unsettled() > 0;
        let Some(resumable) = self.resumable.as_mut().filter(|_| has_work) else {
            return self.drop_all();
        };
        resumable.until = Some(
            joined
                .renewed_at
                .plus(joined.limits.lease_ms)
                .plus(RESUME_MS),
        );
        for nonce in self.queue.short_nonces() {
            self.let_go(nonce);
        }
    }

    pub(super) fn check_resumable(&mut self, now: UnixMs) {
        if self.resume_until().is_some_and(|until| until <= now) {
            self.drop_all();
        }
    }

    pub(super) fn ask_to_resume(&mut self) {
        if self.is_extended
            && let Some(resumable) = &self.resumable
        {
            let blob_token = resumable.blob_token.clone();
            self.effects
                .push(Effect::Send(ToCoordinator::Resume { blob_token }));
        }
    }

    /// Keeps the assignments if the Welcome has the token of the lost connection.
    pub(super) fn resume(&mut self, blob_token: &str) {
        let lost = self.resumable.take();
        if lost.is_some_and(|lost| lost.blob_token == blob_token) {
            // Votes come first: the coordinator takes back what is neither voted on nor listed.
            self.send_votes();
            let running = self.queue.nonces();
            self.effects
                .push(Effect::Send(ToCoordinator::Alive { running }));
        } else {
            self.drop_all();
        }
        self.resumable = self.is_extended.then(|| Resumable {
            blob_token: blob_token.to_owned(),
            until: None,
        });
    }
}
