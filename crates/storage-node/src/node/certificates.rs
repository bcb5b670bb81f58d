//! Certificates: checkpoints with the cosignatures of a quorum. Those of blocks that hold a Policy
//! are kept for good, as a new Policy counts only with the old one's signatures. The head's is
//! collected from other nodes when no leader brings it.

use super::log::Log;
use crate::asking::Asking;
use crate::db::Db;
use crate::error::{Result, StorageError};
use crate::link::Link;
use crate::wire::{Certificate, Committed};
use shared::ledger::log::note::Note;
use std::sync::Arc;

/// The certificates that a node keeps.
#[derive(Debug)]
pub(crate) struct Certificates {
    pub(super) db: Db,
    pub(super) log: Arc<Log>,
}

impl Certificates {
    /// Certificate of a block that holds a Policy. `None` when there is no such block, or its
    /// certificate is not stored yet.
    pub(crate) async fn of_policy(&self, height: u64) -> Result<Option<String>> {
        self.db.policy_certificate(height).await
    }

    /// Stores certificates that are missing for committed policies. They are verified, so it does
    /// not matter which node sends them.
    pub(super) async fn keep_missing(&self, certificates: &[Certificate]) -> Result<()> {
        let missing = self.db.uncertified_policies().await?;
        for certificate in certificates {
            if missing.contains(&certificate.height) {
                self.keep_certificate(certificate).await?;
            }
        }
        Ok(())
    }

    async fn keep_certificate(&self, certificate: &Certificate) -> Result<()> {
        let Certificate { height, note } = certificate;
        if let Err(words) = self.check_certificate(certificate).await? {
            tracing::warn!(
                block.height = height,
                reason = words,
                "the certificate of a policy is refused"
            );
            return Ok(());
        }
        let mut tx = self.db.tx("keep_certificate").await?;
        tx.put_certificate(*height, note).await?;
        tx.commit().await
    }

    /// Checks that this is the checkpoint of the stored block, with cosignatures of a quorum of the
    /// policy that certifies it. The inner error says why not.
    async fn check_certificate(&self, certificate: &Certificate) -> Result<Result<(), String>> {
        let Some(row) = self.db.block(certificate.height).await? else {
            return Ok(Err("the block is not here".to_owned()));
        };
        let quorum = self.log.quorum_of(&row).await?;
        let root = self.log.root(row.size).await?;
        let note = match quorum.check_note(&certificate.note, row.size, root) {
            Ok(note) => note,
            Err(words) => return Ok(Err(words)),
        };
        let certified = quorum.text.certify(&note);
        Ok(certified
            .map(|_| ())
            .map_err(|error| format!("rule certificate: {error}")))
    }

    /// Fetches missing certificates of policies from the other nodes.
    pub(super) async fn fetch_missing(&self, others: &[Link]) -> Result<()> {
        for height in self.db.uncertified_policies().await? {
            let mut asking = Asking::in_turn(others, |other| other.certificate(height));
            while let Some((_, found)) = asking.next_ok().await {
                if let Some(note) = found {
                    let certificate = Certificate { height, note };
                    self.keep_certificate(&certificate).await?;
                }
                if self.of_policy(height).await?.is_some() {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Certifies the head with the cosignatures of other nodes, as the leader may have stopped
    /// before it sent the certificate.
    pub(super) async fn certify_head(&self, others: &[Link]) -> Result<()> {
        let head = self.db.head().await?;
        let Some(row) = head.filter(|row| row.certificate.is_none()) else {
            return Ok(());
        };
        let (Some(proof), Some(line)) = (&row.proof, &row.cosignature) else {
            return Ok(());
        };
        let ours = format!("{}{line}", proof.log_note);
        let Ok(mut note) = Note::parse(ours.as_bytes()) else {
            return Err(StorageError::Corrupt("cosignature"));
        };
        let quorum = self.log.quorum_of(&row).await?;
        let mut asking = Asking::at_once(others, |other| other.commit(proof));
        while let Some((_, answer)) = asking.next_ok().await {
            match answer {
                Committed::Cosigned(line) => {
                    let mut with = note.clone();
                    if let Ok(line) = line.trim_end_matches('\n').parse() {
                        with.push(line);
                    }
                    if quorum.text.cosigned(&with).is_ok() {
                        note = with;
                    }
                }
                answer => tracing::debug!(?answer, "asking for a cosignature of the head"),
            }
        }
        if quorum.text.certify(&note).is_ok() {
            let mut tx = self.db.tx("certify_head").await?;
            tx.put_certificate(row.height, &note.to_string()).await?;
            tx.commit().await?;
        }
        Ok(())
    }
}
