//! A text that begins with its header: the names of its columns, its rows, and what is doubtful.

use crate::SAMPLE_ROWS;
use crate::number::Reading;
use crate::record::{Record, Records, is_exact};
use crate::row_kind::{RowDoubt, Summary, is_missing};
use crate::separator::separator_of;
use std::collections::BTreeMap;

/// The warning for an empty cell in a column of numbers.
pub const EMPTY_CELL: &str = "the cell is empty, but other cells in its column are numbers";
const CLOSED_LATER: &str = "a quote in this row is closed in a later row: remove that quote, or \
    save the table as CSV if these lines are one cell";

#[derive(Debug, Clone)]
pub struct Table<'a> {
    /// Names of the columns, each in one line, and all different.
    pub names: Vec<String>,
    /// The cells of the header as they are written.
    pub header: Vec<String>,
    /// What follows the header.
    pub body: Records<'a>,
    /// Whether the values of the first column begin with `#`, as colours and tickets do.
    has_hash_values: bool,
    /// Line of the first row, if it looks like units or like the second row of a header.
    units_line: Option<usize>,
    /// Whether `""` is a row. Programs write a missing value so if the table has one column.
    keeps_empty_cell: bool,
}

impl<'a> Table<'a> {
    #[must_use]
    pub fn new(text: &'a str) -> Self {
        if is_exact(text) {
            let mut records = Records::new(text, b',');
            records.is_exact = true;
            return Self::of_records(records);
        }
        Self::with_separator(text, separator_of(text))
    }

    #[must_use]
    pub fn with_separator(text: &'a str, separator: u8) -> Self {
        Self::of_records(Records::new(text, separator))
    }

    fn of_records(mut body: Records<'a>) -> Self {
        let first = body.next();
        let header = first.iter().flat_map(Record::texts);
        let header: Vec<String> = header.map(str::to_owned).collect();
        let mut table = Self {
            names: names(&header),
            header,
            body,
            has_hash_values: false,
            units_line: None,
            keeps_empty_cell: false,
        };
        let has_hash = |row: Record<'_>| row.cell(0).chars().next().is_none_or(|char| char == '#');
        table.has_hash_values = table.records().take(SAMPLE_ROWS).all(has_hash);
        table.units_line = table.find_units();
        table
    }

    /// The table as functions on values read it: a missing value in a single column is a row too.
    #[must_use]
    pub const fn for_values(mut self) -> Self {
        self.keeps_empty_cell = self.names.len() == 1;
        self
    }

    /// The line of the first row, if it has no number, and a word above nothing but numbers.
    fn find_units(&self) -> Option<usize> {
        let is_number = |cell: &str| Reading::of(cell).is_number();
        let mut rows = self.records().take(SAMPLE_ROWS);
        let first = rows.next().filter(|row| !row.texts().any(is_number))?;
        let below: Vec<_> = rows.collect();
        let is_unit = |(at, word): (usize, &str)| {
            let cells = below.iter().map(|row| row.cell(at));
            let mut filled = cells.filter(|cell| !cell.is_empty());
            !(word.is_empty() || is_missing(word) || word.eq_ignore_ascii_case("NaN"))
                && filled.clone().count() > 1
                && filled.all(is_number)
        };
        let has_unit = first.texts().enumerate().any(is_unit);
        has_unit.then_some(first.line)
    }

    /// The records that are not empty. In an exact table, empty cells make a row too.
    pub fn records(&self) -> impl Iterator<Item = Record<'a>> + use<'a> {
        let keeps_empty = self.body.is_exact || self.keeps_empty_cell;
        self.body
            .clone()
            .filter(move |record| record.width() > 0 || (keeps_empty && record.text.contains('"')))
    }

