//! A column in a file of parameters: its decimal mark, whether it has texts, and what is doubtful.
//! All of that follows from the whole file.

use super::number;
use crate::input::TableDoubt;
use std::borrow::Cow;
use tables::{Commas, Mark, Marks, NO_SEPARATOR, Reading, Record, Table};

/// What people and spreadsheets write for booleans in several languages, in lower case.
const WORDS_FOR_FALSE: [&str; 10] = [
    "no", "n", "f", "off", "nein", "falsch", "faux", "falso", "否", "假",
];
const WORDS_FOR_TRUE: [&str; 11] = [
    "yes",
    "y",
    "t",
    "on",
    "ja",
    "wahr",
    "vrai",
    "verdadero",
    "vero",
    "是",
    "真",
];

/// How a file writes its values.
#[derive(Clone, Copy)]
pub(super) struct Style {
    separator: u8,
    marks: Marks,
    /// Some programs put quotes around every value. Then they say nothing about its type.
    quotes_keep_texts: bool,
    /// The CSV of a workbook has quotes only around text cells.
    is_workbook: bool,
}

impl Style {
    /// Also tells each column which decimal marks it shows.
    pub(super) fn of(
        columns: &mut [ParameterColumn<'_>],
        table: &Table<'_>,
        is_header_quoted: bool,
        is_workbook: bool,
    ) -> Self {
        let separator = table.body.separator;
        let mut style = Self {
            separator,
            marks: Marks::default(),
            is_workbook,
            quotes_keep_texts: is_workbook
                || columns.iter().any(ParameterColumn::has_bare_number)
                || has_bare_row_numbers(table)
                || (separator == NO_SEPARATOR && !is_header_quoted),
        };
        for column in &mut *columns {
            for value in column
                .values
                .iter()
                .filter(|value| !style.is_literal(value))
            {
                column.marks.add(&value.text);
            }
        }
        style.marks = Marks::of_columns(columns.iter().map(|column| column.marks));
        style
    }

    /// Whether a point or comma in this value is left as it is.
    fn is_literal(self, value: &Value<'_>) -> bool {
        // In a single column, quotes show that the comma is the file's separator. Elsewhere some
        // programs put them around every decimal comma.
        let is_text = || self.quotes_keep_texts && !value.text.contains(',');
        self.separator == b',' || (value.is_quoted && (self.separator == NO_SEPARATOR || is_text()))
    }
}

/// Whether an unnamed first column numbers the rows without quotes, as pandas does.
fn has_bare_row_numbers(table: &Table<'_>) -> bool {
    let is_numbered = |record: Record<'_>| {
        let first = record.cells.first();
        first.is_some_and(|cell| !cell.is_quoted && is_number(&cell.text))
    };
    table.header.first().is_some_and(String::is_empty) && table.records().all(is_numbered)
}

struct Value<'a> {
    text: Cow<'a, str>,
    is_quoted: bool,
}

pub(super) struct ParameterColumn<'a> {
    pub(super) name: String,
    place: usize,
    /// One for each row.
    values: Vec<Value<'a>>,
    marks: Marks,
    /// The first row in which a decimal comma became a point.
    first_converted: Option<usize>,
}

impl<'a> ParameterColumn<'a> {
    pub(super) fn new(name: String, place: usize) -> Self {
        Self {
            name,
            place,
            values: Vec::new(),
            marks: Marks::default(),
            first_converted: None,
        }
    }

    pub(super) fn push(&mut self, record: &Record<'a>) {
        let cell = record.cells.get(self.place);
        self.values.push(Value {
            text: cell.map(|cell| cell.text.clone()).unwrap_or_default(),
            is_quoted: cell.is_some_and(|cell| cell.is_quoted),
        });
    }

    pub(super) fn value(&self, row: usize) -> &str {
        self.values.get(row).map_or("", |value| &value.text)
    }

    fn has_bare_number(&self) -> bool {
        let mut bare = self.values.iter().filter(|value| !value.is_quoted);
        bare.any(|value| Reading::of(&value.text).is_number())
    }

