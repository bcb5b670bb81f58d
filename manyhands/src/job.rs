//! `job` commands: submit a job, follow it and get its verified result.

mod args;
pub(super) mod batch;
pub(super) mod call;
pub(crate) mod cancel;
mod corrections;
mod delete;
mod expired;
mod export;
mod failures;
pub(crate) mod function_program;
mod hide;
mod input_from;
mod list;
mod listing;
mod log;
mod next_table;
mod odds;
pub(super) mod outputs;
pub(super) mod over_source;
mod pause;
mod pool_snapshot;
mod priority;
mod program_notice;
pub(super) mod progress;
mod publish;
pub(crate) mod reading;
mod rerun;
pub(super) mod result;
pub(crate) mod results;
mod resume;
mod reuse;
mod screen;
mod share;
mod shared_outputs;
mod show;
mod singles;
mod standing;
mod submit;
mod task_time;
mod trial;
pub(crate) mod verdict;
mod watch;

use super::console::Console;
use anyhow::Result;
use args::JobArgs;
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(super) enum JobCommand {
    /// Submit a job; with --wait, also verify and write its result
    #[command(before_help = submit::EXAMPLES)]
    Submit(Box<submit::SubmitArgs>),
    /// List your jobs, or public jobs
    #[command(
        before_help = "Examples:\n  manyhands job list\n  manyhands job list --state running --json\n  manyhands job list --project owls\n  manyhands job list --public --find fractal"
    )]
    List(list::ListArgs),
    /// Show a job's purpose, progress and volunteers
    #[command(before_help = show::EXAMPLES)]
    Show(show::ShowArgs),
    /// Print a job's events, or run a command when jobs end or have waited long
    #[command(before_help = watch::EXAMPLES)]
    Watch(watch::WatchArgs),
    /// Verify the results of a job, reduce them and write the final result
    #[command(before_help = results::EXAMPLES)]
    Results(Box<results::ResultsArgs>),
    /// Show what a task's program wrote to stderr, as reported by volunteers (not verified)
    #[command(before_help = "Examples:\n  manyhands job log JOB --task 7")]
    Log(log::LogArgs),
    /// Show why tasks failed, with the program's last messages
    #[command(before_help = "Examples:\n  manyhands job failures JOB")]
    Failures(JobArgs),
    /// Choose which parts of a job are public
    #[command(before_help = publish::EXAMPLES)]
    Publish(publish::PublishArgs),
    /// Print a link that lets others see a job and its result
    #[command(
        before_help = "Examples:\n  manyhands job share JOB\n  manyhands job share JOB --days 7\n  manyhands job share JOB --take-back\n  manyhands job share JOB --inputs link"
    )]
    Share(share::ShareArgs),
    /// Hide a public job from everyone except its submitter (for admins)
    #[command(before_help = "Examples:\n  manyhands job hide JOB\n  manyhands job hide JOB --undo")]
    Hide(hide::HideArgs),
    /// Save a job to a directory, so that you can verify and reduce it offline later
    #[command(before_help = export::EXAMPLES)]
    Export(export::ExportArgs),
    /// Cancel a job; results that are already accepted are kept
    #[command(before_help = "Examples:\n  manyhands job cancel JOB")]
    Cancel(JobArgs),
    /// Pause a job; running tasks finish
    #[command(before_help = "Examples:\n  manyhands job pause JOB")]
    Pause(JobArgs),
    /// Resume a paused job
    #[command(before_help = "Examples:\n  manyhands job resume JOB")]
    Resume(JobArgs),
    /// Change which of your jobs get volunteers first
    #[command(
        before_help = "Examples:\n  manyhands job priority JOB high\n  manyhands job priority JOB low"
    )]
    Priority(priority::PriorityArgs),
    /// Stop a job and delete its inputs, results and logs from all servers
    #[command(
        before_help = "Examples:\n  manyhands job delete JOB\n  manyhands job delete JOB --token-file admin.token"
    )]
    Delete(JobArgs),
    /// Print the ID of the job that runs lines of your job with files as a task each
    #[command(hide = true, before_help = singles::EXAMPLES)]
    Singles(singles::SinglesArgs),
    /// Check the files of a job for likely secrets, without a server
    #[command(hide = true, before_help = screen::EXAMPLES)]
    Screen(screen::ScreenArgs),
}

impl JobCommand {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        match self {
            Self::Submit(args) => args.run(console).await,
            Self::List(args) => args.run(console).await,
            Self::Show(args) => args.run(console).await,
            Self::Watch(args) => Box::pin(args.run(console)).await,
            Self::Results(args) => args.run(console).await,
            Self::Log(args) => args.run(console).await,
            Self::Failures(args) => args.failures(console).await,
            Self::Publish(args) => args.run(console).await,
            Self::Share(args) => args.run(console).await,
            Self::Hide(args) => args.run(console).await,
            Self::Export(args) => args.run(console).await,
            Self::Cancel(args) => args.cancel(console).await,
            Self::Pause(args) => args.pause(true, console).await,
            Self::Resume(args) => args.pause(false, console).await,
            Self::Priority(args) => args.run(console).await,
            Self::Delete(args) => args.delete(console).await,
            Self::Screen(args) => args.run(console),
            Self::Singles(args) => Box::pin(args.run(console)).await,
        }
    }
}
