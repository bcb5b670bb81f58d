//! Has the submitter worker read the workbooks among some files.

use super::Tables;
use crate::submitter::Submitter;
use js_sys::Array;
use page_protocol::call::Attachment;
use page_protocol::requests::tools::ReadSheet;
use page_protocol::submit::SheetAnswer;
use shared::source::split::has_workbook_name;
use submitter_core::input::{HiddenParts, SheetOptions, SheetProblem, SheetReport};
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
        options: SheetOptions,
    ) -> Self {
        let mut reading = Self::default();
        for file in &mut files {
            let name = file.name();
            if !has_workbook_name(&name) {
                continue;
            }
            let request = ReadSheet {
                workbook: Attachment::new(file.clone()),
                options: options.clone(),
            };
            let read = submitter.call(&request).await;
            let (answer, csv) = read.unwrap_or_else(|error| (SheetAnswer::Failed(error), None));
            let table = match &answer {
                SheetAnswer::NoWorkbook => continue,
                SheetAnswer::Read(_) => csv
                    .and_then(|csv| File::new_with_blob_sequence(&Array::of1(&csv.0), &name).ok()),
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
            hidden_cells: self
                .reports()
                .find_map(|report| Some(report.hidden.as_ref()?.1)),
        })
    }

    /// The hidden rows and columns for which a workbook was refused.
    pub(super) fn undecided_parts(&self) -> Option<HiddenParts> {
        match self.answers.last()? {
            (_, SheetAnswer::Refused(_, SheetProblem::Hidden(parts))) => Some(parts.clone()),
            _ => None,
        }
    }

    /// Whether a workbook was refused for a row that may be a total, or that shares a number.
    pub(super) fn has_undecided_rows(&self) -> bool {
        let Some((_, SheetAnswer::Refused(_, problem))) = self.answers.last() else {
            return false;
        };
        matches!(
            problem,
            SheetProblem::Total(_) | SheetProblem::MergedNumber(_)
        )
    }

    /// The sheet that was read from the first workbook.
    pub(super) fn first_sheet(&self) -> Option<String> {
        self.reports().next().map(|report| report.sheet.clone())
    }

    /// All sheets of the first workbook.
    pub(super) fn sheets(&self) -> Vec<String> {
        let first = self.reports().next();
        first.map_or_default(|report| report.sheets.clone())
    }

    fn reports(&self) -> impl Iterator<Item = &SheetReport> {
        self.answers.iter().filter_map(|(_, answer)| match answer {
            SheetAnswer::Read(report) | SheetAnswer::Refused(report, _) => Some(report),
            SheetAnswer::NoWorkbook | SheetAnswer::Failed(_) => None,
        })
    }
}
