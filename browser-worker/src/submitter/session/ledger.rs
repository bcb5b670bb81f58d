//! Requests about the ledger. `crate::ledger` does the reading and checking.

use crate::ledger::{self, listed, whole};
use crate::submitter::calls::{Answer, Call, Router, Watchers};
use crate::submitter::pinned::Pinned;
use crate::submitter::proof::check_files;
use crate::submitter::stop::Stop;
use futures_util::future::{Either, select};
use page_protocol::call::Attachment;
use page_protocol::ledger::{Coverage, VerificationProgress, VerificationState};
use page_protocol::requests::ledger::{
    CheckBundle, StopVerifying, VerifyLedger, WatchVerification,
};
use std::cell::RefCell;
use std::rc::Rc;

pub(super) fn add_handlers(router: &mut Router, pinned: &Rc<Pinned>) {
    router.on_stateless(ledger::read_head);
    router.on_stateless(ledger::compare_head);
    router.on_stateless(ledger::check_entry);
    router.on_stateless(ledger::explain_loss);
    router.on_stateless(ledger::accept_loss);
    router.on_stateless(ledger::read_blocks);
    router.on_stateless(ledger::read_block);
    router.on_stateless(ledger::get_verified_range);
    router.on_stateless(check_bundle);

    router.on_call(pinned, Pinned::watch);
    router.on(pinned, Pinned::take_report);

    let verification = &Rc::new(Verification::default());
    router.on(verification, Verification::run);
    router.on_call(verification, Verification::watch);
    router.on(verification, Verification::stop);
}

async fn check_bundle(CheckBundle { files, policies }: CheckBundle) -> Answer<CheckBundle> {
    Ok(check_files(&Attachment::blobs(files), &policies).await)
}

/// The verification of the whole ledger.
#[derive(Debug, Default)]
struct Verification {
    /// Its stop flag. `None` while it does not run.
    running: RefCell<Option<Stop>>,
    watchers: Watchers<WatchVerification>,
}

impl Verification {
    /// Verifies the ledger or counts votes, unless a verification is already running.
    async fn run(&self, VerifyLedger { kept, count }: VerifyLedger) -> Answer<VerifyLedger> {
        if self.running.borrow().is_some() {
            return Ok(());
        }
        let stop = Stop::default();
        let mut stopped = stop.stopped();
        self.running.replace(Some(stop));
        let tell = |progress| self.watchers.report(&progress);
        let mut last = None;
        if let Some((of, Coverage::Listed)) = count {
            let counting = std::pin::pin!(listed::count(&kept, of, &tell));
            last = match select(&mut stopped, counting).await {
                Either::Left(_) => Some(VerificationProgress {
                    verified: None,
                    size: 0,
                    state: VerificationState::Ended,
                    contribution: None,
                }),
                Either::Right((last, _)) => last,
            };
        }
        match last {
            Some(last) => tell(last),
            None => whole::verify(&kept, count.map(|(of, _)| of), stopped, tell).await,
        }
        self.running.replace(None);
        Ok(())
    }

    async fn watch(
        &self,
        _: WatchVerification,
        call: Call<WatchVerification>,
    ) -> Answer<WatchVerification> {
        self.watchers.watch(call).await
    }

    async fn stop(&self, _: StopVerifying) -> Answer<StopVerifying> {
        if let Some(stop) = &*self.running.borrow() {
            stop.set();
        }
        Ok(())
    }
}
