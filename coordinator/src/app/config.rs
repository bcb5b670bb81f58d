//! Settings of `manyhands serve`.

pub use crate::http::TrustedProxy;
use crate::http::{DownloadFolder, Hosts, approval_code};
use crate::space::Ballast;
use crate::store::StoreTarget;
use anyhow::Result;
use axum::Router;
use platform::clock::Clock;
use platform::own_address::own_addresses;
use platform::remote::address::Address;
use scheduler::{Defences, Diversity, RefereeBudget, SchedulerConfig};
use server::blob_store::Location;
use server::file_limit;
pub use server::listener::TlsFiles;
use server::listener::{
    Certificate, ConnectionLimits, IdleLimits, MAX_CONNECTIONS_PER_ADDRESS, SelfSigned,
};
use shared::api::quotas::Quota;
use shared::api::status::{Operator, ServerLimits, Submitters};
use shared::program::built_in::BuiltIn;
use shared::volunteer::protocol::LEASE_MS;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
use url::Url;

/// Connections to allow for each volunteer's page.
const CONNECTIONS_PER_PAGE: usize = 8;

/// Settings of a coordinator. [`ServeConfig::new`] has the defaults of `serve`.
#[derive(Debug, Clone)]
pub struct ServeConfig {
    /// The data directory, with keys, the SQLite file and the admin token. Anyone who can read it
    /// can lead the ledger.
    pub data: PathBuf,
    /// Address to listen on. Port 0 takes a free one.
    pub listen: SocketAddr,
    /// The database. By default it is the SQLite file in the data directory.
    pub database: Option<StoreTarget>,
    /// Where large blobs are, if not at the default of the database.
    pub blobs: Option<Location>,
    /// Where other coordinators reach this one. With it, it is a follower while another one leads.
    pub peer_url: Option<Address>,
    /// Storage nodes elsewhere that found the ledger. Without any, three run inside the process.
    /// Used only when the ledger begins: after that its policy names them.
    pub storage: Vec<Address>,
    /// PEM file with additional certificates to trust when connecting to storage nodes, or as a
    /// follower to the leader.
    pub storage_ca: Option<PathBuf>,
    /// Storage nodes from which to rebuild a lost database before anything else.
    pub recover_from: Vec<RecoverFrom>,
    /// Reason for which the operator declares that the ledger was restored from a copy.
    pub declare_restored: Option<String>,
    /// How long an entry waits for others before its block is cut.
    pub block_timeout: Duration,
    /// Name of the ledger. By default it is derived from the leader key. It can never change.
    pub origin: Option<String>,
    /// The address that browsers use, if it is not `listen`.
    pub public_url: Option<Url>,
    /// The certificate, if the coordinator itself serves TLS.
    pub tls: Option<TlsCertificate>,
    /// Notify this to have the TLS files read again.
    pub reload: Arc<Notify>,
    /// Who may post. By default [`ServeConfig::submitters`] decides.
    pub submitters: Option<Submitters>,
    /// The code with which the first browser is approved. By default a new one at each start.
    pub approval_code: String,
    /// The coordinator's limits. A leader sets their `keep_days`.
    pub limits: ServerLimits,
    /// Days to keep results, if the operator has named them at this start.
    pub keep_days: Option<u32>,
    /// The quota of keys without one of their own.
    pub quota: Quota,
    /// How long a copy of a source may differ from it before readers of both are told.
    pub copy_grace: Duration,
    /// Who runs the coordinator.
    pub operator: Operator,
    /// The archives and wheels that it offers.
    pub downloads: DownloadFolder,
    /// Number of volunteers that the caller runs in this process.
    pub own_volunteers: u16,
    /// How strict the network and newcomer rules are.
    pub diversity: Diversity,
    /// Leading zero bits of the Work puzzle for unknown nodes. By default 0 while only this machine
    /// can reach the coordinator, and 18 otherwise.
    pub join_work: Option<u8>,
    /// How long an assignment stays with a volunteer that sends nothing.
    pub lease: Duration,
    /// Maximum number of connected nodes. Further ones are told that the coordinator is busy.
    pub max_nodes: usize,
    /// Maximum number of connected nodes of one network. By default `max_nodes` while only this
    /// machine can reach the coordinator, and 256 otherwise.
    pub max_per_network: Option<usize>,
    /// Proxies whose `X-Forwarded-For` is believed.
    pub trusted_proxies: Vec<TrustedProxy>,
    /// Defences against nodes that lie, besides the vote.
    pub defences: Defences,
    pub referee_budget: RefereeBudget,
    /// File for the scheduler's event log.
    pub event_log: Option<PathBuf>,
    /// Seed of the random choice of volunteers. For tests: anyone who knows it can predict every
    /// choice.
    pub scheduler_seed: Option<[u8; 32]>,
    /// Programs to publish under the leader's key.
    pub built_ins: Vec<BuiltIn>,
    /// Routes of the web UI. A follower serves these itself.
    pub pages: Router,
    /// Routes of the guides below `/docs`.
    pub guides: Router,
}

