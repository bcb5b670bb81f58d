//! FASTA splitting: packs whole records into chunks, and cuts long records into overlapping pieces.

use super::{FastaFacts, Position, Sink, SplitError};

/// Name of the unit in error messages.
pub(super) const UNIT: &str = "FASTA record (or a piece of it)";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FastaState {
    /// A `>` here begins a record, a `;` a comment.
    LineStart,
    Comment,
    Header,
    InLine,
}

/// A record that is being cut: the parts of its pieces' header lines.
#[derive(Debug)]
struct CutRecord {
    /// The header line without its line end.
    header: Vec<u8>,
    line_end: &'static [u8],
    /// Offset of the current piece in the record, residues.
    offset: u64,
}

impl CutRecord {
    /// Header line of a piece that repeats `overlap` residues.
    fn header_line(&self, overlap: usize) -> Vec<u8> {
        let mut line = self.header.clone();
        let words = format!(" mh_offset={} mh_overlap={overlap}", self.offset);
        line.extend_from_slice(words.as_bytes());
        line.extend_from_slice(self.line_end);
        line
    }
}

/// Fills chunks with FASTA records.
#[derive(Debug)]
pub(super) struct Fasta {
    size: usize,
    overlap: usize,
    limit: usize,
    place: FastaState,
    /// Whole records, then the current record or piece.
    chunk: Vec<u8>,
    /// Start of the current record in `chunk`; `None` before the first record of the file.
    record: Option<usize>,
    /// Length of its header line with the line end, once that is read.
    header_len: usize,
    /// Residues of the current record or piece so far.
    residues: usize,
    /// Start of the next piece's residues, counted from the start of the current record.
    next_piece: usize,
    /// Set once the current record is cut.
    cut: Option<CutRecord>,
    record_at: Position,
    at: Position,
    /// Facts about all files so far.
    pub(super) facts: FastaFacts,
}

impl Fasta {
    /// `overlap` must be below `size`.
    pub(super) const fn new(size: usize, overlap: usize, limit: usize) -> Self {
        Self {
            size,
            overlap,
            limit,
            place: FastaState::LineStart,
            chunk: Vec::new(),
            record: None,
            header_len: 0,
            residues: 0,
            next_piece: 0,
            cut: None,
            record_at: Position::START,
            at: Position::START,
            facts: FastaFacts {
                comment_lines: 0,
                odd_residue: None,
            },
        }
    }

    pub(super) fn push(&mut self, bytes: &[u8], sink: &mut Sink<'_>) -> Result<(), SplitError> {
        for byte in bytes {
            self.byte(*byte, sink)?;
            self.at.advance(&[*byte]);
        }
        Ok(())
    }

    pub(super) fn end_file(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        self.end_record(sink)?;
        if !self.chunk.is_empty() {
            sink.chunk(std::mem::take(&mut self.chunk))?;
        }
        let facts = self.facts;
        *self = Self::new(self.size, self.overlap, self.limit);
        self.facts = facts;
        Ok(())
    }

    fn byte(&mut self, byte: u8, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        let is_blank = byte.is_ascii_whitespace();
        match self.place {
            FastaState::LineStart if byte == b'>' => {
                self.end_record(sink)?;
                self.record = Some(self.chunk.len());
                self.record_at = self.at;
                self.place = FastaState::Header;
                self.put(byte, sink)
            }
            FastaState::LineStart if byte == b';' => {
                self.facts.comment_lines = self.facts.comment_lines.saturating_add(1);
                self.place = FastaState::Comment;
                Ok(())
            }
            FastaState::Comment => {
                if byte == b'\n' {
                    self.place = FastaState::LineStart;
                }
                Ok(())
            }
            FastaState::Header => self.header_byte(byte, sink),
            FastaState::LineStart | FastaState::InLine => {
                self.place = if byte == b'\n' {
                    FastaState::LineStart
                } else {
                    FastaState::InLine
                };
                match (self.record.is_some(), is_blank) {
                    (true, true) => self.put(byte, sink),
                    (true, false) => self.residue(byte, sink),
                    (false, true) => Ok(()),
                    (false, false) => Err(self.not_fasta("text before the first header (>)")),
                }
            }
        }
    }

    fn header_byte(&mut self, byte: u8, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        if byte != b'\n' && self.chunk.last() == Some(&b'\r') {
            return Err(self.not_fasta("a carriage return inside a header"));
        }
        self.put(byte, sink)?;
        if byte == b'\n' {
            self.header_len = self.record_text().len();
            self.place = FastaState::LineStart;
        }
        Ok(())
    }

