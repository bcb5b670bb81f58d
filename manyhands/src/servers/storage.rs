//! `storage`: runs a separate storage node, and records which policies its operator approves.

use super::blob_args::{BlobArgs, tell_taken_over};
use super::log::LogArgs;
use super::{line_of_server, reload_on_signal};
use crate::config_file::ConfigArgs;
use crate::data_args::DataArgs;
use crate::failure::usage;
use crate::listen;
use crate::print::Printer;
use crate::signals::stop_on_signal;
use anyhow::{Context as _, Result};
use bundle::web::{self, Behind};
use clap::Args;
use platform::clock::Clock;
use serde_json::json;
use server::listener::TlsFiles;
use server::trusted_proxy::TrustedProxy;
use shared::ids::Digest;
use shared::ledger::log::note::is_key_name;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use storage_node::serve::{StorageConfig, StorageListening, run_storage};
use storage_node::{approve, take_over_blobs};
use tokio::sync::oneshot;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands storage --data ./s1 --listen 0.0.0.0:8081\n  \
    manyhands storage --data ./s1 --accept-policy 1f2e…64 hex digits";

#[derive(Debug, Args)]
pub(crate) struct StorageArgs {
    #[command(flatten)]
    data: DataArgs,
    #[command(flatten)]
    _config: ConfigArgs,
    #[command(flatten)]
    blobs: BlobArgs,
    /// Address to listen on; port 0 picks a free port. If omitted, the command only applies
    /// --accept-policy or --take-over-blobs
    #[arg(
        long,
        value_name = "ADDRESS:PORT",
        value_parser = listen::address,
        required_unless_present_any = ["accept_policy", "take_over_blobs"]
    )]
    listen: Option<SocketAddr>,
    /// Name of this storage node in policies and cosignatures, which can never change [default: its
    /// existing name, or a generated one such as s-1f2e3d4c]
    #[arg(long, value_name = "NAME", value_parser = name)]
    name: Option<String>,
    /// Permanently approve the policy with this SHA-256; a running storage node uses it immediately
    #[arg(long, value_name = "SHA256")]
    accept_policy: Option<Digest>,
    /// PEM file with the certificate chain, to serve https
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// PEM file with the certificate's private key
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Reverse proxy, or network of proxies, whose X-Forwarded-For header is trusted; can be
    /// repeated
    #[arg(long, value_name = "ADDRESS[/BITS]")]
    trusted_proxy: Vec<TrustedProxy>,
    /// PEM file with additional certificates to trust for other storage nodes
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Days to keep outputs after a job ends [default: 30, or the previous setting if that is
    /// higher]
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=3650))]
    keep_days: Option<u32>,
    /// Recover this storage node from a backup together with other restored nodes, when too few
    /// storage nodes have newer data. Use this option on each of them until they have rejoined
    #[arg(long)]
    declare_restored: bool,
    /// Serve as the second aggregator for private sums. The sums are private only if this storage
    /// node and the coordinator have different operators
    #[arg(long)]
    aggregator: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    log: LogArgs,
}

/// Parses a name. Signed notes allow no spaces and plus signs in it.
fn name(text: &str) -> Result<String, String> {
    if is_key_name(text) && text.len() <= 64 {
        return Ok(text.to_owned());
    }
    Err("a name has 1 to 64 characters, no spaces and no plus sign".to_owned())
}

impl StorageArgs {
    pub(super) async fn run(self) -> Result<()> {
        let directory = self.data.directory_or("storage")?;
        if let Some(policy) = self.accept_policy {
            accept(&directory, policy)?;
        }
        if self.blobs.take_over_blobs {
            tell_taken_over(&[take_over_blobs(&directory, self.blobs.location()?).await?]);
            return Ok(());
        }
        let Some(listen) = self.listen else {
            return Ok(());
        };
        self.log.start();
        let stop = stop_on_signal()?;
        let config = StorageConfig {
            data: directory,
            blobs: self.blobs.location()?,
            listen,
            name: self.name,
            tls: match (self.tls_cert, self.tls_key) {
                (Some(cert), Some(key)) => Some(TlsFiles { cert, key }),
                _ => None,
            },
            reload: reload_on_signal(stop.clone())?,
            trusted_proxies: self.trusted_proxy,
            ca: self.ca,
            keep_days: self.keep_days,
            declare_restored: self.declare_restored,
            is_aggregator: self.aggregator,
            built_ins: bundle::builtin::built_ins(),
            pages: web::router(Behind::StorageNode),
        };
        let print = Printer::new(self.json);
        let (listening, told) = oneshot::channel();
        let serving = run_storage(config, Clock::System, listening, stop);
        let telling = async {
            match told.await {
                Ok(listening) => tell(print, &listening),
                // The storage node failed before it listened. `served` has the error.
                Err(_) => Ok(()),
            }
        };
        let (served, told) = tokio::join!(serving, telling);
        served?;
        told
    }
}

fn accept(directory: &Path, policy: Digest) -> Result<()> {
    if !directory.exists() {
        let words = format!(
            "there is no storage node in {}; start it once with --listen, or give its --data",
            directory.display()
        );
        return Err(usage(words));
    }
    approve(directory, policy)
        .with_context(|| format!("cannot record the approval in {}", directory.display()))?;
    eprintln!("The policy {policy} is approved.");
    Ok(())
}

fn tell(print: Printer, listening: &StorageListening) -> Result<()> {
    let identity = &listening.identity;
    let value = json!({
        "url": listening.url,
        "name": identity.name,
        "vkey": identity.vkey,
        "ack_key": identity.ack_key,
        "wiped": identity.wiped,
        "read_only": listening.is_read_only,
    });
    let text = || {
        format!(
            "{}\nvkey {}\nack key {}",
            listening.url, identity.vkey, identity.ack_key
        )
    };
    line_of_server(&print.format(&value, text)?)
        .context("cannot print the storage node's address")?;
    eprintln!(
        "Storage node {} listens on {}. Press Ctrl-C to stop.",
        identity.name, listening.url
    );
    if listening.is_read_only {
        eprintln!(
            "It is embedded in a coordinator, so it only serves results and the ledger. Stop it before you start the coordinator."
        );
    } else if identity.wiped {
        eprintln!(
            "Its database is missing or comes from a backup, so it may lack promises that it made. It takes part again when it has \
             recovered from the other storage nodes."
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_can_stand_in_a_policy() {
        assert_eq!(name("s1"), Ok("s1".to_owned()));
        for bad in ["", "a b", "a+b", &"x".repeat(65)] {
            assert!(name(bad).is_err(), "{bad}");
        }
    }
}
