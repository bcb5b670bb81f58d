//! Maintains the coordinator's blob store: moves blobs there, and deletes what nothing names. It
//! also says where the blobs of this machine are.
//!
//! A failed round is logged, and the next round does the remaining work.

use super::identity::Identity;
use super::{ServeConfig, blob_owner};
use crate::space::{Copies, Folder};
use crate::store::Store;
use futures_util::future::BoxFuture;
use platform::clock::TrustedTime;
use server::blob_store::Location;
use shared::ids::{DAY_MS, Digest, UnixMs};
use std::path::Path;
use std::time::Duration;
use storage_node::{Objects, SHARED_BLOBS, Spare};
use tokio::time::sleep;

/// How often the caches of the coordinator's own volunteers are searched for deleted files.
const CLEAN_CACHES_EVERY: Duration = Duration::from_mins(1);
const RETRY: Duration = Duration::from_mins(1);
/// Time from the start until the first sweep, and between two.
const SWEEP: (Duration, Duration) = (Duration::from_mins(10), Duration::from_hours(24));

/// Never returns.
pub(super) async fn maintain(store: &Store, time: &TrustedTime) {
    let moving = async {
        loop {
            match store.move_blobs(|| time.now()).await {
                Ok(0) => return,
                Ok(moved) => return tracing::info!(moved, "blobs were moved to the blob store"),
                Err(error) => tracing::warn!(%error, "blobs cannot be moved to the blob store yet"),
            }
            sleep(RETRY).await;
        }
    };
    tokio::join!(moving, sweep(store, time), clean_volunteer_caches(store));
}

/// A deletion cleans the leader's caches at once. This covers expired files, downloads that ended
/// after the deletion, and coordinators that do not lead. Never returns.
pub(super) async fn clean_volunteer_caches(store: &Store) {
    loop {
        if let Err(error) = store.clean_volunteer_caches().await {
            tracing::warn!(%error, "the caches of --volunteers cannot be cleaned yet");
        }
        sleep(CLEAN_CACHES_EVERY).await;
    }
}

async fn sweep(store: &Store, time: &TrustedTime) {
    sleep(SWEEP.0).await;
    loop {
        let old = UnixMs(time.now().0.saturating_sub(DAY_MS));
        match store.sweep_blob_store(old).await {
            Ok(0) => {}
            Ok(deleted) => {
                tracing::info!(deleted, "unknown objects were deleted from the blob store");
            }
            Err(error) => {
                tracing::warn!(%error, "the blob store cannot be searched for unknown objects");
            }
        }
        sleep(SWEEP.1).await;
    }
}

/// The coordinator's own copy, from which its storage nodes repair theirs.
#[derive(Debug)]
struct OwnCopy(Store);

impl Spare for OwnCopy {
    fn read(&self, sha256: Digest) -> BoxFuture<'_, Option<Vec<u8>>> {
        Box::pin(async move {
            let read = self.0.blob_bytes(sha256, u64::MAX).await;
            read.unwrap_or_else(|error| {
                tracing::warn!(%error, %sha256, "the coordinator's copy of a blob cannot be read");
                None
            })
        })
    }
}

/// Opens the objects that the storage nodes inside the coordinator share.
pub(super) fn of_storage_nodes(
    config: &ServeConfig,
    store: &Store,
    identity: &Identity,
) -> anyhow::Result<Objects> {
    let (named, default) = nodes_location(config);
    let objects = Objects::open(named.as_ref(), &default)?;
    let claimant = blob_owner::of_storage_nodes(config, identity, objects.store().location())?;
    Ok(objects.shared(claimant, Box::new(OwnCopy(store.clone()))))
}

/// The place that follows from `--blobs`, and the default.
pub(super) fn nodes_location(config: &ServeConfig) -> (Option<Location>, Location) {
    let named = config.blobs.as_ref().map(|blobs| blobs.join(SHARED_BLOBS));
    (named, Location::beside(&config.data.join("storage")))
}

/// The folders that an upload ends up in, with `embedded` storage nodes inside the coordinator.
pub(super) fn folders(config: &ServeConfig, store: &Store, embedded: usize) -> Vec<Folder> {
    let (none, large) = (Copies::default(), Copies { large: 1, small: 0 });
    let small = |small| Copies { large: 0, small };
    let (named, default) = nodes_location(config);
    let of_nodes = named.unwrap_or(default);
    let own = store
        .blob_store()
        .and_then(|blobs| blobs.location().folder());
    let inside = |folder| Option::<&Path>::filter(folder, |_| embedded > 0);
    let database = config.database_folder();
    let all = [
        ("database", database.as_deref(), small(1), none),
        ("blobs", own, large, none),
        (
            "storage_nodes",
            inside(Some(&config.data)),
            none,
            small(embedded as u64),
        ),
        ("storage_blobs", inside(of_nodes.folder()), none, large),
    ];
    let folders = all
        .into_iter()
        .filter_map(|(holds, path, uploads, copies)| {
            let path = path?.to_owned();
            Some(Folder {
                holds,
                path,
                uploads,
                copies,
            })
        });
    folders.collect()
}
