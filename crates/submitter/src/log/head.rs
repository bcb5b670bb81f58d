//! The ledger's newest certified checkpoint (its head): whether to accept it, and what to keep of
//! it. It must be certified under the pinned policy or its successors, and must extend the kept
//! head.
//!
//! Callers load and store a [`PinnedLedger`], and decide what a contradiction means to the user.

use super::LogPaths;
use super::blocks;
use super::error::{HeadError, LedgerError};
use super::growth::check_growth;
use super::policies::{certifier, follow};
use super::reader;
use super::restored::newest_epoch;
use shared::ids::{Digest, UnixMs};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::pinned::{PinnedLedger, PinnedPolicy};
use shared::ledger::log::policy_text::{CertifiedCheckpoint, QuorumPolicy};

/// Blocks among which that of a checkpoint is looked for. A checkpoint comes about a second after
/// its block.
const RECENT_BLOCKS: u32 = 16;
/// How often policy and checkpoint are read if they do not fit together.
const POLICY_TRIES: u32 = 3;

/// A head that was accepted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AcceptedHead {
    pub certified: CertifiedCheckpoint,
    /// The policy that certifies it.
    pub policy: QuorumPolicy,
    /// What to keep from now on.
    pub pinned: PinnedLedger,
}

/// Reads the newest checkpoint. If it is older than the kept one, the source gets time to catch up:
/// a storage node that was away may have answered. Nothing else of the checkpoint is checked.
pub async fn newest<S: LogPaths>(
    source: &S,
    kept: Option<&PinnedLedger>,
) -> Result<(Note, Checkpoint), LedgerError> {
    let kept = kept.and_then(PinnedLedger::checkpoint);
    let catch_up = source.catch_up();
    let mut pauses = catch_up.pauses;
    loop {
        let (found, checkpoint) = reader::newest(source).await?;
        let is_behind = kept.as_ref().is_some_and(|(_, kept)| {
            checkpoint.origin == kept.origin && checkpoint.size < kept.size
        });
        if !is_behind || pauses == 0 {
            return Ok((found, checkpoint));
        }
        pauses -= 1;
        source.wait(catch_up.pause).await;
    }
}

/// Reads the newest checkpoint and checks it against what was kept, which is `None` at the first
/// visit. `now` is kept as the time of the check.
pub async fn accept_newest<S: LogPaths>(
    source: &S,
    kept: Option<PinnedLedger>,
    now: UnixMs,
) -> Result<(Note, AcceptedHead), HeadError> {
    if kept.is_none() {
        // The storage nodes may change after the checkpoint was read. Then the policy that is in
        // force does not certify it.
        for _ in 1..POLICY_TRIES {
            let (found, _) = newest(source, None).await?;
            let accepted = accept(source, None, &found, now).await;
            if !matches!(accepted, Err(HeadError::Uncertified(_))) {
                return accepted.map(|accepted| (found, accepted));
            }
        }
    }
    let (found, _) = newest(source, kept.as_ref()).await?;
    let accepted = accept(source, kept, &found, now).await?;
    Ok((found, accepted))
}

/// Checks a signed checkpoint against what was kept, which is `None` at the first visit. `now` is
/// kept as the time of the check.
pub async fn accept<S: LogPaths>(
    source: &S,
    kept: Option<PinnedLedger>,
    found: &Note,
    now: UnixMs,
) -> Result<AcceptedHead, HeadError> {
    let checkpoint = parse(found)?;
    let before = kept.as_ref().and_then(PinnedLedger::checkpoint);
    if let Some((_, old)) = &before
        && old.origin != checkpoint.origin
    {
        return Err(HeadError::OtherLedger {
            kept: old.origin.clone(),
            found: checkpoint.origin,
        });
    }
    let (served, _) = reader::policy_text(source).await?;
    let pinned = match kept {
        None => first_visit(served),
        Some(mut kept) => {
            let in_force = kept.policies.last();
            if in_force.is_none_or(|policy| policy.text != served) {
                follow(source, &mut kept, checkpoint.size).await?;
            } else if kept.newest.is_none() {
                kept.newest = block_of(source, &checkpoint).await?;
            }
            kept
        }
    };
    let policy = certifier(&pinned, checkpoint.size)?;
    if let Some((old, _)) = &before {
        check_growth(source, &policy, old, found).await?;
    }
    let certified = match policy.certify(found) {
        Ok(certified) => certified,
        Err(error) => {
            // A storage node that is behind does not know the newest policy.
            blocks::check_not_behind(source, checkpoint.size).await?;
            return Err(HeadError::Uncertified(error));
        }
    };
    let has_grown = before.is_none_or(|(_, old)| old.size < checkpoint.size);
    let epoch = if has_grown {
        newest_epoch(source, policy.log()).await?
    } else {
        pinned.restored
    };
    Ok(AcceptedHead {
        certified,
        policy,
        pinned: with_head(pinned, found, epoch, now),
    })
}

