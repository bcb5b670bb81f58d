//! Sweeps: a task for each combination of parameters (docs/sweeps.md).
//!
//! The input of a task depends only on its own point. So a sweep with one more value reuses the
//! results of all earlier points.

mod parameter_file;
mod stepped_range;
mod table;
#[cfg(test)]
mod tests;
mod text_parameters;
mod value_rows;

pub use parameter_file::MAX_PARAMETER_FILE_BYTES;
pub use table::{SweepTable, TableFormat, as_text, is_formula, without_mark};
pub use text_parameters::TextParameters;
pub use value_rows::write_value_rows;

use crate::input::{
    Ambiguity, ColumnReport, DoubtfulLine, InputNote, LegacyEncoding, TableSurvey, TypeChoice,
    TypeError, is_gap,
};
use crate::job_request::RangeArg;
use shared::guest::files::TaskLabel;
use shared::job::{MAX_ARG_BYTES, MAX_TASKS};
use shared::program::function::runs_functions;
use shared::program::manifest::{Manifest, Reduce};
use shared::text::plain::is_plain;
use std::collections::BTreeSet;
use std::str::FromStr;
use stepped_range::SteppedRange;

/// Maximum number of parameters of a sweep.
const MAX_PARAMETERS: usize = 64;
/// Longest name of a parameter, bytes.
const MAX_NAME_BYTES: usize = 64;

/// Why a sweep cannot run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SweepError {
    #[error("a sweep is NAME=VALUES, such as rate=0.1,0.2 or seed=1..100, or a CSV file")]
    Form,
    #[error(
        "{0:?} cannot name a parameter: a name is no number, has 1 to {MAX_NAME_BYTES} bytes, and no braces or semicolons"
    )]
    Name(String),
    #[error("the parameter {0} is given twice")]
    Repeated(String),
    #[error("the parameter {name}: {problem}")]
    Value { name: String, problem: String },
    #[error("{file}: {problem}")]
    File { file: String, problem: String },
    #[error("{}: {}", .0.place.file, .0)]
    Doubtful(DoubtfulLine),
    #[error(transparent)]
    Types(Box<TypeError>),
    #[error("{file}: it is not UTF-8: save it as CSV in UTF-8")]
    NotUtf8 {
        file: String,
        /// The encoding that it may have.
        guess: Option<LegacyEncoding>,
    },
    #[error("the sweep has more than {MAX_PARAMETERS} parameters")]
    TooManyParameters,
    #[error(
        "the sweep has more than {MAX_TASKS} points, and each is a task: give --sweep fewer values"
    )]
    TooManyPoints,
    #[error("no argument of the program has a parameter: write {{{0}}} where its value belongs")]
    Unused(String),
    #[error("in a sweep, a function gets the parameters as its input: give it data with --files")]
    FunctionWithInput,
    #[error(
        "{0} combines all its tasks into one result, so it cannot run a sweep: post a job for each value"
    )]
    Reduces(String),
}

/// One dimension of a sweep: the values of a parameter, or the rows of a file with several.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Axis {
    /// At least one.
    names: Vec<String>,
    /// Row by row, a value for each name. At least one row.
    values: Vec<String>,
    /// Parameters whose values are texts even if they look like numbers.
    texts: Vec<String>,
    /// Columns of a file with another type than text. `05` is a number there, and `NA` is missing.
    typed: Vec<String>,
    /// Columns of a file that are ambiguous or have a chosen type.
    reports: Vec<ColumnReport>,
    /// What was changed in the file.
    notes: Vec<InputNote>,
}

impl Axis {
    fn rows(&self) -> std::slice::ChunksExact<'_, String> {
        self.values.chunks_exact(self.names.len())
    }
}

/// Reads `NAME=a,b,c`. An item `START..END` stands for these whole numbers, without END.
/// `START..END:STEP` may have decimals.
impl FromStr for Axis {
    type Err = SweepError;

