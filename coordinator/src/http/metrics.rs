//! Prometheus metrics (`/metrics`).

use super::auth::{Bearer, is_from_this_machine};
use super::status::task_counts;
use super::{Api, ApiError};
use crate::hub::{Totals, node_reputation};
use crate::sealer::NodeHealth;
use crate::store::StoreMetrics;
use axum::extract::State;
use axum::http::{Method, StatusCode};
use axum::response::IntoResponse;
use server::prometheus::{self, Text};
use shared::api::jobs::TaskCounts;
use shared::api::problem::Problem;
use shared::api::tokens::Scope;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// Upper bounds of the histogram's buckets, seconds.
const BUCKETS: [f64; 9] = [0.001, 0.005, 0.025, 0.1, 0.25, 1.0, 2.5, 10.0, 60.0];

/// Durations of requests by route, method and status.
#[derive(Debug, Default)]
pub(super) struct HttpMetrics {
    durations: Mutex<BTreeMap<(String, &'static str, u16), Histogram>>,
}

#[derive(Debug, Default)]
struct Histogram {
    buckets: [u64; BUCKETS.len()],
    count: u64,
    seconds: f64,
}

impl HttpMetrics {
    /// Counts one answered request. `route` is a pattern of the route table, so there are few
    /// different ones.
    pub(super) fn observe(&self, route: &str, method: &Method, status: StatusCode, took: Duration) {
        let key = (route.to_owned(), known(method), status.as_u16());
        // A poisoned lock still holds valid counts: nothing in here panics.
        let mut durations = self
            .durations
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        let histogram = durations.entry(key).or_default();
        let seconds = took.as_secs_f64();
        for (count, bound) in histogram.buckets.iter_mut().zip(BUCKETS) {
            *count += u64::from(seconds <= bound);
        }
        histogram.count += 1;
        histogram.seconds += seconds;
    }

    fn write(&self, text: &mut Text) {
        let name = "manyhands_http_request_duration_seconds";
        text.family(
            name,
            "histogram",
            "Time from a request to its answer's head.",
        );
        let durations = self
            .durations
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        for ((route, method, status), histogram) in durations.iter() {
            let labels = format!("route=\"{route}\",method=\"{method}\",status=\"{status}\"");
            for (count, bound) in histogram.buckets.iter().zip(BUCKETS) {
                let name = format!("{name}_bucket");
                text.sample(&name, &format!("{labels},le=\"{bound}\""), count);
            }
            let infinite = format!("{labels},le=\"+Inf\"");
            text.sample(&format!("{name}_bucket"), &infinite, histogram.count);
            text.sample(&format!("{name}_sum"), &labels, histogram.seconds);
            text.sample(&format!("{name}_count"), &labels, histogram.count);
        }
    }
}

/// Clients can invent methods, so unknown ones share one label.
fn known(method: &Method) -> &'static str {
    const KNOWN: [&str; 6] = ["GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS"];
    let known = KNOWN.into_iter().find(|name| method.as_str() == *name);
    known.unwrap_or("other")
}

/// Metrics in Prometheus's text format.
///
/// For requests from this machine, and for tokens with the scope `metrics:read`.
#[utoipa::path(get, path = "/metrics", tag = "health",
    responses((status = 200, content_type = "text/plain", body = String), (status = 401, body = Problem)))]
pub(super) async fn metrics(
    State(api): State<Arc<Api>>,
    parts: axum::http::request::Parts,
) -> Result<impl IntoResponse, ApiError> {
    if !is_from_this_machine(&api, &parts) {
        Bearer::of(&parts, &api)
            .await?
            .require(Scope::MetricsRead)?;
    }
    let mut text = Text::of_server(&parts.extensions);
    text.gauge(
        "manyhands_leading",
        "1 for the coordinator that leads, 0 for one that stands by.",
        1,
    );
    let totals = api.hub.totals().await?;
    // During an outage each of these waits for its timeout, and alerts need the other metrics.
    let blobs = async {
        if let Some(blobs) = api.store.blob_store() {
            blobs.write_metrics(&mut text).await;
        }
    };
    let ((), writable, tasks, figures) = tokio::join!(
        blobs,
        api.store.check_writable(),
        task_counts(&api, &totals),
        api.store.figures()
    );
    write_totals(&totals, tasks.as_ref().unwrap_or(&totals.tasks), &mut text);
    write_ledger(&api, &mut text);
    text.gauge(
        "manyhands_referee_lacks_key",
        "1 while the referee is switched on and cannot sign.",
        u8::from(api.referee_error.is_some()),
    );
    text.gauge(
        "manyhands_database_writable",
        "1 while the database takes writes; at 0 its disk is full, for example.",
        u8::from(writable.is_ok()),
    );
    match figures {
        Ok(figures) => write_store(&api, &figures, &mut text),
        Err(error) => tracing::warn!(%error, "the metrics of the database are left out"),
    }
    let folders = api.config.folders.iter();
    let folders: Vec<_> = folders.map(|one| (one.holds, one.path.as_path())).collect();
    server::disk::write_metrics(&folders, &mut text);
    api.downloads.write_metrics(&mut text);
    api.metrics.write(&mut text);
    Ok(([prometheus::HEADER], text.finish()))
}

