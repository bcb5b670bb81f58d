//! Keys of a storage node: one signs acks and answers, the other cosigns checkpoints. They are made
//! together with the database, so keys without a database mean that the node was wiped (LEDGER.md
//! section 5).

use super::db::Db;
use anyhow::{Result, bail};
use platform::data_dir::DataDir;
use shared::crypto::SecretKey;
use shared::crypto::key_file::KeyRole;
use shared::ledger::log::note::{SignatureKind, VKey};

pub(super) const ACK_KEY: &str = "keys/ack.key";
const COSIGN_KEY: &str = "keys/cosign.key";
pub(super) const DATABASE: &str = "storage.sqlite";

/// Public ack key of the node that the database belongs to.
const META_ACK_KEY: &str = "ack_key";
/// Set while the keys of a new node are being made.
const META_IS_NEW: &str = "is_new";
/// Set while the node may have forgotten promises.
pub(super) const META_WIPED: &str = "wiped";
/// Value of [`META_WIPED`] when the database is an older copy.
pub(super) const WIPED_AS_COPY: &[u8] = &[2];

#[derive(Debug)]
pub(super) struct Keys {
    /// Signs acks, answers, and requests to other storage nodes.
    pub(super) ack: SecretKey,
    /// Cosigns checkpoints.
    pub(super) cosign: SecretKey,
    /// Name and public key of the cosignatures.
    pub(super) vkey: VKey,
}

/// Reads the keys that belong to the database, or makes them for a new node. Cosignatures carry
/// `name`.
pub(super) async fn open(data: &DataDir, name: &str, db: &Db) -> Result<Keys> {
    let file = data.join(DATABASE);
    let keys = [ACK_KEY, COSIGN_KEY].map(|key| data.join(key).exists());
    let recorded = db.meta(META_ACK_KEY).await?;
    if recorded.is_some() && keys != [true; 2] {
        bail!(
            "{} belongs to a storage node whose keys are missing: put {} and {} back",
            file.display(),
            data.join(ACK_KEY).display(),
            data.join(COSIGN_KEY).display()
        );
    }
    // Recorded before the first key is made. If the start is interrupted, the next one can tell a
    // new node, which has promised nothing, from a wiped one.
    if recorded.is_none() && keys == [false; 2] {
        let mut tx = db.tx("new_node").await?;
        tx.put_meta(META_IS_NEW, &[1]).await?;
        tx.commit().await?;
    }
    let ack = data.key(ACK_KEY, KeyRole::Ack)?;
    let cosign = data.key(COSIGN_KEY, KeyRole::Cosign)?;
    let vkey = VKey::new(name, SignatureKind::Cosignature, cosign.public_bytes())?;
    match recorded {
        Some(recorded) if recorded == ack.public_bytes() => {}
        Some(_) => bail!(
            "{} belongs to a storage node with another key than {}",
            file.display(),
            data.join(ACK_KEY).display()
        ),
        None => {
            let is_new = db.meta(META_IS_NEW).await?.is_some();
            let mut tx = db.tx("make_node").await?;
            tx.put_meta(META_ACK_KEY, &ack.public_bytes()).await?;
            tx.delete_meta(META_IS_NEW).await?;
            if !is_new {
                tx.put_meta(META_WIPED, &[1]).await?;
            }
            tx.commit().await?;
        }
    }
    Ok(Keys { ack, cosign, vkey })
}

/// Leaves the folder as a first start that was interrupted after it had made this ack key.
#[cfg(test)]
pub(crate) async fn begin_with(folder: &std::path::Path, ack: &SecretKey) {
    let data = DataDir::open(folder).unwrap();
    let db = Db::open(&data.join(DATABASE)).await.unwrap();
    let mut tx = db.tx("new_node").await.unwrap();
    tx.put_meta(META_IS_NEW, &[1]).await.unwrap();
    tx.commit().await.unwrap();
    db.close().await;
    platform::private_file::make_folder(&data.join("keys")).unwrap();
    let text = shared::crypto::key_file::write(KeyRole::Ack, ack);
    platform::private_file::replace(&data.join(ACK_KEY), text.as_bytes()).unwrap();
}
