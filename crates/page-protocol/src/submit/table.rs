//! A result as a table: sorted, searched and read one page at a time.

use super::chart::{Chart, ChartChoice};
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::ops::RangeInclusive;
use submitter_core::rows::{Cell, Layout, Rows};

/// Rows of a page.
const ROWS: usize = 100;
/// Maximum number of columns that are shown.
const COLUMNS: usize = 64;
/// Longest cell that is shown, characters.
const CELL_CHARS: usize = 500;
/// Whole numbers that are taken for years if a column has no others.
const YEARS: RangeInclusive<u32> = 1000..=2100;

/// What the rows of a result are converted to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TableExport {
    Workbook,
    /// CSV for people. No spreadsheet takes one of its cells for a formula.
    Csv,
    /// The result of a function on values as one JSON document.
    Json,
    /// CSV with the exact values, for another job that reads a table.
    NextStage,
    /// For another job whose function works on values.
    NextValues,
}

/// Which rows a page asks for.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowsQuery {
    /// The column by which they are sorted, from 0, and whether the highest comes first. `None` for
    /// the order of the result.
    pub sort: Option<(u32, bool)>,
    /// Only rows that have this text, in upper or lower case. Empty for all rows.
    pub search: String,
    /// Number of rows before the page.
    pub first: u32,
    /// `None` for the chart that suits the rows.
    pub chart: Option<ChartChoice>,
}

/// What the cells of a column are. A column with several kinds has the last of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ColumnKind {
    /// Whole numbers that look like years. They are written without separators.
    Years,
    Numbers,
    Texts,
}

/// Answer to a [`RowsQuery`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct RowsPage {
    pub query: RowsQuery,
    /// Names of the columns. Empty if the result has none.
    pub header: Vec<String>,
    /// What each column has, apart from empty cells.
    pub kinds: Vec<ColumnKind>,
    /// The cells of at most 100 rows. Long cells are cut.
    pub rows: Vec<Vec<String>>,
    /// Number of rows that have the searched text.
    pub found: u32,
    /// Number of rows.
    pub total: u32,
    /// Chart of the rows that were found.
    pub chart: Option<Chart>,
}

impl ColumnKind {
    /// What a cell is that is not empty.
    fn of(cell: &Cell<'_>) -> Self {
        match cell.text.parse::<u32>() {
            Ok(year) if YEARS.contains(&year) => Self::Years,
            _ if cell.value().is_some() => Self::Numbers,
            _ => Self::Texts,
        }
    }

    pub const fn is_number(self) -> bool {
        matches!(self, Self::Years | Self::Numbers)
    }
}

/// The rows of a result, and what their columns are.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResultTable {
    rows: Rows,
    kinds: Vec<ColumnKind>,
    /// The chart until the user chooses one.
    chart: Option<ChartChoice>,
}

impl ResultTable {
    /// Reads the lines of `text`. `chart` is the one that the program's notes ask for.
    pub fn new(text: String, layout: &Layout, chart: Option<ChartChoice>) -> Self {
        let rows = Rows::new(text, layout);
        let kinds = column_kinds(&rows);
        // The author of a program with notes has decided whether a chart helps.
        let may_guess = matches!(
            layout,
            Layout::Unknown | Layout::Sweep | Layout::FunctionValues { .. }
        );
        let chart = chart.or_else(|| {
            may_guess
                .then(|| ChartChoice::guess(&rows, &kinds))
                .flatten()
        });
        Self { rows, kinds, chart }
    }

    /// Marks the first `columns` as a sweep's input and parameters. The user has chosen their
    /// values, so the default chart does not show them as results.
    #[must_use]
    pub fn with_label_columns(mut self, columns: usize) -> Self {
        self.chart = self.chart.filter(|chart| chart.value as usize >= columns);
        self
    }

    /// The rows that a page asks for, and the chart of all that were found.
    pub fn page(&self, query: &RowsQuery) -> RowsPage {
        let mut found = self.search(&query.search);
        let chart = query
            .chart
            .or(self.chart)
            .map(|choice| Chart::of(&self.rows, &found, choice));
        if let Some((column, is_descending)) = query.sort {
            found = self.sorted(&found, column as usize, is_descending);
        }
        let rows = found.iter().skip(query.first as usize).take(ROWS);
        let row = |row: &usize| {
            self.rows
                .cells(*row)
                .iter()
                .take(COLUMNS)
                .map(|cell| shown(&cell.text))
                .collect()
        };
        RowsPage {
            query: query.clone(),
            header: self
                .rows
                .header()
                .iter()
                .take(COLUMNS)
                .map(|name| shown(name))
                .collect(),
            kinds: self.kinds.clone(),
            rows: rows.map(row).collect(),
            found: count(found.len()),
            total: count(self.rows.len()),
            chart,
        }
    }

