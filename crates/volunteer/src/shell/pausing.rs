//! Pauses of the main loop, for the machine's owner or at the download limit, and its status.
//!
//! Long tasks that have begun are suspended. Others are handed back as stopped, and the
//! coordinator does not hold that against a node or a task.

use super::{Shell, TaskReport};
use crate::control::Status;
use crate::run::GuestEnd;
use crate::yielding::{Findings, PauseReason, Watcher};
use anyhow::{Context as _, Result};
use shared::ids::SeatNonce;
use shared::volunteer::protocol::UnableReason;
use shared::volunteer::{Event, WorkMode};
use std::thread::Builder;
use tokio::sync::watch;

impl Shell {
    /// Starts the watcher's thread, which ends when the returned sender is dropped.
    pub(super) fn start_watcher(&mut self, mut watcher: Watcher) -> Result<watch::Sender<Status>> {
        // A volunteer that starts paused must not ask for tasks.
        self.handle_findings(watcher.look(0));
        let (sender, status) = watch::channel(Status {
            node_key: self.parts.key.node_key(),
            url: self.parts.route.address.to_string(),
            connected: false,
            paused: self.pauses.clone(),
            slots: self.parts.slots,
            running: 0,
            preparing: 0,
            progress: None,
            verified: 0,
            credit: 0,
        });
        let reports = self.reports.clone();
        let report = move |findings| {
            // Fails only when the volunteer has ended.
            let _ = reports.blocking_send(TaskReport::Looked(findings));
        };
        Builder::new()
            .name("machine watcher".to_owned())
            .spawn(move || watcher.run(&status, report))
            .context("cannot start a thread")?;
        Ok(sender)
    }

    pub(super) fn update_status(&self, status: &mut Status) {
        let record = self.parts.volunteer.record();
        status.connected = self.access.is_some();
        status.paused.clone_from(&self.pauses);
        if self.is_at_download_limit {
            status.paused.push(PauseReason::DownloadLimit);
        }
        // Suspended tasks must not look starved to the watcher.
        status.running = if self.is_suspended() {
            0
        } else {
            self.running.len()
        };
        status.preparing = self.preparing.len();
        status.progress = self.loading.progress;
        status.verified = record.accepted;
        status.credit = record.credit;
    }

    pub(super) fn handle_findings(&mut self, findings: Findings) {
        let Findings { reasons, lost } = findings;
        if !lost.is_zero() && !self.is_suspended() {
            self.preempted.extend(self.running.keys());
            let ms = u64::try_from(lost.as_millis()).unwrap_or(u64::MAX);
            self.inbox.push_back(Event::Preempted { ms });
        }
        if reasons != self.pauses {
            self.parts.console.paused(&reasons);
            let is_on_battery = reasons.contains(&PauseReason::Battery);
            self.inbox.push_back(Event::OnBattery(is_on_battery));
            self.pauses = reasons;
            self.update_mode();
        }
    }

    pub(super) fn set_at_download_limit(&mut self, is_at_limit: bool) {
        if std::mem::replace(&mut self.is_at_download_limit, is_at_limit) == is_at_limit {
            return;
        }
        if is_at_limit {
            let paused = "today's download limit (--max-download) is reached. New tasks start \
                          after midnight UTC";
            self.parts.console.warn(paused);
        }
        self.update_mode();
    }

    fn is_suspended(&self) -> bool {
        !self.pauses.is_empty() && self.parts.engine.can_suspend()
    }

    fn update_mode(&mut self) {
        let is_suspended = self.is_suspended();
        for (nonce, halt) in &self.running {
            halt.set_suspended(is_suspended);
            if is_suspended {
                self.preempted.insert(*nonce);
            }
        }
        let mode = match (self.pauses.is_empty(), self.is_at_download_limit) {
            (false, _) if is_suspended => WorkMode::Suspended,
            (false, _) => WorkMode::Paused,
            (true, true) => WorkMode::Draining,
            (true, false) => WorkMode::Active,
        };
        self.inbox.push_back(Event::SetMode(mode));
    }

    /// The engine has a wall-clock limit of its own, which lost time does not extend. A preempted
    /// run that reaches it is handed back as stopped, because a timeout costs reputation.
    pub(super) fn excuse_timeout(&mut self, nonce: SeatNonce, ended: GuestEnd) -> GuestEnd {
        let was_preempted = self.preempted.remove(&nonce);
        match ended {
            GuestEnd::Unable(UnableReason::WallClock) if was_preempted => GuestEnd::Halted,
            ended => ended,
        }
    }
}
