//! Pins the policy that this user trusts for a ledger. It is set at the first visit and never
//! changes.

use super::history;
use super::known::KnownLedgers;
use super::source::LogSource;
use crate::job_proof::PinnedLog;
use crate::log::LogPaths as _;
use crate::log::error::{HeadError, LedgerError};
use crate::log::growth::check_same_log;
use crate::log::head;
use platform::clock::Clock;
use shared::ids::ChainId;
use shared::ledger::bundle::MAX_BUNDLE_BYTES;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::pinned::PinnedLedger;
use shared::ledger::log::policy_text::QuorumPolicy;

/// The pinned policy of a ledger.
#[derive(Debug, Clone)]
pub struct Pinned {
    /// Its text, byte for byte.
    pub text: String,
    /// The parsed text.
    pub policy: QuorumPolicy,
    /// The server's newest checkpoint at that time. It belongs to the log that was seen before.
    pub head: Note,
}

/// Returns the pinned policy of the ledger `chain`. At the first visit that is the policy that
/// certifies the newest checkpoint. Later, the newest checkpoint must extend the kept one. If the
/// log was rewritten, both checkpoints are saved.
pub async fn pinned(
    source: &LogSource,
    known: &KnownLedgers,
    chain: ChainId,
) -> Result<Pinned, LedgerError> {
    let kept = loop {
        if let Some(kept) = known.ledger(chain)? {
            break kept;
        }
        let (found, accepted) = head::accept_newest(source, None, Clock::System.now()).await?;
        check_origin(&accepted.certified.checkpoint, chain)?;
        if known.keep(&source.name(), chain, None, &accepted.pinned, None)? {
            return Ok(Pinned {
                text: accepted.pinned.first_policy().to_owned(),
                policy: accepted.policy,
                head: found,
            });
        }
        // Another process has pinned the ledger in the meantime. Its policy counts.
    };
    let (_, policy) = parse(&kept)?;
    let (found, checkpoint) = head::newest(source, Some(&kept)).await?;
    check_origin(&checkpoint, chain)?;
    match history::check(source, known, &policy, &kept, &found).await {
        // The pinned policy is enough here. Callers that need newer entries wait for them.
        Ok(_) | Err(LedgerError::Behind { .. }) => {}
        Err(error) => return Err(error),
    }
    Ok(Pinned {
        text: kept.first_policy().to_owned(),
        policy,
        head: found,
    })
}

impl Pinned {
    /// Checks that a checkpoint belongs to the log whose head was compared with the kept one. If it
    /// does not, both are saved.
    pub(super) async fn check_log(
        &self,
        source: &LogSource,
        known: &KnownLedgers,
        found: &Note,
    ) -> Result<(), LedgerError> {
        match check_same_log(source, &self.policy, &self.head, found).await {
            Err(HeadError::Contradiction(contradiction)) => {
                let chain = ChainId::of_origin(self.policy.origin());
                let evidence = known.keep_evidence(chain, &contradiction)?;
                Err(LedgerError::Contradiction {
                    contradiction,
                    evidence,
                })
            }
            checked => Ok(checked?),
        }
    }
}

fn check_origin(checkpoint: &Checkpoint, chain: ChainId) -> Result<(), LedgerError> {
    if ChainId::of_origin(&checkpoint.origin) == chain {
        return Ok(());
    }
    let words = format!("the checkpoint is that of {}", checkpoint.origin);
    Err(LedgerError::broken("origin", words))
}

/// The kept checkpoint and the pinned policy. A damaged one is an error: without it, another ledger
/// would pass for this one.
pub(super) fn parse(kept: &PinnedLedger) -> Result<(Note, QuorumPolicy), LedgerError> {
    let damaged = |error: &dyn std::fmt::Display| {
        let words = format!("the kept certificate is damaged ({error}); remove known_ledgers.json");
        LedgerError::broken("kept", words)
    };
    let note = Note::parse(kept.certificate.as_bytes()).map_err(|error| damaged(&error))?;
    let checkpoint = note.text().parse::<Checkpoint>();
    checkpoint.map_err(|error| damaged(&error))?;
    let policy = QuorumPolicy::parse(kept.first_policy()).map_err(|error| damaged(&error))?;
    Ok((note, policy))
}

/// A ledger and its pinned policy.
#[derive(Debug, Clone, Copy)]
pub struct PinnedSource<'a> {
    pub source: &'a LogSource,
    /// The policy that says whose signatures count.
    pub pinned: &'a Pinned,
    /// Where evidence is saved.
    pub known: &'a KnownLedgers,
}

impl PinnedLog for PinnedSource<'_> {
    type Paths = LogSource;

    /// The proof of a task takes some 8 KiB of memory.
    const PAGE: u32 = 16_384;
    const MAX_BYTES: u64 = MAX_BUNDLE_BYTES as u64;

    fn paths(&self) -> &LogSource {
        self.source
    }

    fn policy(&self) -> (&QuorumPolicy, &str) {
        (&self.pinned.policy, &self.pinned.text)
    }

    async fn check_head(&self, head: &Note) -> Result<(), LedgerError> {
        self.pinned.check_log(self.source, self.known, head).await
    }

    async fn run<R: Send + 'static>(work: impl FnOnce() -> R + Send + 'static) -> R {
        let working = tokio::task::spawn_blocking(work);
        working.await.expect("verifying a bundle does not panic")
    }
}