    /// The warning for a header that may be a row of data.
    #[must_use]
    pub fn header_warning(&self) -> Option<&'static str> {
        let has_number = self.names.iter().any(|name| Reading::of(name).is_number());
        (has_number && !self.body.is_exact)
            .then_some("the first row has a number, but is taken as the names of the columns")
    }

    /// Checks the shape of a record.
    ///
    /// # Errors
    /// If one of its cells may be in the wrong column.
    pub fn check(&self, record: &Record<'_>) -> Result<(), String> {
        self.check_quotes(record)?;
        let (cells, columns) = (record.cells.len(), self.names.len());
        if record.width() <= columns {
            return Ok(());
        }
        let advice = if self.is_comment(record) {
            "remove it if it is a comment"
        } else {
            "name every column, or put quotes around a cell that contains the separator"
        };
        Err(format!(
            "this row has {cells} cells, and the header only {columns}: {advice}"
        ))
    }

    #[must_use]
    pub fn doubt(&self, record: &Record<'_>) -> Option<RowDoubt> {
        if self.body.is_exact {
            return None;
        }
        if record.texts().eq(&self.header) {
            return Some(RowDoubt::RepeatsHeader);
        }
        if self.is_comment(record) {
            return Some(RowDoubt::Comment);
        }
        if self.covers_rows(record) {
            return Some(RowDoubt::Quotes);
        }
        let label = record.texts().find(|cell| !cell.is_empty())?;
        if Summary::of(label).is_some() {
            return Some(RowDoubt::Total);
        }
        (self.units_line == Some(record.line)).then_some(RowDoubt::Units)
    }

    /// Checks that no two quotes of plain TSV have made one record of several rows. Text has commas
    /// often enough, but hardly ever tabs and line breaks in one cell.
    ///
    /// # Errors
    /// If its first and its last line would each be a whole row without quotes.
    pub fn check_quotes(&self, record: &Record<'_>) -> Result<(), String> {
        let is_row = |line: &str| line.split('\t').count() >= self.names.len();
        let lines = record
            .text
            .split_once('\n')
            .zip(record.text.rsplit_once('\n'));
        let has_rows = lines.is_some_and(|((first, _), (_, last))| is_row(first) && is_row(last));
        if self.body.separator == b'\t' && has_rows {
            return Err(CLOSED_LATER.to_owned());
        }
        Ok(())
    }

    /// Whether a record has several lines, each of which would be a whole row without quotes.
    fn covers_rows(&self, record: &Record<'_>) -> bool {
        let separator = char::from(self.body.separator);
        let is_row =
            |line: &str| line.is_empty() || line.split(separator).count() == self.names.len();
        self.names.len() > 1 && record.text.contains('\n') && record.text.lines().all(is_row)
    }

    /// Whether an earlier stage has written this table. See [`is_exact`].
    #[must_use]
    pub const fn is_exact(&self) -> bool {
        self.body.is_exact
    }

    /// Whether the separator shows that a comma within a cell is no decimal mark. The cells of an
    /// earlier stage may come from any table.
    #[must_use]
    pub const fn excludes_decimal_commas(&self) -> bool {
        self.body.separator == b',' && !self.body.is_exact
    }

    /// Whether the table has one column, although most of its rows seem to have several.
    #[must_use]
    pub fn may_have_more_columns(&self) -> bool {
        let is_uncut = |record: &Record<'_>| {
            let cell = record.text;
            // Prose has a space after its commas.
            let has_separator = cell.contains([',', ';', '\t', '|']) && !cell.contains(", ");
            has_separator && !cell.starts_with('"') && Reading::of(cell) == Reading::Text
        };
        let rows = || self.records().take(SAMPLE_ROWS);
        self.names.len() == 1 && 2 * rows().filter(is_uncut).count() > rows().count()
    }

    /// Whether a record may be a comment line, or the fence of a code block in Markdown.
    #[must_use]
    pub fn is_comment(&self, record: &Record<'_>) -> bool {
        let first = record.cell(0);
        // Spreadsheets write errors such as `#DIV/0!` and `#NAME?`.
        let is_error =
            || is_missing(first) || (first.ends_with(['!', '?']) && !first.contains(' '));
        let has_hash = record.text.starts_with('#')
            && (first.starts_with("# ") || !(self.has_hash_values || is_error()));
        has_hash || record.text == "```"
    }

    /// For each column, whether at least half of its filled cells in the first rows are numbers.
    #[must_use]
    pub fn number_columns(&self) -> Vec<bool> {
        let mut counts = vec![(0, 0); self.names.len()];
        for record in self.records().take(SAMPLE_ROWS) {
            for (cell, (numbers, filled)) in record.texts().zip(&mut counts) {
                *numbers += usize::from(Reading::of(cell).is_number());
                *filled += usize::from(!cell.is_empty());
            }
        }
        let has_numbers = |(numbers, filled)| numbers > 0 && 2 * numbers >= filled;
        counts.into_iter().map(has_numbers).collect()
    }
}

fn names(header: &[String]) -> Vec<String> {
    let mut counts = BTreeMap::new();
    let name = |(cell, number): (&String, usize)| {
        let words: Vec<&str> = cell.split_whitespace().collect();
        let written = match words.as_slice() {
            [] => format!("column {number}"),
            words => words.join(" "),
        };
        let mut name = written.clone();
        while counts.contains_key(&name) {
            let count = counts.entry(written.clone()).or_insert(1_usize);
            *count += 1;
            name = format!("{written} ({count})");
        }
        counts.insert(name.clone(), 1);
        name
    };
    header.iter().zip(1..).map(name).collect()
}
