//! Reads the cells of a sheet into a grid, one by one. `worksheet_range` would take memory for every
//! empty cell between them.

use super::formula::Formulas;
use super::grid::Grid;
use super::hidden::Hidden;
use super::merged::MergedCells;
use super::{Workbook, cell, damaged, text_columns};
use calamine::DataRef;
use std::collections::BTreeSet;
use submitter_core::input::{CellDoubt, HiddenCells, SheetProblem};

#[derive(Debug, Default)]
pub(super) struct SheetCells {
    pub(super) grid: Grid,
    pub(super) formulas: Formulas,
    /// Each doubt with the first cell that causes it.
    pub(super) doubts: Vec<(CellDoubt, String)>,
    /// Whether a text cell looks like a number or another value.
    pub(super) has_doubtful_text: bool,
    /// The first cell of a row with data that is merged with a number above it.
    pub(super) merged_number: Option<(u32, u32)>,
}

impl SheetCells {
    /// Such cells get quotes in the `text_columns`.
    pub(super) fn read(
        workbook: &mut Workbook<'_>,
        sheet: &str,
        hidden: &mut Hidden,
        choice: Option<HiddenCells>,
        text_columns: &BTreeSet<u32>,
    ) -> Result<Self, SheetProblem> {
        let is_1904 = workbook.has_1904_epoch();
        let areas = workbook.merge_cells_by_sheet_name(sheet).map_err(damaged)?;
        let mut merged = MergedCells::new(&areas);
        let mut cells = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
        let shows_ms = cells.styles().iter().any(cell::shows_milliseconds);

        let mut read = Self::default();
        let mut last_row = 0;
        while let Some(found) = cells.next_cell_with_formula_metadata().map_err(damaged)? {
            let keeps_text = text_columns.contains(&found.pos.1);
            let (text, doubt) = cell::text(&found.value, is_1904, keeps_text);

            let column = table_column(found.pos, hidden, choice);
            if column.is_some() {
                read.formulas.add(&found);
            }
            if text.is_empty() {
                continue;
            }
            hidden.note_content(found.pos);
            let Some(column) = column else { continue };

            read.repeat_merged(&mut merged, found.pos, hidden, choice)?;
            read.grid.push(found.pos, column, &text)?;
            read.has_doubtful_text |= text_columns::may_be_other(&found.value);
            last_row = found.pos.0;
            if let Some(doubt) =
                doubt.filter(|doubt| !shows_ms || *doubt != CellDoubt::HiddenMilliseconds)
            {
                read.add_doubt(doubt, found.pos);
            }

            // A repeated amount would count twice. In the first column, a number names its rows.
            let is_amount = matches!(found.value, DataRef::Int(_) | DataRef::Float(_))
                && read.grid.first_column() != Some(column);
            merged.repeat(found.pos, if is_amount { "" } else { &text });
        }
        read.repeat_merged(&mut merged, (last_row, u32::MAX), hidden, choice)?;
        Ok(read)
    }

    fn repeat_merged(
        &mut self,
        merged: &mut MergedCells,
        end: (u32, u32),
        hidden: &Hidden,
        choice: Option<HiddenCells>,
    ) -> Result<(), SheetProblem> {
        while let Some((position, text)) = merged.next_before(end) {
            // A row with nothing else in it is only the lower part of a tall cell.
            let has_others = position.0 == end.0 || self.grid.has_cells_in(position.0);
            if !has_others {
                continue;
            }
            let Some(column) = table_column(position, hidden, choice) else {
                continue;
            };
            if text.is_empty() {
                self.merged_number.get_or_insert(position);
                self.add_doubt(CellDoubt::Merged, position);
            } else {
                self.grid.push(position, column, &text)?;
            }
        }
        Ok(())
    }

    /// Keeps only the first cell for each doubt.
    fn add_doubt(&mut self, doubt: CellDoubt, position: (u32, u32)) {
        if self.doubts.iter().all(|(known, _)| *known != doubt) {
            self.doubts.push((doubt, cell::address(position)));
        }
    }
}

/// The column of a cell in the table. `None` if the cell is left out.
fn table_column(
    position: (u32, u32),
    hidden: &Hidden,
    choice: Option<HiddenCells>,
) -> Option<usize> {
    match choice {
        Some(HiddenCells::Exclude) if hidden.hides(position) => None,
        Some(HiddenCells::Exclude) => Some(hidden.visible_column(position.1)),
        Some(HiddenCells::Include) | None => Some(position.1 as usize),
    }
}
