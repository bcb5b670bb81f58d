//! Seeds from which key files are written. A key in WebCrypto cannot be exported, so its seed is
//! stored beside it, encrypted. That of a submitter is deleted once its owner has the file. That of
//! a volunteer stays, because it protects only credit, and no data.

use super::sealed::Sealed;
use crate::database::Database;
use js_sys::Object;
use shared::crypto::SecretKey;
use shared::ids::to_hex;

fn record_name(public: [u8; 32]) -> String {
    format!("unsaved {}", to_hex(&public))
}

fn download_name(public: [u8; 32]) -> String {
    format!("downloaded {}", to_hex(&public))
}

/// Records that the owner got the key file. If that fails, they are asked once more to save it.
pub async fn note_download(public: [u8; 32]) {
    if let Ok(Some(database)) = super::open().await {
        let _ = database.put(&download_name(public), &true.into()).await;
    }
}

pub async fn was_downloaded(public: [u8; 32]) -> bool {
    let Ok(Some(database)) = super::open().await else {
        return false;
    };
    let record = database.get(&download_name(public)).await;
    record.is_ok_and(|record| record.is_truthy())
}

/// Stores the seed of a new key. If that fails, the key can be saved only in this session.
pub(super) async fn keep(database: &Database, secret: &SecretKey) {
    let record = Object::new().into();
    if Sealed::of(secret)
        .await
        .is_some_and(|sealed| sealed.write(&record).is_ok())
    {
        let _ = database
            .put(&record_name(secret.public_bytes()), &record)
            .await;
    }
}

pub(super) async fn read(database: &Database, public: [u8; 32]) -> Option<SecretKey> {
    let record = database.get(&record_name(public)).await.ok()?;
    let secret = Sealed::read(&record).ok()?.open().await.ok()?;
    (secret.public_bytes() == public).then_some(secret)
}

/// Deletes the stored seed of a key. If that fails, its owner is asked once more to save it.
pub async fn forget(public: [u8; 32]) {
    if let Ok(Some(database)) = super::open().await {
        let _ = database.remove(&record_name(public)).await;
    }
}
