//! Where a chunk is in the user's files, so that messages about a task can name file and line.

use super::TextKind;
use shared::job::split::csv_header_len;
use std::sync::Arc;

/// What the programs for functions say after the number of a line. They do not know where their
/// task begins in the data.
const OF_TASK: &str = " of this task's input";
/// What they say before they quote that line.
pub const QUOTED_LINE: &str = "This line is:";

/// The place of a chunk in its file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChunkPlace {
    /// Name of the file.
    pub file: Arc<str>,
    /// Lines above a CSV header, which no chunk has.
    pub lines_above: u64,
    /// Lines of a CSV header that the file does not have.
    pub(super) lines_added: u64,
    /// Whether the file has lists, which have become lines of JSON.
    pub(super) has_lists: bool,
    /// Lines of the CSV header, which every chunk has.
    header_lines: u64,
    /// Other lines of the earlier chunks.
    lines_before: u64,
}

impl ChunkPlace {
    /// The place of a file's first chunk.
    pub fn start_of(file: &str) -> Self {
        Self {
            file: file.into(),
            lines_above: 0,
            lines_added: 0,
            has_lists: false,
            header_lines: 0,
            lines_before: 0,
        }
    }

    /// Returns the place of this chunk, and moves on to the next one.
    pub(super) fn pass(&mut self, chunk: &[u8], kind: TextKind) -> Self {
        let lines = |text: &[u8]| text.split_inclusive(|byte| *byte == b'\n').count() as u64;
        let (header, records) = chunk.split_at(match kind {
            TextKind::Csv => csv_header_len(chunk),
            TextKind::Lines | TextKind::Fasta => 0,
        });
        self.header_lines = lines(header);
        let place = self.clone();
        self.lines_before += lines(records);
        place
    }

    /// The number in the file of a chunk's line below its header.
    pub(super) const fn line_in_file(&self, line: u64) -> u64 {
        (self.lines_above + self.lines_before + line).saturating_sub(self.lines_added)
    }

    /// Names the lines of the file that a chunk has, from its line `first` to `last`.
    pub fn describe(&self, first: u64, last: u64) -> String {
        let first = first.max(self.header_lines + 1);
        match (self.line_in_file(first), self.line_in_file(last)) {
            (first, last) if first < last => format!("lines {first} to {last} of {}", self.file),
            (first, _) => format!("line {first} of {}", self.file),
        }
    }

    /// Rewrites the messages of a function, so that they name lines of the file.
    pub fn translate(&self, messages: &str) -> String {
        let lines = messages.split_inclusive('\n');
        lines
            .map(|line| self.translate_line(line).unwrap_or_else(|| line.to_owned()))
            .collect()
    }

    fn translate_line(&self, message: &str) -> Option<String> {
        if let Some(quoted) = message.strip_prefix(QUOTED_LINE) {
            return quoted
                .trim()
                .is_empty()
                .then(|| "This line is empty.\n".to_owned());
        }
        let (beginning, problem) = message.split_once(OF_TASK)?;
        let (beginning, line) = beginning.rsplit_once("line ")?;
        let line: u64 = line.parse().ok()?;
        let before = if line > self.header_lines {
            self.lines_before
        } else {
            0
        };
        let line = line.checked_add(self.lines_above + before)?;
        let line = line.saturating_sub(self.lines_added);
        Some(format!("{beginning}line {line} of {}{problem}", self.file))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lines_of_a_chunk_are_named_without_the_header() {
        let mut place = ChunkPlace::start_of("a.csv");
        let mut pass = |chunk: &[u8]| place.pass(chunk, TextKind::Csv);
        assert_eq!(pass(b"n\n1\n").describe(1, 2), "line 2 of a.csv");
        assert_eq!(pass(b"n\n2\n3\n").describe(1, 3), "lines 3 to 4 of a.csv");
    }
}
