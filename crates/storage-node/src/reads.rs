//! Public routes of the ledger (LEDGER.md section 3). A storage node in this process answers them,
//! or they are forwarded to a remote one. Readers check hashes and cosignatures, so any node may
//! answer.
//!
//! Readers get the newest certified checkpoint of all nodes. A node that was away or wiped has an
//! older one for a while, which readers would take for a rollback.

mod blocks;
mod compressed;
mod entries;
mod find;
mod forward;
mod growth;
mod head;
mod notices;
mod proof;
mod tiles;

use crate::error::StorageError;
use crate::link::Link;
use crate::links::Links;
use crate::node::StorageNode;
use crate::remote::FormHeader;
use crate::wire::Refusal;
use axum::body::Bytes;
use axum::http::Uri;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use axum::routing::get;
use compressed::CompressedBundles;
use forward::Elsewhere;
use futures_util::StreamExt as _;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
pub use proof::BundleQuery;
pub(super) use proof::proof;
use server::problem::ApiError;
use shared::api::problem::ProblemCode;
use std::sync::Arc;
use std::time::Duration;
use utoipa::OpenApi as _;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// Caching of what was cosigned, which never changes.
const FOR_EVER: &str = "public, max-age=31536000, immutable";
/// Caching of what changes as the log grows.
const FRESH: &str = "no-cache";

/// How long to wait for the other nodes after the first answer.
const OTHERS: Duration = Duration::from_millis(500);

/// Where the ledger is read; cheap to clone.
#[derive(Debug, Clone)]
pub struct LedgerReads {
    source: Source,
    leader: Option<Arc<dyn LeaderRecords>>,
    compressed: Arc<CompressedBundles>,
}

#[derive(Debug, Clone)]
enum Source {
    Node(Arc<StorageNode>),
    OfPolicy(Links),
}

/// What the leader knows without its storage nodes.
pub trait LeaderRecords: std::fmt::Debug + Send + Sync {
    /// The certified checkpoint of the newest stored block.
    fn newest_checkpoint(&self) -> BoxFuture<'_, Option<String>>;
}

/// The storage nodes that answer a request.
enum ReadFrom {
    /// Not empty.
    Nodes(Vec<Arc<StorageNode>>),
    Elsewhere(Elsewhere),
}

impl LedgerReads {
    /// Reads from one node of this process.
    pub fn of(node: Arc<StorageNode>) -> Self {
        Self::new(Source::Node(node))
    }

    /// Reads from the nodes of this process that take part. Without any, reads from remote nodes.
    pub fn from_links(links: Links) -> Self {
        Self::new(Source::OfPolicy(links))
    }

    /// Asks the `leader` for the newest checkpoint whenever too few nodes answer.
    #[must_use]
    pub fn with_leader(mut self, leader: Arc<dyn LeaderRecords>) -> Self {
        self.leader = Some(leader);
        self
    }

    fn new(source: Source) -> Self {
        Self {
            source,
            leader: None,
            compressed: Arc::default(),
        }
    }

    /// Returns the first complete answer of a node in this process, or forwards the request.
    async fn answer<F>(
        &self,
        uri: &Uri,
        form: Option<&FormHeader>,
        of_node: impl Fn(Arc<StorageNode>) -> F,
    ) -> Result<Response, ApiError>
    where
        F: Future<Output = Result<Response, ApiError>>,
    {
        match self.read_from() {
            ReadFrom::Nodes(nodes) => {
                let mut without = Without::default();
                for node in &nodes {
                    if let Some(answer) = without.unless_missing(node, of_node(node.clone()).await)
                    {
                        return answer;
                    }
                }
                Err(without.error())
            }
            ReadFrom::Elsewhere(nodes) => forward::get(&nodes, uri, form).await,
        }
    }

    /// Asks a reader to wait for what every ledger has once its first block is certified. That is
    /// soon after the first start. A storage node that runs on its own may have no ledger at all.
    fn wait_for_first_block(&self, error: ApiError) -> ApiError {
        let has_ledger = match &self.source {
            Source::Node(node) => node.view().chain.is_some(),
            Source::OfPolicy(_) => true,
        };
        match error {
            ApiError::Refused(refusal) if has_ledger && refusal.code == ProblemCode::NotFound => {
                let detail = "the ledger's first block is not certified yet; try again";
                ApiError::later(ProblemCode::Busy, 1, detail)
            }
            error => error,
        }
    }

    /// Chooses the nodes for one request.
    fn read_from(&self) -> ReadFrom {
        let known = match &self.source {
            Source::Node(node) => return ReadFrom::Nodes(vec![node.clone()]),
            Source::OfPolicy(known) => known,
        };
        let links = known.get();
        let embedded = links.iter().filter_map(|link| match link {
            Link::Embedded(node) => Some(node.clone()),
            Link::Remote(_) | Link::Keyless(_) => None,
        });
        let embedded: Vec<Arc<StorageNode>> = embedded.collect();
        // A wiped node has only a part of the ledger until it has recovered, and a node whose
        // database is damaged will be wiped.
        let whole = embedded
            .iter()
            .filter(|node| !node.view().wiped && !node.damage.affects_database());
        let whole: Vec<Arc<StorageNode>> = whole.cloned().collect();
        if !whole.is_empty() {
            return ReadFrom::Nodes(whole);
        }
        if embedded.is_empty() || links.iter().any(|link| matches!(link, Link::Remote(_))) {
            let conclusive = known.conclusive();
            return ReadFrom::Elsewhere(Elsewhere { links, conclusive });
        }
        ReadFrom::Nodes(embedded)
    }

