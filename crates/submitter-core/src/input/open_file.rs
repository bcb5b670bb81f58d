//! An open input file: finds out what kind of file it is, and converts its text to UTF-8 with known
//! line ends.

use super::encoding::{Encoding, WideDecoder};
use super::legacy::{LegacyDecoder, NewDecoder};
use super::line_ends::LineEnds;
use super::notes::{InputNotes, Remark};
use super::packing::Packing;
use super::place::ChunkPlace;
use super::utf8::Utf8Check;
use super::{InputProblem, PIECE_BYTES, Rules, TextKind};
use super::{header, json, non_text};
use std::io::{self, Cursor, Read};
use std::num::NonZeroU32;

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
    /// Whether the legacy decoder has met invalid bytes.
    is_damaged: bool,
    line_ends: LineEnds,
    /// How the text is split, until its first piece has been examined.
    unexamined: Option<TextKind>,
    utf8: Utf8Check,
}

impl<'a> OpenFile<'a> {
    pub(super) fn new(
        name: &str,
        mut source: Box<dyn Read + 'a>,
        rules: Rules,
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
        if let Some((what, way_out)) = non_text::what(&head) {
            return Err(InputProblem::NotText { what, way_out });
        }
        let (encoding, mark) = Encoding::of(&head);
        if encoding == Encoding::Utf8 && head.contains(&0) {
            notes.add(Remark::HasNul, name);
            file.head = Some(head);
            return Ok(file);
        }
        if head.starts_with(br"{\rtf") {
            notes.add(Remark::RichText, name);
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
            legacy: legacy.filter(|_| !is_unicode).map(|new| new()),
            is_asked_to_convert: legacy.is_some(),
            has_only_ascii: true,
            is_damaged: false,
            line_ends: LineEnds::new(kind == TextKind::Lines),
            unexamined: Some(kind),
            utf8: Utf8Check::default(),
        });
        Ok(file)
    }

    /// Reads the next piece, which may be empty. Returns whether more may follow.
    pub(super) fn read_piece(
        &mut self,
        header_row: Option<NonZeroU32>,
        notes: &mut InputNotes,
    ) -> Result<bool, InputProblem> {
        if let Some(head) = self.head.take() {
            self.piece = head;
        } else {
            let read = fill(&mut self.source, &mut self.piece);
            read.map_err(|error| match self.packing {
                Some(packing) => packing.damaged(&error),
                None => InputProblem::Unreadable(error),
            })?;
        }
        // Only an empty piece means the end. The first piece may be short, because a byte-order
        // mark was removed.
        let has_more = !self.piece.is_empty();
        if let Some(text) = &mut self.text {
            if let Some(wide) = &mut text.wide {
                wide.decode(&mut self.piece, !has_more);
            }
            if text.legacy.is_some() && text.has_only_ascii && !self.piece.is_ascii() {
                text.has_only_ascii = false;
                text.legacy.take_if(|_| is_utf8_beyond_ascii(&self.piece));
            }
            if let Some(legacy) = &mut text.legacy {
                let decoded = legacy.decode(&self.piece, !has_more);
                text.is_damaged |= decoded.contains(char::REPLACEMENT_CHARACTER);
                self.piece = decoded.into_bytes();
            }
            text.line_ends.convert(&mut self.piece, !has_more);
            text.utf8.look_at(&self.piece, !has_more);
            let mut note = |remark| notes.add(remark, &self.name);
            match text.unexamined.take() {
                Some(TextKind::Csv) if json::is_named_json_lines(&self.name, &self.piece) => {
                    return Err(InputProblem::Json);
                }
                Some(TextKind::Csv) => {
                    self.place.lines_above =
                        header::move_to_start(&mut self.piece, header_row, note)?;
                }
                Some(TextKind::Lines) if json::is_array(&self.piece) => note(Remark::JsonArray),
                _ => {}
            }
        }
        Ok(has_more)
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
        if text.is_damaged || text.wide.as_ref().is_some_and(WideDecoder::is_damaged) {
            notes.add(Remark::DamagedCharacters, &self.name);
        }
        if let Some(line) = text.utf8.bad_line() {
            let remark = Remark::NotUtf8(text.utf8.encoding());
            notes.add_at(remark, &self.name, Some(line));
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
