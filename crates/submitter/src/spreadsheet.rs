//! A result as a workbook (`.xlsx`). Its cells are numbers, dates, booleans or texts, never formulas.

use rust_xlsxwriter::utility::column_number_to_name;
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook, Worksheet, XlsxError};
use shared::text::cell::{Cell, SheetValue};
use shared::text::json;
use submitter_core::input::is_gap;
use submitter_core::rows::{Layout, Rows};
use submitter_core::values::is_written_as_json;

/// Most cells that are kept in memory, where each takes about 150 bytes. Native programs write a
/// larger sheet through a temporary file. Browsers have none, and refuse it.
const MAX_CELLS_IN_MEMORY: usize = if cfg!(target_family = "wasm") {
    4_000_000
} else {
    500_000
};
// From Microsoft's "Excel specifications and limits".
pub(crate) const MAX_ROWS: usize = 1_048_576;
const MAX_COLUMNS: usize = 16_384;
const MAX_CELL_CHARS: usize = 32_767;
/// Widest column, pixels.
const MAX_WIDTH: u32 = 400;
/// Width of a column of dates, characters. Excel shows `###` for a date that does not fit.
const DATE_WIDTH: u8 = 19;

/// Names the range that has a function's values, so that they are read back without guessing.
pub(crate) const VALUES_NAME: &str = "ManyhandsValues";
/// The same for a result of only lists, which has no header.
pub(crate) const LISTS_NAME: &str = "ManyhandsLists";
/// Format of a text that is bytes, or a value as JSON, such as a list or `NaN`. It looks like any
/// text. An empty cell with this format is the empty string.
pub(crate) const JSON_FORMAT: &str = "@_)";
/// Format of a long number that is an exact integer. An empty cell with this format is a `null` at
/// the end of a list.
pub(crate) const INTEGER_FORMAT: &str = "0";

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
    /// What all its filled cells have in common. `None` if there are none.
    look: Option<Look>,
}

/// What a filled cell looks like, where that is not its type.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Look {
    /// A date without a type, as between tabs.
    Date,
    /// A JSON string with a number, a date or a boolean. It stays text.
    QuotedValue,
    /// A line with commas, and no tabs.
    CsvLine,
    Other,
}

impl Look {
    fn of(cell: &Cell<'_>, is_whole_row: bool) -> Self {
        let text = &*cell.text;
        let is_value = || {
            matches!(text, "true" | "false")
                || matches!(
                    Cell::plain(text.replace(',', ".")).sheet_value(),
                    SheetValue::Number(_)
                )
                || date(text).is_some()
        };
        match cell.sheet_value() {
            SheetValue::Text if !cell.is_untyped() && is_value() => Self::QuotedValue,
            SheetValue::Text if date(text).is_some() => Self::Date,
            SheetValue::Text if is_whole_row && text.contains(',') => Self::CsvLine,
            _ => Self::Other,
        }
    }
}

/// The bytes of a workbook with one sheet.
pub fn workbook(result: Vec<u8>, layout: &Layout) -> Result<Vec<u8>, SpreadsheetError> {
    workbook_with_warnings(result, layout).map(|(bytes, _)| bytes)
}

