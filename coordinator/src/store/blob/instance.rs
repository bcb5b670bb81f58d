//! Tells this database from its copies, which must delete neither its objects in the blob store nor
//! its data on remote storage nodes.

use crate::store::{Result, Store, StoreError};
use server::blob_store::Ownership;
use server::outage::Outage;
use server::query::Columns as _;
use shared::ids::UnixMs;

/// Key in `meta`: the instance that may have storage nodes delete data. A copy of the database
/// finds the original's instance there.
const OWNER: &str = "owner instance";
/// Key in `meta`: when the operator handed the storage nodes over to this database.
const HANDOVER: &str = "handover";
/// A restored dump has tables with new object ids. A physical replica keeps all ids, so a failover
/// needs no handover.
const PLACE: &str = "SELECT CAST(oid AS TEXT) || ' ' || CAST(CAST(CAST('meta' AS REGCLASS) AS OID) AS TEXT) AS place \
     FROM pg_database WHERE datname = current_database()";
/// Two new servers count their object ids alike. `initdb` chooses this number.
const SERVER: &str = "SELECT CAST(system_identifier AS TEXT) AS server FROM pg_control_system()";
/// sqlx records each migration in its own transaction (`apply` in `sqlx-postgres/src/migrate.rs`).
/// A dump brings all rows back in one, so they have the same `xmin`.
const TRANSACTIONS: &str = "SELECT COUNT(DISTINCT CAST(xmin AS TEXT)) AS transactions \
     FROM _sqlx_migrations WHERE version <= 2";

impl Store {
    /// Whether an instance has claimed the storage nodes.
    pub async fn has_owner(&self) -> Result<bool> {
        Ok(self.meta_get(OWNER).await?.is_some())
    }

    /// Lets this instance of the database have the storage nodes delete data.
    pub async fn claim_storage_nodes(&self, instance: &str) -> Result<()> {
        self.meta_put(OWNER, instance).await
    }

    /// Time of the last handover to this database, or 0. Storage nodes remember the newest one.
    pub async fn handover(&self) -> Result<UnixMs> {
        let time = self.meta_get(HANDOVER).await?;
        Ok(UnixMs(time.and_then(|ms| ms.parse().ok()).unwrap_or(0)))
    }

    /// Records a handover to this database. It is later than all that the database knows of, even
    /// if the clock is behind.
    pub async fn record_handover(&self, now: UnixMs) -> Result<()> {
        let time = now.max(self.handover().await?.plus(1));
        self.meta_put(HANDOVER, &time.0.to_string()).await
    }

    /// Whether this coordinator owns both its blob store and the data on its storage nodes.
    pub async fn ownership(&self) -> Result<Ownership> {
        let of_blobs = match &self.blobs {
            Some(blobs) => blobs.ownership().await?,
            None => Ownership::Owner,
        };
        let is_copy = of_blobs == Ownership::Owner
            && self.meta_get(OWNER).await?.as_ref() != self.instance.get();
        Ok(if is_copy { Ownership::Copy } else { of_blobs })
    }

    /// A text that differs in each copy of this database, except in one of its whole disk.
    pub async fn place_of_database(&self) -> anyhow::Result<String> {
        if let Some(file) = self.sqlite_file() {
            return Ok(platform::copied::place_of(file)?);
        }
        Ok(self.place_in_postgres().await?)
    }

    async fn place_in_postgres(&self) -> Result<String> {
        let place = sqlx::query(PLACE).fetch_one(&self.reader).await?;
        let server = match sqlx::query(SERVER).fetch_one(&self.reader).await {
            Ok(row) => row.string("server")?,
            Err(error) if Outage::of(&error).is_some() => return Err(StoreError::from(error)),
            // The operator of the database may have revoked the function.
            Err(sqlx::Error::Database(_)) => String::new(),
            Err(error) => return Err(error.into()),
        };
        Ok(format!("{server} {}", place.string("place")?))
    }

    /// Whether this is a PostgreSQL database that was ever restored from a dump.
    pub async fn is_from_dump(&self) -> Result<bool> {
        if self.sqlite_file().is_some() {
            return Ok(false);
        }
        let row = sqlx::query(TRANSACTIONS).fetch_one(&self.reader).await?;
        Ok(row.signed("transactions")? == 1)
    }
}