    /// Makes `0.5` of `0,5`. Fails with the row of a value that can be read in two ways.
    pub(super) fn use_decimal_points(&mut self, style: Style) -> Result<(), (usize, String)> {
        let commas = self.marks.commas(style.marks, style.separator);
        if commas == Commas::Lists {
            return Ok(());
        }
        let mark = self.marks.choose(style.marks, style.separator).mark;
        for (row, value) in self.values.iter_mut().enumerate() {
            if style.is_literal(value) {
                continue;
            }
            let (text, reading) = (&*value.text, Reading::of(&value.text));
            let with_point = match reading {
                Reading::One(Mark::Comma) | Reading::Two if text.contains(',') => {
                    Mark::Comma.normalize(text).map(Cow::into_owned)
                }
                _ => None,
            };
            let advice = match with_point {
                _ if reading == Reading::Two && !text.contains(mark.sign()) => {
                    format!("{} or {text}0", text.replace(['.', ','], ""))
                }
                Some(number) if commas == Commas::Doubtful => number,
                Some(number) => {
                    value.text = number.into();
                    value.is_quoted = false;
                    self.first_converted.get_or_insert(row);
                    continue;
                }
                None => continue,
            };
            if !(value.is_quoted && (style.quotes_keep_texts || self.marks.list)) {
                let ways = format!("write {advice}, or put quotes around it if it is text");
                return Err((row, format!("{text} can be read in two ways: {ways}")));
            }
        }
        Ok(())
    }

    /// Whether the column has values that look like numbers, and quotes say that all are texts.
    pub(super) fn is_text(&self, style: Style) -> bool {
        let mut values = self.values.iter();
        style.quotes_keep_texts
            && values.any(|value| number(&value.text).is_some())
            && !self.has_bare_number()
    }

    /// The gravest doubt, and the first row that causes it.
    pub(super) fn doubt(&self, style: Style) -> Option<(TableDoubt, usize)> {
        if self.is_text(style) {
            return None;
        }
        let rows = |is_wanted: fn(&str) -> bool| {
            let rows = self.values.iter().enumerate();
            rows.filter_map(move |(row, value)| is_wanted(&value.text).then_some(row))
        };
        let first = |doubt, is_wanted| rows(is_wanted).next().map(|row| (doubt, row));
        let (numbers, texts) = (rows(is_number).count(), rows(is_text).count());
        let may_be_lists = self
            .first_converted
            .filter(|_| style.marks.point && !self.marks.point);
        let is_text_cell =
            |value: &Value<'_>| style.is_workbook && value.is_quoted && is_number(&value.text);
        if let Some(row) = may_be_lists {
            Some((TableDoubt::MayBeLists, row))
        } else if let Some(row) = self.values.iter().position(is_text_cell) {
            Some((TableDoubt::TextAmongNumbers, row))
        } else if texts > 0 && rows(is_formatted_number).count() == texts {
            first(TableDoubt::NumberStaysText, is_text)
        } else if texts > 0 && numbers > 0 {
            first(
                TableDoubt::MixedTypes,
                if texts > numbers { is_number } else { is_text },
            )
        } else if texts > 0 && rows(is_word_for_boolean).count() == texts {
            first(TableDoubt::WordForFalse, |text| {
                is_among(text, &WORDS_FOR_FALSE)
            })
        } else if texts > 0 {
            None
        } else if numbers > 0 && numbers < self.values.len() {
            first(TableDoubt::EmptyCell, str::is_empty)
        } else {
            first(TableDoubt::QuotedNumber, may_be_id).filter(|_| !style.quotes_keep_texts)
        }
    }
}

/// Whether a function gets the value as a number. `007` stays a text.
fn is_number(text: &str) -> bool {
    let digits = text.trim_start_matches(['+', '-']).as_bytes();
    number(text).is_some() && !matches!(digits, [b'0', b'0'..=b'9', ..])
}

fn is_text(text: &str) -> bool {
    !text.is_empty() && !is_number(text)
}

/// Whether it is a number such as `1,200`, `$12` or `−1`, which programs do not read.
fn is_formatted_number(text: &str) -> bool {
    number(text).is_none()
        && (Mark::Point.normalize(text).is_some() || tables::is_amount(text, false))
}

/// Whether a number is written as no program would print it again: `1234.50`, or `12E3`.
fn may_be_id(text: &str) -> bool {
    let has_exponent = text.contains(['e', 'E']) && !text.contains(['+', '-']);
    has_exponent || (text.contains('.') && text.ends_with('0') && !text.ends_with(".0"))
}

fn is_word_for_boolean(text: &str) -> bool {
    is_among(text, &WORDS_FOR_FALSE) || is_among(text, &WORDS_FOR_TRUE)
}

fn is_among(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| text.eq_ignore_ascii_case(word))
}
