//! Reads one sheet of a workbook (`.xlsx`) as CSV, which is all that later steps see of it. The
//! command line and browsers run this code, so both get the same bytes.

mod cell;
mod copies;
mod formula;
mod grid;
mod hidden;
mod parts;
#[cfg(test)]
mod tests;

use calamine::{Reader as _, SheetType, SheetVisible, Xlsx};
use grid::Grid;
use hidden::Hidden;
use parts::SheetPaths;
use std::io::Cursor;
use submitter_core::input::{
    CellDoubt, HiddenCells, MAX_UNPACKED_WORKBOOK_MIB, MAX_WORKBOOK_MIB, SheetProblem, SheetReport,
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

const ZIP: &[u8] = b"PK\x03\x04";
/// The container of `.xls` files, and of workbooks with a password.
const COMPOUND_FILE: &[u8] = b"\xd0\xcf\x11\xe0";

type Workbook<'a> = Xlsx<Cursor<&'a [u8]>>;

/// False for a text that is only named like a workbook.
pub fn begins_like_workbook(head: &[u8]) -> bool {
    head.starts_with(ZIP) || head.starts_with(COMPOUND_FILE)
}

/// The sheet with the name `wanted`, or else the first visible one. `report` is also filled in if
/// the sheet is refused, so that the user can choose another. Without a `choice`, a sheet with
/// hidden cells is refused.
pub fn read_sheet(
    file: &[u8],
    wanted: Option<&str>,
    choice: Option<HiddenCells>,
    report: &mut SheetReport,
) -> Result<Vec<u8>, SheetProblem> {
    if file.starts_with(COMPOUND_FILE) {
        return Err(SheetProblem::Locked);
    }
    let mut archive = checked_archive(file)?;
    let is_stale = formula::asks_for_recalculation(&mut archive)?;
    let mut workbook: Workbook<'_> = Xlsx::new(Cursor::new(file)).map_err(damaged)?;
    let sheets = workbook.sheets_metadata().iter();
    let mut sheets = sheets.filter(|sheet| sheet.typ == SheetType::WorkSheet);
    report.sheets = sheets.clone().map(|sheet| sheet.name.clone()).collect();
    let visible = sheets.find(|sheet| sheet.visible == SheetVisible::Visible);
    let name = wanted.or(visible.map(|sheet| sheet.name.as_str()));
    let name = name.ok_or_else(|| damaged("it has no visible sheet with cells"))?;
    name.clone_into(&mut report.sheet);
    if !report.sheets.contains(&report.sheet) {
        return Err(SheetProblem::NoSheet(report.sheet.clone()));
    }

    let path = SheetPaths::of(&mut archive)?.get(&report.sheet)?;
    let mut hidden = Hidden::of(&mut archive, &path)?;
    let csv = read_cells(&mut workbook, is_stale, &mut hidden, choice, report)?.into_csv();
    if let Some(parts) = hidden.parts() {
        let Some(choice) = choice else {
            return Err(SheetProblem::Hidden(parts));
        };
        report.hidden = Some((parts, choice));
    }

    if csv.is_empty() {
        return Err(SheetProblem::Empty(report.sheet.clone()));
    }
    let merged = workbook.merge_cells_by_sheet_name(&report.sheet);
    let merged = merged.map_err(damaged)?;
    // A title above several columns loses nothing.
    if let Some(area) = merged.iter().find(|area| area.start.0 != area.end.0) {
        add_doubt(report, CellDoubt::Merged, area.start);
    }
    Ok(csv)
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
            if is_hidden && !cell::text(found.get_value(), false).0.is_empty() {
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

/// Reads cell by cell. `worksheet_range` would take memory for every empty cell between them.
fn read_cells(
    workbook: &mut Workbook<'_>,
    is_stale: bool,
    hidden: &mut Hidden,
    choice: Option<HiddenCells>,
    report: &mut SheetReport,
) -> Result<Grid, SheetProblem> {
    let is_1904 = workbook.has_1904_epoch();
    let cells = workbook.worksheet_cells_reader(&report.sheet);
    let mut cells = cells.map_err(damaged)?;
    let shows_ms = cells.styles().iter().any(cell::shows_milliseconds);
    let mut grid = Grid::default();
    while let Some(found) = cells.next_cell_with_formula_metadata().map_err(damaged)? {
        let (text, doubt) = cell::text(&found.value, is_1904);
        if !text.is_empty() {
            hidden.note_content(found.pos);
        }
        let column = match choice {
            Some(HiddenCells::Exclude) if hidden.hides(found.pos) => continue,
            Some(HiddenCells::Exclude) => hidden.visible_column(found.pos.1),
            Some(HiddenCells::Include) | None => found.pos.1 as usize,
        };

        let doubt = doubt.filter(|doubt| !shows_ms || *doubt != CellDoubt::HiddenMilliseconds);
        for doubt in doubt.into_iter().chain(formula::doubt(&found, is_stale)) {
            add_doubt(report, doubt, found.pos);
        }
        if !text.is_empty() {
            grid.push(found.pos, column, &text)?;
        }
    }
    Ok(grid)
}

/// Keeps only the first cell for each doubt.
fn add_doubt(report: &mut SheetReport, doubt: CellDoubt, position: (u32, u32)) {
    if report.doubts.iter().all(|(known, _)| *known != doubt) {
        report.doubts.push((doubt, cell::address(position)));
    }
}

fn damaged(error: impl std::fmt::Display) -> SheetProblem {
    SheetProblem::Damaged(error.to_string())
}
