//! Keys of a storage node: one signs acks and answers, the other cosigns checkpoints. They are made
//! together with the database, so keys without a database mean that the node was wiped (LEDGER.md
//! section 5).

use super::db::Db;
use super::opening::has_set_aside;
use anyhow::{Result, bail};
use platform::data_dir::{DataDir, load_key};
use shared::crypto::SecretKey;
use shared::crypto::key_file::KeyRole;
use shared::ids::AckKey;
use shared::ledger::log::note::{SignatureKind, VKey};
use std::path::Path;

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

/// Why a storage node that is not new cannot sign.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct UnusableKeys(String);

/// The public keys of a storage node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PublicKeys {
    pub ack: AckKey,
    pub cosign: [u8; 32],
}

impl PublicKeys {
    /// Reads the key files of the node in this directory. Creates nothing.
    pub fn read(directory: &Path) -> Result<Self, UnusableKeys> {
        let read = |name, role| {
            let path = directory.join(name);
            let key = load_key(&path, role).map_err(|error| UnusableKeys(format!("{error:#}")))?;
            key.ok_or_else(|| UnusableKeys(format!("{} is missing", path.display())))
        };
        Ok(Self {
            ack: read(ACK_KEY, KeyRole::Ack)?.ack_key(),
            cosign: read(COSIGN_KEY, KeyRole::Cosign)?.public_bytes(),
        })
    }
}

/// Reads the keys that belong to the database, or makes them for a new node. Cosignatures carry
/// `name`.
pub(super) async fn open(data: &DataDir, name: &str, db: &Db) -> Result<Keys> {
    let file = data.join(DATABASE);
    let keys = [ACK_KEY, COSIGN_KEY].map(|key| data.join(key).exists());
    let recorded = db.meta(META_ACK_KEY).await?;
    let is_empty = keys == [false; 2] && !has_set_aside(data);
    let is_new = recorded.is_none() && (is_empty || db.meta(META_IS_NEW).await?.is_some());
    if !is_new && keys != [true; 2] {
        bail!(UnusableKeys(format!(
            "{} belongs to a storage node whose keys are missing: put {} and {} back, or replace the node with a new one",
            file.display(),
            data.join(ACK_KEY).display(),
            data.join(COSIGN_KEY).display()
        )));
    }
    // Recorded before the first key is made. If the start is interrupted, the next one can tell a
    // new node, which has promised nothing, from a wiped one.
    if is_new {
        let mut tx = db.tx("new_node").await?;
        tx.put_meta(META_IS_NEW, &[1]).await?;
        tx.commit().await?;
    }
    let ack = data.key(ACK_KEY, KeyRole::Ack)?;
    let cosign = data.key(COSIGN_KEY, KeyRole::Cosign)?;
    let vkey = VKey::new(name, SignatureKind::Cosignature, cosign.public_bytes())?;
    match recorded {
        Some(recorded) if recorded == ack.public_bytes() => {}
        Some(_) => bail!(UnusableKeys(format!(
            "{} belongs to a storage node with another key than {}",
            file.display(),
            data.join(ACK_KEY).display()
        ))),
        None => {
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
