//! Roles of a coordinator: it stands by until it has its database and the lease, then leads. When it
//! loses the lease it stands by again. An outage ends neither role.
//!
//! A leader that ends releases its lease. After an outage it keeps the lease and tries to lead
//! again. Any other error ends the process, unless the lease turns out to be lost. A killed leader
//! leaves its lease behind: it gets it back at once on a restart, and other coordinators wait until
//! it expires.

use super::identity::{ADMIN_TOKEN, Identity};
use super::leadership::Leadership;
use super::standby::{Standby, Waits};
use super::{Leader, Listening, ServeConfig, after_stop, blob_owner, blobs, storage_nodes};
use crate::http::{Follower, FollowerConfig, approval_code};
use crate::sealer::LedgerKeys;
use crate::store::{Store, StoreError, StoreOptions, StoreTarget, VOLUNTEERS_FOLDER};
use anyhow::{Context as _, Result};
use futures_util::future::{LocalBoxFuture, join};
use platform::clock::Clock;
use platform::data_dir::DataDir;
use server::outage::{self, Outage};
use server::{file_limit, listener};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OnceCell, oneshot, watch};
use tokio_util::sync::CancellationToken;

/// How long a coordinator that was told to stop tries to release its lease.
const RELEASE: Duration = Duration::from_secs(5);
/// Pause after an outage has kept a leader from starting. Each attempt opens all databases.
const START_AGAIN: Duration = Duration::from_secs(4);
/// What a coordinator that has started waits for during an outage, for the log.
const CHECK_LEASE: &str = "check which coordinator leads";

/// Runs a coordinator until `stop` is cancelled. `listening` is notified when it first leads and
/// answers requests.
///
/// The future is boxed so that the coordinator is compiled in this crate. The body of an `async fn`
/// is compiled in each crate that awaits it.
pub fn run(
    config: ServeConfig,
    clock: Clock,
    listening: oneshot::Sender<Listening>,
    stop: CancellationToken,
) -> LocalBoxFuture<'static, Result<()>> {
    Box::pin(run_until_stopped(config, clock, listening, stop))
}

async fn run_until_stopped(
    config: ServeConfig,
    clock: Clock,
    listening: oneshot::Sender<Listening>,
    stop: CancellationToken,
) -> Result<()> {
    platform::remote::tls::install_provider();
    let data = Arc::new(DataDir::open(&config.data)?);
    if !config.recover_from.is_empty() {
        LedgerKeys::read(data.path()).checkpoint()?;
    }
    let follower = config.peer_url.as_ref().map(|_| follower(&config));
    let waits = match config.database {
        None | Some(StoreTarget::Sqlite(_)) => Waits::Start,
        Some(_) => Waits::Lease,
    };
    let mut coordinator = Coordinator {
        follower: follower.transpose()?,
        config,
        clock,
        data,
        store: OnceCell::new(),
        waits: watch::Sender::new(waits),
        stop,
    };
    let served = Box::pin(coordinator.serve(listening)).await;
    if let Some(store) = coordinator.store.get() {
        store.close().await;
    }
    served
}

pub(super) async fn open_store(config: &ServeConfig) -> Result<Store, StoreError> {
    let default = || StoreTarget::Sqlite(config.data.join("manyhands.sqlite"));
    let options = StoreOptions {
        blobs: config.blobs.as_ref().map(|blobs| blobs.join("coordinator")),
        spool: Some(config.data.clone()),
        volunteers: Some(config.data.join(VOLUNTEERS_FOLDER)),
        ..StoreOptions::default()
    };
    Store::open_with(&config.database.clone().unwrap_or_else(default), options).await
}

fn follower(config: &ServeConfig) -> Result<Arc<Follower>> {
    let public = config.public_url.as_ref();
    let own = FollowerConfig {
        hosts: config.hosts(),
        trusted_proxies: config.trusted_proxies.clone(),
        public_origin: public.map(|url| url.origin().ascii_serialization()),
        scheme: config.scheme(),
        pages: config.pages.clone(),
    };
    Follower::new(own, config.storage_ca.as_deref())
}

/// What both roles share.
struct Coordinator {
    config: ServeConfig,
    clock: Clock,
    data: Arc<DataDir>,
    /// Stays open between roles, so that the remaining tasks of a former leader learn that they are
    /// fenced off.
    store: OnceCell<Store>,
    /// What the standby server answers.
    waits: watch::Sender<Waits>,
    follower: Option<Arc<Follower>>,
    stop: CancellationToken,
}

