//! `source result`: reduces the outputs that a job has published to its result, as `job results`
//! does for the submitter.

use super::behind::{accept, sentences, verdict_on};
use super::on_ledger::{check_on_ledger, chunks_of};
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::failure::{Exit, exit_of, usage, with_exit};
use crate::job::reading::{CheckArgs, OpenJob, Plan, SampleReport, read_notes};
use crate::output_check::{check_writable, write_error};
use crate::print::size;
use crate::reduce_warnings::tell_warnings;
use crate::result_format::FormatArgs;
use crate::selection_policy::shown;
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::api::sources::SourceView;
use shared::api::verdict::Verdict;
use shared::guest::exit_codes::SuccessCodes;
use shared::program::function::has_values;
use shared::program::notes::Notes;
use shared::text::plural::counted;
use std::path::PathBuf;
use submitter::output_file::Output;
use submitter::program_of::JobProgram;
use submitter::reader::Accept;
use submitter::source_data::fetch_outputs;
use submitter::sources::VerifiedSource;
use submitter::spool::Spool;
use submitter_core::rows::Layout;
use submitter_core::sample::Recompute;
use terminal::progress::byte_bar;

pub(super) const EXAMPLES: &str = "Examples:\n  \
    manyhands source result counts --output counts.tsv\n  \
    manyhands source result counts@3 > counts.tsv";