    /// `None` when the ledger is read from one storage node alone, or no node gives a certified
    /// checkpoint.
    async fn newest(&self) -> Option<String> {
        let Source::OfPolicy(known) = &self.source else {
            return None;
        };
        let links = match self.read_from() {
            ReadFrom::Nodes(nodes) => nodes.into_iter().take(1).map(Link::Embedded).collect(),
            ReadFrom::Elsewhere(nodes) => nodes.links,
        };
        let mut asked: FuturesUnordered<_> = links.iter().map(Link::checkpoint).collect();
        let mut answers = 0;
        loop {
            let answer = if answers > 0 {
                tokio::time::timeout(OTHERS, asked.next())
                    .await
                    .ok()
                    .flatten()
            } else {
                asked.next().await
            };
            match answer {
                Some(Ok(Some(checkpoint))) => {
                    known.remember_checkpoint(checkpoint);
                    answers += 1;
                }
                Some(Ok(None)) => {}
                Some(Err(error)) => tracing::debug!(%error, "asking for the newest checkpoint"),
                None => break,
            }
        }
        if answers == 0 {
            return None;
        }

        // All nodes that have answered may be behind.
        if answers < known.conclusive().min(links.len())
            && let Some(leader) = &self.leader
            && let Some(checkpoint) = leader.newest_checkpoint().await
        {
            known.remember_checkpoint(checkpoint);
        }
        known.newest()
    }
}

/// Why the nodes that were asked so far gave no answer. One of them may have a damaged record, or
/// not have the record yet.
#[derive(Debug, Default)]
struct Without {
    missing: Option<ApiError>,
    failed: Option<ApiError>,
}

impl Without {
    /// Returns a node's answer, or `None` when another node may have a better one.
    fn unless_missing<T>(
        &mut self,
        node: &StorageNode,
        answer: Result<T, ApiError>,
    ) -> Option<Result<T, ApiError>> {
        match answer {
            Err(ApiError::Refused(refusal)) if refusal.code == ProblemCode::NotFound => {
                self.missing = Some(ApiError::Refused(refusal));
            }
            Err(ApiError::Refused(refusal)) if refusal.code == ProblemCode::Busy => {
                self.failed = Some(ApiError::Refused(refusal));
            }
            Err(ApiError::Internal(error)) => {
                tracing::warn!(storage.node = node.name(), %error, "the ledger cannot be read here");
                self.failed = Some(ApiError::Internal(error));
            }
            answer => return Some(answer),
        }
        None
    }

    /// A record counts as missing only when every node says so.
    fn error(self) -> ApiError {
        let error = self.failed.or(self.missing);
        error.unwrap_or_else(|| ApiError::not_found("record"))
    }
}

impl From<StorageError> for ApiError {
    fn from(error: StorageError) -> Self {
        match error {
            StorageError::Refused(Refusal::Limit(words)) => {
                Self::new(ProblemCode::InvalidRequest, words)
            }
            StorageError::Refused(refusal) => Self::new(ProblemCode::NotFound, refusal.to_string()),
            StorageError::Later(_) => Self::later(ProblemCode::Busy, 1, error.to_string()),
            error => Self::internal(error),
        }
    }
}

/// Tile paths have any depth, which OpenAPI cannot express, so their route is described separately.
#[derive(utoipa::OpenApi)]
#[openapi(paths(tiles::tile))]
struct Tiles;

/// The routes. They have a state of their own, so that they are compiled once for all servers.
pub fn routes() -> OpenApiRouter<LedgerReads> {
    OpenApiRouter::with_openapi(Tiles::openapi())
        .route("/api/v1/ledger/tile/{*path}", get(tiles::tile))
        .routes(routes!(head::checkpoint))
        .routes(routes!(head::policy))
        .routes(routes!(head::certificate))
        .routes(routes!(blocks::list))
        .routes(routes!(blocks::one))
        .routes(routes!(entries::entry))
        .routes(routes!(entries::proof))
        .routes(routes!(entries::of_node))
        .routes(routes!(find::find))
        .routes(routes!(notices::evidence))
        .routes(routes!(notices::restored))
}

fn bytes(media_type: &'static str, caching: &'static str, body: impl Into<Bytes>) -> Response {
    let headers = [(CONTENT_TYPE, media_type), (CACHE_CONTROL, caching)];
    (headers, body.into()).into_response()
}

fn text(caching: &'static str, body: String) -> Response {
    bytes("text/plain; charset=utf-8", caching, body.into_bytes())
}

fn json<T: serde::Serialize>(caching: &'static str, value: T) -> Response {
    ([(CACHE_CONTROL, caching)], axum::Json(value)).into_response()
}

/// Parses a number in a path.
fn number(text: &str, what: &str) -> Result<u64, ApiError> {
    let number = text.parse();
    number.map_err(|_| {
        let detail = format!("{what} is a number from 0, not {text:?}");
        ApiError::new(ProblemCode::InvalidRequest, detail)
    })
}
