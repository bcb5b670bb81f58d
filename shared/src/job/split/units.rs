//! Packs units that must not be cut (lines, records, CSV records) into chunks.

use super::csv::{self, RecordEnd};
use super::steady::SteadyCuts;
use super::{Counts, Position, Sink, SplitError};

/// Finds where units end.
#[derive(Debug)]
pub(super) enum Scanner {
    Separator(SeparatorScanner),
    /// With the separators of fields. It needs a record from its beginning.
    Csv(Vec<u8>),
}

impl Scanner {
    pub(super) fn lines() -> Self {
        Self::Separator(SeparatorScanner::new("line", b"\n"))
    }

    pub(super) fn records(separator: &[u8]) -> Self {
        Self::Separator(SeparatorScanner::new("record", separator))
    }

    /// For a header.
    pub(super) fn csv() -> Self {
        Self::Csv(csv::SEPARATORS.to_vec())
    }

    pub(super) fn csv_below(header: &[u8]) -> Self {
        Self::Csv(csv::separators_of(header))
    }

    fn separators(&self) -> &[u8] {
        match self {
            Self::Separator(_) => &[],
            Self::Csv(separators) => separators,
        }
    }

    const fn unit(&self) -> &'static str {
        match self {
            Self::Separator(scanner) => scanner.unit,
            Self::Csv(_) => "CSV record with its header",
        }
    }

    /// Length up to and including the end of the current unit, if it ends in `bytes`.
    pub(super) fn unit_end(&mut self, bytes: &[u8]) -> Option<usize> {
        match self {
            Self::Separator(scanner) => scanner.unit_end(bytes),
            Self::Csv(separators) => RecordEnd::of(bytes, separators).len,
        }
    }

    fn start_file(&mut self) {
        match self {
            Self::Separator(scanner) => scanner.matched = 0,
            Self::Csv(_) => *self = Self::csv(),
        }
    }
}

/// Finds a separator with the Knuth-Morris-Pratt automaton, which never needs earlier input again.
#[derive(Debug)]
pub(super) struct SeparatorScanner {
    unit: &'static str,
    separator: Vec<u8>,
    /// `fallback[n]`: length of the longest proper prefix of the separator that its first n + 1
    /// bytes end with.
    fallback: Vec<usize>,
    /// Number of bytes of the separator that the input so far ends with.
    matched: usize,
}

impl SeparatorScanner {
    fn new(unit: &'static str, separator: &[u8]) -> Self {
        let mut scanner = Self {
            unit,
            separator: separator.to_vec(),
            fallback: Vec::with_capacity(separator.len()),
            matched: 0,
        };
        for (at, byte) in separator.iter().enumerate() {
            if at > 0 {
                scanner.step(*byte);
            }
            scanner.fallback.push(scanner.matched);
        }
        scanner.matched = 0;
        scanner
    }

    fn step(&mut self, byte: u8) {
        while self.matched > 0 && self.separator.get(self.matched) != Some(&byte) {
            self.matched = self.fallback.get(self.matched - 1).copied().unwrap_or(0);
        }
        if self.separator.get(self.matched) == Some(&byte) {
            self.matched += 1;
        }
    }

    fn unit_end(&mut self, bytes: &[u8]) -> Option<usize> {
        if let &[single] = self.separator.as_slice() {
            let at = bytes.iter().position(|byte| *byte == single)?;
            return Some(at + 1);
        }
        for (at, byte) in bytes.iter().enumerate() {
            self.step(*byte);
            if self.matched == self.separator.len() {
                self.matched = 0;
                return Some(at + 1);
            }
        }
        None
    }
}

/// Fills chunks with whole units.
#[derive(Debug)]
pub(super) struct Units {
    scanner: Scanner,
    size: usize,
    limit: usize,
    /// Set if the content decides where chunks end.
    steady: Option<SteadyCuts>,
    /// Most units of a chunk. Never set together with `steady`.
    count: Option<Counts>,
    /// Units that have ended since the last chunk.
    ended: u64,
    /// Units that have ended in all files.
    position: u64,
    /// The CSV header, with which every chunk begins. Empty for other kinds.
    header: Vec<u8>,
    /// CSV from the start of a record whose end is not known yet. What a quote means may depend on
    /// later lines.
    undecided: Vec<u8>,
    /// How many of these bytes were there when they were last scanned.
    scanned: usize,
    /// The header, whole units, then the beginning of the current unit.
    chunk: Vec<u8>,
    /// Start of the current unit in `chunk`.
    whole: usize,
    /// Start of the current unit in the file.
    unit_at: Position,
    at: Position,
}

impl Units {
    pub(super) const fn new(
        scanner: Scanner,
        size: usize,
        limit: usize,
        steady: Option<SteadyCuts>,
        count: Option<Counts>,
    ) -> Self {
        Self {
            scanner,
            size,
            limit,
            steady,
            count,
            ended: 0,
            position: 0,
            header: Vec::new(),
            undecided: Vec::new(),
            scanned: 0,
            chunk: Vec::new(),
            whole: 0,
            unit_at: Position::START,
            at: Position::START,
        }
    }