    fn residue(&mut self, byte: u8, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        // A piece may begin with any residue, which must not look like the start of a header or
        // comment.
        if matches!(byte, b'>' | b';') || !byte.is_ascii_graphic() {
            return Err(self.not_fasta("a character that is no residue"));
        }
        if !byte.is_ascii_alphabetic() && !matches!(byte, b'*' | b'-' | b'.') {
            self.facts.odd_residue = self.facts.odd_residue.or(Some((byte, self.at)));
        }
        self.mark_next_piece();
        if self.residues == self.size {
            self.cut(sink)?;
            self.mark_next_piece();
        }
        self.put(byte, sink)?;
        self.residues += 1;
        Ok(())
    }

    /// Appends a byte of the current record. If the chunk is full, first emits the records before
    /// it.
    fn put(&mut self, byte: u8, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        if self.record_text().len() >= self.limit {
            return Err(self.too_long());
        }
        if self.chunk.len() >= self.size {
            self.emit_whole_records(sink)?;
        }
        self.chunk.push(byte);
        Ok(())
    }

    /// Remembers where the next piece begins: with residue `size - overlap` of this one. Must be
    /// called before each residue.
    fn mark_next_piece(&mut self) {
        if self.residues == self.size - self.overlap {
            self.next_piece = self.record_text().len();
        }
    }

    /// Emits the current piece, and begins the next one with the residues that it repeats.
    fn cut(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        self.emit_whole_records(sink)?;
        let repeated = self
            .chunk
            .get(self.next_piece..)
            .unwrap_or_default()
            .to_vec();
        if self.cut.is_none() {
            self.begin_cut();
        }
        self.emit_piece(sink)?;
        let step = self.size - self.overlap;
        if let Some(cut) = &mut self.cut {
            cut.offset = cut.offset.saturating_add(step as u64);
            self.chunk = cut.header_line(self.overlap);
        }
        self.header_len = self.chunk.len();
        self.residues = 0;
        for byte in repeated {
            if byte.is_ascii_whitespace() {
                self.chunk.push(byte);
            } else {
                self.mark_next_piece();
                self.chunk.push(byte);
                self.residues += 1;
            }
        }
        Ok(())
    }

    /// Turns the current record into its first piece. Only now is it known to be too long.
    fn begin_cut(&mut self) {
        let sequence = self.chunk.split_off(self.header_len);
        let line = &self.chunk;
        let (header, line_end): (&[u8], &'static [u8]) = match line.strip_suffix(b"\r\n") {
            Some(header) => (header, b"\r\n"),
            None => (line.strip_suffix(b"\n").unwrap_or(line), b"\n"),
        };
        let cut = CutRecord {
            header: header.to_vec(),
            line_end,
            offset: 0,
        };
        self.chunk = cut.header_line(0);
        self.chunk.extend_from_slice(&sequence);
        self.cut = Some(cut);
    }

    fn emit_piece(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        if let (Some(cut), false) = (&self.cut, self.chunk.ends_with(b"\n")) {
            self.chunk.extend_from_slice(cut.line_end);
        }
        if self.chunk.len() > self.limit {
            return Err(self.too_long());
        }
        sink.chunk(std::mem::take(&mut self.chunk))
    }

    fn end_record(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        if self.cut.is_some() {
            self.emit_piece(sink)?;
        }
        self.cut = None;
        self.header_len = 0;
        self.residues = 0;
        self.next_piece = 0;
        Ok(())
    }

    fn emit_whole_records(&mut self, sink: &mut Sink<'_>) -> Result<(), SplitError> {
        let Some(begin @ 1..) = self.record.replace(0) else {
            return Ok(());
        };
        let unfinished = self.chunk.split_off(begin);
        sink.chunk(std::mem::replace(&mut self.chunk, unfinished))
    }

    fn record_text(&self) -> &[u8] {
        let begin = self.record.unwrap_or(0);
        self.chunk.get(begin..).unwrap_or_default()
    }

    const fn not_fasta(&self, problem: &'static str) -> SplitError {
        SplitError::NotFasta {
            problem,
            at: self.at,
        }
    }

    const fn too_long(&self) -> SplitError {
        SplitError::TooLong {
            what: UNIT,
            at: self.record_at,
            limit: self.limit,
        }
    }
}
