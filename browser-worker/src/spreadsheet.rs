//! Spreadsheet worker: makes a workbook of a result, or reads a sheet of a workbook as CSV.

use crate::helper_worker::{self, HelperError};
use js_sys::{Array, Uint8Array};
use page_protocol::submit::{ErrorCode, PageError, SheetAnswer};
use page_protocol::wire;
use serde::{Deserialize, Serialize};
use submitter::input::workbook::{self as reader, read_sheet};
use submitter::spreadsheet::workbook;
use submitter_core::input::{SheetOptions, SheetReport};
use submitter_core::rows::Layout;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::Blob;

#[derive(Serialize, Deserialize)]
enum ToSpreadsheet {
    /// The answer is the workbook, or a text that says why there is none.
    Write { layout: Layout, result: Vec<u8> },
    /// The answer is an array: a [`SheetAnswer`], and the CSV as a blob.
    Read {
        file: Vec<u8>,
        options: SheetOptions,
    },
    /// The answer is a boolean.
    FindHiddenCells { file: Vec<u8> },
}

/// Handles messages.
pub fn start() {
    helper_worker::serve(|message| {
        let request = wire::from_bytes(&message);
        drop(message);
        match request {
            Some(ToSpreadsheet::Write { layout, result }) => match workbook(result, &layout) {
                Ok(bytes) => Uint8Array::from(bytes.as_slice()).into(),
                Err(error) => error.to_string().into(),
            },
            Some(ToSpreadsheet::Read { file, options }) => {
                answer_with_sheet(&file, &options).unwrap_or(JsValue::NULL)
            }
            Some(ToSpreadsheet::FindHiddenCells { file }) => reader::has_hidden_cells(&file).into(),
            None => JsValue::NULL,
        }
    });
}

fn answer_with_sheet(file: &[u8], options: &SheetOptions) -> Result<JsValue, JsValue> {
    let mut report = SheetReport::default();
    let (answer, csv) = match read_sheet(file, options, &mut report) {
        Ok(csv) => (SheetAnswer::Read(report), csv),
        Err(problem) => (SheetAnswer::Refused(report, problem), Vec::new()),
    };
    let csv = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(csv.as_slice())))?;
    let answer = Uint8Array::from(wire::to_bytes(&answer).as_slice());
    Ok(Array::of2(&answer, &csv).into())
}

/// Makes a workbook in a new worker.
pub async fn make(layout: &Layout, result: &[u8]) -> Result<Uint8Array, PageError> {
    let (layout, result) = (layout.clone(), result.to_vec());
    let answer = ask(ToSpreadsheet::Write { layout, result }).await?;
    answer
        .dyn_into()
        .map_err(|why| PageError::new(ErrorCode::TooLarge, why.as_string().unwrap_or_default()))
}

/// Reads a sheet in a new worker. Also returns the CSV.
pub async fn read(file: Vec<u8>, options: SheetOptions) -> Result<(SheetAnswer, Blob), PageError> {
    let parts = ask(ToSpreadsheet::Read { file, options }).await?;
    let parts: Array = parts.dyn_into().map_err(|_| out_of_memory())?;
    let answer = wire::from_bytes(&Uint8Array::new(&parts.get(0)).to_vec());
    Ok((
        answer.ok_or_else(out_of_memory)?,
        parts.get(1).unchecked_into(),
    ))
}

/// Examines all sheets of a workbook in a new worker.
pub async fn has_hidden_cells(file: Vec<u8>) -> Result<bool, PageError> {
    let answer = ask(ToSpreadsheet::FindHiddenCells { file }).await?;
    answer.as_bool().ok_or_else(out_of_memory)
}

async fn ask(request: ToSpreadsheet) -> Result<JsValue, PageError> {
    let message = wire::to_bytes(&request);
    drop(request);
    let answer = helper_worker::ask("spreadsheet", &message).await;
    answer.map_err(|error| match error {
        HelperError::NotLoaded => PageError::new(ErrorCode::Unreachable, ""),
        HelperError::Failed => out_of_memory(),
    })
}

fn out_of_memory() -> PageError {
    PageError::new(ErrorCode::Browser, "no memory is left for the spreadsheet")
}
