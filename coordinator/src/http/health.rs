//! Health checks: `/livez` and `/readyz`.
//!
//! A lost storage quorum does not make the leader unready. A proxy would then cut everyone off from
//! the only coordinator that can still take jobs and show results. The answer and `/metrics` report
//! the loss, and `?strict` turns it into a 503.

use super::Api;
use super::error::ApiError;
use super::extract::Query;
use axum::extract::State;
use serde::Deserialize;
use shared::api::problem::ProblemCode;
use std::fmt::Write as _;
use std::sync::Arc;

/// Query of `/readyz`.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
pub(super) struct ReadyQuery {
    /// If present, the answer has one line for each check.
    verbose: Option<String>,
    /// If present, the answer is 503 also while too few storage nodes work. For alerts, not for a
    /// proxy that looks for the leader.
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
    let lost = lost_quorum(&api);
    match (&lost, api.policy.health()) {
        (Some(lost), _) => lines.push_str(lost),
        (None, Some(_)) => lines.push_str("storage: ok\n"),
        // The storage nodes were not checked yet.
        (None, None) => {}
    }
    let is_ready = store.is_ok() && hub.is_ok() && (lost.is_none() || query.strict.is_none());
    if !is_ready {
        return Err(ApiError::later(ProblemCode::Busy, 5, lines));
    }
    Ok(if query.verbose.is_some() {
        lines
    } else {
        format!("ok\n{}", lost.unwrap_or_default())
    })
}

/// Describes a lost storage quorum; `None` while enough storage nodes work.
fn lost_quorum(api: &Api) -> Option<String> {
    let health = api.policy.health().filter(|health| !health.has_quorum())?;
    let mut line = String::new();
    writeln!(
        line,
        "storage: {} of {} storage nodes work, {} are needed: nothing can be finished until more do",
        health.working(),
        health.nodes.len(),
        health.threshold
    )
    .expect("writing to a String cannot fail");
    Some(line)
}
