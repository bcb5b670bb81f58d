//! CSV records: finds their ends, which are line feeds outside quoted fields (RFC 4180).

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CsvState {
    /// A quote here begins a quoted field.
    FieldStart,
    Unquoted,
    Quoted,
    /// After a quote inside a quoted field. Either it closed the field, or it is the first of two
    /// that stand for one.
    QuoteInQuoted,
}

/// Finds the ends of records in a stream.
#[derive(Debug)]
pub(super) struct CsvScanner {
    place: CsvState,
    /// Number of bytes at the start of the file that match a byte order mark; 3 once another byte
    /// came.
    mark: usize,
}

impl CsvScanner {
    pub(super) const fn new() -> Self {
        Self {
            place: CsvState::FieldStart,
            mark: 0,
        }
    }

    /// Length up to and including the end of the current record, if it ends in `bytes`.
    pub(super) fn record_end(&mut self, bytes: &[u8]) -> Option<usize> {
        bytes
            .iter()
            .position(|byte| self.ends_record(*byte))
            .map(|at| at + 1)
    }

    /// Whether the bytes so far end inside a quoted field.
    pub(super) fn is_in_quotes(&self) -> bool {
        self.place == CsvState::Quoted
    }

    fn ends_record(&mut self, byte: u8) -> bool {
        if BYTE_ORDER_MARK.get(self.mark) == Some(&byte) {
            self.mark += 1;
            return false;
        }
        self.mark = BYTE_ORDER_MARK.len();
        self.place = match (self.place, byte) {
            (CsvState::Quoted, b'"') => CsvState::QuoteInQuoted,
            (CsvState::Quoted, _) | (CsvState::FieldStart | CsvState::QuoteInQuoted, b'"') => {
                CsvState::Quoted
            }
            (_, b'\n') => {
                self.place = CsvState::FieldStart;
                return true;
            }
            (_, b',' | b';' | b'\t') => CsvState::FieldStart,
            _ => CsvState::Unquoted,
        };
        false
    }
}
