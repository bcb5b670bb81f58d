//! Unicode encodings: detects them, and converts UTF-16 and UTF-32 to UTF-8. Text in legacy
//! encodings is not converted.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Replaces invalid characters.
const REPLACEMENT: char = char::REPLACEMENT_CHARACTER;
/// Even Chinese text has a line feed, space or digit in this many characters.
const MOST_UNITS_PER_ASCII: usize = 500;

/// A Unicode encoding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Encoding {
    /// UTF-8, or unmarked bytes that are not UTF-16.
    Utf8,
    /// UTF-16, little-endian: what Windows calls "Unicode".
    Utf16Le,
    /// UTF-16, big-endian.
    Utf16Be,
    /// UTF-32, little-endian.
    Utf32Le,
    /// UTF-32, big-endian.
    Utf32Be,
}

impl fmt::Display for Encoding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Utf8 => "UTF-8",
            Self::Utf16Le | Self::Utf16Be => "UTF-16",
            Self::Utf32Le | Self::Utf32Be => "UTF-32",
        })
    }
}

impl Encoding {
    /// Detects the encoding of a text from its beginning. Also returns the length of the byte-order
    /// mark.
    pub(super) fn of(head: &[u8]) -> (Self, usize) {
        if let Some(marked) = Self::marked(head) {
            return marked;
        }
        (Self::unmarked(head).unwrap_or(Self::Utf8), 0)
    }

    /// The encoding that a byte-order mark names, and the mark's length.
    pub(super) fn marked(head: &[u8]) -> Option<(Self, usize)> {
        // UTF-32 first: its mark begins with the mark of UTF-16.
        let marks: [(Self, &[u8]); 5] = [
            (Self::Utf32Le, b"\xff\xfe\0\0"),
            (Self::Utf32Be, b"\0\0\xfe\xff"),
            (Self::Utf16Le, b"\xff\xfe"),
            (Self::Utf16Be, b"\xfe\xff"),
            (Self::Utf8, b"\xef\xbb\xbf"),
        ];
        let found = marks.iter().find(|(_, mark)| head.starts_with(mark));
        found.map(|(encoding, mark)| (*encoding, mark.len()))
    }

    /// Detects UTF-16 without a mark. It has NUL bytes, which other text does not have. In the
    /// right byte order it has no control characters, and more ASCII (spaces, line feeds, digits)
    /// than in the wrong one. Any text with a stray NUL passes these tests too, as Chinese
    /// characters. So it must also be mostly ASCII, or be no text if read byte by byte.
    fn unmarked(head: &[u8]) -> Option<Self> {
        if !head.contains(&0) {
            return None;
        }
        let [le, be] = [u16::from_le_bytes, u16::from_be_bytes].map(|order| ascii_of(head, order));
        let (encoding, ascii) = match (le, be) {
            (Some(le), be) if le > be.unwrap_or(0) => (Self::Utf16Le, le),
            (le, Some(be)) if be > le.unwrap_or(0) => (Self::Utf16Be, be),
            _ => return None,
        };
        let units = head.len() / 2;
        let has_enough = ascii * MOST_UNITS_PER_ASCII >= units;
        (ascii * 2 > units || (has_enough && !is_narrow_text(head))).then_some(encoding)
    }
}

/// Whether the bytes look like text in UTF-8 or in a Western encoding, apart from NUL bytes.
fn is_narrow_text(head: &[u8]) -> bool {
    let is_plain = |byte: &&u8| byte.is_ascii_graphic() || byte.is_ascii_whitespace();
    // Logs have ESC in their colours.
    let is_control = |byte: &&u8| byte.is_ascii() && !is_plain(byte) && !matches!(byte, 0 | 0x1b);
    // The beginning may end inside a character.
    let error = std::str::from_utf8(head).err();
    let is_utf8 = error.is_none_or(|error| error.error_len().is_none());
    // Greek, Cyrillic and Arabic in UTF-16 can be valid UTF-8, but half of it is control bytes.
    (is_utf8 && head.iter().filter(is_control).count() * 10 < head.len())
        || head.iter().filter(is_plain).count() * 10 >= head.len() * 9
}

