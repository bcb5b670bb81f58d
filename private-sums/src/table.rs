//! Reads a contributor's file as people save it, and checks each cell that a question uses.

#[cfg(test)]
mod tests;

use crate::decimal;
use crate::form::Units;
use crate::normalize::{fold, half_width};
use shared::job::input::InputCutter;
use shared::program::function::TABLE_SPLIT;
use shared::sum::form::{Column, Form, Values};
use shared::sum::{FileNote, FileProblem};
use shared::text::csv::records_with_text;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

const MAX_FILE_MIB: u32 = 256;
/// Most text of a file, bytes. It is held in memory.
pub const MAX_FILE_BYTES: u32 = MAX_FILE_MIB << 20;
/// `InputCutter` reads 256 KiB at a time, and then finds the end.
const MAX_PIECES: u32 = MAX_FILE_MIB * 4 + 1;
/// The header is looked for in so many rows: titles may stand above it.
const HEADER_ROWS: usize = 20;
/// First cells of rows that add up other rows.
const TOTALS: [&str; 12] = [
    "total",
    "totals",
    "grand total",
    "subtotal",
    "sum",
    "summe",
    "gesamt",
    "合计",
    "总计",
    "gesamtergebnis",
    "汇总",
    "小计",
];
/// Words that suggest such a row, but may also be data.
const SUMMARIES: [&str; 6] = [
    "average",
    "mean",
    "ergebnis",
    "mittelwert",
    "平均",
    "平均值",
];
/// Most characters of a file that a message quotes.
const QUOTED_CHARS: usize = 200;

/// A number in units of its last decimal, or the position of a choice. `None` if it is empty.
pub(crate) type Cell = Option<i64>;

/// The checked cells of the columns that were asked for, row after row.
#[derive(Debug)]
pub(crate) struct Table {
    cells: Vec<Cell>,
    width: usize,
    pub(crate) notes: Vec<FileNote>,
}

impl Table {
    /// `columns` are one or more of the form's. `stated` is the decimal mark, if the user has named one.
    pub(crate) fn read(
        file: impl Read,
        columns: &[Column],
        form: &Form,
        stated: Option<char>,
    ) -> Result<Self, FileProblem> {
        let (text, lines_above) = text_of(file)?;
        let header = Header::find(&text, lines_above, columns)?;
        let body = || {
            let rows = rows(&text, header.separator, lines_above);
            rows.filter(|row| {
                row.line > header.line && (header.width == 1 || row.label().is_some())
            })
        };
        let readers = columns.iter().zip(&header.places);
        let mut readers: Vec<_> = readers
            .map(|(column, place)| ColumnReader::new(column, *place))
            .collect();
        let mut checker = RowChecker::new(&header, form);
        for row in body() {
            checker.check(&row)?;
            for reader in &mut readers {
                reader.look_for_marks(&row);
            }
        }
        let shown = |mark| readers.iter().any(|reader| reader.marks.contains(&mark));
        let marks = Marks {
            stated,
            shown: match (shown('.'), shown(',')) {
                (true, false) => Some('.'),
                (false, true) => Some(','),
                _ => None,
            },
            separator: header.separator,
        };
        let (mut cells, mut last_line) = (Vec::new(), None);
        for row in body() {
            last_line = Some(row.line);
            for reader in &mut readers {
                cells.push(reader.read(&row, marks)?);
            }
        }
        let last_line = last_line.ok_or(FileProblem::NoRows)?;
        let notes = readers
            .into_iter()
            .flat_map(|reader| [reader.guessed, reader.rounded]);
        let mut table = Self {
            cells,
            width: columns.len(),
            notes: notes.flatten().collect(),
        };
        let total = checker
            .summary
            .or_else(|| table.ends_with_sums(columns).then_some(last_line));
        table
            .notes
            .extend(total.map(|line| FileNote::MaybeTotal { line }));
        Ok(table)
    }

