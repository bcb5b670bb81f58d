//! Life of an assignment on a volunteer: accepted, prepared, run, signed, sent, settled.

use super::link::Link;
use super::queue::{HeldAssignment, MAX_HELD, Stage};
use super::{Effect, Report, ReportedActivity, RunEnd, Volunteer, WorkMode};
use crate::ids::{Digest, SeatNonce, Signature, UnixMs};
use crate::volunteer::protocol::{
    Assignment, IdleReason, RESUME_MS, Settlement, ToCoordinator, UnableReason,
};
use crate::vote::Vote;
use crate::vote::outcome::Outcome;
use std::sync::Arc;

impl Volunteer {
    pub(super) fn assigned(&mut self, now: UnixMs, assignments: Vec<Assignment>) {
        if let Link::Joined(joined) = &mut self.link {
            if self.queue.is_empty() {
                joined.renewed_at = now;
            }
            // The coordinator has already subtracted these from the free places.
            let count = u16::try_from(assignments.len()).unwrap_or(u16::MAX);
            joined.reported_free = joined.reported_free.map(|told| told.saturating_sub(count));
        }
        for assignment in assignments {
            let nonce = assignment.nonce;
            let assignment = Arc::new(assignment);
            if !self.votes.take_nonce(nonce) {
                continue; // never sign two votes with one nonce
            }
            if self.mode != WorkMode::Active {
                self.unable(&assignment, UnableReason::Stopped); // our last Slots came too late
            } else if !self.can_run(&assignment) {
                self.unable(&assignment, UnableReason::Capability);
            } else if !self.queue.push(Arc::clone(&assignment)) {
                self.unable(&assignment, UnableReason::HostMemory);
            }
        }
    }

    /// Changes how much work is taken, and gives back assignments that are not wanted now.
    pub(super) fn set_mode(&mut self, mode: WorkMode) {
        if (self.mode == WorkMode::Active) != (mode == WorkMode::Active) {
            self.capacity_changed();
        }
        self.mode = mode;
        for nonce in self.queue.nonces() {
            let held = self.queue.get(nonce);
            let is_long = held.is_some_and(|held| held.assignment.is_long());
            let is_kept = self.stage_is(nonce, |stage| match mode {
                WorkMode::Active => true,
                WorkMode::Draining => stage.has_begun(),
                WorkMode::Suspended if is_long => stage.has_begun(),
                WorkMode::Paused | WorkMode::Suspended => matches!(stage, Stage::Signing { .. }),
            });
            if !is_kept {
                self.give_up(nonce, UnableReason::Stopped);
            }
        }
    }

    /// Takes the time since the last event off the runs, if they are suspended. Coordinators hold a
    /// seat for many times its wall-clock limit, so one more costs no reputation.
    pub(super) fn count_suspension(&mut self, now: UnixMs) {
        let before = std::mem::replace(&mut self.last_event_at, now);
        if self.mode == WorkMode::Suspended {
            for nonce in self.queue.add_suspension(now, now.since(before)) {
                self.give_up(nonce, UnableReason::Stopped);
            }
        }
    }

    pub(super) fn prepared(&mut self, nonce: SeatNonce) {
        if self.stage_is(nonce, |stage| *stage == Stage::Preparing) {
            self.queue.set_stage(nonce, Stage::Ready);
        } else {
            self.effects.push(Effect::Discard(nonce));
        }
    }

    pub(super) fn unprepared(&mut self, nonce: SeatNonce, reason: UnableReason) {
        if self.stage_is(nonce, |stage| *stage == Stage::Preparing) {
            self.give_up(nonce, reason);
        }
    }

    pub(super) fn delayed(&mut self, now: UnixMs, nonce: SeatNonce) {
        if self.stage_is(nonce, |stage| matches!(stage, Stage::Running { .. })) {
            self.queue.occupy(nonce, now, UnixMs(u64::MAX));
        }
    }

    pub(super) fn began(&mut self, now: UnixMs, nonce: SeatNonce) {
        if let Some(held) = self.queue.get(nonce)
            && matches!(held.stage, Stage::Running { .. })
        {
            let until = now.plus(self.wall_ms(&held.assignment));
            self.queue.occupy(nonce, now, until);
        }
    }

    /// How long a guest may run on this node.
    fn wall_ms(&self, assignment: &Assignment) -> u64 {
        let factor = u64::from(self.speed.wall_factor(&assignment.module_sha256));
        u64::from(assignment.limits.wall_ms).saturating_mul(factor)
    }

