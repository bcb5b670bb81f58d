//! Updates versions and Grants when their ledger entries are stored or refused.

use super::forgetting::{abandon, release};
use super::{copies, events};
use crate::store::names::named;
use crate::store::{Result, Tx};
use server::query::{Columns as _, sql};
use shared::api::sources::SourceEvent;
use shared::ids::UnixMs;

const STORED: &str = named!(
    "UPDATE source_versions SET state = {VersionState::Stored}, idx = $2, added_at_ms = $3 WHERE num = $1 \
     RETURNING source, version, id, everybody, first_kept, copy_of"
);
const SIGNER: &str = "INSERT INTO source_signers (root, signer_key, newest) \
     SELECT root, signer_key, num FROM source_versions WHERE num = $1 \
     ON CONFLICT (root, signer_key) DO UPDATE SET newest = excluded.newest";
/// Versions that were dropped do not come back.
const PUBLISH: &str = "UPDATE sources SET version = $2, everybody = $3, \
     first_kept = CASE WHEN first_kept > $4 THEN first_kept ELSE $4 END WHERE num = $1 RETURNING first_kept";
const TAKE_CHUNKS: &str =
    "UPDATE source_chunks SET version = $2, waiting = 0 WHERE source = $1 AND waiting = 1";
const DROP_CHUNKS: &str = "DELETE FROM source_chunks WHERE source = $1 AND version < $2";
const OF_VERSION: &str = "SELECT source FROM source_versions WHERE num = $1";
/// The owner's uploads that only this version needs. Publishing it again then names them as
/// missing, by which clients see that it was refused.
const DISOWN: &str = named!(
    "DELETE FROM blob_owners WHERE referenced = {Reference::Source} \
     AND owner = (SELECT s.owner_key FROM sources s WHERE s.num = $1) \
     AND sha256 IN (SELECT c.sha256 FROM source_chunks c WHERE c.source = $1 AND c.version = 0) \
     AND NOT EXISTS (SELECT 1 FROM source_chunks c JOIN sources s ON s.num = c.source \
     WHERE c.sha256 = blob_owners.sha256 AND c.waiting = 1 AND c.source <> $1 AND s.owner_key = blob_owners.owner)"
);
const DROP_GRANT: &str = "DELETE FROM source_grants WHERE number = $2 \
     AND source = (SELECT num FROM sources WHERE name = $1)";
const GRANT_BEFORE: &str = "UPDATE sources SET last_grant = last_grant - 1 WHERE name = $1";

/// Publishes a version whose Source is stored at `index`. `num` is the version's number in the
/// table.
pub(in crate::store) async fn stored(tx: &mut Tx, num: i64, index: i64, now: UnixMs) -> Result<()> {
    let row = sql!(STORED, num, index, now).fetch_one(tx.conn()).await?;
    let (source, version) = (row.signed("source")?, row.signed("version")?);
    sql!(SIGNER, num).execute(tx.conn()).await?;
    let publish = sql!(
        PUBLISH,
        source,
        version,
        row.signed("everybody")?,
        row.signed("first_kept")?
    );
    let kept = publish.fetch_one(tx.conn()).await?;
    let take = sql!(TAKE_CHUNKS, source, version);
    take.execute(tx.conn()).await?;
    let drop = sql!(DROP_CHUNKS, source, kept.signed("first_kept")?);
    drop.execute(tx.conn()).await?;
    let event = SourceEvent::Version {
        version: version.unsigned_abs(),
        source_id: row.id("id")?,
    };
    events::insert(tx, source, &event, now).await?;
    copies::compare(tx, source, row.bytes_or_null("copy_of")?, now).await
}

/// Forgets a version whose Source was refused, or needs a lost blob. In that case the owner keeps
/// the uploads: only the lost ones are missing, and reading one tells the owner why.
pub(in crate::store) async fn refused(tx: &mut Tx, num: i64, is_lost: bool) -> Result<()> {
    let of = sql!(OF_VERSION, num);
    let source = of.fetch_one(tx.conn()).await?.signed("source")?;
    if !is_lost {
        sql!(DISOWN, source).execute(tx.conn()).await?;
    }
    abandon(tx, source).await?;
    release(tx, source).await
}

/// Forgets a Grant that was refused. Those behind it are refused too.
pub(in crate::store) async fn grant_refused(tx: &mut Tx, name: &str, number: u64) -> Result<()> {
    sql!(DROP_GRANT, name, number).execute(tx.conn()).await?;
    sql!(GRANT_BEFORE, name).execute(tx.conn()).await?;
    Ok(())
}
