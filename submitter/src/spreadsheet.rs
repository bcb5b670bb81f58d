//! A result as a workbook (`.xlsx`). Each cell is a number or a text, and never a formula.

use rust_xlsxwriter::{Format, Workbook, Worksheet, XlsxError};
use shared::submitter::rows::{Cell, Layout, Rows};

/// Largest result, bytes. The library keeps all cells in memory.
pub const MAX_RESULT_BYTES: usize = 256 << 20;
// From Microsoft's "Excel specifications and limits".
const MAX_ROWS: usize = 1_048_576;
const MAX_COLUMNS: usize = 16_384;
const MAX_CELL_CHARS: usize = 32_767;
/// Widest column, pixels.
const MAX_WIDTH: u32 = 400;

/// Why a result cannot be a workbook.
#[derive(Debug, thiserror::Error)]
pub enum SpreadsheetError {
    #[error("the result is not text in UTF-8, so it is no table")]
    NotText,
    #[error("the result has more than 256 MiB, which is too much for a spreadsheet")]
    TooLarge,
    #[error("the result has {0} rows, and a spreadsheet has room for 1,048,576")]
    TooManyRows(usize),
    #[error("row {0} has more than the 16,384 cells of a spreadsheet")]
    TooManyColumns(usize),
    #[error("row {0} has a cell of more than the 32,767 characters that a spreadsheet allows")]
    LongCell(usize),
    #[error("the spreadsheet cannot be written: {0}")]
    Library(#[from] XlsxError),
}

/// The bytes of a workbook with one sheet.
pub fn workbook(result: Vec<u8>, layout: &Layout) -> Result<Vec<u8>, SpreadsheetError> {
    if result.len() > MAX_RESULT_BYTES {
        return Err(SpreadsheetError::TooLarge);
    }
    let text = String::from_utf8(result).map_err(|_| SpreadsheetError::NotText)?;
    let rows = Rows::new(text, layout);
    let above = u32::from(!rows.header().is_empty());
    if rows.len() + above as usize > MAX_ROWS {
        return Err(SpreadsheetError::TooManyRows(rows.len() + above as usize));
    }
    let is_text = text_columns(&rows, above as usize)?;
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet();
    write_header(sheet, rows.header())?;
    // With this format, a text also stays text when somebody edits its cell.
    let as_text = Format::new().set_num_format("@");
    for (line, row) in (above..).zip(0..rows.len()) {
        for ((column, cell), is_text) in (0..).zip(rows.cells(row)).zip(&is_text) {
            match cell.exact_value().filter(|_| !is_text) {
                Some(number) => sheet.write_number(line, column, number)?,
                None if cell.text.is_empty() => continue,
                None => sheet.write_string_with_format(line, column, cell.text, &as_text)?,
            };
        }
    }
    sheet.set_autofit_max_width(MAX_WIDTH).autofit();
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

/// For each column, whether all of it stays text. One postcode such as `01067` shows that the
/// others are no numbers either. Also checks that the rows fit, which begin after `above` others.
fn text_columns(rows: &Rows, above: usize) -> Result<Vec<bool>, SpreadsheetError> {
    let is_code = |cell: &Cell<'_>| cell.value().is_some() && cell.exact_value().is_none();
    let mut is_text = Vec::new();
    for row in 0..rows.len() {
        let cells = rows.cells(row);
        if cells.len() > MAX_COLUMNS {
            return Err(SpreadsheetError::TooManyColumns(above + row + 1));
        }
        is_text.resize(is_text.len().max(cells.len()), false);
        for (is_text, cell) in is_text.iter_mut().zip(&cells) {
            if cell.text.len() > MAX_CELL_CHARS && cell.text.encode_utf16().count() > MAX_CELL_CHARS
            {
                return Err(SpreadsheetError::LongCell(above + row + 1));
            }
            *is_text |= is_code(cell);
        }
    }
    Ok(is_text)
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
        assert!(refusal(b"\xff".to_vec()).contains("not text"));
        assert!(refusal(b"\n".repeat(MAX_ROWS + 1)).contains("has 1048577 rows"));
        let long = format!("a\nb\n{}\n", "c".repeat(MAX_CELL_CHARS + 1));
        assert!(refusal(long.into()).starts_with("row 3 has a cell"));
        let wide = format!("a\n{}\n", "\t".repeat(MAX_COLUMNS));
        assert!(refusal(wide.into()).starts_with("row 2 has more"));
    }
}
