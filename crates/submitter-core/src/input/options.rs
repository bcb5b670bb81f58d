//! What the user has chosen about the reading of input files.

use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// The name of an encoding that leaves bytes which are not UTF-8 as they are.
pub const UNCHANGED_ENCODING: &str = "unchanged";

/// How an [`InputCutter`](super::InputCutter) reads text.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadOptions {
    /// The row of each table that has its header, or 0 if it has none. Rows count as in a
    /// spreadsheet: empty rows count, and a quoted cell with several lines is in one row.
    pub header_row: Option<u32>,
    /// Without a choice, a doubtful row is refused.
    pub doubtful_rows: Option<DoubtfulRows>,
    /// Whether text that is not UTF-8 is passed on.
    pub keeps_bytes: bool,
    /// Whether each item of a file that is one JSON array becomes a line, and so does each row of a
    /// result file of lists.
    pub unpacks_arrays: bool,
    /// Whether nothing is refused for a doubt, because no job computes with these chunks.
    pub accepts_doubts: bool,
}

/// What to do with rows that may not be data, such as totals.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DoubtfulRows {
    /// Every row below the header is data.
    Keep,
    Skip,
}

impl ReadOptions {
    /// For a reader that has its own checks, or only looks at the file.
    pub const UNCHECKED: Self = Self {
        header_row: None,
        doubtful_rows: Some(DoubtfulRows::Keep),
        keeps_bytes: true,
        unpacks_arrays: false,
        accepts_doubts: true,
    };

    /// The command-line option of a choice that only a table can honour.
    pub const fn table_option(self) -> Option<&'static str> {
        match (self.header_row, self.doubtful_rows) {
            (Some(_), _) => Some("--header-row"),
            (None, Some(_)) => Some("--doubtful-rows"),
            (None, None) => None,
        }
    }
}

impl DoubtfulRows {
    /// The value of `--doubtful-rows`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Keep => "keep",
            Self::Skip => "skip",
        }
    }
}

impl FromStr for DoubtfulRows {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut choices = [Self::Keep, Self::Skip].into_iter();
        let choice = choices.find(|choice| choice.as_str() == text);
        choice.ok_or("it is keep or skip")
    }
}
