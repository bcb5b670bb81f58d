//! Repeats the value of cells that are merged across rows, so that each of these rows has it.

use calamine::Dimensions;
use std::collections::BTreeMap;

/// A row and a column, from 0.
type Position = (u32, u32);

#[derive(Debug, Default)]
pub(super) struct MergedCells {
    /// The last row of each area, by its first cell.
    last_rows: BTreeMap<Position, u32>,
    /// The next cell of each open area, with its text and the area's last row.
    open: BTreeMap<Position, (String, u32)>,
}

impl MergedCells {
    pub(super) fn new(areas: &[Dimensions]) -> Self {
        let tall = areas.iter().filter(|area| area.start.0 < area.end.0);
        Self {
            last_rows: tall.map(|area| (area.start, area.end.0)).collect(),
            open: BTreeMap::new(),
        }
    }

    /// Takes the text of a cell, in case an area begins there.
    pub(super) fn repeat(&mut self, position @ (row, column): Position, text: &str) {
        if let Some(last) = self.last_rows.get(&position) {
            self.open
                .insert((row + 1, column), (text.to_owned(), *last));
        }
    }

    /// The next repeated cell before the filled cell at `end`, which keeps its own value.
    pub(super) fn next_before(&mut self, end: Position) -> Option<(Position, String)> {
        let next = self.open.first_entry().filter(|next| *next.key() <= end)?;
        let (position @ (row, column), (text, last)) = next.remove_entry();
        // The rows before that of `end` have no other cells, so they are passed over.
        let next_row = (row + 1).max(end.0);
        if next_row <= last {
            self.open.insert((next_row, column), (text.clone(), last));
        }
        (position != end).then_some((position, text))
    }
}
