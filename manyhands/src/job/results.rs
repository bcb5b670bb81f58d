//! `job results`: verifies, reduces and writes the result of a job, from a coordinator or an
//! exported directory.

use super::expired::explain_expired;
use super::program_notice::program_notice;
use super::reading::{ClientSampleArgs, SamplePlan};
use super::result::{OutputArgs, ResultCollector, TaskStream};
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, SHORT_RETRY_TIME, Session};
use crate::failure::usage;
use crate::job_page::SharedPage;
use crate::print::line;
use crate::short_id::IdArg;
use crate::verbosity_args::VerbosityArgs;
use anyhow::Result;
use clap::Args;
use serde_json::{Value, json};
use shared::api::feed::Release;
use shared::api::jobs::EarlierResult;
use shared::api::problem::ProblemCode;
use shared::ids::JobId;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use submitter::error::ClientError;
use submitter::exported::Exported;
use submitter::reader::Wait;
use submitter_core::raising::LimitKind;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands job results JOB --wait --output counts.tsv\n  \
    manyhands job results JOB --output counts.tsv --proof counts.bundle\n  \
    manyhands job results JOB --output-dir results\n  \
    manyhands job results JOB --wait --stream > tasks.jsonl\n  \
    manyhands job results JOB --recompute 50 --output counts.tsv\n  \
    manyhands job results JOB --compute-here --output counts.tsv\n  \
    manyhands job results JOB --partial > so-far.tsv\n  \
    manyhands job results JOB --success-exit-codes 10,20 --output answers.txt\n  \
    manyhands job results --from exported --output counts.tsv\n  \
    manyhands job results --link https://hands.example.org/jobs/ID#mhl_… --output counts.tsv\n\n\
    While the coordinator is down, get the result from any storage node of its\n\
    ledger, with the key that submitted the job:\n  \
    manyhands job results JOB --url http://STORAGE-NODE --key submitter.key --output counts.tsv";

/// Retry an unreachable coordinator this long while the user waits for a job. Long enough to
/// restart it.
pub(crate) const RETRY_TIME: Duration = Duration::from_mins(10);

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
pub(crate) struct ResultsArgs {
    /// ID of the job
    #[arg(required_unless_present_any = ["from", "link"])]
    job: Option<IdArg<JobId>>,
    /// Wait until the job ends. If it is your own, rerun tasks that exceed a limit you did not set
    #[arg(long, help_heading = "Result", conflicts_with = "from")]
    wait: bool,
    /// Do not raise this limit for a rerun: fuel, memory, output or wall; can be repeated
    #[arg(long, help_heading = "Result", value_name = "NAME", value_delimiter = ',', value_parser = LimitKind::from_name)]
    keep_limit: Vec<LimitKind>,
    /// Print a line of JSON for each task as soon as it is decided, instead of one result
    #[arg(long, help_heading = "Result", conflicts_with_all = ["output", "output_dir", "format", "header"])]
    stream: bool,
    /// With --stream, also print the input of every task
    #[arg(long, help_heading = "Result", conflicts_with_all = ["from", "link"])]
    with_input: bool,
    /// With --stream and --wait, print each output before the ledger has it. The command then
    /// compares it with the ledger, and fails if it differs or is still missing after a minute
    #[arg(long, help_heading = "Result", requires_all = ["stream", "wait"], conflicts_with_all = ["link", "compute_here"])]
    before_block: bool,
    /// For tasks without an output, use the outputs of the job's corrections (see: job submit --rerun
    /// JOB --program PROGRAM). The command says which program has computed which tasks
    #[arg(long, help_heading = "Result", conflicts_with_all = ["stream", "link", "proof", "compute_here"])]
    with_corrections: bool,
    /// Read the job offline from a directory written by `job export`
    #[arg(long, help_heading = "Result", value_name = "DIR")]
    from: Option<PathBuf>,
    /// Read a job from its share link instead of JOB; needs no key. To hide the link from other
    /// users of this machine, give the name of a file that contains it
    #[arg(long, help_heading = "Result", value_name = "URL", value_parser = SharedPage::from_arg, conflicts_with_all = ["job", "from"])]
    link: Option<SharedPage>,
    #[command(flatten)]
    output: OutputArgs,
    #[command(flatten)]
    sample: ClientSampleArgs,
    #[command(flatten)]
    verbosity: VerbosityArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
    /// What to tell the user after an interruption, if this is a step of another command.
    #[arg(skip)]
    on_interrupt: Option<String>,
}