/// Where the certificate of a coordinator comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TlsCertificate {
    /// From the operator's files.
    Files(TlsFiles),
    /// The coordinator makes it, in its data directory.
    SelfSigned,
}

/// Source from which a lost database is rebuilt.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecoverFrom {
    /// The storage nodes in the data directory.
    Embedded,
    /// A storage node elsewhere. The ledger's policies name the others.
    Node(Address),
}

impl ServeConfig {
    /// Defaults: everything embedded, listening on 127.0.0.1:8080.
    pub fn new(data: PathBuf) -> Self {
        Self {
            data,
            listen: SocketAddr::from(([127, 0, 0, 1], 8080)),
            database: None,
            blobs: None,
            peer_url: None,
            storage: Vec::new(),
            storage_ca: None,
            recover_from: Vec::new(),
            declare_restored: None,
            block_timeout: Duration::from_millis(250),
            origin: None,
            public_url: None,
            tls: None,
            reload: Arc::default(),
            submitters: None,
            approval_code: approval_code(),
            limits: ServerLimits::default(),
            keep_days: None,
            quota: Quota::default(),
            copy_grace: Duration::from_hours(1),
            operator: Operator::default(),
            downloads: DownloadFolder::default(),
            own_volunteers: 0,
            diversity: Diversity::Auto,
            join_work: None,
            lease: Duration::from_millis(LEASE_MS),
            max_nodes: 20_000,
            max_per_network: None,
            trusted_proxies: Vec::new(),
            defences: Defences::FULL,
            referee_budget: SchedulerConfig::default().referee,
            event_log: None,
            scheduler_seed: None,
            built_ins: Vec::new(),
            pages: Router::new(),
            guides: Router::new(),
        }
    }

    /// Who may post. `open` is the default only while no other machine can reach the coordinator
    /// (DESIGN.md section 6).
    pub fn submitters(&self) -> Submitters {
        self.submitters.unwrap_or(if self.is_private() {
            Submitters::Open
        } else {
            Submitters::Approved
        })
    }

    /// Leading zero bits of the Work puzzle for unknown nodes.
    pub fn join_work(&self) -> u8 {
        self.join_work
            .unwrap_or(if self.is_private() { 0 } else { 18 })
    }

    /// Maximum number of connected nodes of one network.
    pub fn max_per_network(&self) -> usize {
        let most = if self.is_private() {
            self.max_nodes
        } else {
            256
        };
        self.max_per_network.unwrap_or(most)
    }

    /// Host names that the coordinator answers to. A public coordinator without `public_url` does
    /// not know its own.
    pub fn hosts(&self) -> Hosts {
        let public = self.public_url.as_ref().and_then(Url::host_str);
        match public {
            Some(host) => Hosts::Public(host.trim_end_matches('.').to_owned()),
            None if self.is_private() => Hosts::Loopback,
            None => Hosts::Any,
        }
    }

