//! Verifies all entries of a log in order. Fetches the earlier entries and the certificates that
//! the rules ask for.

use super::LogPaths;
use super::error::LedgerError;
use super::reader::{self, LogReader};
use shared::crypto::Signatures;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::{CertifiedCheckpoint, QuorumPolicy};
use shared::ledger::log::tiles::FULL_WIDTH;
use shared::ledger::verify::{LedgerFault, LedgerVerifier, Step};

/// Why a verification cannot go on.
#[derive(Debug, thiserror::Error)]
pub enum WholeError {
    /// An entry breaks a rule.
    #[error(transparent)]
    Entry(#[from] LedgerFault),
    /// The entries up to `index` keep the rules, but their certificate or their policy is wrong.
    #[error("{error}")]
    Log { index: u64, error: LedgerError },
    /// The log could not be read. What was verified so far still holds.
    #[error(transparent)]
    Read(#[from] LedgerError),
}

impl From<WholeError> for LedgerError {
    fn from(error: WholeError) -> Self {
        match error {
            WholeError::Entry(fault) => fault.into(),
            WholeError::Log { error, .. } | WholeError::Read(error) => error,
        }
    }
}

/// A verification of a log up to a checkpoint.
#[derive(Debug)]
pub struct WholeLog<'a, S> {
    source: &'a S,
    size: u64,
    reader: LogReader<'a, S>,
    verifier: LedgerVerifier,
    /// The pinned policy, until it is found in force at some block.
    sought: Option<QuorumPolicy>,
}

impl<'a, S: LogPaths> WholeLog<'a, S> {
    /// Goes on after the entries that `verifier` has seen, up to `size`. The `pinned` policy must
    /// be in force at its newest block or at a later one.
    pub fn new(
        source: &'a S,
        size: u64,
        verifier: LedgerVerifier,
        pinned: Option<QuorumPolicy>,
    ) -> Self {
        let mut whole = Self {
            source,
            size,
            reader: LogReader::new(source, size),
            verifier,
            sought: pinned,
        };
        whole.look_for_pinned();
        whole
    }

    pub const fn verifier(&self) -> &LedgerVerifier {
        &self.verifier
    }

    /// Whether the pinned policy was in force at some verified block.
    pub const fn has_met_pinned(&self) -> bool {
        self.sought.is_none()
    }

    /// Downloads of the entries that are not verified yet, one for each bundle, in order. Run
    /// several at once, and [`push`](Self::push) their entries.
    pub fn downloads(
        &self,
    ) -> impl Iterator<Item = impl Future<Output = Result<Vec<Vec<u8>>, LedgerError>> + use<'a, S>>
    + use<'a, S> {
        let (source, size, known) = (self.source, self.size, self.verifier.size());
        let width = u64::from(FULL_WIDTH);
        (known / width..size.div_ceil(width)).map(move |n| async move {
            let bundle = LogReader::new(source, size).bundle(n).await?;
            let new = (n * width..).zip(bundle).filter(|(at, _)| *at >= known);
            Ok(new.map(|(_, entry)| entry).collect())
        })
    }

    /// Verifies the next entry.
    pub async fn push(
        &mut self,
        entry: Vec<u8>,
        signatures: &impl Signatures,
    ) -> Result<(), WholeError> {
        let mut step = self.verifier.push(entry, signatures)?;
        if let Step::Earlier(indexes) = step {
            for index in indexes {
                let record = self.reader.record(index, self.verifier.size()).await?;
                self.verifier.earlier(record)?;
            }
            step = self.verifier.resume(signatures)?;
        }
        if !matches!(step, Step::Block(_)) {
            return Ok(());
        }
        self.look_for_pinned();
        // The checkpoint itself certifies the newest block.
        let is_newest = self.verifier.size() == self.size;
        if let Some(head) = self.verifier.awaits_certificate().filter(|_| !is_newest) {
            let certificate = match reader::certificate(self.source, head.height).await {
                Err(error @ LedgerError::Broken { .. }) => return Err(self.at_last_entry(error)),
                read => read?,
            };
            self.verifier.certify(&certificate)?;
        }
        Ok(())
    }

    /// Checks that the checkpoint covers exactly the verified entries, and that one of their blocks
    /// was made under the pinned policy.
    pub fn finish(&mut self, checkpoint: &Note) -> Result<CertifiedCheckpoint, WholeError> {
        let certified = self.verifier.certify(checkpoint)?;
        if self.has_met_pinned() {
            return Ok(certified);
        }
        let words = "no block of this ledger was made under the pinned policy";
        Err(self.at_last_entry(LedgerError::broken("policy_pinned", words)))
    }

    fn look_for_pinned(&mut self) {
        let verifier = &self.verifier;
        self.sought
            .take_if(|pinned| verifier.certifier_text().as_ref() == Some(pinned));
    }

    fn at_last_entry(&self, error: LedgerError) -> WholeError {
        let index = self.verifier.size().saturating_sub(1);
        WholeError::Log { index, error }
    }
}
