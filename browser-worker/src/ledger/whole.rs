//! Verifies the whole ledger from block 0. Signatures take nearly all of the time, so one verifier
//! worker per core verifies them ahead. All other rules are checked here.
//!
//! The loop checks one bundle of entries after another, and saves its progress in the browser every
//! 20 seconds. It also saves when it is stopped or a download fails, so the next verification
//! continues there. A broken rule ends it without saving, and the progress that was saved earlier
//! stays.

use super::fetch::Routes;
use super::{check_error, verified};
use crate::clock;
use crate::verifier_worker::{Verifiers, VerifiersError};
use futures_util::future::{Either, select};
use futures_util::{StreamExt as _, stream};
use page_protocol::ledger::{
    CheckError, ContributionCounter, Contributor, Coverage, NotFetched, PinnedLedger,
    VerificationProgress, VerificationState,
};
use page_protocol::submit::Fault;
use shared::crypto::{Signatures, Strict, signature_name};
use shared::ids::{ChainId, Digest, Signature, UnixMs};
use shared::ledger::entry::statement::Statement;
use shared::ledger::entry::votes::votes_in;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::verify::{LedgerFault, LedgerVerifier};
use std::cell::RefCell;
use std::collections::HashSet;
use submitter::log::error::LedgerError;
use submitter::log::reader::LogReader;
use submitter::log::whole::{WholeError, WholeLog};

/// Time between progress messages, ms.
const TELL_EVERY_MS: u64 = 250;
/// Time between saves of the progress, ms. A page that is closed loses at most this much work.
const KEEP_EVERY_MS: u64 = 20_000;

/// Verifies up to the stored head, starting where the last verification ended. Ends early when
/// `stopped` resolves. With `count` it starts at block 0, and counts the votes of that volunteer.
pub async fn verify(
    kept: &PinnedLedger,
    count: Option<Contributor>,
    stopped: impl Future + Unpin,
    tell: impl Fn(VerificationProgress),
) {
    let nothing = |state| VerificationProgress {
        verified: None,
        size: 0,
        state,
        contribution: None,
    };
    let Some((note, checkpoint)) = kept.checkpoint() else {
        let fault = Fault::new("checkpoint", "the checkpoint in this browser is damaged");
        return tell(nothing(VerificationState::Failed(fault.into())));
    };
    let verifiers = Verifiers::start().await.map_err(|error| match error {
        VerifiersError::Fetch(_) => CheckError::NotFetched(NotFetched::Unreachable),
        VerifiersError::Browser => Fault::new("", error).into(),
    });
    let began = match verifiers {
        Ok(verifiers) => Run::begin(kept, count, note, checkpoint, &tell)
            .await
            .map(|run| (run, verifiers)),
        Err(error) => Err(error),
    };
    let (mut run, verifiers) = match began {
        Ok(began) => began,
        Err(error) => return tell(nothing(VerificationState::Failed(error))),
    };
    let state = match run.go(&verifiers, stopped).await {
        Ok(()) => VerificationState::Ended,
        // A verifier cannot continue after a broken rule. The progress that was saved before stays.
        Err(Halt::Broken { index, fault }) => {
            return run.tell(VerificationState::Broken { index, fault });
        }
        Err(Halt::Check(error)) => VerificationState::Failed(error),
    };
    run.keep().await;
    run.tell(state);
}

/// Why a verification ended early.
enum Halt {
    Broken { index: u64, fault: Fault },
    Check(CheckError),
}

impl From<WholeError> for Halt {
    fn from(error: WholeError) -> Self {
        let (index, fault) = match error {
            WholeError::Entry(LedgerFault { index, rule }) => (index, rule.into()),
            WholeError::Log { index, error } => (index, Fault::read(&error.to_string())),
            WholeError::Read(error) => return error.into(),
        };
        Self::Broken { index, fault }
    }
}

impl From<LedgerError> for Halt {
    fn from(error: LedgerError) -> Self {
        Self::Check(check_error(error))
    }
}

/// Names of signatures that the workers found good. Each name is used once. Signatures that are not
/// listed are verified on demand.
#[derive(Debug, Default)]
struct Good(RefCell<HashSet<Digest>>);

impl Signatures for Good {
    fn verify(&self, key: &[u8; 32], message: &[u8], signature: &Signature) -> bool {
        let name = signature_name(key, message, signature);
        self.0.borrow_mut().remove(&name) || Strict.verify(key, message, signature)
    }
}

struct Run<'a, T> {
    log: WholeLog<'static, Routes>,
    good: Good,
    counter: Option<ContributionCounter>,
    note: Note,
    checkpoint: Checkpoint,
    /// The text of the pinned policy.
    pinned: &'a str,
    tell: &'a T,
    told_ms: UnixMs,
    kept_ms: UnixMs,
}