    pub(super) fn ran(&mut self, now: UnixMs, nonce: SeatNonce, end: RunEnd) {
        self.queue.vacate(nonce);
        let run = self.queue.get(nonce).and_then(|held| match held.stage {
            Stage::Running { since, .. } => Some((held.assignment.module_sha256, since)),
            _ => None,
        });
        if let (Some((module, since)), RunEnd::Done { outcome, .. }) = (run, &end) {
            let ms = now.0.saturating_sub(since.0);
            self.speed.note(module, outcome.fuel, ms);
        }
        let runs = run.is_some();
        match end {
            RunEnd::Done {
                outcome,
                stderr_tail,
            } if runs => self.sign(nonce, outcome, stderr_tail),
            RunEnd::Done { outcome, .. } => {
                if !self.votes.holds_output(outcome.output_sha256) {
                    self.effects.push(Effect::Forget(outcome.output_sha256));
                }
            }
            RunEnd::Unable(reason) if runs => self.give_up(nonce, reason),
            RunEnd::Halted if runs => self.give_up(nonce, UnableReason::Stopped),
            RunEnd::Unable(_) | RunEnd::Halted => {}
        }
    }

    fn sign(&mut self, nonce: SeatNonce, outcome: Outcome, stderr_tail: Vec<u8>) {
        let (Some(ledger), Some(held)) = (&self.ledger, self.queue.get(nonce)) else {
            return;
        };
        let assignment = &held.assignment;
        self.effects.push(Effect::Sign {
            chain_id: ledger.chain_id,
            vote: Vote {
                job_id: assignment.job_id,
                task: assignment.task,
                attempt: assignment.attempt,
                seat: assignment.seat,
                nonce,
                input_sha256: assignment.input.sha256(),
                module_sha256: assignment.module_sha256,
                outcome,
                node_key: self.settings.node_key,
            },
        });
        self.votes.hold_output(outcome.output_sha256);
        let stage = Stage::Signing {
            outcome,
            stderr_tail,
        };
        self.queue.set_stage(nonce, stage);
    }

    pub(super) fn signed(&mut self, nonce: SeatNonce, signature: Signature) {
        if !self.stage_is(nonce, |stage| matches!(stage, Stage::Signing { .. })) {
            return;
        }
        if let Some(HeldAssignment {
            stage:
                Stage::Signing {
                    outcome,
                    stderr_tail,
                },
            ..
        }) = self.queue.remove(nonce)
        {
            self.votes.keep(nonce, outcome, signature, stderr_tail);
        }
    }

    /// Handles a cancelled assignment. A vote that is signed, or about to be, is kept, because it
    /// may still earn credit.
    pub(super) fn cancelled(&mut self, nonce: SeatNonce) {
        if self.stage_is(nonce, |stage| !matches!(stage, Stage::Signing { .. })) {
            self.record.cancelled = self.record.cancelled.saturating_add(1);
            self.let_go(nonce);
        }
    }

    pub(super) fn settled(&mut self, nonce: SeatNonce, verdict: Settlement) {
        if let Some(outcome) = self.votes.settle(nonce) {
            self.record.settled(&outcome, verdict);
            self.release_output(outcome.output_sha256);
            if let Settlement::Accepted { .. } = verdict {
                self.votes.accepted(nonce);
            }
            self.report(Report::Settled {
                assignment: nonce,
                verdict,
            });
        }
        // This comes again once the certificate is stored. Other repetitions are ignored.
        if let Settlement::Accepted {
            ledger_index: Some(index),
        } = verdict
            && self.votes.stored(nonce)
        {
            self.record.stored = self.record.stored.saturating_add(1);
            self.report(Report::Stored {
                assignment: nonce,
                index,
            });
        }
    }

    pub(super) fn output_needed(&mut self, sha256: Digest) {
        // Without the output there is no answer. The coordinator asks another voter after a
        // timeout.
        if self.votes.holds_output(sha256) {
            self.effects.push(Effect::SendOutput(sha256));
        }
    }

    /// Renews the leases in time. If they have expired, other nodes have the assignments, and they
    /// are given up here.
    pub(super) fn check_leases(&mut self, now: UnixMs) {
        let Link::Joined(joined) = &mut self.link else {
            return;
        };
        let lapsed_ms = joined.lapsed_ms(now);
        if !self.queue.is_empty() && lapsed_ms == 0 && now < joined.renew_at() {
            return;
        }
        joined.renewed_at = now;
        let expired = match lapsed_ms {
            0 => Vec::new(),
            1..=RESUME_MS => self.queue.short_nonces(),
            _ => self.queue.nonces(),
        };
        for nonce in expired {
            self.give_up(nonce, UnableReason::Frozen);
        }
        if !self.queue.is_empty() {
            let running = self.queue.nonces();
            self.effects
                .push(Effect::Send(ToCoordinator::Alive { running }));
        }
    }

