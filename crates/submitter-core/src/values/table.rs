//! Writes values as CSV or TSV, with the quotes of RFC 4180. pandas, R and DuckDB read these in TSV
//! too.

use super::typing::{Typing, is_written_as_json};
use super::{ValueColumns, each_value};
use crate::sweep::is_formula;
use shared::text::json;
use std::io::{self, BufRead, Write};
use tables::{is_json_cell, is_marked_formula, may_label_other_row, needs_quotes, typed_separator};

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
    each_value(open()?, |value, _| {
        columns.add_and_visit(value, |place, name, cell| typing.add(place, name, cell));
        typing.end_row();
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
        is_typed: typing.is_needed(&names),
        has_extra_column: false,
        marked_formulas: 0,
    };
    if !names.is_empty() {
        writeln!(out, "{}", table.header(names))?;
    }
    each_value(open()?, |value, _| {
        writeln!(out, "{}", table.row(&columns.cells(value)))
    })?;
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

        // A reader would take an empty name at the end for the extra column.
        let ends_with_name = cells.last().is_some_and(|name| name != "\"\"");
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

    /// Each of the cells is a JSON value.
    fn row(&mut self, cells: &[&str]) -> String {
        let mut line = String::new();
        for (at, value) in cells.iter().enumerate() {
            if at > 0 {
                line.push(self.separator);
            }
            match value.bytes().next() {
                _ if is_written_as_json(value) => {
                    let end = if self.is_typed { " " } else { "" };
                    line += &quoted(&format!("{value}{end}"));
                }
                Some(b'"') => self.push_string(json::text_of(value), &mut line),
                Some(b'n') => {}
                _ => line.push_str(value),
            }
        }

        if self.has_extra_column {
            line.push(self.separator);
        }
        // Readers skip an empty row, unless the table is typed.
        if !self.is_typed && self.is_empty(&line) {
            line.insert_str(0, "\"\"");
        }
        line
    }

    fn push_string(&mut self, text: String, line: &mut String) {
        let text = self.escaped(text);
        // Quotes also show that `007`, `true` and the empty string are text, and that `total` is data.
        let is_blank = |char: char| char == self.separator || char == '"' || char.is_whitespace();
        let is_label = line.chars().all(is_blank);
        if needs_quotes(&text) || (is_label && may_label_other_row(&text)) {
            *line += &quoted(&text);
        } else {
            *line += &text;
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

    fn is_empty(&self, line: &str) -> bool {
        line.chars().all(|char| char == self.separator)
    }
}

fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\"\""))
}
