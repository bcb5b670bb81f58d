//! `--format`: writes a result as it is, or its rows as a workbook or as CSV.

use crate::console::Console;
use crate::failure::usage;
use anyhow::Result;
use clap::{Args, ValueEnum};
use shared::job::sweep::TableFormat;
use shared::submitter::rows::{BEGINNING_BYTES, Layout, Rows};
use std::io::{self, IsTerminal as _, Write};
use submitter::output_file::{Output, Written};
use submitter::spreadsheet::{workbook, workbook_with_warnings};

/// Largest result that is converted, bytes. It is kept in memory meanwhile.
const MAX_RESULT_BYTES: usize = 256 << 20;
/// How a workbook begins, like any zip archive (PKWARE's APPNOTE.TXT, 4.3.7).
const ZIP_SIGNATURE: &[u8] = b"PK\x03\x04";

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ResultFormat {
    Exact,
    Xlsx,
    Csv,
}

#[derive(Debug, Clone, Copy, Default, Args)]
pub(crate) struct FormatArgs {
    /// Format of the result: its exact bytes, or its rows as an Excel workbook or as CSV [default:
    /// xlsx if the --output file ends in .xlsx, otherwise exact]
    #[arg(long, value_name = "FORMAT")]
    format: Option<ResultFormat>,
}

impl FormatArgs {
    fn for_output(self, output: &Output) -> ResultFormat {
        self.format.unwrap_or(match output.table_format() {
            TableFormat::Values => ResultFormat::Xlsx,
            TableFormat::Tsv | TableFormat::Csv => ResultFormat::Exact,
        })
    }

    /// Whether the result is read as rows, and written in another form.
    pub(crate) fn converts(self, output: &Output) -> bool {
        self.for_output(output) != ResultFormat::Exact
    }

    /// Checks, before anything is computed, that the result can go to `output` in this format.
    pub(crate) fn check(self, output: &Output, wants_result: bool) -> Result<()> {
        let is_terminal = *output == Output::Stdout && io::stdout().is_terminal();
        match self.format {
            Some(ResultFormat::Xlsx) if is_terminal || !wants_result => Err(usage(
                "--format xlsx needs a file for the result: add --output FILE.xlsx",
            )),
            Some(ResultFormat::Csv) if !wants_result => Err(usage(
                "--format csv is for the result: add --output FILE.csv",
            )),
            _ => Ok(()),
        }
    }

    /// How the table of a sweep is to be written before it gets this format.
    pub(crate) fn table_format(self, output: &Output) -> TableFormat {
        match output.table_format() {
            _ if self.converts(output) => TableFormat::Values,
            TableFormat::Csv => TableFormat::Csv,
            TableFormat::Tsv | TableFormat::Values => TableFormat::Tsv,
        }
    }

    /// Calls `write`, and passes on what it writes to `out`, which is the open `output`.
    pub(crate) fn convert<T, E: From<io::Error>>(
        self,
        layout: &Layout,
        (output, out): (&Output, &mut dyn Write),
        console: &Console,
        write: impl FnOnce(&mut dyn Write) -> Result<T, E>,
    ) -> Result<T, E> {
        if !self.converts(output) {
            let mut watched = Beginning {
                out,
                bytes: Vec::new(),
            };
            let written = write(&mut watched)?;
            // A program may write such a file itself, which then is binary.
            if self.format.is_none() && !watched.bytes.contains(&0) {
                warn_of_spreadsheet_name(output, console);
            }
            let expects_commas = self.format.is_none() && output.table_format() == TableFormat::Csv;
            if expects_commas && *layout != Layout::Values && Rows::is_table(&watched.bytes) {
                console.say(&format!(
                    "Warning: {output} is not a CSV file: the rows of this result are JSON, or have tabs. For commas, add --format csv"
                ));
            }
            return Ok(written);
        }
        let mut result = Bounded(Vec::new());
        let written = write(&mut result)?;
        let Bounded(result) = result;
        if self.for_output(output) == ResultFormat::Csv {
            write_csv(result, layout, out)?;
        } else if result.starts_with(ZIP_SIGNATURE) {
            // The program has made the workbook itself.
            out.write_all(&result)?;
        } else {
            let (bytes, warnings) = workbook_with_warnings(result, layout).map_err(refused)?;
            out.write_all(&bytes)?;
            for warning in warnings {
                console.say(&warning);
            }
        }
        Ok(written)
    }
}

/// Warns if text is written to a file that is named like a spreadsheet of another format.
pub(crate) fn warn_of_spreadsheet_name(output: &Output, console: &Console) {
    let Output::File(path) = output else { return };
    let ending = path.extension().unwrap_or_default();
    if ["xls", "xlsm", "xlsb", "ods"]
        .iter()
        .any(|other| ending.eq_ignore_ascii_case(other))
    {
        console.say(&format!(
            "Warning: {output} is plain text. For a workbook, use a name that ends in .xlsx"
        ));
    }
}

/// Writes a table in the form that the name of `output` asks for.
pub(crate) fn write_table(
    output: &Output,
    table: impl FnOnce(TableFormat) -> String,
) -> io::Result<Written> {
    let format = output.table_format();
    let mut bytes = table(format).into_bytes();
    if format == TableFormat::Values {
        bytes = workbook(bytes, &Layout::Values).map_err(io::Error::other)?;
    }
    output.write(|out| out.write_all(&bytes))
}

fn write_csv(result: Vec<u8>, layout: &Layout, out: &mut dyn Write) -> io::Result<()> {
    let text = String::from_utf8(result);
    let text = text.map_err(|_| refused("the result is not UTF-8 text, so it is not a table"))?;
    Rows::new(text, layout).write(TableFormat::Csv, out)
}

fn refused(why: impl std::fmt::Display) -> io::Error {
    io::Error::other(format!("{why}; --format exact writes it as it is"))
}

/// Takes no more bytes than can be converted.
struct Bounded(Vec<u8>);

impl Write for Bounded {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() > MAX_RESULT_BYTES {
            return Err(refused(
                "the result has more than 256 MiB, which is too much to convert",
            ));
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Passes a result on, and keeps as much of it as [`Rows::is_table`] reads.
struct Beginning<'a> {
    out: &'a mut dyn Write,
    bytes: Vec<u8>,
}

impl Write for Beginning<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let taken = self.out.write(bytes)?;
        let kept = taken.min(BEGINNING_BYTES - self.bytes.len());
        self.bytes.extend(bytes.iter().take(kept));
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}
