//! What people see of a private sum: its numbers, and what is wrong with a contributor's file.

use serde::{Deserialize, Serialize};

/// A report with more numbers is shown without those that are 0.
const MAX_WITH_ZEROS: usize = 24;

/// One number of a report or of a total.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Figure {
    /// The choice whose rows it is about. Empty for rows without one, `None` without groups.
    pub group: Option<String>,
    pub statistic: Statistic,
    /// The column, or the name of a function's number. Empty for the count of rows.
    pub column: String,
    /// The choice or the interval that a histogram counts. Empty for empty cells.
    pub bin: Option<String>,
    /// An exact decimal number. Empty for a mean of no rows, or of too few for the noise.
    pub value: String,
    /// Standard deviation of the noise in the value. For a report, that of the total.
    pub noise: f64,
    /// How far one lying contributor can move the value. `None` for a mean.
    pub max_shift: Option<f64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Statistic {
    Count,
    Sum,
    Mean,
    Histogram,
}

impl Statistic {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Count => "count",
            Self::Sum => "sum",
            Self::Mean => "mean",
            Self::Histogram => "histogram",
        }
    }
}

impl Figure {
    /// The value, for charts.
    pub fn number(&self) -> f64 {
        self.value.parse().unwrap_or_default()
    }

    /// Whether both belong into one chart.
    pub fn is_like(&self, other: &Self) -> bool {
        let is_single = self.group.is_none() && self.bin.is_none();
        self.statistic == other.statistic && (is_single || self.column == other.column)
    }

    /// The figures of a report that its contributor is shown. The others are 0.
    pub fn worth_showing(report: &[Self]) -> impl Iterator<Item = &Self> {
        let is_short = report.len() <= MAX_WITH_ZEROS;
        (report.iter()).filter(move |figure| is_short || figure.number() != 0.0)
    }
}

/// An estimate with three significant digits, or all of its whole part.
pub fn rounded(estimate: f64) -> String {
    let decimals = (0..12).find(|decimals| estimate.abs() * 10_f64.powi(*decimals) >= 100.0);
    let text = format!(
        "{estimate:.*}",
        decimals.unwrap_or(12).unsigned_abs() as usize
    );
    if text.contains('.') {
        return text.trim_end_matches('0').trim_end_matches('.').to_owned();
    }
    text
}

/// Why a file gives no report. Lines count from 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum FileProblem {
    #[error("{0}")]
    Unreadable(String),
    #[error("it has more than {0} MiB of text")]
    TooLarge(u32),
    #[error("it has no rows, not even a header")]
    NoRows,
    #[error("it has no row below its header, and the rules need exactly one")]
    RowMissing,
    #[error("line {line}: the header has no column {column:?}; it has {found}")]
    NoColumn {
        line: u64,
        column: String,
        found: String,
    },
    #[error("line {line}: the header has the column {column:?} twice")]
    ColumnTwice { line: u64, column: String },
    #[error("line {line}: the text is not UTF-8; save the file as CSV UTF-8")]
    NotUtf8 { line: u64 },
    #[error("line {line}: a quotation mark is never closed")]
    OpenQuote { line: u64 },
    #[error(
        "line {line}: it has more cells than the header; put a cell with a comma in quotation marks"
    )]
    TooManyCells { line: u64 },
    #[error("line {line}: it looks like a total of other rows, which would count twice; remove it")]
    TotalRow { line: u64 },
    #[error("line {line}: the rules allow at most {most} rows for each contributor")]
    TooManyRows { line: u64, most: u32 },
    #[error("line {line}, column {column:?}: the cell is empty")]
    Empty { line: u64, column: String },
    #[error("line {line}, column {column:?}: {cell:?} is not a number")]
    NotNumber {
        line: u64,
        column: String,
        cell: String,
    },
    #[error(
        "line {line}, column {column:?}: {cell:?} has two readings, as the column has both decimal points and decimal commas"
    )]
    TwoReadings {
        line: u64,
        column: String,
        cell: String,
    },
    #[error("line {line}, column {column:?}: {cell:?} is not between {min} and {max}")]
    OutOfRange {
        line: u64,
        column: String,
        cell: String,
        min: String,
        max: String,
    },
    #[error("line {line}, column {column:?}: {cell:?} is none of {choices}")]
    NoChoice {
        line: u64,
        column: String,
        cell: String,
        choices: String,
    },
    #[error("the function fails: {0}")]
    Function(String),
}

/// What was assumed or changed in a column.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum FileNote {
    #[error("the table has no rows below its header, so its counts and sums are 0")]
    EmptyTable,
    #[error(
        "the header is one cell short, so the first column is read as row names; if that is wrong, name the last column"
    )]
    RowNames,
    #[error("column {column:?}: numbers were rounded to {decimals} decimals, first in line {line}")]
    Rounded {
        line: u64,
        column: String,
        decimals: u8,
    },
    #[error("line {line}, column {column:?}: {cell:?} was read as {value}")]
    Guessed {
        line: u64,
        column: String,
        cell: String,
        value: String,
    },
    #[error("line {line} counts as data; if it is a total or a mean of other rows, remove it")]
    MaybeTotal { line: u64 },
    #[error("line {line} counts as data; if it is a comment, remove it")]
    MaybeComment { line: u64 },
    #[error("column {column:?}: cells like {cell:?} count as empty, first in line {line}")]
    Missing {
        line: u64,
        column: String,
        cell: String,
    },
}
