//! HTTP server of a storage node: the signed protocol of LEDGER.md section 5, the public reads, and
//! results for submitters while the coordinator is away.

mod answer;
mod blobs;
mod caller;
mod health;
mod submitter;
mod sums;
mod verbs;

use super::node::StorageNode;
use super::reads;
use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn, from_fn_with_state};
use axum::response::{IntoResponse as _, Response};
use axum::routing::{any, get, post};
use server::forwarded::{self, TrustedProxies};
use server::hosts::{ForeignHost, Hosts};
use server::nonces::Nonces;
use server::problem::{self, ApiError};
use server::rate::RateLimit;
use server::request_body::BodyMemory;
use server::trusted_proxy::TrustedProxy;
use shared::api::problem::ProblemCode;
use std::sync::Arc;
use tower_http::catch_panic::CatchPanicLayer;

/// Memory for request bodies, MiB: a few large blocks, and less for bodies whose signature can only
/// be checked at their end.
const PROVEN_BODIES_MIB: usize = 256;
const UNPROVEN_BODIES_MIB: usize = 64;

/// Settings of the HTTP server.
#[derive(Debug, Clone)]
pub struct ServerSettings {
    /// Days that outputs are kept after their job's end.
    pub keep_days: u32,
    /// Host names that the server answers to.
    pub hosts: Hosts,
    /// Proxies whose `X-Forwarded-For` is believed.
    pub trusted_proxies: Vec<TrustedProxy>,
    /// Whether it serves as the second aggregator of private sums.
    pub is_aggregator: bool,
    /// Whether it serves only the ledger and results, and not the leader or other storage nodes.
    pub is_read_only: bool,
}

impl Default for ServerSettings {
    fn default() -> Self {
        Self {
            keep_days: 30,
            hosts: Hosts::Any,
            trusted_proxies: Vec::new(),
            is_aggregator: false,
            is_read_only: false,
        }
    }
}

#[derive(Debug)]
struct StorageApi {
    node: Arc<StorageNode>,
    /// Nonces of submitters who read their own jobs.
    submitter_nonces: Nonces,
    /// Nonces of the leader and of storage nodes.
    member_nonces: Nonces,
    /// Nonces of the same members for blobs. A job may have a million blobs, which must not use up
    /// the nonces for blocks.
    blob_nonces: Nonces,
    bodies: BodyMemory,
    rate: RateLimit,
    settings: ServerSettings,
}

/// All routes of a storage node that runs on its own. `pages` answers for every other address.
pub fn router(node: Arc<StorageNode>, pages: Router, settings: ServerSettings) -> Router {
    let (reads, _) = reads::routes().split_for_parts();
    let reads = reads.route("/api/v1/jobs/{id}/proof", get(reads::proof));
    let reads = reads.with_state(reads::LedgerReads::of(node.clone()));
    let proxies = TrustedProxies::new(settings.trusted_proxies.clone());
    let api = Arc::new(StorageApi {
        node,
        submitter_nonces: Nonces::of_submitters(),
        member_nonces: Nonces::of_members(),
        blob_nonces: Nonces::of_members(),
        bodies: BodyMemory::new(PROVEN_BODIES_MIB, UNPROVEN_BODIES_MIB),
        rate: RateLimit::default(),
        settings,
    });
    let routes = if api.settings.is_read_only {
        Router::new()
    } else {
        protocol_routes()
    };
    routes
        .route("/api/v1/status", get(submitter::status))
        .route("/api/v1/jobs/{id}", get(submitter::job))
        .route("/api/v1/jobs/{id}/results", get(submitter::results))
        .route("/api/v1/blobs/{sha256}", get(submitter::blob))
        .route("/api/v1/programs/{program}", get(submitter::program))
        .route("/livez", get(async || "ok"))
        .route("/readyz", get(health::readyz))
        .route("/metrics", get(health::metrics))
        .route("/api/{*path}", any(submitter::elsewhere))
        .with_state(api.clone())
        .merge(reads)
        .merge(pages)
        // The last layer is the outermost: it sees a request first.
        .layer(from_fn_with_state(api.clone(), limit))
        .layer(from_fn_with_state(api, known_host))
        .layer(CatchPanicLayer::custom(problem::panicked))
        .layer(from_fn(problem::answer))
        .layer(from_fn_with_state(proxies, forwarded::client))
}

/// Routes for the leader and the other storage nodes.
fn protocol_routes() -> Router<Arc<StorageApi>> {
    Router::new()
        .route("/api/v1/storage/identity", post(verbs::identity))
        .route("/api/v1/storage/approved", post(verbs::approved))
        .route("/api/v1/storage/prepare", post(verbs::prepare))
        .route("/api/v1/storage/promised", post(verbs::promised))
        .route("/api/v1/storage/append", post(verbs::append))
        .route("/api/v1/storage/commit", post(verbs::commit))
        .route("/api/v1/storage/heartbeat", post(verbs::heartbeat))
        .route("/api/v1/storage/missing", post(verbs::missing))
        .route("/api/v1/storage/put", post(verbs::put))
        .route("/api/v1/storage/delete", post(verbs::delete))
        .route("/api/v1/storage/ownership", post(verbs::ownership))
        .route("/api/v1/storage/handover", post(verbs::handover))
        .route("/api/v1/storage/blocks", post(verbs::blocks))
        .route("/api/v1/storage/restored", post(verbs::restored))
        .route("/api/v1/storage/stolen", post(verbs::stolen))
        .route("/api/v1/storage/ended", post(verbs::ended))
        .route("/api/v1/storage/ends", post(verbs::ends))
        .route("/api/v1/storage/sums/offered", post(sums::offered))
        .route("/api/v1/storage/sums/open", post(sums::open))
        .route("/api/v1/storage/sums/verify", post(sums::verify))
        .route("/api/v1/storage/sums/total", post(sums::total))
        .route(
            "/api/v1/storage/blobs/{sha256}",
            get(blobs::get).put(blobs::put),
        )
}

/// Refuses requests for foreign host names, as a coordinator does.
async fn known_host(State(api): State<Arc<StorageApi>>, request: Request, next: Next) -> Response {
    let hosts = &api.settings.hosts;
    let Err(foreign) = hosts.check(request.uri(), request.headers()) else {
        return next.run(request).await;
    };
    let detail = match foreign {
        ForeignHost::NotLoopback(_) => format!(
            "{foreign}: only this machine can use this storage node; behind a proxy it is started with --trusted-proxy"
        ),
        _ => foreign.to_string(),
    };
    ApiError::new(ProblemCode::ForeignOrigin, detail).into_response()
}

/// Limits the requests of each address, as a coordinator does.
async fn limit(State(api): State<Arc<StorageApi>>, request: Request, next: Next) -> Response {
    if let Err(error) = api.rate.check(&request) {
        return error.into_response();
    }
    next.run(request).await
}
