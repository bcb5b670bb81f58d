//! Converts a sheet of a workbook to CSV for any page. The page then uses the CSV as its file.

use crate::spreadsheet;
use crate::submitter::chunks;
use crate::submitter::port::Port;
use page_protocol::submit::{ErrorCode, FromSubmitter, PageError, SheetAnswer};
use page_protocol::wire;
use shared::job::input::{SheetProblem, SheetReport};
use submitter::input::workbook::{HEAD_BYTES, MAX_FILE_BYTES, begins_like_workbook};
use wasm_bindgen::JsValue;
use web_sys::Blob;

pub(super) async fn answer(port: &Port, number: u32, sheet: Option<String>, files: &[Blob]) {
    let read = read(files.first(), sheet).await;
    let (answer, csv) = read.unwrap_or_else(|error| (SheetAnswer::Failed(error), JsValue::NULL));
    let answer = wire::to_bytes(&answer);
    port.post_with(&FromSubmitter::Sheet { number, answer }, &csv);
}

async fn read(
    file: Option<&Blob>,
    sheet: Option<String>,
) -> Result<(SheetAnswer, JsValue), PageError> {
    let file = file.ok_or_else(|| PageError::new(ErrorCode::NoInput, ""))?;
    if !begins_like_workbook(&chunks::slice(file, 0, HEAD_BYTES).await?) {
        return Ok((SheetAnswer::NoWorkbook, JsValue::NULL));
    }
    if chunks::len(file) > MAX_FILE_BYTES {
        let refused = SheetAnswer::Refused(SheetReport::default(), SheetProblem::TooLarge);
        return Ok((refused, JsValue::NULL));
    }
    spreadsheet::read(chunks::slice(file, 0, MAX_FILE_BYTES).await?, sheet).await
}
