//! Volunteers that run inside `serve`, so that one person alone gets a result. Their guests run in
//! confined processes, like those of any other volunteer.

use crate::engine_args::{EngineArgs, Priority};
use crate::failure::usage;
use anyhow::{Context as _, Result};
use clap::{Args as _, FromArgMatches as _};
use coordinator::app::Listening;
use coordinator::app::{ServeConfig, TlsCertificate};
use coordinator::store::VOLUNTEERS_FOLDER;
use platform::remote::tls::SELF_SIGNED_CERTIFICATE;
use shared::volunteer::protocol::Capacity;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::PathBuf;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use volunteer::{Banned, Offer, Printing, VolunteerConfig, machine_bytes};

/// A banned volunteer tries to join again after the first time, which doubles up to the second.
const FIRST_RETRY: Duration = Duration::from_secs(1);
const LAST_RETRY: Duration = Duration::from_mins(1);

#[derive(Debug)]
pub(super) struct OwnVolunteers {
    count: u16,
    folder: PathBuf,
    /// The coordinator's own certificate.
    ca: Option<PathBuf>,
    /// Whether they need the public address, because the certificate has only its name.
    needs_public_url: bool,
    is_tls: bool,
}

impl OwnVolunteers {
    pub(super) fn of(config: &ServeConfig) -> Result<Self> {
        let needs_public_url = matches!(config.tls, Some(TlsCertificate::Files(_)));
        if config.own_volunteers > 0 && needs_public_url && config.public_url.is_none() {
            return Err(usage(
                "--volunteers with --tls-cert needs --public-url: the volunteers check the certificate's name",
            ));
        }
        Ok(Self {
            needs_public_url,
            is_tls: config.tls.is_some(),
            count: config.own_volunteers,
            folder: config.data.join(VOLUNTEERS_FOLDER),
            ca: config.tls.as_ref().map(|tls| match tls {
                TlsCertificate::SelfSigned => config.data.join(SELF_SIGNED_CERTIFICATE),
                TlsCertificate::Files(files) => files.cert.clone(),
            }),
        })
    }

    fn url(&self, listening: &Listening) -> String {
        if self.needs_public_url {
            return listening.url.clone();
        }
        let mut address = listening.address;
        match address.ip() {
            IpAddr::V4(ip) if ip.is_unspecified() => address.set_ip(Ipv4Addr::LOCALHOST.into()),
            IpAddr::V6(ip) if ip.is_unspecified() => address.set_ip(Ipv6Addr::LOCALHOST.into()),
            _ => {}
        }
        format!(
            "{}://{address}/",
            if self.is_tls { "https" } else { "http" }
        )
    }

    /// Runs them until `stop`. They share this machine's cores and memory. One that fails later
    /// is logged, and the coordinator goes on.
    pub(super) async fn run(&self, listening: &Listening, stop: &CancellationToken) -> Result<()> {
        let url = self.url(listening);
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        // They do the operator's own jobs, which must go on while the machine is busy.
        let priority = Priority::Normal;
        let mut running = JoinSet::new();
        for number in 1..=self.count {
            let memory = machine_bytes().map(|bytes| bytes / u64::from(self.count));
            let offer = Offer::of((cores / usize::from(self.count)).max(1), memory, None, None);
            let config = VolunteerConfig {
                url: url
                    .parse()
                    .context("the volunteers cannot use the coordinator's address")?,
                data: self.folder.join(number.to_string()),
                slots: offer.slots,
                bind: None,
                name: None,
                misbehave: None,
                owner_keys: Vec::new(),
                ca: self.ca.clone(),
                memory_pages: offer.memory_pages,
                capacity: Capacity::UNLIMITED,
                project: None,
                disk_bytes: None,
                daily_download_bytes: None,
                // They share a cache, so one of them compiles a program for all.
                engine: default_engine()?.for_volunteer(offer.slots.into(), cores, priority)?,
                yielding: None,
                printing: Printing::Problems,
            };
            let stop = stop.clone();
            running.spawn(async move {
                if let Err(error) = run_through_bans(config, stop).await {
                    tracing::error!(
                        number,
                        error = format!("{error:#}"),
                        "a volunteer of --volunteers has ended"
                    );
                }
            });
        }
        running.join_all().await;
        Ok(())
    }
}

/// Other volunteers exit when they are banned. These wait for the end of the ban, because only a
/// restart of the whole server could start them again.
async fn run_through_bans(config: VolunteerConfig, stop: CancellationToken) -> Result<()> {
    let mut wait = FIRST_RETRY;
    loop {
        match volunteer::run(config.clone(), stop.clone()).await {
            Err(error) if error.is::<Banned>() => {}
            ended => return ended,
        }

        let waiting = stop.run_until_cancelled(tokio::time::sleep(wait));
        if waiting.await.is_none() {
            return Ok(());
        }
        wait = wait.saturating_mul(2).min(LAST_RETRY);
    }
}

/// `serve` has no options for the engine, so it takes the defaults and the environment.
fn default_engine() -> Result<EngineArgs, clap::Error> {
    let command = EngineArgs::augment_args(clap::Command::new("manyhands"));
    EngineArgs::from_arg_matches(&command.try_get_matches_from(["manyhands"])?)
}
