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
use std::collections::BTreeSet;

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

/// The checkpoint with fewer entries, and the other one.
pub fn by_size<'a>(one: &'a Note, other: &'a Note) -> Result<[&'a Note; 2], LedgerError> {
    Ok(if size_of(one)? <= size_of(other)? {
        [one, other]
    } else {
        [other, one]
    })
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
    reader.load(&[&root, &consistency]).await?;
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
    /// So many storage nodes are silent that they may be the quorum of the kept checkpoint.
    Silent,
    /// None has the kept checkpoint.
    Unknown,
}

/// What it means that a server has fewer entries than were seen before.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shortfall {
    /// Another server has the missing entries.
    Behind,
    /// The storage nodes that may have them do not answer.
    Unconfirmed,
    Contradiction(ContradictionKind),
}

/// Decides what a rollback is. `others` are other servers of the ledger; a browser may ask none.
/// If the shorter checkpoint was cosigned after the kept one, that alone proves the rollback.
pub async fn judge_rollback<S: LogPaths>(
    others: impl IntoIterator<Item = S>,
    policy: &QuorumPolicy,
    lost: &Contradiction,
) -> Result<Shortfall, LedgerError> {
    let is_made_later = lost.is_made_later(policy);
    let is_made_later = is_made_later.map_err(|error| LedgerError::broken("certificate", error))?;
    Ok(match ask_other_servers(others, policy, lost).await? {
        OtherServers::Extend if !is_made_later => Shortfall::Behind,
        OtherServers::Silent if !is_made_later => Shortfall::Unconfirmed,
        OtherServers::Forked => Shortfall::Contradiction(ContradictionKind::Fork),
        OtherServers::Extend | OtherServers::Silent | OtherServers::Unknown => {
            Shortfall::Contradiction(ContradictionKind::Rollback)
        }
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
    let mut silent = BTreeSet::new();
    for other in others {
        let compared = match reader::newest(&other).await {
            Ok((_, head)) if head.size < kept_size => continue,
            Ok((_, head)) => find_contradiction(&other, head.size, &growth).await,
            Err(error) => Err(error),
        };
        match compared {
            Ok(None) => return Ok(OtherServers::Extend),
            Ok(Some(_)) => return Ok(OtherServers::Forked),
            Err(LedgerError::Client(error)) if error.is_temporary() => {
                silent.insert(other.name());
            }
            Err(_) => {}
        }
    }

    // Other addresses do not count: the ledger may have left them long ago.
    let urls = policy
        .witnesses()
        .iter()
        .filter_map(|node| node.url.as_ref());
    let silent_nodes = urls.filter(|url| silent.contains(url.trim_end_matches('/')));
    Ok(if silent_nodes.count() >= policy.threshold() {
        OtherServers::Silent
    } else {
        OtherServers::Unknown
    })
}

pub(crate) fn size_of(note: &Note) -> Result<u64, LedgerError> {
    let checkpoint: Checkpoint = note.text().parse()?;
    Ok(checkpoint.size)
}
