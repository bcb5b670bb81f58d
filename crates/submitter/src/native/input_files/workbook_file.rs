//! A workbook on this machine. Like a compressed file it is converted for each read, so a folder of
//! workbooks is never in memory as a whole.

use super::{InputError, Screening, unreadable};
use crate::input::workbook::{
    HEAD_BYTES, MAX_FILE_BYTES, begins_like_workbook, has_hidden_cells, read_sheet,
};
use shared::job::split::SplitSpec;
use shared::source::split::has_workbook_name;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use submitter_core::input::{DoubtfulRows, SheetOptions, SheetReport};

/// A workbook, and the sheet to read.
#[derive(Debug, Clone)]
pub struct WorkbookFile {
    path: PathBuf,
    options: SheetOptions,
    /// Set by the first read.
    notes: Arc<OnceLock<Vec<String>>>,
}

impl WorkbookFile {
    /// `None` unless both the name and the first bytes of the file are those of a workbook.
    pub fn at(path: &Path) -> Option<Self> {
        // A pipe would lose the bytes that are read here.
        let is_workbook = has_workbook_name(&path.to_string_lossy())
            && path.is_file()
            && read_start(path, HEAD_BYTES).is_ok_and(|head| begins_like_workbook(&head));
        is_workbook.then(|| Self {
            path: path.to_owned(),
            options: SheetOptions::default(),
            notes: Arc::default(),
        })
    }

    /// Without a name, the first visible sheet is read.
    #[must_use]
    pub fn with_sheet(mut self, sheet: Option<&str>) -> Self {
        self.options.sheet = sheet.map(str::to_owned);
        self
    }

    #[must_use]
    pub const fn with_doubtful_rows(mut self, choice: Option<DoubtfulRows>) -> Self {
        self.options.doubtful_rows = choice;
        self
    }

    /// Treats hidden cells as the user has chosen.
    #[must_use]
    pub fn screened(mut self, screening: &Screening) -> Self {
        self.options.hidden_cells = screening.hidden_cells();
        self
    }

    /// Whether any of its sheets has some.
    pub(super) fn has_hidden_cells(&self) -> Result<bool, InputError> {
        Ok(has_hidden_cells(&self.bytes()?))
    }

    fn bytes(&self) -> Result<Vec<u8>, InputError> {
        // One more byte shows that the file is too large.
        let file = read_start(&self.path, MAX_FILE_BYTES + 1);
        file.map_err(|error| unreadable(&self.path, &error))
    }

    /// The sheet as CSV.
    pub fn read(&self) -> Result<Vec<u8>, InputError> {
        let file = self.bytes()?;
        let (name, mut report) = (self.path.display().to_string(), SheetReport::default());
        let csv = read_sheet(&file, &self.options, &mut report);
        let refused = |problem| format!("{name}: {problem}{}", report.choice());
        let csv = csv.map_err(refused).map_err(InputError::Refused)?;
        self.notes.get_or_init(|| report.lines(&name));
        Ok(csv)
    }

    /// Which sheet was read, and warnings, one per line.
    pub fn notes(&self) -> &[String] {
        self.notes.get().map_or(&[], Vec::as_slice)
    }
}

/// Whether this split reads a sheet of each workbook. The others take workbooks as they are.
pub const fn reads_sheets(split: &SplitSpec) -> bool {
    matches!(split, SplitSpec::Lines { .. } | SplitSpec::Csv { .. })
}

pub(super) fn read_start(path: &Path, most: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(most).read_to_end(&mut bytes)?;
    Ok(bytes)
}
