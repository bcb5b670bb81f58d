//! `source result`: reduces the outputs that a job has published to its result, as `job results`
//! does for the submitter.

use super::behind::{refuse_lies, warn_if_behind};
use super::on_ledger::{check_on_ledger, chunks_of};
use crate::console::Console;
use crate::coordinator_args::{CoordinatorArgs, Session};
use crate::engine_args::EngineArgs;
use crate::failure::{Exit, usage, with_exit};
use crate::job::result::read_notes;
use crate::output_check::{check_writable, write_error};
use crate::print::size;
use crate::reduce_warnings::tell_warnings;
use crate::result_format::FormatArgs;
use crate::selection_policy::shown;
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::guest::exit_codes::SuccessCodes;
use shared::program::notes::Notes;
use shared::submitter::rows::Layout;
use shared::text::plural::counted;
use std::path::PathBuf;
use submitter::output_file::Output;
use submitter::program_of::JobProgram;
use submitter::source_data::fetch_outputs;
use submitter::spool::Spool;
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
    /// Also use outputs that are wrong, or that only caught liars have signed
    #[arg(long)]
    accept_doubt: bool,
    #[command(flatten)]
    engine: EngineArgs,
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
        let (mut view, version) = client.find_version(&self.source).await?;
        let label = version.source.label();
        let Some(job) = client.made_with(&view)? else {
            let name = &version.source.name;
            return Err(usage(format!(
                "{label} has no outputs of a job; to get its data: manyhands source follow {name} --into DIR"
            )));
        };
        if !self.accept_doubt {
            refuse_lies(&session, &mut view).await?;
        }
        let chunks = chunks_of(&session, &view.version).await?;
        let policies = Box::pin(shown::look_up(client, shown::programs_of([&job]), None)).await?;
        let cache = self.engine.cache();
        let Some(program) = JobProgram::of_source(client, &version, &job, cache).await? else {
            let words = format!("the program that made {label} was withdrawn");
            return Err(with_exit(Exit::NotFound, words));
        };
        let notes = read_notes(&program, (client.chain(), &job), console);
        let layout = Layout::of(&notes, false, "en");
        let success = success_codes(&session, &program, notes).await?;
        let reduction = program.reduction(&job, success, || self.engine.for_reducing())?;
        let mut spool = Spool::new(&session.scratch)?;
        let bar = byte_bar(console, "fetching", version.source.bytes);
        let on_chunk = |bytes| bar.inc(bytes);
        let fetching = fetch_outputs(client, version.id, &chunks, &mut spool, on_chunk);
        let outputs = fetching.await;
        bar.finish_and_clear();
        let pieces = reduction.reduce_all(&mut spool, outputs?).await?;
        let output = Output::of(self.output.as_deref(), session.print.is_json());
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
        warn_if_behind(console, &view);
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
            "behind": view.behind,
            "selection_policies": policies,
        });
        session.print.show(&summary, String::new)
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
