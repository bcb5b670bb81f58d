//! Blobs, found by their SHA-256 and read piece by piece.

use super::numbers::named;
use super::{Db, Tx};
use crate::error::{Result, StorageError};
use bytes::Bytes;
use futures_util::{Stream, TryStreamExt as _, stream};
use server::blob_store::{Object, Piece, ReadAhead};
use server::download;
use server::query::{Batch, Columns as _, Dialect, bind, sql};
use shared::ids::{Digest, UnixMs};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::LazyLock;

/// Size of the rows in which releases up to 0.2.0 kept large blobs.
const ROW_BYTES: u64 = 256 << 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BlobInfo {
    /// Length in bytes.
    pub(crate) len: u64,
    /// When the blob came or was last asked for.
    pub(crate) asked_at_ms: UnixMs,
}

const PLACE: &str = named!(
    "SELECT num, len, sums, body FROM blobs WHERE sha256 = ? AND gone = {BlobState::Present}"
);
const SIZES: &str =
    "SELECT COUNT(*) AS count, COALESCE(SUM(len), 0) AS bytes FROM blobs WHERE sums IS NOT NULL";
const PIECE: &str = "SELECT body FROM blob_pieces WHERE blob = ? AND n = ?";
static FIND: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH wanted (sha256) AS (",
        1,
        named!(
            ") SELECT b.sha256, b.len, MAX(b.stored_at_ms, COALESCE(u.asked_at_ms, 0)) AS asked_at_ms \
         FROM wanted w JOIN blobs b ON b.sha256 = w.sha256 LEFT JOIN blob_uses u ON u.blob = b.num WHERE b.gone = {BlobState::Present}"
        ),
    )
});
static USE: LazyLock<Batch> = LazyLock::new(|| {
    Batch::new(
        "WITH used (sha256, uses) AS (",
        2,
        ") INSERT INTO blob_uses (blob, uses) SELECT b.num, u.uses FROM used u JOIN blobs b ON b.sha256 = u.sha256 \
         WHERE true ON CONFLICT (blob) DO UPDATE SET uses = uses + excluded.uses",
    )
});

impl Db {
    /// Which of these blobs are stored. The empty blob always is.
    pub(crate) async fn blobs(
        &self,
        wanted: &BTreeSet<Digest>,
    ) -> Result<BTreeMap<Digest, BlobInfo>> {
        let mut found = BTreeMap::new();
        let empty = Digest::of(&[]);
        if wanted.contains(&empty) {
            let info = BlobInfo {
                len: 0,
                asked_at_ms: UnixMs(u64::MAX),
            };
            found.insert(empty, info);
        }
        let wanted: Vec<&Digest> = wanted.iter().collect();
        for (sql, wanted) in FIND.cut(Dialect::Sqlite, &wanted) {
            let mut find = sqlx::query(sql);
            for sha256 in wanted {
                find = bind!(find, sha256);
            }
            for row in find.fetch_all(&self.reader).await? {
                let info = BlobInfo {
                    len: row.number("len")?,
                    asked_at_ms: row.time("asked_at_ms")?,
                };
                found.insert(row.digest("sha256")?, info);
            }
        }
        Ok(found)
    }

    /// Length of the blob in bytes, if it is stored.
    pub(crate) async fn blob_len(&self, sha256: Digest) -> Result<Option<u64>> {
        let found = self.blobs(&BTreeSet::from([sha256])).await?;
        Ok(found.get(&sha256).map(|info| info.len))
    }

    /// Streams a blob in pieces, so that it is never whole in memory. A missing blob gives one
    /// error.
    pub(crate) fn blob_read(
        &self,
        sha256: Digest,
    ) -> impl Stream<Item = Result<Bytes>> + Send + use<> {
        let db = self.clone();
        let opened = stream::once(async move {
            let len = db.blob_len(sha256).await?;
            let len = len.ok_or(StorageError::BlobGone(sha256))?;
            Ok::<_, StorageError>(download::pieces(0..len, db.pieces_of(sha256)))
        });
        opened.try_flatten()
    }

