//! Chunks of sources: what a version waits for, what storage nodes must hold, and what readers get.

use crate::store::blob::MissingBlobs;
use crate::store::column::with_digests;
use crate::store::job::blobs::right_after;
use crate::store::names::named;
use crate::store::page::{Page, one_more};
use crate::store::{Result, Store};
use server::query::{Columns as _, sql};
use shared::ids::{Digest, SourceId, SubmitterKey};
use shared::job::leaf::input_root;
use shared::source::empty_chunk;

/// Chunks of the versions that are kept need not be uploaded again, unless they are lost, or no
/// storage node had them when this store was rebuilt. An upload counts only if it is as long as the
/// version says, because the room of a key is counted by those lengths.
macro_rules! missing {
    ($what:literal, $tail:literal) => {
        concat!(
            "SELECT ",
            $what,
            " FROM source_versions v JOIN sources s ON s.num = v.source JOIN source_chunks c ON c.source = v.source \
             WHERE v.id = $1 AND v.state = {VersionState::Waiting} AND c.waiting = 1 \
             AND (EXISTS (SELECT 1 FROM blobs x WHERE x.sha256 = c.sha256 AND x.lost = 1) \
             OR (c.version = 0 OR NOT EXISTS (SELECT 1 FROM blobs b WHERE b.sha256 = c.sha256)) \
             AND NOT EXISTS (SELECT 1 FROM blob_owners o WHERE o.owner = s.owner_key AND o.sha256 = c.sha256 \
             AND o.len = c.len))",
            $tail
        )
    };
}
const MISSING: MissingBlobs = MissingBlobs {
    missing: named!(missing!(
        "c.sha256",
        " AND c.sha256 >= $2 ORDER BY c.sha256 LIMIT $3"
    )),
    total: named!(missing!("COUNT(*) AS total", "")),
    wait_for: named!(
        "UPDATE source_versions SET waits_for = $2 WHERE id = $1 AND state = {VersionState::Waiting}"
    ),
    waiting_for: named!(with_digests!(
        "SELECT v.id, v.waits_for FROM source_versions v JOIN sources s ON s.num = v.source \
         WHERE v.waits_for IS NOT NULL AND v.waits_for IN (SELECT d.sha256 FROM digests d) \
         AND s.owner_key = $3 AND v.state = {VersionState::Waiting}"
    )),
};
/// One statement, because a version that another one has replaced misses nothing either. If that
/// counted, its owner could post it again just before it is queued, and publish others' blobs.
const IS_COMPLETE: &str = named!(
    "SELECT 1 AS yes FROM source_versions WHERE id = $1 AND NOT EXISTS (",
    missing!("1", ")")
);
/// Slower storage nodes still get the chunks of a version that is on the ledger. The next version
/// copies those that it has too.
const TO_COPY: &str = named!(
    "SELECT c.sha256 FROM source_versions v JOIN source_chunks c ON c.source = v.source \
     WHERE v.id = $1 AND ((v.state < {VersionState::Stored} AND c.waiting = 1) OR (v.state = {VersionState::Stored} \
     AND c.version = v.version)) \
     AND c.sha256 >= $2 ORDER BY c.sha256 LIMIT $3"
);
const HAS: &str = "SELECT 1 AS yes FROM source_chunks c JOIN sources s ON s.num = c.source \
     WHERE s.name = $1 AND c.sha256 = $2 AND c.version > 0";
const GONE: &str = "SELECT DISTINCT c.sha256 FROM source_chunks c WHERE c.version > 0 AND c.sha256 >= $1 \
     AND NOT EXISTS (SELECT 1 FROM blobs b WHERE b.sha256 = c.sha256) ORDER BY c.sha256 LIMIT $2";
const HAS_ROOT: &str = named!(
    "SELECT 1 AS yes FROM source_versions WHERE root = $1 AND state = {VersionState::Stored} LIMIT 1"
);

impl Store {
    /// Whether the ledger has an empty version of any source.
    pub async fn has_empty_version(&self) -> Result<bool> {
        let root = input_root([empty_chunk()]);
        let query = sql!(HAS_ROOT, root);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Chunks that the owner has still to upload, in byte order.
    pub async fn source_missing(&self, id: SourceId, limit: u32) -> Result<Page<Digest, Digest>> {
        let missing = self.missing_from(&MISSING, id.0, Vec::new(), one_more(limit));
        Ok(Page::cut(missing.await?, limit, |last| *last))
    }

    /// Number of chunks that the owner has still to upload.
    pub async fn source_missing_total(&self, id: SourceId) -> Result<u64> {
        self.missing_total(&MISSING, id.0).await
    }

    /// Whether the owner has uploaded all chunks of a waiting version. Checks them from the first
    /// one on.
    pub async fn source_is_complete(&self, id: SourceId) -> Result<bool> {
        if !self.has_all_from(&MISSING, id.0, Vec::new()).await? {
            return Ok(false);
        }
        let query = sql!(IS_COMPLETE, id);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Versions of `owner` that waited for one of `uploaded` and have all their chunks now.
    pub async fn sources_completed_by(
        &self,
        owner: SubmitterKey,
        uploaded: &[Digest],
    ) -> Result<Vec<SourceId>> {
        let mut complete = Vec::new();
        for id in self.completed_by(&MISSING, owner, uploaded).await? {
            if self.source_is_complete(SourceId(id)).await? {
                complete.push(SourceId(id));
            }
        }
        Ok(complete)
    }

    /// The first `limit` chunks after `after` that are copied to the storage nodes for a version,
    /// uploaded or not, in byte order.
    pub async fn source_chunks(
        &self,
        id: SourceId,
        after: Option<Digest>,
        limit: u32,
    ) -> Result<Vec<Digest>> {
        let query = sql!(TO_COPY, id, after.map_or_default(right_after), limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }

    /// Whether a version of this source that is kept has this chunk.
    pub async fn source_has_chunk(&self, name: &str, sha256: Digest) -> Result<bool> {
        let query = sql!(HAS, name, sha256);
        Ok(query.fetch_optional(&self.reader).await?.is_some())
    }

    /// Chunks of kept versions that this store lacks, because it was rebuilt, in byte order.
    pub async fn source_chunks_gone(
        &self,
        after: Option<Digest>,
        limit: u32,
    ) -> Result<Vec<Digest>> {
        let query = sql!(GONE, after.map_or_default(right_after), limit);
        let rows = query.fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.digest("sha256")).collect()
    }
}
