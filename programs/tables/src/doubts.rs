//! Finds rows that may not be data, and a first row that may not be the header. The submitter looks
//! for both before it posts a table, so programs need not.

use crate::SAMPLE_ROWS;
use crate::column_type::{ColumnType, is_gap};
use crate::number::Reading;
use crate::record::{Cell, Record};
use crate::row_kind::{Summary, is_comment, is_missing};
use crate::table::Table;
use crate::typed::is_typed_row;

/// A first cell with so many words and nothing beside it is a note.
const NOTE_WORDS: usize = 6;

/// What a row is, if not data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RowDoubt {
    /// It is certainly a comment or a copy of the header.
    NoData,
    Comment,
    Total,
    /// Units, or more names.
    Units,
    /// Such as `(2 rows)` or `Source: …`.
    Note,
    /// Two quotes in different rows may have made one cell of these rows.
    Quotes,
    /// It has more cells than the header.
    TooWide,
}

/// Why the first row may not be the header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeaderDoubt {
    /// It has numbers or dates, like the rows below.
    Data,
    /// Half of the columns with data have no name.
    Title,
    /// It has no separator, although most rows have one.
    OneColumn,
}

/// What the beginning of a table says about all its rows.
#[derive(Debug, Clone)]
pub struct RowCheck {
    header: Vec<String>,
    pub separator: u8,
    has_hash_values: bool,
    quotes_sparingly: bool,
    is_typed: bool,
    /// Line of the first row, if it looks like units.
    units_line: Option<usize>,
}

impl RowCheck {
    #[must_use]
    pub fn of(table: &Table<'_>) -> Self {
        Self {
            header: table.header.clone(),
            separator: table.body.separator,
            has_hash_values: table.has_hash_values,
            quotes_sparingly: table.quotes_sparingly(),
            is_typed: table.typed_header.is_some(),
            units_line: find_units(table),
        }
    }

    /// The check for later chunks, whose first row is like any other.
    #[must_use]
    pub fn below_first_rows(self) -> Self {
        Self {
            units_line: None,
            ..self
        }
    }

    /// Whether the line with this number is a whole row of data. That is faster to see than
    /// [`doubt`](Self::doubt), which must be asked if the answer is no.
    #[must_use]
    pub fn is_plain_row(&self, number: usize, line: &str) -> bool {
        let mut cells = line.split(char::from(self.separator));
        let label = cells.next().unwrap_or_default().trim();
        !line.contains('"')
            && cells.count() + 1 == self.header.len()
            && self.units_line != Some(number)
            && self.header.first().is_some_and(|name| name != label)
            && !(label.is_empty() || may_label_other_row(label) || is_note(label))
    }

    #[must_use]
    pub fn doubt(&self, record: &Record<'_>) -> Option<RowDoubt> {
        let label = record.cells.iter().find(|cell| !cell.text.is_empty())?;
        let columns = self.header.len();
        // A result would have quotes around such a label, so somebody has added this row.
        let is_added = !label.is_quoted && may_label_other_row(&label.text);
        if self.is_typed && !is_added && is_typed_row(record, columns) {
            return None;
        }

        let is_short = record.cells.len() < columns;
        if record.text == "```" || (columns > 1 && record.texts().eq(&self.header)) {
            return Some(RowDoubt::NoData);
        }
        if is_comment(record, self.has_hash_values) {
            // Titles and tickets begin like `#1`.
            let is_number = label.text.chars().nth(1).is_some_and(char::is_numeric);
            match (is_short, is_number) {
                (true, false) => return Some(RowDoubt::NoData),
                (false, true) => {}
                _ => return Some(RowDoubt::Comment),
            }
        }
        if record.width() > columns {
            return Some(RowDoubt::TooWide);
        }
        if self.covers_rows(record) {
            return Some(RowDoubt::Quotes);
        }

        // Our own results have quotes around a value such as `total`.
        let is_value = label.is_quoted && self.quotes_sparingly && !needs_quotes(&label.text);
        if !is_value && is_total(label, record) {
            return Some(RowDoubt::Total);
        }
        let is_alone = record.width() == 1 && columns > 1;
        if (is_alone && is_short) || ((is_alone || is_short) && is_note(record.cell(0))) {
            return Some(RowDoubt::Note);
        }
        (self.units_line == Some(record.line)).then_some(RowDoubt::Units)
    }