/// Writes the metrics of the ledger and its storage nodes. There are none until the storage nodes
/// were checked once.
fn write_ledger(api: &Api, text: &mut Text) {
    let Some(health) = api.policy.health() else {
        return;
    };
    text.gauge(
        "manyhands_storage_quorum",
        "1 while enough storage nodes work; at 0 nothing can be finished.",
        u8::from(health.has_quorum()),
    );
    text.gauge(
        "manyhands_ledger_stalled",
        "1 while entries wait and no block is stored.",
        u8::from(health.stalled_for.is_some()),
    );
    text.gauge(
        "manyhands_storage_nodes_needed",
        "Storage nodes that are a quorum.",
        health.threshold,
    );
    let name = "manyhands_storage_nodes";
    text.family(name, "gauge", "Storage nodes of the ledger by state.");
    for (state, nodes) in [
        ("up", NodeHealth::Up),
        ("behind", NodeHealth::Behind),
        ("down", NodeHealth::Down),
    ] {
        text.sample(name, &format!("state=\"{state}\""), health.count(nodes));
    }
    let (blocks, entries) = (health.blocks, health.entries);
    text.gauge("manyhands_ledger_blocks", "Blocks that are stored.", blocks);
    text.gauge("manyhands_ledger_entries", "Entries in them.", entries);
}

fn write_store(api: &Api, figures: &StoreMetrics, text: &mut Text) {
    let bytes = figures.database_bytes;
    text.gauge("manyhands_database_bytes", "Size of the database.", bytes);
    let (count, bytes) = figures.large_blobs;
    text.gauge("manyhands_blobs", "Blobs of more than 64 KiB.", count);
    text.gauge(
        "manyhands_blob_bytes",
        "Size of the blobs of more than 64 KiB.",
        bytes,
    );
    let help = "Blobs of jobs, sources and programs that have no intact copy.";
    text.gauge("manyhands_blobs_lost", help, figures.lost_blobs);
    let help = "Deletions that the coordinator has not carried out yet.";
    text.gauge("manyhands_deletions_waiting", help, figures.deletions);
    text.family("manyhands_jobs", "gauge", "Recorded jobs by state.");
    for (state, jobs) in &figures.jobs {
        text.sample("manyhands_jobs", &format!("state=\"{state}\""), jobs);
    }
    let name = "manyhands_standing_jobs";
    text.family(name, "gauge", "Standing jobs by state.");
    for (state, standing_jobs) in &figures.standing_jobs {
        text.sample(name, &format!("state=\"{state}\""), standing_jobs);
    }
    let name = "manyhands_results_taken_total";
    let help = "Tasks that took the result of an earlier job and were not run.";
    text.family(name, "counter", help);
    text.sample(name, "", figures.taken_results);
    let now = api.clock.now();
    let banned = figures.once_banned.iter();
    let banned = banned.filter(|node| node_reputation(node, now).1.banned_until_ms.is_some());
    text.gauge(
        "manyhands_banned_nodes",
        "Volunteers that are banned now.",
        banned.count(),
    );
}

fn write_totals(totals: &Totals, tasks: &TaskCounts, text: &mut Text) {
    text.family("manyhands_ws_connections", "gauge", "Connected volunteers.");
    text.sample("manyhands_ws_connections", "", totals.nodes.connected);
    text.family("manyhands_nodes", "gauge", "Connected volunteers by state.");
    let computing = totals.nodes.computing;
    let idle = totals.nodes.connected.saturating_sub(computing);
    text.sample("manyhands_nodes", "state=\"computing\"", computing);
    text.sample("manyhands_nodes", "state=\"idle\"", idle);
    text.family(
        "manyhands_tasks",
        "gauge",
        "Tasks of unfinished jobs by state.",
    );
    for (state, count) in [
        ("waiting", tasks.waiting),
        ("running", tasks.running),
        ("voted", tasks.voted),
        ("accepted", tasks.accepted),
        ("stored", tasks.stored),
        ("failed", tasks.failed),
    ] {
        text.sample("manyhands_tasks", &format!("state=\"{state}\""), count);
    }
    let help =
        "Jobs that admit no new keys because the referee cannot keep up with their disputes.";
    text.gauge(
        "manyhands_jobs_behind_referee",
        help,
        totals.jobs_behind_referee,
    );
    for (name, help, count) in [
        (
            "manyhands_early_assignments_total",
            "Runs that were late at the end of a job, so that their seats were given out again.",
            totals.late_runs,
        ),
        (
            "manyhands_late_votes_total",
            "Votes that came after the verdict, agreed and were credited.",
            totals.late_votes,
        ),
    ] {
        text.family(name, "counter", help);
        text.sample(name, "", count);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_counted_in_every_bucket_that_holds_it() {
        let metrics = HttpMetrics::default();
        let took = Duration::from_millis(3);
        metrics.observe("/livez", &Method::GET, StatusCode::OK, took);
        let mut text = Text::default();
        metrics.write(&mut text);
        let text = text.finish();
        let labels = "route=\"/livez\",method=\"GET\",status=\"200\"";
        let name = "manyhands_http_request_duration_seconds";
        for line in [
            format!("{name}_bucket{{{labels},le=\"0.001\"}} 0"),
            format!("{name}_bucket{{{labels},le=\"0.005\"}} 1"),
            format!("{name}_bucket{{{labels},le=\"+Inf\"}} 1"),
            format!("{name}_count{{{labels}}} 1"),
        ] {
            assert!(text.lines().any(|found| found == line), "{line}\n{text}");
        }
    }

    #[test]
    fn an_invented_method_is_not_a_label() {
        assert_eq!(known(&Method::from_bytes(b"BREW").unwrap()), "other");
    }
}
