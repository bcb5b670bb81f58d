//! Input files as people save them, cut into the chunks that tasks read (GUEST.md section 1, "Input
//! files").
//!
//! [`InputCutter`] unpacks, decodes and splits files as a stream, for the command line and the
//! browser. [`InputNotes`] tell the submitter what was changed or left out.

mod doubt;
mod encoding;
mod first_rows;
mod header;
mod json;
mod json_array;
mod legacy;
mod line_ends;
mod lists;
mod non_text;
mod notes;
mod open_file;
mod options;
mod packing;
mod place;
mod rows;
mod secret;
mod sheet;
mod survey;
mod system_files;
#[cfg(test)]
mod tests;
mod utf8;

pub use doubt::{Doubt, DoubtfulLine};
pub use encoding::Encoding;
pub use first_rows::FirstRows;
pub use legacy::{LegacyDecoder, LegacyEncoding, NewDecoder};
pub use lists::has_lists;
pub use notes::{InputNote, InputNotes, PASTED_TEXT, Remark, RemarkedFiles, SHARED_FILE};
pub use open_file::note_unchanged;
pub use options::{DoubtfulRows, ReadOptions, UNCHANGED_ENCODING};
pub use packing::Packing;
pub use place::{ChunkPlace, QUOTED_LINE};
pub use secret::Secret;
pub use sheet::{
    CellDoubt, HiddenCells, HiddenParts, MAX_SHEET_CSV_MIB, MAX_UNPACKED_WORKBOOK_MIB,
    MAX_WORKBOOK_MIB, SheetOptions, SheetProblem, SheetReport,
};
pub use survey::{
    Ambiguity, ColumnReport, Example, InputSurvey, TypeChoice, TypeError, ValueInput, ValueReport,
    is_table, may_be_table,
};
pub(crate) use survey::{TableSurvey, may_be_serial_date};
pub use system_files::is_system_file;
pub use tables::{ColumnType, bytes_in_cell, is_gap, needs_quotes};

use open_file::OpenFile;
use shared::job::split::{SplitError, SplitSpec, Splitter};
use std::io::{self, Read};

/// Number of bytes read at once. The first piece also shows what kind of file it is.
const PIECE_BYTES: usize = 256 << 10;

/// Why a file cannot be cut into tasks.
#[derive(Debug, thiserror::Error)]
pub enum InputProblem {
    #[error("it cannot be read: {0}")]
    Unreadable(io::Error),
    #[error(
        "it is compressed ({packing}) and cannot be unpacked: {reason}; if it is whole, unpack it first"
    )]
    Damaged {
        packing: Packing,
        /// Message of the decoder.
        reason: String,
    },
    #[error("it is {what}, and the split needs text: {way_out}")]
    NotText {
        what: &'static str,
        /// What the user can do about it.
        way_out: &'static str,
    },
    #[error(
        "it is JSON or JSON Lines, and a table is needed: convert it to CSV, or read JSON Lines with a function mapValue and without options for tables"
    )]
    Json,
    #[error(
        "it is a result of lists, and cannot be read as a table: pass it on its own, without --split csv and options for tables, or add --header-row 0 to get rows with the columns \"column 1\", \"column 2\" and so on"
    )]
    Lists,
    #[error(
        "row {0} cannot be the header: it is empty, or not within the first 256 KiB of the file"
    )]
    NoHeader(u32),
    #[error(
        "it has bytes that are no characters in its encoding: name another one with --encoding, or save it again as UTF-8"
    )]
    InvalidCharacters,
    #[error(transparent)]
    Doubtful(#[from] DoubtfulLine),
    #[error(transparent)]
    Split(#[from] SplitError),
}

/// How files are changed before they are split.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Rules {
    /// Text becomes UTF-8 without a byte-order mark.
    Text(TextKind),
    /// The bytes stay as they are.
    Bytes,
}

/// How text is split.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum TextKind {
    Lines,
    Csv,
    Fasta,
}

impl Rules {
    const fn of(split: &SplitSpec) -> Self {
        match split {
            SplitSpec::Lines { .. } => Self::Text(TextKind::Lines),
            SplitSpec::Csv { .. } => Self::Text(TextKind::Csv),
            SplitSpec::Fasta { .. } => Self::Text(TextKind::Fasta),
            SplitSpec::Bytes { .. } | SplitSpec::Records { .. } | SplitSpec::Files => Self::Bytes,
        }
    }
}

/// Cuts files into chunks.
///
/// For each file call [`open`](Self::open), then [`read_on`](Self::read_on) until it returns
/// `false`. Call [`finish`](Self::finish) at the end. Pass the files in the order of their paths,
/// compared as bytes. At most one piece of a file and one chunk are in memory, however large a
/// compressed file becomes. Do not use the cutter after an error.
///
/// - Splits `lines`, `csv` and `fasta`: files compressed with gzip, zstd, xz or bzip2 are unpacked,
///   with all their members. UTF-16 and UTF-32 become UTF-8. A byte-order mark is removed. If lines
///   end with CR alone, CR becomes LF. For `lines`, CR LF becomes LF too; CSV and FASTA allow it,
///   so there it stays. Titles above a CSV header, comments and repeated headers are left out.
///   Except for `csv`, a file with NUL bytes is not text, and nothing in it is changed. Archives,
///   office documents and images are refused, and so is JSON for `csv`. So is each [`Doubt`] that
///   the [`ReadOptions`] do not settle.
/// - A result file of lists becomes JSON Lines for a function on values, and otherwise gets a
///   header for `csv`.
/// - All other splits: the bytes stay as they are.
/// - An empty file makes no chunk.
pub struct InputCutter<'a> {
    splitter: Splitter,
    rules: Rules,
    legacy: Option<NewDecoder<'a>>,
    options: ReadOptions,
    chunk_limit: usize,
    notes: InputNotes,
    file: Option<OpenFile<'a>>,
    /// Whether each file is a chunk.
    is_by_file: bool,
    places: Vec<ChunkPlace>,
}

