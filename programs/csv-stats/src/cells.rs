//! The cells of a column, counted in each way that they can be read until the table shows which one
//! is right. A task sees only its own records, so it warns if it must guess.

use crate::column::Column;
use crate::decimal::Decimal;
use tables::{Commas, MAY_BE_LISTS, Mark, Marks, Reading, Table};

const COMMAS_IN_TEXTS: &str =
    "cells like 1,5 count as texts; if they are numbers, separate the fields by semicolons";

/// A column while it is read.
#[derive(Debug, Clone, Default)]
pub(crate) struct Cells {
    /// Cells with one reading.
    certain: Column,
    /// Numbers with one reading and a comma. They may turn out to be lists.
    maybe_lists: Column,
    /// The other cells, read with a decimal point and with a decimal comma.
    with_point: Column,
    with_comma: Column,
    pub(crate) shown: Marks,
    /// Whether a number with two readings has a point, or a comma.
    has_open_point: bool,
    has_open_comma: bool,
    /// Whether a text would be a number with the mark that the table does not have.
    has_other_mark: bool,
}

impl Cells {
    /// Adds a cell. Where commas separate the fields, none is a decimal mark.
    pub(crate) fn add(&mut self, cell: &str, table: &Table<'_>) {
        if cell.is_empty() {
            return self.certain.add_empty();
        }
        let read = |mark: Mark| Decimal::parse(mark.normalize(cell)?.as_bytes());
        let has_comma = || cell.contains(',');
        let has_no_decimal_commas = table.excludes_decimal_commas();
        if has_no_decimal_commas || !cell.bytes().any(|byte| matches!(byte, b'.' | b',')) {
            let number = Decimal::parse(cell.as_bytes()).or_else(|| read(Mark::Point));
            self.has_other_mark |= number.is_none()
                && has_no_decimal_commas
                && Reading::of(cell) == Reading::One(Mark::Comma);
            return self.certain.add(number);
        }
        match self.shown.add(cell) {
            Reading::One(mark) if has_comma() => self.maybe_lists.add(read(mark)),
            Reading::One(mark) => self.certain.add(read(mark)),
            reading @ (Reading::Two | Reading::Address) => {
                self.has_open_point |= reading == Reading::Two && !has_comma();
                self.has_open_comma |= has_comma();
                self.with_point.add(read(Mark::Point));
                self.with_comma.add(read(Mark::Comma));
            }
            _ => self.certain.add(None),
        }
    }

    /// The description, and what is doubtful about it.
    pub(crate) fn finish(
        mut self,
        marks: Marks,
        table: &Table<'_>,
    ) -> (Column, Option<&'static str>) {
        let separator = table.body.separator;
        let choice = match (table.is_exact(), self.has_open_comma) {
            (true, true) => self.shown.choose_after_stage(marks, Mark::Comma),
            (true, false) => self.shown.choose_after_stage(marks, Mark::Point),
            (false, _) => self.shown.choose(marks, separator),
        };
        let (open, has_thousands) = match choice.mark {
            Mark::Point => (self.with_point, self.has_open_comma),
            Mark::Comma => (self.with_comma, self.has_open_point),
        };
        // After a stage, decimal commas beside computed decimal points are no sign of lists.
        let commas = self
            .shown
            .commas(marks, if table.is_exact() { b';' } else { separator });
        if commas == Commas::Lists {
            self.certain.merge(&self.maybe_lists.as_texts());
            let open = if self.has_open_comma {
                open.as_texts()
            } else {
                open
            };
            self.certain.merge(&open);
            return (self.certain, None);
        }
        self.certain.merge(&self.maybe_lists);
        self.certain.merge(&open);
        let is_guessed = (has_thousands && choice.guesses_thousands)
            || ((self.has_open_point || self.has_open_comma) && choice.guesses_decimals);
        let doubt = if self.has_other_mark {
            Some(COMMAS_IN_TEXTS)
        } else if commas == Commas::Doubtful && (self.shown.comma || self.has_open_comma) {
            Some(MAY_BE_LISTS)
        } else {
            is_guessed.then_some(choice.mark.warning())
        };
        (self.certain, doubt)
    }
}
