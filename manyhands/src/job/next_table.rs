//! Converts an earlier job's result for a program that reads a table, or a function on values.

use crate::console::Console;
use crate::failure::usage;
use crate::print::plain;
use anyhow::Result;
use shared::text::plural::counted;
use std::fs::{self, File};
use std::io::{BufWriter, Read as _, Write as _};
use std::path::Path;
use submitter_core::input::{InputNotes, Remark};
use submitter_core::rows::{BEGINNING_BYTES, Layout, Rows};

/// Characters of the column names in a message.
const SHOWN_CHARS: usize = 200;
const HAS_NAMES: &str = "the columns of this result have names already: leave out --header-row";

#[derive(Debug, Clone, Copy)]
pub(super) struct NextTable {
    pub(super) reader: NextReader,
    /// Whether the user has said which row is the header.
    pub(super) has_header_row: bool,
}

/// What reads the result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NextReader {
    Program,
    FunctionOnText,
    FunctionOnValues,
}

impl NextTable {
    /// Replaces the exact result in this file by what the next stage reads.
    pub(super) fn convert(self, path: &Path, layout: &Layout, console: &Console) -> Result<()> {
        match self.reader {
            NextReader::FunctionOnValues => self.convert_for_values(path, layout),
            NextReader::Program | NextReader::FunctionOnText => {
                self.convert_to_csv(path, layout, console)
            }
        }
    }

    fn convert_for_values(self, path: &Path, layout: &Layout) -> Result<()> {
        if !layout.has_named_columns() {
            return Ok(());
        }
        if self.has_header_row {
            return Err(usage(HAS_NAMES));
        }
        let Some(rows) = Rows::for_next_stage(fs::read(path)?, layout) else {
            return Ok(());
        };
        let mut out = BufWriter::new(File::create(path)?);
        if !rows.is_empty() {
            rows.with_column_names().write_for_values(&mut out)?;
        }
        Ok(out.flush()?)
    }

    /// Leaves a result as it is if it is no table.
    fn convert_to_csv(self, path: &Path, layout: &Layout, console: &Console) -> Result<()> {
        let mut file = File::open(path)?;
        let mut result = Vec::new();
        (&mut file)
            .take(BEGINNING_BYTES as u64)
            .read_to_end(&mut result)?;
        if result.is_empty() {
            return Ok(());
        }
        // A program's own CSV may be larger than memory.
        if Rows::may_be_next_table(&result, layout) {
            file.read_to_end(&mut result)?;
        }
        drop(file);
        let has_objects = result.starts_with(b"{\"");
        // Scripts rely on a first line of words between tabs being the header, as it is in a file.
        let rows = Rows::for_next_stage(result, layout).filter(|rows| {
            !(rows.is_plain_text(layout) && (self.has_header_row || rows.may_have_header()))
        });
        let Some(mut rows) = rows else {
            if has_objects {
                return Err(usage(
                    "this program reads a table, but not every line of the result is a JSON object, or \
                     the objects share too few keys: read the result with a function mapValue",
                ));
            }
            if !self.has_header_row {
                console.say(
                    "Warning: this result is read like a CSV file, with its first row as the header. \
                     Confirm that with --header-row 1, or let the earlier function return objects.",
                );
            }
            return Ok(());
        };
        if rows.is_empty() {
            return Ok(fs::write(path, "")?);
        }
        if self.has_header_row {
            rows = rows
                .with_first_array_as_header()
                .ok_or_else(|| usage(HAS_NAMES))?;
        } else if rows.header().is_empty() {
            console.say("Warning: this result has no column names, so its first row counts as data. If that \
                 row is the header, add --header-row 1.");
        } else if rows.has_guessed_header(layout) {
            console.say(
                "Warning: the first row of this result looks like a header, and is read as one. \
                 Confirm that with --header-row 1, or let the earlier function return objects.",
            );
        }
        let rows = rows.with_column_names();
        let mut names = rows.header().join(", ");
        if let Some((end, _)) = names.char_indices().nth(SHOWN_CHARS) {
            names.replace_range(end.., "…");
        }
        let count = counted(rows.len() as u64, "row");
        console.say(&format!(
            "The result is a table with {count}. Its columns: {}",
            plain(&names)
        ));
        if self.reader == NextReader::FunctionOnText && rows.has_typed_cells() {
            let mut notes = InputNotes::default();
            notes.add(Remark::ValuesAsText, "this result");
            console.say(&notes.lines().concat());
        }
        let mut out = BufWriter::new(File::create(path)?);
        rows.write_exact(&mut out)?;
        Ok(out.flush()?)
    }
}
