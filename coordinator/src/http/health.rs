//! Health checks: `/livez` and `/readyz`.
//!
//! A lost storage quorum, a stalled ledger or an outage of the blob store does not make the leader
//! unready. A proxy would then cut everyone off from the only coordinator that can still take jobs
//! and show results. The answer and `/metrics` report them, and `?strict` turns them into a 503.

use super::extract::Query;
use super::{Api, ApiError};
use crate::background::blob_health;
use crate::sealer::StorageHealth;
use axum::extract::State;
use serde::Deserialize;
use shared::api::problem::ProblemCode;
use std::sync::Arc;

/// Query of `/readyz`.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(super) struct ReadyQuery {
    /// If present, the answer has one line for each check.
    verbose: Option<String>,
    /// If present, the answer is 503 also while too few storage nodes work, the ledger is stalled or
    /// the blob store does not work. For alerts, not for a proxy that looks for the leader.
    strict: Option<String>,
}

/// Whether the process runs.
///
/// Checks nothing else.
#[utoipa::path(get, path = "/livez", tag = "health", responses((status = 200, description = "It runs", body = String)))]
pub(super) async fn livez() -> &'static str {
    "ok\n"
}

/// Whether the coordinator can do its work: the store takes writes and the hub answers.
#[utoipa::path(get, path = "/readyz", tag = "health", params(ReadyQuery), responses(
    (status = 200, description = "It is ready", body = String),
    (status = 503, description = "It is not; the detail names each check", body = shared::api::problem::Problem),
))]
pub(super) async fn readyz(
    State(api): State<Arc<Api>>,
    Query(query): Query<ReadyQuery>,
) -> Result<String, ApiError> {
    let store = api.store.check_writable().await;
    let hub = match api.hub.totals().await {
        Err(_) => Err("has stopped"),
        Ok(totals) if totals.draining => Err("is stopping: it gives out no new task"),
        Ok(_) => Ok(()),
    };
    let mut lines = String::new();
    for (name, found) in [("store", store), ("hub", hub)] {
        lines.extend([name, ": ", found.err().unwrap_or("ok"), "\n"]);
    }
    let mut checks = Vec::new();
    // A proxy's check must not wait for a blob store that hangs.
    let is_thorough = query.verbose.is_some() || query.strict.is_some();
    if let Some(blobs) = api.store.blob_store().filter(|_| is_thorough) {
        let status = blob_health::store_status(&api.background(), blobs).await;
        checks.push(("blob store", status.err().map(str::to_owned)));
    }
    // There is none until the storage nodes were checked once.
    if let Some(health) = api.policy.health() {
        checks.push(("storage", lost_quorum(&health)));
        checks.push(("ledger", stall(&health)));
    }
    let mut faults = String::new();
    for (name, fault) in &checks {
        let line = [*name, ": ", fault.as_deref().unwrap_or("ok"), "\n"].concat();
        lines.push_str(&line);
        if fault.is_some() {
            faults.push_str(&line);
        }
    }
    let is_ready = store.is_ok() && hub.is_ok() && (faults.is_empty() || query.strict.is_none());
    if !is_ready {
        return Err(ApiError::later(ProblemCode::Busy, 5, lines));
    }
    Ok(if query.verbose.is_some() {
        lines
    } else {
        format!("ok\n{faults}")
    })
}

/// Describes a lost storage quorum; `None` while enough storage nodes work.
fn lost_quorum(health: &StorageHealth) -> Option<String> {
    (!health.has_quorum()).then(|| {
        format!(
            "{} of {} storage nodes work, {} are needed: nothing can be finished until more do",
            health.working(),
            health.nodes.len(),
            health.threshold
        )
    })
}

/// Describes a stalled ledger; `None` while it makes progress.
fn stall(health: &StorageHealth) -> Option<String> {
    let seconds = health.stalled_for?.as_secs();
    Some(format!(
        "entries wait, and no block was stored for {seconds} s"
    ))
}
