//! `program` commands: build, publish, inspect and run programs.

mod add;
mod add_python;
mod build;
mod inspect;
mod list;
mod preload;
mod run;
mod show;
mod withdraw;

use super::console::Console;
use anyhow::Result;
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(super) enum ProgramCommand {
    /// Publish a program or a selection policy
    #[command(before_help = add::EXAMPLES)]
    Add(add::AddArgs),
    /// Publish the python program, which runs Python functions
    #[command(before_help = add_python::EXAMPLES)]
    AddPython(add_python::AddPythonArgs),
    /// Build a module from C or C++ files, with a tool's own build system, or from a Cargo project
    #[command(before_help = build::EXAMPLES)]
    Build(build::BuildArgs),
    /// List published programs or selection policies
    #[command(
        before_help = "Examples:\n  manyhands program list\n  manyhands program list --json\n  manyhands program list --policies"
    )]
    List(list::ListArgs),
    /// Show a published program and the public jobs that use it, or a selection policy and its script
    #[command(before_help = show::EXAMPLES)]
    Show(show::ShowArgs),
    /// Withdraw a published version; it accepts no new jobs, but running jobs continue
    #[command(before_help = withdraw::EXAMPLES)]
    Withdraw(withdraw::WithdrawArgs),
    /// Choose the programs that volunteers download and compile when they start
    #[command(before_help = preload::EXAMPLES)]
    Preload(preload::PreloadArgs),
    /// Show a module's imports and requirements, and whether it is a valid program; works offline
    /// for files
    #[command(before_help = inspect::EXAMPLES)]
    Inspect(inspect::InspectArgs),
    /// Run a whole job locally: split, map and reduce
    #[command(before_help = run::EXAMPLES)]
    Run(Box<run::RunArgs>),
}

impl ProgramCommand {
    pub(super) async fn run(self, console: &Console) -> Result<()> {
        match self {
            Self::Add(args) => args.run(console).await,
            Self::AddPython(args) => args.run(console).await,
            Self::Build(args) => args.run(console),
            Self::List(args) => args.run(console).await,
            Self::Show(args) => args.run(console).await,
            Self::Withdraw(args) => args.run(console).await,
            Self::Preload(args) => args.run(console).await,
            Self::Inspect(args) => args.run(console).await,
            Self::Run(args) => args.run(console).await,
        }
    }
}