    fn from_str(text: &str) -> Result<Self, SweepError> {
        let (name, items) = text.split_once('=').ok_or(SweepError::Form)?;
        let name = read_name(name)?;
        let wrong = |problem| SweepError::Value {
            name: name.clone(),
            problem,
        };
        let mut values = Vec::new();
        for item in split_items(items) {
            if item.is_empty() {
                return Err(wrong("a value is empty".to_owned()));
            }
            if item.starts_with('"') && item.matches('"').count() == 1 && items.contains(',') {
                let problem = "quotes do not keep a comma in a value: use brackets, or a file";
                return Err(wrong(problem.to_owned()));
            }
            check_value(item).map_err(wrong)?;
            if is_meant_as_range(item) && !has_two_integers(item) {
                let range = SteppedRange::parse(item).map_err(wrong)?;
                if range.count + values.len() as u128 > u128::from(MAX_TASKS) {
                    return Err(SweepError::TooManyPoints);
                }
                values.extend(padded(item, range.values()));
            } else if is_meant_as_range(item) {
                let RangeArg { start, end } = item.parse().map_err(wrong)?;
                if end.abs_diff(start).saturating_add(values.len() as u64) > u64::from(MAX_TASKS) {
                    return Err(SweepError::TooManyPoints);
                }
                values.extend(padded(item, (start..end).map(|number| number.to_string())));
            } else {
                values.push(item.to_owned());
            }
        }
        // `08` is a text, so the `10` of the same range must be one too. Beside a shorter number,
        // such as `7`, the values are no codes.
        let ranges = split_items(items).filter(|item| is_meant_as_range(item));
        let width = ranges.map(padded_width).filter(|width| *width > 1).min();
        let is_padded = width.is_some_and(|width| {
            let mut numbers = values.iter().filter(|value| number(value).is_some());
            numbers.all(|value| digits(value.trim_start_matches(['-', '+'])) >= width)
        });
        Ok(Self {
            texts: Vec::from_iter(is_padded.then(|| name.clone())),
            names: vec![name],
            values,
            ..Self::default()
        })
    }
}

/// Cuts at commas, but not within brackets such as `[64,32]`, provided that all are closed.
fn split_items(items: &str) -> impl Iterator<Item = &str> {
    let (opening, closing) = (['(', '[', '{'], [')', ']', '}']);
    let is_balanced = items.matches(opening).count() == items.matches(closing).count();
    let mut depth = 0_isize;
    let is_end = move |char| {
        depth += isize::from(opening.contains(&char)) - isize::from(closing.contains(&char));
        char == ',' && (depth <= 0 || !is_balanced)
    };
    items.split(is_end).map(str::trim)
}

/// Also true for `0.1..0.5` and `1..=9`, which must not pass as texts. False for `../data`.
fn is_meant_as_range(item: &str) -> bool {
    let is_of_range = |char: char| char.is_ascii_digit() || ".-+=:_eE ".contains(char);
    item.contains("..") && item.chars().all(is_of_range)
}

/// Gives the values of a range such as `001..100` the leading zeros that its start or end has.
fn padded(range: &str, values: impl Iterator<Item = String>) -> impl Iterator<Item = String> {
    let width = padded_width(range);
    values.map(move |value| {
        let (sign, number) = value.split_at(usize::from(value.starts_with('-')));
        let zeros = "0".repeat(width.saturating_sub(digits(number)));
        format!("{sign}{zeros}{number}")
    })
}

fn padded_width(range: &str) -> usize {
    let ends = range
        .split("..")
        .map(|end| end.trim().trim_start_matches(['-', '+']));
    ends.filter(|end| end.starts_with('0'))
        .map(digits)
        .max()
        .unwrap_or(0)
}

fn digits(text: &str) -> usize {
    text.bytes().take_while(u8::is_ascii_digit).count()
}

fn has_two_integers(range: &str) -> bool {
    let mut ends = range.splitn(2, "..");
    ends.all(|end| end.trim().parse::<i64>().is_ok())
}

