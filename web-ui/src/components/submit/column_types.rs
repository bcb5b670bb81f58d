//! The types of the values that a function gets: their choice, and the words for their problems.

use super::PartProps;
use super::select::Select;
use crate::texts::Texts;
use page_protocol::submit::Draft;
use shared::text::plain::plain;
use submitter_core::input::{Ambiguity, ColumnReport, ColumnType, Example, PASTED_TEXT, TypeError};
use yew::prelude::*;

/// The choice that makes each line a string.
const ALL_TEXT: &str = "text";

/// The choice for lines that can be read as JSON values.
pub(super) fn line_type_field(props: &PartProps, texts: &Texts, is_json: bool) -> Html {
    let options: Vec<(AttrValue, AttrValue)> = vec![
        ("".into(), texts.say("types-line-value").into()),
        (ALL_TEXT.into(), texts.say("types-line-string").into()),
    ];
    let on_choose = props.edit(|draft, choice: String| {
        draft.column_types.clear();
        draft
            .column_types
            .extend((!choice.is_empty()).then_some(choice));
    });
    html! {
        <div class="field">
            <label for="line-type">{ texts.say("types-line") }</label>
            <Select id="line-type" value={if is_json { "" } else { ALL_TEXT }} {options} {on_choose} />
        </div>
    }
}

/// Says that lines are strings. `line` is the first that is not JSON.
pub(super) fn strings_note(texts: &Texts, line: &Example) -> Html {
    let words = match line.line {
        1 => texts.say("types-strings"),
        _ => texts.say_with(
            "types-strings-because",
            [("cell", place(texts, line).into())],
        ),
    };
    html! { <p class="note" id="line-type">{ words }</p> }
}

/// A button that settles the form's error, if other types can do that.
pub(super) fn type_remedy(props: &PartProps, texts: &Texts, error: Option<&TypeError>) -> Html {
    if matches!(
        error,
        Some(TypeError::NotJson(_) | TypeError::TableAsLines(_))
    ) {
        let onclick = props.edit(|draft, _: MouseEvent| draft.column_types = vec![ALL_TEXT.into()]);
        return html! { <button type="button" id="read-as-text" {onclick}>{ texts.say("types-read-as-text") }</button> };
    }

    let onclick = props.edit(|draft, _: MouseEvent| draft.column_types.clear());
    html! {
        if props.form.error.is_some() && !props.form.draft.column_types.is_empty() {
            <button type="button" id="reset-types" {onclick}>{ texts.say("types-reset") }</button>
        }
    }
}

/// The types that fit a column. `note` is the id of what is said about it.
pub(super) fn type_select(
    props: &PartProps,
    texts: &Texts,
    id: String,
    column: &ColumnReport,
    note: Option<String>,
) -> Html {
    let to_option = |name: &String| (name.clone().into(), type_name(texts, name).into());
    let mut options: Vec<(AttrValue, AttrValue)> = column.fitting.iter().map(to_option).collect();
    match &column.decided {
        Err(_) => options.insert(0, ("".into(), texts.say("types-choose").into())),
        // Its files have different decimal marks.
        Ok(name) if !column.fitting.contains(name) => options.insert(0, to_option(name)),
        Ok(_) => {}
    }
    let value = column.decided.clone().unwrap_or_default();
    let name = column.name.clone();
    let on_choose = props.edit(move |draft, picked: String| set_type(draft, &name, &picked));
    html! { <Select {id} {value} {options} {on_choose} note={note.map(AttrValue::from)} /> }
}

/// A column without a name stands for the lines of the input.
fn set_type(draft: &mut Draft, column: &str, chosen: &str) {
    if column.is_empty() {
        draft.column_types = Vec::from_iter((!chosen.is_empty()).then(|| chosen.to_owned()));
        return;
    }
    let is_other = |choice: &String| {
        choice
            .rsplit_once('=')
            .is_none_or(|(name, _)| name != column)
    };
    draft.column_types.retain(is_other);
    if !chosen.is_empty() {
        draft.column_types.push(format!("{column}={chosen}"));
    }
}

fn type_name(texts: &Texts, name: &str) -> String {
    let any = (name == ColumnType::Any.name()).then_some(ColumnType::Any);
    match ColumnType::named(name).or(any) {
        Some(ColumnType::Text | ColumnType::ExactText | ColumnType::DayFirstText) | None => {
            texts.say("types-text")
        }
        Some(ColumnType::Integer) => texts.say("types-integer"),
        Some(ColumnType::Number) => texts.say("types-number"),
        Some(ColumnType::DecimalComma) => texts.say("types-decimal-comma"),
        Some(ColumnType::Boolean) => texts.say("types-boolean"),
        Some(ColumnType::Date) => texts.say("types-date"),
        Some(ColumnType::DayFirst) => texts.say("types-day-first"),
        Some(ColumnType::MonthFirst) => texts.say("types-month-first"),
        Some(ColumnType::Any) => texts.say("types-any"),
    }
}

pub(super) fn ambiguity_words(texts: &Texts, why: &Ambiguity) -> String {
    match why {
        Ambiguity::Misfit(cell) => {
            texts.say_with("types-mixed", [("cell", place(texts, cell).into())])
        }
        Ambiguity::TwoReadings(cell) => {
            texts.say_with("types-two-readings", [("cell", place(texts, cell).into())])
        }
        Ambiguity::MayBeList(cell) => {
            texts.say_with("types-may-be-list", [("cell", place(texts, cell).into())])
        }
        Ambiguity::MayBeText(cell) => {
            texts.say_with("types-may-be-text", [("cell", place(texts, cell).into())])
        }
        Ambiguity::MayBeDate(cell) => {
            texts.say_with("types-may-be-date", [("cell", place(texts, cell).into())])
        }
        Ambiguity::MayBeMissing(cell) => texts.say_with(
            "types-may-be-missing",
            [("cell", place(texts, cell).into())],
        ),
        Ambiguity::NotUtf8(cell) => {
            texts.say_with("types-not-utf8", [("cell", place(texts, cell).into())])
        }
        Ambiguity::DiffersBetweenFiles => texts.say("types-differ"),
    }
}

pub(crate) fn type_error_words(texts: &Texts, error: &TypeError) -> String {
    match error {
        TypeError::NotJson(line) => {
            texts.say_with("types-not-json", [("cell", place(texts, line).into())])
        }
        TypeError::Misfit { name, cell, .. } | TypeError::DateOrder { name, cell } => texts
            .say_with(
                "types-misfit",
                [
                    ("name", plain(name).into()),
                    ("cell", place(texts, cell).into()),
                ],
            ),
        TypeError::NoColumn { .. } | TypeError::NoTable | TypeError::ChosenTwice(_) => {
            texts.say("types-outdated")
        }
        TypeError::TableAsLines(_) => texts.say("types-table-as-lines"),
        TypeError::TooManyTypes => texts.say("types-too-many"),
        TypeError::Ambiguous(_) => texts.say("types-needed"),
        TypeError::SharedRow(line) => texts.say_with(
            "types-shared-row",
            [("row", place(texts, &line.place).into())],
        ),
    }
}

/// A cell with its line and file.
pub(super) fn place(texts: &Texts, example: &Example) -> String {
    let file = match example.file.as_str() {
        PASTED_TEXT => texts.say("submit-input-pasted"),
        file => plain(file),
    };
    texts.say_with(
        "types-place",
        [
            ("text", example.text.as_str().into()),
            ("line", example.line.to_string().into()),
            ("file", file.into()),
        ],
    )
}
