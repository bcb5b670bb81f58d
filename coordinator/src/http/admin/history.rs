//! The load of the last day (`GET admin/history`), for charts that need no Prometheus.

use super::super::Api;
use super::super::auth::Admin;
use super::super::error::ApiError;
use axum::Json;
use axum::extract::State;
use shared::api::health::{History, Sample};
use shared::api::problem::Problem;
use std::sync::Arc;
use std::time::Duration;

const SAMPLE_EVERY: Duration = Duration::from_mins(1);

/// Volunteers, tasks, results and disk space in each minute of the last day.
#[utoipa::path(get, path = "/api/v1/admin/history", tag = "admin", security(("token" = ["admin"])),
    responses((status = 200, body = History), (status = 403, body = Problem)))]
pub(in super::super) async fn history(
    State(api): State<Arc<Api>>,
    Admin(_token): Admin,
) -> Result<Json<History>, ApiError> {
    let now = sample(&api).await?;
    let mut samples = api.store.samples(now.at_ms).await?;
    samples.push(now);
    Ok(Json(History { samples }))
}

/// Stores a sample every minute. Never returns.
pub(in super::super) async fn record(api: &Api) {
    loop {
        let stored = async { Ok::<_, ApiError>(api.store.sample_add(&sample(api).await?).await?) };
        if let Err(error) = stored.await {
            tracing::debug!(?error, "the load cannot be recorded");
        }
        tokio::time::sleep(SAMPLE_EVERY).await;
    }
}

async fn sample(api: &Api) -> Result<Sample, ApiError> {
    let totals = api.hub.totals().await?;
    let disks = api.room.health();
    let used = disks
        .iter()
        .map(|disk| disk.size_bytes.saturating_sub(disk.free_bytes));
    Ok(Sample {
        at_ms: api.clock.now(),
        volunteers: totals.nodes.connected,
        tasks: totals.tasks.waiting.saturating_add(totals.tasks.running),
        results: api.store.results_so_far().await?,
        disk_bytes: used.fold(0, u64::saturating_add),
    })
}
