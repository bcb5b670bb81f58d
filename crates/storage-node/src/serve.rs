//! `manyhands storage`: one storage node on its own, with an HTTP server and the pages.

use crate::checks::Checks;
use crate::embedded::EmbeddedNode;
use crate::http::ServerSettings;
use crate::node::default_blobs;
use crate::wire::Identity;
use crate::wire::MAX_BLOB_BYTES;
use crate::{
    Approvals, MaintenanceIntervals, NodeSettings, Objects, Peers, StorageNode, http, name,
};
use anyhow::{Context as _, Result, anyhow};
use axum::Router;
use futures_util::future::LocalBoxFuture;
use platform::clock::Clock;
use platform::data_dir::DataDir;
use server::blob_store::Location;
use server::file_limit;
use server::hosts::Hosts;
use server::listener::{
    self, Certificate, ConnectionLimits, IdleLimits, MAX_CONNECTIONS_PER_ADDRESS, Server, TlsFiles,
};
use server::outage;
use server::trusted_proxy::TrustedProxy;
use shared::program::built_in::BuiltIn;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use tokio::sync::{Notify, oneshot};
use tokio_util::sync::CancellationToken;

/// Settings of a storage node that runs on its own.
#[derive(Debug, Clone)]
pub struct StorageConfig {
    /// The data directory, with keys, database and approvals.
    pub data: PathBuf,
    /// Address to listen on. Port 0 takes a free one.
    pub listen: SocketAddr,
    /// Its name in policies and cosignatures. `None` for the recorded one, or a new one at the
    /// first start.
    pub name: Option<String>,
    /// Certificate and key, if the storage node itself serves TLS.
    pub tls: Option<TlsFiles>,
    /// Notify this to have the TLS files read again.
    pub reload: Arc<Notify>,
    /// Proxies whose `X-Forwarded-For` is believed.
    pub trusted_proxies: Vec<TrustedProxy>,
    /// PEM file with additional certificates to trust when connecting to other storage nodes.
    pub ca: Option<PathBuf>,
    /// Where large blobs are kept. By default in a folder of the data directory.
    pub blobs: Option<Location>,
    /// Days that outputs are kept after their job's end. By default as long as before.
    pub keep_days: Option<u32>,
    /// Whether the operator declares that the ledger continues from copies. This node then has one
    /// of them.
    pub declare_restored: bool,
    /// Whether it serves as the second aggregator of private sums.
    pub is_aggregator: bool,
    /// Programs whose rewritten form the node already knows.
    pub built_ins: Vec<BuiltIn>,
    /// Routes of the web UI.
    pub pages: Router,
}

/// Address and identity of a storage node. Sent once it listens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StorageListening {
    /// The address, with the actual port.
    pub url: String,
    /// Identity for the ledger's policy.
    pub identity: Identity,
    /// Whether this is an embedded node without its coordinator, which only serves reads.
    pub is_read_only: bool,
}

/// Runs a storage node until `stop` is cancelled or its database is damaged. The future is boxed
/// so that it is compiled in this crate.
pub fn run_storage(
    config: StorageConfig,
    clock: Clock,
    listening: oneshot::Sender<StorageListening>,
    stop: CancellationToken,
) -> LocalBoxFuture<'static, Result<()>> {
    Box::pin(run_until_stopped(config, clock, listening, stop))
}

