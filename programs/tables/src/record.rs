//! Cuts a text into records and cells (RFC 4180). Spaces may stand before a quote.

use crate::quote::Quote;
use std::borrow::Cow;

/// Separator of a table with one column.
pub const NO_SEPARATOR: u8 = b'\n';

#[derive(Debug, Clone)]
pub struct Cell<'a> {
    /// Without its quotes and the white space around it, which only an exact table keeps.
    pub text: Cow<'a, str>,
    pub is_quoted: bool,
    /// Whether a space stands before it.
    pub is_padded: bool,
    /// What stands between its quotes.
    inside: &'a str,
}

impl<'a> Cell<'a> {
    /// Its text with the white space inside its quotes.
    #[must_use]
    pub fn exact_text(&self) -> Cow<'a, str> {
        if self.inside.trim().len() == self.inside.len() {
            return self.text.clone();
        }
        let text = self.inside.replace("\"\"", "\"");
        text.replace("\r\n", "\n").into()
    }

    /// Like [`exact_text`](Self::exact_text), but line ends also stay as they are.
    pub(crate) fn verbatim(&self) -> Cow<'a, str> {
        if !self.is_quoted {
            self.text.clone()
        } else if self.inside.contains('"') {
            self.inside.replace("\"\"", "\"").into()
        } else {
            self.inside.into()
        }
    }
}

#[derive(Debug, Clone)]
pub struct Record<'a> {
    /// Line in which it begins, from 1.
    pub line: usize,
    /// Its text without the line end.
    pub text: &'a str,
    pub cells: Vec<Cell<'a>>,
    /// Whether a cell begins with a quote that is never closed. That quote is read as text.
    pub has_open_quote: bool,
}

impl Record<'_> {
    /// The text of a cell; empty if the record is shorter.
    #[must_use]
    pub fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", |cell| &cell.text)
    }

    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.cells.iter().map(|cell| &*cell.text)
    }

    /// Number of cells up to the last one that is not empty.
    #[must_use]
    pub fn width(&self) -> usize {
        let last = self.cells.iter().rposition(|cell| !cell.text.is_empty());
        last.map_or(0, |last| last + 1)
    }

    /// Whether it is `"",,` or the like. Our results write a row of missing values so, because an
    /// empty row is skipped.
    #[must_use]
    pub fn is_row_of_gaps(&self) -> bool {
        let rest = self.text.strip_prefix("\"\"");
        rest.is_some_and(|rest| !rest.is_empty() && !rest.contains('"') && self.width() == 0)
    }
}

/// The records of a text, also the empty ones.
#[derive(Debug, Clone)]
pub struct Records<'a> {
    pub rest: &'a str,
    /// Line in which `rest` begins.
    pub line: usize,
    pub separator: u8,
    /// Whether cells keep their white space and line ends ([`is_exact`]).
    pub(crate) is_exact: bool,
    /// Cells of the last record. The next one gets memory for as many.
    last_len: usize,
}

impl<'a> Records<'a> {
    /// `separator` is an ASCII character.
    #[must_use]
    pub const fn new(text: &'a str, separator: u8) -> Self {
        Self {
            rest: text,
            line: 1,
            separator,
            is_exact: false,
            last_len: 0,
        }
    }

    /// Reads up to the next separator or line feed. Also returns what its first quote is, if it
    /// begins with one.
    fn cell(&mut self) -> (Cell<'a>, Option<Quote>) {
        let is_padded = self.rest.starts_with(' ');
        self.rest = self.rest.trim_start_matches(' ');
        let quote = self
            .rest
            .starts_with('"')
            .then(|| Quote::at_start_of(self.rest.as_bytes(), &[self.separator]));
        let inside = match quote {
            Some(Quote::Encloses(len)) => Some(self.take_quoted(len)),
            _ => None,
        };
        let is_end = |byte| byte == self.separator || byte == b'\n';
        let end = self.rest.bytes().position(is_end);
        let (plain, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
        self.rest = rest;
        let cell = Cell {
            is_quoted: inside.is_some(),
            text: inside.map_or_else(|| plain.trim().into(), |inside| self.unescaped(inside)),
            is_padded,
            inside: inside.unwrap_or_default(),
        };
        (cell, quote)
    }

    /// Reads a cell that has `len` bytes with its quotes, and returns what is between them.
    fn take_quoted(&mut self, len: usize) -> &'a str {
        let (quoted, rest) = self.rest.split_at(len);
        self.rest = rest;
        let inside = quoted.get(1..len - 1).unwrap_or_default();
        self.line += inside.matches('\n').count();
        inside
    }

    fn unescaped(&self, inside: &'a str) -> Cow<'a, str> {
        let mut text = Cow::from(if self.is_exact { inside } else { inside.trim() });
        if text.contains('"') {
            text = text.replace("\"\"", "\"").into();
        }
        if !self.is_exact && text.contains('\r') {
            text = text.replace("\r\n", "\n").into();
        }
        text
    }
}

impl<'a> Iterator for Records<'a> {
    type Item = Record<'a>;

    fn next(&mut self) -> Option<Record<'a>> {
        let (start, line) = (self.rest, self.line);
        if start.is_empty() {
            return None;
        }
        let mut cells = Vec::with_capacity(self.last_len);
        let mut has_open_quote = false;
        loop {
            let (cell, quote) = self.cell();
            has_open_quote |= quote == Some(Quote::Open);
            cells.push(cell);
            let mut rest = self.rest.chars();
            let end = rest.next();
            self.rest = rest.as_str();
            if matches!(end, None | Some('\n')) {
                break;
            }
        }
        self.line += 1;
        self.last_len = cells.len();
        let (text, _) = start.split_at(start.len() - self.rest.len());
        Some(Record {
            line,
            text: text.trim_end_matches(['\r', '\n']),
            cells,
            has_open_quote,
        })
    }
}

/// Whether a text begins like the table that one stage of a job hands to the next (docs/stages.md).
///
/// All its cells are quoted and separated by commas. The header ends with CR LF, and the rows with
/// LF alone, so every task can recognise it. Nothing in such a table is guessed, trimmed or skipped.
#[must_use]
pub fn is_exact(head: &str) -> bool {
    let outside_quotes = head.split('"').step_by(2);
    let line_ends = outside_quotes.filter(|text| !matches!(*text, "" | ","));
    head.starts_with('"') && line_ends.take(2).eq(["\r\n", "\n"])
}