/// Number of ASCII characters in UTF-16 of this byte order; `None` if it is not text.
fn ascii_of(head: &[u8], order: fn([u8; 2]) -> u16) -> Option<usize> {
    let (pairs, rest) = head.as_chunks::<2>();
    if !rest.is_empty() && head.len() < super::PIECE_BYTES {
        return None;
    }
    let mut ascii = 0;
    let mut chars = char::decode_utf16(pairs.iter().map(|pair| order(*pair))).peekable();
    while let Some(char) = chars.next() {
        match char {
            Ok(char) if char.is_control() && !matches!(char, '\t' | '\n' | '\r' | '\x0c') => {
                return None;
            }
            Ok(char) => ascii += usize::from(char.is_ascii()),
            // The beginning may end inside a surrogate pair.
            Err(_) if head.len() == super::PIECE_BYTES && chars.peek().is_none() => {}
            Err(_) => return None,
        }
    }
    Some(ascii)
}

/// Converts a stream of UTF-16 or UTF-32 to UTF-8.
#[derive(Debug)]
pub(super) struct WideDecoder {
    encoding: Encoding,
    /// Beginning of a character that continues in the next piece.
    begun: Vec<u8>,
    is_damaged: bool,
}

impl WideDecoder {
    /// Returns `None` for UTF-8, which needs no conversion.
    pub(super) fn new(encoding: Encoding) -> Option<Self> {
        (encoding != Encoding::Utf8).then(|| Self {
            encoding,
            begun: Vec::new(),
            is_damaged: false,
        })
    }

    /// Whether there were invalid characters.
    pub(super) const fn is_damaged(&self) -> bool {
        self.is_damaged
    }

    /// Converts a piece to UTF-8. Invalid characters become U+FFFD.
    pub(super) fn decode(&mut self, piece: &mut Vec<u8>, is_last: bool) {
        let mut bytes = std::mem::take(&mut self.begun);
        bytes.append(piece);
        let whole = if is_last {
            bytes.len()
        } else {
            self.whole_characters(&bytes)
        };
        self.begun = bytes.split_off(whole);
        let mut text = String::with_capacity(bytes.len());
        match self.encoding {
            Encoding::Utf16Le => self.decode_16(&bytes, u16::from_le_bytes, &mut text),
            Encoding::Utf16Be => self.decode_16(&bytes, u16::from_be_bytes, &mut text),
            Encoding::Utf32Le => self.decode_32(&bytes, u32::from_le_bytes, &mut text),
            Encoding::Utf32Be | Encoding::Utf8 => {
                self.decode_32(&bytes, u32::from_be_bytes, &mut text);
            }
        }
        *piece = text.into_bytes();
    }

    /// Length of the bytes up to the end of the last complete character.
    fn whole_characters(&self, bytes: &[u8]) -> usize {
        let order = match self.encoding {
            Encoding::Utf16Le => u16::from_le_bytes,
            Encoding::Utf16Be => u16::from_be_bytes,
            Encoding::Utf32Le | Encoding::Utf32Be | Encoding::Utf8 => {
                return bytes.len() - bytes.len() % 4;
            }
        };
        let (pairs, _) = bytes.as_chunks::<2>();
        let is_begun = |pair: &[u8; 2]| (0xd800..0xdc00).contains(&order(*pair));
        let begun = usize::from(pairs.last().is_some_and(is_begun));
        (pairs.len() - begun) * 2
    }

    fn decode_16(&mut self, bytes: &[u8], order: fn([u8; 2]) -> u16, text: &mut String) {
        let (pairs, rest) = bytes.as_chunks::<2>();
        for char in char::decode_utf16(pairs.iter().map(|pair| order(*pair))) {
            self.is_damaged |= char.is_err();
            text.push(char.unwrap_or(REPLACEMENT));
        }
        self.end(rest, text);
    }

    fn decode_32(&mut self, bytes: &[u8], order: fn([u8; 4]) -> u32, text: &mut String) {
        let (units, rest) = bytes.as_chunks::<4>();
        for unit in units {
            let char = char::from_u32(order(*unit));
            self.is_damaged |= char.is_none();
            text.push(char.unwrap_or(REPLACEMENT));
        }
        self.end(rest, text);
    }

    /// Replaces an incomplete character at the end. Only the last piece can have one, when the text
    /// is cut off.
    fn end(&mut self, rest: &[u8], text: &mut String) {
        if !rest.is_empty() {
            self.is_damaged = true;
            text.push(REPLACEMENT);
        }
    }
}
