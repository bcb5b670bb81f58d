//! Cuts a chunk again, so that a trial can see what its parts cost and give.

use super::units::Scanner;
use super::{SplitSpec, csv_header_len};

/// Cuts a chunk near its middle, where its split could cut it too. Both halves of a table have the
/// header. `None` for a single line or record, and for splits that have neither.
pub fn halves(chunk: &[u8], split: &SplitSpec) -> Option<[Vec<u8>; 2]> {
    let (mut scanner, header_len) = match split {
        SplitSpec::Lines { .. } => (Scanner::lines(), 0),
        SplitSpec::Records { separator, .. } => (Scanner::records(separator), 0),
        SplitSpec::Csv { .. } => below_header(chunk),
        SplitSpec::Bytes { .. } | SplitSpec::Fasta { .. } | SplitSpec::Files => return None,
    };
    let (header, units) = chunk.split_at(header_len);
    let mut cut = 0;
    while cut < units.len() / 2
        && let Some(len) = scanner.unit_end(units.get(cut..)?)
        && cut + len < units.len()
    {
        cut += len;
    }
    let (first, second) = units.split_at(cut);
    (cut > 0).then(|| [first, second].map(|half| [header, half].concat()))
}

/// Where each line or row of a chunk begins, and where the last one ends. A chunk of another split
/// is one unit.
pub fn unit_bounds(chunk: &[u8], split: &SplitSpec) -> Vec<usize> {
    let (mut scanner, mut at) = match split {
        SplitSpec::Lines { .. } => (Scanner::lines(), 0),
        SplitSpec::Csv { .. } => below_header(chunk),
        _ => return vec![0, chunk.len()],
    };
    let mut bounds = vec![at];
    while let Some(len) = chunk.get(at..).and_then(|rest| scanner.unit_end(rest))
        && at + len < chunk.len()
    {
        at += len;
        bounds.push(at);
    }
    bounds.push(chunk.len());
    bounds
}

/// The scanner for the rows of a table, and where they begin.
fn below_header(chunk: &[u8]) -> (Scanner, usize) {
    let (header, _) = chunk.split_at(csv_header_len(chunk));
    (Scanner::csv_below(header), header.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chunk_is_cut_after_a_whole_line_or_record_near_its_middle() {
        for (split, chunk, expected) in [
            ("lines:9", "1\n2\n3\n4\n", Some("1\n2\n|3\n4\n")),
            ("lines:9", "1\n2", Some("1\n|2")),
            ("lines:9", "1\na long line\n", Some("1\n|a long line\n")),
            ("lines:9", "a long line\n2", Some("a long line\n|2")),
            ("lines:9", "one line\n", None),
            ("lines:9", "", None),
            (
                "csv:9",
                "h\n\"long\n\"\n2\n",
                Some("h\n\"long\n\"\n|h\n2\n"),
            ),
            ("csv:9", "h\n1\n", None),
            ("files", "1\n2\n", None),
        ] {
            let found = halves(chunk.as_bytes(), &split.parse().unwrap());
            let found = found.map(|halves| String::from_utf8(halves.join(&b'|')).unwrap());
            assert_eq!(found.as_deref(), expected, "{chunk:?}");
        }
    }
}
