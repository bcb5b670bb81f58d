//! Fork and rollback detection: compares a log's checkpoint with one saved earlier. If the log was
//! rewritten or shortened, the two checkpoints prove it.

use crate::crypto::merkle::{Plan, ProofError, verify_consistency};
use crate::ids::Digest;
use crate::ledger::log::checkpoint::{Checkpoint, CheckpointError};
use crate::ledger::log::note::Note;
use crate::ledger::log::policy_text::{CertifyError, QuorumPolicy};
use serde::{Deserialize, Serialize};

/// How a ledger contradicts its earlier head. Browsers store it with an alarm.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ContradictionKind {
    /// Two roots for one size, or a log that does not begin with the saved one.
    Fork,
    /// Fewer entries than before.
    Rollback,
}

/// Two checkpoints that cannot both be honest. The log's key has signed both.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("rule {}: {}", .kind.name(), contradiction_text(*.kind, .kept, .found))]
pub struct Contradiction {
    pub kind: ContradictionKind,
    /// The saved checkpoint.
    pub kept: Note,
    /// The new checkpoint.
    pub found: Note,
}

impl ContradictionKind {
    /// Name of the rule.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Fork => "fork",
            Self::Rollback => "rollback",
        }
    }
}

impl Contradiction {
    /// Whether some witnesses cosigned both checkpoints and all of them cosigned `found` later. If
    /// not, `found` may be an old checkpoint from a server that is behind.
    pub fn is_made_later(&self, policy: &QuorumPolicy) -> Result<bool, CertifyError> {
        let (kept, found) = (policy.cosigned(&self.kept)?, policy.cosigned(&self.found)?);
        let both = found.iter().filter_map(|found| {
            let mut before = kept.iter().filter(|kept| kept.witness == found.witness);
            before.next().map(|kept| found.time_s > kept.time_s)
        });
        let both: Vec<bool> = both.collect();
        Ok(!both.is_empty() && both.into_iter().all(|is_later| is_later))
    }
}

fn contradiction_text(kind: ContradictionKind, kept: &Note, found: &Note) -> String {
    let size = |note: &Note| match note.text().parse::<Checkpoint>() {
        Ok(checkpoint) => checkpoint.size.to_string(),
        Err(_) => "an unknown number of".to_owned(),
    };
    let (kept, found) = (size(kept), size(found));
    match kind {
        ContradictionKind::Fork => format!(
            "the ledger was rewritten: its {found} entries do not extend the {kept} that were seen before"
        ),
        ContradictionKind::Rollback => {
            format!("the ledger has lost entries: it has {found}, it had {kept} before")
        }
    }
}

/// How a new checkpoint relates to the saved one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CheckpointRelation {
    /// Another log. The user should know that this address now serves another ledger.
    OtherLog {
        /// Name of the saved log.
        kept: String,
        /// Name of the new log.
        found: String,
    },
    /// Same size and same root.
    Reuse,
    /// A larger log. Its consistency proof must still be checked.
    NewerCheckpoint(NewerCheckpoint),
    Contradiction(Box<Contradiction>),
}

/// A larger checkpoint of the same log. Its consistency proof must still be checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewerCheckpoint {
    old: Checkpoint,
    new: Checkpoint,
    kept: Note,
    found: Note,
}

/// The server's tiles do not lead to the root of its checkpoint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("rule tiles: the hashes of the tiles do not lead to the root of the checkpoint")]
pub struct TilesMismatch;

/// Compares the checkpoint `found` with the saved one, `kept`. `policy` names the log's key.
pub fn compare_checkpoints(
    policy: &QuorumPolicy,
    kept: &Note,
    found: &Note,
) -> Result<CheckpointRelation, CheckpointError> {
    let old: Checkpoint = kept.text().parse()?;
    let new: Checkpoint = found.text().parse()?;
    if old.origin != new.origin {
        return Ok(CheckpointRelation::OtherLog {
            kept: old.origin,
            found: new.origin,
        });
    }
    let contradiction = |kind| -> Result<CheckpointRelation, CheckpointError> {
        policy.checkpoint(found)?;
        Ok(CheckpointRelation::Contradiction(Box::new(Contradiction {
            kind,
            kept: kept.clone(),
            found: found.clone(),
        })))
    };
    if new.size < old.size {
        return contradiction(ContradictionKind::Rollback);
    }
    if new.size > old.size {
        return Ok(CheckpointRelation::NewerCheckpoint(NewerCheckpoint {
            old,
            new,
            kept: kept.clone(),
            found: found.clone(),
        }));
    }
    if new.root != old.root {
        return contradiction(ContradictionKind::Fork);
    }
    Ok(CheckpointRelation::Reuse)
}

impl NewerCheckpoint {
    /// What to build from the log's tiles: the old root and the consistency proof.
    pub fn plans(&self) -> Result<(Plan, Plan), ProofError> {
        let consistency = Plan::consistency(self.old.size, self.new.size)?;
        Ok((Plan::root(self.old.size), consistency))
    }

    /// Checks the consistency proof. `old_root` is the old root as computed from the tiles. Reports
    /// a contradiction only if the new checkpoint itself proves it.
    pub fn check(
        &self,
        old_root: Digest,
        proof: &[Digest],
    ) -> Result<Option<Box<Contradiction>>, TilesMismatch> {
        let (old, new) = (&self.old, &self.new);
        verify_consistency(old.size, new.size, proof, old_root, new.root)
            .map_err(|_| TilesMismatch)?;
        if old_root == old.root {
            return Ok(None);
        }
        Ok(Some(Box::new(Contradiction {
            kind: ContradictionKind::Fork,
            kept: self.kept.clone(),
            found: self.found.clone(),
        })))
    }
}
