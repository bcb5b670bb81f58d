//! Recognises a result file of lists among the input files, and reads it as JSON Lines.

use crate::values::list_file::{ListFile, read_row};
use std::io::{self, BufRead, BufReader, Cursor, Read};

/// Whether a text is a result file of lists.
pub fn has_lists(mut text: &[u8]) -> bool {
    matches!(ListFile::find(&mut text, &mut Vec::new()), Ok(Some(_)))
}

/// Looks for the sign of such a file. Also returns the file from its beginning.
pub(super) fn find<'a>(file: impl Read + 'a) -> io::Result<(Option<ListFile>, impl BufRead + 'a)> {
    let mut file = BufReader::new(file);
    let mut head = Vec::new();
    let found = ListFile::find(&mut file, &mut head)?;
    Ok((found, Cursor::new(head).chain(file)))
}

/// Gives a line of JSON for each row. Empty lines follow a row of several lines, so that messages
/// have the line numbers of the file.
pub(super) struct ListLines<R> {
    rows: R,
    file: ListFile,
    lines_read: usize,
    /// What is left of the last row's lines.
    rest: Cursor<Vec<u8>>,
}

impl<R: BufRead> ListLines<R> {
    pub(super) fn new(rows: R, file: ListFile) -> Self {
        Self {
            rows,
            file,
            lines_read: 0,
            rest: Cursor::default(),
        }
    }

    fn convert(&mut self, row: &[u8]) -> io::Result<String> {
        let mut text = str::from_utf8(row).map_err(|_| self.edited())?;
        if self.lines_read == 0 {
            text = text.strip_prefix('\u{feff}').unwrap_or(text);
        }
        let list = if text.trim_end_matches(['\r', '\n']).is_empty() {
            String::new()
        } else {
            self.file.list_in(text).ok_or_else(|| self.edited())?
        };

        let lines = text.lines().count();
        self.lines_read += lines;
        Ok(list + &"\n".repeat(lines))
    }

    fn edited(&self) -> io::Error {
        let line = self.lines_read + 1;
        io::Error::other(format!(
            "it is a result of lists, but line {line} has a cell that no result has: correct that \
             line, or read the file as a table with --header-row 0"
        ))
    }
}

impl<R: BufRead> Read for ListLines<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if self.rest.fill_buf()?.is_empty() {
            let row = read_row(&mut self.rows)?;
            self.rest = Cursor::new(self.convert(&row)?.into_bytes());
        }
        self.rest.read(out)
    }
}
