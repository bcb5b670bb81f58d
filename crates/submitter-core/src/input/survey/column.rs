//! What the cells of one column show about its type.

use super::digits::{Digits, DigitsAre};
use super::stated::StatedTypes;
use super::{Ambiguity, Example};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use tables::{
    ColumnType, Mark, NumberDoubt, NumberStyle, Numbers, Reading, Value, is_amount, is_gap,
};

/// Different values of a column that are counted. With more words than these, it is text.
const MAX_DIFFERENT: usize = 8;
/// Longer texts are not compared, and count as different.
const MAX_WORD_BYTES: usize = 40;
/// The serial numbers that spreadsheets give to the days of the years 1930 to 2099.
const SERIAL_DATES: RangeInclusive<u32> = 10_959..=73_050;
const DATE_NAMES: [&str; 5] = ["date", "day", "datum", "dob", "日期"];
/// Gaps that may also be a name or a sign, such as a continent or the strand of a gene.
const NAMES_OR_GAPS: [&str; 9] = ["NA", "None", "?", ".", "..", "-", "--", "–", "—"];

/// What the quotes of a cell say about its type.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Quotes {
    None,
    /// Its separator needs them, or the table has them everywhere.
    SayNothing,
    /// The table has only quoted values, and none of them is a plain word.
    Unclear,
    /// Other cells of its row have none.
    KeepText,
}

#[derive(Debug, Clone, Default)]
pub(super) struct ColumnSurvey {
    pub(super) empty: u64,
    /// Cells with a mark for a missing value, such as `NA`.
    pub(super) gaps: u64,
    pub(super) numbers: Numbers,
    infinities: u64,
    booleans: u64,
    /// Cells such as `$12` or `5%`.
    amounts: u64,
    pub(super) texts: u64,
    /// Numbers like `1E2`, which may be names.
    short_exponents: u64,
    serial_dates: u64,
    /// Numbers and booleans without quotes.
    bare: u64,
    /// Numbers and booleans whose quotes say nothing.
    quoted: u64,
    different_numbers: BTreeSet<String>,
    different_texts: BTreeSet<String>,
    pub(super) digits: Digits,
    /// Whether a cell needs [`ColumnType::ExactText`].
    pub(super) has_exact_text: bool,
    /// `None` unless the table is typed, and all its cells are written so.
    pub(super) stated: Option<StatedTypes>,
    pub(super) first: FirstCells,
    /// For each of [`ColumnType::ALL`], the first cell that does not fit it.
    misfits: [Option<Example>; ColumnType::ALL.len()],
}

/// The first cell of each kind, for messages.
#[derive(Debug, Clone, Default)]
pub(super) struct FirstCells {
    filled: Option<Example>,
    /// One that is empty or a gap.
    pub(super) missing: Option<Example>,
    /// One that is neither a number, a boolean nor missing.
    text: Option<Example>,
    /// Numbers with two readings.
    open_point: Option<Example>,
    pub(super) open_comma: Option<Example>,
    comma: Option<Example>,
    padded: Option<Example>,
    /// A number or a boolean with [`Quotes::KeepText`], and one with [`Quotes::Unclear`].
    kept_text: Option<Example>,
    unclear: Option<Example>,
    /// A gap with [`Quotes::KeepText`].
    kept_gap: Option<Example>,
    pub(super) name_or_gap: Option<Example>,
    pub(super) not_utf8: Option<Example>,
}

/// What the cells of a column say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Decision {
    /// All its cells are missing.
    Blank,
    Type(ColumnType),
    Ambiguous(Ambiguity),
}

impl ColumnSurvey {
    pub(super) fn add(&mut self, cell: &str, quotes: Quotes, example: impl Fn() -> Example) {
        let cell = cell.trim();
        if cell.is_empty() {
            self.empty += 1;
            self.first.missing.get_or_insert_with(example);
            return;
        }
        self.first.filled.get_or_insert_with(&example);
        let is_digits = cell.bytes().all(|byte| byte.is_ascii_digit());
        if !is_digits && is_gap(cell) {
            return self.add_gap(cell, quotes, example);
        }

        self.note_misfits(cell, is_digits, &example);
        if cell.eq_ignore_ascii_case("true") || cell.eq_ignore_ascii_case("false") {
            self.booleans += 1;
            return self.note_quotes(quotes, example);
        }

        let reading = self.numbers.add(cell);
        if reading.is_number() {
            self.add_number(cell, reading, &example);
            self.note_quotes(quotes, example);
        } else if matches!(ColumnType::Number.read(cell), Some(Value::Number(_))) {
            self.infinities += 1;
            self.note_quotes(quotes, example);
        } else if is_amount(cell, false) {
            self.first.text.get_or_insert_with(example);
            self.amounts += 1;
        } else {
            self.first.text.get_or_insert_with(example);
            self.texts += 1;
            add_different(&mut self.different_texts, cell);
        }
    }