#[derive(Debug, Args)]
pub(crate) struct ResultArgs {
    /// NAME for the newest version, NAME@VERSION or the ID of a version
    source: String,
    /// Write the result to this file. If omitted or -, the result goes to stdout (with --json, only
    /// a summary is printed)
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    format: FormatArgs,
    #[command(flatten)]
    checks: CheckArgs,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ResultArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        check_writable(self.output.as_deref())?;
        self.coordinator
            .read_files()
            .check_output(self.output.as_deref())?;
        self.format
            .check(&Output::of(self.output.as_deref(), false), true)?;
        let session = self.coordinator.connect_as_submitter(console).await?;
        let client = &session.client;
        let (view, version) = client.find_version(&self.source).await?;
        let label = version.source.label();
        let Some(job) = client.made_with(&view)? else {
            let name = &version.source.name;
            return Err(usage(format!(
                "{label} has no outputs of a job; to get its data: manyhands source follow {name} --into DIR"
            )));
        };
        let output = Output::of(self.output.as_deref(), session.print.is_json());
        self.format.check_kind(&output, has_values(&job.args))?;
        let sampled = Box::pin(self.sample(&session, &view, &version)).await?;
        // The reader of the job has judged the same outputs, with more evidence.
        let taken = sampled
            .as_ref()
            .map_or(self.checks.accept(), |_| Accept::Doubt);
        let version = accept(&session, &version, Some(&view), taken).await?;
        let (verdict, recomputed) = sampled.unzip();
        let verdict = verdict.or_else(|| version.verdict().cloned());
        let chunks = chunks_of(&session, &view.version).await?;
        let policies = Box::pin(shown::look_up(client, shown::programs_of([&job]), None)).await?;
        let cache = self.checks.engine.cache();
        let Some(program) = JobProgram::of_source(client, &version, &job, cache).await? else {
            let words = format!("the program that made {label} was withdrawn");
            return Err(with_exit(Exit::NotFound, words));
        };
        let notes = read_notes(&program, client.chain(), &job, console);
        let layout = Layout::of(&notes, &job.args, false, "en");
        let success = success_codes(&session, &program, notes).await?;
        let reduction = program.reduction(&job, success, || self.checks.engine.for_reducing())?;
        let mut spool = Spool::new(&session.scratch)?;
        let bar = byte_bar(console, "fetching", version.source.bytes);
        let on_chunk = |bytes| bar.inc(bytes);
        let fetching = fetch_outputs(client, &version, &chunks, &mut spool, on_chunk);
        let outputs = fetching.await;
        bar.finish_and_clear();
        let pieces = reduction.reduce_all(&mut spool, outputs?).await?;
        let written = output.write(|out| {
            self.format
                .convert(&layout, (&output, out), console, |mut out| {
                    spool.copy(reduction.joining(), &pieces, &mut out)
                })
        });
        let written = written.map_err(|error| {
            let again = format!("manyhands source result {label} --output FILE");
            write_error("the result", &output, &error, &again)
        })?;
        let count = if version.source.is_empty() {
            0
        } else {
            chunks.len()
        };
        let (outputs, bytes) = (counted(count, "output"), size(written.bytes));
        let replaced = written.replaced_words();
        console.say(&format!(
            "Result of {outputs} in {label}: {bytes} to {output}{replaced}"
        ));
        shown::tell(&policies, console);
        tell_warnings(console, reduction.reducer());
        for sentence in sentences(&view) {
            console.say(&format!("Warning: {sentence}"));
        }
        if let Some(verdict) = &verdict {
            let warning = if verdict.is_doubted() {
                "Warning: "
            } else {
                ""
            };
            console.say(&format!("{warning}{}", verdict_on(&label, verdict)));
        }
        if let Some(recomputed) = &recomputed {
            recomputed.tell(console);
        }
        if !session.print.is_json() {
            return Ok(());
        }
        let summary = json!({
            "source": version.source.name,
            "version": version.source.version,
            "source_id": version.id,
            "job_id": version.source.made_by,
            "chunk_count": chunks.len(),
            "output": self.output,
            "output_bytes": written.bytes,
            "output_sha256": written.sha256,
            "in_doubt": view.doubts.map_or(0, |doubts| doubts.results),
            "verdict": verdict,
            "recomputed": recomputed,
            "behind": view.behind,
            "selection_policies": policies,
        });
        session.print.show(&summary, String::new)
    }

    /// Reads the job that made the version, to recompute a sample of its outputs. `None` if the user
    /// wants no sample, or has not asked for one and it cannot be taken.
    async fn sample(
        &self,
        session: &Session,
        view: &SourceView,
        version: &VerifiedSource,
    ) -> Result<Option<(Verdict, SampleReport)>> {
        let is_owner = session.client.submitter_key() == Some(version.source.owner_key);
        let is_required = match self.checks.recompute.unwrap_or_default() {
            Recompute::Tasks(0) => return Ok(None),
            Recompute::Default if !is_owner => return Ok(None),
            choice => choice != Recompute::Default,
        };
        let job = match Box::pin(self.read_maker(session, view, version)).await {
            Err(error) if matches!(exit_of(&error), Exit::NotFound | Exit::Auth) => None,
            job => job?,
        };
        if let Some(mut job) = job {
            let recomputed = job.check()?;
            return Ok(Some((job.reader.verdict().clone(), recomputed)));
        }
        if !is_required {
            return Ok(None);
        }
        accept(session, version, Some(view), self.checks.accept()).await?;
        let label = version.source.label();
        Err(with_exit(
            Exit::Failed,
            format!(
                "--recompute: the job that made {label} is not shown to you, has expired, or has other outputs by now"
            ),
        ))
    }

    /// `None` unless the job's outputs are still those of the version.
    async fn read_maker(
        &self,
        session: &Session,
        view: &SourceView,
        version: &VerifiedSource,
    ) -> Result<Option<OpenJob>> {
        let (Some(id), Some(verdict)) = (version.source.made_by, view.verdict()) else {
            return Ok(None);
        };
        let maker = session.client.job(id).await?;
        // A later run with the same outputs may have ended the doubt about this one.
        if maker.outputs_expired || maker.verdict().level != verdict.level {
            return Ok(None);
        }
        let mut job = OpenJob::online(session, maker, Plan::new(&self.checks)).await?;
        job.read(session).await?;
        Ok((job.reader.outputs_root() == version.source.root).then_some(job))
    }
}

/// Exit codes with which the reduce stage succeeds, by the program's notes. The publisher of the
/// program signs these, and on the ledger its name belongs to one publisher.
async fn success_codes(
    session: &Session,
    program: &JobProgram,
    notes: Notes,
) -> Result<SuccessCodes> {
    match &program.notes {
        Some(signed) if !notes.success_exit_codes.is_empty() => {
            check_on_ledger(session, &signed.prog, signed.index).await?;
            Ok(SuccessCodes::Listed(notes.success_exit_codes))
        }
        _ => Ok(SuccessCodes::default()),
    }
}
