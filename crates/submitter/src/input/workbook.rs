//! Reads one sheet of a workbook (`.xlsx`) as CSV, which is all that later steps see of it. The
//! command line and browsers run this code, so both get the same bytes.

mod cell;
mod copies;
mod formula;
mod grid;
mod hidden;
mod merged;
mod own_result;
mod parts;
mod sheet_cells;
#[cfg(test)]
mod tests;
mod text_columns;

use calamine::{Reader as _, SheetType, SheetVisible, Xlsx};
use hidden::Hidden;
use parts::SheetPaths;
use sheet_cells::SheetCells;
use std::collections::BTreeSet;
use std::io::Cursor;
use submitter_core::input::{
    DoubtfulRows, MAX_UNPACKED_WORKBOOK_MIB, MAX_WORKBOOK_MIB, SheetOptions, SheetProblem,
    SheetReport,
};
use zip::ZipArchive;

/// Largest workbook, bytes.
pub const MAX_FILE_BYTES: u64 = (MAX_WORKBOOK_MIB as u64) << 20;
/// Bytes at the beginning of a file that [`begins_like_workbook`] needs.
pub const HEAD_BYTES: u64 = 4;

/// A workbook may unpack to this many times its size. Deflate reaches about 1,000 only for bytes
/// that repeat, and the cells of a sheet all have different addresses.
const MAX_RATIO: u64 = 200;
/// Up to this unpacked size the ratio does not matter, bytes.
const HARMLESS_BYTES: u64 = 16 << 20;

/// A first sheet with such a name and only one column explains the table on the next sheet.
const NOTES_NAMES: [&str; 10] = [
    "readme",
    "notes",
    "about",
    "info",
    "cover",
    "contents",
    "instructions",
    "hinweise",
    "说明",
    "备注",
];

const ZIP: &[u8] = b"PK\x03\x04";
/// The container of `.xls` files, and of workbooks with a password.
const COMPOUND_FILE: &[u8] = b"\xd0\xcf\x11\xe0";

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

/// False for a text that is only named like a workbook.
pub fn begins_like_workbook(head: &[u8]) -> bool {
    head.starts_with(ZIP) || head.starts_with(COMPOUND_FILE)
}

/// `report` is also filled in if the sheet is refused, so that the user can choose another.
pub fn read_sheet(
    file: &[u8],
    options: &SheetOptions,
    report: &mut SheetReport,
) -> Result<Vec<u8>, SheetProblem> {
    if file.starts_with(COMPOUND_FILE) {
        return Err(SheetProblem::Locked);
    }
    let mut archive = checked_archive(file)?;
    let is_stale = formula::asks_for_recalculation(&mut archive)?;
    let mut workbook: Workbook<'_> = Xlsx::new(Cursor::new(file)).map_err(damaged)?;
    let sheets = workbook.sheets_metadata().iter();
    let sheets = sheets.filter(|sheet| sheet.typ == SheetType::WorkSheet);
    report.sheets = sheets.clone().map(|sheet| sheet.name.clone()).collect();
    let visible = sheets.filter(|sheet| sheet.visible == SheetVisible::Visible);
    let mut visible = visible.map(|sheet| sheet.name.clone());
    let name = options.sheet.clone().or_else(|| visible.next());
    report.sheet = name.ok_or_else(|| damaged("it has no visible sheet with cells"))?;
    let may_be_notes = options.sheet.is_none() && names_notes(&report.sheet);
    let after_notes = visible.next().filter(|_| may_be_notes);
    if !report.sheets.contains(&report.sheet) {
        return Err(SheetProblem::NoSheet(report.sheet.clone()));
    }

    let path = SheetPaths::of(&mut archive)?.get(&report.sheet)?;
    let mut hidden = Hidden::of(&mut archive, &path)?;
    let mut read = |workbook: &mut Workbook<'_>, text_columns: &BTreeSet<u32>| {
        SheetCells::read(
            workbook,
            &report.sheet,
            &mut hidden,
            options.hidden_cells,
            text_columns,
        )
    };
    let mut cells = read(&mut workbook, &BTreeSet::new())?;
    if after_notes.is_some() && cells.grid.width() <= 1 {
        let options = SheetOptions {
            sheet: after_notes,
            ..options.clone()
        };
        return read_sheet(file, &options, report);
    }

    if cells.has_doubtful_text {
        let text_columns = text_columns::find(&mut workbook, &report.sheet)?;
        if !text_columns.is_empty() {
            drop(cells);
            cells = read(&mut workbook, &text_columns)?;
        }
    }
    report.doubts = std::mem::take(&mut cells.doubts);
    if let Some(parts) = hidden.parts() {
        let Some(choice) = options.hidden_cells else {
            return Err(SheetProblem::Hidden(parts));
        };
        report.hidden = Some((parts, choice));
    }

    if let Some(position) = cells.formulas.not_computed(is_stale) {
        return Err(SheetProblem::NotComputed(cell::address(position)));
    }
    if let Some(position) = cells.merged_number
        && options.doubtful_rows != Some(DoubtfulRows::Keep)
    {
        return Err(SheetProblem::MergedNumber(cell::address(position)));
    }
    report.skipped_totals = settle_totals(&mut cells, options.doubtful_rows)?;
    if hidden.is_empty()
        && report.skipped_totals == 0
        && let Some(csv) = own_result::read(&mut workbook, &report.sheet)?
    {
        report.doubts.clear();
        return Ok(csv);
    }

    let csv = cells.grid.into_csv();
    if csv.is_empty() {
        return Err(SheetProblem::Empty(report.sheet.clone()));
    }
    Ok(csv)
}

