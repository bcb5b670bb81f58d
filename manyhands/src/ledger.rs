//! `ledger` commands: read and verify the ledger without trusting the servers that keep it.

mod check;
mod export;
mod place;
mod policy;
mod progress;
mod proof;
mod show;
mod storage_nodes;
mod verify;

use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use anyhow::Result;
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(super) enum LedgerCommand {
    /// Verify the whole ledger, or a proof, on this machine
    #[command(before_help = verify::EXAMPLES)]
    Verify(verify::VerifyArgs),
    /// Check quickly that the ledger still has everything that you have seen
    #[command(before_help = "Examples:\n  manyhands ledger check")]
    Check(CoordinatorArgs),
    /// Show a block, an entry, or the entries that contain a hash
    #[command(before_help = show::EXAMPLES)]
    Show(show::ShowArgs),
    /// Save the ledger as files, to verify it offline
    #[command(
        before_help = "Examples:\n  manyhands ledger export ./ledger\n  manyhands ledger verify --folder ./ledger"
    )]
    Export(export::ExportArgs),
    /// Print the current policy, or change the ledger's storage nodes
    #[command(
        before_help = "Examples:\n  manyhands ledger policy --pinned > policy.txt\n  manyhands ledger policy add https://s4.example.org:8081"
    )]
    Policy(Box<policy::PolicyArgs>),
}

impl LedgerCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Verify(args) => args.run(console).await,
            Self::Check(args) => check::run(args, console).await,
            Self::Show(args) => args.run(console).await,
            Self::Export(args) => args.run(console).await,
            Self::Policy(args) => args.run(console).await,
        }
    }
}
