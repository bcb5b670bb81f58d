//! An open input file: finds out what kind of file it is, and converts its text to UTF-8 with known
//! line ends.

use super::doubt::{Doubt, DoubtfulLine};
use super::encoding::{Encoding, WideDecoder};
use super::json_array::ArrayItems;
use super::legacy::{LegacyDecoder, NewDecoder};
use super::line_ends::LineEnds;
use super::lists::{self, ListLines};
use super::notes::{InputNotes, Remark};
use super::options::ReadOptions;
use super::packing::Packing;
use super::place::ChunkPlace;
use super::rows::RowFilter;
use super::survey::Example;
use super::utf8::Utf8Check;
use super::{InputProblem, PIECE_BYTES, Rules, TextKind};
use super::{header, json, non_text};
use crate::values::list_file::ListFile;
use std::io::{self, Cursor, Read};

pub(super) struct OpenFile<'a> {
    pub(super) name: String,
    /// Place of the next chunk.
    pub(super) place: ChunkPlace,
    source: Box<dyn Read + 'a>,
    packing: Option<Packing>,
    /// `None` when the bytes stay as they are.
    text: Option<Text>,
    /// Beginning of the file, until it is returned as the first piece.
    head: Option<Vec<u8>>,
    /// Set for a result file of lists that is read as a table.
    lists: Option<ListFile>,
    /// Set by the first piece of a table.
    rows: Option<RowFilter>,
    /// Set by the first piece of a JSON array whose items become lines.
    items: Option<ArrayItems>,
    /// The last piece that was read, ready to be split.
    pub(super) piece: Vec<u8>,
}

/// Converts the text of a file to UTF-8 with known line ends.
struct Text {
    wide: Option<WideDecoder>,
    legacy: Option<Box<dyn LegacyDecoder>>,
    /// Whether the user has named a legacy encoding.
    is_asked_to_convert: bool,
    /// Whether it cannot be told yet that the text is not UTF-8.
    has_only_ascii: bool,
    /// Whether a decoder has met invalid bytes.
    is_damaged: bool,
    line_ends: LineEnds,
    kind: TextKind,
    utf8: Utf8Check,
}

impl<'a> OpenFile<'a> {
    pub(super) fn new(
        name: &str,
        mut source: Box<dyn Read + 'a>,
        rules: Rules,
        options: ReadOptions,
        legacy: Option<&NewDecoder<'_>>,
        notes: &mut InputNotes,
    ) -> Result<Self, InputProblem> {
        let mut head = Vec::new();
        fill(&mut source, &mut head).map_err(InputProblem::Unreadable)?;
        let mut file = Self {
            name: name.to_owned(),
            place: ChunkPlace::start_of(name),
            source,
            packing: None,
            text: None,
            head: None,
            lists: None,
            rows: None,
            items: None,
            piece: Vec::new(),
        };

        let Rules::Text(kind) = rules else {
            note_unchanged(name, &head, notes);
            file.head = Some(head);
            return Ok(file);
        };

        if let Some(packing) = Packing::of(&head) {
            let packed = Cursor::new(std::mem::take(&mut head)).chain(file.source);
            file.source = packing.unpack(packed);
            file.packing = Some(packing);
            fill(&mut file.source, &mut head).map_err(|error| packing.damaged(&error))?;
            notes.add(Remark::Unpacked(packing), name);
        }

        file.look_for_lists(&mut head, kind, options, notes)?;
        if let Some((what, way_out)) = non_text::what(&head) {
            return Err(InputProblem::NotText { what, way_out });
        }

        let (encoding, mark) = Encoding::of(&head);
        if encoding == Encoding::Utf8 && head.contains(&0) && kind != TextKind::Csv {
            notes.add(Remark::HasNul, name);
            file.head = Some(head);
            return Ok(file);
        }
        if encoding != Encoding::Utf8 {
            notes.add(Remark::Decoded(encoding), name);
        } else if mark > 0 {
            notes.add(Remark::MarkRemoved, name);
        }

        let is_unicode = encoding != Encoding::Utf8 || mark > 0;
        head.drain(..mark);
        file.head = Some(head);
        file.text = Some(Text {
            wide: WideDecoder::new(encoding),
            legacy: if is_unicode {
                None
            } else {
                legacy.map(|new| new())
            },
            is_asked_to_convert: legacy.is_some(),
            has_only_ascii: true,
            is_damaged: false,
            line_ends: LineEnds::new(kind == TextKind::Lines),
            kind,
            utf8: Utf8Check::default(),
        });
        Ok(file)
    }

