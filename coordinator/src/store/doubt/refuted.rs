//! Refuted keys: their votes in the jobs of one owner do not count until that is lifted. They share
//! their table and their search with the caught keys.

use super::caught::{mark_jobs, next_num};
use crate::store::{Lease, Result, Store, Tx};
use server::query::{Columns as _, sql};
use shared::ids::{JobId, NodeKey, SubmitterKey};

/// A key whose vote on this task only the referee contradicts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RefutedKey {
    pub key: NodeKey,
    pub owner: SubmitterKey,
    pub job: JobId,
    pub task: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefutationChange {
    Added(RefutedKey),
    Lifted { key: NodeKey, owner: SubmitterKey },
}

const ADD: &str = "INSERT INTO caught_keys (num, node_key, owner_key, job, task) \
     VALUES ($1, $2, $3, (SELECT num FROM jobs WHERE id = $4), $5)";
const LIFT: &str =
    "UPDATE caught_keys SET num = $1, is_lifted = 1 WHERE node_key = $2 AND owner_key = $3";
/// Those of the key `$3`, or of all keys if `$2` is 1.
const LIFT_MANY: &str = "UPDATE caught_keys SET num = $1, is_lifted = 1 \
     WHERE owner_key IS NOT NULL AND is_lifted = 0 AND ($2 = 1 OR node_key = $3)";
const OPEN: &str = "SELECT c.node_key, c.owner_key, j.id, c.task FROM caught_keys c JOIN jobs j ON j.num = c.job \
     WHERE c.owner_key IS NOT NULL AND c.is_lifted = 0 ORDER BY c.num";

impl Store {
    /// The refutations that hold.
    pub async fn refuted_keys(&self) -> Result<Vec<RefutedKey>> {
        let rows = sqlx::query(OPEN).fetch_all(&self.reader).await?;
        let keys = rows.iter().map(|row| {
            Ok(RefutedKey {
                key: row.id("node_key")?,
                owner: row.id("owner_key")?,
                job: row.id("id")?,
                task: row.number("task")?,
            })
        });
        keys.collect()
    }

    /// Lifts all refutations, because the referee is switched off. Void outcomes stay disproved.
    pub async fn refutations_lift_all(&self, lease: &Lease) -> Result<()> {
        for one in self.refuted_keys().await? {
            tracing::warn!(node.id = %one.key, job.id = %one.job, "the referee is off, so the votes of a volunteer that it had contradicted count again; its void results stay disproved until `manyhands node unban`");
        }

        let mut tx = self.tx("refutations_lift_all").await?;
        lease.check(&mut tx).await?;
        lift(&mut tx, None).await?;
        tx.commit().await
    }
}

/// Lifts the refutations of one key, or with `None` those of all keys.
pub(super) async fn lift(tx: &mut Tx, key: Option<NodeKey>) -> Result<()> {
    let num = next_num(tx).await?;
    let lift = sql!(LIFT_MANY, num, key.is_none(), key);
    if lift.execute(tx.conn()).await?.rows_affected() > 0 {
        mark_jobs(tx, num).await?;
    }
    Ok(())
}

/// Applies changes in their order. Without any it sends no statement.
pub(in crate::store) async fn apply(tx: &mut Tx, changes: &[RefutationChange]) -> Result<()> {
    if changes.is_empty() {
        return Ok(());
    }
    let num = next_num(tx).await?;
    for change in changes {
        let query = match change {
            RefutationChange::Added(RefutedKey {
                key,
                owner,
                job,
                task,
            }) => sql!(ADD, num, key, owner, job, task),
            RefutationChange::Lifted { key, owner } => sql!(LIFT, num, key, owner),
        };
        query.execute(tx.conn()).await?;
    }
    mark_jobs(tx, num).await
}
