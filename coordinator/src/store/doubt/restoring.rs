//! Restores what follows from the ledger's Voids, in a database that is rebuilt or comes from a
//! backup.

use super::refuted::{self, RefutationChange, RefutedKey};
use super::repeated::is_upheld;
use super::{ReviewChange, apply};
use crate::store::{Lease, NodeDelta, Result, Store, node};
use server::query::{Columns as _, sql};
use shared::api::nodes::NodeRecord;
use shared::ids::{JobId, UnixMs};
use shared::vote::cert::Dissent;
use std::collections::HashSet;

/// A void certificate, with those of its votes whose keys were neither caught nor unbanned since.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VoidVotes {
    pub job: JobId,
    /// The ledger index of the certificate.
    pub index: u64,
    pub votes: Vec<Dissent>,
}

const ANY_VOID: &str = "SELECT 1 FROM void_certificates LIMIT 1";
/// `is_open`: no other outcome has taken the place of the void one, and no unban has cleared it.
const VOID: &str = concat!(
    "SELECT j.submitter_key, v.task, \
     CASE WHEN v.is_pardoned = 0 AND (d.task IS NULL OR r.is_disproved = 1) THEN 1 ELSE 0 END AS is_open \
     FROM jobs j JOIN void_certificates v ON v.job = j.num \
     LEFT JOIN decisions d ON d.job = v.job AND d.task = v.task \
     LEFT JOIN reviews r ON r.job = v.job AND r.task = v.task WHERE j.id = $1 AND v.idx = $2 AND NOT ",
    is_upheld!()
);

impl Store {
    pub async fn has_void_certificates(&self) -> Result<bool> {
        let row = sqlx::query(ANY_VOID).fetch_optional(&self.reader).await?;
        Ok(row.is_some())
    }

    /// Refutes the keys of these votes, unless the referee has upheld their outcome since. Where the
    /// task is still open, the votes are disputed again, so that a volunteer who agrees with the
    /// referee gets them banned. Returns the refutations that the store did not have.
    pub async fn refutations_restore(
        &self,
        lease: &Lease,
        voids: &[VoidVotes],
        now: UnixMs,
    ) -> Result<Vec<RefutedKey>> {
        let holding = self.refuted_keys().await?;
        let mut known: HashSet<_> = holding.iter().map(|one| (one.key, one.owner)).collect();
        let mut restored = Vec::new();
        let mut disputes = Vec::new();

        let mut tx = self.tx("refutations_restore").await?;
        lease.check(&mut tx).await?;
        for VoidVotes { job, index, votes } in voids {
            let Some(row) = sql!(VOID, job, index).fetch_optional(tx.conn()).await? else {
                continue;
            };
            let owner = row.id("submitter_key")?;
            let task = row.number("task")?;

            if row.flag("is_open")? {
                disputes.push((*job, task, ReviewChange::Disputed(votes.clone())));
            }
            for key in votes.iter().map(|one| one.vote.node_key) {
                if known.insert((key, owner)) {
                    restored.push(RefutedKey {
                        key,
                        owner,
                        job: *job,
                        task,
                    });
                }
            }
        }

        apply(&mut tx, &disputes).await?;
        let added: Vec<_> = restored
            .iter()
            .copied()
            .map(RefutationChange::Added)
            .collect();
        refuted::apply(&mut tx, &added).await?;

        // An admin can only see and unban a node that has a row.
        for one in &restored {
            let row = NodeDelta {
                node_key: one.key,
                add: NodeRecord::default(),
                reputation: None,
                ban_reason: None,
            };
            node::apply(&mut tx, &[row], now).await?;
        }
        tx.commit().await?;
        Ok(restored)
    }
}