/// Returns what to keep after the whole log up to the checkpoint `found` was verified. `policy` is
/// the text that certifies it.
pub async fn keep_verified<S: LogPaths>(
    source: &S,
    kept: Option<PinnedLedger>,
    policy: String,
    found: &Note,
    now: UnixMs,
) -> Result<PinnedLedger, LedgerError> {
    let parsed = QuorumPolicy::parse(&policy);
    let parsed = parsed.map_err(|error| LedgerError::broken("policy_text", error))?;
    let epoch = newest_epoch(source, parsed.log()).await?;
    let pinned = kept.unwrap_or_else(|| first_visit(policy));
    Ok(with_head(pinned, found, epoch, now))
}

/// Notices up to this epoch exist now, so they cannot explain entries that go missing later.
fn with_head(pinned: PinnedLedger, found: &Note, epoch: u64, now: UnixMs) -> PinnedLedger {
    PinnedLedger {
        certificate: found.to_string(),
        at_ms: now,
        restored: pinned.restored.max(epoch),
        ..pinned
    }
}

/// Checks the checkpoint of a proof. If it is older than the kept head, that must extend it.
/// Returns what to keep now.
pub async fn compare<S: LogPaths>(
    source: &S,
    kept: Option<PinnedLedger>,
    found: &Note,
    now: UnixMs,
) -> Result<PinnedLedger, HeadError> {
    let checkpoint = parse(found)?;
    if let Some(kept) = &kept
        && let Some((newer, newest)) = kept.checkpoint()
        && newest.origin == checkpoint.origin
        && newest.size > checkpoint.size
    {
        let certified = certifier(kept, checkpoint.size)?.certify(found);
        certified.map_err(HeadError::Uncertified)?;
        check_growth(source, &certifier(kept, newest.size)?, found, &newer).await?;
        return Ok(kept.clone());
    }
    Ok(accept(source, kept, found, now).await?.pinned)
}

/// Checks only that the pinned policy or one of its successors certifies a checkpoint. The
/// checkpoint may be older than the kept head, and is not compared with it.
pub async fn certify<S: LogPaths>(
    source: &S,
    kept: Option<PinnedLedger>,
    found: &Note,
    now: UnixMs,
) -> Result<(), HeadError> {
    let kept = kept.map(|kept| with_head(kept, found, 0, now));
    accept(source, kept, found, now).await.map(drop)
}

fn parse(note: &Note) -> Result<Checkpoint, LedgerError> {
    Ok(note.text().parse()?)
}

/// First visit: pins the policy that the server says is in force.
fn first_visit(policy: String) -> PinnedLedger {
    PinnedLedger {
        policies: vec![PinnedPolicy {
            text: policy,
            version: None,
            above: 0,
        }],
        certificate: String::new(),
        at_ms: UnixMs(0),
        newest: None,
        restored: 0,
    }
}

/// Height of a checkpoint's block, and the policy that certifies it. `None` if many blocks followed
/// in the meantime.
async fn block_of<S: LogPaths>(
    source: &S,
    checkpoint: &Checkpoint,
) -> Result<Option<(u64, Digest)>, LedgerError> {
    let newest = blocks::list(source, None, RECENT_BLOCKS).await?.blocks;
    let mut newest = newest.into_iter();
    let block = newest.find(|block| block.size == checkpoint.size);
    Ok(block.map(|block| (block.height, block.policy_sha256)))
}
