//! Says which sheets were read, what is doubtful in them, and why a workbook is refused.

use super::reading::Reading;
use crate::components::error::{ErrorBox, english_details};
use crate::texts::Texts;
use page_protocol::submit::SheetAnswer;
use submitter_core::input::{
    CellDoubt, HiddenCells, HiddenParts, MAX_SHEET_CSV_MIB, MAX_UNPACKED_WORKBOOK_MIB,
    MAX_WORKBOOK_MIB, SheetProblem, SheetReport,
};
use yew::prelude::*;

pub(super) fn notes(texts: &Texts, reading: &Reading) -> Html {
    let answers = reading.answers.iter();
    let notes = answers.filter_map(|(file, answer)| match answer {
        SheetAnswer::Read(report) => Some(report_notes(texts, file, report)),
        _ => None,
    });
    notes.collect()
}

fn report_notes(texts: &Texts, file: &str, report: &SheetReport) -> Html {
    let warnings = report.doubts.iter().map(|(doubt, cell)| {
        let doubt = match doubt {
            CellDoubt::HiddenDigits => texts.say("sheet-doubt-digits"),
            CellDoubt::HiddenMilliseconds => texts.say("sheet-doubt-milliseconds"),
            CellDoubt::NoDate => texts.say("sheet-doubt-date"),
            CellDoubt::Merged => texts.say("sheet-doubt-merged"),
            CellDoubt::Rounded => texts.say("sheet-doubt-rounded"),
        };
        let warning = texts.say_with(
            "sheet-doubt",
            [("cell", cell.as_str().into()), ("doubt", doubt.into())],
        );
        html! { <p class="notice input-note">{ warning }</p> }
    });
    let hidden = report.hidden.iter().map(|(parts, choice)| {
        let places = hidden_parts(texts, parts);
        let words = match choice {
            HiddenCells::Include => {
                texts.say_with("sheet-hidden-included", [("parts", places.into())])
            }
            HiddenCells::Exclude => {
                texts.say_with("sheet-hidden-excluded", [("parts", places.into())])
            }
        };
        html! { <p class="note input-note">{ words }</p> }
    });
    let read = texts.say_with(
        "sheet-read",
        [
            ("file", file.into()),
            ("sheet", report.sheet.as_str().into()),
        ],
    );
    html! {
        <>
            <p class="note input-note">{ read }</p>
            { for hidden }
            if report.skipped_totals > 0 {
                <p class="note input-note">{ texts.say_with("sheet-rows-left-out", [("count", report.skipped_totals.into()), ("files", file.into())]) }</p>
            }
            { for warnings }
        </>
    }
}

pub(super) fn hidden_question(texts: &Texts, parts: &HiddenParts, file_count: usize) -> String {
    let parts = hidden_parts(texts, parts);
    texts.say_with(
        "sheet-hidden",
        [("parts", parts.into()), ("count", file_count.into())],
    )
}

fn hidden_parts(texts: &Texts, HiddenParts { columns, rows }: &HiddenParts) -> String {
    let (columns, rows) = (columns.as_str(), rows.as_str());
    if rows.is_empty() {
        texts.say_with("sheet-hidden-columns", [("columns", columns.into())])
    } else if columns.is_empty() {
        texts.say_with("sheet-hidden-rows", [("rows", rows.into())])
    } else {
        texts.say_with(
            "sheet-hidden-both",
            [("columns", columns.into()), ("rows", rows.into())],
        )
    }
}

pub(super) fn failure(texts: &Texts, reading: &Reading) -> Html {
    match reading.answers.last() {
        Some((file, SheetAnswer::Refused(_, problem))) => refusal(texts, file, problem),
        Some((_, SheetAnswer::Failed(error))) => {
            html! { <ErrorBox error={error.clone()} is_final=true /> }
        }
        _ => Html::default(),
    }
}

fn refusal(texts: &Texts, file: &str, problem: &SheetProblem) -> Html {
    let words = match problem {
        // The question about them stands in its place.
        SheetProblem::Hidden(_) => return Html::default(),
        SheetProblem::Locked => texts.say("sheet-locked"),
        SheetProblem::Damaged(_) => texts.say("sheet-damaged"),
        SheetProblem::TooLarge => texts.say_with(
            "sheet-too-large",
            [
                ("size", MAX_WORKBOOK_MIB.into()),
                ("unpacked", MAX_UNPACKED_WORKBOOK_MIB.into()),
                ("csv", MAX_SHEET_CSV_MIB.into()),
            ],
        ),
        SheetProblem::DistantCell(cell) => {
            texts.say_with("sheet-distant-cell", [("cell", cell.as_str().into())])
        }
        SheetProblem::NotComputed(cell) => {
            texts.say_with("sheet-not-computed", [("cell", cell.as_str().into())])
        }
        SheetProblem::Total(cell) => {
            texts.say_with("sheet-total", [("cell", cell.as_str().into())])
        }
        SheetProblem::MergedNumber(cell) => {
            texts.say_with("sheet-merged-number", [("cell", cell.as_str().into())])
        }
        SheetProblem::NoSheet(sheet) => {
            texts.say_with("sheet-missing", [("sheet", sheet.as_str().into())])
        }
        SheetProblem::Empty(sheet) => {
            texts.say_with("sheet-empty", [("sheet", sheet.as_str().into())])
        }
    };
    html! {
        <div class="problem" role="alert">
            <p>{ texts.say_with("sheet-refused", [("file", file.into())]) }</p>
            <p>{ words }</p>
            if let SheetProblem::Damaged(detail) = problem {
                { english_details(texts, detail) }
            }
        </div>
    }
}