/// Like [`workbook`]. Also returns warnings about cells that a spreadsheet cannot calculate with.
pub fn workbook_with_warnings(
    result: Vec<u8>,
    layout: &Layout,
) -> Result<(Vec<u8>, Vec<String>), SpreadsheetError> {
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
    let [as_day, as_time] =
        ["yyyy-mm-dd", "yyyy-mm-dd hh:mm:ss"].map(|code| Format::new().set_num_format(code));
    let value_formats =
        [JSON_FORMAT, INTEGER_FORMAT].map(|code| Format::new().set_num_format(code));
    let has_values = matches!(layout, Layout::FunctionValues { .. });
    for (line, row) in (above..).zip(0..rows.len()) {
        let values = rows.values(row).filter(|_| has_values);
        let cells = match &values {
            Some(values) => values.iter().copied().map(Cell::json).collect(),
            None => rows.cells(row),
        };
        for ((at, cell), column) in (0..).zip(cells).zip(&columns) {
            let value = values.as_ref().and_then(|all| all.get(usize::from(at)));
            if let Some(value) = value
                && write_special_value(sheet, (line, at), value, *column, &value_formats)?
            {
                continue;
            }
            if column.look == Some(Look::Date)
                && let Some(date) = date(&cell.text)
            {
                let format = if cell.text.contains(':') {
                    &as_time
                } else {
                    &as_day
                };
                sheet.write_with_format(line, at, &date, format)?;
                continue;
            }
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
        if above == 0
            && let Some([others @ .., "null"]) = values.as_deref()
            && let Ok(last) = u16::try_from(others.len())
        {
            sheet.write_blank(line, last, &value_formats[1])?;
        }
    }
    if fits_in_memory {
        sheet.set_autofit_max_width(MAX_WIDTH).autofit();
    }
    for (at, column) in (0..).zip(&columns) {
        if column.look == Some(Look::Date) {
            sheet.set_column_width(at, DATE_WIDTH)?;
        }
    }
    if has_values {
        name_values(&mut workbook, &rows, columns.len())?;
    }
    let warnings = match layout {
        // Its strings are meant to be text.
        Layout::FunctionValues { .. } => Vec::new(),
        _ => warnings(&columns, rows.header()),
    };
    Ok((workbook.save_to_buffer()?, warnings))
}

/// Names the range that has a function's values in so many columns.
fn name_values(workbook: &mut Workbook, rows: &Rows, width: usize) -> Result<(), XlsxError> {
    if rows.is_empty() || rows.values(0).is_none() {
        return Ok(());
    }
    let (name, height) = match rows.header() {
        [] => (LISTS_NAME, rows.len()),
        _ => (VALUES_NAME, rows.len() + 1),
    };
    let last =
        u16::try_from(width.saturating_sub(1)).map_err(|_| XlsxError::RowColumnLimitError)?;
    let range = format!("=Sheet1!$A$1:${}${height}", column_number_to_name(last));
    workbook.define_name(name, &range).map(drop)
}

/// Writes a function's value if it needs one of the formats to be read back. Returns whether it did.
fn write_special_value(
    sheet: &mut Worksheet,
    (line, at): (u32, u16),
    value: &str,
    column: Column,
    [as_json, as_integer]: &[Format; 2],
) -> Result<bool, XlsxError> {
    if value == "\"\"" {
        sheet.write_blank(line, at, as_json)?;
        return Ok(true);
    }
    if json::is_bytes(value) {
        sheet.write_string_with_format(line, at, json::text_of(value), as_json)?;
        return Ok(true);
    }
    if value == "null" || (value.starts_with('"') && !is_written_as_json(value)) {
        return Ok(false);
    }

    match Cell::json(value).sheet_value() {
        SheetValue::Boolean(_) | SheetValue::Number(_) => return Ok(false),
        SheetValue::LongNumber(_) if !column.has_long_digits && value.contains('.') => {
            return Ok(false);
        }
        SheetValue::LongNumber(number)
            if !column.has_long_digits && format!("{number:.0}") == value =>
        {
            sheet.write_number_with_format(line, at, number, as_integer)?
        }
        _ => sheet.write_string_with_format(line, at, value, as_json)?,
    };
    Ok(true)
}

/// Reads `2025-03-01` or `2025-03-01T14:30:00`. A spreadsheet would lose a time zone.
fn date(text: &str) -> Option<ExcelDateTime> {
    // The library also takes other forms, and reads what it cannot parse as 0.
    let shape = text
        .bytes()
        .map(|byte| if byte.is_ascii_digit() { b'0' } else { byte });
    let forms = ["0000-00-00", "0000-00-00T00:00:00", "0000-00-00 00:00:00"];
    let is_date = forms.iter().any(|form| form.bytes().eq(shape.clone()));
    if !is_date {
        return None;
    }
    // Of earlier days, the library takes only 1899-12-31 (`validate_ymd`). That is its day 0,
    // which a spreadsheet shows as 1900-01-00.
    let date = ExcelDateTime::parse_from_str(text).ok()?;
    (date.to_excel() >= 1.0).then_some(date)
}

fn warnings(columns: &[Column], header: &[String]) -> Vec<String> {
    let name = |at: usize| {
        header
            .get(at)
            .map_or_else(|| (at + 1).to_string(), |name| format!("{name:?}"))
    };
    let quoted = columns
        .iter()
        .enumerate()
        .filter(|(_, column)| column.look == Some(Look::QuotedValue));
    let quoted: Vec<_> = quoted.map(|(at, _)| name(at)).collect();
    let mut warnings = Vec::new();
    if !quoted.is_empty() {
        warnings.push(format!("Warning: these columns are text in the workbook, because their values are strings: {}. To calculate with them, name the function mapValue or map_value, which gets and returns numbers and booleans. For dates, return tab-separated lines", quoted.join(", ")));
    }
    if matches!(columns, [only] if only.look == Some(Look::CsvLine)) {
        warnings.push("Warning: each line of the result is one cell of the workbook, because only tabs separate cells. If the lines are CSV, use --output NAME.csv".to_owned());
    }
    warnings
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
            if !cell.text.is_empty() {
                cell_count += 1;
                let look = Look::of(cell, cells.len() == 1);
                // `NA` among quoted numbers makes no column of words.
                let is_gap = look == Look::Other && !cell.is_untyped() && is_gap(&cell.text);
                if !is_gap && *column.look.get_or_insert(look) != look {
                    column.look = Some(Look::Other);
                }
            }
        }
    }
    Ok((columns, cell_count))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_before_1900_is_no_date() {
        for text in ["1899-12-30", "1899-12-31", "1899-12-31T12:00:00"] {
            assert!(date(text).is_none(), "{text}");
        }
        assert!(date("1900-01-01").is_some());
    }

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
