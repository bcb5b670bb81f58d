//! `program` commands: build, publish, inspect and run programs.

mod add;
mod add_python;
pub(super) mod build;
mod inspect;
mod list;
mod run;
mod show;
mod withdraw;

use super::console::Console;
use anyhow::Result;
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(super) enum ProgramCommand {
    /// Publish a program
    #[command(before_help = add::EXAMPLES)]
    Add(add::AddArgs),
    /// Publish the program python, which runs your functions in Python
    #[command(before_help = add_python::EXAMPLES)]
    AddPython(add_python::AddPythonArgs),
    /// Make a module of files in C or C++, or of a Cargo project
    #[command(before_help = build::EXAMPLES)]
    Build(build::BuildArgs),
    /// List published programs
    #[command(before_help = "Examples:\n  manyhands program list\n  manyhands program list --json")]
    List(list::ListArgs),
    /// Show a published program, and the public jobs that use it
    #[command(before_help = show::EXAMPLES)]
    Show(show::ShowArgs),
    /// Withdraw a published version: it takes no new jobs, running jobs continue
    #[command(before_help = withdraw::EXAMPLES)]
    Withdraw(withdraw::WithdrawArgs),
    /// Show what a module imports and needs, and whether it can be a program; files need no network
    #[command(before_help = inspect::EXAMPLES)]
    Inspect(inspect::InspectArgs),
    /// Run a whole job on this machine only: split, map and reduce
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
            Self::Inspect(args) => args.run(console).await,
            Self::Run(args) => args.run(console).await,
        }
    }
}