    /// The rows with this text in a cell.
    fn search(&self, text: &str) -> Vec<usize> {
        let text = text.trim().to_lowercase();
        let has_text = |row: &usize| {
            text.is_empty()
                || self
                    .rows
                    .cells(*row)
                    .iter()
                    .any(|cell| cell.text.to_lowercase().contains(&text))
        };
        (0..self.rows.len()).filter(has_text).collect()
    }

    /// Sorts rows by a column. Equal ones keep their order.
    fn sorted(&self, rows: &[usize], column: usize, is_descending: bool) -> Vec<usize> {
        let cell = |row: usize| self.rows.cell(row, column);
        if self.kinds.get(column).is_some_and(|kind| kind.is_number()) {
            let sign = if is_descending { -1.0 } else { 1.0 };
            // Empty cells come last in both directions.
            let key = |row| {
                cell(row)
                    .value()
                    .map_or(f64::INFINITY, |number| number * sign)
            };
            sorted_by(rows, key, f64::total_cmp)
        } else if is_descending {
            sorted_by(rows, cell, |one, other| {
                compare_letters(&other.text, &one.text)
            })
        } else {
            sorted_by(rows, cell, |one, other| {
                compare_letters(&one.text, &other.text)
            })
        }
    }
}

fn column_kinds(rows: &Rows) -> Vec<ColumnKind> {
    // `None` while all cells are empty.
    let mut found = vec![None; rows.header().len().min(COLUMNS)];
    for row in 0..rows.len() {
        for (column, cell) in rows.cells(row).iter().take(COLUMNS).enumerate() {
            if column == found.len() {
                found.push(None);
            }
            if let Some(known) = found.get_mut(column)
                && !cell.text.is_empty()
                && *known != Some(ColumnKind::Texts)
            {
                *known = (*known).max(Some(ColumnKind::of(cell)));
            }
        }
    }
    found
        .into_iter()
        .map(|known| known.unwrap_or(ColumnKind::Texts))
        .collect()
}

/// Sorts rows by a key, which is computed once for each.
fn sorted_by<K>(
    rows: &[usize],
    key: impl Fn(usize) -> K,
    compare: impl Fn(&K, &K) -> Ordering,
) -> Vec<usize> {
    let mut keyed: Vec<_> = rows.iter().map(|start| (key(*start), *start)).collect();
    keyed.sort_by(|(one, _), (other, _)| compare(one, other));
    keyed.into_iter().map(|(_, start)| start).collect()
}

/// Compares texts. Upper and lower case of A to Z are the same.
fn compare_letters(one: &str, other: &str) -> Ordering {
    let other = other.bytes().map(|byte| byte.to_ascii_lowercase());
    one.bytes().map(|byte| byte.to_ascii_lowercase()).cmp(other)
}

/// The cell, or the beginning of a long one.
pub(super) fn shown(cell: &str) -> String {
    let end = cell.char_indices().nth(CELL_CHARS);
    let beginning = end.and_then(|(end, _)| cell.get(..end));
    beginning.map_or_else(|| cell.to_owned(), |beginning| format!("{beginning}…"))
}