/// The name with single spaces, as functions get the names of columns.
fn read_name(text: &str) -> Result<String, SweepError> {
    let name = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let is_good = (1..=MAX_NAME_BYTES).contains(&name.len())
        && name.chars().all(is_plain)
        && !name.contains(['{', '}', ';'])
        && number(&name.replace(',', ".")).is_none();
    if is_good {
        return Ok(name);
    }
    Err(SweepError::Name(
        name.chars().take(MAX_NAME_BYTES).collect(),
    ))
}

/// A value must be able to be an argument.
fn check_value(value: &str) -> Result<(), String> {
    if value.len() > MAX_ARG_BYTES || value.contains('\0') {
        return Err(format!(
            "a value has more than {MAX_ARG_BYTES} bytes, or a NUL byte"
        ));
    }
    Ok(())
}

fn number(text: &str) -> Option<f64> {
    text.parse::<f64>().ok().filter(|number| number.is_finite())
}

/// All combinations of the rows of some axes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sweep {
    axes: Vec<Axis>,
    point_count: u32,
}

impl Sweep {
    pub fn new(axes: Vec<Axis>) -> Result<Self, SweepError> {
        let mut names = BTreeSet::new();
        for name in axes.iter().flat_map(|axis| &axis.names) {
            if !names.insert(name) {
                return Err(SweepError::Repeated(name.clone()));
            }
        }
        match names.len() {
            0 => return Err(SweepError::Form),
            1..=MAX_PARAMETERS => {}
            _ => return Err(SweepError::TooManyParameters),
        }
        let lengths = axes.iter().map(|axis| axis.rows().len());
        let point_count = u32::try_from(lengths.fold(1, usize::saturating_mul))
            .ok()
            .filter(|count| *count <= MAX_TASKS)
            .ok_or(SweepError::TooManyPoints)?;
        Ok(Self { axes, point_count })
    }

    /// 1 to [`MAX_TASKS`].
    pub const fn point_count(&self) -> u32 {
        self.point_count
    }

    /// The points in the order of nested loops: the last axis changes fastest.
    pub fn points(&self) -> impl Iterator<Item = Point> {
        (0..self.point_count).map(|index| self.point(index))
    }

    /// The point with this index. After the last one, the points begin again.
    pub fn point(&self, index: u32) -> Point {
        let mut stride = self.point_count as usize;
        let mut parameters = Vec::new();
        for axis in &self.axes {
            let rows = axis.rows().len();
            stride /= rows;
            let row = axis.rows().nth(index as usize / stride % rows);
            let values = row.unwrap_or_default().iter().cloned();
            parameters.extend(axis.names.iter().cloned().zip(values));
        }
        let texts = self.axes.iter().flat_map(|axis| &axis.texts);
        let typed = self.axes.iter().flat_map(|axis| &axis.typed);
        let ambiguous = self.reports().filter(|report| report.decided.is_err());
        Point {
            parameters,
            texts: texts.cloned().collect(),
            typed: typed.cloned().collect(),
            ambiguous: ambiguous.map(|report| report.name.clone()).collect(),
        }
    }

    /// What the user should know about the files of parameters.
    pub fn notes(&self) -> impl Iterator<Item = &InputNote> {
        self.axes.iter().flat_map(|axis| &axis.notes)
    }

    /// The columns of its files that are ambiguous or have a chosen type.
    pub fn reports(&self) -> impl Iterator<Item = &ColumnReport> {
        self.axes.iter().flat_map(|axis| &axis.reports)
    }

    /// Fails if a type is chosen for a column that none of its files has.
    pub fn check_choices(&self, choices: &[TypeChoice]) -> Result<(), SweepError> {
        let mut names = choices.iter().filter_map(|choice| choice.column.as_ref());
        let Some(unknown) = names.find(|name| self.reports().all(|report| report.name != **name))
        else {
            return Ok(());
        };
        let known = self.axes.iter().flat_map(|axis| &axis.names);
        let known: Vec<&str> = known.map(String::as_str).collect();
        Err(SweepError::Types(Box::new(TypeError::no_column(
            unknown, &known,
        ))))
    }