    /// Whether a record has several lines, each of which would be a whole row without quotes.
    fn covers_rows(&self, record: &Record<'_>) -> bool {
        let columns = self.header.len();
        let is_row = |line: &str| {
            line.is_empty() || line.split(char::from(self.separator)).count() == columns
        };
        columns > 1 && record.text.contains('\n') && record.text.lines().all(is_row)
    }
}

/// Whether a first cell may make its row look like a total or a comment.
#[must_use]
pub fn may_label_other_row(cell: &str) -> bool {
    cell.starts_with(['#', '`']) || Summary::of(cell).is_some()
}

/// Whether a text would be read as something else without quotes.
#[must_use]
pub fn needs_quotes(text: &str) -> bool {
    let is_boolean = text.eq_ignore_ascii_case("true") || text.eq_ignore_ascii_case("false");
    is_boolean
        || Reading::of(text).is_number()
        || ColumnType::Number.read(text).is_some()
        || text.trim() != text
        || text.contains([',', ';', '\t', '"', '\n', '\r'])
}

/// A row such as `Total Recall,Verhoeven,1990` has more words than its label, and is data.
fn is_total(label: &Cell<'_>, record: &Record<'_>) -> bool {
    let is_word = |cell: &&str| {
        cell.contains(char::is_alphabetic) && !is_gap(cell) && !Reading::of(cell).is_number()
    };
    let has_figure = || record.text.contains(char::is_numeric);
    match Summary::of(&label.text) {
        Some(Summary::Named) => has_figure(),
        Some(Summary::Possible) => has_figure() && record.texts().filter(is_word).count() == 1,
        None => false,
    }
}

/// Whether a first cell with nothing beside it looks like a remark.
#[must_use]
pub fn is_note(cell: &str) -> bool {
    cell.starts_with(['(', '*'])
        || cell.ends_with(':')
        || cell.contains(": ")
        || cell.contains('：')
        || cell.split(' ').nth(NOTE_WORDS - 1).is_some()
}

/// The line of the first row, if it has no number, and a word above nothing but numbers.
fn find_units(table: &Table<'_>) -> Option<usize> {
    let mut rows = table.records().take(SAMPLE_ROWS);
    let first = rows.next().filter(|row| !row.texts().any(is_number))?;
    let below: Vec<_> = rows.collect();

    // A dash is a missing value in a row with a label, and the lack of a unit otherwise.
    let has_label = !first.cell(0).is_empty();
    let is_unit = |(at, word): (usize, &str)| {
        let is_absent = word.is_empty() || is_missing(word) || (has_label && is_gap(word));
        !is_absent && count_if_all(&below, at, is_number) > 1
    };
    let has_unit = first.texts().enumerate().any(is_unit);
    has_unit.then_some(first.line)
}

impl HeaderDoubt {
    #[must_use]
    pub fn of(table: &Table<'_>) -> Option<Self> {
        let rows: Vec<_> = table.records().take(SAMPLE_ROWS).collect();
        if is_data(table, &rows) || is_data_between_spaces(table, &rows) {
            Some(Self::Data)
        } else if is_title(table, &rows) {
            Some(Self::Title)
        } else {
            has_uncut_rows(table, &rows).then_some(Self::OneColumn)
        }
    }
}

