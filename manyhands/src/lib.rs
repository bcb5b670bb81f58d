//! Command line: all commands, their help, and how they run. DESIGN.md section 7 has conventions
//! and exit codes.
//!
//! stdout is for data, stderr for messages. Secrets come from files, never from arguments.

#[macro_use(eprintln)]
extern crate platform;

mod audit;
mod compiling;
mod completions;
mod config_file;
#[cfg(target_os = "linux")]
mod confine;
mod coordinator_args;
mod crash;
mod data_args;
mod deletion;
mod doctor;
mod engine_args;
mod equal_runs;
mod expiry;
mod failure;
mod function_check;
mod global_options;
mod guest;
mod help;
mod job;
mod job_page;
mod key;
mod ledger;
mod listen;
mod man;
mod module_file;
#[cfg(any(test, not(feature = "server")))]
mod no_servers;
mod node;
mod output_check;
mod output_dir;
mod own_function;
mod owners;
mod pool;
mod print;
mod program;
mod program_input;
mod project;
mod python_args;
mod read_files;
mod reduce_warnings;
mod result_format;
mod screening_args;
mod selection_policy;
#[cfg(feature = "server")]
mod servers;
mod session_memory;
mod short_id;
mod signals;
mod source;
mod standing;
mod sum;
mod table_args;
mod task_size;
mod token;
mod toolchain;
mod verbosity_args;
mod volunteer;
mod wildcards;

pub use global_options::HEADING as GLOBAL_OPTIONS;

use anyhow::Result;
use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
#[cfg(not(feature = "server"))]
use no_servers as servers;
use std::ffi::OsString;
use std::process::ExitCode;
use terminal::console::{self, Console};
use terminal::small_file;

const EXAMPLES: &str = "Examples:\n  \
    manyhands demo\n  \
    manyhands serve --data ./data\n  \
    manyhands volunteer --url http://127.0.0.1:8080 --data ./vol1 --slots 2\n  \
    manyhands job submit --program wordcount --input book.txt --wait --output counts.tsv\n  \
    manyhands program run wordcount --input book.txt";

/// Version number. `cargo xtask build` adds the commit and its date.
const VERSION: &str = match option_env!("MANYHANDS_VERSION") {
    Some(version) => version,
    None => env!("CARGO_PKG_VERSION"),
};

const EXIT_CODES: &str = "Exit codes:\n  \
    0  success\n  \
    1  failure\n  \
    2  wrong options or unusable input\n  \
    3  a file, job, program or other item was not found\n  \
    4  the key or token is missing or not allowed to do this\n  \
    5  the item already exists, or has already ended\n  \
    6  the coordinator cannot be reached or cannot do this now, or evidence is missing\n  \
    7  verification failed\n  \
    8  the server has lost data that this needs\n  \
    130  interrupted by Ctrl-C\n\n\
    With --json, an error is the last line on stderr, as JSON: {\"error\": {\"kind\", \"exit_code\", \"message\", \"problem\"}}.\n\
    You can shorten an ID to its first digits.";

/// Run jobs on volunteers' browsers and machines, and verify every result
#[derive(Debug, Parser)]
#[command(name = "manyhands", version = VERSION, before_help = EXAMPLES, after_help = EXIT_CODES,
    subcommand_required = true, arg_required_else_help = true)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    #[command(flatten)]
    Server(servers::ServerCommand),
    /// Run tasks for a coordinator on this machine
    #[command(before_help = volunteer::EXAMPLES)]
    Volunteer(Box<volunteer::VolunteerArgs>),
    /// Post and read jobs for a client library, by lines of JSON
    #[command(before_help = pool::EXAMPLES)]
    Pool(Box<pool::PoolArgs>),
    /// Run programs for the process that started this one
    #[command(hide = true, before_help = guest::EXAMPLES)]
    Guest(guest::GuestArgs),
    /// Run a command without sockets, signals or writing outside one directory
    #[cfg(target_os = "linux")]
    #[command(hide = true, before_help = confine::EXAMPLES)]
    Confine(confine::ConfineArgs),
    /// Compile, link or run a program for the build that started this process
    #[command(hide = true, before_help = toolchain::EXAMPLES)]
    Toolchain(toolchain::ToolchainArgs),
    #[command(flatten)]
    Interruptible(Box<InterruptibleCommand>),
}

/// Commands that Ctrl-C ends immediately.
#[derive(Debug, Subcommand)]
enum InterruptibleCommand {
    /// Submit jobs and get their results
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands job submit --program wordcount --input book.txt --wait\n  manyhands job list"
    )]
    Job(job::JobCommand),
    /// Run a single task on standard input and print the result
    #[command(before_help = job::call::EXAMPLES)]
    Call(Box<job::call::CallArgs>),
    /// Publish, inspect and run programs
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands program list\n  manyhands program run wordcount --input book.txt"
    )]
    Program(program::ProgramCommand),
    /// Publish, share and follow data, and compare copies
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands source publish logs --input app.log --everybody\n  manyhands source follow logs --into logs"
    )]
    Source(source::SourceCommand),
    /// Manage jobs that run for each new version of published data
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands standing list\n  manyhands standing renew ID --until 2027-06-30"
    )]
    Standing(standing::StandingCommand),
    /// Recruit volunteers with a page for your public jobs
    #[command(subcommand, before_help = project::EXAMPLES)]
    Project(project::ProjectCommand),
    /// Compute private sums over data that stays with its owners
    #[command(subcommand, before_help = sum::EXAMPLES)]
    Sum(sum::SumCommand),
    /// Verify and read the ledger
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands ledger verify --url http://127.0.0.1:8080\n  manyhands ledger show"
    )]
    Ledger(ledger::LedgerCommand),
    /// Create, list and revoke API tokens
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands token create --scope jobs:write --name ci --output ci.token"
    )]
    Token(token::TokenCommand),
    /// Manage your submitter key and the keys that may post jobs
    #[command(
        subcommand,
        before_help = "Examples:\n  manyhands key show\n  manyhands key export backup.json"
    )]
    Key(key::KeyCommand),
    /// List volunteers and decide whom to trust or ban
    #[command(subcommand, before_help = "Examples:\n  manyhands node list")]
    Node(node::NodeCommand),
    /// List changes made by admins and with API tokens
    #[command(before_help = "Examples:\n  manyhands audit\n  manyhands audit --last 500 --json")]
    Audit(audit::AuditArgs),
    /// Check a coordinator's disk, clock, quorum, ledger, database, blobs, certificate and backups
    #[command(before_help = doctor::EXAMPLES)]
    Doctor(doctor::DoctorArgs),
    /// Print a shell completion script
    #[command(
        before_help = "Examples:\n  manyhands completions bash > ~/.local/share/bash-completion/completions/manyhands"
    )]
    Completions(completions::CompletionsArgs),
    /// Write the manual pages into a directory
    #[command(before_help = "Examples:\n  manyhands man ~/.local/share/man/man1")]
    Man(man::ManArgs),
}

