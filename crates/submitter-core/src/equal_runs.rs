//! Finds repeated runs of a sweep that should differ and are all equal (docs/sweeps.md, "Repeated
//! runs"). Most often their random numbers are seeded with a constant, or with the clock, which
//! most programs find the same in each task.
//!
//! Only labels and outputs are compared, so this works wherever the tasks have run.

#[cfg(test)]
mod tests;

use crate::output_tree::StoredOutput;
use serde::{Deserialize, Serialize};
use shared::guest::files::{TaskLabel, TaskOutput};
use shared::ids::Digest;
use shared::text::json;
use std::collections::{BTreeMap, BTreeSet};

/// Words in the names of parameters that count repetitions.
const REPETITION_WORDS: [&str; 7] = [
    "run",
    "rep",
    "repeat",
    "repetition",
    "replica",
    "replicate",
    "trial",
];
/// Two results with so many decimal places are hardly equal by chance.
const PRECISE_DECIMALS: usize = 6;

/// Runs that have given the same answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EqualRuns {
    /// All runs that differ only in this parameter, which the program gets.
    Parameter(String),
    /// The same for a parameter that only labels the runs of a tool.
    Label(String),
    /// So many points have the parameters of an earlier one.
    RepeatedPoints(u32),
}

/// What a task has answered, in a form that is cheap to keep and to compare.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Answer {
    digest: Digest,
    detail: Detail,
}

/// How much an answer tells. The more it does, the less likely two runs share it by chance.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    Empty,
    /// Such as `ok`, `false` or `0 errors`.
    Verdict,
    /// Another number, or a file.
    Number,
    /// A number with [`PRECISE_DECIMALS`].
    Precise,
}

/// The label of a task, and its answer.
pub type Run<'a> = (&'a TaskLabel, Answer);

impl Answer {
    /// Stands for the answer of a task that is no point of a sweep.
    pub const NONE: Self = Self {
        digest: Digest::NONE,
        detail: Detail::Empty,
    };

    /// Leaves out what may differ only because it repeats a parameter: fields as in
    /// `{ ...row, score }`, and the names of files.
    pub fn of(output: &TaskOutput<'_>) -> Self {
        let parameters = &output.label.parameters;
        if parameters.is_empty() {
            return Self::NONE;
        }
        let (mut digests, mut detail) = (Vec::new(), Detail::Empty);
        let mut add = |bytes: &[u8], least: Detail| {
            digests.extend(Digest::of(bytes).0);
            detail = detail.max(least).max(Detail::of(bytes));
        };
        let text = str::from_utf8(output.stdout).ok();
        let objects = text.and_then(|text| {
            let of_lines = || text.lines().map(json::object_fields).collect();
            json::object_fields(text).map_or_else(of_lines, |fields| Some(vec![fields]))
        });
        match objects {
            Some(objects) => {
                for (name, value) in objects.into_iter().flatten() {
                    let value = json::text_of(value);
                    let is_repeated = |(known, given): &(String, String)| {
                        let number = given.parse::<f64>().ok();
                        *known == name
                            && (*given == value
                                || (number.is_some() && number == value.parse().ok()))
                    };
                    if !parameters.iter().any(is_repeated) {
                        add(value.as_bytes(), Detail::Empty);
                    }
                }
            }
            None => add(output.stdout, Detail::Empty),
        }
        for (_, content) in &output.files {
            add(content, Detail::Number);
        }
        Self {
            digest: Digest::of(&digests),
            detail,
        }
    }
}

impl Detail {
    fn of(bytes: &[u8]) -> Self {
        let is_precise = |after_point: &[u8]| {
            let decimals = after_point.get(..PRECISE_DECIMALS);
            // C prints `1.5` as `1.500000`.
            decimals.is_some_and(|decimals| {
                decimals.iter().all(u8::is_ascii_digit) && !decimals.ends_with(b"00")
            })
        };
        if bytes.split(|byte| *byte == b'.').skip(1).any(is_precise) {
            Self::Precise
        } else if bytes.iter().any(|byte| matches!(byte, b'1'..=b'9')) {
            Self::Number
        } else if bytes.trim_ascii().is_empty() {
            Self::Empty
        } else {
            Self::Verdict
        }
    }
}

