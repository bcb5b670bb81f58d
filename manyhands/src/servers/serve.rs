//! `serve`: runs a coordinator. The defaults are safe: it listens on loopback only, and everything
//! is embedded.

mod joining;
mod operator;
mod own_volunteers;

use super::blob_args::{BlobArgs, tell_taken_over};
use super::log::LogArgs;
use super::{line_of_server, reload_on_signal};
use crate::config_file::ConfigArgs;
use crate::data_args::DataArgs;
use crate::failure::usage;
use crate::listen;
use crate::signals::stop_on_signal;
use anyhow::{Context as _, Result};
use bundle::web::{self, Behind};
use clap::{Args, ValueEnum};
use coordinator::app::{
    Listening, RecoverFrom, ServeConfig, TlsCertificate, TlsFiles, TrustedProxy,
};
use coordinator::http::DownloadFolder;
use coordinator::scheduler::{Defences, Diversity, RefereeBudget};
use coordinator::store::StoreTarget;
use joining::joining;
use operator::OperatorArgs;
use own_volunteers::OwnVolunteers;
use platform::clock::Clock;
use platform::remote::address::{Address, AddressError};
use shared::api::quotas::Limit;
use shared::api::quotas::Quota;
use shared::api::status::{ServerLimits, Submitters};
use shared::guest::files::MAX_FILES_BYTES;
use shared::guest::module_check::MAX_MODULE_BYTES;
use shared::ids::from_hex;
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::job::{MAX_MEMORY_PAGES, MAX_WALL_MS};
use shared::ledger::log::restore_notice::MAX_REASON_BYTES;
use shared::text::plain::is_plain;
use shared::text::plural::counted_as;
use std::io::{IsTerminal as _, stderr};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;
use submitter_core::job_request;
use tokio::sync::oneshot;
use url::Url;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands serve\n  \
    manyhands serve --volunteers 3\n  \
    manyhands serve --data ./data --listen 127.0.0.1:8080\n  \
    manyhands serve --listen 0.0.0.0:8443 --tls self-signed\n  \
    manyhands serve --listen 0.0.0.0:8443 --tls-cert cert.pem --tls-key key.pem\n  \
    manyhands serve --config manyhands.toml";

const PAGES_PER_MIB: u32 = 16;

