//! Converts an earlier job's result for a program that reads a table, or a function on values.

use crate::console::Console;
use crate::failure::usage;
use crate::print::plain;
use anyhow::Result;
use shared::text::plural::counted;
use std::fs::{self, File};
use std::io::{BufWriter, Read as _, Write as _};
use std::path::Path;
use submitter_core::rows::{BEGINNING_BYTES, Layout, Rows, has_open_header, open_header_doubt};

/// Characters of the column names in a message.
const SHOWN_CHARS: usize = 200;
const HAS_NAMES: &str = "the columns of this result have names already: leave out --header-row";

#[derive(Debug, Clone, Copy)]
pub(super) struct NextTable {
    /// Whether a function on values reads the result.
    pub(super) is_for_values: bool,
    /// Whether the user has said which row is the header.
    pub(super) has_header_row: bool,
}

impl NextTable {
    /// Replaces the exact result in this file by what the next stage reads.
    pub(super) fn convert(self, path: &Path, layout: &Layout, console: &Console) -> Result<()> {
        if self.is_for_values {
            self.convert_for_values(path, layout)
        } else {
            self.convert_to_csv(path, layout, console)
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
        let is_open_as_file = has_open_header(&result);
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
            if is_open_as_file && !self.has_header_row {
                return Err(open_header());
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
        } else if rows.has_open_header(layout) {
            return Err(open_header());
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

fn open_header() -> anyhow::Error {
    const NAME: &str = "the earlier result";
    usage(format!("{NAME}: {}", open_header_doubt(NAME)))
}
