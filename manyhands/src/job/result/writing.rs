//! Writes what was collected: one result, or files for each task.

use super::{OutputArgs, ResultCollector};
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::output_check::write_error;
use crate::output_dir::{check_spares_possible_input, write_output_dir};
use anyhow::Result;
use shared::job::sweep::TableFormat;
use shared::submitter::rows::Layout;
use submitter::job_files::FilesSource;
use submitter::output_file::{Output, Written};
use terminal::progress::byte_bar;

impl ResultCollector {
    /// Gives the reduce stage the files of the job, if there are both.
    pub(super) async fn fetch_files(
        &mut self,
        session: Option<&Session>,
        console: &Console,
    ) -> Result<()> {
        let job = self.collection.job();
        let needs_files = job.job().files && !self.collection.is_sweep();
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
            .spool(list, self.collection.host(), |bytes| bar.inc(bytes))
            .await;
        bar.finish_and_clear();
        reducer.set_files(files?);
        Ok(())
    }

    pub(super) async fn write_result(
        &mut self,
        args: &OutputArgs,
        output: &Output,
        console: &Console,
        again: &str,
    ) -> Result<Written> {
        let layout = Layout::of(&self.about, self.collection.is_sweep(), "en");
        // A spreadsheet always has the names of its columns.
        let header = if self.collection.is_sweep() || args.format.converts(output) {
            String::new()
        } else {
            args.header_line(&self.about)?
        };
        self.reduction.set_table_format(match args.next_table {
            Some(_) => TableFormat::Values,
            None => args.format.table_format(output),
        });
        let reducing = self.reduction.finish(&mut self.collection, args.partial);
        let pieces = reducing.await?;
        let (spool, joining) = (self.collection.host(), self.reduction.joining());
        let written = output.write(|out| {
            args.format
                .convert(&layout, (output, out), console, |mut out| {
                    out.write_all(header.as_bytes())?;
                    spool.copy(joining, &pieces, &mut out)
                })
        });
        let written = written.map_err(|error| write_error("the result", output, &error, again))?;
        if let (Some(table), Output::File(path)) = (args.next_table, output) {
            table.convert(path, &layout, console)?;
        }
        Ok(written)
    }

    /// Writes the files of `--output-dir` and returns their number. Without that option, warns if
    /// tasks have written files.
    pub(super) fn write_files(
        &mut self,
        args: &OutputArgs,
        console: &Console,
        again: &str,
    ) -> Result<usize> {
        let again = again.replace("--output FILE", "--output-dir DIR");
        let Some(folder) = &args.output_dir else {
            if self.collection.has_written_files() && !args.is_streamed {
                console.say(&format!(
                    "Warning: tasks have also written files, which are not in the result. Get them with: {again}"
                ));
            }
            return Ok(0);
        };
        let outputs = self.collection.outputs();
        let advise = || console.say(&format!("To write the files elsewhere: {again}"));
        // The command that posts a job checks the real paths. Others know only the inputs' names.
        if self.own_files.read_only.is_none() {
            for output in &outputs {
                let name = &output.label.name;
                check_spares_possible_input(folder, name).inspect_err(|_| advise())?;
            }
        }
        let task_count = self.collection.job().job().task_count;
        let stored = (&*self.collection.host(), self.reduction.joining());
        write_output_dir(
            folder,
            &outputs,
            task_count,
            stored,
            &self.own_files.read,
            console,
        )
        .inspect_err(|_| advise())
    }
}
