//! A storage node on its own as the owner of its blob store. A copy of the node does not own the
//! store until the operator hands it over.

use crate::keys::ACK_KEY;
use crate::node::default_blobs;
use anyhow::{Context as _, Result, ensure};
use futures_util::future::LocalBoxFuture;
use platform::copied;
use platform::data_dir::DataDir;
use platform::instance::{Instance, made_at};
use server::blob_store::{BlobStore, Claimant, Location};
use shared::crypto::key_file::KeyRole;
use shared::ids::AckKey;
use std::path::Path;

/// Makes the node in this directory the owner of its blob store, and returns the store's place.
pub fn take_over_blobs(
    directory: &Path,
    named: Option<Location>,
) -> LocalBoxFuture<'_, Result<Location>> {
    Box::pin(async move {
        platform::remote::tls::install_provider();
        ensure!(
            directory.join(ACK_KEY).exists(),
            "there is no storage node in {}; name its data directory with --data",
            directory.display()
        );
        let data = DataDir::open(directory)?;
        let key = data.key(ACK_KEY, KeyRole::Ack)?.ack_key();
        let location = named.unwrap_or_else(|| default_blobs(directory));
        let store = BlobStore::open(&location)?;
        let claimant = claimant(&data, key, false, &location)?;
        store.take_over(&claimant).await?;
        Ok(location)
    })
}

/// `is_restored` says that the node's database is known to come from a backup.
pub(crate) fn claimant(
    data: &DataDir,
    key: AckKey,
    is_restored: bool,
    location: &Location,
) -> Result<Claimant> {
    let seems_copied = is_restored || copied::was_copied(data.path())?;
    let instance = Instance::of(data.path(), seems_copied);
    let Instance { id, is_copy } = instance.context("cannot write to the data directory")?;
    Ok(Claimant {
        owner: key.to_string(),
        instance: id,
        contains_store: location.is_inside(data.path()),
        is_copy,
        made_at: made_at(&data.join("keys")),
    })
}
