//! The beginning of a table, for a preview.

use super::survey::shown_cell;
use serde::{Deserialize, Serialize};
use tables::Table;

const ROWS: usize = 5;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstRows {
    /// The columns, named as for a function on values.
    pub names: Vec<String>,
    /// Each has a cell for every name, as plain text. Long cells are cut.
    pub rows: Vec<Vec<String>>,
}

impl FirstRows {
    /// Reads a chunk of a table, which begins with the header. Invalid UTF-8 is replaced.
    pub fn of(chunk: &[u8]) -> Self {
        let text = String::from_utf8_lossy(chunk);
        let table = Table::new(text.strip_prefix('\u{feff}').unwrap_or(&text)).for_values();

        let columns = table.names.len();
        let records = table.records().take(ROWS);
        let rows =
            records.map(|record| (0..columns).map(|at| shown_cell(record.cell(at))).collect());
        Self {
            rows: rows.collect(),
            names: table.names,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_are_read_by_the_rules_of_tables_and_stay_under_their_columns() {
        let table = "\u{feff}zip;city\n01067;\"Dresden; Altstadt\"\n10115\n";
        let first = FirstRows::of(table.as_bytes());
        assert_eq!(first.names, ["zip", "city"]);
        assert_eq!(first.rows, [["01067", "Dresden; Altstadt"], ["10115", ""]]);
    }

    #[test]
    fn only_the_beginning_of_a_large_table_is_shown() {
        let row = format!("1,{}\n", "ä".repeat(500));
        let first = FirstRows::of(format!("n,text\n{}", row.repeat(50)).as_bytes());
        assert_eq!(first.rows.len(), ROWS);
        assert_eq!(first.rows[0][1], format!("{}…", "ä".repeat(40)));
    }
}
