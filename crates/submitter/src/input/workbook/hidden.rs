//! The hidden rows and columns of a sheet, which calamine does not report.
//!
//! They have the attribute `hidden`, whether a person, a filter or a collapsed outline has hidden
//! them, or they have the size 0 (ECMA-376 part 1, 18.3.1.13 `col` and 18.3.1.73 `row`).

use super::cell::column_name;
use super::copies::Archive;
use super::damaged;
use super::parts::{attribute, each_element};
use quick_xml::events::BytesStart;
use std::collections::BTreeSet;
use submitter_core::input::{HiddenParts, SheetProblem};

/// From Microsoft's "Excel specifications and limits".
const MAX_COLUMNS: u32 = 16_384;
/// Number of ranges that a message lists.
const MOST_RANGES: usize = 8;

/// Rows and columns count from 0, as calamine's positions do.
#[derive(Debug, Default)]
pub(super) struct Hidden {
    rows: BTreeSet<u32>,
    /// In ascending order.
    columns: Vec<u32>,
    /// Those among them in which [`Self::note_content`] has met a cell.
    filled_rows: BTreeSet<u32>,
    filled_columns: BTreeSet<u32>,
}

impl Hidden {
    /// `path` is that of the sheet in the archive.
    pub(super) fn of(archive: &mut Archive<'_>, path: &str) -> Result<Self, SheetProblem> {
        let mut hidden = Self::default();
        let mut ranges = Vec::new();
        let mut row = 0_u32;
        each_element(archive, path, |element| {
            match element.local_name().as_ref() {
                "row" => {
                    row = number(element, "r").unwrap_or(row.saturating_add(1));
                    if is_hidden(element, "ht") {
                        hidden.rows.insert(row.saturating_sub(1));
                    }
                }
                "col" if is_hidden(element, "width") => {
                    let range = number(element, "min").zip(number(element, "max"));
                    ranges.push(range.ok_or_else(|| damaged("a column has no number"))?);
                }
                _ => {}
            }
            Ok(())
        })?;

        // Ranges may overlap, so each begins after the columns that are known already.
        ranges.sort_unstable();
        for (first, last) in ranges {
            let next = hidden.columns.last().map_or(0, |column| column + 1);
            let first = first.saturating_sub(1).max(next);
            hidden.columns.extend(first..last.min(MAX_COLUMNS));
        }
        Ok(hidden)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.rows.is_empty() && self.columns.is_empty()
    }

    pub(super) fn hides(&self, (row, column): (u32, u32)) -> bool {
        self.rows.contains(&row) || self.columns.binary_search(&column).is_ok()
    }

    /// Notes a cell that is not empty, for [`Self::parts`].
    pub(super) fn note_content(&mut self, (row, column): (u32, u32)) {
        if self.rows.contains(&row) {
            self.filled_rows.insert(row);
        }
        if self.columns.binary_search(&column).is_ok() {
            self.filled_columns.insert(column);
        }
    }

    /// The place of a visible column in a table without the hidden ones.
    pub(super) fn visible_column(&self, column: u32) -> usize {
        column as usize - self.columns.partition_point(|hidden| *hidden < column)
    }

    /// `None` if only empty rows and columns are hidden, as is common around a table.
    pub(super) fn parts(&self) -> Option<HiddenParts> {
        let is_empty = self.filled_rows.is_empty() && self.filled_columns.is_empty();
        (!is_empty).then(|| HiddenParts {
            columns: list(&self.filled_columns, column_name),
            rows: list(&self.filled_rows, |row| (u64::from(row) + 1).to_string()),
        })
    }
}

fn is_hidden(element: &BytesStart<'_>, size: &str) -> bool {
    let size = attribute(element, size).and_then(|size| size.parse::<f64>().ok());
    matches!(attribute(element, "hidden").as_deref(), Some("1" | "true")) || size == Some(0.0)
}

fn number(element: &BytesStart<'_>, name: &str) -> Option<u32> {
    attribute(element, name)?.parse().ok()
}

/// Writes ranges as spreadsheets do: `C, E:G`.
fn list(indexes: &BTreeSet<u32>, name: fn(u32) -> String) -> String {
    let indexes: Vec<u32> = indexes.iter().copied().collect();
    let mut ranges = indexes.chunk_by(|one, next| one + 1 == *next);
    let words = ranges.by_ref().take(MOST_RANGES).map(|range| match range {
        [first, .., last] => format!("{}:{}", name(*first), name(*last)),
        _ => range.iter().copied().map(name).collect(),
    });

    let mut words: Vec<_> = words.collect();
    if ranges.next().is_some() {
        words.push("…".to_owned());
    }
    words.join(", ")
}
