//! `call`: posts a job of one task over standard input, and prints its verified result.

use super::input_from::InputFromArgs;
use super::listing::ListingArgs;
use super::over_source::SourceArgs;
use super::rerun::RerunArgs;
use super::result::OutputArgs;
use super::reuse::ReuseArgs;
use super::standing::StandingArgs;
use super::submit::SubmitArgs;
use super::trial::TrialArgs;
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::own_function::FunctionArgs;
use crate::program_input::{InputArgs, ToolArgs};
use crate::selection_policy::PolicyArg;
use crate::verbosity_args::VerbosityArgs;
use anyhow::Result;
use clap::Args;
use shared::ids::JobSeed;
use std::path::PathBuf;
use submitter_core::job_request;

pub(crate) const EXAMPLES: &str = "Examples:\n  \
    manyhands call wordcount < book.txt > counts.tsv\n  \
    manyhands call grep --arg 'pattern=(?i)whale' < book.txt\n  \
    manyhands call --function cities.js < people.jsonl > cities.csv";

#[derive(Debug, Args)]
pub(crate) struct CallArgs {
    /// Program: NAME, NAME@VERSION, or a .wasm file
    #[arg(value_name = "NAME", required_unless_present = "function")]
    program: Option<String>,
    #[command(flatten)]
    function: FunctionArgs,
    /// File that the program can read as /common
    #[arg(long, value_name = "FILE")]
    common: Option<PathBuf>,
    /// Number of volunteers for the task: an odd number from 3 to 15; more than half must give the
    /// same answer [default: 3]
    #[arg(long, value_name = "K", value_parser = job_request::trust)]
    trust: Option<u8>,
    /// How volunteers are chosen, as for `job submit` [default: balanced]
    #[arg(long)]
    policy: Option<PolicyArg>,
    #[command(flatten)]
    tool: ToolArgs,
    #[command(flatten)]
    output: OutputArgs,
    #[command(flatten)]
    verbosity: VerbosityArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl CallArgs {
    pub(crate) async fn run(self, console: &Console) -> Result<()> {
        let job = SubmitArgs {
            program: self.program,
            function: self.function,
            manifest: None,
            input: InputArgs::standard_input(),
            earlier: InputFromArgs::default(),
            source: SourceArgs::default(),
            common: self.common,
            tool: self.tool,
            rerun: RerunArgs::default(),
            reuse: ReuseArgs::default(),
            trial: TrialArgs::default(),
            standing: StandingArgs::default(),
            trust: self.trust,
            policy: self.policy,
            priority: None,
            referee: false,
            limits: Vec::new(),
            seed: JobSeed([0; 32]),
            deadline: None,
            title: String::new(),
            listing: ListingArgs::default(),
            wait: true,
            keep_sample: None,
            output: self.output,
            verbosity: self.verbosity,
            coordinator: self.coordinator,
            is_one_task: true,
            max_failures: None,
        };
        Box::pin(job.run(console)).await
    }
}
