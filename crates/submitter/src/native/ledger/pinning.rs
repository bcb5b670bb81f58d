//! Pins a ledger for this user. The trusted policy is set at the first visit and never changes. The
//! kept checkpoint advances whenever a command has verified something against a newer one.

use super::history;
use super::known::KnownLedgers;
use super::source::LogSource;
use crate::error::ClientError;
use crate::log::LogPaths as _;
use crate::log::error::{HeadError, LedgerError};
use crate::log::growth::size_of;
use crate::log::{head, restored};
use platform::clock::Clock;
use shared::ids::ChainId;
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
    /// The text of a kept checkpoint that `head` is proved to extend.
    pub extends: Option<String>,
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
                extends: Some(found.to_string()),
                head: found,
            });
        }
        // Another process has pinned the ledger in the meantime. Its policy counts.
    };
    let (_, policy) = parse(&kept)?;
    let (found, checkpoint) = head::newest(source, Some(&kept)).await?;
    check_origin(&checkpoint, chain)?;
    let extends = match history::check(source, known, &policy, &kept, &found).await {
        Ok(None) => Some(kept.certificate.clone()),
        // The pinned policy is enough here. Callers that need newer entries wait for them.
        Err(error) if !error.is_behind() => return Err(error),
        Ok(Some(_)) | Err(_) => None,
    };
    Ok(Pinned {
        text: kept.first_policy().to_owned(),
        policy,
        head: found,
        extends,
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
        match known
            .tiles
            .check_same_log(source, &self.policy, &self.head, found)
            .await
        {
            Err(HeadError::Contradiction(found)) => {
                Err(history::refusal(known, self.chain(), found))
            }
            checked => Ok(checked?),
        }
    }

    /// Compares a checkpoint with the kept one, and keeps the newer of the two. The caller has
    /// checked that the pinned policy or one of its successors certifies it.
    pub async fn remember(
        &self,
        source: &LogSource,
        known: &KnownLedgers,
        found: &Note,
    ) -> Result<(), LedgerError> {
        self.check_log(source, known, found).await?;
        // Another process may store a checkpoint at any time. The comparison is then repeated.
        while let Some(kept) = known.ledger(self.chain())? {
            let (old, _) = parse(&kept)?;
            if size_of(found)? <= size_of(&old)? {
                return self.check_older(source, known, &kept, found).await;
            }
            // `found` and the head are of one log, so what the head extends needs no second proof.
            let is_proved = self.extends.as_ref() == Some(&kept.certificate)
                && size_of(&self.head)? <= size_of(found)?;
            if !is_proved {
                let restored = history::check(source, known, &self.policy, &kept, found).await?;
                if restored.is_some() {
                    break;
                }
            }
            let (text, now) = (self.text.clone(), Clock::System.now());
            let newer = head::keep_verified(source, Some(kept.clone()), text, found, now).await?;
            match known.keep(&source.name(), self.chain(), Some(&kept), &newer, None) {
                Ok(true) => break,
                Ok(false) => {}
                // A data directory that is read-only or full must not cost a verified result.
                Err(error) => {
                    source.say(&format!(
                        "Warning: cannot save the ledger's checkpoint ({error}). If the ledger loses its newest entries, later commands will not notice."
                    ));
                    break;
                }
            }
        }
        Ok(())
    }

    /// Epoch of the operator's newest notice that the ledger was restored, or 0.
    pub async fn newest_restore(&self, source: &LogSource) -> Result<u64, LedgerError> {
        restored::newest_epoch(source, self.policy.log()).await
    }

    /// Checks that the kept checkpoint extends `found`.
    async fn check_older(
        &self,
        source: &LogSource,
        known: &KnownLedgers,
        kept: &PinnedLedger,
        found: &Note,
    ) -> Result<(), LedgerError> {
        let (newer, _) = parse(kept)?;
        match known
            .tiles
            .check_same_log(source, &self.policy, &newer, found)
            .await
        {
            Ok(()) => Ok(()),
            Err(HeadError::Ledger(LedgerError::Client(error)))
                if !matches!(error, ClientError::Missing(_)) =>
            {
                Err(error.into())
            }
            // Its own checkpoint has these entries, so the server only cannot show them now.
            Err(HeadError::Ledger(error)) if size_of(&self.head)? >= size_of(&newer)? => Err(error),
            // A server that lags has no tiles for the kept checkpoint, so others are asked.
            Err(_) => match history::check(source, known, &self.policy, kept, found).await {
                Err(error) if !error.is_behind() => Err(error),
                Ok(_) | Err(_) => Ok(()),
            },
        }
    }

    fn chain(&self) -> ChainId {
        ChainId::of_origin(self.policy.origin())
    }
}

/// For commands that read a ledger without pinning it. If the user knows the ledger, `found` must
/// belong to the same log. It is remembered if the pinned policy or a successor certifies it.
pub async fn compare_if_known(
    source: &LogSource,
    known: &KnownLedgers,
    found: &Note,
) -> Result<(), LedgerError> {
    let checkpoint: Checkpoint = found.text().parse()?;
    let chain = ChainId::of_origin(&checkpoint.origin);
    let Some(kept) = known.ledger(chain)? else {
        return Ok(());
    };
    let pinned = pinned(source, known, chain).await?;
    let now = Clock::System.now();
    if pinned.policy.certify(found).is_ok()
        || head::certify(source, Some(kept), found, now).await.is_ok()
    {
        pinned.remember(source, known, found).await
    } else {
        pinned.check_log(source, known, found).await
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