    /// A function that reads the pieces of this blob for one download.
    pub(crate) fn pieces_of(
        &self,
        sha256: Digest,
    ) -> impl Fn(Range<u64>) -> futures_util::future::BoxFuture<'static, Result<Piece>> + Send + use<>
    {
        let (db, ahead) = (self.clone(), ReadAhead::default());
        move |wanted| {
            let (db, ahead) = (db.clone(), ahead.clone());
            Box::pin(async move { db.first_piece(sha256, wanted, &ahead).await })
        }
    }

    /// Reads a whole blob into memory. For large ones there is [`blob_read`](Self::blob_read).
    pub(crate) async fn blob_bytes(&self, sha256: Digest) -> Result<Vec<u8>> {
        match self.place(sha256).await? {
            Place::Row(body) => Ok(body),
            Place::Object(object) => Ok(self.objects()?.store().read(&object).await?.into()),
            Place::Rows { len, .. } => {
                let pieces = download::pieces(0..len, self.pieces_of(sha256));
                Ok(pieces.try_collect::<Vec<Bytes>>().await?.concat())
            }
        }
    }

    /// The piece of a blob that holds the byte at `offset`. Empty behind the blob's end.
    pub(crate) async fn blob_piece(&self, sha256: Digest, offset: u64) -> Result<Piece> {
        self.first_piece(sha256, offset..offset, &ReadAhead::default())
            .await
    }

    async fn first_piece(
        &self,
        sha256: Digest,
        wanted: Range<u64>,
        ahead: &ReadAhead,
    ) -> Result<Piece> {
        let offset = wanted.start;
        // A blob may move to the blob store between the two queries, but only once.
        for _ in 0..2 {
            let (start, bytes) = match self.place(sha256).await? {
                Place::Row(body) => (0, Some(body)),
                Place::Object(Object { len, .. }) | Place::Rows { len, .. } if offset >= len => {
                    (len, Some(Vec::new()))
                }
                Place::Object(object) => {
                    let store = self.objects()?.store();
                    return Ok(store.first_piece(&object, wanted, ahead).await?);
                }
                Place::Rows { num, .. } => {
                    let n = offset / ROW_BYTES;
                    let row = sql!(PIECE, num, n).fetch_optional(&self.reader).await?;
                    (n * ROW_BYTES, row.map(|row| row.bytes("body")).transpose()?)
                }
            };
            if let Some(bytes) = bytes.map(Bytes::from) {
                return Ok(Piece { start, bytes });
            }
        }
        Err(StorageError::BlobGone(sha256))
    }

    /// Number and size of the blobs that are in the blob store.
    pub(crate) async fn object_sizes(&self) -> Result<(u64, u64)> {
        let row = sqlx::query(SIZES).fetch_one(&self.reader).await?;
        Ok((row.number("count")?, row.number("bytes")?))
    }

    async fn place(&self, sha256: Digest) -> Result<Place> {
        if sha256 == Digest::of(&[]) {
            return Ok(Place::Row(Vec::new()));
        }
        let row = sql!(PLACE, sha256).fetch_optional(&self.reader).await?;
        let row = row.ok_or(StorageError::BlobGone(sha256))?;
        let (num, len) = (row.signed("num")?, row.number("len")?);
        Ok(
            match (row.bytes_or_null("body")?, row.bytes_or_null("sums")?) {
                (Some(body), _) => Place::Row(body),
                (None, Some(sums)) => Place::Object(Object {
                    name: sha256.to_string(),
                    sha256,
                    len,
                    sums,
                }),
                (None, None) => Place::Rows { num, len },
            },
        )
    }
}

impl Tx {
    /// Adds `uses` to the numbers of committed entries that name these blobs.
    pub(crate) async fn use_blobs(&mut self, uses: &BTreeMap<Digest, u64>) -> Result<()> {
        let uses: Vec<_> = uses.iter().collect();
        for (sql, uses) in USE.cut(Dialect::Sqlite, &uses) {
            let mut query = sqlx::query(sql);
            for (sha256, count) in uses {
                query = bind!(query, sha256, count);
            }
            query.execute(self.conn()).await?;
        }
        Ok(())
    }
}

/// Where a blob's bytes are.
enum Place {
    Row(Vec<u8>),
    Object(Object),
    /// In `blob_pieces`, until they are moved.
    Rows {
        num: i64,
        len: u64,
    },
}
