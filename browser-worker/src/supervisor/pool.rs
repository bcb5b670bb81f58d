//! Pool of sandbox workers. They are started on demand, reused, and ended when a guest must stop.

use crate::run_request::FullRequest;
use crate::sandbox_worker::{SandboxCode, SandboxWorker};
use crate::supervisor::{Message, Supervisor};
use shared::ids::{JobId, SeatNonce};
use std::collections::BTreeMap;

/// A sandbox is ended after this many runs, so that nothing in it can grow without limit.
const MAX_RUNS: u32 = 1_000;
/// A sandbox is ended if it or its guest had more memory than this, pages of 64 KiB. The browser
/// then frees the memory soon.
const MAX_KEPT_PAGES: u32 = 2_048;

/// The sandboxes by number.
#[derive(Debug, Default)]
pub(super) struct Pool {
    sandboxes: BTreeMap<u32, Sandbox>,
    next: u32,
}

/// Which guests a sandbox may run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Guests {
    /// Those of any program that cannot load side modules.
    WithFixedCode,
    /// Those of a program that can, in jobs that do not allow it.
    NotLoading,
    /// Those of one job, because they can make the engine compile any code.
    LoadingFor(JobId),
}

#[derive(Debug)]
struct Sandbox {
    worker: SandboxWorker,
    guests: Guests,
    runs: u32,
    /// The assignment of the running guest.
    guest: Option<SeatNonce>,
}

impl Pool {
    /// Runs a guest in an idle sandbox or a new one. Returns false if the browser refuses.
    pub(super) fn run(
        &mut self,
        supervisor: &Supervisor,
        sandbox_code: &SandboxCode,
        guests: Guests,
        nonce: SeatNonce,
        request: &FullRequest,
    ) -> bool {
        let idle = self.find_idle(|sandbox| sandbox.guests == guests);
        let Some(number) = idle.or_else(|| self.add(supervisor, sandbox_code, guests)) else {
            return false;
        };
        let Some(sandbox) = self.sandboxes.get_mut(&number) else {
            return false;
        };
        sandbox.guest = Some(nonce);
        sandbox.runs = sandbox.runs.saturating_add(1);
        if sandbox.worker.run(request).is_ok() {
            return true;
        }
        self.sandboxes.remove(&number);
        false
    }

    fn find_idle(&self, is_wanted: impl Fn(&Sandbox) -> bool) -> Option<u32> {
        let mut all = self.sandboxes.iter();
        let idle = all.find(|(_, sandbox)| sandbox.guest.is_none() && is_wanted(sandbox));
        idle.map(|(number, _)| *number)
    }

    /// Replaces an idle sandbox for other guests, so that there are never more than slots.
    fn add(
        &mut self,
        supervisor: &Supervisor,
        sandbox_code: &SandboxCode,
        guests: Guests,
    ) -> Option<u32> {
        if let Some(other) = self.find_idle(|_| true) {
            self.sandboxes.remove(&other);
        }

        let number = self.next;
        let handle = supervisor.clone();
        let on_event = move |message| handle.send(Message::Sandbox(number, message));
        let worker = SandboxWorker::start(sandbox_code, on_event).ok()?;
        self.next = self.next.wrapping_add(1);
        let sandbox = Sandbox {
            worker,
            guests,
            runs: 0,
            guest: None,
        };
        self.sandboxes.insert(number, sandbox);
        Some(number)
    }

    /// Frees a sandbox after a run that used this much memory, or ends it if it reached a limit.
    /// Returns the run's assignment.
    pub(super) fn ended(&mut self, number: u32, memory_pages: u32) -> Option<SeatNonce> {
        let sandbox = self.sandboxes.get_mut(&number)?;
        let guest = sandbox.guest.take();
        if sandbox.runs >= MAX_RUNS || memory_pages > MAX_KEPT_PAGES {
            self.sandboxes.remove(&number);
        }
        guest
    }

    /// Removes a broken sandbox. Returns the assignment that it was running.
    pub(super) fn broken(&mut self, number: u32) -> Option<SeatNonce> {
        self.sandboxes.remove(&number)?.guest
    }

    /// Ends the sandbox that runs this guest, at any instruction. Returns false if there is none.
    pub(super) fn halt(&mut self, nonce: SeatNonce) -> bool {
        let before = self.sandboxes.len();
        self.sandboxes
            .retain(|_, sandbox| sandbox.guest != Some(nonce));
        self.sandboxes.len() < before
    }

    /// Ends all sandboxes.
    pub(super) fn clear(&mut self) {
        self.sandboxes.clear();
    }
}
