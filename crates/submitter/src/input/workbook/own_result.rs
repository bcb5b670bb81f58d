//! Reads a workbook that `spreadsheet.rs` has made of a function's values. Its cells have the types
//! that the function gave them, so nothing is guessed.

use super::{Workbook, damaged};
use crate::spreadsheet::{INTEGER_FORMAT, JSON_FORMAT, LISTS_NAME, MAX_ROWS, VALUES_NAME};
use calamine::{DataRef, Reader as _};
use rust_xlsxwriter::utility::column_name_to_number;
use shared::text::json;
use std::collections::BTreeSet;
use submitter_core::input::{MAX_SHEET_CSV_MIB, SheetProblem, bytes_in_cell};
use submitter_core::values::table_for_input;

/// The values repeat the names of the columns in each row, so they are larger than their CSV.
const MAX_VALUE_BYTES: usize = (2 * MAX_SHEET_CSV_MIB as usize) << 20;
/// 2^53. From here on, digits alone would make an integer of a floating-point number.
const FIRST_INEXACT: f64 = 9_007_199_254_740_992.0;

/// The sheet as CSV. `None` for other workbooks, and if somebody has added more than such values.
pub(super) fn read(
    workbook: &mut Workbook<'_>,
    sheet: &str,
) -> Result<Option<Vec<u8>>, SheetProblem> {
    let (mut values, (height, width)) = if let Some(size) = size_of(VALUES_NAME, workbook, sheet) {
        (Values::objects(size.1), size)
    } else if let Some(size) = size_of(LISTS_NAME, workbook, sheet) {
        (Values::default(), size)
    } else {
        return Ok(None);
    };

    let merged = workbook.merge_cells_by_sheet_name(sheet).map_err(damaged)?;
    if !merged.is_empty() {
        return Ok(None);
    }

    let mut cells = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
    let formats = cells
        .styles()
        .iter()
        .map(|style| style.number_format.as_ref());
    let formats: Vec<String> = formats
        .map(|format| format.map_or_default(|format| format.format_code.clone()))
        .collect();

    while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(damaged)? {
        let (row, column) = cell.get_position();
        let (row, column) = (row as usize, column as usize);
        let format = formats.get(style).map_or("", String::as_str);
        let is_inside = row < height && column < width;
        match value_of(cell.get_value(), format) {
            Some(value) if value == "null" && (format != INTEGER_FORMAT || !is_inside) => {}
            Some(value) if is_inside => values.set(row, column, value),
            _ => return Ok(None),
        }
        if values.lines.len() > MAX_VALUE_BYTES {
            return Err(SheetProblem::TooLarge);
        }
    }

    let values = values.finish(height);
    Ok(values.and_then(|values| table_for_input(&values).ok()))
}

/// The numbers of rows and columns in a named range such as `Sheet1!$A$1:$C$9`.
fn size_of(wanted: &str, workbook: &Workbook<'_>, sheet: &str) -> Option<(usize, usize)> {
    let mut names = workbook.defined_names().iter();
    let (_, range) = names.find(|(name, _)| name == wanted)?;
    let (own_sheet, last_cell) = range.rsplit_once("!$A$1:$")?;
    let (column, row) = last_cell.split_once('$')?;
    let height = row.parse().ok().filter(|height| *height <= MAX_ROWS)?;

    let is_column =
        matches!(column.len(), 1..=3) && column.bytes().all(|byte| byte.is_ascii_uppercase());
    if !is_column || own_sheet.trim_matches('\'') != sheet {
        return None;
    }
    Some((height, usize::from(column_name_to_number(column)) + 1))
}

/// A cell as JSON. `None` if no result has such a cell.
fn value_of(cell: &DataRef<'_>, format: &str) -> Option<String> {
    let of_text = |text: &str| {
        if format != JSON_FORMAT || text.contains('\n') {
            json::string(text)
        } else if json::is_value(text) {
            text.trim().to_owned()
        } else {
            bytes_in_cell(text).unwrap_or_else(|| json::string(text))
        }
    };
    Some(match cell {
        DataRef::Empty if format == JSON_FORMAT => json::string(""),
        DataRef::Empty => "null".to_owned(),
        DataRef::SharedString(text) => of_text(text),
        DataRef::String(text) => of_text(text),
        DataRef::Bool(value) => value.to_string(),
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) if number.is_finite() => number_text(*number, format),
        _ => return None,
    })
}

fn number_text(number: f64, format: &str) -> String {
    let is_negative_zero = number == 0.0 && number.is_sign_negative();
    let is_integer = number.fract() == 0.0
        && !is_negative_zero
        && (number.abs() < FIRST_INEXACT || format == INTEGER_FORMAT);
    if is_integer {
        format!("{number:.0}")
    } else {
        format!("{number:?}")
    }
}

/// Makes a line of JSON of each row below the header, if there is one. The cells come row by row.
#[derive(Default)]
struct Values {
    /// The cells of the header, as JSON. Empty if the rows are lists.
    names: Vec<String>,
    /// The row that `cells` belong to, from 0.
    row: usize,
    /// Its cells up to the last one that is set.
    cells: Vec<String>,
    lines: String,
}

impl Values {
    fn objects(width: usize) -> Self {
        Self {
            names: vec![json::string(""); width],
            row: 1,
            ..Self::default()
        }
    }

    fn set(&mut self, row: usize, column: usize, value: String) {
        self.end_rows_before(row);
        let cells = if row == 0 && !self.names.is_empty() {
            &mut self.names
        } else {
            &mut self.cells
        };
        cells.resize(cells.len().max(column + 1), "null".to_owned());
        if let Some(cell) = cells.get_mut(column) {
            *cell = value;
        }
    }

    fn end_rows_before(&mut self, row: usize) {
        while self.row < row && self.lines.len() <= MAX_VALUE_BYTES {
            let mut cells = std::mem::take(&mut self.cells);
            if self.names.is_empty() {
                self.lines.extend(["[", &cells.join(","), "]\n"]);
            } else {
                cells.resize(self.names.len(), "null".to_owned());
                let field = |(name, value)| format!("{name}:{value}");
                let fields: Vec<String> = self.names.iter().zip(cells).map(field).collect();
                self.lines.extend(["{", &fields.join(","), "}\n"]);
            }
            self.row += 1;
        }
    }

    /// `None` unless the header has different strings, and all rows have fitted.
    fn finish(mut self, height: usize) -> Option<String> {
        self.end_rows_before(height);
        let names = self.names.iter().filter(|name| name.starts_with('"'));
        let are_keys = names.collect::<BTreeSet<_>>().len() == self.names.len();
        (are_keys && !self.lines.is_empty() && self.row == height).then_some(self.lines)
    }
}