impl ResultsArgs {
    /// Waits for a job and writes its result, which is the input of a job that is not submitted yet.
    pub(super) async fn read_as_input(
        job: JobId,
        output: OutputArgs,
        coordinator: CoordinatorArgs,
        console: &Console,
    ) -> Result<EarlierResult> {
        let args = Self {
            job: Some(IdArg::Whole(job)),
            wait: true,
            keep_limit: Vec::new(),
            stream: false,
            with_input: false,
            before_block: false,
            with_corrections: false,
            from: None,
            link: None,
            sample: ClientSampleArgs::default(),
            verbosity: VerbosityArgs::default(),
            output,
            coordinator,
            on_interrupt: Some(format!(
                "Nothing was submitted. Job {job} continues; run the same command again to use its result."
            )),
        };
        let (_, collector) = args
            .read_from_coordinator(job, &args.output, console)
            .await?;
        Ok(collector.job.reader.as_earlier_result())
    }

    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        self.verbosity.apply(console);
        let summary = Box::pin(self.read(console)).await?;
        let print = self.coordinator.print();
        if !print.is_json() {
            return Ok(());
        }
        if self.stream {
            return line(&json!({ "summary": summary }).to_string());
        }
        print.show(&summary, String::new)
    }

    /// Writes the result, and returns its summary.
    async fn read(&self, console: &Console) -> Result<Value> {
        let print = self.coordinator.print();
        if self.with_input && !self.stream {
            return Err(usage("--with-input needs --stream"));
        }
        let mut output = self.output.clone();
        output.is_streamed = self.stream;
        output.check()?;
        let read = self.coordinator.read_files();
        read.check_output(output.output.as_deref())?;
        read.check_proof(output.proof.as_deref())?;
        let summary = match (&self.from, &self.job) {
            (Some(_), _) if output.proof.is_some() => {
                return Err(usage(
                    "--proof needs a coordinator and does not work with --from",
                ));
            }
            (Some(directory), job) => {
                let exported = Exported::open(directory)?;
                if output
                    .output
                    .as_deref()
                    .is_some_and(|path| exported.has_file(path))
                {
                    return Err(usage(
                        "--output would replace a file of the export: choose another --output",
                    ));
                }
                let whole = job.as_ref().and_then(IdArg::whole);
                let verified = Arc::new(exported.job(whole)?);
                if let Some(job) = job {
                    job.find([verified.id()])?;
                }
                let data = self.coordinator.data_directory()?;
                let sample = SamplePlan::of_reader(&self.sample, console);
                let place = (data.as_path(), console);
                let opening =
                    ResultCollector::offline(exported.clone(), verified, &output, sample, place);
                let mut collector = Box::pin(opening).await?;
                collector.own_files.read = read;
                let directory = directory.display();
                collector.again = format!("manyhands job results --from {directory} --output FILE");
                collector.stream = self.task_stream();
                if self.with_corrections {
                    let reading =
                        collector.read_exported_with_corrections(&exported, &data, console);
                    Box::pin(reading).await?;
                } else {
                    Box::pin(collector.read(None, console)).await?;
                }
                Box::pin(collector.finish(None, (print.is_json(), console))).await?
            }
            (None, Some(job)) => {
                let job = job.resolve(&self.coordinator, console).await?;
                self.read_from_coordinator(job, &output, console).await?.0
            }
            (None, None) => match &self.link {
                Some(shared) => {
                    self.read_from_coordinator(shared.job, &output, console)
                        .await?
                        .0
                }
                None => return Err(usage("give a JOB, --from DIR or --link URL")),
            },
        };
        Ok(summary)
    }

    fn task_stream(&self) -> Option<TaskStream> {
        let release = if self.before_block {
            Release::BeforeBlock
        } else {
            Release::OnLedger
        };
        self.stream
            .then(|| TaskStream::new(self.with_input, release))
    }

    /// Writes the result. Returns its summary, and what has read it.
    async fn read_from_coordinator<'a>(
        &self,
        job: JobId,
        output: &'a OutputArgs,
        console: &Console,
    ) -> Result<(Value, ResultCollector<'a>)> {
        let fetched = Box::pin(self.fetch(job, output, console)).await;
        let (mut collector, session) =
            fetched.inspect_err(|error| self.suggest_storage_node(job, error, console))?;
        let how = (self.coordinator.print().is_json(), console);
        let summary = Box::pin(collector.finish(Some(&session), how)).await?;
        Ok((summary, collector))
    }

    /// If the coordinator is unreachable, suggests to ask a storage node.
    fn suggest_storage_node(&self, job: JobId, error: &anyhow::Error, console: &Console) {
        let is_away = matches!(error.downcast_ref(), Some(ClientError::Unreachable { .. }));
        // Storage nodes know no links.
        if !is_away || self.link.is_some() {
            return;
        }
        let known = self.coordinator.storage_nodes().unwrap_or_default();
        let known = known.unwrap_or_else(|| vec!["http://STORAGE-NODE".to_owned()]);
        let Some(url) = known.first() else {
            // The storage nodes are inside the coordinator.
            return;
        };
        console.say(&format!(
            "The ledger's storage nodes have the results too: manyhands job results {job} --url {url}"
        ));
    }

    async fn fetch<'a>(
        &self,
        job: JobId,
        output: &'a OutputArgs,
        console: &Console,
    ) -> Result<(ResultCollector<'a>, Session)> {
        let retry_time = if self.wait {
            RETRY_TIME
        } else {
            SHORT_RETRY_TIME
        };
        let coordinator = &self.coordinator;
        let session = match &self.link {
            Some(shared) => {
                let connecting = coordinator.connect_by_link(shared, retry_time, console);
                connecting.await?
            }
            None => {
                coordinator
                    .connect_with_retries(retry_time, console)
                    .await?
            }
        };
        console.set(self.on_interrupt.clone().unwrap_or_else(|| {
            format!(
                "Job {job} continues without this program; run the same command again to get its result."
            )
        }));
        match self.collect(&session, job, output).await {
            Ok(collector) => Ok((collector, session)),
            Err(error) => {
                let error = explain_expired(&session.client, job, error).await;
                if self.link.is_some() && is_unknown(&error) {
                    let why = "this link does not work: it may have been revoked, or have expired";
                    return Err(error.context(why));
                }
                Err(error)
            }
        }
    }

    async fn collect<'a>(
        &self,
        session: &Session,
        job: JobId,
        output: &'a OutputArgs,
    ) -> Result<ResultCollector<'a>> {
        let sample = SamplePlan::of_reader(&self.sample, &session.console);
        let wait = if self.wait { Wait::ForRepair } else { Wait::No };
        let mut collector = ResultCollector::begin(session, job, output, sample, wait).await?;
        collector.own_files.read = self.coordinator.read_files();
        collector.stream = self.task_stream();
        collector.reruns.kept.clone_from(&self.keep_limit);
        if let Some(stream) = &collector.stream {
            stream.check_key(&session.client, collector.job.collection().job())?;
        }
        if self.link.is_some() {
            // Messages may be kept in a log, and the link is a secret.
            collector.again = String::from("manyhands job results --link URL --output FILE");
        }
        if let Some(notice) = collector.job.view().and_then(program_notice) {
            session.console.say(&notice);
        }
        if self.with_corrections {
            Box::pin(collector.read_with_corrections(session, SamplePlan::default)).await?;
        } else {
            Box::pin(collector.read(Some(session), &session.console)).await?;
        }
        Ok(collector)
    }
}

/// Whether the coordinator knows no such job, or does not show it.
fn is_unknown(error: &anyhow::Error) -> bool {
    let refused = error.downcast_ref().and_then(ClientError::code);
    refused == Some(ProblemCode::NotFound)
}
