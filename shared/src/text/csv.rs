//! Reads the rows of a CSV text.

use csv_core::{ReadFieldResult, ReaderBuilder};

/// The separator that gives the first row the most cells.
pub fn separator_of(text: &str) -> u8 {
    let width = |separator: &u8| {
        records(text, *separator)
            .next()
            .map(|(cells, _)| cells.len())
    };
    // Of equal ones `max_by_key` takes the last. So a single column is cut only at tabs.
    b";,\t".iter().copied().max_by_key(width).unwrap_or(b',')
}

/// The cells of each record, without quotes and the white space around them, and whether the first
/// one had quotes.
pub fn records(text: &str, separator: u8) -> impl Iterator<Item = (Vec<String>, bool)> {
    let records = records_with_text(text, separator);
    records.map(|(cells, text)| (cells, text.trim_ascii_start().starts_with(b"\"")))
}

/// The cells of each record, and its text with the empty lines before it.
pub fn records_with_text(text: &str, separator: u8) -> impl Iterator<Item = (Vec<String>, &[u8])> {
    let mut reader = ReaderBuilder::new().delimiter(separator).build();
    let mut rest = text.as_bytes();
    std::iter::from_fn(move || {
        let (mut cells, mut cell, mut buffer) = (Vec::new(), Vec::new(), [0; 256]);
        let start = rest;
        loop {
            // An empty input tells the reader that the file ends (csv_core::Reader::read_field).
            let (result, read, written) = reader.read_field(rest, &mut buffer);
            rest = rest.get(read..)?;
            cell.extend_from_slice(buffer.get(..written)?);
            match result {
                ReadFieldResult::InputEmpty | ReadFieldResult::OutputFull => {}
                ReadFieldResult::Field { record_end } => {
                    cells.push(String::from_utf8_lossy(&cell).trim().to_owned());
                    cell.clear();
                    // The reader would take a quote after a space as text.
                    while let [b' ', after @ ..] = rest {
                        rest = after;
                    }
                    if record_end {
                        return Some((cells, start.get(..start.len() - rest.len())?));
                    }
                }
                ReadFieldResult::End => return None,
            }
        }
    })
}