    /// Addresses of the pages for other machines, if it listens on `port`. Empty if only this
    /// machine can reach it.
    pub fn addresses(&self, port: u16) -> Vec<String> {
        if let Some(url) = &self.public_url {
            return vec![url.origin().ascii_serialization()];
        }
        let addresses = match self.listen.ip() {
            address if address.is_loopback() => Vec::new(),
            address if address.is_unspecified() => own_addresses(),
            address => vec![address],
        };
        let addresses = addresses.into_iter();
        let address_of = |ip| format!("{}://{}", self.scheme(), SocketAddr::new(ip, port));
        addresses.map(address_of).collect()
    }

    /// The link that lets the operator's own browser post jobs, if the coordinator listens on
    /// `port`. `None` if a browser needs no approval.
    pub fn approval_link(&self, port: u16) -> Option<String> {
        if self.submitters() == Submitters::Open {
            return None;
        }
        let site = match (&self.public_url, self.listen.ip()) {
            (Some(url), _) => url.origin().ascii_serialization(),
            (None, address) if address.is_unspecified() => {
                format!("{}://localhost:{port}", self.scheme())
            }
            (None, address) => format!("{}://{}", self.scheme(), SocketAddr::new(address, port)),
        };
        Some(format!("{site}/jobs/new#{}", self.approval_code))
    }

    /// Opens the certificate, if the coordinator itself serves TLS.
    pub(super) async fn certificate(&self, clock: &Clock) -> Result<Certificate> {
        let (reload, clock) = (self.reload.clone(), clock.clone());
        let files = match &self.tls {
            None => None,
            Some(TlsCertificate::Files(files)) => Some(files.clone()),
            Some(TlsCertificate::SelfSigned) => {
                let made = SelfSigned::open(&self.data, self.further_names(), clock.now())?;
                return Certificate::open_self_signed(made, reload, clock).await;
            }
        };
        Certificate::open(files, reload, clock).await
    }

    /// Names and addresses that its certificate needs beside those of this machine.
    fn further_names(&self) -> Vec<String> {
        let public = self.public_url.as_ref().and_then(Url::host_str);
        let public = public.map(|host| host.trim_matches(['[', ']', '.']).to_owned());
        let listen = Some(self.listen.ip()).filter(|address| !address.is_unspecified());
        let listen = listen.map(|address| address.to_string());
        public.into_iter().chain(listen).collect()
    }

    /// Whether other machines reach it only over plain http, as far as it knows. Browsers do not
    /// let its pages compute then.
    pub fn is_plain(&self) -> bool {
        self.tls.is_none() && !self.is_behind_proxy() && !self.listen.ip().is_loopback()
    }

