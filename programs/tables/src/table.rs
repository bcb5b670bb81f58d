//! A text that begins with its header: the names of its columns, its rows, and their shape.

use crate::SAMPLE_ROWS;
use crate::doubts::{may_label_other_row, needs_quotes};
use crate::number::Reading;
use crate::record::{Cell, Record, Records, is_exact};
use crate::row_kind::is_comment;
use crate::separator::separator_of;
use crate::typed::{self, is_typed_header, typed_separator};
use std::collections::BTreeMap;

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
    pub(crate) has_hash_values: bool,
    pub(crate) header_cells: Vec<Cell<'a>>,
    /// Whether a row of missing values counts, if its quotes show that it is one.
    keeps_gaps: bool,
    /// The text of the header, if it is that of a typed table.
    pub(crate) typed_header: Option<&'a str>,
}

impl<'a> Table<'a> {
    #[must_use]
    pub fn new(text: &'a str) -> Self {
        if is_exact(text) {
            let mut records = Records::new(text, b',');
            records.is_exact = true;
            return Self::of_records(records);
        }
        let separator = typed_separator(text).unwrap_or_else(|| separator_of(text));
        Self::with_separator(text, separator)
    }

    #[must_use]
    pub fn with_separator(text: &'a str, separator: u8) -> Self {
        Self::of_records(Records::new(text, separator))
    }

    fn of_records(mut body: Records<'a>) -> Self {
        let first = body.next();
        let header = first.iter().flat_map(Record::texts);
        let header: Vec<String> = header.map(str::to_owned).collect();
        let may_be_typed = matches!(body.separator, b',' | b'\t') && !body.is_exact;
        let typed_header = first
            .as_ref()
            .filter(|first| may_be_typed && is_typed_header(first))
            .map(|first| first.text);
        let mut table = Self {
            names: names(&header),
            header,
            body,
            has_hash_values: false,
            header_cells: first.map_or_default(|first| first.cells),
            keeps_gaps: false,
            typed_header,
        };
        let has_hash = |row: Record<'_>| row.cell(0).chars().next().is_none_or(|char| char == '#');
        table.has_hash_values = table.records().take(SAMPLE_ROWS).all(has_hash);
        table
    }

    /// The table as functions on values read it: `""` in a single column is a row too, and so is `"",,`.
    /// Only they read a typed table as such.
    #[must_use]
    pub fn for_values(mut self) -> Self {
        self.keeps_gaps = true;
        if self.is_typed() {
            self.names = typed::names(&self.header_cells);
        }
        self
    }

    /// Whether it is read as a result file whose cells state their types.
    #[must_use]
    pub const fn is_typed(&self) -> bool {
        self.keeps_gaps && self.typed_header.is_some()
    }

    /// The records that are not empty. In an exact table, empty cells make a row too.
    pub fn records(&self) -> impl Iterator<Item = Record<'a>> + use<'a> {
        let keeps_gaps = self.keeps_gaps;
        let is_typed = self.is_typed();
        let keeps_quoted = self.body.is_exact || (keeps_gaps && self.names.len() == 1);
        self.body.clone().filter(move |record| {
            record.width() > 0
                || (is_typed && record.cells.len() > 1)
                || (keeps_quoted && record.text.contains('"'))
                || (keeps_gaps && record.is_row_of_gaps())
        })
    }

    /// Whether the table has quotes only where they change the meaning, as our own results do.
    #[must_use]
    pub fn quotes_sparingly(&self) -> bool {
        let is_needless = |cell: &Cell<'_>| {
            cell.is_quoted && !needs_quotes(&cell.exact_text()) && !may_label_other_row(&cell.text)
        };
        let is_needless_name = |name: &Cell<'_>| name.is_quoted && !needs_quotes(&name.text);
        let mut rows = self.records().take(SAMPLE_ROWS);
        !self.is_exact()
            && (self.typed_header.is_some() || !self.header_cells.iter().any(is_needless_name))
            && !rows.any(|row| row.cells.iter().any(is_needless))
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
        Err(format!(
            "this row has {cells} cells, and the header only {columns}: name every column, or put \
            quotes around a cell that contains the separator"
        ))
    }

    /// Checks that no two quotes of plain TSV have made one record of several rows. Text has commas
    /// often enough, but hardly ever tabs and line breaks in one cell.
    fn check_quotes(&self, record: &Record<'_>) -> Result<(), String> {
        let is_row = |line: &str| line.split('\t').count() >= self.names.len();
        let lines = record
            .text
            .split_once('\n')
            .zip(record.text.rsplit_once('\n'));
        let has_rows = lines.is_some_and(|((first, _), (_, last))| is_row(first) && is_row(last));
        if self.body.separator == b'\t' && has_rows && !self.is_typed() {
            return Err(CLOSED_LATER.to_owned());
        }
        Ok(())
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

    /// Whether a record may be a comment line, or the fence of a code block in Markdown.
    #[must_use]
    pub fn is_comment(&self, record: &Record<'_>) -> bool {
        is_comment(record, self.has_hash_values)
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
