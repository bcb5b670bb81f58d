//! Limits the memory that calamine takes for copies of texts, because a few kilobytes of an archive
//! can ask for terabytes. `Xlsx::read_styles` copies the font's name and the number format into
//! every cell format (`xf`), and `Xlsx::read_workbook` copies a path into every `sheet`. The
//! estimates need no parser, and err upwards.

use super::damaged;
use std::collections::BTreeSet;
use std::io::{Cursor, Read as _};
use submitter_core::input::SheetProblem;
use zip::ZipArchive;

/// Generous for the 65,490 cell formats of Microsoft's "Excel specifications and limits".
const MAX_BYTES: u64 = 512 << 20;
/// About what calamine keeps of a font, a border, a cell format or a sheet, besides its texts.
const BYTES_PER_TAG: u64 = 256;

pub(super) type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

/// Unpacks parts, so their sizes must have been checked.
pub(super) fn check(archive: &mut Archive<'_>) -> Result<(), SheetProblem> {
    // The part that lists the sheets can have any name, but its relationships are named after it.
    let (mut lists, mut longest_path) = (BTreeSet::new(), 0_u64);
    for index in 0..archive.len() {
        let (name, name_bytes) = file_name(archive, index)?;
        if let Some(list) = name.strip_suffix(b".rels") {
            let xml = unpack(archive, index)?;
            if has_sheet_type(&xml) {
                lists.insert(list.to_vec());
                // A sheet's path is the folder and the target of a relationship.
                longest_path = longest_path.max(name_bytes + longest_value(&xml));
            }
        }
    }
    for index in 0..archive.len() {
        let (name, _) = file_name(archive, index)?;
        if name == b"styles.xml" && style_bytes(&unpack(archive, index)?) > MAX_BYTES {
            return Err(damaged("its styles are too large"));
        }
        if lists.contains(&name) {
            let sheets = count_tags(&unpack(archive, index)?, b"sheet");
            if sheets * (BYTES_PER_TAG + longest_path) > MAX_BYTES {
                return Err(damaged("its list of sheets is too large"));
            }
        }
    }
    Ok(())
}

/// A part's name without its folder, which the workbook chooses, and the length with it. Like
/// calamine's `normalize_zip_path`, it ignores the case and takes `\` for `/`.
pub(super) fn file_name(
    archive: &Archive<'_>,
    index: usize,
) -> Result<(Vec<u8>, u64), SheetProblem> {
    let part = archive.by_index_data(index).map_err(damaged)?;
    let path = part.name_raw();
    let name = path.rsplit(|byte| b"/\\".contains(byte)).next();
    Ok((name.unwrap_or(path).to_ascii_lowercase(), path.len() as u64))
}

pub(super) fn unpack(archive: &mut Archive<'_>, index: usize) -> Result<Vec<u8>, SheetProblem> {
    let mut xml = Vec::new();
    let mut part = archive.by_index(index).map_err(damaged)?;
    part.read_to_end(&mut xml).map_err(damaged)?;
    Ok(xml)
}

/// calamine accepts a sheet only if the type of its relationship, as written, ends with `sheet`.
fn has_sheet_type(xml: &[u8]) -> bool {
    xml.windows(6)
        .any(|bytes| bytes == b"sheet\"" || bytes == b"sheet'")
}

fn style_bytes(xml: &[u8]) -> u64 {
    let tags = xml.split(|byte| *byte == b'<').count() as u64;
    tags * BYTES_PER_TAG + 2 * count_tags(xml, b"xf") * longest_value(xml)
}

/// The tags of this name that have attributes, in any namespace.
fn count_tags(xml: &[u8], name: &[u8]) -> u64 {
    let tags = xml.split(|byte| b"<:".contains(byte)).filter(|piece| {
        let next = piece.strip_prefix(name).and_then(<[u8]>::first);
        next.is_some_and(u8::is_ascii_whitespace)
    });
    tags.count() as u64
}

fn longest_value(xml: &[u8]) -> u64 {
    longest_in_quotes(xml, b'"').max(longest_in_quotes(xml, b'\'')) as u64
}

/// Length of the longest value of an attribute that is written with this quote.
fn longest_in_quotes(xml: &[u8], quote: u8) -> usize {
    let pieces = xml.split(|byte| *byte == quote);
    pieces
        .clone()
        .zip(pieces.skip(1))
        .filter(|(before, _)| before.trim_ascii_end().ends_with(b"="))
        .map(|(_, value)| value.len())
        .max()
        .unwrap_or(0)
}
