//! Takes the place of `servers.rs` in a build without the feature `server`. Its commands accept any
//! arguments and explain how to get the full program.

use crate::failure::usage;
use anyhow::Result;
use clap::{Args, Subcommand};
use std::ffi::OsString;

const ABOUT: &str = "Not included in this build; run the command to see how to get it";

const HOW_TO_GET: &str = "this manyhands was built without the coordinator and the storage node. \
    To get this command, install a package that includes them, or build from source without \
    --no-default-features: cargo install --locked --path manyhands";

#[derive(Debug, Subcommand)]
pub(super) enum ServerCommand {
    #[command(about = ABOUT)]
    Demo(AnyArgs),
    #[command(about = ABOUT)]
    Serve(AnyArgs),
    #[command(about = ABOUT)]
    Storage(AnyArgs),
    #[command(about = ABOUT)]
    Backup(AnyArgs),
    #[command(about = ABOUT)]
    Restore(AnyArgs),
    #[command(about = ABOUT, hide = true)]
    Referee(AnyArgs),
}

#[derive(Debug, Args)]
#[command(disable_help_flag = true, after_help = format!("Note:\n{HOW_TO_GET}"))]
pub(super) struct AnyArgs {
    #[arg(hide = true, trailing_var_arg = true, allow_hyphen_values = true)]
    _args: Vec<OsString>,
}

pub(super) type ReplayArgs = AnyArgs;

impl ServerCommand {
    pub(super) const fn is_referee(&self) -> bool {
        matches!(self, Self::Referee(_))
    }

    #[expect(clippy::unused_async, reason = "has the signature of `servers.rs`")]
    pub(super) async fn run(self) -> Result<()> {
        Err(usage(HOW_TO_GET))
    }
}

impl ReplayArgs {
    #[expect(clippy::unused_self, reason = "has the signature of `servers.rs`")]
    pub(super) fn replay(&self) -> Result<()> {
        Err(usage(HOW_TO_GET))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::failure::{Exit, exit_of};
    use clap::{Command, FromArgMatches as _};

    fn commands() -> Command {
        ServerCommand::augment_subcommands(Command::new("manyhands"))
    }

    #[test]
    fn every_command_of_the_servers_has_a_replacement() {
        let names = |root: Command| -> Vec<(String, bool)> {
            let named = |one: &Command| (one.get_name().to_owned(), one.is_hide_set());
            root.get_subcommands().map(named).collect()
        };
        let real = crate::servers::ServerCommand::augment_subcommands(Command::new("manyhands"));
        assert_eq!(names(commands()), names(real));
    }

    #[tokio::test]
    async fn any_arguments_give_the_explanation_and_a_usage_error() {
        let mut errors = vec![ReplayArgs { _args: Vec::new() }.replay().unwrap_err()];
        for line in [
            "serve",
            "serve --help",
            "storage -h",
            "backup f --data=d",
            "restore -- -f",
        ] {
            let args = std::iter::once("manyhands").chain(line.split(' '));
            let matches = commands().try_get_matches_from(args).unwrap();
            let command = ServerCommand::from_arg_matches(&matches).unwrap();
            assert!(!command.is_referee());
            errors.push(command.run().await.unwrap_err());
        }
        for error in errors {
            assert_eq!(exit_of(&error), Exit::Usage);
            assert_eq!(error.to_string(), HOW_TO_GET);
        }
    }
}
