//! The cells of a column, counted in each way that they can be read until the table shows which one
//! is right. If a figure would rest on a guess or lack a cell, it is left empty.

use crate::column::Column;
use crate::decimal::Decimal;
use tables::{
    ColumnType, Mark, NumberDoubt, NumberStyle, Numbers, Reading, Value, is_amount, is_gap,
};

const TWO_READINGS: &str =
    "numbers like 1,200 or 1.200 have two readings: set decimal-mark to point or comma";
const MAY_BE_LISTS: &str = "cells like 64,32 or 640 480 may not be one number: if they are, set decimal-mark to point or comma";
const UNREADABLE: &str = "this cell cannot be added up: write numbers like -3.25";

/// A column while it is read.
#[derive(Debug, Clone, Default)]
pub(crate) struct Cells {
    /// Cells with one reading.
    certain: Column,
    /// The other cells, read with a decimal point and with a decimal comma.
    with_point: Column,
    with_comma: Column,
    pub(crate) numbers: Numbers,
    /// Line of the first cell that has a number which cannot be read, such as `$12` or `<5`.
    first_unreadable: Option<usize>,
}

/// Why the figures of a column are left empty, and the line that causes it.
pub(crate) type Doubt = (&'static str, Option<usize>);

impl Cells {
    pub(crate) fn add(&mut self, cell: &str, line: usize, is_among_numbers: bool) {
        if cell.is_empty() {
            return self.certain.add_empty();
        }
        // Most cells are plain numbers, which need not be compared with words.
        let plain = Decimal::parse(cell.as_bytes());
        if plain.is_none() && is_gap(cell) {
            return self.certain.add_text();
        }

        let read = |mark: Mark| Decimal::parse(mark.normalize(cell)?.as_bytes());
        let number = match self.numbers.add(cell) {
            Reading::Unmarked => plain.or_else(|| read(Mark::Point)),
            Reading::One(mark) => plain.or_else(|| read(mark)),
            Reading::Two => {
                self.with_point.add_number(read(Mark::Point));
                self.with_comma.add_number(read(Mark::Comma));
                return;
            }
            _ if is_amount(cell, false) || is_infinity(cell) => None,
            _ => {
                if is_among_numbers && cell.contains(char::is_numeric) {
                    self.first_unreadable.get_or_insert(line);
                }
                return self.certain.add_text();
            }
        };
        if number.is_none() {
            self.first_unreadable.get_or_insert(line);
        }
        self.certain.add_number(number);
    }

    /// `chosen` is the decimal mark that the user has named.
    pub(crate) fn finish(
        self,
        style: NumberStyle,
        chosen: Option<Mark>,
    ) -> (Column, Option<Doubt>) {
        let mark = chosen.map_or_else(|| self.numbers.decimal_mark(style), Ok);
        let mut column = self.certain;
        column.merge(match mark {
            Ok(Mark::Comma) => &self.with_comma,
            _ => &self.with_point,
        });

        let doubt = match (self.first_unreadable, mark) {
            (Some(line), _) => (UNREADABLE, Some(line)),
            (None, Err(NumberDoubt::TwoReadings(_))) => (TWO_READINGS, None),
            (None, Err(NumberDoubt::MayBeList)) => (MAY_BE_LISTS, None),
            (None, Ok(_)) => return (column, None),
        };
        column.drop_figures();
        (column, Some(doubt))
    }
}

fn is_infinity(cell: &str) -> bool {
    matches!(ColumnType::Number.read(cell), Some(Value::Number(_)))
}
