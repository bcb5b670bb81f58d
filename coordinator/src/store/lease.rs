//! Leader lease: taken by compare-and-swap, renewed, and checked by every transaction of a leader.

use super::column::{Columns as _, at, text};
use super::{Result, Store, StoreError, Tx};
use shared::ids::UnixMs;

/// A lease on a name. It expires by itself, and each new one has a higher epoch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lease {
    pub name: String,
    pub owner: String,
    /// Grows each time the lease is taken.
    pub epoch: u64,
}

/// The condition is part of the UPDATE, so only one of several claimers wins.
const TAKE: &str = "INSERT INTO leases (name, owner, epoch, until_ms) VALUES ($1, $2, 1, $3) \
     ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, epoch = leases.epoch + 1, until_ms = excluded.until_ms, url = NULL \
     WHERE leases.until_ms <= $4 OR leases.owner = excluded.owner RETURNING epoch";
const RENEW: &str = "UPDATE leases SET until_ms = $4 WHERE name = $1 AND owner = $2 AND epoch = $3";
const ANNOUNCE: &str = "UPDATE leases SET url = $4 WHERE name = $1 AND owner = $2 AND epoch = $3";
const ADDRESS: &str =
    "SELECT url, epoch FROM leases WHERE name = $1 AND until_ms > $2 AND url IS NOT NULL";
/// Changes nothing but locks the row, so that the lease cannot be taken between check and commit.
const FENCE: &str = "UPDATE leases SET epoch = epoch WHERE name = $1 AND owner = $2 AND epoch = $3";

impl Store {
    /// Takes the lease if it is free, expired or already held by `owner`. Returns `None` if another
    /// owner holds it.
    ///
    /// An owner that restarts gets a new epoch. This fences off its writes from before the restart.
    pub async fn lease_take(
        &self,
        name: &str,
        owner: &str,
        now: UnixMs,
        ttl_ms: u64,
    ) -> Result<Option<Lease>> {
        let (name, owner) = (text(name), text(owner));
        let take = sqlx::query(TAKE)
            .bind(name.as_str())
            .bind(owner.as_str())
            .bind(at(now.plus(ttl_ms)))
            .bind(at(now));
        let Some(row) = take.fetch_optional(&self.reserve.lease).await? else {
            return Ok(None);
        };
        let epoch = row.number("epoch")?;
        Ok(Some(Lease { name, owner, epoch }))
    }

    /// Extends the lease to `ttl_ms` from now. Returns `false` if it was taken since.
    pub async fn lease_renew(&self, lease: &Lease, now: UnixMs, ttl_ms: u64) -> Result<bool> {
        self.set_end(lease, now.plus(ttl_ms)).await
    }

    /// Records where followers reach the holder of the lease.
    pub async fn lease_announce(&self, lease: &Lease, url: &str) -> Result<()> {
        let announce = lease.bind(sqlx::query(ANNOUNCE)).bind(text(url));
        announce.execute(&self.reserve.lease).await?;
        Ok(())
    }

    /// The address that the holder of a lease has announced, and its epoch.
    pub async fn lease_address(&self, name: &str, now: UnixMs) -> Result<Option<(String, u64)>> {
        let query = sqlx::query(ADDRESS).bind(name).bind(at(now));
        let row = query.fetch_optional(&self.reserve.lease).await?;
        row.map(|row| Ok((row.string("url")?, row.number("epoch")?)))
            .transpose()
    }

    /// Ends the lease. Returns `false` if it was taken since.
    pub async fn lease_release(&self, lease: &Lease) -> Result<bool> {
        self.set_end(lease, UnixMs(0)).await
    }

    /// Fails with [`StoreError::Fenced`] if the lease was taken since.
    pub async fn lease_check(&self, lease: &Lease) -> Result<()> {
        let mut tx = self.tx_on(&self.reserve.lease, "lease_check").await?;
        lease.check(&mut tx).await?;
        tx.commit().await
    }

    async fn set_end(&self, lease: &Lease, until: UnixMs) -> Result<bool> {
        let renew = lease.bind(sqlx::query(RENEW)).bind(at(until));
        let done = renew.execute(&self.reserve.lease).await?;
        Ok(done.rows_affected() == 1)
    }
}

type Query = sqlx::query::Query<'static, sqlx::Any, sqlx::any::AnyArguments>;

impl Lease {
    fn bind(&self, query: Query) -> Query {
        query
            .bind(self.name.as_str())
            .bind(self.owner.as_str())
            .bind(super::column::big(self.epoch))
    }

    /// Fails the transaction with [`StoreError::Fenced`] if the lease was taken since.
    pub(super) async fn check(&self, tx: &mut Tx) -> Result<()> {
        let fence = self.bind(sqlx::query(FENCE));
        match fence.execute(tx.conn()).await?.rows_affected() {
            1 => Ok(()),
            _ => Err(StoreError::Fenced),
        }
    }
}