    /// Scheme of the address on which it listens.
    pub(super) const fn scheme(&self) -> &'static str {
        if self.tls.is_some() { "https" } else { "http" }
    }

    /// Disk space for admins, beside a database on this machine.
    pub(super) fn ballast(&self) -> Option<Ballast> {
        self.database_folder().as_deref().map(Ballast::in_folder)
    }

    /// The folder of the database, if it is on this machine.
    pub(super) fn database_folder(&self) -> Option<PathBuf> {
        match &self.database {
            None => Some(self.data.clone()),
            Some(StoreTarget::Sqlite(file)) => {
                let folder = file
                    .parent()
                    .filter(|folder| !folder.as_os_str().is_empty());
                Some(folder.unwrap_or(Path::new(".")).to_owned())
            }
            Some(StoreTarget::Postgres(_)) => None,
        }
    }

    /// Limits for client connections.
    pub(super) fn connection_limits(&self) -> ConnectionLimits {
        let volunteers = self.max_per_network().saturating_mul(CONNECTIONS_PER_PAGE);
        ConnectionLimits {
            total: file_limit::connections(),
            of_address: volunteers.max(MAX_CONNECTIONS_PER_ADDRESS),
            proxies: self.trusted_proxies.clone(),
            idle_limits: IdleLimits::DEFAULT,
        }
    }

    /// Whether only this machine can reach the coordinator: it listens on loopback, and is not
    /// behind a proxy.
    pub fn is_private(&self) -> bool {
        self.listen.ip().is_loopback() && !self.is_behind_proxy()
    }

    const fn is_behind_proxy(&self) -> bool {
        self.public_url.is_some() || !self.trusted_proxies.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_coordinator_that_nobody_else_can_reach_is_open_to_all() {
        let config = || ServeConfig::new("data".into());
        let defaults = |config: ServeConfig| {
            let most = config.max_per_network();
            (config.submitters(), config.join_work(), most)
        };
        assert_eq!(defaults(config()), (Submitters::Open, 0, 20_000));
        let closed = (Submitters::Approved, 18, 256);
        let public_url = Some("https://example.org".parse().unwrap());
        assert_eq!(
            defaults(ServeConfig {
                public_url,
                ..config()
            }),
            closed
        );
        let trusted_proxies = vec!["127.0.0.1".parse().unwrap()];
        assert_eq!(
            defaults(ServeConfig {
                trusted_proxies,
                ..config()
            }),
            closed
        );
        let listen = SocketAddr::from(([0, 0, 0, 0], 8080));
        assert_eq!(defaults(ServeConfig { listen, ..config() }), closed);
    }

    #[test]
    fn an_address_may_have_8_connections_for_each_volunteer_behind_it() {
        let mut config = ServeConfig::new("data".into());
        config.listen = SocketAddr::from(([0, 0, 0, 0], 8080));
        assert_eq!(config.connection_limits().of_address, 2_048);
        config.max_per_network = Some(1_000);
        assert_eq!(config.connection_limits().of_address, 8_000);
        config.max_per_network = Some(1);
        assert_eq!(config.connection_limits().of_address, 2_048);
    }

    #[test]
    fn others_get_an_address_unless_only_this_machine_can_reach_the_coordinator() {
        let mut config = ServeConfig::new("data".into());
        assert!(config.addresses(8080).is_empty());
        config.listen = SocketAddr::from(([192, 0, 2, 2], 0));
        assert_eq!(config.addresses(8080), ["http://192.0.2.2:8080"]);
        assert!(config.is_plain());
        config.tls = Some(TlsCertificate::SelfSigned);
        assert!(!config.is_plain());
        assert_eq!(config.addresses(443), ["https://192.0.2.2:443"]);
        config.listen = SocketAddr::from(([0, 0, 0, 0], 0));
        assert_eq!(config.addresses(443).len(), own_addresses().len());
        config.public_url = Some("https://hands.example.org".parse().unwrap());
        assert_eq!(config.addresses(8080), ["https://hands.example.org"]);
    }

    #[test]
    fn the_operator_gets_a_link_where_browsers_must_be_approved() {
        let mut config = ServeConfig::new("data".into());
        assert_eq!(config.approval_link(8080), None);
        config.listen = SocketAddr::from(([0, 0, 0, 0], 8443));
        config.tls = Some(TlsCertificate::SelfSigned);
        config.approval_code = "mha_7".to_owned();
        let link = "https://localhost:8443/jobs/new#mha_7";
        assert_eq!(config.approval_link(8443).as_deref(), Some(link));
        config.public_url = Some("https://hands.example.org".parse().unwrap());
        let link = "https://hands.example.org/jobs/new#mha_7";
        assert_eq!(config.approval_link(8443).as_deref(), Some(link));
    }

    #[test]
    fn a_coordinator_answers_to_the_names_that_it_can_know() {
        let mut config = ServeConfig::new("data".into());
        assert_eq!(config.hosts(), Hosts::Loopback);
        config.listen = SocketAddr::from(([0, 0, 0, 0], 8080));
        assert_eq!(config.hosts(), Hosts::Any);
        config.public_url = Some("https://hands.example.org:8443".parse().unwrap());
        let own = Hosts::Public("hands.example.org".to_owned());
        assert_eq!(config.hosts(), own);
    }
}
