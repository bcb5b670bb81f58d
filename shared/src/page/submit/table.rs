//! Tab-separated result as a table: sorted, searched and read one page at a time.

use crate::program::notes::ChartNotes;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::ops::RangeInclusive;

/// Rows of a page.
const ROWS: usize = 100;
/// Maximum number of columns that are shown.
const COLUMNS: usize = 20;
/// Longest cell that is shown, characters.
const CELL_CHARS: usize = 500;
/// Bars of a chart.
const BARS: usize = 14;
/// Whole numbers that are taken for years if a column has no others.
const YEARS: RangeInclusive<u32> = 1000..=2100;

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
    /// Names of the columns, from the first line. Empty if the result has none.
    pub header: Vec<String>,
    /// What each column has, apart from empty cells.
    pub kinds: Vec<ColumnKind>,
    /// The cells of at most 100 rows. Long cells are cut.
    pub rows: Vec<Vec<String>>,
    /// Number of rows that have the searched text.
    pub found: u32,
    /// Number of rows.
    pub total: u32,
    /// Label and value of the 14 highest values in the rows that were found, the highest first.
    /// Empty if there is no chart.
    pub bars: Vec<(String, f64)>,
}

impl ColumnKind {
    /// What a cell is that is not empty.
    fn of(cell: &str) -> Self {
        match cell.parse::<u32>() {
            Ok(year) if YEARS.contains(&year) => Self::Years,
            _ if number(cell).is_some() => Self::Numbers,
            _ => Self::Texts,
        }
    }

    pub const fn is_number(self) -> bool {
        matches!(self, Self::Years | Self::Numbers)
    }
}

/// A result whose lines are rows and whose cells end at tabs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResultTable {
    text: String,
    header: Vec<String>,
    /// Where the lines of the rows begin.
    starts: Vec<usize>,
    kinds: Vec<ColumnKind>,
}

impl ResultTable {
    /// Reads the lines of `text`. With `has_header`, the first one names the columns.
    pub fn new(text: String, has_header: bool) -> Self {
        let mut starts = Vec::new();
        let mut start = 0;
        for line in text.split_inclusive('\n') {
            starts.push(start);
            start += line.len();
        }
        let mut table = Self {
            text,
            header: Vec::new(),
            starts,
            kinds: Vec::new(),
        };
        if has_header && !table.starts.is_empty() {
            let first = table.starts.remove(0);
            table.header = cells(table.line(first)).map(shown).collect();
        }
        table.kinds = table.column_kinds();
        table
    }

    fn column_kinds(&self) -> Vec<ColumnKind> {
        // `None` while all cells are empty.
        let mut found = vec![None; self.header.len()];
        for start in &self.starts {
            for (column, cell) in cells(self.line(*start)).enumerate() {
                if column == found.len() {
                    found.push(None);
                }
                if let Some(known) = found.get_mut(column)
                    && !cell.is_empty()
                    && *known != Some(ColumnKind::Texts)
                {
                    *known = (*known).max(Some(ColumnKind::of(cell)));
                }
            }
        }
        let kinds = found.into_iter();
        kinds
            .map(|known| known.unwrap_or(ColumnKind::Texts))
            .collect()
    }

    /// The rows that a page asks for, and the chart of all that were found.
    pub fn page(&self, query: &RowsQuery, chart: Option<ChartNotes>) -> RowsPage {
        let mut found = self.search(&query.search);
        let bars = chart.map_or_else(Vec::new, |chart| self.bars(&found, chart));
        if let Some((column, is_descending)) = query.sort {
            found = self.sorted(&found, column as usize, is_descending);
        }
        let rows = found.iter().skip(query.first as usize).take(ROWS);
        let row = |start: &usize| cells(self.line(*start)).map(shown).collect();
        RowsPage {
            query: query.clone(),
            header: self.header.clone(),
            kinds: self.kinds.clone(),
            rows: rows.map(row).collect(),
            found: count(&found),
            total: count(&self.starts),
            bars,
        }
    }

    /// The line that begins at `start`, without its end.
    fn line(&self, start: usize) -> &str {
        let rest = self.text.get(start..).unwrap_or_default();
        rest.lines().next().unwrap_or_default()
    }

    /// A cell of the line that begins at `start`.
    fn cell(&self, start: usize, column: usize) -> &str {
        cells(self.line(start)).nth(column).unwrap_or_default()
    }

    /// Where the lines with this text begin.
    fn search(&self, text: &str) -> Vec<usize> {
        let text = text.trim().to_lowercase();
        let has_text = |start: &usize| self.line(*start).to_lowercase().contains(&text);
        let starts = self.starts.iter().copied();
        if text.is_empty() {
            starts.collect()
        } else {
            starts.filter(has_text).collect()
        }
    }

    /// Sorts rows by a column. Equal ones keep their order.
    fn sorted(&self, rows: &[usize], column: usize, is_descending: bool) -> Vec<usize> {
        let cell = |start: usize| self.cell(start, column);
        if self.kinds.get(column).is_some_and(|kind| kind.is_number()) {
            let sign = if is_descending { -1.0 } else { 1.0 };
            // Empty cells come last in both directions.
            let key = |start| number(cell(start)).map_or(f64::INFINITY, |number| number * sign);
            sorted_by(rows, key, f64::total_cmp)
        } else if is_descending {
            sorted_by(rows, cell, |one, other| compare_letters(other, one))
        } else {
            sorted_by(rows, cell, |one, other| compare_letters(one, other))
        }
    }

