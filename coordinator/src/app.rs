//! `manyhands serve`: starts the store, the hub and the HTTP server, leads by a lease, and shuts
//! down in order.
//!
//! When a leader is stopped or one of its parts ends, it stops taking requests, commits the
//! decisions that it has made, and stops the sealer and the storage nodes. Tasks whose decisions
//! are not committed run again under the next leader. To replace the ledger's keys it does the
//! same, but keeps the lease and the storage nodes, and then serves again.

mod blob_owner;
mod blobs;
mod built_ins;
pub mod config;
mod copies;
mod identity;
mod key_change;
mod leader_records;
mod leadership;
mod recovering;
mod restored;
mod roles;
mod sealing;
mod standby;
mod storage_nodes;

pub use blob_owner::take_over_blobs;
pub use config::{RecoverFrom, ServeConfig, TlsCertificate, TlsFiles, TrustedProxy};
pub use roles::run;

use crate::http::{Api, ApiConfig, Ledger, approval_code};
use crate::hub::{Hub, HubConfig};
use crate::sealer::{LedgerKeys, LedgerPolicy, NodeOrder, Report, SealerConfig, StorageMembership};
use crate::store::Store;
use anyhow::{Result, anyhow};
use identity::Identity;
use leadership::Leadership;
use platform::clock::{Clock, TrustedTime};
use platform::data_dir::DataDir;
use platform::entropy::random_bytes;
use restored::Notices;
use scheduler::SchedulerConfig;
use sealing::{Ended, Sealing};
use server::listener::{Server, Tls};
use server::signatures::SignatureMemory;
use shared::crypto::SecretKey;
use shared::ids::Digest;
use standby::{Standby, Waits};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use storage_node::reads::LedgerReads;
use storage_node::{Checks, Links};
use storage_nodes::{Opening, StorageNodes};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Reports of the sealer that may wait for the hub.
const REPORTS: usize = 64;
/// Maximum age of the newest cosignature on the ledger's head.
const HEARTBEAT: Duration = Duration::from_mins(1);
/// How often unreferenced and expired blobs are deleted.
const CLEAN_EVERY: Duration = Duration::from_mins(10);
/// How often the time is recorded. Must be less than the two minutes that [`TrustedTime`]
/// tolerates, or a restart looks like a clock that is ahead.
const KEEP_TIME_EVERY: Duration = Duration::from_mins(1);

/// How long a coordinator that was told to stop waits for its last commit.
const LAST_COMMIT: Duration = Duration::from_secs(10);

/// Tasks in flight that a network may have for each of its allowed connections. Most browsers hold
/// fewer.
const TASKS_A_CONNECTION: usize = 16;

/// Where a coordinator can be reached. Sent once it listens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listening {
    /// The address, with the actual port.
    pub address: SocketAddr,
    /// URL for a browser or for `--url`.
    pub url: String,
    /// Addresses of the pages for other machines, the best one first. Empty if only this machine
    /// can reach them.
    pub addresses: Vec<String>,
    /// Fingerprint of a self-signed certificate.
    pub fingerprint: Option<String>,
    /// The link that lets the operator's own browser post jobs, if that needs an approval. Secret:
    /// the first browser that opens it is approved.
    pub approval_link: Option<String>,
    /// File with the admin token.
    pub admin_token_file: std::path::PathBuf,
}

/// A coordinator that leads.
struct Leader {
    config: ServeConfig,
    clock: Clock,
    data: Arc<DataDir>,
    store: Store,
    identity: Identity,
    leadership: Leadership,
    stop: CancellationToken,
}

/// Where a leader serves.
struct Endpoint<'a> {
    listener: std::net::TcpListener,
    tls: Option<Tls>,
    told: Listening,
    /// Taken once it serves.
    listening: &'a mut Option<oneshot::Sender<Listening>>,
    /// The code in the link that approves a browser.
    approval_code: String,
}

/// The storage nodes of the policy in force, as all parts of a leader see them.
struct Storage {
    links: Links,
    membership: Arc<StorageMembership>,
    node_orders: mpsc::Receiver<NodeOrder>,
}

