//! stdout: lines and tables for people, JSON for programs.

use crate::pool::context::Context;
use anyhow::Result;
use serde::Serialize;
pub(super) use shared::text::plain::{plain, plain_lines};
use std::io::{self, Write as _};
pub(super) use terminal::progress::size;

/// Length of an excerpt, in characters. Our own warnings must fit, as they end with the remedy.
const EXCERPT_CHARS: usize = 400;

/// Prints text, or JSON with `--json`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Printer {
    json: bool,
}

impl Printer {
    pub(super) const fn new(json: bool) -> Self {
        Self { json }
    }

    pub(super) const fn is_json(self) -> bool {
        self.json
    }

    /// Prints `value` as JSON, or the result of `text`.
    pub(super) fn show<T: Serialize>(self, value: &T, text: impl FnOnce() -> String) -> Result<()> {
        line(&self.format(value, text)?)
    }

    /// `value` as JSON, or the result of `text`.
    pub(super) fn format<T: Serialize>(
        self,
        value: &T,
        text: impl FnOnce() -> String,
    ) -> Result<String> {
        if self.json {
            return Ok(serde_json::to_string_pretty(value)?);
        }
        Ok(text().trim_end_matches('\n').to_owned())
    }
}

/// Prints one line. If its reader has closed the pipe, exits silently, as other tools do.
pub(super) fn line(text: &str) -> Result<()> {
    if let Some(request) = Context::current() {
        request.print(text);
        return Ok(());
    }
    match write_line(text) {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => std::process::exit(0),
        written => Ok(written?),
    }
}

/// Prints one line, and leaves a closed pipe to the caller.
pub(super) fn write_line(text: &str) -> io::Result<()> {
    let mut out = io::stdout().lock();
    writeln!(out, "{text}")?;
    out.flush()
}

/// Formats a table. Each column is as wide as its widest cell.
pub(super) fn table(head: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let rows: Vec<_> = rows.into_iter().collect();
    let width = |column: usize| {
        let cells = rows.iter().filter_map(|row| row.get(column));
        let widest = cells.map(|cell| cell.chars().count()).max();
        let name = head.get(column).map_or(0, |name| name.len());
        widest.unwrap_or(0).max(name)
    };
    let widths: Vec<usize> = (0..head.len()).map(width).collect();
    let mut text = String::new();
    let mut add = |cells: &mut dyn Iterator<Item = &str>| {
        let padded: Vec<String> = cells
            .zip(&widths)
            .map(|(cell, width)| format!("{cell:<width$}"))
            .collect();
        text.push_str(padded.join("  ").trim_end());
        text.push('\n');
    };
    add(&mut head.iter().copied());
    for row in rows {
        add(&mut row.iter().map(String::as_str));
    }
    text
}

/// The first line of what a guest wrote, cut to [`EXCERPT_CHARS`].
pub(super) fn excerpt(text: &str) -> String {
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    let line = plain(lines.next().unwrap_or_default().trim());
    let is_whole = lines.next().is_none() && line.chars().nth(EXCERPT_CHARS).is_none();
    let beginning: String = line.chars().take(EXCERPT_CHARS).collect();
    if is_whole {
        beginning
    } else {
        format!("{beginning} …")
    }
}

/// A time in UTC as text, such as `2026-11-21 05:40`.
pub(super) fn time(at: shared::ids::UnixMs) -> String {
    platform::clock::in_words(at)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::UnixMs;

    #[test]
    fn times_are_written_in_utc() {
        for (ms, text) in [
            (0, "1970-01-01 00:00"),
            (951_782_400_000, "2000-02-29 00:00"),
            (1_795_239_626_000, "2026-11-21 05:40"),
            (4_102_444_799_999, "2099-12-31 23:59"),
            (u64::MAX, "584556019-04-03 14:25"),
        ] {
            assert_eq!(time(UnixMs(ms)), text);
        }
    }

    #[test]
    fn columns_are_as_wide_as_their_widest_cell() {
        let rows = [
            vec!["1".into(), "long cell".into()],
            vec!["22".into(), "x".into()],
        ];
        assert_eq!(
            table(&["N", "TEXT"], rows),
            "N   TEXT\n1   long cell\n22  x\n"
        );
    }

    #[test]
    fn an_excerpt_is_one_plain_line() {
        assert_eq!(excerpt("2 bytes are not UTF-8\n"), "2 bytes are not UTF-8");
        assert_eq!(excerpt("\n a\x1b[2Jb\r\nmore\n"), "a\u{fffd}[2Jb …");
        assert_eq!(excerpt(&"x".repeat(500)).chars().count(), EXCERPT_CHARS + 2);
    }
}
