//! Has the submitter worker read the workbooks among some files.

use super::Tables;
use crate::submitter::Submitter;
use js_sys::{Array, Function, Promise};
use page_protocol::submit::{
    ErrorCode, FromSubmitter, PageError, RequestKind, SheetAnswer, ToSubmitter,
};
use page_protocol::wire;
use shared::job::input::{SheetReport, has_workbook_name};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

#[derive(Default)]
pub(super) struct Reading {
    /// The answer for each workbook, by its name. They end with the first one that is refused.
    pub(super) answers: Vec<(String, SheetAnswer)>,
    /// All files, with CSV in the place of workbooks. `None` if one is refused.
    files: Option<Vec<File>>,
}

impl Reading {
    pub(super) async fn of(
        submitter: &Submitter,
        mut files: Vec<File>,
        sheet: Option<String>,
    ) -> Self {
        let mut reading = Self::default();
        for file in &mut files {
            let name = file.name();
            if !has_workbook_name(&name) {
                continue;
            }
            let (answer, csv) = ask(submitter, file, sheet.clone()).await;
            let table = match &answer {
                SheetAnswer::NoWorkbook => continue,
                SheetAnswer::Read(_) => File::new_with_blob_sequence(&Array::of1(&csv), &name).ok(),
                SheetAnswer::Refused(..) | SheetAnswer::Failed(_) => None,
            };
            reading.answers.push((name, answer));
            let Some(table) = table else {
                return reading;
            };
            *file = table;
        }
        reading.files = Some(files);
        reading
    }

    pub(super) fn tables(&self) -> Option<Tables> {
        let is_common = |sheet: &String| self.reports().all(|report| report.sheet == *sheet);
        Some(Tables {
            files: self.files.clone()?,
            sheet: self.first_sheet().filter(is_common).unwrap_or_default(),
        })
    }

    /// The sheet that was read from the first workbook.
    pub(super) fn first_sheet(&self) -> Option<String> {
        self.reports().next().map(|report| report.sheet.clone())
    }

    /// All sheets of the first workbook.
    pub(super) fn sheets(&self) -> Vec<String> {
        let first = self.reports().next();
        first
            .map(|report| report.sheets.clone())
            .unwrap_or_default()
    }

    fn reports(&self) -> impl Iterator<Item = &SheetReport> {
        self.answers.iter().filter_map(|(_, answer)| match answer {
            SheetAnswer::Read(report) | SheetAnswer::Refused(report, _) => Some(report),
            SheetAnswer::NoWorkbook | SheetAnswer::Failed(_) => None,
        })
    }
}

/// Returns the answer, and the blob that came with it.
async fn ask(submitter: &Submitter, file: &File, sheet: Option<String>) -> (SheetAnswer, JsValue) {
    let (own, received) = (submitter.next_number(), Rc::new(RefCell::new(None)));
    let mut subscription = None;
    let answered = Promise::new(&mut |resolve: Function, _| {
        let received = Rc::clone(&received);
        subscription = Some(submitter.subscribe(move |message, attached| {
            received.replace(match message {
                FromSubmitter::Sheet { number, answer } if *number == own => {
                    wire::from_bytes::<SheetAnswer>(answer)
                }
                FromSubmitter::Failed {
                    what: RequestKind::Worker,
                    error,
                } => Some(SheetAnswer::Failed(error.clone())),
                _ => return,
            });
            // Resolving a promise does not fail.
            let _ = resolve.call1(&JsValue::UNDEFINED, attached);
        }));
    });
    let request = ToSubmitter::ReadSheet { number: own, sheet };
    submitter.send_with_files(&request, &[file.clone().into()]);
    let csv = JsFuture::from(answered).await.unwrap_or(JsValue::NULL);
    drop(subscription);
    let unknown = || SheetAnswer::Failed(PageError::new(ErrorCode::NotUnderstood, ""));
    (received.take().unwrap_or_else(unknown), csv)
}
