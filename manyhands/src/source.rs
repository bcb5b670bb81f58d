//! `source` commands: publish data, let others read it, follow it and compare copies.

mod allow;
mod ask;
pub(super) mod audience;
pub(super) mod behind;
mod check;
pub(super) mod chunk_numbers;
mod decline;
mod delete;
mod follow;
mod history;
mod list;
pub(super) mod name;
pub(super) mod on_ledger;
mod publication;
pub(super) mod publish;
mod reader_keys;
mod remove;
mod result;
mod show;
mod tree;

use super::console::Console;
use anyhow::Result;
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(super) enum SourceCommand {
    /// Publish data, or a new version of it; only new chunks are uploaded
    #[command(before_help = publish::EXAMPLES)]
    Publish(Box<publish::PublishArgs>),
    /// List published data
    #[command(before_help = list::EXAMPLES)]
    List(list::ListArgs),
    /// Show versions, readers, copies and jobs of a source
    #[command(before_help = show::EXAMPLES)]
    Show(show::ShowArgs),
    /// Combine the task outputs that a job has published into the final result
    #[command(before_help = result::EXAMPLES)]
    Result(result::ResultArgs),
    /// Grant or revoke access to your data
    #[command(before_help = allow::EXAMPLES)]
    Allow(allow::AllowArgs),
    /// Request access to someone else's data
    #[command(before_help = ask::EXAMPLES)]
    Ask(ask::AskArgs),
    /// Decline requests for access to your data
    #[command(before_help = decline::EXAMPLES)]
    Decline(decline::DeclineArgs),
    /// Compare a file with published data, and optionally repair it
    #[command(before_help = check::EXAMPLES)]
    Check(check::CheckArgs),
    /// Keep a local copy of the newest versions, and run a command for each new one
    #[command(before_help = follow::EXAMPLES)]
    Follow(follow::FollowArgs),
    /// Take data down, so that nobody can read it
    #[command(before_help = remove::EXAMPLES)]
    Remove(remove::RemoveArgs),
    /// Take data down, stop the jobs that read it, and delete all its versions on all servers
    #[command(before_help = delete::EXAMPLES)]
    Delete(delete::DeleteArgs),
}

impl SourceCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Publish(args) => Box::pin(args.run(console)).await,
            Self::List(args) => args.run(console).await,
            Self::Show(args) => args.run(console).await,
            Self::Result(args) => Box::pin(args.run(console)).await,
            Self::Allow(args) => args.run(console).await,
            Self::Ask(args) => args.run(console).await,
            Self::Decline(args) => args.run(console).await,
            Self::Check(args) => Box::pin(args.run(console)).await,
            Self::Follow(args) => Box::pin(args.run(console)).await,
            Self::Remove(args) => Box::pin(args.run(console)).await,
            Self::Delete(args) => args.run(console).await,
        }
    }
}