#[derive(Debug, Args)]
pub(crate) struct ServeArgs {
    #[command(flatten)]
    data: DataArgs,
    #[command(flatten)]
    _config: ConfigArgs,
    /// Address to listen on; port 0 picks a free port
    #[arg(long, value_name = "ADDRESS:PORT", default_value = listen::COORDINATOR, value_parser = listen::address)]
    listen: SocketAddr,
    /// Also run this many volunteers on this machine. Jobs can then finish without other people,
    /// but these votes are not independent
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    volunteers: Option<u16>,
    /// Name of the ledger, which can never change [default: derived from the leader key]
    #[arg(long, value_name = "NAME")]
    origin: Option<String>,
    /// Database: sqlite:FILE or postgres://… [default: a SQLite file in the data directory]
    #[arg(long, value_name = "URL", value_parser = database)]
    database: Option<StoreTarget>,
    #[command(flatten)]
    blobs: BlobArgs,
    /// Address at which other coordinators that share the PostgreSQL database can reach this one.
    /// While another coordinator is the leader, this one serves pages, programs and blobs, and
    /// forwards all other requests
    #[arg(long, value_name = "URL", requires_all = ["database", "trusted_proxy"])]
    peer_url: Option<Address>,
    /// Address of a standalone storage node for a new ledger; repeat the option for each node
    /// [default: three storage nodes embedded in this process]
    #[arg(long, value_name = "URL")]
    storage: Vec<Address>,
    /// PEM file with additional certificates to trust for storage nodes and other coordinators
    #[arg(long, value_name = "FILE")]
    storage_ca: Option<PathBuf>,
    /// Rebuild a lost or outdated database from this storage node, or use "embedded" for the
    /// storage nodes in the data directory; repeat it for each address that you know. Existing data
    /// in the database is never overwritten
    #[arg(long, value_name = "URL|embedded", value_parser = recover_from)]
    recover_from: Vec<RecoverFrom>,
    /// Announce that the ledger was restored from a backup and has lost entries, and give the
    /// reason. Clients that saw those entries can then accept the loss once. Only needed on the
    /// first start after the restore
    #[arg(long, value_name = "REASON", value_parser = reason)]
    declare_restored: Option<String>,
    /// Milliseconds to wait for more entries before creating a ledger block. Results that nobody
    /// is reading wait 40 times as long, up to 10 seconds
    #[arg(long, value_name = "MS", default_value = "250", value_parser = clap::value_parser!(u64).range(1..=60_000))]
    block_timeout: u64,
    /// Address that browsers use, if it differs from the listen address; requests for other hosts
    /// are refused
    #[arg(long, value_name = "URL", value_parser = public_url)]
    public_url: Option<Url>,
    /// PEM file with the certificate chain, to serve https
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// PEM file with the certificate's private key
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Serve https without supplying your own certificate
    #[arg(long, value_name = "HOW", conflicts_with_all = ["tls_cert", "tls_key"])]
    tls: Option<Tls>,
    /// Who may post jobs [default: open if only this machine can reach the coordinator, otherwise
    /// approved]
    #[arg(long, value_name = "WHO")]
    submitters: Option<Posting>,
    /// Days to keep inputs and outputs after a job ends [default: 30, or the previous setting if
    /// that is higher]
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=3650))]
    keep_days: Option<u32>,
    /// Storage quota for each key, such as 50GiB; override it for one key with `key quota`
    /// [default: no limit]
    #[arg(long, help_heading = "Quotas", value_name = "SIZE", value_parser = job_request::size)]
    quota_bytes: Option<u64>,
    /// Maximum number of undecided tasks for each key [default: no limit]
    #[arg(long, help_heading = "Quotas", value_name = "N", value_parser = Limit::count)]
    quota_tasks: Option<u64>,
    /// WebAssembly instructions that each key may use per day, summed over all volunteers, such as
    /// 5e14 [default: no limit]
    #[arg(long, help_heading = "Quotas", value_name = "N", value_parser = Limit::count)]
    quota_fuel: Option<u64>,
    /// How strictly to apply the rules that spread each task over different networks and that limit
    /// new volunteers
    #[arg(long, value_name = "HOW", default_value = "auto")]
    diversity: Strictness,
    /// Whether volunteers start with few tasks, are paused after wrong votes and are banned for
    /// cheating
    #[arg(long, value_name = "ON|OFF", default_value = "on")]
    reputation: Switch,
    /// Whether this machine runs a task itself when volunteers disagree, or to learn whether a
    /// volunteer is late
    #[arg(long, value_name = "ON|OFF", default_value = "on")]
    referee: Switch,
    /// Number of tasks that the referee runs at once [default: all cores but one]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    referee_cores: Option<u16>,
    /// Memory that the referee's tasks may use together. A single task may use more [default: a
    /// quarter of this machine's memory]
    #[arg(long, value_name = "MIB", value_parser = clap::value_parser!(u32).range(1..))]
    referee_memory: Option<u32>,
    /// Percentage of tasks that one more volunteer, chosen at random, runs as a check
    #[arg(long, value_name = "PERCENT", default_value = "0", value_parser = clap::value_parser!(u16).range(0..=50))]
    shadows: u16,
    /// The same as --shadows; the two percentages are added
    #[arg(long, value_name = "PERCENT", default_value = "0", value_parser = clap::value_parser!(u16).range(0..=50))]
    audits: u16,
    /// Record task assignments in this new file, for `doctor replay`. Anyone who can read it can
    /// predict the random choices
    #[arg(long, value_name = "FILE")]
    event_log: Option<PathBuf>,
    /// Difficulty of the puzzle that new volunteers must solve, as the number of leading zero bits
    /// in a hash [default: 0 if only this machine can reach the coordinator, otherwise 18]
    #[arg(long, value_name = "BITS", value_parser = clap::value_parser!(u8).range(0..=32))]
    join_work: Option<u8>,
    /// Seconds until the task of an unresponsive volunteer is reassigned
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = clap::value_parser!(u64).range(2..=600))]
    lease: u64,
    /// Maximum number of connected volunteers
    #[arg(long, value_name = "N", default_value = "20000")]
    max_nodes: usize,
    /// Maximum number of connected volunteers from one network (IPv4 /24, IPv6 /48). The unproven
    /// volunteers of a network together get at most 16 times this many tasks at once [default: 256,
    /// or no limit if only this machine can reach the coordinator]
    #[arg(long, value_name = "N")]
    max_per_network: Option<usize>,
    /// Reverse proxy, or network of proxies, whose X-Forwarded-For header is trusted; can be
    /// repeated
    #[arg(long, value_name = "ADDRESS[/BITS]")]
    trusted_proxy: Vec<TrustedProxy>,
    /// Maximum size of an input chunk or common file, in MiB
    #[arg(long, value_name = "MIB", default_value = "16", value_parser = clap::value_parser!(u64).range(1..=MAX_CHUNK_LIMIT >> 20))]
    max_chunk: u64,
    /// Maximum size of a program's module, in MiB
    #[arg(long, value_name = "MIB", default_value = "128", value_parser = clap::value_parser!(u64).range(1..=MAX_MODULE_BYTES as u64 >> 20))]
    max_module: u64,
    /// Maximum total size of a job's files, in MiB
    #[arg(long, value_name = "MIB", default_value = "1024", value_parser = clap::value_parser!(u64).range(1..=MAX_FILES_BYTES >> 20))]
    max_files: u64,
    /// Maximum memory per task that a job may request, in MiB
    #[arg(long, value_name = "MIB", default_value = "2048", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_MEMORY_PAGES / PAGES_PER_MIB)))]
    max_memory: u32,
    /// Maximum time per task that a job may request, in seconds
    #[arg(long, value_name = "SECONDS", default_value = "21600", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_WALL_MS / 1000)))]
    max_wall: u32,
    /// Maximum output of a task, in MiB
    #[arg(long, value_name = "MIB", default_value = "16", value_parser = clap::value_parser!(u32).range(1..=64))]
    max_output: u32,
    /// Storage limit for each key's shared data, counting all versions that are kept, such as
    /// 500MiB
    #[arg(long, value_name = "SIZE", default_value = "10GiB", value_parser = job_request::size)]
    source_room: u64,
    /// Seconds that a copy of shared data may differ from its original before readers are notified
    #[arg(long, value_name = "SECONDS", default_value = "3600", value_parser = clap::value_parser!(u64).range(1..=2_592_000))]
    copy_grace: u64,
    /// Directory with archives and wheels to offer on the Downloads page; only the files named in
    /// its SHA256SUMS are served
    #[arg(long, value_name = "DIR")]
    downloads: Option<PathBuf>,
    #[command(flatten)]
    operator: OperatorArgs,
    #[command(flatten)]
    pub(super) log: LogArgs,
    /// For tests: seed of the random choice of volunteers
    #[arg(long, value_name = "HEX", hide = true, value_parser = seed)]
    scheduler_seed: Option<[u8; 32]>,
    /// For tests: code of the link that approves the operator's browser
    #[arg(long, value_name = "CODE", hide = true)]
    approval_code: Option<String>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Posting {
    /// Any key, from this machine
    Open,
    /// Approved keys and tokens
    Approved,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Tls {
    /// The coordinator creates a certificate for all addresses of this machine; browsers show a
    /// warning once
    SelfSigned,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Switch {
    On,
    Off,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Strictness {
    /// Tasks wait until the rules can be met
    Strict,
    /// The rules are met where possible, and exceptions are marked
    Auto,
    /// The rules do not apply
    Off,
}

/// Reads `sqlite:FILE` or `postgres://…`.
pub(super) fn database(text: &str) -> Result<StoreTarget, String> {
    if let Some(file) = text.strip_prefix("sqlite:") {
        let file = file.strip_prefix("//").unwrap_or(file);
        if file.is_empty() {
            return Err("sqlite: needs a file, such as sqlite:./data/manyhands.sqlite".into());
        }
        return Ok(StoreTarget::Sqlite(file.into()));
    }
    let url: Url = text
        .parse()
        .map_err(|_| "a database is sqlite:FILE or postgres://USER@HOST/DATABASE")?;
    if !matches!(url.scheme(), "postgres" | "postgresql") {
        return Err("a database is sqlite:FILE or postgres://USER@HOST/DATABASE".into());
    }
    if url.password().is_some() {
        // Every user of this machine can read the command lines of processes.
        return Err("do not put the password on the command line; put it into ~/.pgpass or the file that PGPASSFILE names".into());
    }
    Ok(StoreTarget::Postgres(url))
}

/// Reads `embedded` or an address.
fn recover_from(text: &str) -> Result<RecoverFrom, String> {
    if text == "embedded" {
        return Ok(RecoverFrom::Embedded);
    }
    let address = text.parse().map(RecoverFrom::Node);
    address.map_err(|error: AddressError| error.to_string())
}

/// Parses the reason for a restored ledger: one short line, because clients show it.
fn reason(text: &str) -> Result<String, String> {
    let text = text.trim();
    let is_plain = !text.is_empty() && text.chars().all(is_plain);
    if is_plain && text.len() <= MAX_REASON_BYTES {
        return Ok(text.to_owned());
    }
    Err(format!(
        "say in one line of at most {MAX_REASON_BYTES} bytes why the ledger was restored: clients show it"
    ))
}

/// Reads `https://HOST[:PORT]`.
fn public_url(text: &str) -> Result<Url, String> {
    // Nothing is served below a path, and clients refuse such an address.
    let address: Address = text
        .parse()
        .map_err(|error: AddressError| error.to_string())?;
    address
        .text()
        .parse::<Url>()
        .map_err(|error| format!("{text}: {error}"))
}

fn seed(text: &str) -> Result<[u8; 32], String> {
    from_hex(text).ok_or_else(|| "a scheduler seed has 64 hexadecimal digits".to_owned())
}

impl ServeArgs {
    pub(super) async fn run(self) -> Result<()> {
        self.log.start();
        if self.blobs.take_over_blobs {
            let config = self.config()?;
            tell_taken_over(&coordinator::app::take_over_blobs(&config).await?);
            return Ok(());
        }
        let own_count = self.volunteers.unwrap_or_default();
        let greet = async |listening: &Listening, is_plain| tell(listening, is_plain, own_count);
        self.serve(greet).await
    }

    /// Serves until a signal. Once the coordinator listens, `greet` runs beside it. It is told
    /// whether other machines reach the coordinator over plain http.
    pub(super) async fn serve(
        self,
        greet: impl AsyncFnOnce(&Listening, bool) -> Result<()>,
    ) -> Result<()> {
        // Selection policies run in it also without a referee.
        super::referee::check_sandbox();
        let mut config = self.config()?;
        config.built_ins = bundle::builtin::built_ins();
        config.pages = web::router(Behind::Coordinator);
        config.guides = bundle::guides::router();
        let is_plain = config.is_plain();
        let (listening, told) = oneshot::channel();
        let stop = stop_on_signal()?;
        config.reload = reload_on_signal(stop.clone())?;
        let own = OwnVolunteers::of(&config)?;
        // The volunteers also end if the coordinator fails.
        let (stop_own, stop_all) = (stop.child_token(), stop.clone());
        let serving = async {
            let _stop_own = stop_own.drop_guard_ref();
            coordinator::app::run(config, Clock::System, listening, stop).await
        };
        let telling = async {
            // Otherwise the coordinator failed before it listened. `served` has the error.
            let Ok(listening) = told.await else {
                return Ok(());
            };
            let greeting = async {
                let greeted = stop_own.run_until_cancelled(greet(&listening, is_plain));
                greeted.await.unwrap_or(Ok(()))
            };
            tokio::try_join!(greeting, own.run(&listening, &stop_own))
                .map(drop)
                .inspect_err(|_| stop_all.cancel())
        };
        let (served, told) = tokio::join!(serving, telling);
        served?;
        told
    }

    fn config(self) -> Result<ServeConfig> {
        let mut config = ServeConfig::new(self.data.directory()?);
        config.listen = self.listen;
        config.origin = self.origin;
        config.operator = self.operator.read()?;
        if let Some(folder) = &self.downloads {
            config.downloads = DownloadFolder::open(folder)
                .map_err(|error| usage(format!("--downloads {}: {error}", folder.display())))?;
        }
        config.own_volunteers = self.volunteers.unwrap_or_default();
        if self.peer_url.is_some() && !matches!(self.database, Some(StoreTarget::Postgres(_))) {
            return Err(usage(
                "--peer-url is for several coordinators, which need --database postgres://…",
            ));
        }
        config.database = self.database;
        config.blobs = self.blobs.location()?;
        config.peer_url = self.peer_url;
        config.keep_days = self.keep_days;
        config.quota = Quota {
            stored_bytes: self.quota_bytes,
            waiting_tasks: self.quota_tasks,
            fuel_per_day: self.quota_fuel,
        };
        config.storage = self.storage;
        config.storage_ca = self.storage_ca;
        config.recover_from = self.recover_from;
        config.declare_restored = self.declare_restored;
        config.block_timeout = Duration::from_millis(self.block_timeout);
        config.public_url = self.public_url;
        config.tls = match (self.tls, self.tls_cert, self.tls_key) {
            (Some(Tls::SelfSigned), ..) => Some(TlsCertificate::SelfSigned),
            (None, Some(cert), Some(key)) => Some(TlsCertificate::Files(TlsFiles { cert, key })),
            _ => None,
        };
        config.submitters = self.submitters.map(|who| match who {
            Posting::Open => Submitters::Open,
            Posting::Approved => Submitters::Approved,
        });
        config.diversity = match self.diversity {
            Strictness::Strict => Diversity::Strict,
            Strictness::Auto => Diversity::Auto,
            Strictness::Off => Diversity::Off,
        };
        config.defences = Defences {
            reputation: self.reputation == Switch::On,
            referee: self.referee == Switch::On,
            shadows: self.shadows * 10,
            audits: self.audits * 10,
        };
        if self.referee == Switch::Off
            && (self.referee_cores.is_some() || self.referee_memory.is_some())
        {
            return Err(usage(
                "--referee-cores and --referee-memory need --referee on",
            ));
        }
        config.referee_budget = referee_budget(self.referee_cores, self.referee_memory);
        config.event_log = self.event_log;
        config.join_work = self.join_work;
        config.lease = Duration::from_secs(self.lease);
        config.max_nodes = self.max_nodes;
        config.max_per_network = self.max_per_network;
        config.trusted_proxies = self.trusted_proxy;
        config.scheduler_seed = self.scheduler_seed;
        if let Some(code) = self.approval_code {
            config.approval_code = code;
        }
        config.limits = ServerLimits {
            module_bytes: self.max_module << 20,
            files_bytes: self.max_files << 20,
            memory_pages: self.max_memory * PAGES_PER_MIB,
            wall_ms: self.max_wall * 1000,
            chunk_bytes: self.max_chunk << 20,
            output_bytes: self.max_output << 20,
            source_bytes: self.source_room,
            ..ServerLimits::default()
        };
        config.copy_grace = Duration::from_secs(self.copy_grace);
        if config.origin.as_deref().is_some_and(str::is_empty) {
            return Err(usage("the name of the ledger must not be empty"));
        }
        Ok(config)
    }
}

/// By default, the referee leaves the coordinator one core and most of the memory.
fn referee_budget(cores: Option<u16>, memory_mib: Option<u32>) -> RefereeBudget {
    let all_cores = std::thread::available_parallelism().map_or(1, usize::from);
    let spare_cores = u16::try_from(all_cores - 1).unwrap_or(u16::MAX).max(1);
    let memory_bytes = match memory_mib {
        Some(mib) => u64::from(mib) << 20,
        None => volunteer::machine_bytes().map_or(0, |bytes| bytes / 4),
    };
    RefereeBudget {
        cores: cores.unwrap_or(spare_cores),
        memory_bytes,
    }
}

fn tell(listening: &Listening, is_plain: bool, own_volunteers: u16) -> Result<()> {
    line_of_server(&listening.url).context("cannot print the coordinator's address")?;
    eprintln!(
        "Listening on {}. The admin token is in {}. Press Ctrl-C to stop.",
        listening.url,
        listening.admin_token_file.display()
    );
    match own_volunteers {
        0 => eprintln!(
            "A job needs two volunteers besides its submitter. To try it alone, stop this server and run: manyhands demo"
        ),
        count => eprintln!(
            "{} on this machine: votes from one machine do not check each other.",
            counted_as(count, "volunteer runs", "volunteers run")
        ),
    }
    let joining = joining(listening, is_plain, stderr().is_terminal());
    if !joining.is_empty() {
        eprintln!("{}", joining.trim_end());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_url_has_nothing_behind_the_host() {
        let url = public_url("https://hands.example.org").unwrap();
        assert_eq!(url.as_str(), "https://hands.example.org/");
        for bad in [
            "https://hands.example.org/path",
            "https://hands.example.org/?x",
            "hands.example.org",
            "ftp://hands.example.org",
        ] {
            assert!(public_url(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_database_is_a_file_or_a_url_without_a_password() {
        assert_eq!(
            database("sqlite:a/b"),
            Ok(StoreTarget::Sqlite("a/b".into()))
        );
        assert_eq!(
            database("sqlite:///a/b"),
            Ok(StoreTarget::Sqlite("/a/b".into()))
        );
        assert!(matches!(
            database("postgres://u@h/d"),
            Ok(StoreTarget::Postgres(_))
        ));
        for bad in ["", "sqlite:", "mysql://h/d", "data", "postgres://u:p@h/d"] {
            assert!(database(bad).is_err(), "{bad}");
        }
    }
}
