//! Formulas whose saved results can make a sum wrong: totals, and results that were never computed.

use super::cell;
use super::copies::{Archive, file_name, unpack};
use calamine::{DataRef, XlsxCellFormulaMetadataRecord, XlsxFormulaMetadata};
use std::collections::{BTreeMap, BTreeSet};
use submitter_core::input::SheetProblem;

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

/// What the formulas of a sheet show. Positions are a row and a column, from 0.
#[derive(Debug, Default)]
pub(super) struct Formulas {
    first_without_result: Option<(u32, u32)>,
    first_zero: Option<(u32, u32)>,
    has_other_result: bool,
    /// For each column, its number of numbers, and the rows whose formula combines some of them.
    columns: BTreeMap<u32, (usize, Vec<u32>)>,
}

impl Formulas {
    pub(super) fn add(&mut self, found: &XlsxCellFormulaMetadataRecord<'_>) {
        use XlsxFormulaMetadata::{Normal, Shared};
        let number = match &found.value {
            DataRef::Float(value) => Some(*value),
            DataRef::DateTime(value) => Some(value.as_f64()),
            _ => None,
        };
        if number.is_some() {
            let (numbers, totals) = self.columns.entry(found.pos.1).or_default();
            *numbers += 1;
            let is_total = match &found.formula {
                Some(Normal { formula } | Shared { formula, .. }) => is_total(formula, found.pos),
                // The other cells of a shared formula have no text. Excel shares one down a column.
                Some(_) => totals.last().is_some_and(|row| row + 1 == found.pos.0),
                None => false,
            };
            if is_total {
                totals.push(found.pos.0);
            }
        }

        match (&found.formula, &found.value) {
            (None, _) => {}
            // A formula that gives an empty text has that text as its value.
            (_, DataRef::Empty) => {
                self.first_without_result.get_or_insert(found.pos);
            }
            _ if number == Some(0.0) => {
                self.first_zero.get_or_insert(found.pos);
            }
            _ => self.has_other_result = true,
        }
    }

    /// The first formula that was never computed. `is_stale` says that the workbook asks to be
    /// recalculated.
    pub(super) fn not_computed(&self, is_stale: bool) -> Option<(u32, u32)> {
        let zero = self
            .first_zero
            .filter(|_| is_stale && !self.has_other_result);
        self.first_without_result.or(zero)
    }

    /// The cells with totals. A formula that fills its column, such as a running total, is data.
    pub(super) fn totals(&self) -> BTreeSet<(u32, u32)> {
        let mut cells = BTreeSet::new();
        for (column, (numbers, totals)) in &self.columns {
            if totals.len() * 5 <= numbers * 2 {
                cells.extend(totals.iter().map(|row| (*row, *column)));
            }
        }
        cells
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