/// Number of rows. A text that fits into memory has fewer than `u32::MAX`.
fn count(rows: usize) -> u32 {
    u32::try_from(rows).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::program::notes::ChartNotes;

    const WORDS: &str = "the\t12\nApe\t3\nzoo\t\nape\t100\n";

    fn words() -> ResultTable {
        ResultTable::new(WORDS.into(), &Layout::Named(Vec::new()), None)
    }

    /// First cells of the rows that come back.
    fn first_cells(table: &ResultTable, query: &RowsQuery) -> Vec<String> {
        let rows = table.page(query).rows;
        rows.into_iter().map(|row| row[0].clone()).collect()
    }

    fn by(column: u32, is_descending: bool) -> RowsQuery {
        RowsQuery {
            sort: Some((column, is_descending)),
            ..RowsQuery::default()
        }
    }

    #[test]
    fn numbers_are_sorted_by_value_and_words_by_letter() {
        let table = words();
        let kinds = table.page(&by(0, false)).kinds;
        assert_eq!(kinds, [ColumnKind::Texts, ColumnKind::Numbers]);
        for (query, expected) in [
            (RowsQuery::default(), ["the", "Ape", "zoo", "ape"]),
            (by(1, false), ["Ape", "the", "ape", "zoo"]),
            (by(1, true), ["ape", "the", "Ape", "zoo"]),
            (by(0, false), ["Ape", "ape", "the", "zoo"]),
            (by(0, true), ["zoo", "the", "Ape", "ape"]),
            (by(7, true), ["the", "Ape", "zoo", "ape"]),
        ] {
            assert_eq!(first_cells(&table, &query), expected, "{query:?}");
        }
    }

    #[test]
    fn a_search_finds_rows_and_counts_them() {
        let query = RowsQuery {
            search: " APE".into(),
            first: 1,
            ..RowsQuery::default()
        };
        let page = words().page(&query);
        assert_eq!(page.rows, [["ape", "100"]]);
        assert_eq!((page.found, page.total), (2, 4));
        assert_eq!(page.query, query);
    }

    #[test]
    fn a_header_names_the_columns_and_is_no_row() {
        let table = ResultTable::new("word\tcount\r\na\t1\r\n".into(), &Layout::HeaderLine, None);
        let page = table.page(&RowsQuery::default());
        assert_eq!(page.header, ["word", "count"]);
        assert_eq!(page.rows, [["a", "1"]]);
        assert_eq!(page.kinds, [ColumnKind::Texts, ColumnKind::Numbers]);
        let empty = ResultTable::new(String::new(), &Layout::HeaderLine, None);
        assert_eq!(empty.page(&by(0, true)).total, 0);
    }

    #[test]
    fn a_chart_has_the_highest_values_of_what_was_found() {
        let chart = Some(ChartNotes { label: 0, value: 1 }.into());
        let bars = |text: String, search: &str| {
            let query = RowsQuery {
                search: search.into(),
                ..by(0, false)
            };
            ResultTable::new(text, &Layout::Named(Vec::new()), chart)
                .page(&query)
                .chart
                .unwrap()
        };
        assert_eq!(bars(WORDS.into(), "").xs, ["ape", "the", "Ape"]);
        assert_eq!(bars(WORDS.into(), "ape").xs, ["ape", "Ape"]);
        let lines: Vec<_> = (0..50).map(|n| format!("w{n}\t{n}\n")).collect();
        let many = bars(lines.concat(), "");
        let expected: Vec<_> = (36..50).rev().map(|n| Some(f64::from(n))).collect();
        assert_eq!((&many.series[0].1, many.is_cut), (&expected, true));
    }

    #[test]
    fn pages_have_100_rows_and_cells_an_end() {
        let long = format!("{}\n", "ä".repeat(600)).repeat(150);
        let table = ResultTable::new(long, &Layout::Named(Vec::new()), None);
        let page = table.page(&RowsQuery::default());
        assert_eq!(page.rows.len(), 100);
        assert_eq!(page.rows[0][0].chars().count(), CELL_CHARS + 1);
        let rest = RowsQuery {
            first: 100,
            ..RowsQuery::default()
        };
        assert_eq!(table.page(&rest).rows.len(), 50);
    }

    #[test]
    fn words_that_rust_reads_as_numbers_are_words() {
        let table = ResultTable::new(
            "inf\nnan\ninfinity\n".into(),
            &Layout::Named(Vec::new()),
            None,
        );
        let page = table.page(&RowsQuery::default());
        assert_eq!(page.kinds, [ColumnKind::Texts]);
    }

    #[test]
    fn a_column_has_years_if_all_of_its_numbers_look_like_some() {
        let table = "1850\t1200\t1999\n1920\t7\t\n\t1400.5\tlater\n";
        let kinds = ResultTable::new(table.into(), &Layout::Named(Vec::new()), None).kinds;
        let expected = [ColumnKind::Years, ColumnKind::Numbers, ColumnKind::Texts];
        assert_eq!(kinds, expected);
    }
}
