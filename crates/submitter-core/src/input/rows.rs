//! Keeps rows that are no data out of a table, before any program reads it. Comments and repeated
//! headers are left out. A doubtful row is refused, unless the user has said what to do with it.

use super::doubt::DoubtfulLine;
use super::notes::Remark;
use super::options::{DoubtfulRows, ReadOptions};
use super::place::ChunkPlace;
use super::survey::Example;
use super::{InputProblem, PIECE_BYTES, TextKind};
use shared::job::split::{SplitError, Splitter, csv_header_len};
use shared::program::function::TABLE_SPLIT;
use std::ops::RangeInclusive;
use tables::{Record, Records, RowCheck, RowDoubt, Table};

const FOOTNOTE_LABELS: [&str; 7] = ["note", "notes", "source", "sources", "quelle", "注", "来源"];

/// Filters the rows of one file. A row that is left out becomes an empty line, which readers skip,
/// so the other rows keep their line numbers.
#[derive(Debug)]
pub(super) struct RowFilter {
    /// Cuts the text into whole rows, which pieces are not.
    splitter: Splitter,
    /// Place of the splitter's next chunk.
    place: ChunkPlace,
    /// Set by the first chunk.
    check: Option<RowCheck>,
    options: ReadOptions,
    has_comments: bool,
    skipped: u64,
}

impl RowFilter {
    /// `None` if all rows stay. `head` is the first piece of a table, from its header on.
    pub(super) fn new(
        head: &[u8],
        place: &ChunkPlace,
        options: ReadOptions,
        chunk_limit: usize,
    ) -> Result<Option<Self>, SplitError> {
        let has_no_rows = csv_header_len(head) == head.len() && head.len() < PIECE_BYTES / 4;
        if options.doubtful_rows == Some(DoubtfulRows::Keep)
            || has_no_rows
            || tables::is_exact(&String::from_utf8_lossy(head))
        {
            return Ok(None);
        }

        let split = TABLE_SPLIT.with_size(PIECE_BYTES as u64);
        Ok(Some(Self {
            splitter: Splitter::new(&split, chunk_limit.max(PIECE_BYTES))?,
            place: place.clone(),
            check: None,
            options,
            has_comments: false,
            skipped: 0,
        }))
    }

    /// Replaces a piece by the rows that it completes.
    pub(super) fn filter(
        &mut self,
        piece: &mut Vec<u8>,
        is_last: bool,
    ) -> Result<(), InputProblem> {
        let mut chunks = Vec::new();
        self.splitter.push(piece, |chunk| chunks.push(chunk))?;
        if is_last {
            self.splitter.end_file(|chunk| chunks.push(chunk))?;
        }

        piece.clear();
        for chunk in chunks {
            // Every chunk begins with the header, which is passed on once.
            let repeated = if self.check.is_some() {
                csv_header_len(&chunk)
            } else {
                0
            };
            let left_out = self.lines_to_leave_out(&chunk)?;
            let kept = without_lines(chunk, &left_out);
            piece.extend_from_slice(kept.split_at(repeated).1);
        }
        Ok(())
    }

    pub(super) fn remarks(&self) -> impl Iterator<Item = Remark> {
        let comments = self.has_comments.then_some(Remark::RowsWithoutData);
        let skipped = (self.skipped > 0).then_some(Remark::RowsSkipped(self.skipped));
        comments.into_iter().chain(skipped)
    }

    fn lines_to_leave_out(
        &mut self,
        chunk: &[u8],
    ) -> Result<Vec<RangeInclusive<usize>>, DoubtfulLine> {
        let place = self.place.pass(chunk, TextKind::Csv);
        let text = String::from_utf8_lossy(chunk);
        let check = self.check.take();
        let check = check.unwrap_or_else(|| RowCheck::of(&Table::new(&text)));

        let mut left_out = Vec::new();
        let mut footnote_end = 0;
        for (record, doubt) in doubtful_rows(&check, &text) {
            // A footnote may go on in the next rows.
            let is_footnote = doubt == RowDoubt::Note
                && (footnote_end + 1 == record.line || is_footnote(&record));
            let last_line = record.line + record.text.matches('\n').count();
            if is_footnote {
                footnote_end = last_line;
            }

            if is_footnote || doubt == RowDoubt::NoData {
                self.has_comments = true;
            } else if self.options.doubtful_rows == Some(DoubtfulRows::Skip) {
                self.skipped += 1;
            } else if self.options.accepts_doubts {
                continue;
            } else {
                return Err(DoubtfulLine::of_row(&place, &record, doubt));
            }
            left_out.push(record.line..=last_line);
        }

        self.check = Some(check.below_first_rows());
        Ok(left_out)
    }
}

impl DoubtfulLine {
    pub(super) fn of_row(place: &ChunkPlace, record: &Record<'_>, doubt: RowDoubt) -> Self {
        let first_line = record.text.lines().next().unwrap_or_default();
        Self {
            doubt: doubt.into(),
            place: Example::new(place, record.line as u64, &first_line.replace('\t', " ")),
        }
    }
}

/// The rows of a chunk that may not be data.
pub(super) fn doubtful_rows<'a>(
    check: &RowCheck,
    chunk: &'a str,
) -> impl Iterator<Item = (Record<'a>, RowDoubt)> {
    let mut records = Records::new(chunk, check.separator);
    records.next();
    std::iter::from_fn(move || {
        loop {
            if let Some((line, rest)) = records.rest.split_once('\n')
                && check.is_plain_row(records.line, line)
            {
                records.rest = rest;
                records.line += 1;
                continue;
            }
            let record = records.next()?;
            if let Some(doubt) = check.doubt(&record) {
                return Some((record, doubt));
            }
        }
    })
}

/// Whether a row is only a text such as `Note: …` or `Source: …`.
fn is_footnote(record: &Record<'_>) -> bool {
    let label = record.cell(0).split_once([':', '：']);
    let label = label.map(|(label, _)| label.to_lowercase());
    record.width() == 1 && label.is_some_and(|label| FOOTNOTE_LABELS.contains(&label.as_str()))
}

/// Empties the lines with these numbers, which are in order and count from 1.
fn without_lines(chunk: Vec<u8>, left_out: &[RangeInclusive<usize>]) -> Vec<u8> {
    if left_out.is_empty() {
        return chunk;
    }

    let mut left_out = left_out.iter().cloned().flatten().peekable();
    let mut kept = Vec::with_capacity(chunk.len());
    for (number, line) in (1..).zip(chunk.split_inclusive(|byte| *byte == b'\n')) {
        if left_out.next_if_eq(&number).is_some() {
            kept.push(b'\n');
        } else {
            kept.extend_from_slice(line);
        }
    }
    kept
}
