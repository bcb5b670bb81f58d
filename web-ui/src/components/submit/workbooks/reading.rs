//! Has the submitter worker read the workbooks among some files.

use super::Tables;
use crate::submitter::Submitter;
use js_sys::Array;
use page_protocol::submit::{ErrorCode, FromSubmitter, PageError, SheetAnswer, ToSubmitter};
use page_protocol::wire;
use shared::job::input::{SheetReport, has_workbook_name};
use wasm_bindgen::JsValue;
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
    let (own, files) = (submitter.next_number(), [file.clone().into()]);
    let request = ToSubmitter::ReadSheet { number: own, sheet };
    let answer = submitter.ask(&request, &files, move |message, csv| match message {
        FromSubmitter::Sheet { number, answer } if *number == own => {
            Some((wire::from_bytes(answer), csv.clone()))
        }
        _ => None,
    });
    let unknown = || SheetAnswer::Failed(PageError::new(ErrorCode::NotUnderstood, ""));
    match answer.await {
        Ok((answer, csv)) => (answer.unwrap_or_else(unknown), csv),
        Err(error) => (SheetAnswer::Failed(error), JsValue::UNDEFINED),
    }
}
