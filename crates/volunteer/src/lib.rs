//! Native volunteer (`manyhands volunteer`): the state machine of `shared::volunteer` with sockets,
//! files and threads.
//!
//! `shell` is the main loop. `yielding` pauses it for the machine's owner, who reaches it through
//! `control`. `liar` implements `--misbehave`.

#[macro_use(eprintln, println)]
extern crate platform;

use anyhow::{Context as _, Result, ensure};
use futures_util::future::BoxFuture;
use guest_runner::Engine;
use platform::clock::Clock;
use platform::data_dir::DataDir;
use platform::known_ledgers::LedgersFile;
use shared::crypto::SecretKey;
use shared::crypto::key_file::KeyRole;
use shared::volunteer::protocol::{
    Capabilities, Capacity, MAX_OWNERS, ProjectChoice, RefuseReason,
};
use shared::volunteer::{Event, Settings, Volunteer, refusal};
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

mod cache;
mod console;
mod control;
mod dial;
mod disk_cache;
mod download_limit;
mod fetch;
mod introduction;
mod job_files;
mod liar;
mod misbehaviour;
mod offer;
mod outputs;
mod prepare;
mod proof;
mod run;
mod shell;
mod socket;
#[cfg(test)]
mod tests;
mod yielding;

pub use console::{Printing, describe_progress};
pub use control::{Control, Status};
pub use misbehaviour::{Kind, Misbehaviour};
pub use offer::{Offer, machine_bytes};
pub use yielding::{LOWEST_PRIORITY_FLAG, PauseReason, Yielding};

use console::Console;
use dial::Route;
use disk_cache::DiskCache;
use download_limit::DownloadLimit;
use fetch::Fetcher;
use introduction::Introduction;
use job_files::FileStore;
use liar::Liar;
use outputs::Outputs;
use platform::remote::address::Address;
use platform::remote::tls;
use prepare::InputCache;
use shell::{Parts, Shell};
use yielding::Watcher;

/// How many times slower wasmi is than the reference engine: the same wordcount ran at 32 MiB/s in
/// V8 and at 6 MiB/s in wasmi (GUEST.md section 4). Guests may take at least so many times a job's
/// wall-clock limit, whatever the engine: most begin with wasmi.
pub const WASMI_WALL_FACTOR: u32 = 6;
/// Maximum number of slots of one process.
pub const MAX_SLOTS: u16 = 256;

/// Settings of a native volunteer.
#[derive(Debug, Clone)]
pub struct VolunteerConfig {
    /// Address of the coordinator.
    pub url: Address,
    /// Data directory: the node's key, its lock, outputs of votes that are not settled, files of
    /// jobs.
    pub data: PathBuf,
    /// Guests that run in parallel, 1 to [`MAX_SLOTS`].
    pub slots: u16,
    /// Local address to connect from.
    pub bind: Option<IpAddr>,
    /// What public jobs call the node. An empty name takes an earlier one back; `None` leaves it as
    /// it is.
    pub name: Option<String>,
    /// How to misbehave, for demonstrations and tests.
    pub misbehave: Option<Misbehaviour>,
    /// Submitter keys of the node's owner, at most [`MAX_OWNERS`]. The node gets no tasks of their
    /// jobs.
    pub owner_keys: Vec<SecretKey>,
    /// PEM file with additional root certificates for https.
    pub ca: Option<PathBuf>,
    /// Memory limit for a task, pages of 64 KiB. Other nodes get the tasks that need more.
    pub memory_pages: u32,
    /// The largest tasks that the owner allows.
    pub capacity: Capacity,
    pub project: Option<ProjectChoice>,
    /// Size of the cache for files of jobs. `None` chooses it by the free room on the disk.
    pub disk_bytes: Option<u64>,
    /// Limit of each day's downloads.
    pub daily_download_bytes: Option<u64>,
    /// What runs the guests.
    pub engine: Engine,
    /// When it pauses for the machine's owner. `None` for a volunteer inside another command, which
    /// has no control files either.
    pub yielding: Option<Yielding>,
    pub printing: Printing,
}

/// The error of [`run`] for a node that is banned.
#[derive(Debug, Clone, Copy, thiserror::Error)]
#[error("{}", refusal::sentence(RefuseReason::Banned))]
pub struct Banned;

/// Runs a volunteer until `shutdown` is cancelled. It then says goodbye, returns its assignments
/// and ends with `Ok`. Fails if the settings or the data directory are unusable, or if the
/// coordinator refuses the node for good.
///
/// The future is boxed so that it is compiled and optimised in this crate.
pub fn run(config: VolunteerConfig, shutdown: CancellationToken) -> BoxFuture<'static, Result<()>> {
    Box::pin(run_with(config, Clock::System, shutdown))
}