impl Coordinator {
    async fn serve(&mut self, listening: oneshot::Sender<Listening>) -> Result<()> {
        let listener = listener::bind(self.config.listen)?;
        file_limit::raise();
        file_limit::warn_unless_fits(self.config.max_nodes);
        let certificate = self.config.certificate(&self.clock).await?;
        let address = listener
            .local_addr()
            .context("a bound listener has an address")?;
        let told = Listening {
            address,
            url: url_of(&self.config, address),
            addresses: self.config.addresses(address.port()),
            fingerprint: certificate.fingerprint(),
            approval_link: self.config.approval_link(address.port()),
            admin_token_file: self.data.join(ADMIN_TOKEN),
        };
        let mut listening = Some(listening);
        let mut pause = Duration::ZERO;
        loop {
            let (tls, limits) = (certificate.tls(), self.config.connection_limits());
            let standby = Standby::start(
                &listener,
                tls.clone(),
                limits,
                self.waits.subscribe(),
                self.follower.as_ref(),
            )?;
            let standing_by = Box::pin(self.stand_by(pause, &told.url));
            let leader = self.stop.run_until_cancelled(standing_by).await;
            standby.stop().await;
            let Some(leader) = leader.transpose()? else {
                return Ok(());
            };
            let leading = leader.lead(listener.try_clone()?, tls, told.clone(), &mut listening);
            let led = Box::pin(leading).await;
            if let Err(error) = &led
                && let Some(outage) = self.show_outage(error)
            {
                tracing::error!(%error, "{outage}: waiting to lead");
                pause = START_AGAIN;
            } else {
                let was_held = tokio::select! {
                    was_held = leader.leadership.release(&leader.store) => was_held,
                    () = after_stop(&self.stop, RELEASE) => true,
                };
                // A leader that was fenced off can fail in many ways. Only the lease tells.
                match led {
                    Err(error) if !was_held => tracing::warn!(%error, "the lease is lost"),
                    ended => return ended,
                }
                self.waits.send_replace(Waits::Lease);
                pause = Duration::ZERO;
            }
            if listening.is_none() {
                // The printed link works once, and only the former leader knew whether it was used.
                self.config.approval_code = approval_code();
            }
        }
    }

    /// Waits for `pause`, then until this coordinator may lead. `url` is its own address.
    async fn stand_by(&self, pause: Duration, url: &str) -> Result<Leader> {
        tokio::time::sleep(pause).await;
        let what = if self.store.initialized() {
            CHECK_LEASE
        } else {
            "start"
        };
        outage::retry(what, || async move {
            let leader = self.take_lease(url).await;
            if let Err(error) = &leader {
                self.show_outage(error);
            }
            leader
        })
        .await
    }

    /// If an outage caused the error, the standby server names it from now on.
    fn show_outage(&self, error: &anyhow::Error) -> Option<Outage> {
        let outage = Outage::of(error.as_ref())?;
        self.waits.send_replace(Waits::Outage(outage));
        if let Some(ballast) = self.config.ballast() {
            ballast.release();
        }
        Some(outage)
    }

    /// Opens the database, checks that it belongs to the keys, and waits for the lease.
    async fn take_lease(&self, url: &str) -> Result<Leader> {
        let Self { config, data, .. } = self;
        let store = self.store.get_or_try_init(|| open_store(config)).await?;
        let recovers = !config.recover_from.is_empty();
        let identity = Identity::open(data, store, config.origin.as_deref(), recovers).await?;
        // A lost database is claimed later, in `Leader::open`, once it is rebuilt.
        if !recovers || store.meta_get("origin").await?.is_some() {
            identity.claim(data, store).await?;
        }
        if !recovers {
            storage_nodes::check_can_lead(store, data, &identity).await?;
        }
        let claimant = blob_owner::of_database(config, store, &identity).await?;
        store.claim_blob_store(&claimant, recovers).await?;
        let following = async {
            match self.follower.as_ref().zip(config.peer_url.as_ref()) {
                Some((follower, own)) => {
                    Leadership::follow(follower, store, &self.clock, own).await
                }
                None => std::future::pending().await,
            }
        };
        // A follower keeps its leader during an outage.
        let taking = outage::retry(CHECK_LEASE, || async move {
            let taken = Leadership::take(store, &self.clock, data, &self.waits, url).await;
            taken.inspect_err(|error| {
                self.show_outage(error);
            })
        });
        let leadership = tokio::select! {
            leadership = taking => leadership?,
            (never, ()) = join(following, blobs::clean_volunteer_caches(store)) => match never {},
        };
        // The leader before may have been started without a blob store, or with another.
        store.claim_blob_store(&claimant, recovers).await?;
        let mut config = config.clone();
        config.limits.keep_days = store.keep_days(config.keep_days).await?;
        Ok(Leader {
            config,
            clock: self.clock.clone(),
            data: data.clone(),
            store: store.clone(),
            identity,
            leadership,
            stop: self.stop.clone(),
        })
    }
}

/// URL for a browser or for `--url`.
fn url_of(config: &ServeConfig, address: SocketAddr) -> String {
    let public = config.public_url.as_ref();
    let own = || format!("{}://{address}/", config.scheme());
    public.map_or_else(own, ToString::to_string)
}
