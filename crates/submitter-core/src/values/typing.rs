//! Decides whether a result must be written as a typed table (`tables::typed`). Most results need
//! not be, because the rules for any table give the same values again.

use crate::input::may_be_serial_date;
use crate::sweep::is_formula;
use shared::text::json;
use std::collections::BTreeMap;
use tables::{Reading, is_amount, is_marked_formula, is_note, may_label_other_row, needs_quotes};

/// Longer integers are read as identifiers, or lose digits among other numbers.
const MAX_DIGITS: usize = 15;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Boolean,
    Number,
    Text,
    /// A string such as `007`, `true` or `NA`.
    QuotedValue,
}

/// Which tables need types for a cell.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    #[default]
    None,
    /// A single column has fewer rules, and would get an extra one if it were typed.
    WithSeveralColumns,
    Always,
}

#[derive(Debug, Default)]
pub(super) struct Typing {
    /// The kind of each column's values, by its place.
    kinds: BTreeMap<Option<usize>, Kind>,
    need: Need,
    has_null: bool,
    has_apostrophe: bool,
    row: RowQuotes,
}

/// Quotes keep `"007"` a string only beside a cell that has none.
#[derive(Debug, Default)]
struct RowQuotes {
    has_quoted_value: bool,
    has_bare_cell: bool,
}

impl Typing {
    /// `cell` is a JSON value. The column `value` has no place yet.
    pub(super) fn add(&mut self, place: Option<usize>, name: &str, cell: &str) {
        self.has_null |= cell == "null";
        if self.need == Need::Always || cell == "null" {
            return;
        }

        let (kind, need) = match cell.bytes().next() {
            _ if json::is_bytes(cell) || is_written_as_json(cell) => (Kind::Text, Need::Always),
            Some(b'"') => {
                let text = json::text_of(cell);
                (self.add_text(&text), need_of_text(place, name, &text))
            }
            Some(b't' | b'f') => (Kind::Boolean, Need::None),
            _ => (Kind::Number, need_of_number(name, cell)),
        };
        self.row.has_bare_cell |= matches!(kind, Kind::Boolean | Kind::Number);

        let need_of_column = match (*self.kinds.entry(place).or_insert(kind), kind) {
            (known, _) if known == kind => Need::None,
            // A word above such strings looks like their unit.
            (Kind::Text | Kind::QuotedValue, Kind::Text | Kind::QuotedValue) => {
                Need::WithSeveralColumns
            }
            _ => Need::Always,
        };
        self.need = self.need.max(need).max(need_of_column);
    }

    fn add_text(&mut self, text: &str) -> Kind {
        self.has_apostrophe |= is_formula(text) || is_marked_formula(text);
        if !needs_quotes(text) {
            self.row.has_bare_cell |= !may_label_other_row(text);
        } else if !has_separator(text) {
            self.row.has_quoted_value = true;
            return Kind::QuotedValue;
        }
        Kind::Text
    }

    pub(super) fn end_row(&mut self) {
        let row = std::mem::take(&mut self.row);
        if row.has_quoted_value && !row.has_bare_cell {
            self.need = self.need.max(Need::WithSeveralColumns);
        }
    }

    pub(super) fn is_needed(&self, names: &[String]) -> bool {
        let is_needed_for_cells = match names.len() {
            // Its null is written as `""`, which is a string in a column with apostrophes.
            1 => self.need == Need::Always || (self.has_null && self.has_apostrophe),
            _ => self.need != Need::None,
        };
        is_needed_for_cells || !names.iter().all(|name| is_plain_name(name))
    }
}

/// Whether a value is a list, an object, or a string with half of a surrogate pair, which UTF-8
/// cannot encode.
pub fn is_written_as_json(value: &str) -> bool {
    let is_broken = || value.contains("\\u") && serde_json::from_str::<String>(value).is_err();
    value.starts_with(['[', '{']) || (value.starts_with('"') && is_broken())
}

fn need_of_number(name: &str, number: &str) -> Need {
    let digits = number.trim_start_matches('-').bytes();
    let is_long = digits.take_while(u8::is_ascii_digit).count() > MAX_DIGITS;
    if is_long || number == "NaN" {
        Need::Always
    } else if may_be_serial_date(name, number) || number.ends_with("Infinity") {
        // In the first row, that word looks like a unit.
        Need::WithSeveralColumns
    } else {
        Need::None
    }
}

fn need_of_text(place: Option<usize>, name: &str, text: &str) -> Need {
    // A comma needs its quotes, so they do not show that `3,5` is text.
    let is_number_with_comma = text.contains(',') && Reading::of(text) != Reading::Text;
    let loses_space = text.is_empty() || text.trim() != text || text.contains('\r');
    if is_number_with_comma || loses_space {
        return Need::Always;
    }

    let looks_like_other_row = text == name
        || text.contains('\n')
        || (has_separator(text) && may_label_other_row(text))
        || (place == Some(0) && is_note(text));
    if is_amount(text, false) || looks_like_other_row {
        Need::WithSeveralColumns
    } else {
        Need::None
    }
}

fn has_separator(text: &str) -> bool {
    text.contains([',', ';', '\t', '"', '\n'])
}

/// Whether a name keeps its spelling, and does not make the header look like a title or a comment.
fn is_plain_name(name: &str) -> bool {
    let has_single_spaces = name.split(' ').all(|word| !word.is_empty());
    let is_odd = |char: char| {
        char.is_control() || (char.is_whitespace() && char != ' ') || ";:：=\"".contains(char)
    };
    has_single_spaces
        && !name.contains(is_odd)
        && !name.starts_with(['#', '[', '{'])
        && !is_formula(name)
        && !is_marked_formula(name)
        && name.matches(['(', '[']).count() == name.matches([')', ']']).count()
}