impl Leader {
    /// Serves and seals until it is stopped or no longer leads. Takes `listening` once it serves.
    async fn lead(
        &self,
        listener: std::net::TcpListener,
        tls: Option<Tls>,
        told: Listening,
        listening: &mut Option<oneshot::Sender<Listening>>,
    ) -> Result<()> {
        let Self { store, clock, .. } = self;
        let directory_id = &self.leadership.lease().owner;
        identity::create_admin_token(&self.data, directory_id, store, clock.now()).await?;
        let mut endpoint = Endpoint {
            listener,
            tls,
            told,
            listening,
            approval_code: self.config.approval_code.clone(),
        };
        let signatures = Arc::new(SignatureMemory::default());
        let mut opening = self.opening(self.keys().await?, &signatures);
        let opened = tokio::select! {
            opened = self.open(&opening, &endpoint) => opened?,
            lost = self.leadership.keep(store, clock) => return Err(lost),
        };
        let Some(mut nodes) = opened else {
            return Ok(());
        };
        blob_owner::claim_storage_nodes(&self.config, store, &self.identity, &nodes.links).await?;
        let led = loop {
            match Box::pin(self.serve(&opening, &mut nodes, &mut endpoint)).await {
                Ok(Ended::KeyChange) => {}
                ended => break ended.map(drop),
            }
            // The printed link works once, and only the former API knew whether it was used.
            endpoint.approval_code = approval_code();
            opening.keys = LedgerKeys::read(self.data.path());
            if let Err(error) = opening.reopen_nodes(&mut nodes).await {
                break Err(error);
            }
        };
        for node in nodes.embedded {
            node.close().await;
        }
        led
    }

    /// Reads the ledger's keys. They are created only for a ledger that is about to be founded.
    async fn keys(&self) -> Result<LedgerKeys> {
        let known = LedgerPolicy::known(&self.store, self.identity.chain).await?;
        if known.is_none() && self.config.recover_from.is_empty() {
            LedgerKeys::create_for_founding(self.data.path())?;
        }
        let keys = LedgerKeys::read(self.data.path());
        keys.warn_of_open_files();
        Ok(keys)
    }

    /// Replaces the ledger's keys if that is due, and connects to the policy that is then in force.
    async fn storage(
        &self,
        opening: &Opening<'_>,
        nodes: &mut StorageNodes,
        endpoint: &Endpoint<'_>,
    ) -> Result<Storage> {
        let links = Links::new(nodes.links.clone());
        let (orders, node_orders) = mpsc::channel(1);
        let membership = StorageMembership::new(
            self.store.clone(),
            self.leadership.lease().clone(),
            opening.reach(opening.in_force().await?.leader_key())?,
            links.clone(),
            self.data.path().to_owned(),
            orders,
        );
        if let Some(link) = opening.joining(&mut nodes.embedded).await? {
            membership.set_joining(link);
        }
        while let Some(policy) = membership.due_key_change().await? {
            let standby = self.stand_by(endpoint, Waits::KeyChange)?;
            let changed = opening.change_keys(policy, &membership, nodes).await;
            standby.stop().await;
            changed?;
            links.replace(nodes.links.clone());
        }
        links.set_policies(opening.certifiers().await?);
        Ok(Storage {
            links,
            membership,
            node_orders,
        })
    }

    /// Answers all requests with the reason for which the coordinator `waits`.
    fn stand_by(&self, endpoint: &Endpoint<'_>, waits: Waits) -> Result<Standby> {
        let (tls, limits) = (endpoint.tls.clone(), self.config.connection_limits());
        let waits = watch::channel(waits).1;
        Standby::start(&endpoint.listener, tls, limits, waits, None)
    }

