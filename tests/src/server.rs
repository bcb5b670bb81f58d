//! A real server on a free port, with a real database in a directory of its own.

use crate::asked::Who;
use crate::command_line::manyhands;
use crate::peer::Peer;
use crate::playing_sealer;
use crate::postgres;
use crate::programs::{self, Program};
use crate::temp_dir::{TempDir, temp_dir};
use crate::user::TestUser;
use axum::Router;
use coordinator::http::{
    self, Api, ApiConfig, DownloadFolder, Hosts, Ledger, OwnToken, TrustedProxy,
};
use coordinator::hub::{Hub, HubConfig, RunTask};
use coordinator::referee::{self, IdleProcesses, ReadChunk, RefereeResult, RefereeTask};
use coordinator::scheduler::SchedulerConfig;
use coordinator::sealer::StorageMembership;
use coordinator::space::{Copies, Folder};
use coordinator::store::{Lease, Store, StoreTarget};
use futures_util::future::BoxFuture;
use platform::clock::Clock;
use platform::entropy::random_bytes;
use server::listener::{self, ConnectionLimits, IdleLimits, Server};
use shared::api::quotas::Quota;
use shared::api::status::{Operator, ServerLimits, Submitters};
use shared::api::tokens::{CreateToken, Scope};
use shared::crypto::SecretKey;
use shared::crypto::http_auth::token_key;
use shared::ids::{ChainId, Digest};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;
use storage_node::reads::LedgerReads;
use storage_node::{Approvals, Links, NodeSettings, RemoteAccess, StorageNode};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// The code with which the first browser is approved.
pub const APPROVAL_CODE: &str = "mha_of_a_test";

/// More connections than any test opens.
const CONNECTIONS: ConnectionLimits = ConnectionLimits {
    total: 10_000,
    of_address: 10_000,
    proxies: Vec::new(),
    idle_limits: IdleLimits::DEFAULT,
};

/// A server with the whole API. Dropping it stops the server.
#[derive(Debug)]
pub struct TestServer {
    /// `http://127.0.0.1:PORT`
    pub url: String,
    /// The ledger.
    pub chain: ChainId,
    /// The server's clock.
    pub clock: Clock,
    /// Its database, for data that only volunteers could produce.
    pub store: Store,
    /// URL of that database, if it is on PostgreSQL.
    pub postgres: Option<String>,
    /// Its leader lease.
    pub lease: Lease,
    /// The leader's key, which publishes the built-in programs of a real server.
    pub leader: SecretKey,
    own_token: String,
    pub(crate) http: reqwest::Client,
    serving: Server,
    storing: JoinHandle<()>,
    ordering: JoinHandle<()>,
    stop: CancellationToken,
    dir: TempDir,
}

/// Settings of a server.
#[derive(Debug)]
pub struct TestServerBuilder {
    submitters: Submitters,
    limits: ServerLimits,
    clock: Clock,
    origin: Option<String>,
    hosts: Hosts,
    trusted_proxies: Vec<TrustedProxy>,
    disk: Option<PathBuf>,
    addresses: Vec<String>,
    is_on_postgres: bool,
    has_stuck_referee: bool,
    routes: Router,
    downloads: DownloadFolder,
}

impl TestServer {
    /// Starts a server with the default settings: posting is open.
    pub async fn start() -> Self {
        Self::builder().start().await
    }

    /// Settings for a server, to be changed before it starts.
    pub fn builder() -> TestServerBuilder {
        TestServerBuilder {
            submitters: Submitters::Open,
            limits: ServerLimits::default(),
            clock: Clock::System,
            origin: None,
            hosts: Hosts::Any,
            trusted_proxies: Vec::new(),
            disk: None,
            addresses: Vec::new(),
            is_on_postgres: false,
            has_stuck_referee: false,
            routes: Router::new(),
            downloads: DownloadFolder::default(),
        }
    }