fn names_notes(sheet: &str) -> bool {
    let name = sheet.to_lowercase().replace([' ', '_', '-'], "");
    NOTES_NAMES.contains(&name.as_str())
}

/// Only the workbook shows that a row without a label is a total. Returns the number of rows that
/// are left out.
fn settle_totals(
    cells: &mut SheetCells,
    choice: Option<DoubtfulRows>,
) -> Result<u64, SheetProblem> {
    let totals = cells.formulas.totals();
    match (totals.first(), choice) {
        (None, _) | (_, Some(DoubtfulRows::Keep)) => Ok(0),
        (Some(first), None) => Err(SheetProblem::Total(cell::address(*first))),
        (Some(_), Some(DoubtfulRows::Skip)) => {
            let rows: BTreeSet<u32> = totals.into_iter().map(|(row, _)| row).collect();
            for row in &rows {
                cells.grid.clear_row(*row);
            }
            Ok(rows.len() as u64)
        }
    }
}

/// Whether a workbook has content in a hidden sheet, row or column. False if it cannot be read.
pub fn has_hidden_cells(file: &[u8]) -> bool {
    find_hidden_cell(file).unwrap_or(false)
}

fn find_hidden_cell(file: &[u8]) -> Result<bool, SheetProblem> {
    let mut archive = checked_archive(file)?;
    let mut workbook: Workbook<'_> = Xlsx::new(Cursor::new(file)).map_err(damaged)?;
    let paths = SheetPaths::of(&mut archive)?;
    let mut sheets = workbook.sheets_metadata().to_vec();
    sheets.retain(|sheet| sheet.typ == SheetType::WorkSheet);

    for sheet in sheets {
        let hidden = Hidden::of(&mut archive, &paths.get(&sheet.name)?)?;
        let is_visible = sheet.visible == SheetVisible::Visible;
        if is_visible && hidden.is_empty() {
            continue;
        }
        let cells = workbook.worksheet_cells_reader(&sheet.name);
        let mut cells = cells.map_err(damaged)?;
        while let Some(found) = cells.next_cell().map_err(damaged)? {
            let is_hidden = !is_visible || hidden.hides(found.get_position());
            if is_hidden && !cell::text(found.get_value(), false, false).0.is_empty() {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// The sizes that an archive declares are enough for its parts, because `zip` fails as soon as a
/// part grows beyond its own (`Crc32Reader::size_limit`).
fn checked_archive(file: &[u8]) -> Result<copies::Archive<'_>, SheetProblem> {
    let len = file.len() as u64;
    if len > MAX_FILE_BYTES {
        return Err(SheetProblem::TooLarge);
    }
    let mut archive = ZipArchive::new(Cursor::new(file)).map_err(damaged)?;
    let (mut packed, mut unpacked) = (0_u64, 0_u64);
    for index in 0..archive.len() {
        let part = archive.by_index_data(index).map_err(damaged)?;
        packed = packed.saturating_add(part.compressed_size());
        unpacked = unpacked.saturating_add(part.size());
    }
    // Many parts could share megabytes that unpack to nothing, and each would take their time.
    if packed > len {
        return Err(damaged("its parts overlap"));
    }
    let most = u64::from(MAX_UNPACKED_WORKBOOK_MIB) << 20;
    if unpacked > (len * MAX_RATIO).clamp(HARMLESS_BYTES, most) {
        return Err(SheetProblem::TooLarge);
    }
    copies::check(&mut archive)?;
    Ok(archive)
}

fn damaged(error: impl std::fmt::Display) -> SheetProblem {
    SheetProblem::Damaged(error.to_string())
}
