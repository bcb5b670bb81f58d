//! Reads `.xlsx` files with another library than the one that writes them.

use calamine::{Data, Reader as _, Xlsx};
use std::io::Cursor;

/// The rows of the first sheet, with `|` between cells, and texts in quotes. Fails the test if a
/// cell has a formula.
pub fn rows(file: &[u8]) -> Vec<String> {
    let mut workbook = Xlsx::new(Cursor::new(file)).expect("a workbook");
    let sheet = workbook.sheet_names().into_iter().next().expect("a sheet");
    let formulas = workbook.worksheet_formula(&sheet).expect("its formulas");
    assert_eq!(formulas.used_cells().count(), 0, "formulas");
    let cell = |cell: &Data| match cell {
        Data::String(text) => format!("'{text}'"),
        other => other.to_string(),
    };
    let cells = workbook.worksheet_range(&sheet).expect("its cells");
    cells
        .rows()
        .map(|row| row.iter().map(cell).collect::<Vec<_>>().join("|"))
        .collect()
}
