//! HTTP API (DESIGN.md section 6): routes by audience, one file for each group of endpoints.
//!
//! `shared::api::routes` says who may call each route, and the extractors in `auth` and `posted`
//! enforce it. `layers` turns every error into problem+json.

mod accounts;
mod admin;
mod auth;
mod blobs;
mod client_downloads;
mod cross_origin;
mod cursor;
mod deletions;
mod download;
mod event_stream;
mod expiry;
mod extract;
mod follower;
mod health;
mod invitations;
mod jobs;
mod layers;
mod ledger_features;
mod metrics;
mod node_statement;
mod nodes;
mod openapi;
mod origin;
mod plain_text;
mod posted;
mod posting;
mod preview;
mod profile;
mod programs;
mod projects;
mod quotas;
mod receipts;
mod recent;
mod shares;
mod signed_body;
mod sources;
mod standing_jobs;
mod status;
mod sums;
mod teams;
mod token;
mod verdict;

pub use client_downloads::{DownloadFolder, DownloadFolderError};
pub use follower::{Follower, FollowerConfig};
use jobs::audience::Audience;
use jobs::page_cache::PageCache;
use jobs::picture::SmallPicture;
use jobs::progress::FollowedJob;
use jobs::proof::BundleKey;
use jobs::results::ResultsKey;
pub use openapi::document;
pub use posting::approval_code;
use programs::RewriteQueue;
use recent::RecentAnswers;
pub use server::hosts::Hosts;
pub use server::trusted_proxy::TrustedProxy;
use shares::PublicShares;
pub use token::{OwnToken, mint as mint_token};

use crate::background::{self, deletions::Deleting};
use crate::hub::{Hub, HubStopped};
use crate::sealer::StorageMembership;
use crate::space::{Accounts, Ballast, Folder, Room};
use crate::standing_jobs::events::Notifier;
use crate::store::{Lease, Store, StoreError};
use axum::Router;
use axum::middleware::{from_fn, from_fn_with_state};
use platform::clock::Clock;
use server::forwarded::{self, TrustedProxies};
use server::nonces::Nonces;
use server::problem::{self, ApiError};
use server::rate::RateLimit;
use server::request_body::BodyMemory;
use server::slots::Slots;
use shared::api::Page;
use shared::api::embedding::ProjectCard;
use shared::api::problem::ProblemCode;
use shared::api::public::PublicJob;
use shared::api::quotas::Quota;
use shared::api::status::{DayCounts, Operator, ServerLimits, Submitters};
use shared::api::verdict::Level;
use shared::crypto::SecretKey;
use shared::ids::{ChainId, Digest, JobId, LeaderKey};
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Once};
use storage_node::reads::{self, LedgerReads};
use tower_http::catch_panic::CatchPanicLayer;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// Maximum number of open event streams. Each holds a batch of events and queries the store when
/// its job changes.
const MAX_STREAMS: usize = 4096;
/// The same for one key or token. Each open page of a job has one.
const MAX_STREAMS_PER_CALLER: usize = 64;
/// Memory for jobs whose progress somebody follows, bytes.
const FOLLOWED_BYTES: u64 = 256 << 20;
/// Jobs whose listing and link are kept.
const MAX_AUDIENCES: u64 = 256;
/// Memory for pages of results that visitors share, bytes, and the same for their proof bundles.
/// That is room for some 40,000 small results.
const PAGE_CACHE_BYTES: u64 = 64 << 20;
/// Pictures of jobs that are kept. Each may take 6 MB.
const MAX_PICTURES: u64 = 16;
/// Pages of the public list that are kept. Each may have a hundred jobs.
const MAX_PUBLIC_PAGES: u64 = 16;
/// Jobs and versions whose verdict is kept for the headers of answers.
const MAX_LEVELS: u64 = 1024;
/// Views of projects that are kept. Each may take 250 kB.
const MAX_PROJECTS: u64 = 64;
/// Memory for request bodies, MiB: room for eight of the largest jobs (57 MiB each), and for two
/// whose signature can only be checked after the whole body.
const PROVEN_BODIES_MIB: usize = 464;
const UNPROVEN_BODIES_MIB: usize = 116;

