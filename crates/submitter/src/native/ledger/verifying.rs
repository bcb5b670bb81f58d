//! Verifies a ledger from block 0, or from where the last verification ended.

use super::history;
use super::known::KnownLedgers;
use super::pinning::{self, parse};
use super::source::LogSource;
use crate::log::LogPaths as _;
use crate::log::error::LedgerError;
use crate::log::growth::check_growth;
use crate::log::head;
use crate::log::reader;
use crate::log::whole::WholeLog;
use futures_util::{StreamExt as _, stream};
use platform::clock::Clock;
use shared::crypto::Strict;
use shared::ids::{ChainId, UnixMs};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::{CertifiedCheckpoint, QuorumPolicy};
use shared::ledger::verify::LedgerVerifier;

/// Entry bundles that are fetched ahead.
const AHEAD: usize = 8;

/// Facts about a verified ledger.
#[derive(Debug)]
pub struct Verified {
    pub origin: String,
    pub chain: ChainId,
    /// The newest checkpoint, and who cosigned it.
    pub certified: CertifiedCheckpoint,
    /// That checkpoint with its signatures.
    pub note: Note,
    /// Height of the newest block.
    pub height: u64,
    /// When the newest block was made.
    pub time_ms: UnixMs,
    /// Version of the policy that is in force.
    pub policy_version: u32,
    /// Entries that were already verified before.
    pub known_size: u64,
    pub jobs: usize,
    /// Decided tasks.
    pub tasks: usize,
    /// How long outputs are kept. `None` if the source does not say, as a folder never does.
    pub outputs: Option<Outputs>,
}

/// How long outputs are kept. They are not on the ledger, but are stored for some days after the
/// end of their job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Outputs {
    pub keep_days: u32,
    /// Number of jobs whose outputs have expired.
    pub expired_jobs: usize,
}

/// Gets the progress of a verification.
pub trait Watcher {
    /// Called before each entry is checked. `size` is the number of entries in the log. An error
    /// ends the verification.
    fn read(&mut self, index: u64, size: u64, entry: &[u8]) -> Result<(), LedgerError>;
    /// Shows a message to the user.
    fn notice(&mut self, words: &str);
}

/// Verifies the ledger from block 0. The `pinned` policy must have been in force at some block.
pub async fn whole(
    source: &LogSource,
    pinned: Option<&QuorumPolicy>,
    watcher: &mut impl Watcher,
) -> Result<Verified, LedgerError> {
    let (found, checkpoint) = reader::newest(source).await?;
    whole_at(source, &found, &checkpoint, pinned, watcher).await
}

/// Like [`whole`], up to a checkpoint.
pub(super) async fn whole_at(
    source: &LogSource,
    found: &Note,
    checkpoint: &Checkpoint,
    pinned: Option<&QuorumPolicy>,
    watcher: &mut impl Watcher,
) -> Result<Verified, LedgerError> {
    let chain = ChainId::of_origin(&checkpoint.origin);
    let verifier = LedgerVerifier::new(chain);
    let mut log = WholeLog::new(source, checkpoint.size, verifier, pinned.cloned());
    verify(source, &mut log, (found, checkpoint), watcher).await
}

