//! What the cells of one column show about its type.

use super::{Ambiguity, Example};
use tables::{ColumnType, Commas, Mark, Marks, Reading, Value, is_amount, is_gap};

/// A double keeps all integers of so many digits. Longer ones are usually identifiers.
const MAX_DIGITS: usize = 15;
const MIN_PHONE_DIGITS: usize = 7;

#[derive(Debug, Clone, Default)]
pub(super) struct ColumnSurvey {
    pub(super) empty: u64,
    /// Cells with a mark for a missing value, such as `NA`.
    pub(super) gaps: u64,
    numbers: u64,
    booleans: u64,
    /// Cells such as `$12` or `5%`.
    amounts: u64,
    texts: u64,
    marks: Marks,
    /// Numbers with two readings.
    open: u64,
    /// Whether a number begins with a needless zero, as postcodes do, or is like a phone number.
    has_code: bool,
    has_long_integer: bool,
    /// The first cell that is neither a number, a boolean nor missing.
    first_text: Option<Example>,
    /// The first number with two readings and a point, and with a comma.
    open_point: Option<Example>,
    open_comma: Option<Example>,
    first_comma: Option<Example>,
    /// For each of [`ColumnType::ALL`], the first cell that does not fit it.
    misfits: [Option<Example>; 5],
}

/// What the cells of a column say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Decision {
    /// All its cells are missing.
    Blank,
    Type(ColumnType),
    Ambiguous(Ambiguity),
}

impl Decision {
    /// The type of this column, if all tables together give its name the type `common`. Each table
    /// keeps its own decimal mark.
    pub(super) const fn within(&self, common: ColumnType) -> ColumnType {
        match self {
            Self::Type(own @ (ColumnType::Number | ColumnType::DecimalComma)) => *own,
            _ => common,
        }
    }
}

impl ColumnSurvey {
    pub(super) fn add(&mut self, cell: &str, example: impl Fn() -> Example) {
        let cell = cell.trim();
        if cell.is_empty() {
            self.empty += 1;
            return;
        }
        let is_digits = cell.bytes().all(|byte| byte.is_ascii_digit());
        if !is_digits && is_gap(cell) {
            self.gaps += 1;
            return;
        }
        for (column_type, misfit) in ColumnType::ALL.into_iter().zip(&mut self.misfits) {
            // Short integers are most cells of most tables, and fit all but one type.
            let fits = is_digits && cell.len() <= MAX_DIGITS && column_type != ColumnType::Boolean;
            if misfit.is_none() && !fits && column_type.read(cell).is_none() {
                *misfit = Some(example());
            }
        }
        let reading = if is_digits {
            Reading::Unmarked
        } else {
            self.marks.add(cell)
        };
        if reading.is_number() {
            self.add_number(cell, reading, example);
        } else if matches!(ColumnType::Number.read(cell), Some(Value::Number(_))) {
            // An infinity.
            self.numbers += 1;
        } else if cell.eq_ignore_ascii_case("true") || cell.eq_ignore_ascii_case("false") {
            self.booleans += 1;
        } else {
            self.first_text.get_or_insert_with(example);
            if is_amount(cell, false) {
                self.amounts += 1;
            } else {
                self.texts += 1;
            }
        }
    }

    fn add_number(&mut self, cell: &str, reading: Reading, example: impl Fn() -> Example) {
        self.numbers += 1;
        let digits = cell.trim_start_matches(['+', '-']).as_bytes();
        self.has_code |= matches!(digits, [b'0', b'0'..=b'9', ..]);
        if reading == Reading::Unmarked {
            let count = digits.iter().filter(|byte| byte.is_ascii_digit()).count();
            self.has_long_integer |= count > MAX_DIGITS;
            self.has_code |= cell.starts_with('+') && count >= MIN_PHONE_DIGITS;
        }
        self.open += u64::from(reading == Reading::Two);
        if cell.contains(',') {
            self.first_comma.get_or_insert_with(&example);
        }
        match reading {
            Reading::Two if cell.contains(',') => self.open_comma.get_or_insert_with(example),
            Reading::Two => self.open_point.get_or_insert_with(example),
            _ => return,
        };
    }