    /// Serves and seals with the keys of one policy.
    async fn serve(
        &self,
        opening: &Opening<'_>,
        nodes: &mut StorageNodes,
        endpoint: &mut Endpoint<'_>,
    ) -> Result<Ended> {
        let Self { store, clock, .. } = self;
        let lease = self.leadership.lease();
        let storage = tokio::select! {
            storage = Box::pin(self.storage(opening, nodes, endpoint)) => storage?,
            lost = self.leadership.keep(store, clock) => return Err(lost),
            () = self.stop.cancelled() => return Ok(Ended::Stopping),
        };
        let records = Arc::new(leader_records::StoredBlocks(store.clone()));
        let reads = LedgerReads::from_links(storage.links.clone()).with_leader(records);
        let membership = storage.membership.clone();
        let policy = opening.in_force().await?;
        let referee = opening.keys.referee(&policy).cloned();
        let ledger = self
            .ledger(opening, &policy, referee.as_ref().err())
            .await?;
        // Only the operator's choice lifts them. A referee that has lost its key was not wrong.
        if !self.config.defences.referee {
            store.refutations_lift_all(lease).await?;
        }
        let hub_stop = CancellationToken::new();
        // The process outlives a failed start, and the hub must not.
        let _stops_hub = hub_stop.clone().drop_guard();
        let signatures = opening.signatures.clone();
        let config = hub_config(&self.config, &self.identity, signatures, referee.ok());
        let stop = hub_stop.clone();
        let starting = Hub::start(config, store.clone(), clock.clone(), lease.clone(), stop);
        // Restoring many long tasks can take longer than the lease lasts.
        let (hub, tasks, sockets) = tokio::select! {
            started = Box::pin(starting) => started?,
            lost = self.leadership.keep(store, clock) => return Err(lost),
        };
        let time = hub.time().clone();
        let (reports, heard) = mpsc::channel(REPORTS);
        let forwarding = tokio::spawn(forward_reports(heard, hub.clone()));
        let mut sealing = self.sealing(opening, storage, reports, hub_stop.clone())?;
        let api = Api::new(
            store.clone(),
            hub,
            reads,
            membership,
            clock.clone(),
            ledger,
            self.api_config(endpoint, nodes.embedded.len())?,
        );
        let pages = crate::http::complete_pages(api.clone(), self.config.pages.clone());
        let pages = pages.merge(self.config.guides.clone());
        let router = crate::http::router(api.clone(), sockets.merge(pages));
        // Before the first request, which may need a blob repaired.
        let sealer = sealing.sealer(nodes)?;
        let (listener, tls) = (endpoint.listener.try_clone()?, endpoint.tls.clone());
        let server = Server::start(listener, tls, self.config.connection_limits(), router)?;
        if let Some(to) = endpoint.listening.take()
            && to.send(endpoint.told.clone()).is_err()
        {
            tracing::debug!("nobody waits to hear the address");
        }

        let ended = tokio::select! {
            () = self.stop.cancelled() => Ok(Ended::Stopping),
            lost = self.leadership.keep(store, clock) => Err(lost),
            ended = server.ended() => ended.map(|()| Ended::Stopping),
            ended = sealing.run(sealer, nodes) => ended,
            // `tasks.stopped()` below returns the reason.
            () = tasks.ended() => Ok(Ended::Stopping),
            () = self.work(api, &time) => Ok(Ended::Stopping),
        };
        server.stop_taking_requests();
        hub_stop.cancel();
        let stopping = async {
            let stopped = tokio::select! {
                stopped = tasks.stopped() => stopped,
                () = after_stop(&self.stop, LAST_COMMIT) => {
                    tracing::warn!("the last decisions cannot be committed: their tasks run again");
                    Ok(())
                }
            };
            sealing.stopped().await;
            forwarding.abort();
            server.stop().await;
            stopped
        };
        // A standby may not have the new keys yet, so it must not take over now.
        let goes_on = matches!(ended, Ok(Ended::KeyChange));
        let stopped = tokio::select! {
            stopped = stopping => stopped,
            lost = self.leadership.keep(store, clock), if goes_on => Err(lost),
        };
        ended.and_then(|ended| stopped.map(|()| ended))
    }

    /// The work that no request waits for. Never returns.
    async fn work(&self, api: Arc<Api>, time: &TrustedTime) {
        let (store, lease) = (&self.store, self.leadership.lease());
        tokio::select! {
            () = self.leadership.announce(store, self.config.peer_url.as_ref()) => {}
            () = clean(store, time, self.config.limits.keep_days) => {}
            () = copies::compare(store, lease, time, self.config.copy_grace) => {}
            () = Box::pin(crate::http::work(api)) => {}
            () = Box::pin(blobs::maintain(store, time)) => {}
            () = keep_time(store, time) => {}
        }
    }