    /// Checks that a program can run the sweep. Returns the parameters that no argument of a tool
    /// has: they may be mistyped, or only label the rows.
    pub fn check(
        &self,
        manifest: &Manifest,
        args: &[Vec<u8>],
        has_input: bool,
    ) -> Result<Vec<String>, SweepError> {
        if runs_functions(manifest) {
            return if has_input {
                Err(SweepError::FunctionWithInput)
            } else {
                Ok(Vec::new())
            };
        }
        if manifest.reduce != Reduce::None {
            return Err(SweepError::Reduces(manifest.name.clone()));
        }
        let args = String::from_utf8_lossy(&args.join(&0)).into_owned();
        let names = self.axes.iter().flat_map(|axis| &axis.names).cloned();
        let (used, unused): (Vec<_>, Vec<_>) =
            names.partition(|name| args.contains(&format!("{{{name}}}")));
        // A tool gets texts, so only a doubtful decimal mark can give it a wrong value.
        let is_misread = |report: &&ColumnReport| {
            let has_mark = matches!(
                report.decided,
                Err(Ambiguity::TwoReadings(_) | Ambiguity::MayBeList(_))
            );
            has_mark && used.contains(&report.name)
        };
        if let Some(report) = self.reports().find(is_misread) {
            return Err(SweepError::Types(Box::new(TypeError::Ambiguous(
                report.clone(),
            ))));
        }

        match unused.first() {
            Some(name) if used.is_empty() => Err(SweepError::Unused(name.clone())),
            _ => Ok(unused),
        }
    }
}

/// One combination of a sweep.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Point {
    /// Names and values.
    pub parameters: Vec<(String, String)>,
    /// Parameters whose values are texts even if they look like numbers.
    texts: Vec<String>,
    /// See [`Axis::typed`].
    typed: Vec<String>,
    /// Parameters that a function must not read.
    ambiguous: Vec<String>,
}

impl Point {
    /// The labelled input of a tool's task. Without an input, `name` and `data` are empty.
    pub fn tool_input(self, name: &str, data: &[u8]) -> Vec<u8> {
        let label = TaskLabel {
            name: name.to_owned(),
            parameters: self.parameters,
        };
        label.wrap(data)
    }

    /// The labelled input of a function's task: a table with a row of values, in which quotes keep a
    /// text. If a value is `ambiguous` or `missing`, a second row has that word in its column.
    pub fn function_input(self) -> Vec<u8> {
        let names = self.parameters.iter().map(|(name, _)| name);
        let cells = self
            .parameters
            .iter()
            .map(|(name, value)| self.cell(name, value));
        let cells: Vec<_> = cells.collect();
        let mut data = format!("{}{}\n", TableFormat::Csv.line(names), cells.join(","));

        let marks = self
            .parameters
            .iter()
            .map(|(name, value)| self.mark(name, value));
        // Readers skip a row without any text, and would take the marks for it.
        if marks.clone().any(|mark| !mark.is_empty()) && !cells.concat().is_empty() {
            data += &TableFormat::Csv.line(marks);
        }
        self.tool_input("", data.as_bytes())
    }

    fn cell(&self, name: &String, value: &str) -> String {
        if self.texts.contains(name) && (number(value).is_some() || is_boolean(value)) {
            return format!("\"{value}\"");
        }
        if self.typed.contains(name) && number(value).is_some() {
            return without_padding(value);
        }
        TableFormat::Csv.escape(value)
    }

    fn mark(&self, name: &String, value: &str) -> &'static str {
        if self.ambiguous.contains(name) {
            "ambiguous"
        } else if self.typed.contains(name) && is_gap(value) && !TableSurvey::is_word(value) {
            "missing"
        } else {
            ""
        }
    }
}

fn is_boolean(value: &str) -> bool {
    value.eq_ignore_ascii_case("true") || value.eq_ignore_ascii_case("false")
}

/// `5` for `05`, which programs would read as a text.
fn without_padding(number: &str) -> String {
    let unsigned = number.trim_start_matches(['+', '-']);
    let sign = number.strip_suffix(unsigned).unwrap_or_default();
    let zeros = digits(unsigned).saturating_sub(digits(unsigned.trim_start_matches('0')).max(1));
    format!("{sign}{}", unsigned.split_at(zeros).1)
}