/// Verifies what is new since the last verification, and saves the progress. The `pinned` policy,
/// or that of the first visit, must have been in force at some block. For a fork or rollback both
/// checkpoints are saved.
pub async fn since_last_time(
    source: &LogSource,
    known: &KnownLedgers,
    pinned: Option<&QuorumPolicy>,
    watcher: &mut impl Watcher,
) -> Result<Verified, LedgerError> {
    let (mut found, mut checkpoint) = reader::newest(source).await?;
    let (origin, server) = (checkpoint.origin.clone(), source.name());
    let chain = ChainId::of_origin(&origin);
    if let Some(other) = known.other_at(&server, chain)? {
        watcher.notice(&format!(
            "{server} now serves the ledger {origin}; when it was verified last, it was {other}"
        ));
    }
    let before = known.ledger(chain)?;
    let mut verifier = LedgerVerifier::new(chain);
    let (mut first_pinned, mut restored) = (None, None);
    if let Some(before) = &before {
        let (old, first) = parse(before)?;
        let saved = known.state(chain);
        let mut saved = saved.and_then(|state| LedgerVerifier::restore(&state).ok());
        let then_in_force = saved.as_ref().and_then(LedgerVerifier::certifier_text);
        let signs = then_in_force.as_ref().unwrap_or(&first);
        (found, checkpoint) = head::newest(source, Some(before)).await?;
        restored = history::check(source, known, signs, before, &found).await?;
        // Other commands advance the kept checkpoint, so the state is usually older than that.
        let is_prefix = match saved.as_ref().and_then(LedgerVerifier::certificate) {
            Some(reached) => {
                *reached == old || check_growth(source, signs, reached, &found).await.is_ok()
            }
            None => false,
        };
        if restored.is_some() || !is_prefix {
            saved = None;
        }
        // The saved state shows only the newest policy. To find another one, all blocks must be
        // read again.
        let is_in_force = |pinned| then_in_force.as_ref() == Some(pinned);
        if !pinned.is_none_or(is_in_force) {
            saved = None;
        }
        if let Some(saved) = saved {
            verifier = saved;
        } else {
            watcher.notice("The ledger is known, and everything is read again.");
            first_pinned = Some(first);
        }
    }
    let pinned = pinned.cloned().or(first_pinned);
    let mut log = WholeLog::new(source, checkpoint.size, verifier, pinned);
    let outcome = verify(source, &mut log, (&found, &checkpoint), watcher).await?;
    let verifier = log.verifier();
    let text = verifier.certifier().map(|policy| policy.text.clone());
    if let (Some(state), Some(text)) = (verifier.state(), text) {
        let (kept, now) = (restored.or(before), Clock::System.now());
        let ledger = head::keep_verified(source, kept.clone(), text, &found, now).await?;
        if !known.keep(&server, chain, kept.as_ref(), &ledger, Some(&state))? {
            // Another process has kept another head in the meantime. Both must be of one log.
            let pinned = pinning::pinned(source, known, chain).await?;
            if pinned.text == ledger.first_policy() {
                pinned.remember(source, known, &found).await?;
                known.keep_state(chain, &state)?;
            } else {
                pinned.check_log(source, known, &found).await?;
            }
        }
    }
    Ok(outcome)
}

/// Verifies the rest of `log` up to a checkpoint.
async fn verify(
    source: &LogSource,
    log: &mut WholeLog<'_, LogSource>,
    (found, checkpoint): (&Note, &Checkpoint),
    watcher: &mut impl Watcher,
) -> Result<Verified, LedgerError> {
    let known_size = log.verifier().size();
    let mut bundles = std::pin::pin!(stream::iter(log.downloads()).buffered(AHEAD));
    let mut index = known_size;
    while let Some(entries) = bundles.next().await {
        for entry in entries? {
            watcher.read(index, checkpoint.size, &entry)?;
            log.push(entry, &Strict).await?;
            index += 1;
        }
    }
    let certified = log.finish(found)?;
    let verifier = log.verifier();
    let head = verifier.head();
    let kept = source.keeps_outputs().await;
    let outputs = kept.map(|(keep_days, since)| Outputs {
        keep_days,
        expired_jobs: verifier.jobs_ended_before(since),
    });
    Ok(Verified {
        outputs,
        origin: checkpoint.origin.clone(),
        chain: verifier.chain(),
        certified,
        note: found.clone(),
        height: head.map_or(0, |head| head.height),
        time_ms: head.map_or(UnixMs(0), |head| head.time_ms),
        policy_version: verifier.certifier().map_or(0, |policy| policy.version),
        known_size,
        jobs: verifier.jobs(),
        tasks: verifier.tasks(),
    })
}
