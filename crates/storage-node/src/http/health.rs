//! `/readyz` and `/metrics` of a storage node. They reveal nothing that is not public.

use super::StorageApi;
use axum::extract::State;
use axum::http::Extensions;
use axum::response::IntoResponse;
use server::problem::ApiError;
use server::prometheus::{self, Text};
use shared::api::problem::ProblemCode;
use std::sync::Arc;

/// Whether the node can acknowledge blocks: its database and its blob store take writes, and it is
/// not wiped.
pub(super) async fn readyz(State(api): State<Arc<StorageApi>>) -> Result<&'static str, ApiError> {
    let not_ready = |why: &str| ApiError::later(ProblemCode::Busy, 5, why);
    api.node.check_writable().await.map_err(not_ready)?;
    let blobs = api.node.blob_store().check().await;
    blobs.map_err(|why| not_ready(&format!("its blob store: {why}")))?;
    if api.node.identity().wiped {
        return Err(not_ready(
            "it has lost its database and recovers from the other storage nodes",
        ));
    }
    Ok("ok\n")
}

/// Metrics in Prometheus's text format.
pub(super) async fn metrics(
    State(api): State<Arc<StorageApi>>,
    extensions: Extensions,
) -> Result<impl IntoResponse, ApiError> {
    let identity = api.node.identity();
    let mut text = Text::of_server(&extensions);
    text.gauge(
        "manyhands_database_writable",
        "1 while the database takes writes; at 0 its disk is full, for example.",
        u8::from(api.node.check_writable().await.is_ok()),
    );
    let bytes = api.node.database_bytes().await?;
    text.gauge("manyhands_database_bytes", "Size of the database.", bytes);
    let (count, bytes) = api.node.db().object_sizes().await?;
    text.gauge("manyhands_blobs", "Blobs of more than 64 KiB.", count);
    text.gauge(
        "manyhands_blob_bytes",
        "Size of the blobs of more than 64 KiB.",
        bytes,
    );
    let store = api.node.blob_store();
    store.write_metrics(&mut text).await;
    let mut folders = vec![("database", api.node.directory())];
    folders.extend(store.location().folder().map(|folder| ("blobs", folder)));
    server::disk::write_metrics(&folders, &mut text);
    text.gauge(
        "manyhands_storage_wiped",
        "1 while the node recovers from the loss of its database.",
        u8::from(identity.wiped),
    );
    text.gauge(
        "manyhands_ledger_blocks",
        "Blocks that this node has committed.",
        identity.place.next_height,
    );
    text.gauge(
        "manyhands_ledger_entries",
        "Entries in them.",
        identity.place.size,
    );
    Ok(([prometheus::HEADER], text.finish()))
}
