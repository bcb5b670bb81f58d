//! tlog-policy: the trusted log, its witnesses (here storage nodes) and how many must cosign.
//!
//! The ledger supports only policies with one log and one flat group of all witnesses, of which
//! more than half must cosign.

mod parse;
#[cfg(test)]
mod tests;

use super::checkpoint::{Checkpoint, CheckpointError};
use super::cosignature::{CosignatureError, check_cosignature};
use super::note::{Note, VKey};
pub use parse::{PolicyFault, PolicyTextError};
use std::fmt;

/// Maximum number of witnesses.
pub const MAX_WITNESSES: usize = 32;

/// A policy. `Display` writes it as a tlog-policy file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuorumPolicy {
    log: VKey,
    log_url: Option<String>,
    witnesses: Vec<Witness>,
    group: String,
    threshold: usize,
}

/// A storage node that cosigns checkpoints.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Witness {
    /// Name within the policy.
    pub name: String,
    /// Cosigning key. Its name is the one in signature lines.
    pub vkey: VKey,
    /// Address of the storage node.
    pub url: Option<String>,
}

impl QuorumPolicy {
    /// Builds a policy in which `threshold` of `witnesses` must cosign what `log` signs.
    pub fn new(
        log: VKey,
        witnesses: Vec<Witness>,
        group: &str,
        threshold: usize,
    ) -> Result<Self, PolicyTextError> {
        let group = group.to_owned();
        let log_url = None;
        let policy = Self {
            log,
            log_url,
            witnesses,
            group,
            threshold,
        };
        let parsed = Self::parse(&policy.to_string())?;
        if parsed == policy {
            Ok(parsed)
        } else {
            Err(PolicyTextError::Words)
        }
    }

    /// Key that signs checkpoints. Its name is the origin.
    pub const fn log(&self) -> &VKey {
        &self.log
    }

    /// Name of the log.
    pub fn origin(&self) -> &str {
        self.log.name()
    }

    /// In the order of the policy.
    pub fn witnesses(&self) -> &[Witness] {
        &self.witnesses
    }

    /// Number of witnesses that must cosign; always more than half.
    pub const fn threshold(&self) -> usize {
        self.threshold
    }

    /// Returns the checkpoint of a note that meets the policy. Each witness counts once. Lines of
    /// unknown keys are ignored, but a bad line of a known key is an error.
    pub fn certify(&self, note: &Note) -> Result<CertifiedCheckpoint, CertifyError> {
        let checkpoint = self.checkpoint(note)?;
        let cosigned = self.cosigned(note)?;
        if cosigned.len() >= self.threshold {
            let certified = CertifiedCheckpoint {
                checkpoint,
                cosigned,
            };
            return Ok(certified);
        }
        Err(CertifyError::TooFew {
            needed: self.threshold,
            cosigned: cosigned.into_iter().map(|one| one.witness).collect(),
        })
    }

    /// Returns the checkpoint of a note that the log has signed, whatever the number of
    /// cosignatures.
    pub fn checkpoint(&self, note: &Note) -> Result<Checkpoint, CheckpointError> {
        Checkpoint::of_log(&self.log, note)
    }

    /// Witnesses that have cosigned the checkpoint, each once, in the order of the policy.
    pub fn cosigned(&self, note: &Note) -> Result<Vec<Cosigner>, CertifyError> {
        let mut cosigned = Vec::new();
        for witness in &self.witnesses {
            let mut latest = None;
            for line in note.lines_of(&witness.vkey) {
                let found = check_cosignature(&witness.vkey, line, note.text());
                let found = found.map_err(|error| CertifyError::Cosignature {
                    witness: witness.name.clone(),
                    error,
                })?;
                latest = latest.max(Some(found.time_s));
            }
            cosigned.extend(latest.map(|time_s| Cosigner {
                witness: witness.name.clone(),
                time_s,
            }));
        }
        Ok(cosigned)
    }
}

impl fmt::Display for QuorumPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "log {}", self.log)?;
        end_with_url(f, self.log_url.as_deref())?;
        for witness in &self.witnesses {
            write!(f, "witness {} {}", witness.name, witness.vkey)?;
            end_with_url(f, witness.url.as_deref())?;
        }
        write!(f, "group {} {}", self.group, self.threshold)?;
        for witness in &self.witnesses {
            write!(f, " {}", witness.name)?;
        }
        write!(f, "\nquorum {}\n", self.group)
    }
}

fn end_with_url(f: &mut fmt::Formatter<'_>, url: Option<&str>) -> fmt::Result {
    match url {
        Some(url) => writeln!(f, " {url}"),
        None => writeln!(f),
    }
}

/// A checkpoint that meets a policy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertifiedCheckpoint {
    pub checkpoint: Checkpoint,
    /// In the order of the policy.
    pub cosigned: Vec<Cosigner>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cosigner {
    /// Name within the policy.
    pub witness: String,
    /// Unix seconds. The latest time if the witness has cosigned several times.
    pub time_s: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CertifyError {
    #[error(transparent)]
    Checkpoint(#[from] CheckpointError),
    /// A line with a witness's key is not a valid cosignature of this checkpoint. No honest party
    /// adds such a line, so the whole note is refused.
    #[error("the cosignature of {witness} is none: {error}")]
    Cosignature {
        /// Name within the policy.
        witness: String,
        error: CosignatureError,
    },
    #[error("{} of the {needed} witnesses that are needed have cosigned: {}", .cosigned.len(), .cosigned.join(", "))]
    TooFew {
        needed: usize,
        /// Names of the witnesses that have cosigned.
        cosigned: Vec<String>,
    },
}