async fn run_until_stopped(
    config: StorageConfig,
    clock: Clock,
    listening: oneshot::Sender<StorageListening>,
    stop: CancellationToken,
) -> Result<()> {
    platform::remote::tls::install_provider();
    let data = Arc::new(DataDir::open(&config.data)?);
    let (settings, is_read_only) = tokio::select! {
        found = Box::pin(outage::retry("start", || node_settings(&config, &data, &clock))) => found?,
        () = stop.cancelled() => return Ok(()),
    };
    let checks = Arc::new(Checks::with_built_ins(&config.built_ins));
    let open = || {
        StorageNode::open_in(
            data.clone(),
            settings.clone(),
            clock.clone(),
            checks.clone(),
        )
    };
    let node = tokio::select! {
        node = Box::pin(outage::retry("start", open)) => node?,
        () = stop.cancelled() => return Ok(()),
    };
    let keep_days = if is_read_only {
        ServerSettings::default().keep_days
    } else {
        outage::retry("start", || node.keep_days(config.keep_days)).await?
    };
    if config.is_aggregator {
        crate::helper::distrust_if_copied(&node, &settings.directory).await?;
    }
    let listener = listener::bind(config.listen)?;
    let certificate = Certificate::open(config.tls, config.reload, clock).await?;
    let tls = certificate.tls();
    let address = listener
        .local_addr()
        .context("a bound listener has an address")?;
    let scheme = if tls.is_some() { "https" } else { "http" };
    let settings = ServerSettings {
        keep_days,
        hosts: hosts(config.listen, &config.trusted_proxies),
        trusted_proxies: config.trusted_proxies.clone(),
        is_aggregator: config.is_aggregator,
        is_read_only,
    };
    let router = http::router(node.clone(), config.pages, settings);
    file_limit::raise();
    let limits = ConnectionLimits {
        total: file_limit::connections(),
        of_address: MAX_CONNECTIONS_PER_ADDRESS,
        proxies: config.trusted_proxies,
        idle_limits: IdleLimits::DEFAULT,
    };
    let server = Server::start(listener, tls, limits, router)?;
    let told = StorageListening {
        url: format!("{scheme}://{address}"),
        identity: node.identity(),
        is_read_only,
    };
    if listening.send(told).is_err() {
        tracing::debug!("nobody waits to hear the address");
    }
    let peers = Peers::of_policy(config.ca);
    let rounds = MaintenanceIntervals::default();
    let result = tokio::select! {
        () = stop.cancelled() => Ok(()),
        ended = server.ended() => ended,
        () = rounds.maintain(&node, &peers, keep_days), if !is_read_only => Ok(()),
        () = node.damage.wait_for_database() => Err(anyhow!(
            "the storage node's database is damaged; start it again: it then recovers from the other storage nodes"
        )),
    };
    server.stop().await;
    node.close().await;
    result
}

/// The settings of the node in `data`, and whether it may only serve reads.
async fn node_settings(
    config: &StorageConfig,
    data: &DataDir,
    clock: &Clock,
) -> Result<(NodeSettings, bool)> {
    let embedded = EmbeddedNode::find(data, clock.now()).await?;
    let (objects, name) = if let Some(node) = &embedded {
        node.check_options(config)?;
        (node.objects(config).await?, node.name.clone())
    } else {
        let objects = Objects::open(config.blobs.as_ref(), &default_blobs(&config.data))?;
        (objects, name::resolve(data, config.name.clone())?)
    };

    let settings = NodeSettings {
        objects: Some(Arc::new(objects)),
        approvals: Approvals::of_operator(&config.data),
        directory: config.data.clone(),
        name,
        max_blob_bytes: MAX_BLOB_BYTES as u64,
        goes_on_from_copies: config.declare_restored,
    };
    Ok((settings, embedded.is_some()))
}

/// Host names that a storage node answers to. It knows them only if no other machine can reach it.
fn hosts(listen: SocketAddr, proxies: &[TrustedProxy]) -> Hosts {
    if listen.ip().is_loopback() && proxies.is_empty() {
        Hosts::Loopback
    } else {
        Hosts::Any
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_storage_node_that_others_can_reach_answers_to_any_name() {
        let proxy: TrustedProxy = "127.0.0.1".parse().unwrap();
        for (listen, proxies, expected) in [
            ("127.0.0.1:9001", &[][..], Hosts::Loopback),
            ("[::1]:9001", &[], Hosts::Loopback),
            ("127.0.0.1:9001", &[proxy], Hosts::Any),
            ("0.0.0.0:9001", &[], Hosts::Any),
            ("192.0.2.1:9001", &[], Hosts::Any),
        ] {
            let found = hosts(listen.parse().unwrap(), proxies);
            assert_eq!(found, expected, "{listen} {proxies:?}");
        }
    }
}