    /// Opens the storage nodes, after rebuilding a lost database from them. `None` if stopped
    /// before that.
    async fn open(
        &self,
        opening: &Opening<'_>,
        endpoint: &Endpoint<'_>,
    ) -> Result<Option<StorageNodes>> {
        let mut embedded = Vec::new();
        let is_copy = opening.detect_copy(&mut embedded).await?;
        if !self.config.recover_from.is_empty() {
            let (progress, seen) = watch::channel((0, 0));
            let standby = self.stand_by(endpoint, Waits::Rebuild(seen))?;
            let recovered = tokio::select! {
                recovered = opening.recover(&mut embedded, progress) => Some(recovered),
                () = self.stop.cancelled() => None,
            };
            standby.stop().await;
            match recovered {
                Some(recovered) => recovered?,
                None => return Ok(None),
            }
            // Claim it only now: a partly rebuilt database must not look like a new ledger's.
            self.identity.claim(&self.data, &self.store).await?;
        }
        let (store, chain) = (&self.store, self.identity.chain);
        let leader = match LedgerPolicy::known(store, chain).await? {
            Some(policy) => opening.keys.signing(&policy)?.leader,
            None => (opening.keys.leader(self.identity.founder).cloned())
                .ok_or_else(|| anyhow!("{} is gone", LedgerKeys::LEADER))?,
        };
        let publisher = built_ins::Publisher {
            store,
            lease: self.leadership.lease(),
            chain,
            leader: &leader,
            all_leaders: opening.keys.leaders(),
            now: self.clock.now(),
            checks: &opening.checks,
        };
        publisher.publish_at_start(&self.config.built_ins).await?;
        let Some(nodes) = opening.open(embedded, &self.stop).await? else {
            return Ok(None);
        };

        if is_copy && self.config.recover_from.is_empty() {
            let restoring = Box::pin(opening.restore_refutations(nodes.links.clone()));
            self.stop.run_until_cancelled(restoring).await.transpose()?;
        }
        Ok(Some(nodes))
    }

    fn opening<'a>(
        &'a self,
        keys: LedgerKeys,
        signatures: &'a Arc<SignatureMemory>,
    ) -> Opening<'a> {
        Opening {
            config: &self.config,
            data: &self.data,
            store: &self.store,
            lease: self.leadership.lease(),
            identity: &self.identity,
            keys,
            clock: &self.clock,
            signatures,
            checks: Arc::new(Checks::new(signatures.clone())),
            objects: tokio::sync::OnceCell::new(),
        }
    }

    /// What the sealer needs under every policy. It ends when `stop` is cancelled.
    fn sealing<'a>(
        &self,
        opening: &'a Opening<'a>,
        storage: Storage,
        reports: mpsc::Sender<Report>,
        stop: CancellationToken,
    ) -> Result<Sealing<'a>> {
        Ok(Sealing {
            opening,
            config: SealerConfig {
                chain: self.identity.chain,
                block_timeout: self.config.block_timeout,
                heartbeat: HEARTBEAT,
            },
            parts: opening.parts(reports, storage.membership.approved(), stop),
            membership: storage.membership,
            links: storage.links,
            node_orders: storage.node_orders,
            notices: Notices::load(&self.data)?,
            keep_days: self.config.limits.keep_days,
            sealers: JoinSet::new(),
        })
    }

    /// The ledger under `policy`, for the API. `referee_fault` says why the referee lacks its key.
    async fn ledger(
        &self,
        opening: &Opening<'_>,
        policy: &LedgerPolicy,
        referee_fault: Option<&String>,
    ) -> Result<Ledger> {
        let referee_error = referee_fault.filter(|_| self.config.defences.referee);
        if let Some(error) = referee_error {
            tracing::error!(
                error,
                "the referee cannot sign, so liars can outvote honest volunteers: put its key back and restart, or run \
                 `manyhands ledger policy replace-key referee`"
            );
        }
        Ok(Ledger {
            chain: self.identity.chain,
            origin: self.identity.origin.clone(),
            leader: opening.keys.signing(policy)?.leader,
            former_leaders: policy.former_leaders(&self.store).await?,
            referee_error: referee_error.cloned(),
            lease: self.leadership.lease().clone(),
        })
    }

    fn api_config(&self, endpoint: &Endpoint<'_>, embedded: usize) -> Result<ApiConfig> {
        let public = self.config.public_url.as_ref();
        Ok(ApiConfig {
            submitters: self.config.submitters(),
            limits: self.config.limits,
            trusted_proxies: self.config.trusted_proxies.clone(),
            hosts: self.config.hosts(),
            quota: self.config.quota,
            folders: blobs::folders(&self.config, &self.store, embedded),
            data: self.config.data.clone(),
            ballast: self.config.ballast(),
            own_token: identity::own_token(&self.data)?,
            addresses: self.config.addresses(endpoint.told.address.port()),
            public_origin: public.map(|url| url.origin().ascii_serialization()),
            scheme: self.config.scheme(),
            approval_code: Digest::of(endpoint.approval_code.as_bytes()),
            operator: self.config.operator.clone(),
            downloads: self.config.downloads.clone(),
            own_volunteers: self.config.own_volunteers,
        })
    }
}