/// Settings of the API.
#[derive(Debug, Clone)]
pub struct ApiConfig {
    /// Who may post jobs and programs.
    pub submitters: Submitters,
    /// The coordinator's limits.
    pub limits: ServerLimits,
    /// Proxies whose `X-Forwarded-For` is believed.
    pub trusted_proxies: Vec<TrustedProxy>,
    /// Host names that the server answers to.
    pub hosts: Hosts,
    /// The quota of keys without one of their own.
    pub quota: Quota,
    /// The folders of this machine that uploads end up in.
    pub folders: Vec<Folder>,
    /// The data directory, which records its last backup.
    pub data: PathBuf,
    /// Disk space for admins, if the database is on this machine.
    pub ballast: Option<Ballast>,
    /// The admin token in the data directory.
    pub own_token: Option<OwnToken>,
    /// Addresses of the pages for other machines. Only the operator is told.
    pub addresses: Vec<String>,
    /// Beginning of the pages' addresses, if the operator has named it.
    pub public_origin: Option<String>,
    /// Scheme of the address on which the coordinator listens.
    pub scheme: &'static str,
    /// Hash of the code with which one browser can have its key approved. The operator gets a link
    /// with the code.
    pub approval_code: Digest,
    /// Who runs the coordinator.
    pub operator: Operator,
    /// The archives and wheels that it offers.
    pub downloads: DownloadFolder,
    /// Number of volunteers that run in this process.
    pub own_volunteers: u16,
}

/// The ledger that this coordinator leads.
#[derive(Debug, Clone)]
pub struct Ledger {
    /// SHA-256 of the ledger's origin.
    pub chain: ChainId,
    /// The ledger's name.
    pub origin: String,
    /// The leader's key. It signs withdrawals by an admin.
    pub leader: SecretKey,
    /// The leader's keys that were replaced. They may be stolen.
    pub former_leaders: Vec<LeaderKey>,
    /// Why the referee cannot sign, unless the operator has switched it off.
    pub referee_error: Option<String>,
    /// The lease under which this coordinator leads. Entries for the ledger are written only while
    /// it is held.
    pub lease: Lease,
}

/// State shared by all handlers.
#[derive(Debug)]
pub struct Api {
    store: Store,
    hub: Hub,
    reads: LedgerReads,
    policy: Arc<StorageMembership>,
    clock: Clock,
    chain: ChainId,
    origin: String,
    leader: SecretKey,
    former_leaders: Vec<LeaderKey>,
    referee_error: Option<String>,
    lease: Lease,
    config: ApiConfig,
    /// Whether a key was approved with the code.
    is_code_used: AtomicBool,
    metrics: metrics::HttpMetrics,
    nonces: Nonces,
    /// Kept apart from those of submitters, because anybody can sign an inquiry and fill them.
    inquiry_nonces: Nonces,
    rate: RateLimit,
    appeals: jobs::doubts::AppealLimits,
    /// Done once a request has come through a proxy that does not say so.
    silent_proxy: Once,
    streams: Arc<Slots<String>>,
    bodies: BodyMemory,
    rewriting: RewriteQueue,
    followed: RecentAnswers<JobId, FollowedJob>,
    audiences: RecentAnswers<JobId, Audience>,
    results: PageCache<ResultsKey>,
    bundles: PageCache<BundleKey>,
    pictures: RecentAnswers<JobId, Option<SmallPicture>>,
    public_jobs: RecentAnswers<String, Option<Page<PublicJob>>>,
    projects: RecentAnswers<String, projects::FollowedProject>,
    cards: RecentAnswers<String, Option<ProjectCard>>,
    last_day: RecentAnswers<(), DayCounts>,
    levels: RecentAnswers<Digest, Option<Level>>,
    surveys: verdict::Surveys,
    shares: PublicShares,
    standing_events: Notifier,
    room: Room,
    accounts: Accounts,
    deleting: Deleting,
    downloads: download::Downloads,
    sums: sums::SumsState,
    /// Locked while a job is paused or resumed, or gets another priority. The hub must hear of two
    /// changes in the order in which they were stored.
    job_control: tokio::sync::Mutex<()>,
    /// Locked while a node's groups are read and passed to the hub, so that a stale list cannot
    /// undo a removal.
    regrouping: tokio::sync::Mutex<()>,
    telling_stolen_keys: tokio::sync::Mutex<()>,
    told_job_ends: tokio::sync::Mutex<background::job_ends::Told>,
}

