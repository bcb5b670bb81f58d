//! Splitting: cuts an input stream into chunks, one for each task (GUEST.md section 1, "Splits").
//!
//! [`Splitter`] has the rules of each kind of split. [`crate::job::leaf::RangeInput`] cuts ranges.

mod counts;
mod csv;
mod fasta;
mod halves;
mod plain;
mod spec;
mod steady;
mod units;

#[cfg(test)]
mod tests;

pub use counts::Counts;
pub use halves::halves;
pub use halves::unit_bounds;
pub use spec::{MAX_SEPARATOR_BYTES, ParseSplitError, SplitSpec};

use crate::job::MAX_TASKS;
use csv::RecordEnd;
use fasta::Fasta;
use plain::{Fixed, WholeFile};
use steady::SteadyCuts;
use units::{Scanner, Units};

/// Largest chunk by default, bytes: 16 MiB.
pub const DEFAULT_CHUNK_LIMIT: usize = 16 << 20;
/// Largest chunk that a server can allow, bytes: 64 MiB.
pub const MAX_CHUNK_LIMIT: u64 = 64 << 20;

/// A position in a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// Line, from 1. A line ends with LF.
    pub line: u64,
    /// Offset in bytes, from 0.
    pub offset: u64,
}

impl Position {
    pub const START: Self = Self { line: 1, offset: 0 };

    pub fn advance(&mut self, bytes: &[u8]) {
        let line_feeds = bytes.split(|byte| *byte == b'\n').count() - 1;
        self.line = self.line.saturating_add(line_feeds as u64);
        self.offset = self.offset.saturating_add(bytes.len() as u64);
    }
}

/// Why an input cannot be split. Positions are those in the current file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SplitError {
    #[error("the split's SIZE is {size} bytes, it must be 1 to {limit}, the chunk limit")]
    Size { size: u64, limit: usize },
    /// Each piece of a FASTA record must have a residue that the previous piece does not have.
    #[error("the split's overlap of {overlap} residues must be below its SIZE of {size}")]
    Overlap { overlap: u64, size: u64 },
    #[error(
        "the {what} that begins in line {} (byte {}) needs a chunk of more than the limit of {limit} bytes: {}",
        at.line, at.offset, way_out(what)
    )]
    TooLong {
        /// Kind of unit: line, record, file and so on.
        what: &'static str,
        at: Position,
        limit: usize,
    },
    #[error(
        "the CSV record that begins in line {} (byte {}) has a quoted field that is never closed",
        at.line, at.offset
    )]
    OpenQuote {
        /// Where the record begins.
        at: Position,
    },
    #[error("this is not FASTA: {problem} in line {} (byte {})", at.line, at.offset)]
    NotFasta { problem: &'static str, at: Position },
    #[error("the input comes to more than {MAX_TASKS} tasks: use a larger SIZE or count")]
    TooManyTasks,
    #[error(
        "in line {}, a task grows beyond the limit of {limit} bytes: give the split a lower count",
        at.line
    )]
    CountTooHigh { at: Position, limit: usize },
    /// There is no chunk, but a job has at least one task.
    #[error("the input is empty: it has no {missing} to make a task of")]
    Empty {
        /// Kind of unit that is missing.
        missing: &'static str,
    },
}

/// Advice about a unit that must not be cut and is too long.
fn way_out(what: &str) -> &'static str {
    match what {
        "line" => {
            "break it into shorter lines first (JSON: one value a line), or choose a split that may cut inside a line, such as \
             records:SEP:SIZE, if the program takes one"
        }
        "record" => "choose a separator that occurs more often",
        "file" => {
            "cut it first, or choose a split that cuts files, such as lines:SIZE, if the program takes one. \
             Tasks can read a larger file of --files, and the operator can raise a server's limit with \
             `manyhands serve --max-chunk`, to at most 64 MiB"
        }
        fasta::UNIT => "choose a smaller SIZE, so that long records are cut",
        _ => "look for a quote there that is never closed",
    }
}

/// Unusual things in FASTA files.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct FastaFacts {
    /// Comment lines that were left out.
    pub comment_lines: u64,
    /// The first residue that is not a letter, `*`, `-` or `.`, and its position.
    pub odd_residue: Option<(u8, Position)>,
}

