//! The ledger of a client's server, for all jobs of a process. It is compared with the kept one when
//! the client connects, and afterwards only as far as proofs have newer checkpoints.

use super::known::KnownLedgers;
use super::pinning::{Pinned, pinned};
use super::source::LogSource;
use crate::connection::ApiClient;
use crate::following::KnownLog;
use crate::job_proof::PinnedLog;
use crate::log::error::LedgerError;
use crate::log::growth::size_of;
use crate::reader::Ledger;
use shared::api::feed::LedgerPart;
use shared::ids::Digest;
use shared::ledger::bundle::MAX_BUNDLE_BYTES;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The pinned policy and the newest head that this process has accepted. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct SessionPin(Arc<Mutex<Option<Pinned>>>);

/// A client's server as the source of its ledger.
#[derive(Debug, Clone, Copy)]
pub struct SessionLedger<'a> {
    pub client: &'a ApiClient,
    /// Where checkpoints and evidence are saved.
    pub known: &'a KnownLedgers,
    pub pin: &'a SessionPin,
}

/// That ledger with its pinned policy.
#[derive(Debug)]
struct OpenLedger<'a> {
    ledger: SessionLedger<'a>,
    source: LogSource,
    pinned: Pinned,
}

impl SessionPin {
    fn lock(&self) -> MutexGuard<'_, Option<Pinned>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps the newer head. Several readers may accept one at the same time.
    fn advance(&self, pinned: Pinned) {
        let size = |pinned: &Pinned| size_of(&pinned.head).ok();
        let mut kept = self.lock();
        if kept.as_ref().is_none_or(|kept| size(kept) <= size(&pinned)) {
            *kept = Some(pinned);
        }
    }
}

impl SessionLedger<'_> {
    /// Fails if the user knows this ledger, and the server has lost or changed entries of it.
    /// Commands call this before they send or ask for anything.
    ///
    /// A ledger that cannot be read now is no error. The command may not need it, and results are
    /// compared with the ledger in any case. `newest` is the server's checkpoint, if the caller has
    /// just read it.
    pub async fn check_history(&self, newest: Option<Note>) -> Result<(), LedgerError> {
        let Some(kept) = self.known.ledger(self.client.chain())? else {
            return Ok(());
        };

        // Another process may have kept a newer one since, which does not mean that the server lags.
        let kept_size = kept.checkpoint().map(|(_, checkpoint)| checkpoint.size);
        let newest = newest.filter(|newest| size_of(newest).ok() >= kept_size);
        let newest = newest.map(|newest| LedgerPart {
            path: "checkpoint".to_owned(),
            bytes: newest.to_string().into_bytes(),
        });

        let source = LogSource::of_client_briefly(self.client);
        match self
            .pin_anew(&source.with_parts(Vec::from_iter(newest)))
            .await
        {
            Ok(_) | Err(LedgerError::Client(_) | LedgerError::NoLedger { .. }) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// `None` until the ledger is pinned.
    pub fn known_log(&self) -> Option<KnownLog> {
        let pin = self.pin.lock();
        let pinned = pin.as_ref()?;
        Some(KnownLog {
            policy: Digest::of(pinned.text.as_bytes()),
            size: size_of(&pinned.head).ok(),
        })
    }

    async fn pin_anew(&self, source: &LogSource) -> Result<Pinned, LedgerError> {
        *self.pin.lock() = None;
        let pinned = Box::pin(pinned(source, self.known, self.client.chain())).await?;
        self.pin.advance(pinned.clone());
        Ok(pinned)
    }
}

impl Ledger for SessionLedger<'_> {
    async fn open(&self) -> Result<impl PinnedLog, LedgerError> {
        let source = LogSource::of_client(self.client);
        let kept = self.pin.lock().clone();
        let pinned = match kept {
            Some(pinned) => pinned,
            None => self.pin_anew(&source).await?,
        };
        Ok(OpenLedger {
            ledger: *self,
            source,
            pinned,
        })
    }
}

impl OpenLedger<'_> {
    /// Compares a checkpoint with the head of `pinned` and with the kept one, and remembers it.
    async fn accept(
        &self,
        pinned: &Pinned,
        source: &LogSource,
        head: &Note,
    ) -> Result<(), LedgerError> {
        Box::pin(pinned.remember(source, self.ledger.known, head)).await?;
        self.ledger.pin.advance(Pinned {
            head: head.clone(),
            extends: Some(head.to_string()),
            ..pinned.clone()
        });
        Ok(())
    }
}

impl PinnedLog for OpenLedger<'_> {
    type Paths = LogSource;

    /// The proof of a task takes some 8 KiB of memory.
    const PAGE: u32 = 16_384;
    const MAX_BYTES: u64 = MAX_BUNDLE_BYTES as u64;

    fn paths(&self) -> &LogSource {
        &self.source
    }

    fn policy(&self) -> (&QuorumPolicy, &str) {
        (&self.pinned.policy, &self.pinned.text)
    }

    async fn check_head(&self, head: &Note, parts: Vec<LedgerPart>) -> Result<(), LedgerError> {
        let with_parts = LogSource::of_client(self.ledger.client).with_parts(parts);
        let Err(error) = self.accept(&self.pinned, &with_parts, head).await else {
            return Ok(());
        };

        // The session's head may be hours old. The server's newest one shows whether the server is
        // only behind, or its operator has restored the ledger.
        let is_behind = error.missing_evidence().is_some();
        if matches!(error, LedgerError::Client(_)) && !is_behind {
            return Err(error);
        }

        match self.ledger.pin_anew(&self.source).await {
            Ok(newest) if is_behind => self.accept(&newest, &self.source, head).await,
            // A contradiction stands even if the server no longer answers.
            Ok(_) | Err(LedgerError::Client(_)) if !is_behind => Err(error),
            pinned => pinned.map(drop),
        }
    }

    async fn run<R: Send + 'static>(work: impl FnOnce() -> R + Send + 'static) -> R {
        let working = tokio::task::spawn_blocking(work);
        working.await.expect("verifying a bundle does not panic")
    }
}
