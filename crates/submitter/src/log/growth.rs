//! Checks that a log only grows, and what it means if it has fewer entries than before.

use super::LogPaths;
use super::error::{HeadError, LedgerError};
use super::reader::{self, LogReader};
use shared::ids::Digest;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::verify::{
    CheckpointRelation, Contradiction, ContradictionKind, NewerCheckpoint, compare_checkpoints,
};

/// Checks that the log has only grown from the checkpoint `old` to `new`. `policy` names the log's
/// key, which must have signed what contradicts.
pub async fn check_growth<S: LogPaths>(
    source: &S,
    policy: &QuorumPolicy,
    old: &Note,
    new: &Note,
) -> Result<(), HeadError> {
    let relation = compare_checkpoints(policy, old, new).map_err(LedgerError::from)?;
    let contradiction = match relation {
        CheckpointRelation::Reuse => return Ok(()),
        CheckpointRelation::OtherLog { kept, found } => {
            return Err(HeadError::OtherLedger { kept, found });
        }
        CheckpointRelation::Contradiction(contradiction) => contradiction,
        CheckpointRelation::NewerCheckpoint(newer) => {
            let size = size_of(new)?;
            let Some(contradiction) = find_contradiction(source, size, &newer).await? else {
                return Ok(());
            };
            policy.checkpoint(new).map_err(LedgerError::from)?;
            contradiction
        }
    };
    Err(HeadError::Contradiction(contradiction))
}

/// Checks that two checkpoints belong to one log, whichever is older.
pub async fn check_same_log<S: LogPaths>(
    source: &S,
    policy: &QuorumPolicy,
    one: &Note,
    other: &Note,
) -> Result<(), HeadError> {
    if size_of(one)? <= size_of(other)? {
        check_growth(source, policy, one, other).await
    } else {
        check_growth(source, policy, other, one).await
    }
}

/// Checks with the tiles of a log of `size` entries that it extends the older checkpoint. Returns
/// the contradiction if it does not.
async fn find_contradiction<S: LogPaths>(
    source: &S,
    size: u64,
    newer: &NewerCheckpoint,
) -> Result<Option<Box<Contradiction>>, LedgerError> {
    let plans = newer.plans();
    let (root, consistency) = plans.map_err(|error| LedgerError::broken("checkpoint", error))?;
    let mut reader = LogReader::new(source, size);
    let root = reader.hashes(&root).await?;
    let proof = reader.hashes(&consistency).await?;
    let root = root.first().copied().unwrap_or(Digest::NONE);
    Ok(newer.check(root, &proof)?)
}

/// What the ledger's other servers show about a checkpoint that is older than the kept one.
enum OtherServers {
    /// One has the kept checkpoint, and it extends the older one.
    Extend,
    /// One has the kept checkpoint, and it does not extend the older one.
    Forked,
    /// None has the kept checkpoint.
    Unknown,
}

/// Decides what a rollback is. `others` are other servers of the ledger; a browser may ask none.
/// `None` means that the server is only behind: another one has the missing entries, and the
/// shorter checkpoint was not cosigned again since.
pub async fn judge_rollback<S: LogPaths>(
    others: impl IntoIterator<Item = S>,
    policy: &QuorumPolicy,
    lost: &Contradiction,
) -> Result<Option<ContradictionKind>, LedgerError> {
    let is_made_later = lost.is_made_later(policy);
    let is_made_later = is_made_later.map_err(|error| LedgerError::broken("certificate", error))?;
    Ok(match ask_other_servers(others, policy, lost).await? {
        OtherServers::Extend if !is_made_later => None,
        OtherServers::Forked => Some(ContradictionKind::Fork),
        OtherServers::Extend | OtherServers::Unknown => Some(ContradictionKind::Rollback),
    })
}

async fn ask_other_servers<S: LogPaths>(
    others: impl IntoIterator<Item = S>,
    policy: &QuorumPolicy,
    lost: &Contradiction,
) -> Result<OtherServers, LedgerError> {
    let CheckpointRelation::NewerCheckpoint(growth) =
        compare_checkpoints(policy, &lost.found, &lost.kept)?
    else {
        return Ok(OtherServers::Unknown);
    };
    let kept_size = size_of(&lost.kept)?;
    for other in others {
        // Skip servers that do not answer or have fewer entries.
        let size = match reader::newest(&other).await {
            Ok((_, head)) if head.size >= kept_size => head.size,
            _ => continue,
        };
        match find_contradiction(&other, size, &growth).await {
            Ok(None) => return Ok(OtherServers::Extend),
            Ok(Some(_)) => return Ok(OtherServers::Forked),
            Err(_) => {}
        }
    }
    Ok(OtherServers::Unknown)
}

pub(crate) fn size_of(note: &Note) -> Result<u64, LedgerError> {
    let checkpoint: Checkpoint = note.text().parse()?;
    Ok(checkpoint.size)
}
