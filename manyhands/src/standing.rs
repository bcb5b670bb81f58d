//! `standing` commands: list, show, renew and end standing jobs. `job submit --standing` signs new
//! ones.

pub(super) mod bounds;
mod cancel;
mod list;
pub(super) mod posted;
mod renew;
mod show;

use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use super::short_id::IdArg;
use anyhow::Result;
use clap::{Args, Subcommand};
use shared::ids::StandingJobId;

#[derive(Debug, Subcommand)]
pub(super) enum StandingCommand {
    /// List your standing jobs
    #[command(before_help = list::EXAMPLES)]
    List(list::ListArgs),
    /// Show the state and the newest runs of a standing job
    #[command(before_help = "Examples:\n  manyhands standing show ID")]
    Show(StandingJobArgs),
    /// End a standing job; a run that has already started continues
    #[command(before_help = "Examples:\n  manyhands standing cancel ID")]
    Cancel(StandingJobArgs),
    /// Replace a standing job with a newly signed one that has a new end date
    #[command(before_help = renew::EXAMPLES)]
    Renew(renew::RenewArgs),
}

#[derive(Debug, Args)]
pub(crate) struct StandingJobArgs {
    /// ID of the standing job
    #[arg(value_name = "ID")]
    standing: IdArg<StandingJobId>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl StandingCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::List(args) => args.run(console).await,
            Self::Show(args) => args.show(console).await,
            Self::Cancel(args) => args.cancel(console).await,
            Self::Renew(args) => Box::pin(args.run(console)).await,
        }
    }
}
