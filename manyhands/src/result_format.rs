//! `--format`: writes a result as it is, or its rows or values in another format.

mod values;

use crate::console::Console;
use crate::failure::usage;
use anyhow::Result;
use clap::{Args, ValueEnum};
use std::fmt;
use std::io::{self, IsTerminal as _, Write};
use submitter::output_file::{Output, Written};
use submitter::spreadsheet::{workbook, workbook_with_warnings};
use submitter_core::rows::{BEGINNING_BYTES, Layout, Rows};
use submitter_core::sweep::TableFormat;
use values::ValuesAs;

/// Largest result that is converted, bytes. It is kept in memory meanwhile.
const MAX_RESULT_BYTES: usize = 256 << 20;
/// How a workbook begins, like any zip archive (PKWARE's APPNOTE.TXT, 4.3.7).
const ZIP_SIGNATURE: &[u8] = b"PK\x03\x04";
const SPREADSHEET_ENDINGS: [&str; 4] = ["xls", "xlsm", "xlsb", "ods"];
/// Endings of formats in which people keep data, and to which no result is converted.
const BINARY_ENDINGS: &str = "xls xlsm xlsb ods numbers parquet arrow feather orc avro npy npz pkl \
    pickle h5 hdf5 nc mat rds rdata rda sav dta sas7bdat db sqlite duckdb msgpack gz bz2 xz zst zip \
    7z tar tgz pdf docx png jpg jpeg";
const MARKUP_ENDINGS: &str = "xml html htm yaml yml toml";

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ResultFormat {
    Exact,
    Xlsx,
    Csv,
    Tsv,
    Json,
    Jsonl,
    Text,
    Bytes,
}

#[derive(Debug, Clone, Copy, Default, Args)]
pub(crate) struct FormatArgs {
    /// Format of the result. json, jsonl, text and bytes are for the values of mapValue or
    /// map_value [default: for these, the ending of the --output file, or else text; for other results, xlsx
    /// if the file ends in .xlsx, or else exact]
    #[arg(long, value_name = "FORMAT")]
    format: Option<ResultFormat>,
}

impl FormatArgs {
    pub(crate) const EXACT: Self = Self {
        format: Some(ResultFormat::Exact),
    };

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
            Some(ResultFormat::Bytes) if is_terminal || !wants_result => Err(usage(
                "--format bytes needs a file for the result: add --output FILE",
            )),
            Some(ResultFormat::Exact) | None => Ok(()),
            Some(format) if !wants_result => Err(usage(format!(
                "--format {format} is for the result: add --output FILE.{format}"
            ))),
            Some(_) => Ok(()),
        }
    }

    /// The same check, once it is known whether the result is that of a function on values.
    pub(crate) fn check_kind(self, output: &Output, has_values: bool) -> Result<()> {
        match (self.format, unwritable_ending(output)) {
            (None, Some(ending)) if has_values => Err(usage(format!(
                "cannot write {output} in the format .{ending}: use .csv, .tsv, .xlsx, .json or .jsonl. \
                 If the function returns this format as strings, add --format text, or --format bytes for bytes"
            ))),
            (Some(format), _) if format.needs_values() && !has_values => Err(usage(format!(
                "--format {format} is for a function named mapValue or map_value; other results \
                     can be exact, csv, tsv or xlsx"
            ))),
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
        if let Layout::FunctionValues { is_sweep } = *layout {
            match values::format_for(self.format, output, is_sweep) {
                ValuesAs::Exact => return write(out),
                ValuesAs::Lines(format) => {
                    return values::convert(format, (output, out), console, write);
                }
                ValuesAs::Workbook => {}
            }
        } else if !self.converts(output) {
            let mut watched = Beginning {
                out,
                bytes: Vec::new(),
            };
            let written = write(&mut watched)?;
            if self.format.is_none() {
                warn_of_ending(output, layout, &watched.bytes, console);
            }
            return Ok(written);
        }
        let mut result = Bounded(Vec::new());
        let written = write(&mut result)?;
        let Bounded(result) = result;
        if self.format == Some(ResultFormat::Csv) {
            write_rows(result, layout, TableFormat::Csv, out)?;
        } else if self.format == Some(ResultFormat::Tsv) {
            write_rows(result, layout, TableFormat::Tsv, out)?;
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

impl ResultFormat {
    const fn needs_values(self) -> bool {
        matches!(self, Self::Json | Self::Jsonl | Self::Text | Self::Bytes)
    }
}

impl fmt::Display for ResultFormat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = self.to_possible_value().ok_or(fmt::Error)?;
        f.write_str(value.get_name())
    }
}

/// The ending of the file, in lower case.
fn ending(output: &Output) -> Option<String> {
    let Output::File(path) = output else {
        return None;
    };
    Some(path.extension()?.to_str()?.to_ascii_lowercase())
}

/// The ending of the file, if it is that of a format which results are not converted to.
fn unwritable_ending(output: &Output) -> Option<String> {
    let is_among = |ending: &str, known: &str| known.split(' ').any(|known| known == ending);
    ending(output)
        .filter(|ending| is_among(ending, BINARY_ENDINGS) || is_among(ending, MARKUP_ENDINGS))
}

/// Warns if a result that is written unchanged does not have the format of its file's ending.
fn warn_of_ending(output: &Output, layout: &Layout, beginning: &[u8], console: &Console) {
    // A program may write any format itself, which then is binary or at least no table.
    if !beginning.contains(&0) {
        warn_of_spreadsheet_name(output, console);
    }
    let (Some(ending), true) = (ending(output), Rows::is_table(beginning)) else {
        return;
    };
    let has_tabs = beginning.contains(&b'\t');
    match ending.as_str() {
        "csv" if *layout != Layout::Values => console.say(&format!(
            "Warning: {output} is not a CSV file: the rows of this result are JSON, or have tabs. For commas, add --format csv"
        )),
        "tsv" if !has_tabs => console.say(&format!(
            "Warning: {output} is not a TSV file: the rows of this result are JSON. For tabs, add --format tsv"
        )),
        other if !SPREADSHEET_ENDINGS.contains(&other) && unwritable_ending(output).is_some() => {
            console.say(&format!(
                "Warning: {output} is plain text, and not in the format .{other}. A table can be written with --format csv, tsv or xlsx"
            ));
        }
        _ => {}
    }
}

/// Warns if text is written to a file that is named like a spreadsheet of another format.
pub(crate) fn warn_of_spreadsheet_name(output: &Output, console: &Console) {
    if ending(output).is_some_and(|ending| SPREADSHEET_ENDINGS.contains(&ending.as_str())) {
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

fn write_rows(
    result: Vec<u8>,
    layout: &Layout,
    format: TableFormat,
    out: &mut dyn Write,
) -> io::Result<()> {
    let text = String::from_utf8(result);
    let text = text.map_err(|_| refused("the result is not UTF-8 text, so it is not a table"))?;
    Rows::new(text, layout).write(format, out)
}

fn refused(why: impl fmt::Display) -> io::Error {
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