    /// Waits until everything in the ledger's queue is stored.
    pub async fn until_stored(&self) {
        let all = async {
            while !self.is_all_stored().await {
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
        };
        let all = tokio::time::timeout(Duration::from_mins(1), all);
        all.await.expect("it is stored");
    }

    async fn is_all_stored(&self) -> bool {
        let last_block = async || self.store.ledger_last_cut().await.expect("the store works");
        let before = last_block().await;
        // This takes several queries. If a block is cut between them, it fails or finds nothing,
        // although later entries are queued. So the last block must be the same afterwards.
        let queued = self.store.ledger_uncut(1, 0).await;
        queued.is_ok_and(|queued| queued.is_empty())
            && last_block().await == before
            && before.is_none_or(|block| block.certificate.is_some())
    }

    /// URL of its database, for sqlx.
    pub fn database_url(&self) -> String {
        let file = || format!("sqlite://{}/store.sqlite", self.dir.path().display());
        self.postgres.clone().unwrap_or_else(file)
    }

    /// Stops storing. From now on the test does it.
    pub fn stop_storing(&self) {
        self.storing.abort();
    }

    /// Stops the hub, as at the end of a coordinator.
    pub fn stop_hub(&self) {
        self.stop.cancel();
    }

    /// A volunteer that has joined from the network with this number.
    pub async fn volunteer(&self, network: u8) -> Peer {
        let address = self.url.trim_start_matches("http://").parse();
        let from = Ipv4Addr::new(127, 0, network, 1);
        let peer = Peer::connect(address.expect("our own address"), from).await;
        let mut peer = peer.expect("the server listens");
        peer.join(1).await.expect("anybody may join");
        peer
    }

    /// A client without credentials.
    pub fn anyone(&self) -> TestUser {
        TestUser::new(self, Who::Anyone)
    }

    /// A submitter with a key of their own.
    pub fn submitter(&self) -> TestUser {
        let key = SecretKey::from_seed(&random_bytes());
        TestUser::new(self, Who::Key(key))
    }

    /// A submitter who has published a program that does nothing, and that program.
    pub async fn publisher(&self) -> (TestUser, Program) {
        let user = self.submitter();
        let program = programs::nothing("nothing", "1.0.0");
        user.publish(&program).await;
        (user, program)
    }

    /// A client with a new token.
    pub async fn token(&self, scopes: &[Scope]) -> TestUser {
        let request = CreateToken {
            name: "of a test".to_owned(),
            scopes: scopes.to_vec(),
            expires_in_days: None,
        };
        let minted = http::mint_token(&self.store, &request, None, self.clock.now()).await;
        let minted = minted.expect("the store works");
        self.bearer(&minted.expect("it has no creator").secret)
    }

    /// A client that can read the server's data directory, and proves that it has the token without
    /// sending it.
    pub fn on_this_machine(&self) -> TestUser {
        TestUser::new(self, Who::Key(token_key(&self.own_token)))
    }

    /// A client with any text as its token.
    pub fn bearer(&self, secret: &str) -> TestUser {
        TestUser::new(self, Who::Bearer(secret.to_owned()))
    }
}

impl TestServerBuilder {
    /// Also serves these routes, such as the guides.
    #[must_use]
    pub fn routes(mut self, routes: Router) -> Self {
        self.routes = routes;
        self
    }

    /// Offers the files that the list of this folder names.
    #[must_use]
    pub fn downloads(mut self, folder: &Path) -> Self {
        self.downloads = DownloadFolder::open(folder).expect("a folder with its checksums");
        self
    }

    /// Sets who may post.
    #[must_use]
    pub fn submitters(mut self, submitters: Submitters) -> Self {
        self.submitters = submitters;
        self
    }

    /// Changes the server's limits.
    #[must_use]
    pub fn limits(mut self, change: impl FnOnce(&mut ServerLimits)) -> Self {
        change(&mut self.limits);
        self
    }

    /// Uses a clock that the test sets.
    #[must_use]
    pub fn clock(mut self, clock: Clock) -> Self {
        self.clock = clock;
        self
    }

    /// Sets the ledger's name.
    #[must_use]
    pub fn origin(mut self, origin: &str) -> Self {
        self.origin = Some(origin.to_owned());
        self
    }

    /// Sets the host names that it answers to.
    #[must_use]
    pub fn hosts(mut self, hosts: Hosts) -> Self {
        self.hosts = hosts;
        self
    }

