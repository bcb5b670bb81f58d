//! Requests to read a source.

use super::events;
use crate::store::column::text;
use crate::store::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::sources::{AccessRequestView, SourceEvent};
use shared::ids::{SubmitterKey, UnixMs};
use tokio::sync::watch;

/// Maximum number of open requests for a source, and of those from one network. A class shares one
/// address.
const MAX_REQUESTS: i64 = 1000;
const MAX_REQUESTS_OF_NETWORK: i64 = 50;

const ADD_REQUEST: &str = "INSERT INTO source_wishes (source, reader_key, note, asked_at_ms, network) SELECT s.num, $2, $3, $4, $6 \
     FROM sources s WHERE s.name = $1 AND s.version > 0 AND \
     (SELECT COUNT(*) FROM source_wishes w WHERE w.source = s.num) < $5 AND \
     (SELECT COUNT(*) FROM source_wishes w WHERE w.source = s.num AND w.network = $6) < $7 \
     ON CONFLICT (source, reader_key) DO NOTHING RETURNING source";
const REQUESTS: &str = "SELECT w.reader_key, w.note, w.asked_at_ms FROM sources s JOIN source_wishes w ON w.source = s.num \
     WHERE s.name = $1 ORDER BY w.asked_at_ms DESC, w.reader_key";
const GRANTED: &str = "SELECT w.reader_key, w.note, w.asked_at_ms FROM sources s JOIN granted_requests w ON w.source = s.num \
     WHERE s.name = $1 ORDER BY w.asked_at_ms DESC, w.reader_key LIMIT 1000";
const DECLINE: &str = "DELETE FROM source_wishes WHERE source = (SELECT num FROM sources WHERE name = $1) \
     AND (length($2) = 0 OR reader_key = $2)";

impl Store {
    /// Changes when somebody asks to read any source. Only owners need to know.
    pub fn request_changes(&self) -> watch::Receiver<()> {
        self.request_changes.subscribe()
    }

    /// Deletes the request of a key, or all requests. Returns how many there were.
    pub async fn source_decline(&self, name: &str, key: Option<SubmitterKey>) -> Result<u64> {
        let key = key.map_or_default(|key| key.0.to_vec());
        let decline = sql!(DECLINE, name, key);
        let declined = decline.execute(&self.writer).await?.rows_affected();
        if declined > 0 {
            // Ends the streams of those who asked.
            self.source_changes.send_replace(());
        }
        Ok(declined)
    }

    /// Records that a key asks to read a source, and tells the owner. Returns `false` if it has
    /// asked before, or if too many others have, in all or from the same `network`.
    pub async fn source_ask(
        &self,
        name: &str,
        key: SubmitterKey,
        note: &str,
        network: i64,
        now: UnixMs,
    ) -> Result<bool> {
        let mut tx = self.tx("source_ask").await?;
        let insert = sql!(
            ADD_REQUEST,
            name,
            key,
            text(note),
            now,
            MAX_REQUESTS,
            network,
            MAX_REQUESTS_OF_NETWORK
        );
        let Some(row) = insert.fetch_optional(tx.conn()).await? else {
            return Ok(false);
        };
        let request = AccessRequestView {
            key,
            note: text(note),
            asked_at_ms: now,
        };
        let event = SourceEvent::AccessRequest { request };
        events::insert(&mut tx, row.signed("source")?, &event, now).await?;
        tx.commit().await?;
        self.request_changes.send_replace(());
        Ok(true)
    }

    /// Who asks to read a source, newest first.
    pub async fn access_requests(
        &self,
        name: &str,
        granted: bool,
    ) -> Result<Vec<AccessRequestView>> {
        let query = sql!(if granted { GRANTED } else { REQUESTS }, name);
        let rows = query.fetch_all(&self.reader);
        let rows = rows.await?;
        let requests = rows.iter().map(|row| {
            Ok(AccessRequestView {
                key: row.id("reader_key")?,
                note: row.string("note")?,
                asked_at_ms: row.time("asked_at_ms")?,
            })
        });
        requests.collect()
    }
}
