//! A result as rows of cells, for tables on pages and for spreadsheets.

mod next_stage;

pub use next_stage::{has_open_header, open_header_doubt, reads_table};
pub use shared::text::cell::Cell;

use crate::sweep::{TableFormat, without_mark};
use crate::values::ValueColumns;
use serde::{Deserialize, Serialize};
use shared::program::function::has_values;
use shared::program::notes::{Notes, column_names};
use shared::text::json;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, Write};

/// Objects with more different keys stay lines of text, unless each has a good part of these keys.
/// Otherwise the table could grow with the square of its rows.
const MAX_KEYS: usize = 256;
/// How much of a result [`Rows::is_table`] reads.
pub const BEGINNING_BYTES: usize = 64 * 1024;

/// What is known about a result before it is read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Layout {
    /// Nothing. Its lines may be JSON objects, JSON arrays, or cells between tabs.
    Unknown,
    /// Cells between tabs, in columns with these names.
    Named(Vec<String>),
    /// Cells between tabs, below a line with the names of the columns.
    HeaderLine,
    /// The table of a sweep, as it is printed with tabs.
    Sweep,
    /// A table in [`TableFormat::Values`], with its header.
    Values,
    /// The exact result of a function on values.
    FunctionValues { is_sweep: bool },
}

impl Layout {
    /// The layout of a job's result that is to be converted, for which a sweep writes its values.
    /// `language` chooses the names of the columns.
    pub fn of(notes: &Notes, args: &[Vec<u8>], is_sweep: bool, language: &str) -> Self {
        match column_names(&notes.columns, language) {
            _ if has_values(args) => Self::FunctionValues { is_sweep },
            _ if is_sweep => Self::Values,
            _ if notes.has_header => Self::HeaderLine,
            [] => Self::Unknown,
            names => Self::Named(names.to_vec()),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Format {
    Tabs,
    Sweep,
    Values,
    /// With the column of each key.
    Objects(BTreeMap<String, usize>),
    Arrays,
    FunctionValues(ValueColumns),
}

/// A result whose lines are rows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rows {
    text: String,
    format: Format,
    header: Vec<String>,
    /// Where the lines of the rows begin.
    starts: Vec<usize>,
}

impl Rows {
    pub fn new(mut text: String, layout: &Layout) -> Self {
        if let Layout::FunctionValues { .. } = layout
            && let Cow::Owned(unmarked) = json::without_bigint_marks(&text)
        {
            text = unmarked;
        }
        let (mut starts, mut start) = (Vec::new(), 0);
        for line in text.split_inclusive('\n') {
            starts.push(start);
            start += line.len();
        }
        let mut rows = Self {
            text,
            format: Format::Tabs,
            header: Vec::new(),
            starts,
        };
        match layout {
            Layout::Named(names) => rows.header.clone_from(names),
            Layout::HeaderLine => rows.take_header(),
            Layout::Sweep => {
                rows.format = Format::Sweep;
                rows.take_header();
            }
            Layout::Values => {
                rows.format = Format::Values;
                rows.take_header();
            }
            Layout::FunctionValues { .. } => rows.find_value_columns(),
            Layout::Unknown => rows.recognise(),
        }
        rows
    }

    fn find_value_columns(&mut self) {
        let columns = ValueColumns::of(&self.text);
        if columns.are_lists() {
            self.format = Format::Arrays;
        } else if !columns.is_mostly_empty() {
            (self.header, self.format) = (columns.header(), Format::FunctionValues(columns));
        }
    }

    fn recognise(&mut self) {
        if let Some((header, columns)) = object_keys(&self.text) {
            (self.header, self.format) = (header, Format::Objects(columns));
            return;
        }
        if self
            .text
            .lines()
            .all(|line| json::array_items(line).is_some())
        {
            self.format = Format::Arrays;
        }
        if self.begins_with_header() {
            self.take_header();
        }
    }

    /// Whether the first row has only words or a series of years, and one of them stands above
    /// nothing but numbers.
    fn begins_with_header(&self) -> bool {
        let first = self.cells(0);
        let years = |cells: &[Cell<'_>]| cells.iter().filter(|cell| is_year(cell)).count();
        // Columns are years or decades apart. `Ann 1950 2020` is data.
        let series: Vec<u16> = first
            .iter()
            .filter_map(|cell| cell.text.parse().ok())
            .collect();
        let is_series = series.is_sorted_by(|one, next| (1..=10).contains(&one.abs_diff(*next)));
        let has_years = years(&first) > 1
            && is_series
            && (1..self.len()).all(|row| years(&self.cells(row)) < years(&first));
        if self.len() < 2
            || !first
                .iter()
                .all(|cell| is_word(cell) || (has_years && is_year(cell)))
        {
            return false;
        }
        // `None` while the column is empty.
        let mut is_numbers = vec![None; first.len()];
        for row in 1..self.len() {
            for (known, cell) in is_numbers.iter_mut().zip(self.cells(row)) {
                if !cell.text.is_empty() {
                    *known = Some(*known != Some(false) && cell.value().is_some());
                }
            }
        }
        is_numbers.contains(&Some(true))
    }

    fn take_header(&mut self) {
        if !self.is_empty() {
            self.header = self
                .cells(0)
                .into_iter()
                .map(|cell| cell.text.into_owned())
                .collect();
            self.starts.remove(0);
        }
    }

    /// Whether a result of unknown layout is better shown as a table. Looks at its beginning.
    pub fn is_table(result: &[u8]) -> bool {
        let beginning = result.get(..BEGINNING_BYTES).map_or(result, |cut| {
            let end = cut.iter().rposition(|byte| *byte == b'\n');
            cut.get(..end.unwrap_or_default()).unwrap_or_default()
        });
        let beginning = str::from_utf8(beginning).unwrap_or_default();
        let all = |is_row: fn(&str) -> bool| beginning.lines().all(is_row);
        !beginning.is_empty()
            && (all(|line| line.contains('\t'))
                || object_keys(beginning).is_some()
                || all(|line| json::array_items(line).is_some()))
    }

    /// Names of the columns. Empty if the result has none.
    pub fn header(&self) -> &[String] {
        &self.header
    }

    /// Gives the columns without a name the names `column 1`, `column 2` and so on.
    #[must_use]
    pub fn with_column_names(mut self) -> Self {
        if !matches!(
            self.format,
            Format::Objects(_) | Format::Values | Format::FunctionValues(_)
        ) {
            let width = (0..self.len()).map(|row| self.cells(row).len()).max();
            let unnamed = self.header.len() + 1..=width.unwrap_or_default();
            self.header
                .extend(unnamed.map(|number| format!("column {number}")));
        }
        self
    }

    pub const fn len(&self) -> usize {
        self.starts.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.starts.is_empty()
    }

    fn line(&self, row: usize) -> &str {
        let start = self.starts.get(row);
        let rest = start.and_then(|start| self.text.get(*start..));
        rest.and_then(|rest| rest.lines().next())
            .unwrap_or_default()
    }

    /// The cells of a row as JSON. `None` unless they are a function's values or JSON arrays.
    pub fn values(&self, row: usize) -> Option<Vec<&str>> {
        match &self.format {
            Format::FunctionValues(columns) => Some(columns.cells(self.line(row))),
            Format::Arrays => Some(json::array_items(self.line(row)).unwrap_or_default()),
            _ => None,
        }
    }

    /// The cells of a row, from 0. Rows can have different lengths.
    pub fn cells(&self, row: usize) -> Vec<Cell<'_>> {
        let line = self.line(row);
        match &self.format {
            Format::Tabs => line.split('\t').map(Cell::plain).collect(),
            Format::Sweep => line
                .split('\t')
                .map(without_mark)
                .map(Cell::plain)
                .collect(),
            Format::Values => json::array_items(line)
                .into_iter()
                .flatten()
                .map(Cell::decode)
                .collect(),
            Format::Arrays => json::array_items(line)
                .into_iter()
                .flatten()
                .map(Cell::json)
                .collect(),
            Format::FunctionValues(columns) => {
                columns.cells(line).into_iter().map(Cell::json).collect()
            }
            Format::Objects(columns) => {
                let mut cells = vec![Cell::default(); columns.len()];
                for (key, value) in json::object_fields(line).into_iter().flatten() {
                    if let Some(cell) = columns.get(&key).and_then(|at| cells.get_mut(*at)) {
                        *cell = Cell::json(value);
                    }
                }
                cells
            }
        }
    }

    /// One cell; empty if the row is shorter.
    pub fn cell(&self, row: usize, column: usize) -> Cell<'_> {
        self.cells(row).into_iter().nth(column).unwrap_or_default()
    }

    /// Writes the header, if there is one, and all rows.
    pub fn write(&self, format: TableFormat, out: &mut dyn Write) -> io::Result<()> {
        if !self.header.is_empty() {
            out.write_all(format.row(self.header.iter().map(Cell::string)).as_bytes())?;
        }
        (0..self.len()).try_for_each(|row| out.write_all(format.row(self.cells(row)).as_bytes()))
    }
}

/// Whether a cell can name a column. `n/a` is a missing value instead.
fn is_word(cell: &Cell<'_>) -> bool {
    !cell.text.is_empty() && cell.value().is_none() && !tables::is_missing(&cell.text)
}

fn is_year(cell: &Cell<'_>) -> bool {
    matches!(cell.text.parse::<u16>(), Ok(1900..=2100))
}

/// The keys of all lines in the order in which they come, and the place of each. `None` unless
/// every line is a JSON object.
fn object_keys(text: &str) -> Option<(Vec<String>, BTreeMap<String, usize>)> {
    let max_keys = MAX_KEYS.max(text.len() / text.lines().count().max(1));
    let (mut keys, mut places) = (Vec::new(), BTreeMap::new());
    for line in text.lines().filter(|line| *line != "{}") {
        for (key, _) in json::object_fields(line)? {
            if !places.contains_key(&key) {
                places.insert(key.clone(), keys.len());
                keys.push(key);
            }
        }
        if keys.len() > max_keys {
            return None;
        }
    }
    (!keys.is_empty()).then_some((keys, places))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The header and the rows, with `|` between cells.
    fn read(text: &str, layout: &Layout) -> (String, Vec<String>) {
        let rows = Rows::new(text.into(), layout);
        let line = |row| {
            rows.cells(row)
                .iter()
                .map(|cell| &*cell.text)
                .collect::<Vec<_>>()
                .join("|")
        };
        (rows.header().join("|"), (0..rows.len()).map(line).collect())
    }

    #[test]
    fn what_functions_return_becomes_rows() {
        for (text, header, rows) in [
            (
                "{\"a\":\"x\\ty\"}\n{\"b\":2,\"a\":null}\n",
                "a|b",
                vec!["x\ty|", "|2"],
            ),
            ("[\"town\",\"n\"]\n[\"Ulm\",2]\n", "town|n", vec!["Ulm|2"]),
            (
                "town\tn\r\nUlm\t2\r\nRom\t\r\n",
                "town|n",
                vec!["Ulm|2", "Rom|"],
            ),
            ("Ulm\t2\nRom\t3", "", vec!["Ulm|2", "Rom|3"]),
            (
                "Ulm\tsouth\nKiel\tnorth\n",
                "",
                vec!["Ulm|south", "Kiel|north"],
            ),
            ("{\"a\":1}\nplain\n", "", vec!["{\"a\":1}", "plain"]),
        ] {
            let found = read(text, &Layout::Unknown);
            assert_eq!(
                (found.0.as_str(), &found.1),
                (header, &rows.into_iter().map(String::from).collect()),
                "{text}"
            );
        }
        assert!(Rows::is_table(b"a\t1\n") && !Rows::is_table(b"a\t1\nb\n") && !Rows::is_table(b""));
    }

    #[test]
    fn only_a_sweep_loses_the_apostrophe_before_a_formula() {
        let text = "x\ty\n'=1+1\t'tis\n";
        assert_eq!(read(text, &Layout::Sweep).1, ["=1+1|'tis"]);
        assert_eq!(read(text, &Layout::HeaderLine).1, ["'=1+1|'tis"]);
    }
}