/// Cuts one or more files into chunks.
///
/// Pass each file to [`push`](Self::push) in pieces of any size, then call
/// [`end_file`](Self::end_file). Call [`finish`](Self::finish) at the end. The chunks do not depend
/// on the size of the pieces. A chunk never spans two files, and each CSV file has its own header.
/// Pass several files in the order of their paths, compared as bytes, so that the tasks are always
/// the same. At most one chunk is in memory. Do not use the splitter after an error.
///
/// - `lines`, `records`: a chunk has as many whole lines or records as fit into SIZE bytes. A
///   longer one is a chunk of its own, up to the chunk limit. A line ends after LF. A record ends
///   after the separator, which is searched from left to right and never overlaps itself. The last
///   one may lack its end.
/// - With `:steady`, the content decides where a chunk of `lines`, `records` or `csv` ends. Chunks
///   are smaller then, on average two thirds of SIZE.
/// - With `count=N`, a chunk of `lines` or `csv` ends after N lines or records at the latest.
/// - `bytes`: a chunk has SIZE bytes, and the last one of a file has the rest.
/// - For these three kinds, the joined chunks are the input.
/// - `csv`: the first record is the header. Every chunk begins with it, and it counts towards SIZE.
///   A record ends after an LF outside a quoted field (RFC 4180). A field begins at the start of a
///   record and after a comma, semicolon or tab, if the header has that sign. It is quoted when it begins with `"` and the
///   closing quote ends it; `""` inside stands for one quote. Any other quote is text. One that is
///   never closed is refused, unless the header has a tab. A header without records makes no chunk.
/// - `fasta`: a record is a line that begins with `>` and all lines up to the next such line. Lines
///   end with LF or CR LF. A line that begins with `;` is a comment and is left out. Residues are
///   the visible ASCII characters (0x21 to 0x7E) of the other lines, except `>` and `;`, in upper
///   and lower case as they are. ASCII white space is not a residue, and any other byte is refused.
///   Only white space and comments may come before the first record. A chunk has as many whole
///   records, byte for byte, as fit into SIZE bytes. A record of at most SIZE residues that does
///   not fit is a chunk of its own. A record of more than SIZE residues is cut, and each piece is a
///   chunk of its own.
/// - `fasta` pieces: piece i (from 0) has the residues from `i * (SIZE - N)` to
///   `i * (SIZE - N) + SIZE`, or to the end of the record. It exists only if it has a residue that
///   no earlier piece has. It begins with the record's header line, with
///   ` mh_offset=<i * (SIZE - N)> mh_overlap=<N, or 0 in piece 0>` before the line end. Then come
///   its residues, with the white space between and after them, and a line end if there is none. A
///   header line without these words belongs to a record that was not cut: both numbers are 0.
/// - `files`: each file is a chunk, even an empty one.
#[derive(Debug)]
pub struct Splitter {
    kind: Kind,
    missing: &'static str,
    tasks: u32,
    /// Whether the current file has had any bytes.
    open: bool,
}

#[derive(Debug)]
enum Kind {
    Fixed(Fixed),
    Units(Units),
    Fasta(Fasta),
    WholeFile(WholeFile),
}

/// Counts the finished chunks and emits them.
struct Sink<'a> {
    tasks: &'a mut u32,
    emit: &'a mut dyn FnMut(Vec<u8>),
}

impl Sink<'_> {
    fn chunk(&mut self, bytes: Vec<u8>) -> Result<(), SplitError> {
        if *self.tasks >= MAX_TASKS {
            return Err(SplitError::TooManyTasks);
        }
        *self.tasks += 1;
        (self.emit)(bytes);
        Ok(())
    }
}

/// Length of the header with which each chunk of a `csv` split begins.
pub fn csv_header_len(chunk: &[u8]) -> usize {
    RecordEnd::of(chunk, csv::SEPARATORS)
        .len
        .unwrap_or(chunk.len())
}