/// All commands as clap defines them, for completions and tests.
pub fn command() -> clap::Command {
    help::styled(Cli::command(), false)
}

/// Parses and runs a command line. `args` starts with the program's name.
///
/// If this were generic, all commands would be compiled in the binary, after everything else.
pub fn run(mut args: Vec<OsString>) -> ExitCode {
    // Arguments after `--` belong to the guest program.
    let own = || args.iter().take_while(|arg| *arg != "--");
    let form = if own().any(|arg| arg == "--json") {
        failure::Form::Json
    } else {
        failure::Form::Text
    };
    let help_flag = own().find(|arg| *arg == "-h" || *arg == "--help");
    let command = help::styled(Cli::command(), help_flag.is_some_and(|flag| flag == "-h"));

    args = global_options::move_behind_command(&command, args);
    if cfg!(windows) {
        args = wildcards::expand(args);
    }
    match config_file::flags(&command, &args) {
        Ok(flags) => args.extend(flags),
        Err(error) => return failure::tell(&error, form),
    }
    let parsed = command
        .try_get_matches_from(args)
        .and_then(|matches| Cli::from_arg_matches(&matches));
    let cli = match parsed {
        Ok(cli) => cli,
        Err(error) => return failure::tell_usage_error(error, &self::command(), form),
    };

    // Before the runtime starts its threads.
    if matches!(&cli.command, Command::Volunteer(args) if args.runs_at_lowest_priority()) {
        platform::priority::continue_in_low_session();
    }
    // These confine their own process, which needs a single thread and no open files.
    let is_confined = match &cli.command {
        Command::Server(command) => command.is_referee(),
        #[cfg(target_os = "linux")]
        Command::Confine(_) => true,
        command => matches!(command, Command::Guest(_)),
    };
    let runtime = if is_confined {
        tokio::runtime::Builder::new_current_thread().build()
    } else {
        tokio::runtime::Builder::new_multi_thread()
            .enable_all()
            .build()
    };
    let runtime = match runtime {
        Ok(runtime) => runtime,
        Err(error) => return failure::tell(&error.into(), form),
    };
    let done = runtime.block_on(perform(cli.command));
    // Do not wait for blocked threads, such as one that reads a file: their results are not needed.
    runtime.shutdown_background();
    guest_runner::Engine::end_kept();
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => failure::tell(&error, form),
    }
}

async fn perform(command: Command) -> Result<()> {
    let command = match command {
        // These commands handle stop signals themselves and shut down cleanly.
        Command::Server(command) => return command.run().await,
        Command::Volunteer(args) => return args.run().await,
        Command::Pool(args) => return args.run().await,
        Command::Guest(args) => return guest::run(&args),
        #[cfg(target_os = "linux")]
        Command::Confine(args) => return confine::run(&args),
        Command::Toolchain(args) => return args.run(),
        Command::Interruptible(command) => *command,
    };
    // A variable, because older commands would refuse a flag.
    let console = match std::env::var_os("MANYHANDS_CLIENT") {
        Some(_) => Console::for_client(),
        None => Console::default(),
    };
    console.quit_on_interrupt();
    let done = match command {
        InterruptibleCommand::Job(command) => command.run(&console).await,
        InterruptibleCommand::Call(args) => args.run(&console).await,
        InterruptibleCommand::Program(command) => command.run(&console).await,
        InterruptibleCommand::Source(command) => command.run(&console).await,
        InterruptibleCommand::Standing(command) => command.run(&console).await,
        InterruptibleCommand::Project(command) => Box::pin(command.run(&console)).await,
        InterruptibleCommand::Sum(command) => Box::pin(command.run(&console)).await,
        InterruptibleCommand::Ledger(command) => command.run(&console).await,
        InterruptibleCommand::Token(command) => command.run(&console).await,
        InterruptibleCommand::Key(command) => command.run(&console).await,
        InterruptibleCommand::Node(command) => command.run(&console).await,
        InterruptibleCommand::Audit(args) => args.run(&console).await,
        InterruptibleCommand::Doctor(args) => args.run(&console).await,
        InterruptibleCommand::Completions(args) => args.run(self::command()),
        InterruptibleCommand::Man(args) => args.run(self::command()),
    };
    let is_away = |error| failure::exit_of(error) == failure::Exit::Unreachable;
    if done.as_ref().is_err_and(is_away) {
        console.tell();
    }
    done
}
