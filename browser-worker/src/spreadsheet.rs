//! Spreadsheet worker: makes a workbook of a result.

use crate::helper_worker::{self, HelperError};
use js_sys::Uint8Array;
use shared::page::submit::{ErrorCode, PageError};
use shared::page::wire;
use shared::submitter::rows::Layout;
use submitter::spreadsheet::workbook;
use wasm_bindgen::JsCast as _;

/// Handles messages: each is a layout and a result. The answer is the workbook, or a text that says
/// why there is none.
pub fn start() {
    helper_worker::serve(|message| {
        let (layout, result) = wire::from_bytes(&message).unwrap_or((Layout::Unknown, Vec::new()));
        drop(message);
        match workbook(result, &layout) {
            Ok(bytes) => Uint8Array::from(bytes.as_slice()).into(),
            Err(error) => error.to_string().into(),
        }
    });
}

/// Makes a workbook in a new worker.
pub async fn make(layout: &Layout, result: &[u8]) -> Result<Uint8Array, PageError> {
    let answer = helper_worker::ask("spreadsheet", &wire::to_bytes(&(layout, result))).await;
    let answer = answer.map_err(|error| match error {
        HelperError::NotLoaded => PageError::new(ErrorCode::Unreachable, ""),
        HelperError::Failed => {
            PageError::new(ErrorCode::Browser, "no memory is left for the spreadsheet")
        }
    })?;
    answer
        .dyn_into()
        .map_err(|why| PageError::new(ErrorCode::TooLarge, why.as_string().unwrap_or_default()))
}