impl Api {
    pub fn new(
        store: Store,
        hub: Hub,
        reads: LedgerReads,
        policy: Arc<StorageMembership>,
        clock: Clock,
        ledger: Ledger,
        config: ApiConfig,
    ) -> Arc<Self> {
        Arc::new(Self {
            store,
            hub,
            reads,
            policy,
            clock,
            chain: ledger.chain,
            origin: ledger.origin,
            leader: ledger.leader,
            former_leaders: ledger.former_leaders,
            referee_error: ledger.referee_error,
            lease: ledger.lease,
            room: Room::new(&config.folders),
            config,
            is_code_used: AtomicBool::default(),
            metrics: metrics::HttpMetrics::default(),
            nonces: Nonces::of_submitters(),
            inquiry_nonces: Nonces::of_submitters(),
            rate: RateLimit::default(),
            appeals: jobs::doubts::AppealLimits::default(),
            silent_proxy: Once::new(),
            streams: Slots::new(MAX_STREAMS, MAX_STREAMS_PER_CALLER),
            bodies: BodyMemory::new(PROVEN_BODIES_MIB, UNPROVEN_BODIES_MIB),
            rewriting: RewriteQueue::default(),
            followed: RecentAnswers::new(FOLLOWED_BYTES),
            audiences: RecentAnswers::new(MAX_AUDIENCES),
            results: PageCache::new(PAGE_CACHE_BYTES),
            bundles: PageCache::new(PAGE_CACHE_BYTES),
            pictures: RecentAnswers::new(MAX_PICTURES),
            public_jobs: RecentAnswers::new(MAX_PUBLIC_PAGES),
            projects: RecentAnswers::new(MAX_PROJECTS),
            cards: RecentAnswers::new(MAX_PROJECTS),
            last_day: RecentAnswers::new(1),
            levels: RecentAnswers::new(MAX_LEVELS),
            surveys: verdict::Surveys::default(),
            shares: PublicShares::default(),
            standing_events: Notifier::default(),
            accounts: Accounts::default(),
            deleting: Deleting::default(),
            downloads: download::Downloads::default(),
            sums: sums::SumsState::default(),
            job_control: tokio::sync::Mutex::default(),
            regrouping: tokio::sync::Mutex::default(),
            telling_stolen_keys: tokio::sync::Mutex::default(),
            told_job_ends: tokio::sync::Mutex::default(),
        })
    }

    fn background(&self) -> background::Context<'_> {
        background::Context {
            store: &self.store,
            hub: &self.hub,
            lease: &self.lease,
            clock: &self.clock,
            chain: self.chain,
            leader: &self.leader,
            policy: &self.policy,
            keep_days: self.config.limits.keep_days,
            quota: self.config.quota,
            accounts: &self.accounts,
            room: &self.room,
            ballast: self.config.ballast.as_ref(),
            deleting: &self.deleting,
            sums_due: &self.sums.due,
            telling_stolen_keys: &self.telling_stolen_keys,
            told_job_ends: &self.told_job_ends,
        }
    }

    /// Call this before a write that must work on a full disk.
    fn make_room(&self) {
        if let Some(ballast) = &self.config.ballast {
            ballast.release();
        }
    }

    /// The audit log is permanent, so `detail` must not have names or notes about people.
    async fn audit(
        &self,
        actor: &str,
        action: &'static str,
        detail: &str,
    ) -> Result<(), StoreError> {
        let now = self.clock.now();
        self.store.audit(actor, action, detail, now).await
    }
}

impl From<HubStopped> for ApiError {
    fn from(_: HubStopped) -> Self {
        let detail = "the coordinator is stopping; try again when it is back";
        Self::later(ProblemCode::Draining, 5, detail)
    }
}

impl From<StoreError> for ApiError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Fenced => {
                let detail = "another coordinator leads now; try again there";
                Self::later(ProblemCode::NotLeader, 5, detail)
            }
            StoreError::BlobLost(sha256) => Self::lost(format!(
                "the server has no intact copy of the blob {sha256}; run the job or publish the data again, or ask the operator for a backup"
            )),
            StoreError::BlobDamaged(..) => Self::later(ProblemCode::Busy, 5, error.to_string()),
            other => Self::internal(other),
        }
    }
}