    /// Gives up guests that are over their limit, prepares the next assignments, and runs those
    /// that are ready.
    pub(super) fn fill_slots(&mut self, now: UnixMs) {
        while let Some(nonce) = self.queue.overdue(now) {
            self.give_up(nonce, UnableReason::WallClock);
        }
        while matches!(self.link, Link::Joined(_))
            && let Some(nonce) = self.queue.next_to_prepare()
        {
            let Some(held) = self.queue.get(nonce) else {
                break;
            };
            self.effects
                .push(Effect::Prepare(Arc::clone(&held.assignment)));
            self.queue.set_stage(nonce, Stage::Preparing);
        }
        while let Some(nonce) = self.queue.next_to_run() {
            let Some(held) = self.queue.get(nonce) else {
                break;
            };
            let assignment = Arc::clone(&held.assignment);
            let until = now.plus(self.wall_ms(&assignment));
            self.queue.occupy(nonce, now, until);
            self.effects.push(Effect::Run(nonce));
            self.show(assignment);
        }
    }

    fn show(&mut self, assignment: Arc<Assignment>) {
        let shown =
            ReportedActivity::Computing(assignment.program.clone(), assignment.title.clone());
        if self.shown.as_ref() != Some(&shown) {
            self.shown = Some(shown);
            self.report(Report::Computing(assignment));
        }
    }

    /// Reports to the user that there is no work, unless assignments are still held. The end of a
    /// pause is reported by this machine's clock, which may differ from the coordinator's.
    pub(super) fn report_idle(&mut self, reason: IdleReason) {
        let reason = match reason {
            IdleReason::Backoff { until_ms } => IdleReason::Backoff {
                until_ms: self.server_clock.to_local(until_ms),
            },
            other => other,
        };
        if self.queue.is_empty() && self.shown != Some(ReportedActivity::Idle(reason)) {
            self.shown = Some(ReportedActivity::Idle(reason));
            self.report(Report::Idle(reason));
        }
    }

    pub(super) fn send_votes(&mut self) {
        loop {
            let batch = self.votes.next_batch();
            if batch.is_empty() {
                return;
            }
            self.effects.push(Effect::SendVotes(batch));
        }
    }

    /// Tells the coordinator how many more assignments it may send, if that has changed or was not
    /// sent for a while.
    pub(super) fn send_slots(&mut self) {
        let unfinished = self.queue.unfinished();
        let is_full = self.votes.is_full() || self.mode != WorkMode::Active;
        let Link::Joined(joined) = &mut self.link else {
            return;
        };
        let window = usize::from(joined.limits.window).min(MAX_HELD);
        let free = if is_full {
            0
        } else {
            u16::try_from(window.saturating_sub(unfinished)).unwrap_or(u16::MAX)
        };
        if joined.reported_free != Some(free) || joined.must_repeat_slots() {
            joined.reported_free = Some(free);
            joined.reported_at = joined.heard_at;
            self.effects
                .push(Effect::Send(ToCoordinator::Slots { free }));
        }
    }

    /// Gives up every assignment without telling the coordinator.
    pub(super) fn drop_all(&mut self) {
        self.resumable = None;
        for nonce in self.queue.nonces() {
            self.let_go(nonce);
        }
    }

    /// Gives up an assignment and tells the coordinator why.
    fn give_up(&mut self, nonce: SeatNonce, reason: UnableReason) {
        if let Some(assignment) = self.let_go(nonce) {
            self.unable(&assignment, reason);
        }
    }

    fn unable(&mut self, assignment: &Arc<Assignment>, reason: UnableReason) {
        self.record.unable = self.record.unable.saturating_add(1);
        if matches!(self.link, Link::Joined(_)) {
            self.effects.push(Effect::Send(ToCoordinator::Unable {
                assignment: assignment.nonce,
                reason,
            }));
        }
        self.report(Report::Unable {
            assignment: Arc::clone(assignment),
            reason,
        });
    }

    /// Removes an assignment, and ends whatever its stage had started.
    pub(super) fn let_go(&mut self, nonce: SeatNonce) -> Option<Arc<Assignment>> {
        let held = self.queue.remove(nonce)?;
        match held.stage {
            Stage::Waiting => {}
            Stage::Preparing | Stage::Ready => self.effects.push(Effect::Discard(nonce)),
            Stage::Running { .. } => self.effects.push(Effect::Halt(nonce)),
            Stage::Signing { outcome, .. } => self.release_output(outcome.output_sha256),
        }
        Some(held.assignment)
    }

    fn release_output(&mut self, output: Digest) {
        if self.votes.release_output(output) {
            self.effects.push(Effect::Forget(output));
        }
    }

    pub(super) fn stage_is(&self, nonce: SeatNonce, is_wanted: impl Fn(&Stage) -> bool) -> bool {
        let held = self.queue.get(nonce);
        held.is_some_and(|held| is_wanted(&held.stage))
    }
}
