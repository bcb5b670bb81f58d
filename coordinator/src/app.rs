//! `manyhands serve`: starts the store, the hub and the HTTP server, leads by a lease, and shuts
//! down in order.
//!
//! When a leader is stopped or one of its parts ends, it stops taking requests, commits the
//! decisions that it has made, and stops the sealer and the storage nodes. Tasks whose decisions
//! are not committed run again under the next leader.

mod blob_owner;
mod blobs;
mod built_ins;
pub mod config;
mod copies;
mod identity;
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

use crate::http::{Api, ApiConfig, Ledger};
use crate::hub::{Hub, HubConfig};
use crate::sealer::{LedgerKeys, LedgerPolicy, Parts, Report, SealerConfig, StorageMembership};
use crate::store::Store;
use anyhow::Result;
use identity::Identity;
use leadership::Leadership;
use platform::clock::{Clock, TrustedTime};
use platform::data_dir::DataDir;
use platform::entropy::random_bytes;
use restored::Notices;
use scheduler::SchedulerConfig;
use sealing::Sealing;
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
        let lease = self.leadership.lease();
        identity::create_admin_token(&self.data, &lease.owner, store, clock.now()).await?;
        let keys = LedgerKeys::open(&self.data, self.identity.leader.clone())?;
        let signatures = Arc::new(SignatureMemory::default());
        let opening = self.opening(&keys, &signatures);
        let opened = tokio::select! {
            opened = self.open(&opening, &listener, tls.clone()) => opened?,
            lost = self.leadership.keep(store, clock) => return Err(lost),
        };
        let Some(mut storage_nodes) = opened else {
            return Ok(());
        };
        blob_owner::claim_storage_nodes(&self.config, store, &self.identity, &storage_nodes.links)
            .await?;
        let links = Links::new(storage_nodes.links.clone());
        links.set_policies(opening.certifiers().await?);
        let reads = LedgerReads::from_links(links.clone());
        let membership =
            StorageMembership::new(store.clone(), lease.clone(), opening.reach(), links.clone());
        let hub_stop = CancellationToken::new();
        // The process outlives a failed start, and the hub must not.
        let _stops_hub = hub_stop.clone().drop_guard();
        let config = self.hub_config(&keys, signatures.clone()).await?;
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
        let stop = hub_stop.clone();
        let mut sealing = self.sealing(opening, links, membership.clone(), reports, stop)?;
        let api = Api::new(
            store.clone(),
            hub,
            reads,
            membership,
            clock.clone(),
            self.ledger(),
            self.api_config(told.address.port(), storage_nodes.embedded.len())?,
        );
        let pages = crate::http::with_previews(api.clone(), self.config.pages.clone());
        let pages = pages.merge(self.config.guides.clone());
        let router = crate::http::router(api.clone(), sockets.merge(pages));
        // Before the first request, which may need a blob repaired.
        let sealer = sealing.sealer(&storage_nodes)?;
        let server = Server::start(listener, tls, self.config.connection_limits(), router)?;
        if listening.take().is_some_and(|to| to.send(told).is_err()) {
            tracing::debug!("nobody waits to hear the address");
        }

        let result = tokio::select! {
            () = self.stop.cancelled() => Ok(()),
            lost = self.leadership.keep(store, clock) => Err(lost),
            () = self.leadership.announce(store, self.config.peer_url.as_ref()) => Ok(()),
            ended = server.ended() => ended,
            ended = sealing.run(sealer, &mut storage_nodes) => ended,
            // `tasks.stopped()` below returns the reason.
            () = tasks.ended() => Ok(()),
            () = clean(store, &time, self.config.limits.keep_days) => Ok(()),
            () = copies::compare(store, lease, &time, self.config.copy_grace) => Ok(()),
            () = Box::pin(crate::http::work(api)) => Ok(()),
            () = Box::pin(blobs::maintain(store, &time)) => Ok(()),
            () = keep_time(store, &time) => Ok(()),
        };
        server.stop_taking_requests();
        hub_stop.cancel();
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
        for node in storage_nodes.embedded {
            node.close().await;
        }
        result.and(stopped)
    }

    /// Opens the storage nodes, after rebuilding a lost database from them. `None` if stopped
    /// before that.
    async fn open(
        &self,
        opening: &Opening<'_>,
        listener: &std::net::TcpListener,
        tls: Option<Tls>,
    ) -> Result<Option<StorageNodes>> {
        let mut embedded = Vec::new();
        opening.detect_copy(&mut embedded).await?;
        if !self.config.recover_from.is_empty() {
            let (progress, seen) = watch::channel((0, 0));
            let limits = self.config.connection_limits();
            let standby = Standby::start(
                listener,
                tls,
                limits,
                watch::channel(Waits::Rebuild(seen)).1,
                None,
            )?;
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
        let Self { store, clock, .. } = self;
        let (lease, leader) = (self.leadership.lease(), &self.identity.leader);
        let (chain, checks) = (self.identity.chain, &opening.checks);
        let programs = &self.config.built_ins;
        built_ins::publish(programs, store, lease, chain, leader, clock.now(), checks).await?;
        opening.open(embedded, &self.stop).await
    }

    fn opening<'a>(
        &'a self,
        keys: &'a LedgerKeys,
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
        opening: Opening<'a>,
        links: Links,
        membership: Arc<StorageMembership>,
        reports: mpsc::Sender<Report>,
        stop: CancellationToken,
    ) -> Result<Sealing<'a>> {
        let parts = Parts {
            store: self.store.clone(),
            clock: self.clock.clone(),
            lease: self.leadership.lease().clone(),
            keys: opening.keys.clone(),
            reports,
            approved: membership.approved(),
            stop,
            pause: CancellationToken::new(),
        };
        Ok(Sealing {
            opening,
            config: SealerConfig {
                chain: self.identity.chain,
                block_timeout: self.config.block_timeout,
                heartbeat: HEARTBEAT,
            },
            parts,
            membership,
            links,
            notices: Notices::load(&self.data)?,
            keep_days: self.config.limits.keep_days,
            sealers: JoinSet::new(),
        })
    }

    /// Settings of the hub. The referee works only if the ledger's policy names its key.
    async fn hub_config(
        &self,
        keys: &LedgerKeys,
        signatures: Arc<SignatureMemory>,
    ) -> Result<HubConfig> {
        let ledger_policy = LedgerPolicy::known(&self.store, self.identity.chain).await?;
        let named = ledger_policy.and_then(|ledger_policy| ledger_policy.referee_key());
        let referee = Some(keys.referee.clone()).filter(|key| named == Some(key.node_key()));
        if referee.is_none() && self.config.defences.referee {
            tracing::warn!(
                "the ledger's policy does not name the key in keys/referee.key: there is no referee"
            );
        }
        Ok(hub_config(
            &self.config,
            &self.identity,
            signatures,
            referee,
        ))
    }

    fn ledger(&self) -> Ledger {
        Ledger {
            chain: self.identity.chain,
            origin: self.identity.origin.clone(),
            leader: self.identity.leader.clone(),
            lease: self.leadership.lease().clone(),
        }
    }

    fn api_config(&self, port: u16, embedded: usize) -> Result<ApiConfig> {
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
            addresses: self.config.addresses(port),
            public_origin: public.map(|url| url.origin().ascii_serialization()),
            scheme: self.config.scheme(),
            approval_code: Digest::of(self.config.approval_code.as_bytes()),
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
