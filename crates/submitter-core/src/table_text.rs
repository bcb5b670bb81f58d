//! Reads the whole file of a contributor to a private sum.

use crate::input::{InputCutter, ReadOptions, Remark};
use shared::program::function::TABLE_SPLIT;
use shared::sum::{FileProblem, TableText};
use std::io::Read;

const MAX_FILE_MIB: u32 = 256;
/// Most text of a file, bytes. It is held in memory.
pub const MAX_FILE_BYTES: u32 = MAX_FILE_MIB << 20;
/// `InputCutter` reads 256 KiB at a time, and then finds the end.
const MAX_PIECES: u32 = MAX_FILE_MIB * 4 + 1;

/// Unpacks and decodes the file.
pub fn read(file: impl Read) -> Result<TableText, FileProblem> {
    fn unreadable(error: impl std::fmt::Display) -> FileProblem {
        FileProblem::Unreadable(error.to_string())
    }

    let cutter = InputCutter::whole(&TABLE_SPLIT).map_err(unreadable)?;
    let mut cutter = cutter.with_options(ReadOptions::UNCHECKED);
    cutter.open("", file).map_err(unreadable)?;

    let mut bytes = Vec::new();
    let mut pieces = 0;
    while cutter.read_on(|text| bytes = text).map_err(unreadable)? {
        pieces += 1;
        if pieces > MAX_PIECES {
            return Err(FileProblem::TooLarge(MAX_FILE_MIB));
        }
    }

    let lines_above = cutter
        .take_places()
        .first()
        .map_or(0, |place| place.lines_above);
    let text = String::from_utf8(bytes)
        .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned());

    let notes = cutter.notes().list();
    let mut remarks = notes.iter().flat_map(|note| &note.remarks);
    let has_row_names = remarks.any(|(remark, _)| *remark == Remark::RowNames);
    Ok(TableText {
        text,
        lines_above,
        has_row_names,
    })
}
