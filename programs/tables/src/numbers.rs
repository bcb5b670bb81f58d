//! Decides the decimal mark of a column from all its cells and from the other columns, or says why
//! it cannot.

use crate::marks::{Commas, Marks};
use crate::number::{Mark, Reading};

/// What the cells of one column show about its numbers.
#[derive(Debug, Clone, Copy, Default)]
pub struct Numbers {
    marks: Marks,
    /// Cells that are numbers with some decimal mark.
    pub count: u64,
    others: u64,
    /// Numbers with two readings, such as `1.200` and `1,200`.
    open_points: u64,
    open_commas: u64,
    /// Integers below 1000, and larger ones without a thousands separator.
    short_integers: u64,
    long_integers: u64,
    /// Cells such as `640 480` and `1.100.200`, which may also be sizes and versions.
    groups: u64,
}

/// How a table writes its numbers.
#[derive(Debug, Clone, Copy)]
pub struct NumberStyle {
    marks: Marks,
    separator: u8,
    is_exact: bool,
}

/// Why the numbers of a column cannot be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NumberDoubt {
    /// This sign may be the decimal mark, or separate thousands.
    TwoReadings(Mark),
    /// Cells such as `64,32` and `640 480` may not be one number.
    MayBeList,
}

impl NumberStyle {
    /// `is_exact` says that an earlier stage has written the table.
    pub fn of<'a>(
        columns: impl Iterator<Item = &'a Numbers> + Clone,
        separator: u8,
        is_exact: bool,
    ) -> Self {
        // A few numbers among text show nothing.
        let mut columns =
            columns.filter(|column| column.count >= column.others && column.groups < column.count);
        let mut marks = Marks::of_columns(columns.clone().map(|column| column.marks));
        if !marks.comma && separator != b';' {
            marks.point |= columns.any(|column| column.shows_thousands(Mark::Comma));
        }
        Self {
            marks,
            separator,
            is_exact,
        }
    }
}

impl Numbers {
    /// Adds a cell that is not missing, and returns its reading.
    pub fn add(&mut self, cell: &str) -> Reading {
        let digits = cell.strip_prefix('-').unwrap_or(cell);
        if !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit()) {
            self.count += 1;
            if digits.len() > 3 {
                self.long_integers += 1;
            } else {
                self.short_integers += 1;
            }
            return Reading::Unmarked;
        }

        let reading = self.marks.add(cell);
        match reading {
            Reading::Two if cell.contains(',') => self.open_commas += 1,
            Reading::Two => self.open_points += 1,
            Reading::Unmarked if cell.contains(' ') => self.groups += 1,
            Reading::One(Mark::Comma) if !cell.contains(',') => self.groups += 1,
            _ => {}
        }
        if reading.is_number() {
            self.count += 1;
        } else {
            self.others += 1;
        }
        reading
    }

    /// Whether a cell has decimals that no other reading explains.
    #[must_use]
    pub const fn shows_mark(&self) -> bool {
        self.marks.point || self.marks.comma
    }

    /// Whether the commas of this column are those of lists such as `8,4,2`.
    #[must_use]
    pub fn has_lists(&self, style: NumberStyle) -> bool {
        self.marks.list && self.commas(style) == Commas::Lists
    }

    /// # Errors
    /// If the mark would be a guess that changes a value.
    pub fn decimal_mark(&self, style: NumberStyle) -> Result<Mark, NumberDoubt> {
        let are_only_groups = self.groups > 0 && self.groups == self.count;
        if are_only_groups && style.separator != b';' && !style.marks.comma {
            return Err(NumberDoubt::MayBeList);
        }

        let choice = match (style.is_exact, self.open_commas) {
            (true, 0) => self.marks.choose_after_stage(style.marks, Mark::Point),
            (true, _) => self.marks.choose_after_stage(style.marks, Mark::Comma),
            (false, _) => self.marks.choose(style.marks, style.separator),
        };
        let (mark, other) = (choice.mark, choice.mark.other());
        let is_settled = style.marks.only() == Some(mark) && self.shows_thousands(other);
        // Beside decimal commas, a column of only `48.401` and `52.520` may still be latitudes.
        let may_be_decimals = mark == Mark::Comma && self.open_points == self.count;
        let guesses_thousands =
            (choice.guesses_thousands && !is_settled) || choice.guesses_decimals || may_be_decimals;
        if guesses_thousands && self.open(other) > 0 {
            return Err(NumberDoubt::TwoReadings(other));
        }

        // Between commas or tabs, `1.200` is 1.2 whatever other columns have.
        let is_usual = mark == Mark::Point && style.separator != b';' && !style.is_exact;
        if choice.guesses_decimals && !is_usual && self.open(mark) > 0 {
            return Err(NumberDoubt::TwoReadings(mark));
        }
        let has_commas = self.marks.comma || (self.marks.list && self.open_commas > 0);
        if has_commas && self.commas(style) != Commas::Decimal {
            return Err(NumberDoubt::MayBeList);
        }
        Ok(mark)
    }

    const fn open(&self, sign: Mark) -> u64 {
        match sign {
            Mark::Point => self.open_points,
            Mark::Comma => self.open_commas,
        }
    }

    /// Whether the column is like `6,718` and `776`. Decimals would either fill every cell, as in
    /// `776,000`, or not always have three digits.
    const fn shows_thousands(&self, sign: Mark) -> bool {
        self.open(sign) > 0 && self.short_integers > 0 && self.long_integers == 0
    }

    fn commas(&self, style: NumberStyle) -> Commas {
        // After a stage, decimal commas beside computed decimal points are no sign of lists.
        let separator = if style.is_exact {
            b';'
        } else {
            style.separator
        };
        self.marks.commas(style.marks, separator)
    }
}
