//! Verification of the whole ledger, as a page sees it. The submitter worker goes on with it while
//! other pages are shown.

use super::ask::read_verified_range;
use super::pinned;
use crate::polling::spawn_effect;
use crate::submitter::use_submitter;
use futures_util::StreamExt as _;
use page_protocol::ledger::{
    Contribution, Contributor, Coverage, Head, VerificationProgress, VerificationState,
    VerifiedRange,
};
use page_protocol::requests::ledger::{StopVerifying, VerifyLedger, WatchVerification};
use yew::prelude::*;

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct LedgerVerification {
    /// How much of the ledger this browser has verified.
    pub(crate) verified: Option<VerifiedRange>,
    /// `None` if it was not started since the page was opened.
    pub(crate) state: Option<VerificationState>,
    /// The votes that were to be counted, once the count is complete.
    pub(crate) contribution: Option<Contribution>,
    /// Starts, or goes on. With a volunteer it counts their votes.
    pub(crate) begin: Callback<Option<(Contributor, Coverage)>>,
    pub(crate) stop: Callback<()>,
}

#[hook]
pub(crate) fn use_ledger_verification(head: &Head) -> LedgerVerification {
    let submitter = use_submitter();
    let progress = use_state(|| None::<VerificationProgress>);
    let range = use_state(|| None::<VerifiedRange>);
    {
        let (submitter, progress, range) = (submitter.clone(), progress.setter(), range.setter());
        let head = head.clone();
        use_effect_with(head.origin.clone(), move |_| {
            let mut reports = submitter.call(&WatchVerification);
            spawn_effect(Box::pin(async move {
                // Without an answer, nothing counts as verified.
                range.set(read_verified_range(&submitter, &head).await.ok().flatten());
                while let Some(latest) = reports.next().await {
                    progress.set(Some(latest));
                }
            }))
        });
    }
    let begin = {
        let (submitter, progress, verified) = (submitter.clone(), progress.setter(), *range);
        Callback::from(move |count: Option<(Contributor, Coverage)>| {
            let Some(kept) = pinned::load() else {
                return; // a head is pinned before it is shown
            };
            progress.set(Some(VerificationProgress {
                verified: verified.filter(|_| count.is_none()),
                contribution: None,
                size: 0,
                state: VerificationState::Running,
            }));
            submitter.send(&VerifyLedger { kept, count });
        })
    };
    let stop = Callback::from(move |()| submitter.send(&StopVerifying));
    let verified = progress.as_ref().and_then(|latest| latest.verified);
    LedgerVerification {
        verified: verified.or(*range),
        contribution: progress
            .as_ref()
            .and_then(|latest| latest.contribution.clone()),
        state: progress.as_ref().map(|latest| latest.state.clone()),
        begin,
        stop,
    }
}
