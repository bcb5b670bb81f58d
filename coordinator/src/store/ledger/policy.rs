//! Policies of the ledger: Policy 0, those after it, and at most one proposal.

use super::EntryKind;
use super::queue::add;
use crate::store::names::named;
use crate::store::{Lease, Result, Store, Tx};
use server::query::{Columns as _, sql};

const ALL: &str = "SELECT version, body, idx FROM ledger_policies ORDER BY version";
/// A Policy is alone in its block, so its index is the block's first one.
const CERTIFICATES: &str = named!(
    "SELECT b.height, b.certificate FROM ledger_policies p \
     JOIN ledger_blocks b ON b.first_index = p.idx WHERE b.state = {BlockState::Stored} ORDER BY b.height"
);
const INSERT: &str =
    "INSERT INTO ledger_policies (version, body) VALUES ($1, $2) ON CONFLICT DO NOTHING";
const UNQUEUE: &str =
    named!("DELETE FROM ledger_queue WHERE kind = {EntryKind::Policy} AND height IS NULL");
const FORGET: &str = "DELETE FROM ledger_policies WHERE version > 0 AND idx IS NULL";
/// Cert, Withdraw, Evid, Void and Source: the kinds that the leader's or the referee's key can sign.
const SIGNED_BY_KEYS: &str = named!(
    "SELECT 1 AS yes FROM ledger_queue \
     WHERE kind IN ({EntryKind::Cert}, {EntryKind::Withdraw}, {EntryKind::Evidence}, {EntryKind::Void}, \
     {EntryKind::Source}) LIMIT 1"
);
const STORED: &str = "UPDATE ledger_policies SET idx = $1 WHERE idx IS NULL";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyRecord {
    pub version: u32,
    /// The encoded Policy.
    pub body: Vec<u8>,
    /// Its ledger index. `None` for a proposal, and for Policy 0 until its block is stored.
    pub index: Option<u64>,
}

impl Store {
    /// All policies, oldest first, so a proposal is last. Empty until the ledger is founded.
    pub async fn ledger_policies(&self) -> Result<Vec<PolicyRecord>> {
        let rows = sqlx::query(ALL).fetch_all(&self.reader).await?;
        let policies = rows.iter().map(|row| {
            Ok(PolicyRecord {
                version: row.number("version")?,
                body: row.bytes("body")?,
                index: row.number_or_null("idx")?,
            })
        });
        policies.collect()
    }

    /// Height and certificate of each block with a Policy, oldest first.
    pub async fn ledger_policy_certificates(&self) -> Result<Vec<(u64, String)>> {
        let rows = sqlx::query(CERTIFICATES).fetch_all(&self.reader).await?;
        let certificates = rows
            .iter()
            .map(|row| Ok((row.number("height")?, row.string("certificate")?)));
        certificates.collect()
    }

    /// Records and queues a Policy: Policy 0, which founds the ledger, or a proposal. Returns
    /// `false` and writes nothing if the ledger is already founded or another proposal waits.
    pub async fn ledger_propose(&self, lease: &Lease, version: u32, body: &[u8]) -> Result<bool> {
        let mut tx = self.tx("ledger_propose").await?;
        lease.check(&mut tx).await?;
        let insert = sql!(INSERT, version, body);
        if insert.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(false);
        }
        add(&mut tx, EntryKind::Policy, body).await?;
        self.commit_queued(tx).await?;
        Ok(true)
    }

    /// Whether entries are queued that may be valid only under the leader's and the referee's key
    /// of the policy in force.
    pub async fn ledger_may_need_present_keys(&self) -> Result<bool> {
        let found = sqlx::query(SIGNED_BY_KEYS).fetch_optional(&self.reader);
        Ok(found.await?.is_some())
    }

    /// Withdraws the proposal. Returns `false` if there is none or it is in a block already.
    pub async fn ledger_withdraw_proposal(&self, lease: &Lease) -> Result<bool> {
        let mut tx = self.tx("ledger_withdraw_proposal").await?;
        lease.check(&mut tx).await?;
        if sqlx::query(UNQUEUE)
            .execute(tx.conn())
            .await?
            .rows_affected()
            == 0
        {
            return Ok(false);
        }
        forget_proposal(&mut tx).await?;
        tx.commit().await?;
        Ok(true)
    }
}

/// Records the ledger index of the queued Policy.
pub(super) async fn stored(tx: &mut Tx, index: i64) -> Result<()> {
    sql!(STORED, index).execute(tx.conn()).await?;
    Ok(())
}

/// Deletes the proposal.
pub(super) async fn forget_proposal(tx: &mut Tx) -> Result<()> {
    sqlx::query(FORGET).execute(tx.conn()).await?;
    Ok(())
}