    /// Whether each number of the last row is the sum of several others above it.
    fn ends_with_sums(&self, columns: &[Column]) -> bool {
        let is_sum = |at: usize| {
            let cells = self
                .rows()
                .map(|row| i128::from(row.get(at).copied().flatten().unwrap_or(0)));
            let (sum, others, last) = cells.fold((0, 0, 0), |(sum, others, last), cell| {
                (sum + last, others + u32::from(last != 0), cell)
            });
            others >= 2 && last != 0 && sum == last
        };
        let numbers = columns
            .iter()
            .enumerate()
            .filter(|(_, column)| matches!(column.values, Values::Numbers(_)));
        numbers
            .map(|(at, _)| is_sum(at))
            .reduce(|one, other| one && other)
            == Some(true)
    }

    pub(crate) fn rows(&self) -> impl ExactSizeIterator<Item = &[Cell]> {
        self.cells.chunks(self.width)
    }
}

/// The text as UTF-8, and the number of lines that were left out above it.
fn text_of(file: impl Read) -> Result<(String, u64), FileProblem> {
    fn unreadable(error: impl std::fmt::Display) -> FileProblem {
        FileProblem::Unreadable(error.to_string())
    }
    let mut cutter = InputCutter::whole(&TABLE_SPLIT).map_err(unreadable)?;
    cutter.open("", file).map_err(unreadable)?;
    let (mut bytes, mut pieces) = (Vec::new(), 0);
    while cutter.read_on(|text| bytes = text).map_err(unreadable)? {
        pieces += 1;
        if pieces > MAX_PIECES {
            return Err(FileProblem::TooLarge(MAX_FILE_MIB));
        }
    }
    let lines_above = cutter
        .take_places()
        .first()
        .map_or(0, |place| place.lines_above);
    let text = String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned());
    Ok((text, lines_above))
}

struct Row {
    line: u64,
    cells: Vec<String>,
    has_open_quote: bool,
    /// Whether it is `""`, which is how an empty cell of a single column is saved.
    is_empty_cell: bool,
}

impl Row {
    /// Its first cell that is not empty.
    fn label(&self) -> Option<&String> {
        self.cells.iter().find(|cell| !cell.is_empty())
    }
}

/// The rows that are not empty.
fn rows(text: &str, separator: u8, lines_above: u64) -> impl Iterator<Item = Row> {
    let count = |text: &[u8], byte| text.split(|found| *found == byte).count() as u64 - 1;
    let rows =
        records_with_text(text, separator).scan(lines_above + 1, move |next, (cells, text)| {
            let record = text.trim_ascii_start();
            let line = *next + count(text, b'\n') - count(record, b'\n');
            *next += count(text, b'\n');
            let has_open_quote =
                count(record, b'"') % 2 == 1 && record.trim_ascii().contains(&b'\n');
            Some(Row {
                line,
                cells,
                has_open_quote,
                is_empty_cell: record.trim_ascii() == b"\"\"",
            })
        });
    rows.filter(|row| row.label().is_some() || row.is_empty_cell)
}

struct Header {
    line: u64,
    separator: u8,
    width: usize,
    /// Place of each column that was asked for.
    places: Vec<usize>,
}

impl Header {
    /// The first row that names most of the columns, with the separator that makes it widest.
    fn find(text: &str, lines_above: u64, columns: &[Column]) -> Result<Self, FileProblem> {
        let wanted: Vec<String> = columns.iter().map(|column| fold(&column.name)).collect();
        // Of equal ones `max_by_key` takes the last. So a single column is cut only at tabs.
        let candidates = [b',', b';', b'\t'].into_iter().flat_map(|separator| {
            let first = rows(text, separator, lines_above).take(HEADER_ROWS);
            first.map(move |row| (separator, row))
        });
        let best = candidates.max_by_key(|(_, row)| {
            let names: Vec<String> = row.cells.iter().map(|cell| fold(cell)).collect();
            let found = wanted.iter().filter(|name| names.contains(name)).count();
            (found, std::cmp::Reverse(row.line), names.len())
        });
        let (separator, Row { line, cells, .. }) = best.ok_or(FileProblem::NoRows)?;
        let places = columns.iter().zip(&wanted).map(|(column, name)| {
            let mut places = cells
                .iter()
                .enumerate()
                .filter(|(_, cell)| fold(cell) == *name);
            let column = column.name.clone();
            match (places.next(), places.next()) {
                (Some((place, _)), None) => Ok(place),
                (Some(_), Some(_)) => Err(FileProblem::ColumnTwice { line, column }),
                _ if !name.is_ascii() && cells.iter().any(|cell| is_damaged(cell)) => {
                    Err(FileProblem::NotUtf8 { line })
                }
                _ => Err(FileProblem::NoColumn {
                    line,
                    column,
                    found: quoted(&cells.join(", ")),
                }),
            }
        });
        Ok(Self {
            line,
            separator,
            width: cells.len(),
            places: places.collect::<Result<_, _>>()?,
        })
    }
}

