//! Checks the form of a study. Everybody does so before using one: the ledger does not.

use crate::decimal;
use crate::normalize::fold;
use crate::vdaf::{Bound, MAX_BITS, MAX_NUMBERS, Vdaf};
use shared::sum::form::{Form, Range, Statistics, Values};
use shared::sum::{Epsilon, Study};
use shared::text::plain::{hidden_in, plain_lines};
use std::collections::BTreeSet;

const MAX_ROWS: u32 = 10_000_000;
const MAX_COLUMNS: usize = 256;
const MAX_DECIMALS: u8 = 9;
/// A float holds whole numbers of so many digits exactly.
const MAX_UNITS: f64 = 1e15;

/// Why a study or a question cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct RulesError(pub String);

pub(crate) fn refuse<T>(words: impl Into<String>) -> Result<T, RulesError> {
    Err(RulesError(words.into()))
}

/// A [`Range`] in units of its last decimal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Units {
    pub(crate) min: i128,
    pub(crate) max: i128,
    pub(crate) decimals: u8,
}

impl Units {
    /// For a range that [`read_form`] has checked.
    #[expect(
        clippy::cast_possible_truncation,
        reason = "it is a whole number in range"
    )]
    pub(crate) fn of(range: Range) -> Self {
        let [min, max] = scaled(range).map(|units| units.round() as i128);
        Self {
            min,
            max,
            decimals: range.decimals,
        }
    }

    pub(crate) const fn span(self) -> i128 {
        self.max - self.min
    }

    /// Rounds a number in units of 10^-18. `None` if it is then out of range.
    pub(crate) fn round(self, exact: i128) -> Option<i128> {
        let units = decimal::divide(exact, decimal::step(self.decimals));
        (self.min..=self.max).contains(&units).then_some(units)
    }

    /// Like [`round`](Self::round), but a number that is out of range becomes the nearest end.
    pub(crate) fn clamp(self, exact: i128) -> i128 {
        decimal::divide(exact, decimal::step(self.decimals)).clamp(self.min, self.max)
    }

    pub(crate) fn text(self, units: i128) -> String {
        decimal::format_short(units, self.decimals)
    }

    /// Value of one unit.
    pub(crate) fn unit(self) -> f64 {
        1.0 / f64::from(10_u32.pow(self.decimals.into()))
    }
}

fn scaled(range: Range) -> [f64; 2] {
    [range.min, range.max].map(|bound| bound * f64::from(10_u32.pow(range.decimals.into())))
}

/// Checks a study that is to be created. The ledger may have older ones that fail this.
pub fn check_new_study(study: &Study) -> Result<(), RulesError> {
    if study.is_open && study.epsilon.is_weak() {
        return refuse(format!(
            "where anybody may contribute, epsilon is at most {}: with less noise, made-up contributors can uncover the numbers of the others",
            Epsilon::MAX_PROTECTIVE
        ));
    }
    read_form(study).map(drop)
}

/// The checked form of a study.
pub fn read_form(study: &Study) -> Result<Form, RulesError> {
    let form: Form = serde_json::from_slice(&study.form)
        .or_else(|error| refuse(format!("the form cannot be read: {error}")))?;
    if let Some(hidden) =
        hidden_in(&[study.title.as_str(), &study.helper.name, &study.helper.url].concat())
    {
        return refuse(format!(
            "the title or the helper has the hidden character {hidden}"
        ));
    }
    if !(1..=MAX_ROWS).contains(&form.max_rows) {
        return refuse("max_rows must be 1 to 10,000,000");
    }
    if !(1..=MAX_COLUMNS).contains(&form.columns.len()) {
        return refuse("a study has 1 to 256 columns");
    }
    check_names("columns", form.columns.iter().map(|column| &column.name))?;
    for column in &form.columns {
        let what = format!("column {:?}", column.name);
        match &column.values {
            Values::Numbers(range) => check_range(&what, *range)?,
            Values::Choices(choices) if choices.is_empty() => {
                return refuse(format!("{what} has no choices"));
            }
            Values::Choices(choices) => check_names(&format!("choices of {what}"), choices.iter())?,
        }
    }
    check_options(&form)?;
    check_names(
        "functions",
        form.functions.iter().map(|function| &function.name),
    )?;
    let mut programs = BTreeSet::new();
    for function in &form.functions {
        let what = format!("function {:?}", function.name);
        check_range(&what, function.range)?;
        check_names(&format!("numbers of {what}"), function.numbers.iter())?;
        // Contributors must be able to read what they run.
        let script = function.script.replace("\r\n", "\n");
        if plain_lines(&script) != script {
            return refuse(format!("{what} has hidden characters"));
        }
        if !programs.insert(function.program()) {
            return refuse(format!("{what} has the same script as another one"));
        }
        vdaf(
            Bound::Each(Units::of(function.range).span().unsigned_abs()),
            function.numbers.len(),
        )?;
    }
    let named = study
        .programs
        .iter()
        .filter(|program| **program != Statistics::program());
    if named.copied().collect::<BTreeSet<_>>() != programs {
        return refuse("the hashes of the programs are not those of the functions");
    }
    Ok(form)
}

fn check_options(form: &Form) -> Result<(), RulesError> {
    let options = &form.options;
    if options.max_bins == Some(0) {
        return refuse("max_bins must be 1 or more");
    }
    if options.exactly_one_row && form.max_rows != 1 {
        return refuse("exactly_one_row needs max_rows = 1");
    }
    for name in options.group_by.iter().flatten() {
        let mut columns = form.columns.iter();
        let column = columns.find(|column| fold(&column.name) == fold(name));
        if !column.is_some_and(|column| matches!(column.values, Values::Choices(_))) {
            return refuse(format!(
                "group_by has {name:?}, which is not a column of choices"
            ));
        }
    }
    Ok(())
}

pub(crate) fn vdaf(bound: Bound, len: usize) -> Result<Vdaf, RulesError> {
    Vdaf::new(bound, len).ok_or_else(|| {
        RulesError(format!(
            "a report would have {len} numbers with {} bits in all, and can have 1 to {MAX_NUMBERS} with {MAX_BITS}; \
             use fewer groups, bins or numbers, or smaller ranges",
            bound.bits(len)
        ))
    })
}

fn check_names<'a>(what: &str, names: impl Iterator<Item = &'a String>) -> Result<(), RulesError> {
    let mut seen = BTreeSet::new();
    for name in names {
        if name.trim().is_empty() || name.len() > 255 || hidden_in(name).is_some() {
            return refuse(format!(
                "the {what} have {name:?}; a name has 1 to 255 bytes and no hidden characters"
            ));
        }
        if !seen.insert(fold(name)) {
            return refuse(format!("the {what} have {name:?} twice"));
        }
    }
    Ok(())
}

fn check_range(what: &str, range: Range) -> Result<(), RulesError> {
    if range.decimals > MAX_DECIMALS {
        return refuse(format!("{what} has more than 9 decimals"));
    }
    for units in scaled(range) {
        if units.abs() > MAX_UNITS {
            return refuse(format!(
                "{what}: min and max have at most 15 digits, with their decimals"
            ));
        }
        if (units - units.round()).abs() > units.abs() * 1e-15 {
            return refuse(format!(
                "{what}: min or max has more than its {} decimals",
                range.decimals
            ));
        }
    }
    if Units::of(range).span() <= 0 {
        return refuse(format!("{what}: min must be below max"));
    }
    Ok(())
}