    /// The highest values of these rows.
    fn bars(&self, rows: &[usize], chart: ChartNotes) -> Vec<(String, f64)> {
        let mut highest: Vec<(f64, usize)> = Vec::new();
        for start in rows {
            let Some(value) = number(self.cell(*start, chart.value as usize)) else {
                continue;
            };
            let at = highest.partition_point(|(known, _)| *known >= value);
            if at < BARS {
                highest.insert(at, (value, *start));
                highest.truncate(BARS);
            }
        }
        let label = |start| shown(self.cell(start, chart.label as usize));
        let bars = highest.into_iter();
        bars.map(|(value, start)| (label(start), value)).collect()
    }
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

fn cells(line: &str) -> impl Iterator<Item = &str> {
    line.split('\t').take(COLUMNS)
}

/// The cell, or the beginning of a long one.
fn shown(cell: &str) -> String {
    let end = cell.char_indices().nth(CELL_CHARS);
    let beginning = end.and_then(|(end, _)| cell.get(..end));
    beginning.map_or_else(|| cell.to_owned(), |beginning| format!("{beginning}…"))
}

/// Reads a finite number. Words such as `inf` and `nan` are none.
fn number(cell: &str) -> Option<f64> {
    cell.parse().ok().filter(|number: &f64| number.is_finite())
}

/// Number of rows. A text that fits into memory has fewer than `u32::MAX`.
fn count(rows: &[usize]) -> u32 {
    u32::try_from(rows.len()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const WORDS: &str = "the\t12\nApe\t3\nzoo\t\nape\t100\n";

    fn words() -> ResultTable {
        ResultTable::new(WORDS.into(), false)
    }

    /// First cells of the rows that come back.
    fn first_cells(table: &ResultTable, query: &RowsQuery) -> Vec<String> {
        let rows = table.page(query, None).rows;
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
        let kinds = table.page(&by(0, false), None).kinds;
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
        let page = words().page(&query, None);
        assert_eq!(page.rows, [["ape", "100"]]);
        assert_eq!((page.found, page.total), (2, 4));
        assert_eq!(page.query, query);
    }

    #[test]
    fn a_header_names_the_columns_and_is_no_row() {
        let table = ResultTable::new("word\tcount\r\na\t1\r\n".into(), true);
        let page = table.page(&RowsQuery::default(), None);
        assert_eq!(page.header, ["word", "count"]);
        assert_eq!(page.rows, [["a", "1"]]);
        assert_eq!(page.kinds, [ColumnKind::Texts, ColumnKind::Numbers]);
        let empty = ResultTable::new(String::new(), true);
        assert_eq!(empty.page(&by(0, true), None).total, 0);
    }

    #[test]
    fn a_chart_has_the_highest_values_of_what_was_found() {
        let chart = Some(ChartNotes { label: 0, value: 1 });
        let bars = words().page(&by(0, false), chart).bars;
        let expected = [("ape", 100.0), ("the", 12.0), ("Ape", 3.0)];
        assert_eq!(
            bars,
            expected.map(|(label, value)| (label.to_owned(), value))
        );
        let lines = (0..50).map(|n| format!("w{n}\t{n}\n"));
        let many = ResultTable::new(lines.collect(), false);
        let bars = many.page(&RowsQuery::default(), chart).bars;
        let values: Vec<f64> = bars.iter().map(|(_, value)| *value).collect();
        assert_eq!(values.len(), BARS);
        assert_eq!((values[0], values[BARS - 1]), (49.0, 36.0));
    }

    #[test]
    fn pages_have_100_rows_and_cells_an_end() {
        let long = format!("{}\n", "ä".repeat(600)).repeat(150);
        let table = ResultTable::new(long, false);
        let page = table.page(&RowsQuery::default(), None);
        assert_eq!(page.rows.len(), 100);
        assert_eq!(page.rows[0][0].chars().count(), CELL_CHARS + 1);
        let rest = RowsQuery {
            first: 100,
            ..RowsQuery::default()
        };
        assert_eq!(table.page(&rest, None).rows.len(), 50);
    }

    #[test]
    fn words_that_rust_reads_as_numbers_are_words() {
        let table = ResultTable::new("inf\nnan\ninfinity\n".into(), false);
        let page = table.page(&RowsQuery::default(), None);
        assert_eq!(page.kinds, [ColumnKind::Texts]);
    }

    #[test]
    fn a_column_has_years_if_all_of_its_numbers_look_like_some() {
        let table = "1850\t1200\t1999\n1920\t7\t\n\t1400.5\tlater\n";
        let kinds = ResultTable::new(table.into(), false).kinds;
        let expected = [ColumnKind::Years, ColumnKind::Numbers, ColumnKind::Texts];
        assert_eq!(kinds, expected);
    }
}
