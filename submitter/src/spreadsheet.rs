//! A result as a workbook (`.xlsx`). Its cells are numbers, booleans or texts, and never formulas.

use rust_xlsxwriter::{Format, Workbook, Worksheet, XlsxError};
use shared::submitter::rows::{Layout, Rows};
use shared::text::cell::SheetValue;

/// Most cells that are kept in memory, where each takes about 150 bytes. Native programs write a
/// larger sheet through a temporary file. Browsers have none, and refuse it.
const MAX_CELLS_IN_MEMORY: usize = if cfg!(target_family = "wasm") {
    4_000_000
} else {
    500_000
};
// From Microsoft's "Excel specifications and limits".
const MAX_ROWS: usize = 1_048_576;
const MAX_COLUMNS: usize = 16_384;
const MAX_CELL_CHARS: usize = 32_767;
/// Widest column, pixels.
const MAX_WIDTH: u32 = 400;

/// Why a result cannot be a workbook.
#[derive(Debug, thiserror::Error)]
pub enum SpreadsheetError {
    #[error("the result is not UTF-8 text, so it is not a table")]
    NotText,
    #[error("the result has {0} cells, too many for a browser: use the command line")]
    TooManyCells(usize),
    #[error("the result has {0} rows, and a spreadsheet holds at most 1,048,576")]
    TooManyRows(usize),
    #[error("row {0} has more than the 16,384 cells of a spreadsheet")]
    TooManyColumns(usize),
    #[error("row {0} has a cell of more than the 32,767 characters that a spreadsheet allows")]
    LongCell(usize),
    #[error("the spreadsheet cannot be written: {0}")]
    Library(#[from] XlsxError),
}

/// What the cells of a column show about each other.
#[derive(Debug, Clone, Copy, Default)]
struct Column {
    /// One postcode such as `01067` shows that other cells without a type are no numbers either.
    has_codes: bool,
    /// Long ids stay text together, also those that happen to fit into a double.
    has_long_digits: bool,
}

/// The bytes of a workbook with one sheet.
pub fn workbook(result: Vec<u8>, layout: &Layout) -> Result<Vec<u8>, SpreadsheetError> {
    let text = String::from_utf8(result).map_err(|_| SpreadsheetError::NotText)?;
    let rows = Rows::new(text, layout);
    let above = u32::from(!rows.header().is_empty());
    if rows.len() + above as usize > MAX_ROWS {
        return Err(SpreadsheetError::TooManyRows(rows.len() + above as usize));
    }
    let (columns, cell_count) = survey(&rows, above as usize)?;
    let fits_in_memory = cell_count <= MAX_CELLS_IN_MEMORY;
    let mut workbook = Workbook::new();
    let sheet = match cell_count {
        _ if fits_in_memory => workbook.add_worksheet(),
        #[cfg(not(target_family = "wasm"))]
        _ => workbook.add_worksheet_with_constant_memory()?,
        #[cfg(target_family = "wasm")]
        _ => return Err(SpreadsheetError::TooManyCells(cell_count)),
    };
    write_header(sheet, rows.header())?;
    // With this format, a text also stays text when somebody edits its cell.
    let as_text = Format::new().set_num_format("@");
    // Without wrapping, Excel shows the lines of a cell as one.
    let as_lines = as_text.clone().set_text_wrap();
    for (line, row) in (above..).zip(0..rows.len()) {
        for ((at, cell), column) in (0..).zip(rows.cells(row)).zip(&columns) {
            let is_code = column.has_codes && cell.is_untyped();
            match cell.sheet_value() {
                SheetValue::Boolean(value) => sheet.write_boolean(line, at, value)?,
                SheetValue::Number(number) if !is_code => sheet.write_number(line, at, number)?,
                SheetValue::LongNumber(number) if !is_code && !column.has_long_digits => {
                    sheet.write_number(line, at, number)?
                }
                _ if cell.text.is_empty() => continue,
                _ if cell.text.contains('\n') => {
                    sheet.write_string_with_format(line, at, cell.text, &as_lines)?
                }
                _ => sheet.write_string_with_format(line, at, cell.text, &as_text)?,
            };
        }
    }
    if fits_in_memory {
        sheet.set_autofit_max_width(MAX_WIDTH).autofit();
    }
    Ok(workbook.save_to_buffer()?)
}

fn write_header(sheet: &mut Worksheet, names: &[String]) -> Result<(), XlsxError> {
    let bold = Format::new().set_bold().set_num_format("@");
    for (column, name) in (0..=u16::MAX).zip(names) {
        sheet.write_string_with_format(0, column, name, &bold)?;
    }
    sheet
        .set_freeze_panes((!names.is_empty()).into(), 0)
        .map(drop)
}

/// Looks at all columns, and counts the cells that are not empty. Also checks that the rows fit,
/// which begin after `above` others.
fn survey(rows: &Rows, above: usize) -> Result<(Vec<Column>, usize), SpreadsheetError> {
    let (mut columns, mut cell_count) = (Vec::new(), 0);
    for row in 0..rows.len() {
        let cells = rows.cells(row);
        if cells.len() > MAX_COLUMNS {
            return Err(SpreadsheetError::TooManyColumns(above + row + 1));
        }
        columns.resize(columns.len().max(cells.len()), Column::default());
        for (column, cell) in columns.iter_mut().zip(&cells) {
            if cell.text.len() > MAX_CELL_CHARS && cell.text.encode_utf16().count() > MAX_CELL_CHARS
            {
                return Err(SpreadsheetError::LongCell(above + row + 1));
            }
            let value = cell.sheet_value();
            column.has_codes |= value == SheetValue::Code;
            column.has_long_digits |= value == SheetValue::LongDigits;
            cell_count += usize::from(!cell.text.is_empty());
        }
    }
    Ok((columns, cell_count))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_spreadsheet_cannot_hold_is_refused_with_its_place() {
        let refusal = |result: Vec<u8>| {
            workbook(result, &Layout::HeaderLine)
                .unwrap_err()
                .to_string()
        };
        assert!(refusal(b"\xff".to_vec()).contains("not UTF-8 text"));
        assert!(refusal(b"\n".repeat(MAX_ROWS + 1)).contains("has 1048577 rows"));
        let long = format!("a\nb\n{}\n", "c".repeat(MAX_CELL_CHARS + 1));
        assert!(refusal(long.into()).starts_with("row 3 has a cell"));
        let wide = format!("a\n{}\n", "\t".repeat(MAX_COLUMNS));
        assert!(refusal(wide.into()).starts_with("row 2 has more"));
    }
}
