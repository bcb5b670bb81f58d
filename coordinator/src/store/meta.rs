//! Facts about the store itself: the ledger's origin and the leader's key, which are set once, and
//! the last trusted time. Also the settings that an operator has saved.

use super::column::text;
use super::{Result, Store};
use platform::clock::TrustedTime;
use platform::entropy::random_bytes;
use server::query::{Columns as _, sql};
use shared::ids::to_hex;

const CLAIM: &str = "INSERT INTO meta (key, value) VALUES ($1, $2) ON CONFLICT (key) DO NOTHING";
const GET: &str = "SELECT value FROM meta WHERE key = $1";
const PUT: &str = "INSERT INTO meta (key, value) VALUES ($1, $2) \
     ON CONFLICT (key) DO UPDATE SET value = excluded.value";
/// Key that [`Store::check_writable`] writes.
const PROBE: &str = "probe";
/// Key of the last [`TrustedTime::record`].
const TIME: &str = "time";
const KEEP_DAYS: &str = "keep days";
/// Key of the names of the programs to preload, one on each line.
const PRELOAD: &str = "preload";

impl Store {
    /// Sets `key` unless it is set, and returns its value. A caller that gets another value than
    /// its own must stop.
    pub async fn meta_claim(&self, key: &'static str, value: &str) -> Result<String> {
        let mut tx = self.tx("meta_claim").await?;
        sql!(CLAIM, key, text(value)).execute(tx.conn()).await?;
        let row = sql!(GET, key).fetch_one(tx.conn()).await?;
        tx.commit().await?;
        row.string("value")
    }

    pub async fn meta_get(&self, key: &'static str) -> Result<Option<String>> {
        let row = sql!(GET, key).fetch_optional(&self.reader).await?;
        row.map(|row| row.string("value")).transpose()
    }

    /// Test write for `/readyz`. The error says in a few words why the database takes no writes.
    ///
    /// The value is a new one each time: SQLite writes nothing if a row stays the same, and would
    /// not notice a full disk.
    pub async fn check_writable(&self) -> Result<(), &'static str> {
        if self.writer.inner().is_closed() {
            return Err("does not take writes");
        }
        let value = to_hex(&random_bytes::<8>());
        self.probe.ask(self.meta_put(PROBE, &value)).await
    }

    /// The last saved [`TrustedTime::record`].
    pub async fn time_record(&self) -> Result<Option<String>> {
        self.meta_get(TIME).await
    }

    /// Saves [`TrustedTime::record`] for the next start.
    pub async fn keep_time(&self, time: &TrustedTime) -> Result<()> {
        self.meta_put(TIME, &time.record()).await
    }

    /// Days that results are kept, if the operator has `named` this many at the present start.
    pub async fn keep_days(&self, named: Option<u32>) -> Result<u32> {
        let before = self.meta_get(KEEP_DAYS).await?;
        let (days, record) = server::retention::keep_days(named, before.as_deref());
        if let Some(record) = record {
            self.meta_put(KEEP_DAYS, &record).await?;
        }
        Ok(days)
    }

    pub async fn preload_names(&self) -> Result<Vec<String>> {
        let names = self.meta_get(PRELOAD).await?.unwrap_or_default();
        Ok(names.lines().map(str::to_owned).collect())
    }

    pub async fn set_preload_names(&self, names: &[String]) -> Result<()> {
        self.meta_put(PRELOAD, &names.join("\n")).await
    }

    pub(super) async fn meta_put(&self, key: &'static str, value: &str) -> Result<()> {
        sql!(PUT, key, value).execute(&self.writer).await?;
        Ok(())
    }
}
