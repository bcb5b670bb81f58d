//! Reads a contributor's file as people save it, and checks each cell that a question uses.

#[cfg(test)]
mod tests;

use crate::decimal;
use crate::form::Units;
use crate::normalize::{fold, half_width};
use crate::repairs::Repairs;
use shared::sum::form::{Column, Form, Values};
use shared::sum::{FileNote, FileProblem, TableText};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use tables::{Mark, Records, Summary};

/// The header is looked for in so many rows: titles may stand above it.
const HEADER_ROWS: usize = 20;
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
        file: TableText,
        columns: &[Column],
        form: &Form,
        stated: Option<char>,
    ) -> Result<Self, FileProblem> {
        Self::read_with(file, columns, form, stated, &mut Repairs::default())
    }

    /// Like [`read`](Self::read). `repairs` decides whether a row that breaks the rules is an error.
    pub(crate) fn read_with(
        file: TableText,
        columns: &[Column],
        form: &Form,
        stated: Option<char>,
        repairs: &mut Repairs,
    ) -> Result<Self, FileProblem> {
        let TableText {
            text,
            lines_above,
            has_row_names,
        } = file;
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
        checker.has_row_like_header = body().any(|row| row.cells.len() == header.width);
        for row in body() {
            if !repairs.keeps(row.line, checker.check(&row))? {
                continue;
            }
            for reader in &mut readers {
                reader.look_for_marks(&row);
            }
        }
        let asked = tables::Marks::of_columns(readers.iter().map(|reader| reader.marks));
        // Between commas, a quoted `"7,8"` in another column is more likely a list.
        let shown = if asked.point || asked.comma || header.separator == b',' {
            asked
        } else {
            marks_of_all_columns(body(), header.width)
        };
        let marks = Marks {
            stated,
            shown: shown.only(),
            separator: header.separator,
        };
        let (mut cells, mut last_line) = (Vec::new(), 0);
        for row in body() {
            if repairs.skips(row.line, cells.len() / columns.len(), form.max_rows) {
                continue;
            }
            let read = readers.iter_mut().map(|reader| {
                let cell = reader.read(&row, marks);
                cell.or_else(|problem| repairs.clamp_cell(problem).map(|()| reader.nearest))
            });
            match read.collect::<Result<Vec<_>, _>>() {
                Ok(read) => {
                    cells.extend(read);
                    last_line = row.line;
                }
                Err(problem) => repairs.leave_out(row.line, problem)?,
            }
        }
        let notes = readers
            .into_iter()
            .flat_map(|reader| [reader.guessed, reader.rounded, reader.missing]);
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
        let comment = checker.comment.map(|line| FileNote::MaybeComment { line });
        table.notes.extend(comment);
        if has_row_names {
            table.notes.push(FileNote::RowNames);
        }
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

fn marks_of_all_columns(rows: impl Iterator<Item = Row>, width: usize) -> tables::Marks {
    let mut columns = vec![tables::Marks::default(); width];
    for row in rows {
        for (cell, marks) in row.cells.iter().zip(&mut columns) {
            marks.add(cell);
        }
    }
    tables::Marks::of_columns(columns)
}

struct Row {
    line: u64,
    cells: Vec<String>,
    has_open_quote: bool,
    may_be_comment: bool,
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
    let table = tables::Table::with_separator(text, separator);
    let rows = Records::new(text, separator).map(move |record| Row {
        line: lines_above + record.line as u64,
        cells: record.texts().map(str::to_owned).collect(),
        // The first quote of a later row may have closed it.
        has_open_quote: record.has_open_quote
            || (record.text.contains('\n') && record.text.matches('"').count() % 2 == 1),
        may_be_comment: table.is_comment(&record),
        is_empty_cell: record.text.trim() == "\"\"",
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
        let candidates = b",;\t".iter().copied().flat_map(|separator| {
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
    /// The first row that may sum up others.
    summary: Option<u64>,
    /// The first row that may be a comment.
    comment: Option<u64>,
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
            summary: None,
            comment: None,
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
        if row.cells.len() > width && self.header.separator == b',' && self.has_row_like_header {
            return Err(FileProblem::TooManyCells { line });
        }
        let label = fold(
            row.label()
                .map_or("", |cell| cell.trim_end_matches([':', '：'])),
        );
        if !self.choices.contains(&label) {
            match Summary::of(&label) {
                Some(Summary::Named) => return Err(FileProblem::TotalRow { line }),
                Some(Summary::Possible) => self.summary = self.summary.or(Some(line)),
                None if row.may_be_comment => self.comment = self.comment.or(Some(line)),
                None => {}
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
    shown: Option<Mark>,
    separator: u8,
}

struct ColumnReader<'a> {
    column: &'a Column,
    place: usize,
    choices: BTreeMap<String, i64>,
    /// Decimal marks of the numbers that have one reading.
    marks: tables::Marks,
    guessed: Option<FileNote>,
    rounded: Option<FileNote>,
    missing: Option<FileNote>,
    /// The value in range that is nearest to the last number.
    nearest: Cell,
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
            marks: tables::Marks::default(),
            guessed: None,
            rounded: None,
            missing: None,
            nearest: None,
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
        if self.choices.is_empty() {
            self.marks.add(cell);
        }
    }

    fn read(&mut self, row: &Row, of_table: Marks) -> Result<Cell, FileProblem> {
        let (line, cell, column) = (row.line, &*self.cell(row), &self.column.name);
        match &self.column.values {
            _ if cell.is_empty() && self.column.optional => Ok(None),
            _ if self.column.optional
                && tables::is_missing(cell)
                && !self.choices.contains_key(&fold(cell)) =>
            {
                self.missing.get_or_insert_with(|| FileNote::Missing {
                    line,
                    column: column.clone(),
                    cell: cell.to_owned(),
                });
                Ok(None)
            }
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
                if self.marks.point && self.marks.comma {
                    return Err(FileProblem::TwoReadings {
                        line,
                        column: column(),
                        cell: quoted(cell),
                    });
                }
                let shown = self.marks.only().or(of_table.shown);
                let usual = Mark::usual(of_table.separator);
                let exact = if shown.unwrap_or(usual) == Mark::Point {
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
        self.nearest = range.clamp(exact).try_into().ok();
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