    /// Trusts this machine as a proxy that names its clients.
    #[must_use]
    pub fn behind_proxy(mut self) -> Self {
        let proxy = "127.0.0.1".parse();
        self.trusted_proxies = vec![proxy.expect("it is an address")];
        self
    }

    /// Takes inputs only while the disk of this directory has room.
    #[must_use]
    pub fn disk(mut self, directory: &Path) -> Self {
        self.disk = Some(directory.to_owned());
        self
    }

    /// Sets the address of the pages for other machines.
    #[must_use]
    pub fn address(mut self, address: &str) -> Self {
        self.addresses = vec![address.to_owned()];
        self
    }

    /// Gives it a referee whose runs never end. By default it has none.
    #[must_use]
    pub const fn with_stuck_referee(mut self) -> Self {
        self.has_stuck_referee = true;
        self
    }

    /// Uses PostgreSQL instead of SQLite.
    #[must_use]
    pub const fn on_postgres(mut self) -> Self {
        self.is_on_postgres = true;
        self
    }

    /// Starts the server.
    pub async fn start(self) -> TestServer {
        platform::remote::tls::install_provider();
        let dir = temp_dir();
        let (store, postgres) = self.new_store(&dir).await;
        let own_token = admin_token(&store, &self.clock).await;
        let leader_key = SecretKey::from_seed(&random_bytes());
        let origin = self.origin.clone();
        let origin = origin.unwrap_or_else(|| leader_key.leader_key().default_origin());
        let chain = ChainId::of_origin(&origin);
        let config = self.api(&own_token, dir.path());
        let stop = CancellationToken::new();
        let hub_config = self.hub(chain, &origin);
        let never: RunTask = |_, _, _, _| Box::pin(std::future::pending());
        let lease = store.lease_take("leader", "test", self.clock.now(), 3_600_000);
        let lease = lease.await.expect("the store works");
        let lease = lease.expect("nobody else leads a new ledger");
        let started = Hub::start_with(
            if self.has_stuck_referee {
                never
            } else {
                run_in_binary
            },
            hub_config,
            store.clone(),
            self.clock.clone(),
            lease.clone(),
            stop.clone(),
        );
        let (hub, _, sockets) = started.await.expect("the hub starts");
        let clock = self.clock.clone();
        let storing = tokio::spawn(playing_sealer::play(
            store.clone(),
            hub.clone(),
            lease.clone(),
            move || clock.now(),
            stop.clone(),
        ));
        let ledger = Ledger {
            chain,
            origin,
            leader: leader_key.clone(),
            former_leaders: Vec::new(),
            referee_error: None,
            lease: lease.clone(),
        };
        let settings = NodeSettings {
            directory: dir.path().join("s1"),
            name: "s1".to_owned(),
            approvals: Approvals::Automatic,
            max_blob_bytes: 64 << 20,
            goes_on_from_copies: false,
            objects: None,
        };
        let node = StorageNode::open(settings, self.clock.clone(), Arc::default());
        let reads = LedgerReads::of(node.await.expect("a new storage node"));
        let reach = RemoteAccess {
            ca: None,
            chain,
            key: leader_key.clone(),
            other_keys: Vec::new(),
        };
        let nobody = Links::new(Vec::new());
        let (data, orders) = (dir.path().to_owned(), tokio::sync::mpsc::channel(1).0);
        let desk =
            StorageMembership::new(store.clone(), lease.clone(), reach, nobody, data, orders);
        let api = Api::new(
            store.clone(),
            hub,
            reads,
            desk,
            self.clock.clone(),
            ledger,
            config,
        );
        let ordering = tokio::spawn(http::work(api.clone()));
        let listener = listener::bind(([127, 0, 0, 1], 0).into()).expect("a free port");
        let address = listener
            .local_addr()
            .expect("a bound socket has an address");
        let router = http::router(api, sockets.merge(self.routes));
        let serving = Server::start(listener, None, CONNECTIONS, router);
        let serving = serving.expect("the socket listens");
        TestServer {
            url: format!("http://{address}"),
            chain,
            clock: self.clock,
            store,
            postgres,
            lease,
            leader: leader_key,
            own_token,
            http: reqwest::Client::new(),
            serving,
            storing,
            ordering,
            stop,
            dir,
        }
    }

