//! The coordinator's health: what `manyhands doctor` checks (`GET admin/health`), and the load of
//! the last day, for charts that need no Prometheus (`GET admin/history`).

use super::super::auth::Admin;
use super::super::{Api, ApiError};
use crate::background::blob_health::check_store;
use crate::background::history::sample;
use crate::backup::last;
use crate::backup::mark::CopyMark;
use axum::Json;
use axum::extract::State;
use axum::http::Extensions;
use futures_util::future::join_all;
use server::blob_store::BlobStore;
use server::listener::certificate_end;
use shared::api::deletions::Holder;
use shared::api::health::{Health, History, NodeClock, UnownedBlobStore};
use shared::api::problem::Problem;
use std::sync::Arc;
use std::time::Duration;
use storage_node::Link;
use storage_node::wire::StoreOwnership;
use tokio::time::timeout;

/// Time for the answer of a storage node or a blob store.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Disks, clocks, stores, certificate and last backup of the coordinator.
#[utoipa::path(get, path = "/api/v1/admin/health", tag = "admin",
    responses((status = 200, body = Health), (status = 403, body = Problem)))]
pub(in super::super) async fn health(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
    extensions: Extensions,
) -> Result<Json<Health>, ApiError> {
    let blobs = api.store.blob_store();
    let check_blobs = async { check_store(&api.store, blobs?).await.err() };
    let (database, blob_store, unowned_blob_stores, storage, clocks, damage, missing_keys) = tokio::join!(
        api.store.check_writable(),
        check_blobs,
        unowned_blob_stores(&api),
        api.policy.view(),
        clocks(&api),
        damage(&api),
        api.policy.missing_keys(api.hub.has_referee())
    );
    if let Err(error) = &storage {
        tracing::warn!(%error, "the health report lacks the storage nodes");
    }
    // `database_error` reports a database that cannot be read.
    let (damaged_blobs, lost) = match damage {
        Err(_) if database.is_err() => (0, Vec::new()),
        damage => damage?,
    };
    let missing_keys = missing_keys.inspect_err(|error| {
        tracing::warn!(%error, "the health report lacks the keys");
    });
    let stalled_for = api.policy.health().and_then(|health| health.stalled_for);
    Ok(Json(Health {
        disks: api.room.health(),
        database_error: database.err().map(str::to_owned),
        blob_store: blobs.map(|blobs| blobs.location().to_string()),
        blob_store_error: blob_store.map(str::to_owned),
        unowned_blob_stores,
        damaged_blobs,
        lost,
        ledger_stalled_seconds: stalled_for.map(|time| time.as_secs()),
        restore_undeclared: CopyMark::exists(&api.config.data),
        clock_ms: api.clock.now(),
        trusted_time_ms: api.hub.time().now(),
        clocks,
        storage: storage.ok(),
        public_url: (api.config.public_origin.iter().chain(&api.config.addresses))
            .next()
            .cloned(),
        certificate_end_ms: certificate_end(&extensions),
        jobs_behind_referee: api.hub.totals().await?.jobs_behind_referee,
        referee_error: api.referee_error.clone(),
        missing_keys: missing_keys.unwrap_or_default(),
        records_backups: true,
        last_backup: last::load(&api.config.data),
    }))
}

/// Servers and stores that do not answer are left out: other fields report them.
async fn unowned_blob_stores(api: &Api) -> Vec<UnownedBlobStore> {
    let unowned = |storage_node, ownership| {
        (ownership != StoreOwnership::Owner).then_some(UnownedBlobStore {
            storage_node,
            was_handed_over: ownership == StoreOwnership::Former,
        })
    };
    let own = async {
        let ownership = timeout(TIMEOUT, api.store.ownership()).await;
        unowned(None, ownership.ok()?.ok()?.into())
    };
    let of_node = async |name: String, link: Link| {
        let ownership = timeout(TIMEOUT, link.store_ownership()).await.ok()?.ok()?;
        unowned(Some(name), ownership)
    };
    let nodes = api.policy.nodes().await.unwrap_or_default().into_iter();
    let of_nodes = join_all(nodes.map(|(name, _, link)| of_node(name, link)));
    let (own, of_nodes) = tokio::join!(own, of_nodes);
    [own].into_iter().chain(of_nodes).flatten().collect()
}

/// The number of damaged blobs that may still be repaired, and the holders of lost ones.
async fn damage(api: &Api) -> Result<(u64, Vec<Holder>), ApiError> {
    let suspects = api.store.blob_store().map(BlobStore::suspects);
    let mut damaged = 0;
    for sha256 in suspects.unwrap_or_default() {
        damaged += u64::from(!api.store.blob_is_lost(sha256).await?);
    }
    Ok((damaged, api.store.lost_holders(None).await?))
}

async fn clocks(api: &Api) -> Vec<NodeClock> {
    let clock = async |name: String, link: Link| {
        let theirs = timeout(TIMEOUT, link.clock()).await.ok()??;
        let ahead_ms = theirs.0.checked_signed_diff(api.clock.now().0)?;
        Some(NodeClock { name, ahead_ms })
    };
    let nodes = api.policy.nodes().await.inspect_err(|error| {
        tracing::warn!(%error, "the health report lacks the clocks of the storage nodes");
    });
    let nodes = nodes.unwrap_or_default().into_iter();
    let clocks = join_all(nodes.map(|(name, _, link)| clock(name, link))).await;
    clocks.into_iter().flatten().collect()
}

/// Volunteers, tasks, results and disk space in each minute of the last day.
#[utoipa::path(get, path = "/api/v1/admin/history", tag = "admin",
    responses((status = 200, body = History), (status = 403, body = Problem)))]
pub(in super::super) async fn history(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
) -> Result<Json<History>, ApiError> {
    let now = sample(&api.background()).await?;
    let mut samples = api.store.samples(now.at_ms).await?;
    samples.push(now);
    Ok(Json(History { samples }))
}