    fn add_gap(&mut self, cell: &str, quotes: Quotes, example: impl Fn() -> Example) {
        self.gaps += 1;
        self.first.missing.get_or_insert_with(&example);
        if quotes == Quotes::KeepText {
            self.first.kept_gap.get_or_insert_with(&example);
        }
        if NAMES_OR_GAPS
            .iter()
            .any(|name| name.eq_ignore_ascii_case(cell))
        {
            self.first.name_or_gap.get_or_insert_with(example);
        }
    }

    fn note_misfits(&mut self, cell: &str, is_digits: bool, example: impl Fn() -> Example) {
        use ColumnType::{Date, DayFirst, DecimalComma, Integer, MonthFirst, Number, Text};
        let mut fits_any_order = false;
        for (column_type, misfit) in ColumnType::ALL.into_iter().zip(&mut self.misfits) {
            // Most cells of most tables are known to fit without reading them.
            let fits = match column_type {
                _ if misfit.is_some() => continue,
                Text => true,
                Integer | Number | DecimalComma if is_digits && cell.len() < MAX_WORD_BYTES => true,
                DayFirst | MonthFirst if fits_any_order => true,
                _ => column_type.read(cell).is_some(),
            };
            fits_any_order |= column_type == Date && fits && !cell.contains('.');
            if !fits {
                *misfit = Some(example());
            }
        }
    }

    fn note_quotes(&mut self, quotes: Quotes, example: impl Fn() -> Example) {
        match quotes {
            Quotes::None => self.bare += 1,
            Quotes::SayNothing => self.quoted += 1,
            Quotes::Unclear => {
                self.first.unclear.get_or_insert_with(example);
            }
            Quotes::KeepText => {
                self.first.kept_text.get_or_insert_with(example);
            }
        }
    }

    fn add_number(&mut self, cell: &str, reading: Reading, example: impl Fn() -> Example) {
        add_different(&mut self.different_numbers, cell);
        if self.digits.add(cell) {
            self.first.padded.get_or_insert_with(&example);
        }
        self.serial_dates += u64::from(is_serial_date(cell));
        self.short_exponents +=
            u64::from(cell.contains('E') && !cell.contains(['.', ',', '+', '-']));

        if cell.contains(',') {
            self.first.comma.get_or_insert_with(&example);
        }
        match reading {
            Reading::Two if cell.contains(',') => self.first.open_comma.get_or_insert_with(example),
            Reading::Two => self.first.open_point.get_or_insert_with(example),
            _ => return,
        };
    }

    /// The first cell that has no value of this type.
    pub(super) fn misfit(&self, wanted: ColumnType) -> Option<&Example> {
        let mut misfits = ColumnType::ALL.into_iter().zip(&self.misfits);
        misfits.find(|(known, _)| *known == wanted)?.1.as_ref()
    }

    /// Whether quotes show that the table's writer tells texts from numbers.
    pub(super) const fn has_kept_text(&self) -> bool {
        self.first.kept_text.is_some()
    }

    /// The form of text that programs need for this column.
    pub(super) fn text_type(&self) -> ColumnType {
        let fits = |wanted| self.misfit(wanted).is_none();
        let has_dates = fits(ColumnType::DayFirst) && self.misfit_without_order().is_some();
        if has_dates && !self.has_exact_text {
            ColumnType::DayFirstText
        } else if self.stated.is_some() {
            ColumnType::Any
        } else if self.has_exact_text {
            ColumnType::ExactText
        } else {
            ColumnType::Text
        }
    }

    /// A cell that is no date unless the day comes first, or that may be read in both orders.
    fn misfit_without_order(&self) -> Option<&Example> {
        let is_dotted = |cell: &&Example| {
            let mut parts = cell.text.split('.');
            parts.next().is_some_and(|day| day.len() <= 2) && parts.count() > 1
        };
        let dotted = self.first.text.as_ref().filter(is_dotted);
        self.misfit(ColumnType::Date).or(dotted)
    }

