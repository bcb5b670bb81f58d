//! Requests that need neither the submitter's key nor any state. Their code is too large for the
//! pages.

use crate::call::{Attachment, request};
use crate::submit::SheetAnswer;
use serde::{Deserialize, Serialize};
use submitter_core::input::SheetOptions;

/// Reads a sheet of a workbook. If that succeeds, the sheet comes with the answer, as CSV.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadSheet {
    pub workbook: Attachment,
    pub options: SheetOptions,
}
request!(ReadSheet -> (SheetAnswer, Option<Attachment>));

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrawQrCode {
    pub text: String,
}
request!(DrawQrCode -> QrCode);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct QrCode {
    /// Side of the SVG's `viewBox`, which begins at 0. It includes the quiet zone.
    pub side: u32,
    /// SVG path of the dark modules.
    pub path: String,
}