impl EqualRuns {
    /// Looks at the tasks that have an output. `args` are those of the job.
    pub fn find(runs: &[Run<'_>], args: &[Vec<u8>]) -> Option<Self> {
        let (first, _) = runs.first()?;
        if first.parameters.is_empty() {
            return None;
        }
        let args = String::from_utf8_lossy(&args.join(&0)).into_owned();
        let is_argument = |name: &str| args.contains(&format!("{{{name}}}"));
        // A tool has at least one parameter in its arguments. A function gets all of them.
        let is_tool = first.parameters.iter().any(|(name, _)| is_argument(name));
        let mut names = first.parameters.iter().map(|(name, _)| name).enumerate();
        let is_label = |name: &str| is_tool && !is_argument(name);
        let found = names.find(|(column, name)| {
            suspicious_detail(runs, *column, name, is_label(name))
                .is_some_and(|least| has_no_effect(runs, *column, least))
        });
        match found {
            Some((_, name)) if is_label(name) => Some(Self::Label(name.clone())),
            Some((_, name)) => Some(Self::Parameter(name.clone())),
            None => repeated_points(runs).map(Self::RepeatedPoints),
        }
    }

    /// Whether the runs may be equal only because a task's clock and random numbers are fixed. The
    /// result is then withheld until the user accepts that.
    pub const fn is_doubt(&self) -> bool {
        !matches!(self, Self::Parameter(_))
    }

    /// As [`find`](Self::find), for stored outputs.
    pub fn among<P>(outputs: &[StoredOutput<P>], args: &[Vec<u8>]) -> Option<Self> {
        let runs = outputs.iter().map(|output| (&output.label, output.answer));
        Self::find(&runs.collect::<Vec<_>>(), args)
    }

    /// Text for the command line.
    pub fn words(&self) -> String {
        match self {
            Self::Parameter(name) => format!(
                "all runs that differ only in the parameter {name} gave the same result. If they \
                 should differ, seed their random numbers with that parameter, and not with a \
                 constant."
            ),
            Self::Label(name) => format!(
                "all runs that differ only in the parameter {name} gave the same result. A seed \
                 from the clock is the same in each task, so give the program {{{name}}} as its \
                 seed."
            ),
            Self::RepeatedPoints(count) => format!(
                "the sweep repeats {count} of its points, and equal points give the same result, \
                 even with random numbers. For different runs, add a column that numbers them."
            ),
        }
    }
}

/// How much equal answers must tell before they are worth a warning. `None` for an ordinary
/// parameter, which may well have no effect.
fn suspicious_detail(
    runs: &[Run<'_>],
    column: usize,
    name: &str,
    is_label: bool,
) -> Option<Detail> {
    let name = name.to_lowercase();
    let words = || name.split(|char: char| !char.is_alphabetic());
    if words().any(|word| word == "seed") {
        // A test with many seeds is meant to pass with all of them.
        return Some(Detail::Number);
    }
    let is_repetition = words().any(|word| REPETITION_WORDS.contains(&word));
    if is_repetition && (words().count() == 1 || is_counter(runs, column)) {
        return Some(Detail::Verdict);
    }
    let least = if is_label {
        Detail::Number
    } else {
        Detail::Precise
    };
    is_counter(runs, column).then_some(least)
}

/// Whether the values are at least three whole numbers that count up from 0 or 1.
fn is_counter(runs: &[Run<'_>], column: usize) -> bool {
    let values = runs.iter().map(|(label, _)| {
        let (_, value) = label.parameters.get(column)?;
        value.parse::<usize>().ok()
    });
    let values = values.collect::<Option<BTreeSet<_>>>().unwrap_or_default();
    let ends = values.first().zip(values.last());
    values.len() >= 3
        && ends.is_some_and(|(first, last)| *first <= 1 && last - first < values.len())
}

/// Whether most runs differ from another one only in this parameter, and all of those have equal
/// answers with at least this detail.
fn has_no_effect(runs: &[Run<'_>], column: usize, least: Detail) -> bool {
    // An input that is cut into several tasks has the same label for each part.
    let mut parts = BTreeMap::new();
    let mut answers = BTreeMap::new();
    let (mut repeats, mut detail) = (0_usize, Detail::Empty);
    for (label, answer) in runs {
        let part = parts
            .entry((&label.name, &label.parameters))
            .and_modify(|part| *part += 1)
            .or_insert(0_u32);
        let others = label.parameters.iter().enumerate();
        let others: Vec<_> = others.filter(|(other, _)| *other != column).collect();
        match answers.insert((&label.name, *part, others), answer) {
            Some(earlier) if earlier != answer => return false,
            Some(_) => (repeats, detail) = (repeats + 1, detail.max(answer.detail)),
            None => {}
        }
    }
    let is_chance = repeats < 2 && detail < Detail::Precise;
    detail >= least && repeats >= runs.len().div_ceil(2) && !is_chance
}

/// The number of runs with the label of an earlier one. `None` if there are none, or if they seem
/// to be parts of one input.
fn repeated_points(runs: &[Run<'_>]) -> Option<u32> {
    let mut answers = BTreeMap::new();
    let mut repeats = 0;
    for (label, answer) in runs {
        let least = if label.name.is_empty() {
            Detail::Verdict
        } else {
            Detail::Precise
        };
        match answers.insert((&label.name, &label.parameters), answer) {
            Some(earlier) if earlier != answer => return None,
            Some(_) if answer.detail >= least => repeats += 1,
            _ => {}
        }
    }
    (repeats > 0).then_some(repeats)
}
