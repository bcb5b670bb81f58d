//! Writes the result of a function on values as text, CSV, TSV, JSON, JSON Lines or bytes.
//!
//! The exact result has one value in each line (GUEST.md section 1, "Functions on values"). Only
//! one line is in memory at a time, so a table is read twice: first for the names of its columns.

mod columns;
pub(crate) mod list_file;
mod table;
#[cfg(test)]
mod tests;
mod typing;

pub use columns::ValueColumns;
pub use typing::is_written_as_json;

use shared::text::json;
use std::io::{self, BufRead, Write};
use table::{Formulas, write_table};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueFormat {
    /// One line for each value: a string as it is, and any other value as JSON.
    Text,
    Csv,
    Tsv,
    /// An array, or the single value that `reduceValues` has returned.
    Json,
    JsonLines,
    /// Values that are all bytes, with nothing between them.
    Bytes,
}

/// What a format could not keep as it was.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Changes {
    /// Strings that got an apostrophe, because a spreadsheet would run them as formulas.
    pub marked_formulas: u64,
    /// Values with `NaN` or an infinity, which are not standard JSON.
    pub non_finite: u64,
    /// Values that are bytes, and have become lines of text.
    pub encoded_bytes: u64,
}

impl ValueFormat {
    /// The format for a terminal, and for a file whose name says nothing.
    pub const fn usual(is_sweep: bool) -> Self {
        if is_sweep { Self::Tsv } else { Self::Text }
    }

    /// `open` returns the exact result from its beginning.
    pub fn write<R: BufRead>(
        self,
        mut open: impl FnMut() -> io::Result<R>,
        out: &mut dyn Write,
    ) -> io::Result<Changes> {
        let mut changes = Changes::default();
        match self {
            Self::Text => each_value(open()?, |value, _| {
                changes.encoded_bytes += u64::from(json::is_bytes(value));
                write_text(value, out)
            })?,
            Self::Bytes => each_value(open()?, |value, _| write_bytes(value, out))?,
            Self::Csv => changes.marked_formulas = write_table(open, ',', Formulas::Mark, out)?,
            Self::Tsv => changes.marked_formulas = write_table(open, '\t', Formulas::Mark, out)?,
            Self::Json => changes.non_finite = write_json(open()?, out)?,
            Self::JsonLines => each_value(open()?, |value, _| {
                changes.non_finite += u64::from(json::has_non_finite(value));
                writeln!(out, "{value}")
            })?,
        }
        Ok(changes)
    }

    /// Like [`write`](Self::write), for a result that is in memory.
    pub fn convert(self, exact: &[u8]) -> io::Result<Vec<u8>> {
        let mut converted = Vec::new();
        self.write(|| Ok(exact), &mut converted)?;
        Ok(converted)
    }
}

impl Changes {
    /// Notes for the command line, one per line.
    pub fn lines(self) -> Vec<String> {
        let Self {
            marked_formulas,
            non_finite,
            encoded_bytes,
        } = self;
        let formulas = (marked_formulas > 0).then(|| {
            format!(
                "Strings that a spreadsheet would run as formulas got an apostrophe: {marked_formulas}. The formats .xlsx and .jsonl keep them unchanged."
            )
        });
        let numbers = (non_finite > 0).then(|| {
            "Warning: the result has NaN or Infinity. Python and DuckDB read these, but strict JSON readers do not.".to_owned()
        });
        let bytes = (encoded_bytes > 0).then(|| {
            "Bytes are written in base64. For the bytes themselves, add --format bytes.".to_owned()
        });
        formulas.into_iter().chain(numbers).chain(bytes).collect()
    }
}

/// Calls `take` with each value, and with whether a line end follows it.
fn each_value(
    mut exact: impl BufRead,
    mut take: impl FnMut(&str, bool) -> io::Result<()>,
) -> io::Result<()> {
    let mut line = String::new();
    while exact.read_line(&mut line)? > 0 {
        let value = json::without_bigint_marks(line.trim_end());
        take(&value, line.ends_with('\n'))?;
        line.clear();
    }
    Ok(())
}

fn write_text(value: &str, out: &mut dyn Write) -> io::Result<()> {
    if !value.starts_with('"') || json::is_bytes(value) {
        return writeln!(out, "{value}");
    }
    let text = json::text_of(value);
    writeln!(out, "{}", text.strip_suffix('\n').unwrap_or(&text))
}

fn write_bytes(value: &str, out: &mut dyn Write) -> io::Result<()> {
    let Some(bytes) = json::bytes_of(value) else {
        let words = "the format bytes needs a Uint8Array or bytes as each value: use .jsonl";
        return Err(io::Error::other(words));
    };
    out.write_all(&bytes)
}

/// Returns the number of values with numbers that are not finite.
fn write_json(exact: impl BufRead, out: &mut dyn Write) -> io::Result<u64> {
    let (mut non_finite, mut is_first, mut end) = (0, true, "[]\n");
    each_value(exact, |value, has_line_end| {
        non_finite += u64::from(json::has_non_finite(value));
        let before;
        (before, end) = match (std::mem::take(&mut is_first), has_line_end) {
            (true, false) => ("", "\n"),
            (true, true) => ("[\n  ", "\n]\n"),
            (false, _) => (",\n  ", end),
        };
        write!(out, "{before}{value}")
    })?;
    out.write_all(end.as_bytes())?;
    Ok(non_finite)
}

/// The exact result of a function as CSV for another function. No spreadsheet opens it, so strings
/// such as `=1+1` stay as they are.
pub fn table_for_input(exact: &str) -> io::Result<Vec<u8>> {
    let mut csv = Vec::new();
    write_table(|| Ok(exact.as_bytes()), ',', Formulas::Keep, &mut csv)?;
    Ok(csv)
}
