//! Verifies the whole ledger for its page, one run at a time.

use crate::ledger::whole;
use crate::submitter::port::Port;
use crate::submitter::stop::Stop;
use shared::page::ledger::Contributor;
use shared::page::ledger::PinnedLedger;
use shared::page::submit::FromSubmitter;
use std::cell::RefCell;

/// Holds the stop flag of the verification. `None` while none is running.
#[derive(Debug, Default)]
pub(super) struct LedgerCheck(RefCell<Option<Stop>>);

impl LedgerCheck {
    /// Verifies the whole ledger, unless a verification is already running.
    pub(super) async fn run(&self, port: &Port, kept: &PinnedLedger, count: Option<Contributor>) {
        if self.0.borrow().is_some() {
            return;
        }
        let stop = Stop::default();
        let stopped = stop.stopped();
        self.0.replace(Some(stop));
        let tell = |state| port.post(&FromSubmitter::Whole(Box::new(state)));
        whole::verify(kept, count, stopped, tell).await;
        self.0.replace(None);
    }

    pub(super) fn stop(&self) {
        if let Some(stop) = &*self.0.borrow() {
            stop.set();
        }
    }
}
