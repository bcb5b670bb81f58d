//! What users are told about a workbook (`.xlsx`) whose sheet is read as CSV. The reader is in
//! `submitter`, because servers and volunteers need none.

use super::options::DoubtfulRows;
use serde::{Deserialize, Serialize};
use shared::text::plural::counted;
use std::fmt;
use std::str::FromStr;

/// Largest workbook, and the most that its parts and its sheet as CSV may take, MiB.
pub const MAX_WORKBOOK_MIB: u32 = 64;
pub const MAX_UNPACKED_WORKBOOK_MIB: u32 = 512;
pub const MAX_SHEET_CSV_MIB: u32 = 256;

/// Which sheet was read, and what is doubtful in it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetReport {
    pub sheet: String,
    /// All sheets that have cells rather than a chart. Empty if the file cannot be opened.
    pub sheets: Vec<String>,
    /// Each doubt, and the first cell that causes it, such as `B7`.
    pub doubts: Vec<(CellDoubt, String)>,
    /// The sheet's hidden rows and columns, and what was done with them.
    pub hidden: Option<(HiddenParts, HiddenCells)>,
    /// Number of rows with totals that were left out.
    pub skipped_totals: u64,
}

/// What the user has chosen about a workbook. A sheet that needs a missing choice is refused.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetOptions {
    /// By default the first visible one.
    pub sheet: Option<String>,
    pub hidden_cells: Option<HiddenCells>,
    pub doubtful_rows: Option<DoubtfulRows>,
}

/// What to do with the cells in hidden rows and columns.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HiddenCells {
    Include,
    Exclude,
}

/// The hidden rows and columns that are not empty. Each is a list such as `C, E:G`, or empty.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HiddenParts {
    pub columns: String,
    pub rows: String,
}

/// Why a cell may not be read as its author expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CellDoubt {
    /// It has the format of a date, but there is no such date.
    NoDate,
    /// Its number spans several rows, and counts once, as the user has chosen.
    Merged,
    /// Its number is so large that its last digits may be lost.
    Rounded,
    /// Its number differs from a short one only after the 15 digits that Excel shows.
    HiddenDigits,
    /// Its time has milliseconds, which no format of the workbook shows.
    HiddenMilliseconds,
}

/// Why a workbook gives no table.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum SheetProblem {
    #[error("it has a password, or is in the old format .xls: save it as .xlsx without a password")]
    Locked,
    #[error("it is damaged, or is not a workbook ({0}): save it again as .xlsx or as CSV")]
    Damaged(String),
    #[error(
        "it is too large: a workbook may have {MAX_WORKBOOK_MIB} MiB, unpack to 200 times its size up to {MAX_UNPACKED_WORKBOOK_MIB} MiB, and give {MAX_SHEET_CSV_MIB} MiB of CSV; save the sheet as CSV"
    )]
    TooLarge,
    #[error("its cell {0} is so far from the others that the table is too large: delete that cell")]
    DistantCell(String),
    #[error("it has no sheet {0:?}")]
    NoSheet(String),
    #[error("its sheet {0:?} is empty")]
    Empty(String),
    /// The user has not said what to do with hidden cells.
    #[error(
        "nothing was sent, because its sheet has hidden cells in {0}. To leave them out, add --hidden-cells exclude. To send them, add --hidden-cells include"
    )]
    Hidden(HiddenParts),
    #[error(
        "the formula in its cell {0} was never computed: recalculate and save the file in a spreadsheet program"
    )]
    NotComputed(String),
    /// The user has not said what to do with doubtful rows.
    #[error(
        "the formula in its cell {0} may be a total. To leave such rows out, add --doubtful-rows skip. If they are data, add --doubtful-rows keep"
    )]
    Total(String),
    /// The number may be an amount that counts once, or a year that belongs to each row.
    #[error(
        "its cell {0} is merged with the number above it. If that number belongs to each row, unmerge the cells and fill them in. If it counts only once, add --doubtful-rows keep"
    )]
    MergedNumber(String),
}

impl HiddenCells {
    /// The value of `--hidden-cells`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Include => "include",
            Self::Exclude => "exclude",
        }
    }
}

impl FromStr for HiddenCells {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut choices = [Self::Include, Self::Exclude].into_iter();
        let choice = choices.find(|choice| choice.as_str() == text);
        choice.ok_or("it is include or exclude")
    }
}

impl fmt::Display for HiddenParts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lists = [("column", &self.columns), ("row", &self.rows)];
        let lists = lists.into_iter().filter(|(_, list)| !list.is_empty());
        let words = lists.map(|(kind, list)| {
            let plural = if list.contains([',', ':']) { "s" } else { "" };
            format!("{kind}{plural} {list}")
        });
        f.write_str(&words.collect::<Vec<_>>().join(" and "))
    }
}

impl CellDoubt {
    const fn warning(self) -> &'static str {
        match self {
            Self::HiddenDigits => {
                "numbers keep digits that Excel hides, as in 1.2000000000000002; use ROUND to remove them"
            }
            Self::HiddenMilliseconds => {
                "times keep milliseconds that Excel hides, as in 14:30:00.250"
            }
            Self::NoDate => "dates that do not exist are read as numbers",
            Self::Merged => "a number in merged cells counts once, in their first row",
            Self::Rounded => {
                "numbers with 16 or more digits may be rounded; store long IDs as text"
            }
        }
    }
}

impl SheetReport {
    /// Notes for the command line, one per line.
    pub fn lines(&self, file: &str) -> Vec<String> {
        let sheet = &self.sheet;
        let choice = self.choice();
        let read = format!(
            "Input: sheet {sheet:?} read as CSV, with unformatted numbers and dates as YYYY-MM-DD: {file}{choice}"
        );
        let warnings = self.doubts.iter().map(|(doubt, cell)| {
            format!(
                "Warning: {file} (first in cell {cell}): {}",
                doubt.warning()
            )
        });
        let hidden = self.hidden.iter().map(|(parts, choice)| match choice {
            HiddenCells::Include => format!("Input: hidden cells in {parts} are read too: {file}"),
            HiddenCells::Exclude => format!("Input: hidden cells in {parts} left out: {file}"),
        });
        let totals = (self.skipped_totals > 0).then(|| {
            let rows = counted(self.skipped_totals, "doubtful row");
            format!("Input: {rows} left out: {file}")
        });
        let notes = std::iter::once(read).chain(hidden).chain(totals);
        notes.chain(warnings).collect()
    }

    /// The end of a message on the command line. Empty unless there is another sheet to choose.
    pub fn choice(&self) -> String {
        let others = self.sheets.iter().filter(|name| **name != self.sheet);
        let others: Vec<_> = others.map(|name| format!("{name:?}")).collect();
        if others.is_empty() {
            return String::new();
        }
        format!("; --sheet can choose {}", others.join(", "))
    }
}