impl<'a> InputCutter<'a> {
    /// Creates a cutter whose chunks have at most `chunk_limit` bytes.
    pub fn new(split: &SplitSpec, chunk_limit: usize) -> Result<Self, SplitError> {
        Ok(Self {
            splitter: Splitter::new(split, chunk_limit)?,
            rules: Rules::of(split),
            legacy: None,
            options: ReadOptions::default(),
            chunk_limit,
            notes: InputNotes::default(),
            file: None,
            is_by_file: *split == SplitSpec::Files,
            places: Vec::new(),
        })
    }

    /// Like [`new`](Self::new), but all bytes stay as they are.
    pub fn unchanged(split: &SplitSpec, chunk_limit: usize) -> Result<Self, SplitError> {
        let mut cutter = Self::new(split, chunk_limit)?;
        cutter.rules = Rules::Bytes;
        Ok(cutter)
    }

    /// Creates a cutter that makes each file one chunk of any length. Files are changed as for
    /// `split`.
    pub fn whole(split: &SplitSpec) -> Result<Self, SplitError> {
        let mut cutter = Self::new(&SplitSpec::Files, usize::MAX)?;
        cutter.rules = Rules::of(split);
        Ok(cutter)
    }

    /// Whether files are changed as text.
    pub const fn is_for_text(&self) -> bool {
        matches!(self.rules, Rules::Text(_))
    }

    /// Converts the texts that are opened from now on, except those that are in Unicode already.
    pub fn convert_with(&mut self, legacy: NewDecoder<'a>) {
        self.legacy = Some(legacy);
    }

    /// Applies to the files that are opened from now on.
    #[must_use]
    pub const fn with_options(mut self, options: ReadOptions) -> Self {
        self.options = options;
        self
    }

    /// Notes that a system file in a folder was left out.
    pub fn leave_out(&mut self, name: &str) {
        self.notes.add(Remark::SystemFile, name);
    }

    /// Starts the next file. `name` is used in notes.
    pub fn open(&mut self, name: &str, source: impl Read + 'a) -> Result<(), InputProblem> {
        let legacy = self.legacy.as_ref();
        let source = Box::new(source);
        let file = OpenFile::new(
            name,
            source,
            self.rules,
            self.options,
            legacy,
            &mut self.notes,
        )?;
        self.file = Some(file);
        Ok(())
    }

    /// Reads the next piece of the open file and emits the chunks that it completes. Returns
    /// whether there is more to read. After an error, discard the chunks emitted before.
    pub fn read_on(&mut self, mut emit: impl FnMut(Vec<u8>)) -> Result<bool, InputProblem> {
        let Some(file) = &mut self.file else {
            return Ok(false);
        };
        let has_more = file.read_piece(self.options, self.chunk_limit, &mut self.notes)?;
        let mut emit = |chunk: Vec<u8>| {
            if self.is_by_file {
                self.places.push(file.place.clone());
            } else if let Rules::Text(kind @ (TextKind::Lines | TextKind::Csv)) = self.rules {
                self.places.push(file.place.pass(&chunk, kind));
            }
            emit(chunk);
        };
        self.splitter.push(&file.piece, &mut emit)?;
        if has_more {
            return Ok(true);
        }
        if self.is_by_file && !self.splitter.has_bytes() {
            self.notes.add(Remark::EmptyFile, &file.name);
        } else {
            self.splitter.end_file(emit)?;
        }
        file.tell(&mut self.notes);
        let fasta = self.splitter.take_fasta_facts();
        if fasta.comment_lines > 0 {
            self.notes.add(Remark::CommentsLeftOut, &file.name);
        }
        if let Some((_, at)) = fasta.odd_residue {
            self.notes
                .add_at(Remark::OddResidues, &file.name, Some(at.line));
        }
        self.file = None;
        Ok(false)
    }

    /// Places of the chunks since the last call. Only `lines`, `csv` and `files` have any.
    pub fn take_places(&mut self) -> Vec<ChunkPlace> {
        std::mem::take(&mut self.places)
    }

    /// Changes, omissions and warnings so far.
    pub const fn notes(&self) -> &InputNotes {
        &self.notes
    }

    /// Ends the input and returns the number of chunks. An input without chunks is an error.
    pub fn finish(self) -> Result<u32, SplitError> {
        self.splitter.finish(|_| ())
    }
}

impl std::fmt::Debug for InputCutter<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("InputCutter")
            .field("splitter", &self.splitter)
            .field("rules", &self.rules)
            .field("notes", &self.notes)
            .finish_non_exhaustive()
    }
}

/// Whether the first record of a table can be its header: it has no number.
pub fn begins_with_header(head: &[u8]) -> bool {
    tables::begins_with_header(&String::from_utf8_lossy(head))
}