/// Waits until `time` has passed after `stop` was cancelled.
async fn after_stop(stop: &CancellationToken, time: Duration) {
    stop.cancelled().await;
    tokio::time::sleep(time).await;
}

/// Forwards reports of the sealer to the hub.
async fn forward_reports(mut heard: mpsc::Receiver<Report>, hub: Hub) {
    while let Some(report) = heard.recv().await {
        let told = match report {
            Report::Stored(stored) => hub.stored(stored).await,
            Report::Dropped(dropped) => hub.dropped(dropped).await,
            Report::QuorumMissing(missing) => hub.quorum_missing(missing).await,
        };
        if told.is_err() {
            return;
        }
    }
}

fn hub_config(
    config: &ServeConfig,
    identity: &Identity,
    signatures: Arc<SignatureMemory>,
    referee: Option<SecretKey>,
) -> HubConfig {
    let public = config.public_url.as_ref();
    let mut defences = config.defences;
    defences.referee &= referee.is_some();
    HubConfig {
        chain: identity.chain,
        origin: identity.origin.clone(),
        public_origin: public.map(|url| url.origin().ascii_serialization()),
        limits: config.limits,
        join_work: config.join_work(),
        max_nodes: config.max_nodes,
        max_per_network: config.max_per_network(),
        signatures,
        scheduler: SchedulerConfig {
            lease_ms: u64::try_from(config.lease.as_millis()).unwrap_or(u64::MAX),
            defences,
            referee: config.referee_budget,
            network_window: config.max_per_network().saturating_mul(TASKS_A_CONNECTION),
            ..SchedulerConfig::for_deployment(config.diversity)
        },
        scheduler_seed: config.scheduler_seed.unwrap_or_else(random_bytes),
        referee,
        event_log: config.event_log.clone(),
    }
}

/// Records the trusted time every minute, for the next start. Never returns.
async fn keep_time(store: &Store, time: &TrustedTime) {
    let mut every = tokio::time::interval(KEEP_TIME_EVERY);
    loop {
        every.tick().await;
        if let Err(error) = store.keep_time(time).await {
            tracing::warn!(%error, "the time cannot be saved; trying again");
        }
    }
}

/// Deletes unreferenced and expired blobs every few minutes, by the trusted time. Never returns. A
/// failure is logged, and the next round tries again.
async fn clean(store: &Store, time: &TrustedTime, keep_days: u32) {
    let mut every = tokio::time::interval(CLEAN_EVERY);
    loop {
        every.tick().await;
        match store.gc(time.now(), keep_days).await {
            Ok(report) => tracing::debug!(?report, "cleaned"),
            Err(error) => tracing::error!(%error, "cleaning failed; trying again in ten minutes"),
        }
    }
}
