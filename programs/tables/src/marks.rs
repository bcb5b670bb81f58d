//! Chooses the decimal mark of a column.
//!
//! Most numbers have one reading, such as `3,5` and `1,200.5`: they show the mark. `1.200` and
//! `1,200` have two. They get the mark that their column shows, or else the one that the table
//! shows, or else the usual one.

use crate::number::{Mark, Reading};

/// What the cells of a column or of a table show.
#[derive(Debug, Clone, Copy, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent findings"
)]
pub struct Marks {
    pub point: bool,
    pub comma: bool,
    /// Whether a cell is a list such as `8,4,2`.
    pub list: bool,
    /// Whether a cell is like `256,128,128`. Beside `64,32`, that is a list too.
    groups: bool,
}

/// What the comma in a cell such as `64,32` is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Commas {
    Decimal,
    /// Either a decimal mark, or the separator of a list.
    Doubtful,
    Lists,
}

/// The decimal mark for numbers with two readings.
#[derive(Debug, Clone, Copy)]
pub struct Choice {
    pub mark: Mark,
    /// Whether it is a guess that `1.200` is 1.2 with the point, or `1,200` with the comma.
    pub guesses_decimals: bool,
    /// Whether it is a guess that the other sign separates thousands.
    pub guesses_thousands: bool,
}

impl Marks {
    /// Adds what a cell shows, and returns its reading.
    pub fn add(&mut self, cell: &str) -> Reading {
        let reading = Reading::of(cell);
        match reading {
            Reading::One(Mark::Point) => {
                self.point = true;
                self.groups |= !cell.contains('.');
            }
            Reading::One(Mark::Comma) => self.comma = true,
            Reading::List => self.list = true,
            _ => {}
        }
        self.list |= self.groups && self.comma;
        reading
    }

    /// What these columns show together. The commas of a column with lists show nothing.
    pub fn of_columns(columns: impl IntoIterator<Item = Self>) -> Self {
        let add = |all: Self, column: Self| Self {
            point: all.point || column.point,
            comma: all.comma || (column.comma && !column.list),
            ..all
        };
        columns.into_iter().fold(Self::default(), add)
    }

    /// The mark, if exactly one is shown.
    #[must_use]
    pub const fn only(self) -> Option<Mark> {
        match (self.point, self.comma) {
            (true, false) => Some(Mark::Point),
            (false, true) => Some(Mark::Comma),
            _ => None,
        }
    }

    /// Chooses the mark of this column.
    #[must_use]
    pub fn choose(self, table: Self, separator: u8) -> Choice {
        let usual = Mark::usual(separator);
        let is_open = self.only().is_none();
        Choice {
            mark: self.only().or(table.only()).unwrap_or(usual),
            guesses_decimals: is_open && table.point && table.comma,
            // The commas of another column may be those of short lists.
            guesses_thousands: is_open && table.only() != Some(usual),
        }
    }

    /// Chooses the mark of a number with this `sign`, in a column from an earlier stage. Its
    /// function may have computed some columns and copied others from a table with decimal commas.
    /// So decimal commas in other columns count, but decimal points show nothing.
    #[must_use]
    pub fn choose_after_stage(self, table: Self, sign: Mark) -> Choice {
        let is_open = self.only().is_none();
        let of_table = if table.comma { sign } else { Mark::Point };
        Choice {
            mark: self.only().unwrap_or(of_table),
            guesses_decimals: is_open && table.comma && sign == Mark::Point,
            guesses_thousands: is_open,
        }
    }

    /// What the commas of this column are.
    #[must_use]
    pub fn commas(self, table: Self, separator: u8) -> Commas {
        let is_against_table = self.only() == Some(Mark::Comma) && table.point && separator != b';';
        if self.list && table.only() == Some(Mark::Point) {
            Commas::Lists
        } else if self.list || is_against_table {
            Commas::Doubtful
        } else {
            Commas::Decimal
        }
    }
}
