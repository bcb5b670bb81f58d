//! Writes what was read: one result, files for each task, and the proof.

use super::ResultCollector;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::output_check::write_error;
use crate::output_dir::{check_spares_possible_input, write_output_dir};
use crate::result_format::FormatArgs;
use anyhow::Result;
use std::sync::Arc;
use submitter::job_files::FilesSource;
use submitter::output_file::{Output, Written};
use submitter_core::equal_runs::EqualRuns;
use submitter_core::rows::Layout;
use submitter_core::sweep::TableFormat;
use terminal::progress::byte_bar;

impl ResultCollector<'_> {
    /// Gives the reduce stage the files of the job, if there are both.
    pub(super) async fn fetch_files(
        &mut self,
        session: Option<&Session>,
        console: &Console,
    ) -> Result<()> {
        let job = Arc::clone(self.job.collection().job());
        let needs_files = job.job().files && !self.job.collection().is_sweep();
        let on_server = session.map(|session| FilesSource::Server {
            client: &session.client,
            job: job.id(),
            own: self.own_files.read_only.as_ref(),
        });
        let source = on_server.or(self.exported.as_ref().map(FilesSource::Export));
        let (Some(reducer), Some(source), true) = (self.reduction.reducer(), source, needs_files)
        else {
            return Ok(());
        };
        let list = source.list(job.job().common_sha256).await?;
        let bar = byte_bar(console, "fetching", list.bytes());
        let files = source
            .spool(list, self.job.reader.host(), |bytes| bar.inc(bytes))
            .await;
        bar.finish_and_clear();
        reducer.set_files(files?);
        Ok(())
    }

    pub(super) fn write_proof(&mut self) -> Result<()> {
        let path = self.args.proof.as_deref();
        if let Some(bundle) = self.job.outputs()?.proof() {
            let output = Output::of(path, true);
            output
                .write(|out| write!(out, "{bundle}"))
                .map_err(|error| write_error("the proof", &output, &error, &self.again))?;
            self.own_files.read.record_result(path);
        }
        Ok(())
    }

    pub(super) async fn write_result(
        &mut self,
        output: &Output,
        console: &Console,
    ) -> Result<Written> {
        let (args, is_sweep) = (self.args, self.job.collection().is_sweep());
        let layout = Layout::of(
            &self.job.notes,
            &self.job.collection().job().job().args,
            is_sweep,
            "en",
        );
        // A spreadsheet always has the names of its columns.
        let header = if is_sweep || args.format.converts(output) {
            String::new()
        } else {
            args.header_line(&self.job.notes)?
        };
        self.reduction.set_table_format(match args.next_table {
            Some(_) => TableFormat::Values,
            None => args.format.table_format(output),
        });
        let mut outputs = self.job.outputs()?;
        let pieces = outputs.reduce(&self.reduction, args.partial).await?;
        let (spool, joining) = (outputs.host(), self.reduction.joining());
        let written = output.write(|out| {
            // The next stage needs the values with their types.
            let format = args.next_table.map_or(args.format, |_| FormatArgs::EXACT);
            format.convert(&layout, (output, out), console, |mut out| {
                out.write_all(header.as_bytes())?;
                spool.copy(joining, &pieces, &mut out)
            })
        });
        let written =
            written.map_err(|error| write_error("the result", output, &error, &self.again))?;
        if let (Some(table), Output::File(path)) = (args.next_table, output) {
            table.convert(path, &layout, console)?;
        }
        Ok(written)
    }

    pub(super) fn check_equal_runs(&mut self, console: &Console) -> Result<()> {
        let outputs = self.job.outputs()?;
        let collection = outputs.collection();
        if !collection.is_sweep() {
            return Ok(());
        }

        let found = EqualRuns::among(&outputs.tasks(), &collection.job().job().args);
        crate::equal_runs::check(found, self.args.checks.accept_doubt, console)
    }

    /// Writes the files of `--output-dir` and returns their number. Without that option, warns if
    /// tasks have written files.
    pub(super) fn write_files(&mut self, console: &Console) -> Result<usize> {
        let again = self.again.replace("--output FILE", "--output-dir DIR");
        let has_files = self.job.collection().has_written_files();
        let if_files = self.args.dir_if_files.as_ref().filter(|_| has_files);
        let Some(folder) = self.args.output_dir.as_ref().or(if_files) else {
            if has_files && !self.args.is_streamed {
                console.say(&format!(
                    "Warning: tasks have also written files, which are not in the result. Get them with: {again}"
                ));
            }
            return Ok(0);
        };
        let task_count = self.job.collection().job().job().task_count;
        let mut outputs = self.job.outputs()?;
        let tasks = outputs.tasks();
        let advise = || console.say(&format!("To write the files elsewhere: {again}"));
        // The command that posts a job checks the real paths. Others know only the inputs' names.
        if self.own_files.read_only.is_none() {
            for output in &tasks {
                let name = &output.label.name;
                check_spares_possible_input(folder, name).inspect_err(|_| advise())?;
            }
        }
        let stored = (&*outputs.host(), self.reduction.joining());
        let read = &self.own_files.read;
        write_output_dir(folder, &tasks, task_count, stored, read, console)
            .inspect_err(|_| advise())
    }
}