    pub(super) fn push(&mut self, mut bytes: &[u8], sink: &mut Sink<'_>) -> Result<(), SplitError> {
        if matches!(self.scanner, Scanner::Csv(_)) {
            self.undecided.extend_from_slice(bytes);
            // Scanning a long record again after each piece would take quadratic time.
            if self.undecided.len() < 2 * self.scanned {
                return Ok(());
            }
            return self.take_records(false, sink);
        }
        while !bytes.is_empty() {
            let end = self.scanner.unit_end(bytes);
            let (piece, rest) = bytes.split_at(end.unwrap_or(bytes.len()));
            self.append(piece, sink)?;
            if end.is_some() {
                self.end_unit(sink)?;
            }
            bytes = rest;
        }
        Ok(())
    }

    pub(super) fn end_file(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        self.take_records(true, sink)?;
        if self.chunk.len() > self.whole {
            self.end_unit(sink)?;
        }
        // They fit into one chunk, or are one long unit.
        self.emit(self.whole, sink)?;
        self.scanner.start_file();
        if let Some(steady) = &mut self.steady {
            steady.start_file();
        }
        self.header.clear();
        self.chunk.clear();
        self.whole = 0;
        self.unit_at = Position::START;
        self.at = Position::START;
        Ok(())
    }

    /// Appends the CSV records whose ends are known, which at the end of a file are all.
    fn take_records(&mut self, is_file_end: bool, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        let mut undecided = std::mem::take(&mut self.undecided);
        let mut rest = undecided.as_slice();
        while !rest.is_empty() {
            // A task sees no more than this either.
            let visible = rest.get(..self.limit).unwrap_or(rest);
            let is_final = is_file_end || visible.len() < rest.len();
            let end = RecordEnd::of(visible, self.scanner.separators());
            let len = match (end.len, end.has_open_quote) {
                (Some(len), false) => len,
                _ if !is_final => break,
                // Plain TSV has no quoting.
                (len, true) if self.header.contains(&b'\t') => len.unwrap_or(rest.len()),
                (_, true) if visible.len() == rest.len() => {
                    return Err(SplitError::OpenQuote { at: self.unit_at });
                }
                // The last record of the file, or one that is too long.
                _ => rest.len(),
            };
            let (record, later) = rest.split_at(len);
            self.append(record, sink)?;
            self.end_unit(sink)?;
            rest = later;
        }
        undecided.drain(..undecided.len() - rest.len());
        self.scanned = undecided.len();
        self.undecided = undecided;
        Ok(())
    }

    /// Appends a part of the current unit. If the chunk is full, first emits units before it.
    fn append(&mut self, piece: &[u8], sink: &mut Sink<'_>) -> Result<(), SplitError> {
        let alone = self.header.len() + (self.chunk.len() - self.whole) + piece.len();
        if alone > self.limit {
            return Err(SplitError::TooLong {
                what: self.scanner.unit(),
                at: self.unit_at,
                limit: self.limit,
            });
        }
        while self.chunk.len() + piece.len() > self.size && self.whole > self.header.len() {
            self.emit_full_chunk(sink)?;
        }
        if self.chunk.len() + piece.len() > self.limit {
            return Err(SplitError::CountTooHigh {
                at: self.unit_at,
                limit: self.limit,
            });
        }
        self.chunk.extend_from_slice(piece);
        self.at.advance(piece);
        Ok(())
    }

    fn end_unit(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        let is_header = matches!(self.scanner, Scanner::Csv(_)) && self.header.is_empty();
        let begin = std::mem::replace(&mut self.whole, self.chunk.len());
        self.unit_at = self.at;
        if is_header {
            self.header.clone_from(&self.chunk);
            self.scanner = Scanner::csv_below(&self.header);
            return Ok(());
        }
        self.ended += 1;
        self.position += 1;
        let count = self.count.as_ref();
        let is_full = count.is_some_and(|count| count.is_full(self.ended, self.position));
        if let Some(steady) = &mut self.steady {
            steady.push(self.chunk.get(begin..).unwrap_or_default());
        } else if self.whole >= self.size || is_full {
            self.emit_full_chunk(sink)?;
        }
        Ok(())
    }

    /// Emits a chunk into which no more units fit: all whole units, or those up to a steady cut.
    fn emit_full_chunk(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        let end = match &mut self.steady {
            Some(steady) => self.header.len() + steady.cut(),
            None => self.whole,
        };
        self.emit(end, sink)
    }

    /// Emits the units that end at `end` in `chunk`. The next chunk begins with the others.
    fn emit(&mut self, end: usize, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        if end == self.header.len() {
            return Ok(());
        }
        self.ended = 0;
        let others = self.chunk.split_off(end);
        let mut next = self.header.clone();
        next.extend_from_slice(&others);
        self.whole = self.header.len() + (self.whole - end);
        sink.chunk(std::mem::replace(&mut self.chunk, next))
    }
}
