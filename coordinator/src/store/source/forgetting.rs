//! Forgets versions that are not on the ledger: those whose chunks did not come, those that another
//! version replaces, and refused ones.

use crate::store::names::named;
use crate::store::{Result, Store, Tx};
use server::query::{Columns as _, sql};
use shared::ids::UnixMs;

const WAITING: &str = named!(
    "SELECT source FROM source_versions WHERE state = {VersionState::Waiting} AND added_at_ms < $1"
);
/// Changes nothing but locks the source, as adding a version does.
const LOCK: &str = "UPDATE sources SET version = version WHERE num = $1";
/// A version that was queued for the ledger meanwhile stays.
const FORGET: &str = named!(
    "DELETE FROM source_versions WHERE source = $1 AND state = {VersionState::Waiting} AND added_at_ms < $2"
);
const ABANDON: [&str; 3] = [
    named!("DELETE FROM source_versions WHERE source = $1 AND state < {VersionState::Stored}"),
    "DELETE FROM source_chunks WHERE source = $1 AND version = 0",
    "UPDATE source_chunks SET waiting = 0 WHERE source = $1 AND waiting = 1",
];
const RELEASE: &str = "DELETE FROM sources WHERE num = $1 AND version = 0";

impl Store {
    /// Forgets versions whose chunks did not come until `added_before`.
    ///
    /// Garbage collection has no lease. So a coordinator that leads no longer may do this while the
    /// new leader queues the same versions.
    pub(in crate::store) async fn forget_waiting_sources(
        &self,
        added_before: UnixMs,
    ) -> Result<()> {
        for source in self.sources_waiting_since(added_before).await? {
            self.forget_waiting_source(source, added_before).await?;
        }
        Ok(())
    }

    async fn sources_waiting_since(&self, added_before: UnixMs) -> Result<Vec<i64>> {
        let waiting = sql!(WAITING, added_before).fetch_all(&self.reader).await?;
        waiting.iter().map(|row| row.signed("source")).collect()
    }

    /// Returns `false` if no version of the source waits since then any longer.
    async fn forget_waiting_source(&self, source: i64, added_before: UnixMs) -> Result<bool> {
        let mut tx = self.tx("forget_waiting_source").await?;
        sql!(LOCK, source).execute(tx.conn()).await?;
        let forget = sql!(FORGET, source, added_before);
        if forget.execute(tx.conn()).await?.rows_affected() == 0 {
            return Ok(false);
        }
        abandon(&mut tx, source).await?;
        release(&mut tx, source).await?;
        tx.commit().await?;
        Ok(true)
    }
}

/// Forgets the version that is not on the ledger yet. Other versions keep their chunks.
pub(in crate::store) async fn abandon(tx: &mut Tx, source: i64) -> Result<()> {
    for sql in ABANDON {
        sql!(sql, source).execute(tx.conn()).await?;
    }
    Ok(())
}

/// Gives the name of a source free that has no version.
pub(in crate::store) async fn release(tx: &mut Tx, source: i64) -> Result<()> {
    sql!(RELEASE, source).execute(tx.conn()).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::store::WhichSource;
    use crate::store::fixture::TestStore;
    use shared::ledger::fixture::{self, BEGAN};

    #[tokio::test]
    async fn a_version_that_is_queued_while_old_ones_are_forgotten_still_goes_onto_the_ledger() {
        let db = TestStore::new().await;
        let id = db.add(&fixture::source(1), &fixture::chunks(1)).await;
        let later = BEGAN.plus(1);
        let waiting = db.store.sources_waiting_since(later).await.unwrap();
        assert_eq!(waiting.len(), 1);
        assert!(db.store.source_begin(&db.lease, id).await.unwrap());
        let forgetting = db.store.forget_waiting_source(waiting[0], later);
        assert!(!forgetting.await.unwrap());
        db.store_next(later).await;
        let published = db.store.source_get(WhichSource::Id(id)).await.unwrap();
        assert!(published.is_some());
    }
}
