//! What is wrong with a contributor's file, and what was assumed about it.

use crate::components::error::english_details;
use crate::components::submit::hints::with_hints;
use crate::texts::Texts;
use shared::sum::{FileNote, FileProblem};
use yew::prelude::*;

pub(super) fn words(texts: &Texts, problem: &FileProblem) -> Html {
    let details = match problem {
        FileProblem::Unreadable(details) | FileProblem::Function(details) => details.as_str(),
        _ => "",
    };
    html! { <><p>{ sentence(texts, problem) }</p>{ english_details(texts, &with_hints(texts, details)) }</> }
}

fn sentence(texts: &Texts, problem: &FileProblem) -> String {
    match problem {
        FileProblem::Unreadable(_) => texts.say("study-file-unreadable"),
        FileProblem::Function(_) => texts.say("study-function-fails"),
        FileProblem::TooLarge(mib) => {
            texts.say_with("study-file-too-large", [("mib", (*mib).into())])
        }
        FileProblem::NoRows => texts.say("study-file-no-rows"),
        FileProblem::RowMissing => texts.say("study-file-row-missing"),
        FileProblem::NoColumn {
            line,
            column,
            found,
        } => texts.say_with(
            "study-file-no-column",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("found", found.as_str().into()),
            ],
        ),
        FileProblem::ColumnTwice { line, column } => texts.say_with(
            "study-file-column-twice",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
            ],
        ),
        FileProblem::NotUtf8 { line } => {
            texts.say_with("study-file-not-utf8", [("line", line.to_string().into())])
        }
        FileProblem::OpenQuote { line } => {
            texts.say_with("study-file-open-quote", [("line", line.to_string().into())])
        }
        FileProblem::TooManyCells { line } => {
            texts.say_with("study-file-many-cells", [("line", line.to_string().into())])
        }
        FileProblem::TotalRow { line } => {
            texts.say_with("study-file-total-row", [("line", line.to_string().into())])
        }
        FileProblem::TooManyRows { line, most } => texts.say_with(
            "study-file-many-rows",
            [("line", line.to_string().into()), ("most", (*most).into())],
        ),
        FileProblem::Empty { line, column } => texts.say_with(
            "study-file-empty",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
            ],
        ),
        FileProblem::NotNumber { line, column, cell } => texts.say_with(
            "study-file-not-number",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("cell", cell.as_str().into()),
            ],
        ),
        FileProblem::TwoReadings { line, column, cell } => texts.say_with(
            "study-file-two-readings",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("cell", cell.as_str().into()),
            ],
        ),
        FileProblem::OutOfRange {
            line,
            column,
            cell,
            min,
            max,
        } => texts.say_with(
            "study-file-range",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("cell", cell.as_str().into()),
                ("min", min.as_str().into()),
                ("max", max.as_str().into()),
            ],
        ),
        FileProblem::NoChoice {
            line,
            column,
            cell,
            choices,
        } => texts.say_with(
            "study-file-no-choice",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("cell", cell.as_str().into()),
                ("choices", choices.as_str().into()),
            ],
        ),
    }
}

pub(super) fn note(texts: &Texts, note: &FileNote) -> String {
    match note {
        FileNote::EmptyTable => texts.say("study-file-empty-table"),
        FileNote::RowNames => texts.say("study-file-row-names"),
        FileNote::MaybeTotal { line } => texts.say_with(
            "study-file-maybe-total",
            [("line", line.to_string().into())],
        ),
        FileNote::MaybeComment { line } => texts.say_with(
            "study-file-maybe-comment",
            [("line", line.to_string().into())],
        ),
        FileNote::Missing { line, column, cell } => texts.say_with(
            "study-file-missing",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("cell", cell.as_str().into()),
            ],
        ),
        FileNote::Rounded {
            line,
            column,
            decimals,
        } => texts.say_with(
            "study-file-rounded",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("count", u32::from(*decimals).into()),
            ],
        ),
        FileNote::Guessed {
            line,
            column,
            cell,
            value,
        } => texts.say_with(
            "study-file-guessed",
            [
                ("line", line.to_string().into()),
                ("column", column.as_str().into()),
                ("cell", cell.as_str().into()),
                ("value", value.as_str().into()),
            ],
        ),
    }
}
