//! Finds the first line of a text that is not UTF-8.

use super::legacy::LegacyEncoding;
use shared::job::split::Position;

/// Checks a text stream.
#[derive(Debug)]
pub(super) struct Utf8Check {
    at: Position,
    /// Beginning of a character that continues in the next piece, at most three bytes.
    begun: Vec<u8>,
    is_bad: bool,
    /// Guessed when a line is not UTF-8.
    encoding: Option<LegacyEncoding>,
}

impl Default for Utf8Check {
    fn default() -> Self {
        Self {
            at: Position::START,
            begun: Vec::new(),
            is_bad: false,
            encoding: None,
        }
    }
}

impl Utf8Check {
    /// The first line that is not UTF-8, from 1.
    pub(super) const fn bad_line(&self) -> Option<u64> {
        if self.is_bad {
            Some(self.at.line)
        } else {
            None
        }
    }

    /// The encoding that the text probably has.
    pub(super) const fn encoding(&self) -> Option<LegacyEncoding> {
        self.encoding
    }

    pub(super) fn look_at(&mut self, piece: &[u8], is_last: bool) {
        if self.is_bad {
            return;
        }
        let joined;
        let bytes = if self.begun.is_empty() {
            piece
        } else {
            joined = [&std::mem::take(&mut self.begun), piece].concat();
            &joined
        };
        let Err(error) = std::str::from_utf8(bytes) else {
            self.at.advance(bytes);
            return;
        };
        let (valid, rest) = bytes.split_at(error.valid_up_to());
        self.at.advance(valid);
        self.is_bad = is_last || error.error_len().is_some();
        if self.is_bad {
            self.encoding = LegacyEncoding::guess(bytes);
        } else {
            self.begun = rest.to_vec();
        }
    }
}