/// All routes except the volunteers' socket. `others` has the routes of other parts (the socket,
/// the web UI), which get the same headers, request ids and errors.
///
/// Serve it with `into_make_service_with_connect_info::<SocketAddr>()`. Without the peer's address
/// there are no rate limits, and no request counts as made on this machine.
pub fn router(api: Arc<Api>, others: Router) -> Router {
    let ledger = reads::routes().with_state(api.reads.clone());
    let (routes, mut document) = routes().merge(ledger).split_for_parts();
    openapi::complete(&mut document);
    let proxies = TrustedProxies::new(api.config.trusted_proxies.clone());
    routes
        .with_state(api.clone())
        .merge(openapi::docs(document))
        .merge(others)
        // The last layer is the outermost: it sees a request first.
        .layer(from_fn_with_state(api.clone(), cross_origin::allow))
        .layer(from_fn_with_state(api.clone(), layers::limit_rate))
        .layer(from_fn_with_state(api.clone(), origin::known_host))
        .layer(CatchPanicLayer::custom(problem::panicked))
        .layer(from_fn_with_state(api, layers::finish))
        .layer(from_fn_with_state(proxies, forwarded::client))
        .layer(from_fn(follower::refuse_as_leader))
}

/// Runs standing jobs and the other background work on the parts of this API. Never returns.
pub async fn work(api: Arc<Api>) {
    let context = api.background();
    tokio::join!(
        standing_jobs::admission::run_standing_jobs(&api),
        background::run(&context, api.as_ref()),
    );
}

/// Gives the pages what only the coordinator knows: link previews, and who may frame a card.
pub fn complete_pages(api: Arc<Api>, pages: Router) -> Router {
    pages
        .layer(from_fn_with_state(api.clone(), preview::add))
        .layer(from_fn_with_state(api, projects::card::add_frame_ancestors))
}

