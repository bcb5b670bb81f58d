//! The worker's answer to a page that asks for a sheet of a workbook.

use super::PageError;
use serde::{Deserialize, Serialize};
use submitter_core::input::{SheetProblem, SheetReport};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SheetAnswer {
    Read(SheetReport),
    Refused(SheetReport, SheetProblem),
    /// The file is only named like a workbook, and stays as it is.
    NoWorkbook,
    Failed(PageError),
}