    /// Decides how a result file of lists is read. `head` is what has been read of the file.
    fn look_for_lists(
        &mut self,
        head: &mut Vec<u8>,
        kind: TextKind,
        options: ReadOptions,
        notes: &mut InputNotes,
    ) -> Result<(), InputProblem> {
        let may_have_lists = match kind {
            TextKind::Lines => options.unpacks_arrays,
            TextKind::Csv => matches!(options.header_row, None | Some(0)),
            TextKind::Fasta => false,
        };
        if !may_have_lists {
            return Ok(());
        }

        let rest = std::mem::replace(&mut self.source, Box::new(io::empty()));
        let whole = Cursor::new(std::mem::take(head)).chain(rest);
        let (found, whole) = lists::find(whole).map_err(|error| self.unreadable(error))?;
        self.source = match found {
            None => Box::new(whole),
            Some(lists) if kind == TextKind::Lines => {
                notes.add(Remark::ListsRead, &self.name);
                self.place.has_lists = true;
                Box::new(ListLines::new(whole, lists))
            }
            // A function on values would get other values than with the default split.
            Some(_) if options.unpacks_arrays && options.header_row.is_none() => {
                return Err(InputProblem::Lists);
            }
            Some(lists) => {
                notes.add(Remark::ListsNamed, &self.name);
                self.lists = Some(lists);
                Box::new(whole)
            }
        };
        fill(&mut self.source, head).map_err(|error| self.unreadable(error))
    }

    fn unreadable(&self, error: io::Error) -> InputProblem {
        match self.packing {
            Some(packing) => packing.damaged(&error),
            None => InputProblem::Unreadable(error),
        }
    }

    /// Reads the next piece, which may be empty. Returns whether more may follow.
    pub(super) fn read_piece(
        &mut self,
        options: ReadOptions,
        chunk_limit: usize,
        notes: &mut InputNotes,
    ) -> Result<bool, InputProblem> {
        let is_first = self.head.is_some();
        if let Some(head) = self.head.take() {
            self.piece = head;
        } else {
            fill(&mut self.source, &mut self.piece).map_err(|error| self.unreadable(error))?;
        }
        // Only an empty piece means the end. The first piece may be short, because a byte-order
        // mark was removed.
        let has_more = !self.piece.is_empty();

        let Some(text) = &mut self.text else {
            return Ok(has_more);
        };
        text.convert(&mut self.piece, !has_more);
        if !options.accepts_doubts {
            text.check_characters(&self.name, options)?;
        }

        if is_first {
            let kind = text.kind;
            self.examine(kind, options, chunk_limit, notes)?;
        }
        if let Some(rows) = &mut self.rows {
            rows.filter(&mut self.piece, !has_more)?;
        }
        if let Some(items) = &mut self.items {
            items.convert(&mut self.piece, !has_more);
        }
        Ok(has_more)
    }

    /// Finds out from the first piece of a text how its lines or rows are read.
    fn examine(
        &mut self,
        kind: TextKind,
        options: ReadOptions,
        chunk_limit: usize,
        notes: &mut InputNotes,
    ) -> Result<(), InputProblem> {
        if let Some(lists) = self.lists {
            self.piece.splice(..0, lists.header().into_bytes());
            self.place.lines_added = 1;
            return Ok(());
        }
        if self.place.has_lists {
            return Ok(());
        }

        let mut note = |remark| notes.add(remark, &self.name);
        match kind {
            TextKind::Csv if json::is_named_json_lines(&self.name, &self.piece) => {
                return Err(InputProblem::Json);
            }
            TextKind::Csv => {
                header::move_to_start(&mut self.piece, &mut self.place, options, note)?;
                self.rows = RowFilter::new(&self.piece, &self.place, options, chunk_limit)?;
            }
            TextKind::Lines
                if options.unpacks_arrays && json::is_whole_array(&self.name, &self.piece) =>
            {
                note(Remark::ArrayUnpacked);
                self.items = Some(ArrayItems::default());
            }
            TextKind::Lines if json::is_array(&self.piece) => note(Remark::JsonArray),
            TextKind::Lines | TextKind::Fasta => {}
        }
        Ok(())
    }