/// Whether a number or a date stands above others, and no word does. So `id,400,410` is a header
/// above numbered rows.
fn is_data(table: &Table<'_>, rows: &[Record<'_>]) -> bool {
    let is_value = |cell: &str| is_number(cell) || is_date(cell);
    let is_like_column = |(at, name): (usize, &Cell<'_>)| {
        let is_kind: &dyn Fn(&str) -> bool = match &*name.text {
            // A year above other numbers names them.
            year if is_year(year) => &is_year,
            number if is_number(number) => &is_number,
            date if is_date(date) => &is_date,
            _ => return false,
        };
        // So does a quoted number above bare ones.
        let cells = rows.iter().filter_map(|row| row.cells.get(at));
        let mut alike = cells.filter(|cell| cell.is_quoted || !name.is_quoted);
        alike.any(|cell| is_kind(&cell.text))
    };
    let is_word_above_values = |(at, name): (usize, &Cell<'_>)| {
        // pandas leaves the cell above its row numbers empty.
        let is_word = (at == 0 && name.text.is_empty()) || !is_gap(&name.text);
        is_word && !is_value(&name.text) && count_if_all(rows, at, is_value) > 0
    };

    let names = || table.header_cells.iter().enumerate();
    names().any(is_like_column) && !names().any(is_word_above_values) && !has_years(table)
}

/// Whether a single column has rows such as `Ulm 3.5 12`, and its header is one of them: it has
/// numbers in the same places as most rows. `Rain 2024` is a name.
fn is_data_between_spaces(table: &Table<'_>, rows: &[Record<'_>]) -> bool {
    let [name] = table.header.as_slice() else {
        return false;
    };
    let is_value = |word: &str| is_number(word) || is_date(word);
    let places = || name.split_whitespace().enumerate();
    let is_like_header = |row: &&Record<'_>| {
        let words: Vec<&str> = row.cell(0).split_whitespace().collect();
        let mut values = places().filter(|(_, word)| is_value(word));
        words.len() > 1
            && values.all(|(at, _)| {
                words
                    .get(at)
                    .is_some_and(|word| is_value(word) || is_gap(word))
            })
    };
    places().any(|(_, word)| is_value(word) && !is_year(word))
        && 2 * rows.iter().filter(is_like_header).count() > rows.len()
}

fn is_year(cell: &str) -> bool {
    matches!(cell.parse::<u16>(), Ok(1800..=2200))
}

/// Whether the numbers of a header are years in order, as in `place,2022,2023,2024`.
fn has_years(table: &Table<'_>) -> bool {
    let numbers = table.header.iter().filter(|name| is_number(name));
    let years: Vec<u16> = numbers.map(|name| name.parse().unwrap_or(0)).collect();
    years.len() > 2
        && years.iter().all(|year| (1800..=2200).contains(year))
        && years.is_sorted_by(|one, next| one < next)
}

/// pandas and R leave the first cell empty on purpose.
fn is_title(table: &Table<'_>, rows: &[Record<'_>]) -> bool {
    let has_data = |at: &usize| rows.iter().any(|row| !row.cell(*at).is_empty());
    let is_unnamed = |at: &usize| table.header.get(*at).is_some_and(String::is_empty);
    let unnamed = (1..table.header.len()).filter(is_unnamed);
    let named = table.header.iter().filter(|name| !name.is_empty());
    unnamed.filter(has_data).count() >= named.count().max(1)
}

fn has_uncut_rows(table: &Table<'_>, rows: &[Record<'_>]) -> bool {
    let is_uncut = |record: &&Record<'_>| {
        let cell = record.text;
        // Prose has a space after its commas.
        let has_separator = cell.contains([',', ';', '\t', '|']) && !cell.contains(", ");
        has_separator && !cell.starts_with('"') && Reading::of(cell) == Reading::Text
    };
    table.names.len() == 1 && 2 * rows.iter().filter(is_uncut).count() > rows.len()
}

/// The number of values in a column, or 0 unless all are of this kind.
fn count_if_all(rows: &[Record<'_>], at: usize, is_kind: impl Fn(&str) -> bool) -> usize {
    let cells = rows.iter().map(|row| row.cell(at));
    let values = cells.filter(|cell| !is_gap(cell));
    if values.clone().all(is_kind) {
        values.count()
    } else {
        0
    }
}

fn is_number(cell: &str) -> bool {
    Reading::of(cell).is_number()
}

fn is_date(cell: &str) -> bool {
    let fits = |order: ColumnType| order.read(cell).is_some();
    !is_gap(cell) && (fits(ColumnType::DayFirst) || fits(ColumnType::MonthFirst))
}
