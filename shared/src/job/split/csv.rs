//! CSV records: finds their ends, which are line feeds outside quoted fields (RFC 4180).

use tables::{Quote, Records};

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// Those that may cut a header.
pub(super) const SEPARATORS: &[u8] = b",;\t";

/// Where the first record of some bytes ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RecordEnd {
    /// Its length with the line feed. `None` if it has none yet.
    pub(super) len: Option<usize>,
    /// Whether it has a quote that these bytes do not close. `len` takes that quote for text.
    pub(super) has_open_quote: bool,
}

impl RecordEnd {
    pub(super) fn of(bytes: &[u8], separators: &[u8]) -> Self {
        let mut rest = bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(bytes);
        let (mut is_field_start, mut has_open_quote) = (true, false);
        let len = loop {
            let mut step = 1;
            match rest.first() {
                None => break None,
                Some(b'\n') => break Some(bytes.len() - rest.len() + 1),
                Some(b' ') => {}
                Some(b'"') if is_field_start => {
                    is_field_start = false;
                    match Quote::at_start_of(rest, separators) {
                        Quote::Encloses(len) => step = len,
                        Quote::Text => {}
                        Quote::Open => has_open_quote = true,
                    }
                }
                Some(byte) => is_field_start = separators.contains(byte),
            }
            rest = rest.split_at(step).1;
        };
        Self {
            len,
            has_open_quote,
        }
    }
}

/// The separators that a header has outside quotes. Readers take one of these, and for them no
/// other sign begins a field. A header with one cell says nothing, so then any of them may.
pub(super) fn separators_of(header: &[u8]) -> Vec<u8> {
    let text = String::from_utf8_lossy(header.strip_prefix(BYTE_ORDER_MARK).unwrap_or(header));
    let cuts = |separator: &u8| {
        Records::new(&text, *separator)
            .next()
            .is_some_and(|names| names.cells.len() > 1)
    };
    let found: Vec<u8> = SEPARATORS.iter().copied().filter(cuts).collect();
    if found.is_empty() {
        SEPARATORS.to_vec()
    } else {
        found
    }
}
