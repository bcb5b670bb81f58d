//! Rows and cells that are probably no data: totals, comments, units, and words for a missing value.

use crate::record::Record;

/// Labels of rows that add up other rows.
const TOTALS: [&str; 12] = [
    "total",
    "totals",
    "grand total",
    "subtotal",
    "sum",
    "summe",
    "gesamt",
    "gesamtergebnis",
    "合计",
    "总计",
    "汇总",
    "小计",
];
/// Words that suggest such a row, but may also be data.
const SUMMARIES: [&str; 6] = [
    "average",
    "mean",
    "ergebnis",
    "mittelwert",
    "平均",
    "平均值",
];
/// A longer cell is a sentence, whatever words it has.
const MAX_LABEL_CHARS: usize = 40;
/// What R, spreadsheets and databases write for a missing value.
const MISSING: [&str; 4] = ["NA", "N/A", "#N/A", "NULL"];

/// How clearly a row sums up others.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Summary {
    /// Its label is `Total` or the like.
    Named,
    /// Its label has such a word, or one like `average`.
    Possible,
}

impl Summary {
    /// `label` is the first cell of a row that is not empty.
    #[must_use]
    pub fn of(label: &str) -> Option<Self> {
        // Numbers and dates end here.
        if label.bytes().all(|byte| byte < b'A') || label.chars().nth(MAX_LABEL_CHARS).is_some() {
            return None;
        }
        let label = label.trim_end_matches([':', '：']);
        let is_summary = |word| is_among(word, &TOTALS) || is_among(word, &SUMMARIES);
        if is_among(label, &TOTALS) {
            return Some(Self::Named);
        }
        label.split(' ').any(is_summary).then_some(Self::Possible)
    }
}

/// Whether a record may be a comment line, or the fence of a code block in Markdown.
pub(crate) fn is_comment(record: &Record<'_>, has_hash_values: bool) -> bool {
    let first = record.cell(0);
    // Spreadsheets write errors such as `#DIV/0!` and `#NAME?`.
    let is_error = || is_missing(first) || (first.ends_with(['!', '?']) && !first.contains(' '));
    let has_hash = record.text.starts_with('#')
        && (first.starts_with("# ") || !(has_hash_values || is_error()));
    has_hash || record.text == "```"
}

/// Whether a cell is a word for a missing value, such as `NA`.
#[must_use]
pub fn is_missing(cell: &str) -> bool {
    is_among(cell, &MISSING)
}

fn is_among(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| text.eq_ignore_ascii_case(word))
}
