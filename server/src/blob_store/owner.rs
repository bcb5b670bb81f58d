//! Which server a store belongs to. A server deletes the objects that its database does not know,
//! so two must never share a store.

use super::{BlobStore, BlobStoreError, TIMEOUT};
use crate::outage::Outage;
use anyhow::{Result, anyhow, ensure};
use object_store::path::Path as Key;
use object_store::{Error, ObjectStoreExt as _};

/// The object that names the owner.
const OWNER: &str = "owner";

impl BlobStore {
    /// Whether the store is that of `owner`. Fails if it is another server's.
    pub async fn is_claimed_by(&self, owner: &str) -> Result<bool> {
        let key = Key::from(OWNER);
        let reading = async { self.0.objects.get(&key).await?.bytes().await };
        let Some(found) = self.at_start(reading).await? else {
            return Ok(false);
        };
        ensure!(
            found.trim_ascii() == owner.as_bytes(),
            "the blob store {} belongs to another server; give each one its own --blobs",
            self.location()
        );
        Ok(true)
    }

    /// Writes the owner of a store that has none.
    pub async fn claim(&self, owner: &str) -> Result<()> {
        let key = Key::from(OWNER);
        let writing = self.0.objects.put(&key, format!("{owner}\n").into());
        let written = self.at_start(writing).await?;
        ensure!(
            written.is_some(),
            "the bucket of {} does not exist; create it first",
            self.location()
        );
        Ok(())
    }

    /// As `within`, but refused credentials are no outage: waiting would hide them.
    async fn at_start<T>(
        &self,
        request: impl Future<Output = Result<T, Error>>,
    ) -> Result<Option<T>> {
        let slow = || self.failed(super::SLOW.to_owned(), Outage::BlobStore);
        let answer = tokio::time::timeout(TIMEOUT, request).await;
        match answer.map_err(|_| slow())? {
            Err(error @ (Error::PermissionDenied { .. } | Error::Unauthenticated { .. })) => {
                Err(anyhow!(
                    "the blob store {} refuses access; check --s3-credentials and --s3-region: {error}",
                    self.location()
                ))
            }
            answer => {
                let answer: Result<_, BlobStoreError> = self.within(0, async { answer }).await;
                Ok(answer?)
            }
        }
    }
}