    /// Adds notes about what was found while reading.
    pub(super) fn tell(&self, notes: &mut InputNotes) {
        let Some(text) = &self.text else { return };
        if text.legacy.is_some() {
            notes.add(Remark::Converted, &self.name);
        } else if text.is_asked_to_convert {
            notes.add(Remark::NotConverted, &self.name);
        }
        if let Some(remark) = text.line_ends.changed() {
            notes.add(remark, &self.name);
        }
        for remark in self.rows.iter().flat_map(RowFilter::remarks) {
            notes.add(remark, &self.name);
        }
    }
}

impl Text {
    fn convert(&mut self, piece: &mut Vec<u8>, is_last: bool) {
        if let Some(wide) = &mut self.wide {
            wide.decode(piece, is_last);
            self.is_damaged = wide.is_damaged();
        }
        if self.legacy.is_some() && self.has_only_ascii && !piece.is_ascii() {
            self.has_only_ascii = false;
            if is_utf8_beyond_ascii(piece) {
                self.legacy = None;
            }
        }

        if let Some(legacy) = &mut self.legacy {
            let decoded = legacy.decode(piece, is_last);
            self.is_damaged |= decoded.contains(char::REPLACEMENT_CHARACTER);
            *piece = decoded.into_bytes();
        }

        self.line_ends.convert(piece, is_last);
        self.utf8.look_at(piece, is_last);
    }

    /// Different words would become equal if their unknown letters were replaced. Programs pass the
    /// names of FASTA records on as bytes.
    fn check_characters(&self, name: &str, options: ReadOptions) -> Result<(), InputProblem> {
        if self.is_damaged {
            return Err(InputProblem::InvalidCharacters);
        }
        match self.utf8.bad_line() {
            Some(line) if !options.keeps_bytes && self.kind != TextKind::Fasta => {
                Err(InputProblem::Doubtful(DoubtfulLine {
                    doubt: Doubt::NotUtf8(self.utf8.encoding()),
                    place: Example::new(&ChunkPlace::start_of(name), line, ""),
                }))
            }
            _ => Ok(()),
        }
    }
}

/// Warns about a file that a program may take for plain text although it gets it unchanged:
/// compressed, as UTF-16, or with a byte-order mark. `head` is its beginning.
pub fn note_unchanged(name: &str, head: &[u8], notes: &mut InputNotes) {
    if let Some(packing) = Packing::of(head) {
        notes.add(Remark::StaysPacked(packing), name);
        return;
    }
    match Encoding::marked(head) {
        Some((Encoding::Utf8, _)) => notes.add(Remark::KeepsMark, name),
        Some((encoding, _)) => notes.add(Remark::StaysEncoded(encoding), name),
        None => {}
    }
}

/// Whether a piece of a text is UTF-8 that is not all ASCII. Text in a legacy encoding is
/// hardly ever valid UTF-8, and a folder may have files of both kinds.
fn is_utf8_beyond_ascii(head: &[u8]) -> bool {
    let valid = match str::from_utf8(head) {
        Ok(_) => head,
        // The piece may end inside a character.
        Err(error) if error.error_len().is_none() && head.len() == PIECE_BYTES => {
            head.get(..error.valid_up_to()).unwrap_or_default()
        }
        Err(_) => return false,
    };
    !valid.is_ascii()
}

/// Reads until the piece is full or the source has ended.
fn fill(source: &mut dyn Read, piece: &mut Vec<u8>) -> io::Result<()> {
    piece.resize(PIECE_BYTES, 0);
    let mut len = 0;
    while let Some(room) = piece.get_mut(len..).filter(|room| !room.is_empty()) {
        match source.read(room) {
            Ok(0) => break,
            Ok(read) => len += read,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    piece.truncate(len);
    Ok(())
}
