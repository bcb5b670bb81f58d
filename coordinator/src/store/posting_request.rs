//! Keys that ask to post. An approval ends a request.

use super::column::text;
use super::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::keys::PostingRequest;
use shared::ids::{SubmitterKey, UnixMs};

/// Anybody can make keys, so there are at most 1,000 requests, and 50 from one network. A class
/// shares one address.
const ASK: &str = "INSERT INTO posting_requests (submitter_key, note, asked_at_ms, network) SELECT $1, $2, $3, $4 \
     WHERE (SELECT COUNT(*) FROM posting_requests) < 1000 \
     AND (SELECT COUNT(*) FROM posting_requests WHERE network = $4) < 50 \
     ON CONFLICT (submitter_key) DO NOTHING";
const ASKED_AT: &str = "SELECT asked_at_ms FROM posting_requests WHERE submitter_key = $1";
const NOTE: &str = "SELECT note FROM posting_requests WHERE submitter_key = $1";
const ALL: &str = "SELECT submitter_key, note, asked_at_ms FROM posting_requests ORDER BY asked_at_ms, submitter_key";
const END: &str = "DELETE FROM posting_requests WHERE submitter_key = $1";

impl Store {
    /// Records a request, unless the key has one already or too many others have.
    pub async fn posting_ask(&self, request: &PostingRequest, network: i64) -> Result<()> {
        let ask = sql!(
            ASK,
            request.key,
            text(&request.note),
            request.asked_at_ms,
            network
        );
        ask.execute(&self.writer).await?;
        Ok(())
    }

    pub async fn posting_note(&self, key: SubmitterKey) -> Result<Option<String>> {
        let row = sql!(NOTE, key).fetch_optional(&self.reader).await?;
        row.map(|row| row.string("note")).transpose()
    }

    pub async fn posting_asked_at(&self, key: SubmitterKey) -> Result<Option<UnixMs>> {
        let row = sql!(ASKED_AT, key).fetch_optional(&self.reader).await?;
        row.map(|row| row.time("asked_at_ms")).transpose()
    }

    /// All requests, oldest first.
    pub async fn posting_requests(&self) -> Result<Vec<PostingRequest>> {
        let rows = sqlx::query(ALL).fetch_all(&self.reader).await?;
        let requests = rows.iter().map(|row| {
            Ok(PostingRequest {
                key: row.id("submitter_key")?,
                note: row.string("note")?,
                asked_at_ms: row.time("asked_at_ms")?,
            })
        });
        requests.collect()
    }

    /// Deletes the request of a key. Returns `false` if it has none.
    pub async fn posting_request_end(&self, key: SubmitterKey) -> Result<bool> {
        let end = sql!(END, key);
        Ok(end.execute(&self.writer).await?.rows_affected() == 1)
    }
}
