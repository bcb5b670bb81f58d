//! `source allow`: lets keys read a source, or takes that back.

use super::audience::say_who_reads;
use super::name;
use super::reader_keys::{key, whole_keys};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::time;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use shared::ids::{DAY_MS, SubmitterKey, UnixMs};
use shared::source::Grant;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source allow logs 1f2e3d4c --days 30\n  \
    manyhands source allow logs 1f2e3d4c --take-back\n\n\
    Readers can print their key with: manyhands key show";

#[derive(Debug, Args)]
pub(crate) struct AllowArgs {
    /// Name of your source
    #[arg(value_parser = name::parse)]
    name: String,
    /// Key to grant access to. The first digits are enough if the key has requested or already has
    /// access
    #[arg(required = true, value_name = "KEY", value_parser = key)]
    keys: Vec<IdArg<SubmitterKey>>,
    /// Days until access expires [default: it never expires]
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=36_500))]
    days: Option<u32>,
    /// Revoke access. New requests and jobs are refused; copies already made are not affected
    #[arg(long, conflicts_with = "days")]
    take_back: bool,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AllowArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_post(console).await?;
        let keys = whole_keys(&session.client, &self.name, &self.keys).await?;
        let until = match (self.take_back, self.days) {
            (true, _) => Grant::TAKEN_BACK,
            (false, None) => None,
            (false, Some(days)) => {
                // The coordinator's clock decides when a permission ends.
                let now = session.client.status().server_time_ms;
                Some(now.plus(u64::from(days) * DAY_MS))
            }
        };
        let readers = session.client.let_in(&self.name, &keys, until).await?;
        // The access is changed, so a failed request here does not fail the command.
        if let Ok(present) = session.client.readership(&self.name).await {
            say_who_reads(console, &present);
        }
        session.print.show(&readers, || {
            let lines = keys.iter().map(|key| self.words(*key, until));
            lines.collect::<Vec<_>>().join("\n")
        })
    }

    fn words(&self, key: SubmitterKey, until: Option<UnixMs>) -> String {
        let name = &self.name;
        match until {
            _ if self.take_back => format!("{key} may no longer read {name}"),
            Some(until) => format!("{key} may read {name} until {} UTC", time(until)),
            None => format!("{key} may read {name}"),
        }
    }
}
