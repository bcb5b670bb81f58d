//! Finds the columns whose text cells stay text although they look like numbers or other values.
//! In other columns, such a cell is a number that an import has stored as text.

use super::{Workbook, damaged};
use calamine::{DataRef, Style};
use std::collections::{BTreeMap, BTreeSet};
use submitter_core::input::{SheetProblem, needs_quotes};

/// Digits of one length are codes from this length on, as postal codes are.
const MIN_CODE_DIGITS: usize = 5;

/// What the text cells of a column show.
#[derive(Debug, Default)]
struct Column {
    /// Whether one has the format Text, or is like `2E3`.
    is_marked: bool,
    /// Whether one is like `1.10`, which as a number would equal `1.1`.
    has_final_zero: bool,
    /// The numbers of their decimals.
    decimals: BTreeSet<usize>,
    lengths: BTreeSet<usize>,
}

/// Whether a cell is text that would be read as something else without quotes.
pub(super) fn may_be_other(value: &DataRef<'_>) -> bool {
    text_of(value).is_some_and(|text| needs_quotes(text) && !text.contains([',', ';', '\n']))
}

/// Reads the sheet once more, because calamine gives a cell either its formula or its style.
pub(super) fn find(
    workbook: &mut Workbook<'_>,
    sheet: &str,
) -> Result<BTreeSet<u32>, SheetProblem> {
    let mut cells = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
    let is_text: Vec<bool> = cells.styles().iter().map(has_text_format).collect();
    let mut columns = BTreeMap::<u32, Column>::new();
    while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(damaged)? {
        if let Some(text) = text_of(cell.get_value())
            && may_be_other(cell.get_value())
        {
            let column = columns.entry(cell.get_position().1).or_default();
            column.is_marked |= is_text.get(style) == Some(&true);
            column.add(text.trim());
        }
    }
    columns.retain(|_, column| column.is_text());
    Ok(columns.into_keys().collect())
}

impl Column {
    fn add(&mut self, text: &str) {
        if !text.parse::<f64>().is_ok_and(f64::is_finite) {
            return;
        }
        let (_, decimals) = text.split_once('.').unwrap_or_default();
        self.is_marked |= text.contains(['e', 'E']) && !text.contains(['+', '-']);
        // `1.200` may have a thousands separator, and `12.0` comes from a program.
        self.has_final_zero |= decimals.ends_with('0') && !matches!(decimals.len(), 1 | 3);
        self.decimals.insert(decimals.len());
        self.lengths.insert(text.len());
    }

    /// Prices such as `12.50` all have the same number of decimals.
    fn is_text(&self) -> bool {
        let are_codes = self.decimals.last() == Some(&0)
            && self.lengths.len() == 1
            && self.lengths.first() >= Some(&MIN_CODE_DIGITS);
        self.is_marked || are_codes || (self.has_final_zero && self.decimals.len() > 1)
    }
}

fn text_of<'a>(value: &'a DataRef<'_>) -> Option<&'a str> {
    match value {
        DataRef::SharedString(text) => Some(text),
        DataRef::String(text) => Some(text),
        _ => None,
    }
}

/// `@` is the built-in format 49 (ECMA-376 part 1, 18.8.30 `numFmt`).
fn has_text_format(style: &Style) -> bool {
    let format = style.number_format.as_ref();
    format.is_some_and(|format| format.format_code == "@")
}