/// Checks the shape of each row, and looks for rows that sum up others.
struct RowChecker<'a> {
    header: &'a Header,
    form: &'a Form,
    /// Those of all columns of the form.
    choices: BTreeSet<String>,
    rows: u32,
    has_row_like_header: bool,
    /// The first row that is wider than the header by empty cells.
    wider: Option<u64>,
    /// The first row that may sum up others.
    summary: Option<u64>,
}

impl<'a> RowChecker<'a> {
    fn new(header: &'a Header, form: &'a Form) -> Self {
        let choices = form.columns.iter().flat_map(|column| match &column.values {
            Values::Choices(choices) => choices.as_slice(),
            Values::Numbers(_) => &[],
        });
        Self {
            header,
            form,
            choices: choices.map(|choice| fold(choice)).collect(),
            rows: 0,
            has_row_like_header: false,
            wider: None,
            summary: None,
        }
    }

    fn check(&mut self, row: &Row) -> Result<(), FileProblem> {
        let (line, width) = (row.line, self.header.width);
        if row.has_open_quote {
            return Err(FileProblem::OpenQuote { line });
        }
        if row.cells.iter().skip(width).any(|cell| !cell.is_empty()) {
            return Err(FileProblem::TooManyCells { line });
        }
        // Unless all rows end so, a comma in a number may have moved the cells behind it.
        self.has_row_like_header |= row.cells.len() == width;
        if row.cells.len() > width && self.header.separator == b',' {
            self.wider.get_or_insert(line);
        }
        if let Some(line) = self.wider.filter(|_| self.has_row_like_header) {
            return Err(FileProblem::TooManyCells { line });
        }
        let label = fold(
            row.label()
                .map_or("", |cell| cell.trim_end_matches([':', '：'])),
        );
        if !self.choices.contains(&label) {
            if TOTALS.contains(&label.as_str()) {
                return Err(FileProblem::TotalRow { line });
            }
            if label
                .split(' ')
                .any(|word| TOTALS.contains(&word) || SUMMARIES.contains(&word))
            {
                self.summary.get_or_insert(line);
            }
        }
        self.rows += 1;
        if self.rows > self.form.max_rows {
            return Err(FileProblem::TooManyRows {
                line,
                most: self.form.max_rows,
            });
        }
        Ok(())
    }
}

/// What tells the decimal mark of numbers such as `1.200`, which have two readings.
#[derive(Clone, Copy)]
struct Marks {
    stated: Option<char>,
    /// The mark of all numbers of the table that have one reading.
    shown: Option<char>,
    separator: u8,
}

struct ColumnReader<'a> {
    column: &'a Column,
    place: usize,
    choices: BTreeMap<String, i64>,
    /// Decimal marks of the numbers that have one reading.
    marks: Vec<char>,
    guessed: Option<FileNote>,
    rounded: Option<FileNote>,
}

impl<'a> ColumnReader<'a> {
    fn new(column: &'a Column, place: usize) -> Self {
        let choices = match &column.values {
            Values::Choices(choices) => {
                choices.iter().map(|choice| fold(choice)).zip(0..).collect()
            }
            Values::Numbers(_) => BTreeMap::new(),
        };
        Self {
            column,
            place,
            choices,
            marks: Vec::new(),
            guessed: None,
            rounded: None,
        }
    }

