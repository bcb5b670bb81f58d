//! Converts an earlier job's result for a program that reads a table.

use crate::console::Console;
use crate::failure::usage;
use crate::print::plain;
use anyhow::Result;
use shared::submitter::rows::{BEGINNING_BYTES, Layout, Rows};
use shared::text::plural::counted;
use std::fs::{self, File};
use std::io::{BufWriter, Read as _, Write as _};
use std::path::Path;

/// Characters of the column names in a message.
const SHOWN_CHARS: usize = 200;

#[derive(Debug, Clone, Copy)]
pub(super) struct NextTable {
    /// Whether the user has said which row is the header.
    pub(super) has_header_row: bool,
}

impl NextTable {
    /// Replaces the result in this file by CSV, if it is a table.
    pub(super) fn convert(self, path: &Path, layout: &Layout, console: &Console) -> Result<()> {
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
                     the objects share too few keys: read the result with a function map(line)",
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
            rows = rows.with_first_array_as_header().ok_or_else(|| {
                usage("the columns of this result have names already: leave out --header-row")
            })?;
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
        let mut out = BufWriter::new(File::create(path)?);
        rows.write_exact(&mut out)?;
        Ok(out.flush()?)
    }
}
