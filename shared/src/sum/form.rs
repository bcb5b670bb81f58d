//! What a study's files look like and what a question asks of them (SUMS.md section 2). These
//! documents are JSON; the signatures cover their exact bytes.

use crate::ids::Digest;
use serde::{Deserialize, Serialize};

/// The columns that contributors bring, and the functions that may read them.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Form {
    /// Most rows of one contributor.
    pub max_rows: u32,
    pub columns: Vec<Column>,
    pub functions: Vec<Function>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Column {
    pub name: String,
    pub values: Values,
    /// Whether a cell may be empty.
    pub optional: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Values {
    Numbers(Range),
    Choices(Vec<String>),
}

/// Numbers from `min` to `max`, both included.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Range {
    pub min: f64,
    pub max: f64,
    /// Numbers are rounded to so many decimals.
    pub decimals: u8,
}

/// A function in JavaScript that makes named numbers from a contributor's rows.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Function {
    pub name: String,
    pub script: String,
    /// Names of its numbers.
    pub numbers: Vec<String>,
    /// Applies to each number of one contributor.
    pub range: Range,
}

impl Function {
    /// The hash by which rules and questions name it.
    pub fn program(&self) -> Digest {
        Digest::of(self.script.as_bytes())
    }
}

/// What a question asks of the built-in program.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Statistics {
    /// A column of choices. Each choice gets its own figures.
    pub by: Option<String>,
    /// Whether to count rows.
    pub count: bool,
    /// Columns whose count, sum and mean are asked for.
    pub sums: Vec<String>,
    pub histograms: Vec<Histogram>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Histogram {
    pub column: String,
    /// Most bins of a column of numbers, by default 10. A column of choices has one for each.
    pub bins: Option<u32>,
}

impl Statistics {
    /// The hash by which rules and questions name the built-in program.
    pub fn program() -> Digest {
        Digest::of(b"manyhands/stat/1")
    }
}

/// The program of a question, with its arguments.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Asked {
    Statistics(Statistics),
    /// The name of a function of the study.
    Function(String),
}