impl<'a, T: Fn(VerificationProgress)> Run<'a, T> {
    async fn begin(
        kept: &'a PinnedLedger,
        count: Option<Contributor>,
        note: Note,
        checkpoint: Checkpoint,
        tell: &'a T,
    ) -> Result<Self, CheckError> {
        let pinned = kept.policies.first();
        let pinned = pinned.map_or("", |policy| policy.text.as_str());
        let policy = QuorumPolicy::parse(pinned);
        let policy = policy.map_err(|error| Fault::new("policy_text", error))?;
        let mut reader = LogReader::new(&Routes, checkpoint.size);
        let new = LedgerVerifier::new(ChainId::of_origin(&checkpoint.origin));
        let (verifier, met) = match count {
            Some(_) => (new, None),
            None => verified::restore(&mut reader, checkpoint.root, new).await?,
        };
        let sought = (met.as_deref() != Some(pinned)).then_some(policy);
        Ok(Self {
            log: WholeLog::new(&Routes, checkpoint.size, verifier, sought),
            good: Good::default(),
            counter: count.map(ContributionCounter::new),
            note,
            checkpoint,
            pinned,
            tell,
            told_ms: UnixMs(0),
            kept_ms: clock::now(),
        })
    }

    async fn go(
        &mut self,
        verifiers: &Verifiers,
        mut stopped: impl Future + Unpin,
    ) -> Result<(), Halt> {
        let chain = self.log.verifier().chain();
        // Fetch bundles ahead, and let the workers verify the signatures in them.
        let ahead = stream::iter(self.log.downloads())
            .map(async |download| {
                let entries = download.await?;
                let votes = entries.iter().flat_map(|entry| votes_in(entry, chain));
                let good = verifiers.good_names(&votes.collect::<Vec<_>>()).await;
                Ok::<_, LedgerError>((entries, good))
            })
            .buffered(verifiers.window());
        let mut ahead = std::pin::pin!(ahead);
        loop {
            let next = match select(&mut stopped, ahead.next()).await {
                Either::Left(_) => return self.check_beginning().await,
                Either::Right((next, _)) => next,
            };
            let Some(next) = next else {
                break;
            };
            let (entries, good) = next?;
            self.good.0.borrow_mut().extend(good);
            for entry in entries {
                if let Some(counter) = &mut self.counter {
                    let index = self.log.verifier().next_index();
                    counter.push(index, Statement::read(chain, &entry).as_ref());
                }
                self.log.push(entry, &self.good).await?;
            }
            self.report_and_save().await;
        }
        self.log.finish(&self.note)?;
        Ok(())
    }

    /// Checks that the entries verified so far are the beginning of the log under the head.
    async fn check_beginning(&self) -> Result<(), Halt> {
        let verifier = self.log.verifier();
        let so_far = (verifier.size(), verifier.root());
        let mut reader = LogReader::new(&Routes, self.checkpoint.size);
        if reader.begins_with(so_far, self.checkpoint.root).await? {
            return Ok(());
        }
        let words = "the log under the head does not begin with these entries";
        Err(Halt::Broken {
            index: so_far.0.saturating_sub(1),
            fault: Fault::new("checkpoint_root", words),
        })
    }

    async fn report_and_save(&mut self) {
        let now = clock::now();
        if now.0.saturating_sub(self.told_ms.0) >= TELL_EVERY_MS {
            self.told_ms = now;
            self.tell(VerificationState::Running);
        }
        if now.0.saturating_sub(self.kept_ms.0) >= KEEP_EVERY_MS {
            self.keep().await;
            self.kept_ms = clock::now();
        }
    }

    fn tell(&self, state: VerificationState) {
        let is_whole =
            state == VerificationState::Ended && self.log.verifier().size() == self.checkpoint.size;
        (self.tell)(VerificationProgress {
            contribution: self
                .counter
                .as_ref()
                .filter(|_| is_whole)
                .map(|counter| counter.contribution(self.checkpoint.size, Coverage::WholeLedger)),
            verified: verified::extent_of(self.log.verifier()),
            size: self.checkpoint.size,
            state,
        });
    }

    /// Saves the progress. If that fails, the next verification begins at block 0.
    async fn keep(&self) {
        if self.counter.is_some() {
            return; // an earlier verification may have come further
        }
        let pinned = self.log.has_met_pinned().then(|| self.pinned.to_owned());
        let _ = verified::keep(self.log.verifier(), pinned).await;
    }
}