    fn cell<'r>(&self, row: &'r Row) -> Cow<'r, str> {
        let cell = row.cells.get(self.place).map_or("", String::as_str);
        match self.column.values {
            Values::Numbers(_) => half_width(cell),
            Values::Choices(_) => cell.into(),
        }
    }

    fn look_for_marks(&mut self, row: &Row) {
        let cell = &*self.cell(row);
        if !self.choices.is_empty() || !cell.contains(['.', ',']) {
            return;
        }
        let mark = match (decimal::parse(cell, '.'), decimal::parse(cell, ',')) {
            (Some(_), None) => '.',
            (None, Some(_)) => ',',
            _ => return,
        };
        if !self.marks.contains(&mark) {
            self.marks.push(mark);
        }
    }

    fn read(&mut self, row: &Row, of_table: Marks) -> Result<Cell, FileProblem> {
        let (line, cell, column) = (row.line, &*self.cell(row), &self.column.name);
        match &self.column.values {
            _ if cell.is_empty() && self.column.optional => Ok(None),
            _ if cell.is_empty() => Err(FileProblem::Empty {
                line,
                column: column.clone(),
            }),
            _ if is_damaged(cell) => Err(FileProblem::NotUtf8 { line }),
            Values::Numbers(range) => self
                .number(line, cell, Units::of(*range), of_table)
                .map(Some),
            Values::Choices(choices) => {
                let choice = self.choices.get(&fold(cell)).copied();
                choice.map(Some).ok_or_else(|| FileProblem::NoChoice {
                    line,
                    column: column.clone(),
                    cell: quoted(cell),
                    choices: quoted(&choices.join(", ")),
                })
            }
        }
    }

    fn number(
        &mut self,
        line: u64,
        cell: &str,
        range: Units,
        of_table: Marks,
    ) -> Result<i64, FileProblem> {
        let column = || self.column.name.clone();
        let exact = match (
            of_table.stated,
            decimal::parse(cell, '.'),
            decimal::parse(cell, ','),
        ) {
            (Some(mark), ..) => decimal::parse(cell, mark),
            (None, Some(point), Some(comma)) if point != comma => {
                let shown = match self.marks.as_slice() {
                    [] => of_table.shown,
                    [mark] => Some(*mark),
                    _ => {
                        return Err(FileProblem::TwoReadings {
                            line,
                            column: column(),
                            cell: quoted(cell),
                        });
                    }
                };
                // Spreadsheets separate cells by semicolons where the comma is the decimal mark.
                let usual = if of_table.separator == b';' { ',' } else { '.' };
                let exact = if shown.unwrap_or(usual) == '.' {
                    point
                } else {
                    comma
                };
                let is_plain = of_table.separator == b',' && !cell.contains(',');
                if !shown.map_or(is_plain, |mark| mark == usual) {
                    self.guessed.get_or_insert_with(|| FileNote::Guessed {
                        line,
                        column: column(),
                        cell: quoted(cell),
                        value: decimal::format_short(exact, decimal::EXACT),
                    });
                }
                Some(exact)
            }
            (None, point, comma) => point.or(comma),
        };
        let exact = exact.ok_or_else(|| FileProblem::NotNumber {
            line,
            column: column(),
            cell: quoted(cell),
        })?;
        if exact % decimal::step(range.decimals) != 0 {
            self.rounded.get_or_insert_with(|| FileNote::Rounded {
                line,
                column: column(),
                decimals: range.decimals,
            });
        }
        let units = range.round(exact).and_then(|units| units.try_into().ok());
        units.ok_or_else(|| FileProblem::OutOfRange {
            line,
            column: column(),
            cell: quoted(cell),
            min: range.text(range.min),
            max: range.text(range.max),
        })
    }
}

fn is_damaged(cell: &str) -> bool {
    cell.contains(char::REPLACEMENT_CHARACTER)
}

fn quoted(text: &str) -> String {
    match text.char_indices().nth(QUOTED_CHARS) {
        Some((end, _)) => format!("{}…", text.split_at(end).0),
        None => text.to_owned(),
    }
}