    /// Opens a new database. Also returns its URL if it is on PostgreSQL.
    async fn new_store(&self, dir: &TempDir) -> (Store, Option<String>) {
        let (target, url) = if self.is_on_postgres {
            let url = tokio::task::spawn_blocking(postgres::new_database).await;
            let url = url.expect("there is a database");
            let target = StoreTarget::Postgres(url.parse().expect("our own address"));
            (target, Some(url))
        } else {
            let file = dir.path().join("store.sqlite");
            std::fs::write(&file, empty_database().await).expect("a copy of the database");
            (StoreTarget::Sqlite(file), None)
        };
        (Store::open(&target).await.expect("a new database"), url)
    }

    fn api(&self, own_token: &str, data: &Path) -> ApiConfig {
        ApiConfig {
            submitters: self.submitters,
            limits: self.limits,
            trusted_proxies: self.trusted_proxies.clone(),
            hosts: self.hosts.clone(),
            quota: Quota::default(),
            folders: Vec::from_iter(self.disk.clone().map(|path| Folder {
                holds: "database",
                path,
                uploads: Copies { large: 1, small: 1 },
                copies: Copies::default(),
            })),
            data: data.to_owned(),
            ballast: None,
            own_token: Some(OwnToken::new(own_token)),
            operator: Operator::default(),
            downloads: self.downloads.clone(),
            own_volunteers: 0,
            addresses: self.addresses.clone(),
            public_origin: None,
            scheme: "http",
            approval_code: Digest::of(APPROVAL_CODE.as_bytes()),
        }
    }

    fn hub(&self, chain: ChainId, origin: &str) -> HubConfig {
        let mut scheduler = SchedulerConfig::default();
        scheduler.defences.referee = self.has_stuck_referee;
        HubConfig {
            chain,
            origin: origin.to_owned(),
            public_origin: None,
            limits: self.limits,
            join_work: 0,
            max_nodes: 100,
            max_per_network: 100,
            signatures: Arc::default(),
            scheduler,
            scheduler_seed: random_bytes(),
            referee: self
                .has_stuck_referee
                .then(|| SecretKey::from_seed(&random_bytes())),
            event_log: None,
        }
    }
}

/// Runs a selection policy in the referee process of the real binary.
fn run_in_binary(
    task: RefereeTask,
    most: Duration,
    read: ReadChunk,
    idle: IdleProcesses,
) -> BoxFuture<'static, anyhow::Result<RefereeResult>> {
    let mut command = Command::new(manyhands());
    command.arg(referee::COMMAND).env_clear();
    Box::pin(referee::ask_process(command, task, most, read, idle))
}

/// Secret of a new token with every scope.
async fn admin_token(store: &Store, clock: &Clock) -> String {
    let request = CreateToken {
        name: "of the data directory".to_owned(),
        scopes: vec![Scope::Admin],
        expires_in_days: None,
    };
    let minted = http::mint_token(store, &request, None, clock.now()).await;
    let minted = minted.expect("the store works");
    minted.expect("it has no creator").secret
}

impl Drop for TestServer {
    fn drop(&mut self) {
        self.stop.cancel();
        self.serving.stop_taking_requests();
        self.ordering.abort();
    }
}

/// The file of a new SQLite database. Its migrations take longer than most tests, so they run once.
async fn empty_database() -> &'static [u8] {
    static FILE: tokio::sync::OnceCell<Vec<u8>> = tokio::sync::OnceCell::const_new();
    let migrate = async || {
        let dir = temp_dir();
        let file = dir.path().join("store.sqlite");
        let store = Store::open(&StoreTarget::Sqlite(file.clone())).await;
        // Closing the last connection moves the write-ahead log into the file (SQLite,
        // "Write-Ahead Logging", section 4).
        store.expect("a new database").close().await;
        std::fs::read(file).expect("the database has a file")
    };
    FILE.get_or_init(migrate).await
}
