//! Formulas whose saved results can make a sum wrong: totals, and results that were never computed.

use super::cell;
use super::copies::{Archive, file_name, unpack};
use calamine::{DataRef, XlsxCellFormulaMetadataRecord, XlsxFormulaMetadata};
use submitter_core::input::{CellDoubt, SheetProblem};

/// Libraries that cannot compute formulas save 0 as each result, and set `fullCalcOnLoad` (see
/// `workbook.rs` in `rust_xlsxwriter`). calamine does not read that flag.
pub(super) fn asks_for_recalculation(archive: &mut Archive<'_>) -> Result<bool, SheetProblem> {
    for index in 0..archive.len() {
        if file_name(archive, index)?.0 == b"workbook.xml" {
            let xml = unpack(archive, index)?;
            let xml = String::from_utf8_lossy(&xml);
            let (_, value) = xml.split_once("fullCalcOnLoad").unwrap_or_default();
            return Ok(value
                .trim_start_matches([' ', '=', '"', '\''])
                .starts_with(['1', 't']));
        }
    }
    Ok(false)
}

/// `is_stale` says that the workbook asks to be recalculated.
pub(super) fn doubt(
    found: &XlsxCellFormulaMetadataRecord<'_>,
    is_stale: bool,
) -> Option<CellDoubt> {
    use XlsxFormulaMetadata::{Normal, Shared};
    match (&found.value, found.formula.as_ref()?) {
        // A formula that gives an empty text has that text as its value.
        (DataRef::Empty, _) => Some(CellDoubt::NotComputed),
        (DataRef::Float(value), _) if is_stale && *value == 0.0 => Some(CellDoubt::SavedZero),
        (DataRef::DateTime(value), _) if is_stale && value.as_f64() == 0.0 => {
            Some(CellDoubt::SavedZero)
        }
        (_, Normal { formula } | Shared { formula, .. }) => {
            is_total(formula, found.pos).then_some(CellDoubt::Total)
        }
        _ => None,
    }
}

/// Whether a formula names several cells of its own column, as `SUM(B2:B4)` and `B2+B3` do, or is
/// the total of an Excel table, such as `SUBTOTAL(109,Sales[amount])`.
fn is_total(formula: &str, position: (u32, u32)) -> bool {
    let (address, formula) = (cell::address(position), formula.replace('$', ""));
    let column = address.trim_end_matches(|char: char| char.is_ascii_digit());
    let mut rows = formula
        .split(|char: char| !char.is_alphanumeric() && !"!:_".contains(char))
        // These are on another sheet.
        .filter(|range| !range.contains('!'))
        .flat_map(|range| range.split(':'))
        .filter_map(|name| name.strip_prefix(column)?.parse::<u32>().ok());
    let first = rows.next();
    rows.any(|row| Some(row) != first)
        || (formula.starts_with("SUBTOTAL(") && formula.contains('['))
}
