//! `volunteer`: runs tasks for a coordinator on this machine.

mod action;
mod control;
mod install;
mod join;

use super::config_file::ConfigArgs;
use super::coordinator_args::DEFAULT_URL;
use super::data_args::DataArgs;
use super::engine_args::{EngineArgs, Priority};
use super::failure::usage;
use super::signals::stop_on_signal;
use action::VolunteerAction;
use anyhow::Result;
use clap::Args;
use platform::remote::address::Address;
use shared::guest::files::MAX_FILES_BYTES;
use shared::guest::module_check::MAX_REWRITTEN_BYTES;

use shared::job::MAX_WALL_MS;
use shared::volunteer::hours::Hours;
use shared::volunteer::name::check_name;
use shared::volunteer::protocol::{Capacity, ProjectChoice};
use std::net::IpAddr;
use std::path::PathBuf;
use submitter::connection::{check_is_coordinator, lacks_project};
use submitter::key_store;
use volunteer::{
    MAX_SLOTS, Misbehaviour, Offer, Printing, VolunteerConfig, Yielding, machine_bytes,
};

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands volunteer --url https://hands.example.org --slots 4 --name Ana\n  \
    manyhands volunteer --url https://hands.example.org --hours 19:00-07:00 --not-on-battery\n  \
    manyhands volunteer --url http://127.0.0.1:8080 --data ./vol1 --slots 2 --bind 127.0.2.1\n  \
    manyhands volunteer --data ./liar --misbehave wrong-output:7@100";

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(super) struct VolunteerArgs {
    #[command(subcommand)]
    action: Option<VolunteerAction>,
    /// Address of the coordinator
    #[arg(long, value_name = "URL", default_value = DEFAULT_URL, env = "MANYHANDS_URL")]
    url: Address,
    #[command(flatten)]
    data: DataArgs,
    #[command(flatten)]
    _config: ConfigArgs,
    /// Number of tasks to run at once [default: the number of cores, or fewer if memory is low]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=i64::from(MAX_SLOTS)))]
    slots: Option<u16>,
    /// Name that public jobs show for this volunteer; "" removes it [default: unchanged]
    #[arg(long, value_name = "NAME", value_parser = name)]
    name: Option<String>,
    /// Local address to connect from
    #[arg(long, value_name = "ADDRESS")]
    bind: Option<IpAddr>,
    /// One of your submitter keys; this volunteer takes no tasks from that key's jobs; can be
    /// repeated
    #[arg(long = "owner-key", value_name = "FILE")]
    owner_keys: Vec<PathBuf>,
    /// PEM file with additional certificates to trust for https [default: tls.pem in the data
    /// directory, on the coordinator's machine]
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Maximum memory per task, in MiB [default: half of this machine's memory divided by the
    /// number of slots, at most 2048]
    #[arg(long, value_name = "MIB", value_parser = clap::value_parser!(u32).range(1..=2048))]
    memory: Option<u32>,
    /// Maximum size of a program to download, in MiB
    #[arg(long, value_name = "MIB", default_value = "256", value_parser = clap::value_parser!(u64).range(1..=MAX_REWRITTEN_BYTES as u64 >> 20))]
    max_module: u64,
    /// Maximum total size of a job's files, in MiB; they must also fit within --max-download, and
    /// within --disk minus 4 MiB
    #[arg(long, value_name = "MIB", default_value = "1024", value_parser = clap::value_parser!(u64).range(0..=MAX_FILES_BYTES >> 20))]
    max_files: u64,
    /// Accept only jobs whose time limit per task is at most this many seconds; most jobs use 120
    #[arg(long, value_name = "SECONDS", default_value = "21600", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_WALL_MS / 1000)))]
    max_wall: u32,
    /// Accept only jobs that are in the public list
    #[arg(long)]
    only_public: bool,
    /// Accept only the jobs of this project
    #[arg(long, value_name = "NAME", value_parser = crate::project::parse_name)]
    project: Option<String>,
    /// Accept other jobs too while the project has no work for this volunteer
    #[arg(long, requires = "project")]
    help_others: bool,
    /// Pause until midnight UTC after downloading this much in a day, in MiB [default: no limit]
    #[arg(long, value_name = "MIB", value_parser = clap::value_parser!(u32).range(1..))]
    max_download: Option<u32>,
    /// Disk space for job files in the data directory, in MiB [default: 4096, or half of the free
    /// space if that is less]
    #[arg(long, value_name = "MIB", value_parser = clap::value_parser!(u32).range(8..))]
    disk: Option<u32>,
    #[command(flatten)]
    yielding: YieldingArgs,
    #[command(flatten)]
    engine: EngineArgs,
    /// Cheat on purpose, for demonstrations and tests. KIND is wrong-output, wrong-fuel,
    /// wrong-status, silent, late, double, replay, bad-signature or copy
    #[arg(long, value_name = "KIND[:SEED][@PERCENT]")]
    misbehave: Option<Misbehaviour>,
    /// Print one JSON object per line
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
struct YieldingArgs {
    /// Priority of tasks; at the lowest, they get only the processor time that other programs leave
    #[arg(
        long,
        value_name = "PRIORITY",
        default_value = "lowest",
        env = "MANYHANDS_PRIORITY"
    )]
    priority: Priority,
    /// Compute only at these hours, in local time, such as 19:00-07:00 [default: all day]
    #[arg(long, value_name = "FROM-TO", value_parser = hours)]
    hours: Option<Hours>,
    /// Pause while this machine runs on battery
    #[arg(long)]
    not_on_battery: bool,
    /// Compute only while other programs leave the processor idle
    #[arg(long)]
    only_idle: bool,
}