    /// The decimal marks that it shows. A few numbers among text show none.
    pub(super) fn marks_of_numbers(&self) -> Marks {
        if self.numbers >= self.texts {
            self.marks
        } else {
            Marks::default()
        }
    }

    /// The first cell that has no value of this type.
    pub(super) fn misfit(&self, wanted: ColumnType) -> Option<&Example> {
        let mut misfits = ColumnType::ALL.into_iter().zip(&self.misfits);
        misfits.find(|(known, _)| *known == wanted)?.1.as_ref()
    }

    /// `table` has the decimal marks that all columns show.
    pub(super) fn decide(&self, table: Marks, separator: u8) -> Decision {
        let like_numbers = self.numbers + self.amounts;
        let has_lists = self.marks.list && self.marks.commas(table, separator) == Commas::Lists;
        let usual = match (like_numbers, self.booleans, self.texts) {
            (0, 0, 0) => return Decision::Blank,
            _ if self.has_code || has_lists => return Decision::Type(ColumnType::Text),
            (numbers, booleans, texts) if numbers >= booleans + texts => ColumnType::Number,
            (numbers, booleans, texts) if booleans >= numbers + texts => ColumnType::Boolean,
            _ => return Decision::Type(ColumnType::Text),
        };
        match (usual, self.first_text.as_ref().or(self.misfit(usual))) {
            (ColumnType::Number, _)
                if self.numbers == like_numbers + self.booleans + self.texts =>
            {
                self.decide_numbers(table, separator)
            }
            (_, Some(cell)) => Decision::Ambiguous(Ambiguity::Misfit(cell.clone())),
            (_, None) => Decision::Type(usual),
        }
    }

    fn decide_numbers(&self, table: Marks, separator: u8) -> Decision {
        let Marks { point, comma, .. } = self.marks;
        if self.has_long_integer && !point && !comma {
            return Decision::Type(ColumnType::Text);
        }
        if self.misfit(ColumnType::Integer).is_none() {
            return Decision::Type(ColumnType::Integer);
        }
        let choice = self.marks.choose(table, separator);
        let (column_type, as_thousands, as_decimals) = match choice.mark {
            Mark::Point => (ColumnType::Number, &self.open_comma, &self.open_point),
            Mark::Comma => (ColumnType::DecimalComma, &self.open_point, &self.open_comma),
        };
        let may_be_list = self
            .first_comma
            .as_ref()
            .filter(|_| comma && self.marks.commas(table, separator) != Commas::Decimal);
        // Between commas or tabs, `1.200` is 1.2 whatever other columns have.
        let is_usual = choice.mark == Mark::Point && separator != b';';
        // Beside decimal commas, a column of only `48.401` and `52.520` may still be latitudes.
        let may_be_decimals =
            choice.mark == Mark::Comma && self.open == self.numbers && self.open_comma.is_none();
        let guessed = [
            as_thousands
                .as_ref()
                .filter(|_| choice.guesses_thousands || choice.guesses_decimals || may_be_decimals),
            as_decimals
                .as_ref()
                .filter(|_| choice.guesses_decimals && !is_usual),
        ];
        if let Some(cell) = guessed.into_iter().flatten().next() {
            Decision::Ambiguous(Ambiguity::TwoReadings(cell.clone()))
        } else if let Some(cell) = may_be_list {
            Decision::Ambiguous(Ambiguity::MayBeList(cell.clone()))
        } else if let Some(cell) = self.misfit(column_type) {
            Decision::Ambiguous(Ambiguity::Misfit(cell.clone()))
        } else {
            Decision::Type(column_type)
        }
    }
}