impl Splitter {
    /// Creates a splitter whose chunks have at most `chunk_limit` bytes.
    pub fn new(spec: &SplitSpec, chunk_limit: usize) -> Result<Self, SplitError> {
        let wanted = spec.size().unwrap_or(1);
        let size = usize::try_from(wanted)
            .ok()
            .filter(|size| (1..=chunk_limit).contains(size))
            .ok_or(SplitError::Size {
                size: wanted,
                limit: chunk_limit,
            })?;
        // With a count alone, no number of bytes ends a chunk.
        let size = spec.size().map_or(usize::MAX, |_| size);
        let count = spec.counts().cloned();
        let steady = spec.is_steady().then(|| SteadyCuts::new(size));
        let (kind, missing) = match spec {
            SplitSpec::Bytes { .. } => (Kind::Fixed(Fixed::new(size)), "bytes"),
            SplitSpec::Files => (Kind::WholeFile(WholeFile::new(chunk_limit)), "file"),
            SplitSpec::Lines { .. } => {
                let units = Units::new(Scanner::lines(), size, chunk_limit, steady, count);
                (Kind::Units(units), "lines")
            }
            SplitSpec::Records { separator, .. } => {
                let scanner = Scanner::records(separator);
                let units = Units::new(scanner, size, chunk_limit, steady, count);
                (Kind::Units(units), "records")
            }
            SplitSpec::Csv { .. } => {
                let units = Units::new(Scanner::csv(), size, chunk_limit, steady, count);
                (Kind::Units(units), "records behind the CSV header")
            }
            SplitSpec::Fasta { overlap, .. } => {
                let fits = usize::try_from(*overlap).ok().filter(|few| *few < size);
                let overlap = fits.ok_or(SplitError::Overlap {
                    overlap: *overlap,
                    size: wanted,
                })?;
                let fasta = Fasta::new(size, overlap, chunk_limit);
                (Kind::Fasta(fasta), "FASTA records")
            }
        };
        Ok(Self {
            kind,
            missing,
            tasks: 0,
            open: false,
        })
    }

    /// Takes the next bytes of the current file and emits the chunks that they complete, in order.
    /// After an error, discard the chunks emitted before.
    pub fn push(&mut self, bytes: &[u8], mut emit: impl FnMut(Vec<u8>)) -> Result<(), SplitError> {
        self.open |= !bytes.is_empty();
        let sink = &mut Sink {
            tasks: &mut self.tasks,
            emit: &mut emit,
        };
        match &mut self.kind {
            Kind::Fixed(fixed) => fixed.push(bytes, sink),
            Kind::Units(units) => units.push(bytes, sink),
            Kind::Fasta(fasta) => fasta.push(bytes, sink),
            Kind::WholeFile(file) => file.push(bytes),
        }
    }

    /// Ends the current file, which may be empty, and emits the rest of it.
    pub fn end_file(&mut self, mut emit: impl FnMut(Vec<u8>)) -> Result<(), SplitError> {
        self.open = false;
        let sink = &mut Sink {
            tasks: &mut self.tasks,
            emit: &mut emit,
        };
        match &mut self.kind {
            Kind::Fixed(fixed) => fixed.end_file(sink),
            Kind::Units(units) => units.end_file(sink),
            Kind::Fasta(fasta) => fasta.end_file(sink),
            Kind::WholeFile(file) => file.end_file(sink),
        }
    }

    /// Whether the current file has had any bytes.
    pub const fn has_bytes(&self) -> bool {
        self.open
    }

    /// Unusual things in the FASTA files since the last call.
    pub fn take_fasta_facts(&mut self) -> FastaFacts {
        match &mut self.kind {
            Kind::Fasta(fasta) => std::mem::take(&mut fasta.facts),
            Kind::Fixed(_) | Kind::Units(_) | Kind::WholeFile(_) => FastaFacts::default(),
        }
    }

    /// Ends the input and returns the number of chunks. Also ends the current file if it has had
    /// any bytes. An input without chunks is an error.
    pub fn finish(mut self, emit: impl FnMut(Vec<u8>)) -> Result<u32, SplitError> {
        if self.open {
            self.end_file(emit)?;
        }
        match self.tasks {
            0 => Err(SplitError::Empty {
                missing: self.missing,
            }),
            tasks => Ok(tasks),
        }
    }
}
