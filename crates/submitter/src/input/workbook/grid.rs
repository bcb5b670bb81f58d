//! Puts the filled cells of a sheet into rows of equal width. Empty rows stay, so that messages
//! about a line of the CSV give the number of the row.

use super::cell::address;
use super::damaged;
use std::iter::repeat_n;
use submitter_core::input::{MAX_SHEET_CSV_MIB, SheetProblem};

const MAX_CSV_BYTES: u64 = (MAX_SHEET_CSV_MIB as u64) << 20;
/// From Microsoft's "Excel specifications and limits".
const MAX_ROWS: u32 = 1_048_576;

#[derive(Debug, Default)]
pub(super) struct Grid {
    rows: Vec<Row>,
    /// The first and the last column that have a filled cell.
    columns: Option<(usize, usize)>,
    /// Length of the cells without their separators, bytes.
    cell_bytes: u64,
    /// The last cell that has made the table more than ten times as long or as wide.
    distant: Option<(u32, u32)>,
}

#[derive(Debug, Default)]
struct Row {
    /// The CSV from the row's first filled cell to its last one.
    text: Vec<u8>,
    /// The columns of these two.
    columns: Option<(usize, usize)>,
}

impl Grid {
    /// Adds a cell that follows all earlier ones, row by row. `position` is its place in the sheet,
    /// and `column` its column in the table.
    pub(super) fn push(
        &mut self,
        position @ (row, _): (u32, u32),
        column: usize,
        cell: &str,
    ) -> Result<(), SheetProblem> {
        let misplaced = || damaged("its cells are out of order");
        let count = row.min(MAX_ROWS) as usize + 1;
        if row >= MAX_ROWS || count < self.rows.len() {
            return Err(misplaced());
        }
        let rows_before = self.rows.len();
        self.rows.resize_with(count, Row::default);
        let (left, right) = self.columns.unwrap_or((column, column));
        let is_far = |before: usize, now: usize| before > 0 && now > 10 * before;
        if is_far(rows_before, count) || is_far(right + 1, column + 1) {
            self.distant = Some(position);
        }
        self.columns = Some((left.min(column), right.max(column)));
        self.cell_bytes += cell.len() as u64;
        // Two distant cells make a huge table, and so does one long text that many cells share.
        if self.csv_bytes() > MAX_CSV_BYTES {
            let distant = self.distant.filter(|_| self.cell_bytes < MAX_CSV_BYTES / 4);
            return Err(distant
                .map(address)
                .map_or(SheetProblem::TooLarge, SheetProblem::DistantCell));
        }
        let row = self.rows.last_mut().ok_or_else(misplaced)?;
        let (first, last) = match row.columns {
            Some((_, last)) if last >= column => return Err(misplaced()),
            columns => columns.unwrap_or((column, column)),
        };
        row.text.extend(repeat_n(b',', column - last));
        row.text.extend_from_slice(cell.as_bytes());
        row.columns = Some((first, column));
        Ok(())
    }

    pub(super) fn has_cells_in(&self, row: u32) -> bool {
        let row = self.rows.get(row as usize);
        row.is_some_and(|row| row.columns.is_some())
    }

    pub(super) fn clear_row(&mut self, row: u32) {
        if let Some(row) = self.rows.get_mut(row as usize) {
            *row = Row::default();
        }
    }

    /// The column of the table's first cells.
    pub(super) fn first_column(&self) -> Option<usize> {
        self.columns.map(|(left, _)| left)
    }

    /// Empty if no cell is filled.
    pub(super) fn into_csv(self) -> Vec<u8> {
        let (left, right) = self.columns.unwrap_or_default();
        let mut csv = Vec::with_capacity(usize::try_from(self.csv_bytes()).unwrap_or_default());
        for row in self.rows {
            let (first, last) = row.columns.unwrap_or((left, left));
            csv.extend(repeat_n(b',', first - left));
            csv.extend_from_slice(&row.text);
            csv.extend(repeat_n(b',', right - last));
            csv.push(b'\n');
        }
        csv
    }

    /// Each cell, filled or not, is followed by a comma or a line feed.
    fn csv_bytes(&self) -> u64 {
        self.cell_bytes + self.rows.len() as u64 * self.width() as u64
    }

    pub(super) fn width(&self) -> usize {
        self.columns.map_or(0, |(left, right)| right - left + 1)
    }
}
