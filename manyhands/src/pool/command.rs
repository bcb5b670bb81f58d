//! The commands that a pool runs, and how it reads them from a request.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::{usage, usage_words};
use crate::global_options;
use crate::job::JobCommand;
use crate::node::NodeCommand;
use crate::short_id::IdArg;
use anyhow::Result;
use clap::builder::{PathBufValueParser, TypedValueParser as _};
use clap::{Arg, FromArgMatches as _, Subcommand as _};
use shared::ids::JobId;
use std::any::TypeId;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// The others print more than JSON, ask the user, or are of no use to a pool.
const JOB_COMMANDS: [&str; 6] = ["submit", "results", "show", "cancel", "priority", "singles"];
const NODE_COUNT: &str = "count";

#[derive(Debug)]
pub(super) enum Command {
    Job(JobCommand),
    Node(NodeCommand),
}

/// A request's command, and what it means for a job.
#[derive(Debug)]
pub(super) struct Parsed {
    pub(super) command: Command,
    /// The job that it names with a whole ID.
    pub(super) job: Option<JobId>,
    /// Whether it waits for its job, or cancels it.
    pub(super) ends_with_job: bool,
}

#[derive(Debug)]
pub(super) struct Parser {
    job: clap::Command,
    node: clap::Command,
    /// The pool's own options, which each of its commands gets.
    global_flags: Vec<OsString>,
}

impl Command {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Job(command) => Box::pin(command.run(console)).await,
            Self::Node(command) => Box::pin(command.run(console)).await,
        }
    }
}

impl Parser {
    pub(super) fn new(coordinator: &CoordinatorArgs) -> Result<Self> {
        Ok(Self {
            job: JobCommand::augment_subcommands(clap::Command::new("job")),
            node: NodeCommand::augment_subcommands(clap::Command::new("node")),
            global_flags: coordinator.to_flags()?,
        })
    }

    /// Relative paths in `words` begin at `folder`.
    pub(super) fn parse(&self, words: &[String], folder: &Path) -> Result<Parsed> {
        let (group, name, rest) = match words {
            [group, name, rest @ ..] if group == "job" && JOB_COMMANDS.contains(&&**name) => {
                (&self.job, name, rest)
            }
            [group, name, rest @ ..] if group == "node" && name == NODE_COUNT => {
                (&self.node, name, rest)
            }
            _ => {
                let names = JOB_COMMANDS.join(", ");
                return Err(usage(format!(
                    "a pool runs only node {NODE_COUNT}, and these commands of job: {names}"
                )));
            }
        };

        refuse_global_options(rest)?;
        if !folder.is_absolute() && !folder.as_os_str().is_empty() {
            return Err(usage("the folder of a request must be an absolute path"));
        }

        let command = group
            .find_subcommand(name)
            .expect("the lists above name only existing commands");
        let command = command.clone().disable_help_flag(true);
        let command = command.mut_args(|arg| with_paths_below(arg, folder));

        let own = rest.iter().map(OsString::from);
        let args = [name.into()].into_iter().chain(self.global_flags.clone());
        let matches = clap::Command::new("manyhands")
            .no_binary_name(true)
            .subcommand(command)
            .try_get_matches_from(args.chain(own));
        let refuse = |error| usage(usage_words(&error));
        let matches = matches.map_err(refuse)?;

        let command = match group.get_name() {
            "job" => JobCommand::from_arg_matches(&matches).map(Command::Job),
            _ => NodeCommand::from_arg_matches(&matches).map(Command::Node),
        };

        let given = matches.subcommand_matches(name).unwrap_or(&matches);
        let job = given.try_get_one::<IdArg<JobId>>("job").ok().flatten();
        let waits = matches!(given.try_get_one("wait"), Ok(Some(true)));
        Ok(Parsed {
            command: command.map_err(refuse)?,
            job: job.and_then(IdArg::whole),
            ends_with_job: waits || name == "cancel",
        })
    }
}

/// All requests use the pool's connection.
fn refuse_global_options(words: &[String]) -> Result<()> {
    let options = global_options::command();
    let mut own = words.iter().take_while(|word| *word != "--");
    match own.find(|word| global_options::words_of_option(&options, word.as_ref()).is_some()) {
        Some(word) => Err(usage(format!(
            "{word} cannot be part of a request: give it to manyhands pool"
        ))),
        None => Ok(()),
    }
}

/// Requests run at the same time, so none can change the working directory.
fn with_paths_below(arg: Arg, folder: &Path) -> Arg {
    if arg.get_value_parser().type_id() != TypeId::of::<PathBuf>() {
        return arg;
    }
    let folder = folder.to_owned();
    arg.value_parser(PathBufValueParser::new().try_map(move |path| {
        if path.as_os_str() == "-" {
            return Err("the pool's standard input and output carry its protocol: name a file");
        }
        Ok(folder.join(path))
    }))
}