impl YieldingArgs {
    fn settings(&self) -> Yielding {
        Yielding {
            has_lowest_priority: self.priority == Priority::Lowest,
            hours: self.hours,
            not_on_battery: self.not_on_battery,
            only_idle: self.only_idle,
        }
    }
}

fn hours(text: &str) -> Result<Hours, &'static str> {
    text.parse()
        .map_err(|()| "write two times from 00:00 to 23:59, such as 19:00-07:00")
}

fn name(text: &str) -> Result<String, String> {
    check_name(text).map_err(|error| error.to_string())?;
    Ok(text.to_owned())
}

impl VolunteerArgs {
    pub(super) fn runs_at_lowest_priority(&self) -> bool {
        self.action.is_none() && self.yielding.priority == Priority::Lowest
    }

    pub(super) async fn run(self) -> Result<()> {
        if let Some(action) = self.action {
            return action.run().await;
        }
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let memory_pages = self.memory.map(|mib| mib.saturating_mul(16));
        let offer = Offer::of(cores, machine_bytes(), self.slots, memory_pages);
        let owner_keys = self
            .owner_keys
            .iter()
            .map(|path| key_store::read(path))
            .collect::<Result<_, _>>()?;
        let ca = self.data.ca(self.ca.as_deref(), &self.url);
        let config = VolunteerConfig {
            data: self.data.directory_or("volunteer")?,
            url: self.url,
            slots: offer.slots,
            name: self.name,
            bind: self.bind,
            misbehave: self.misbehave,
            owner_keys,
            ca,
            memory_pages: offer.memory_pages,
            capacity: Capacity {
                module_bytes: self.max_module << 20,
                files_bytes: self.max_files << 20,
                wall_ms: self.max_wall * 1000,
                only_public: self.only_public,
                pause: None,
            },
            project: self.project.map(|name| ProjectChoice {
                name,
                helps_others: self.help_others,
            }),
            disk_bytes: self.disk.map(|mib| u64::from(mib) << 20),
            daily_download_bytes: self.max_download.map(|mib| u64::from(mib) << 20),
            engine: self
                .engine
                .for_tasks(offer.slots.into(), self.yielding.priority)?,
            yielding: Some(self.yielding.settings()),
            printing: if self.json {
                Printing::Json
            } else {
                Printing::Text
            },
        };
        check_is_coordinator(&config.url, config.ca.as_deref()).await?;
        if let Some(ProjectChoice { name, .. }) = &config.project
            && lacks_project(&config.url, config.ca.as_deref(), name).await?
        {
            let url = &config.url;
            return Err(usage(format!(
                "{url} has no project {name}. Use the last part of the address of its page"
            )));
        }
        volunteer::run(config, stop_on_signal()?).await
    }
}