async fn run_with(
    config: VolunteerConfig,
    clock: Clock,
    shutdown: CancellationToken,
) -> Result<()> {
    ensure!(
        (1..=MAX_SLOTS).contains(&config.slots),
        "the number of slots must be 1 to {MAX_SLOTS}, not {}",
        config.slots
    );
    ensure!(
        config.owner_keys.len() <= MAX_OWNERS,
        "at most {MAX_OWNERS} owner keys, not {}",
        config.owner_keys.len()
    );
    let data = DataDir::open(&config.data)?;
    let key = data.key("node.key", KeyRole::Node)?;
    let ledgers = LedgersFile::new(config.data.clone());
    let known_origin = ledgers.joined(&config.url.to_string())?;
    let outputs = Outputs::new(config.data.clone());
    let tls = Arc::new(tls::client_config(config.ca.as_deref())?);
    let route = Route::new(config.url.clone(), config.bind, tls);
    let limit = DownloadLimit::new(config.daily_download_bytes, clock.clone(), data.path());
    let fetcher = Fetcher::new(route.clone(), limit)?;
    let capacity = offered_capacity(&config);
    let input_cache = open_input_cache(&config, &fetcher, &clock)?;
    let console = Console::new(
        config.printing,
        config.misbehave.map(|liar| liar.to_string()),
    );
    console.starts(key.node_key(), &config.url.to_string(), config.slots);
    if let Some(warning) = config.engine.sandbox_warning() {
        console.warn(warning);
    }
    let watcher = config
        .yielding
        .map(|settings| open_watcher(settings, &config, &clock, &console))
        .transpose()?;
    let mut volunteer = Volunteer::new(Settings {
        node_key: key.node_key(),
        capabilities: Capabilities {
            slots: config.slots,
            engine: config.engine.name().into(),
            agent: concat!("manyhands ", env!("CARGO_PKG_VERSION")).into(),
            memory_pages: config.memory_pages,
        },
        capacity,
        least_wall_factor: WASMI_WALL_FACTOR,
        known_origin,
    });
    volunteer.on_event(clock.now(), Event::Project(config.project));
    let introduction = config.name.map(|name| Introduction {
        name,
        key: key.clone(),
        clock: clock.clone(),
        fetcher: fetcher.clone(),
        console: console.clone(),
    });
    let parts = Parts {
        volunteer,
        introduction,
        engine: config.engine,
        clock,
        liar: config.misbehave.map(|how| Liar::new(how, key.clone())),
        key,
        owners: config.owner_keys,
        route,
        fetcher,
        input_cache: Arc::new(input_cache),
        slots: config.slots,
        capacity,
        outputs,
        ledgers,
        console,
    };
    Shell::run(parts, watcher, shutdown).await
}

fn open_watcher(
    settings: Yielding,
    config: &VolunteerConfig,
    clock: &Clock,
    console: &Console,
) -> Result<Watcher> {
    if settings.has_lowest_priority
        && !settings.only_idle
        && let Some(group) = platform::priority::competing_control_group()
    {
        console.warn(&format!(
            "tasks yield only to programs in the control group {group}. To yield to all programs, \
             add --only-idle"
        ));
    }
    let watcher = Watcher::new(settings, config.slots, &config.data, clock.clone())?;
    if let Some(error) = watcher.control_error() {
        console.warn(&format!(
            "cannot use the folder control in {}: {error}. `volunteer status`, `pause` and \
             `resume` will not find this volunteer",
            config.data.display()
        ));
    }
    Ok(watcher)
}

/// A module comes in one download, so one above the daily limit would use that up every day.
fn offered_capacity(config: &VolunteerConfig) -> Capacity {
    let daily = config.daily_download_bytes.unwrap_or(u64::MAX);
    Capacity {
        module_bytes: config.capacity.module_bytes.min(daily),
        ..config.capacity
    }
}

fn open_input_cache(
    config: &VolunteerConfig,
    fetcher: &Fetcher,
    clock: &Clock,
) -> Result<InputCache> {
    let Capacity {
        module_bytes,
        files_bytes,
        ..
    } = offered_capacity(config);
    let folder = config.data.join("job-files");
    let disk = DiskCache::open(folder.clone(), config.disk_bytes, clock.clone())
        .with_context(|| format!("cannot use {}", folder.display()))?;
    let files = FileStore::new(disk, fetcher.clone(), &config.url.to_string(), files_bytes);
    let engine = config.engine.clone();
    Ok(InputCache::new(
        fetcher.clone(),
        engine,
        files,
        module_bytes,
    ))
}
