//! Turns one JSON array into JSON Lines, as a stream.

/// Puts each item on a line of its own, without the white space between its tokens. What is not
/// JSON stays so, and the survey refuses it.
#[derive(Debug, Default)]
pub(super) struct ArrayItems {
    /// Brackets and braces that are open, with that of the array.
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
    /// Whether white space has ended a number or a word, which the next one must not continue.
    follows_word: bool,
    last: u8,
}

impl ArrayItems {
    pub(super) fn convert(&mut self, piece: &mut Vec<u8>, is_last: bool) {
        let mut lines = Vec::with_capacity(piece.len());
        for &byte in &*piece {
            self.add(byte, &mut lines);
        }
        if is_last && self.depth > 0 {
            // The file is cut off, perhaps between two items.
            lines.extend_from_slice("\n(the array has no end)\n".as_bytes());
        }
        *piece = lines;
    }

    fn add(&mut self, byte: u8, lines: &mut Vec<u8>) {
        if self.is_in_string {
            self.is_in_string = self.is_escaped || byte != b'"';
            self.is_escaped = !self.is_escaped && byte == b'\\';
            return lines.push(byte);
        }
        if byte.is_ascii_whitespace() {
            self.follows_word = self.last.is_ascii_alphanumeric();
            return;
        }
        if std::mem::take(&mut self.follows_word) && byte.is_ascii_alphanumeric() {
            lines.push(b' ');
        }

        self.last = byte;
        self.is_in_string = byte == b'"';
        match (byte, self.depth) {
            (b'[', 0) => {}
            (b',' | b']', 1) => lines.push(b'\n'),
            _ => lines.push(byte),
        }

        match byte {
            b'[' | b'{' => self.depth += 1,
            b']' | b'}' => self.depth = self.depth.saturating_sub(1),
            _ => {}
        }
    }
}