    pub(super) fn decide(&self, name: &str, table: TableStyle) -> Decision {
        if let Some(cell) = &self.first.not_utf8 {
            return Decision::Ambiguous(Ambiguity::NotUtf8(cell.clone()));
        }
        if let Some(stated) = &self.stated {
            return stated.decide();
        }

        let numbers = self.numbers.count + self.infinities;
        let like_numbers = numbers + self.amounts;
        let values = like_numbers + self.booleans + self.texts;
        let is_kept = self.bare == 0 && (self.has_kept_text() || self.first.kept_gap.is_some());
        if values == 0 && !is_kept {
            return Decision::Blank;
        }
        let are_codes = self.digits.meaning() == DigitsAre::Codes;
        if is_kept || are_codes || self.numbers.has_lists(table.numbers) {
            return Decision::Type(ColumnType::Text);
        }

        // A few words may stand for most numbers, as `trace` does for rain.
        let words = self.different_texts.len();
        let are_placeholders = words < MAX_DIFFERENT && words <= self.different_numbers.len();
        let usual = if 2 * like_numbers >= values || (numbers > 0 && are_placeholders) {
            ColumnType::Number
        } else if 2 * self.booleans >= values {
            ColumnType::Boolean
        } else {
            return Decision::Type(ColumnType::Text);
        };

        let decided = match self.first.text.as_ref().or(self.misfit(usual)) {
            _ if numbers == values => self.decide_numbers(name, table),
            Some(cell) => Err(Ambiguity::Misfit(cell.clone())),
            None => self.check_quotes().map(|()| usual),
        };
        decided.map_or_else(Decision::Ambiguous, Decision::Type)
    }

    fn check_quotes(&self) -> Result<(), Ambiguity> {
        let unclear = if self.bare + self.quoted == 0 {
            self.first.unclear.as_ref()
        } else {
            None
        };
        match self.first.kept_text.as_ref().or(unclear) {
            Some(cell) => Err(Ambiguity::MayBeText(cell.clone())),
            None => Ok(()),
        }
    }

    fn decide_numbers(&self, name: &str, table: TableStyle) -> Result<ColumnType, Ambiguity> {
        let are_integers = self.misfit(ColumnType::Integer).is_none();
        if self.digits.are_long() && !self.numbers.shows_mark() && !table.quotes_texts {
            return Ok(ColumnType::Text);
        }
        self.check_quotes()?;

        let count = self.numbers.count;
        let example = |cell: &Option<Example>| {
            let cell = cell.as_ref().or(self.first.filled.as_ref());
            cell.cloned()
                .expect("a column of numbers has a filled cell")
        };
        if self.digits.meaning() == DigitsAre::Either
            || (count > 0 && self.short_exponents == count)
        {
            return Err(Ambiguity::MayBeText(example(&self.first.padded)));
        }
        if count > 0 && self.serial_dates == count && names_date(name) {
            return Err(Ambiguity::MayBeDate(example(&None)));
        }

        let mark = self.numbers.decimal_mark(table.numbers);
        let column_type = match mark {
            Err(NumberDoubt::TwoReadings(Mark::Point)) => {
                return Err(Ambiguity::TwoReadings(example(&self.first.open_point)));
            }
            Err(NumberDoubt::TwoReadings(Mark::Comma)) => {
                return Err(Ambiguity::TwoReadings(example(&self.first.open_comma)));
            }
            Err(NumberDoubt::MayBeList) => {
                return Err(Ambiguity::MayBeList(example(&self.first.comma)));
            }
            Ok(_) if are_integers => ColumnType::Integer,
            Ok(Mark::Point) => ColumnType::Number,
            Ok(Mark::Comma) => ColumnType::DecimalComma,
        };

        match self.misfit(column_type) {
            Some(cell) => Err(Ambiguity::Misfit(cell.clone())),
            None => Ok(column_type),
        }
    }
}

/// What all columns of a table show together.
#[derive(Debug, Clone, Copy)]
pub(super) struct TableStyle {
    numbers: NumberStyle,
    /// Whether its writer puts quotes around digits that are text.
    quotes_texts: bool,
}

impl TableStyle {
    pub(super) fn of(columns: &[ColumnSurvey], separator: u8, is_exact: bool) -> Self {
        let numbers = columns.iter().filter(|column| !column.has_kept_text());
        Self {
            numbers: NumberStyle::of(numbers.map(|column| &column.numbers), separator, is_exact),
            quotes_texts: columns.iter().any(ColumnSurvey::has_kept_text),
        }
    }
}

fn add_different(known: &mut BTreeSet<String>, cell: &str) {
    if known.len() >= MAX_DIFFERENT || known.contains(cell) {
        return;
    }
    if cell.len() > MAX_WORD_BYTES {
        known.insert(known.len().to_string());
    } else {
        known.insert(cell.to_owned());
    }
}

/// Whether a column with this name is ambiguous if all its cells are like this one.
pub(crate) fn may_be_serial_date(name: &str, cell: &str) -> bool {
    is_serial_date(cell) && names_date(name)
}

fn is_serial_date(cell: &str) -> bool {
    cell.len() == 5 && cell.parse().is_ok_and(|day| SERIAL_DATES.contains(&day))
}

fn names_date(name: &str) -> bool {
    let name = name.to_lowercase();
    let mut words = name.split(|char: char| !char.is_alphabetic());
    words.any(|word| DATE_NAMES.contains(&word))
}
