//! Writes values as CSV or TSV, with the quotes of RFC 4180. pandas, R and DuckDB read these in TSV
//! too.

use super::list_file::{self, EMPTY_LIST, EXTRA_CELL};
use super::typing::{Typing, is_written_as_json};
use super::{ValueColumns, each_value};
use crate::sweep::is_formula;
use shared::text::json;
use std::io::{self, BufRead, Write};
use tables::{
    is_bytes_cell, is_json_cell, is_marked_formula, may_label_other_row, needs_quotes,
    typed_separator,
};

/// So many names are tried for the quotes that show a typed table. Each try reads the whole header.
const TRIED_NAMES: usize = 16;

/// What happens to strings that a spreadsheet would run as formulas.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Formulas {
    /// They get an apostrophe.
    Mark,
    Keep,
}

/// Returns the number of strings that got an apostrophe.
pub(super) fn write_table<R: BufRead>(
    mut open: impl FnMut() -> io::Result<R>,
    separator: char,
    formulas: Formulas,
    out: &mut dyn Write,
) -> io::Result<u64> {
    let mut columns = ValueColumns::default();
    let mut typing = Typing::default();
    // Without an extra cell, the row of these lists would be that of an empty list.
    let mut has_blank_list = false;
    each_value(open()?, |value, _| {
        columns.add_and_visit(value, |place, name, cell| typing.add(place, name, cell));
        typing.end_row();
        has_blank_list |= matches!(value, "[null]" | "[\"\"]");
        Ok(())
    })?;

    if columns.is_mostly_empty() {
        let words = "its objects share too few keys for a table: write it as .jsonl";
        return Err(io::Error::other(words));
    }

    let names = columns.header();
    let mut table = TableWriter {
        separator,
        formulas,
        is_typed: columns.are_lists() || typing.is_needed(&names),
        has_extra_column: false,
        marked_formulas: 0,
    };

    if columns.are_lists() {
        table.has_extra_column = has_blank_list;
        table.write_lists(open()?, out)?;
    } else {
        writeln!(out, "{}", table.header(names))?;
        each_value(open()?, |value, _| {
            let cells = table.cells(&columns.cells(value));
            writeln!(out, "{}", table.row(cells))
        })?;
    }
    Ok(table.marked_formulas)
}

struct TableWriter {
    separator: char,
    formulas: Formulas,
    is_typed: bool,
    /// Whether an empty column at the end shows that the table is typed.
    has_extra_column: bool,
    marked_formulas: u64,
}

impl TableWriter {
    fn header(&mut self, names: Vec<String>) -> String {
        let cell = |name| {
            let name = self.escaped(name);
            if needs_quotes(&name) {
                quoted(&name)
            } else {
                name
            }
        };
        let cells: Vec<String> = names.into_iter().map(cell).collect();
        let separator = self.separator.to_string();
        if !self.is_typed {
            return cells.join(&separator);
        }

        // A reader would take a blank name at the end for the extra column.
        let is_extra = |name: &String| name == "\"\"" || name == EXTRA_CELL;
        let ends_with_name = !cells.last().is_some_and(is_extra);

        let with_quotes = |(at, name): (usize, &String)| {
            let mut cells = cells.clone();
            *cells.get_mut(at)? = quoted(name);
            Some(cells.join(&separator)).filter(|header| typed_separator(header).is_some())
        };
        let names = cells.iter().enumerate().rev();
        let bare = names.filter(|(_, name)| ends_with_name && !name.starts_with('"'));
        bare.take(TRIED_NAMES)
            .find_map(with_quotes)
            .unwrap_or_else(|| {
                self.has_extra_column = true;
                format!("{}{separator}\"\"", cells.join(&separator))
            })
    }

    /// The first rows wait until it is known which sign they can have.
    fn write_lists(&mut self, exact: impl BufRead, out: &mut dyn Write) -> io::Result<()> {
        let mut first_rows = Some(Vec::new());
        let mut first_bytes = 0;
        each_value(exact, |value, _| {
            let cells = self.cells(&json::array_items(value).unwrap_or_default());
            let Some(rows) = &mut first_rows else {
                return writeln!(out, "{}", self.row(cells));
            };

            first_bytes += cells.iter().map(|cell| cell.len() + 1).sum::<usize>();
            rows.push(cells);
            match first_rows.take_if(|rows| list_file::is_past_sign(rows.len(), first_bytes)) {
                Some(rows) => self.write_with_sign(rows, out),
                None => Ok(()),
            }
        })?;
        self.write_with_sign(first_rows.unwrap_or_default(), out)
    }

    fn write_with_sign(&mut self, rows: Vec<Vec<String>>, out: &mut dyn Write) -> io::Result<()> {
        let separator = self.separator.to_string();
        if !self.has_extra_column
            && let Some(text) = list_file::with_pattern(&rows, &separator)
        {
            return out.write_all(text.as_bytes());
        }

        let mut rows = rows.into_iter();
        let Some(mut first) = rows.next() else {
            return Ok(());
        };

        self.has_extra_column = true;
        // As with the pattern, the file cannot begin like JSON or with a byte-order mark.
        if let Some(cell) = first.first_mut().filter(|cell| list_file::is_word(cell)) {
            *cell = quoted(cell);
        }
        first.push(EXTRA_CELL.to_owned());
        writeln!(out, "{}", first.join(&separator))?;
        rows.try_for_each(|cells| writeln!(out, "{}", self.row(cells)))
    }

    /// JSON values as they are written in a row.
    fn cells(&mut self, values: &[&str]) -> Vec<String> {
        let mut is_label = true;
        let cell = |value: &&str| {
            let cell = match value.bytes().next() {
                _ if json::is_bytes(value) => json::text_of(value),
                _ if is_written_as_json(value) => quoted(&format!("{value} ")),
                Some(b'"') => self.string_cell(json::text_of(value), is_label),
                Some(b'n') => String::new(),
                _ => (*value).to_owned(),
            };
            is_label &= cell.chars().all(|char| char == '"' || char.is_whitespace());
            cell
        };
        values.iter().map(cell).collect()
    }

    fn row(&self, mut cells: Vec<String>) -> String {
        if cells.is_empty() {
            return EMPTY_LIST.to_owned();
        }
        if self.has_extra_column {
            cells.push(String::new());
        }

        let mut line = cells.join(&self.separator.to_string());
        // Readers skip an empty row, unless the table is typed.
        if !self.is_typed && cells.iter().all(String::is_empty) {
            line.insert_str(0, "\"\"");
        }
        line
    }

    /// `is_label` says that the row has only blank cells before this one.
    fn string_cell(&mut self, text: String, is_label: bool) -> String {
        let text = self.escaped(text);
        // Quotes also show that `007`, `true` and the empty string are text, and that `total` is data.
        let looks_like_other =
            (is_label && may_label_other_row(&text)) || (self.is_typed && is_bytes_cell(&text));
        if needs_quotes(&text) || looks_like_other {
            quoted(&text)
        } else {
            text
        }
    }

    /// A reader removes one apostrophe, so a text that has its own gets another.
    fn escaped(&mut self, mut text: String) -> String {
        let is_formula = self.formulas == Formulas::Mark && is_formula(&text);
        let looks_like_json = self.is_typed && is_json_cell(text.trim_start_matches('\''));
        if is_formula || is_marked_formula(&text) || looks_like_json {
            self.marked_formulas += 1;
            text.insert(0, '\'');
        }
        text
    }
}

fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\"\""))
}
