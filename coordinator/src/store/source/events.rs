//! Events of sources. An event only tells readers to read the source again, so missing one does no
//! harm.

use crate::store::{Result, Store, Tx};
use server::query::{Columns as _, sql};
use shared::api::sources::SourceEvent;
use shared::ids::UnixMs;
use tokio::sync::watch;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceEventRecord {
    /// Grows over all sources.
    pub num: u64,
    pub event: SourceEvent,
}

/// The next events of a source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceEventBatch {
    pub events: Vec<SourceEventRecord>,
    /// Number of the last event that was read, also of one that was skipped.
    pub last: u64,
}

const INSERT: &str =
    "INSERT INTO source_events (source, at_ms, for_owner, body) VALUES ($1, $2, $3, $4)";
const AFTER: &str = "SELECT e.num, e.body FROM source_events e JOIN sources s ON s.num = e.source \
     WHERE s.name = $1 AND e.num > $2 AND e.for_owner <= $3 ORDER BY e.num LIMIT $4";
const LAST: &str = "SELECT CAST(COALESCE(MAX(num), 0) AS BIGINT) AS last FROM source_events";

impl Store {
    /// Changes whenever there may be new events of some source.
    pub fn source_changes(&self) -> watch::Receiver<()> {
        self.source_changes.subscribe()
    }

    /// Number of the newest event.
    pub async fn source_last_event(&self) -> Result<u64> {
        let row = sqlx::query(LAST).fetch_one(&self.reader).await?;
        row.number("last")
    }

    /// The next events of a source after number `after`, at most `limit`. Some are only for its
    /// owner. Skips events that only a later version of this program knows, and reads on until it
    /// finds others.
    pub async fn source_events_after(
        &self,
        name: &str,
        after: u64,
        for_owner: bool,
        limit: u32,
    ) -> Result<SourceEventBatch> {
        let (mut events, mut last) = (Vec::new(), after);
        loop {
            let query = sql!(AFTER, name, last, for_owner, limit);
            let rows = query.fetch_all(&self.reader).await?;
            for row in &rows {
                last = row.number("num")?;
                if let Ok(event) = serde_json::from_str(&row.string("body")?)
                    && event != SourceEvent::Unknown
                {
                    events.push(SourceEventRecord { num: last, event });
                }
            }
            if rows.is_empty() || !events.is_empty() {
                return Ok(SourceEventBatch { events, last });
            }
        }
    }
}

pub(super) async fn insert(
    tx: &mut Tx,
    source: i64,
    event: &SourceEvent,
    now: UnixMs,
) -> Result<()> {
    let for_owner = matches!(event, SourceEvent::AccessRequest { .. });
    let body = serde_json::to_string(event).expect("events have no map keys or floats");
    let insert = sql!(INSERT, source, now, for_owner, body);
    insert.execute(tx.conn()).await?;
    Ok(())
}