/// Routes that are in the OpenAPI document, except those of the ledger.
fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::with_openapi(openapi::head())
        // Everyone
        .routes(routes!(status::status))
        .routes(routes!(status::operator))
        .routes(routes!(client_downloads::list))
        .routes(routes!(client_downloads::file))
        .routes(routes!(programs::show::list, programs::publish::publish))
        .routes(routes!(programs::show::get))
        .routes(routes!(programs::withdraw::withdraw))
        .routes(routes!(programs::notes::set))
        .routes(routes!(programs::preload::list))
        .routes(routes!(nodes::list))
        .routes(routes!(nodes::one))
        .routes(routes!(nodes::set_name))
        .routes(routes!(nodes::supply))
        .routes(routes!(nodes::jobs))
        .routes(routes!(receipts::entry))
        .routes(routes!(profile::read))
        .routes(routes!(accounts::one))
        .routes(routes!(accounts::link))
        .routes(routes!(teams::one))
        .routes(routes!(teams::join))
        .routes(routes!(invitations::accept))
        .routes(routes!(health::livez))
        .routes(routes!(health::readyz))
        .routes(routes!(metrics::metrics))
        .routes(routes!(jobs::public::list))
        .routes(routes!(posting::right, posting::approve))
        .routes(routes!(posting::ask))
        // Submitters, and those to whom they show a job
        .routes(routes!(blobs::get::get, blobs::put::put))
        .routes(routes!(jobs::show::one))
        .routes(routes!(jobs::progress::progress))
        .routes(routes!(jobs::results::results))
        .routes(routes!(jobs::doubts::doubts))
        .routes(routes!(jobs::picture::picture))
        .routes(routes!(jobs::proof::proof))
        // Submitters
        .routes(routes!(jobs::show::list, jobs::submit::submit))
        .routes(routes!(blobs::put::post))
        .routes(routes!(programs::policies::volunteers))
        .routes(routes!(quotas::usage))
        .routes(routes!(jobs::reusable::reusable))
        .routes(routes!(deletions::ask))
        .routes(routes!(deletions::one))
        .routes(routes!(jobs::control::pause))
        .routes(routes!(jobs::doubts::appeal))
        .routes(routes!(jobs::control::set_priority))
        .routes(routes!(jobs::tasks::tasks))
        .routes(routes!(jobs::tasks::task))
        .routes(routes!(jobs::tasks::log))
        .routes(routes!(jobs::warnings::warnings))
        .routes(routes!(jobs::failures::failures))
        .routes(routes!(jobs::events::events))
        .routes(routes!(jobs::feed::feed))
        .routes(routes!(jobs::control::cancel))
        .routes(routes!(jobs::sharing::set_listing))
        .routes(routes!(jobs::sharing::link, jobs::sharing::set_link))
        .routes(routes!(
            jobs::shared_inputs::readers,
            jobs::shared_inputs::set_readers
        ))
        // Shared data: everyone, readers and owners
        .routes(routes!(sources::show::list, sources::publish::publish))
        .routes(routes!(sources::show::one))
        .routes(routes!(sources::show::versions))
        .routes(routes!(sources::show::jobs))
        .routes(routes!(sources::chain::chain))
        .routes(routes!(sources::readers::readers))
        .routes(routes!(sources::readers::access))
        .routes(routes!(sources::events::events))
        .routes(routes!(sources::grants::allow))
        .routes(routes!(
            sources::access_requests::list,
            sources::access_requests::ask
        ))
        .routes(routes!(sources::access_requests::decline))
        .routes(routes!(sources::take_down::take_down))
        // Projects: everyone and owners
        .routes(routes!(projects::list))
        .routes(routes!(projects::one, projects::change::change))
        .routes(routes!(projects::risk))
        .routes(routes!(projects::work))
        .routes(routes!(projects::card::card))
        // Standing jobs
        .routes(routes!(
            standing_jobs::show::list,
            standing_jobs::post::post
        ))
        .routes(routes!(standing_jobs::show::one))
        .routes(routes!(standing_jobs::cancel::cancel))
        // Private sums: everyone, owners, collectors and contributors
        .routes(routes!(sums::helpers::list))
        .routes(routes!(sums::studies::list, sums::studies::post))
        .routes(routes!(sums::studies::one))
        .routes(routes!(
            sums::contributors::list,
            sums::contributors::change
        ))
        .routes(routes!(sums::questions::list, sums::questions::ask))
        .routes(routes!(sums::questions::one))
        .routes(routes!(sums::questions::close))
        .routes(routes!(sums::questions::shares))
        .routes(routes!(sums::reports::own, sums::reports::put))
        .merge(admin_routes())
}

/// Those of them that are for admins.
fn admin_routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(admin::tokens::list, admin::tokens::create))
        .routes(routes!(admin::tokens::revoke))
        .routes(routes!(admin::tokens::revoke_and_list))
        .routes(routes!(admin::keys::list, admin::keys::approve))
        .routes(routes!(admin::keys::revoke))
        .routes(routes!(admin::keys::cancel_jobs))
        .routes(routes!(admin::stolen_keys::set))
        .routes(routes!(quotas::set))
        .routes(routes!(admin::health::health))
        .routes(routes!(admin::health::history))
        .routes(routes!(admin::keys::requests))
        .routes(routes!(admin::keys::decline))
        .routes(routes!(admin::nodes::trust))
        .routes(routes!(admin::nodes::ban))
        .routes(routes!(admin::nodes::pools))
        .routes(routes!(admin::nodes::pairs))
        .routes(routes!(admin::room::connected_nodes))
        .routes(routes!(admin::room::trust_room))
        .routes(routes!(admin::hiding::hide_job))
        .routes(routes!(admin::hiding::hide_name))
        .routes(routes!(admin::hiding::hide_project))
        .routes(routes!(projects::handover::by_admin))
        .routes(routes!(projects::origins::allow))
        .routes(routes!(projects::list_all))
        .routes(routes!(admin::nodes::pool_members))
        .routes(routes!(invitations::list, invitations::create))
        .routes(routes!(invitations::revoke))
        .routes(routes!(programs::preload::set))
        .routes(routes!(admin::audit::list))
        .routes(routes!(admin::storage::view, admin::storage::add))
        .routes(routes!(admin::storage::remove))
        .routes(routes!(admin::storage::replace_keys))
        .routes(routes!(admin::storage::withdraw))
}
