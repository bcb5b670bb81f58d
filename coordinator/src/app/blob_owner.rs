//! The coordinator as the owner of its own blob store, of that of the storage nodes inside it, and
//! of the data on remote storage nodes. A copy of the coordinator owns none of them until the
//! operator hands them over.

use super::ServeConfig;
use super::blobs::nodes_location;
use super::identity::Identity;
use super::recovering::embedded_names;
use super::roles::open_store;
use super::storage_nodes::FOLDER;
use crate::backup::mark::CopyMark;
use crate::sealer::LedgerKeys;
use crate::store::Store;
use anyhow::{Context as _, Result, ensure};
use futures_util::future::LocalBoxFuture;
use platform::clock::Clock;
use platform::copied;
use platform::data_dir::DataDir;
use platform::instance::{Instance, made_at};
use server::blob_store::{BlobStore, Claimant, Location, Ownership};
use shared::ids::Digest;
use std::path::Path;
use storage_node::{Link, shared_blobs_owner};

/// Makes this coordinator the owner of its blob stores and storage nodes, and returns the places of
/// the stores.
pub fn take_over_blobs(config: &ServeConfig) -> LocalBoxFuture<'_, Result<Vec<Location>>> {
    Box::pin(async move {
        platform::remote::tls::install_provider();
        ensure!(
            config.data.join(LedgerKeys::CHECKPOINT).exists(),
            "there is no coordinator in {}; name its data directory with --data",
            config.data.display()
        );
        let data = DataDir::open(&config.data)?;
        let store = open_store(config).await?;
        let taken = take_over(config, &data, &store).await;
        store.close().await;
        taken
    })
}

async fn take_over(config: &ServeConfig, data: &DataDir, store: &Store) -> Result<Vec<Location>> {
    let recovers = !config.recover_from.is_empty();
    let identity = Identity::open(data, store, config.origin.as_deref(), recovers).await?;
    let mut taken = Vec::new();
    let claimant = of_database(config, store, &identity).await?;
    if let Some(blobs) = store.blob_store() {
        blobs.take_over(&claimant).await?;
        taken.push(blobs.location().clone());
    }
    if embedded_names(data).is_ok() {
        let (named, default) = nodes_location(config);
        let location = named.unwrap_or(default);
        let nodes = of_storage_nodes(config, &identity, &location)?;
        BlobStore::open(&location)?.take_over(&nodes).await?;
        taken.push(location);
    }
    // Without a blob store, this check catches a missing --blobs.
    store.claim_blob_store(&claimant, true).await?;
    store.record_handover(Clock::System.now()).await?;
    store.claim_storage_nodes(&claimant.instance).await?;
    Ok(taken)
}

/// Lets the coordinator have its storage nodes delete data, unless it is a copy and some of them are
/// remote: those may still serve the original.
pub(super) async fn claim_storage_nodes(
    config: &ServeConfig,
    store: &Store,
    identity: &Identity,
    links: &[Link],
) -> Result<()> {
    let claimant = of_database(config, store, identity).await?;
    let has_remote = links.iter().any(|link| matches!(link, Link::Remote(_)));
    if !has_remote || !(claimant.is_copy || store.has_owner().await?) {
        store.claim_storage_nodes(&claimant.instance).await?;
    } else if store.ownership().await? == Ownership::Copy {
        tracing::warn!(
            "this coordinator is a restored or copied one, and the data on its standalone storage nodes belongs to the original. It \
             sends them no deletions, so these stay pending. If it replaces the original, stop it and run the same command once \
             with --take-over-blobs"
        );
    }
    Ok(())
}

/// The claimant of the coordinator's own store. All coordinators of a database are the same one.
pub(super) async fn of_database(
    config: &ServeConfig,
    store: &Store,
    identity: &Identity,
) -> Result<Claimant> {
    let directory = directory(config)?;
    let mut place = store.place_of_database().await?;
    let file = store.sqlite_file().map(std::path::absolute).transpose()?;
    let folder = file.as_deref().and_then(Path::parent);
    if folder.map(Path::canonicalize).transpose()? == Some(config.data.canonicalize()?) {
        // Some file systems have no time of birth, and two disks may use the same inode.
        place.push_str(&directory.id);
    }
    let contains_store = store.blob_store().is_some_and(|blobs| {
        // The folder beside a SQLite file has its name, so a copy of the file has another folder.
        let home = folder.filter(|_| config.blobs.is_none());
        blobs.location().is_inside(home.unwrap_or(&config.data))
    });
    Ok(Claimant {
        owner: format!("coordinator {}", identity.founder),
        instance: Digest::of(place.as_bytes()).to_string(),
        contains_store,
        is_copy: directory.is_copy || store.is_from_dump().await?,
        made_at: file.as_deref().and_then(made_at),
    })
}

/// The claimant of the store that the storage nodes inside the coordinator share.
pub(super) fn of_storage_nodes(
    config: &ServeConfig,
    identity: &Identity,
    location: &Location,
) -> Result<Claimant> {
    let Instance { id, is_copy } = directory(config)?;
    Ok(Claimant {
        owner: shared_blobs_owner(identity.founder),
        instance: id,
        contains_store: location.is_inside(&config.data),
        is_copy,
        made_at: made_at(&config.data.join(FOLDER)),
    })
}

/// The instance of the data directory. Its first call must come before the start removes the signs
/// by which a copy of version 0.3.0 is known.
fn directory(config: &ServeConfig) -> Result<Instance> {
    let data = &config.data;
    let seems_copied = !config.recover_from.is_empty()
        || CopyMark::load(data)?.is_some()
        || copied::was_copied(&data.join(FOLDER))?;
    Instance::of(data, seems_copied).context("cannot write to the data directory")
}
