//! What a function on values gets from the data: the type of each column, which the user can change.

use super::PartProps;
use super::select::Select;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{Cause, Draft};
use shared::text::plain::plain;
use submitter_core::input::{
    Ambiguity, ColumnReport, ColumnType, Example, PASTED_TEXT, TypeError, ValueReport,
};
use yew::prelude::*;

/// Columns that are listed, besides as many ambiguous ones.
const SHOWN_COLUMNS: usize = 100;
/// The choice that makes each line a string.
const ALL_TEXT: &str = "text";

#[component]
pub(super) fn ColumnTypes(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    // The form has no split while an edit is checked, and a select must keep the focus meanwhile.
    let last = use_mut_ref(|| None::<ValueReport>);
    if form.split.is_some() || form.is_blocked() {
        last.replace(form.split.as_ref().and_then(|facts| facts.values.clone()));
    }
    let cause = form.error.as_ref().and_then(|error| error.cause.as_ref());
    if let Some(Cause::Types(error)) = cause
        && let TypeError::Ambiguous(column) = &**error
    {
        last.replace(Some(ValueReport::Lines(column.clone())));
    }
    let report = last.borrow();
    match (&*report, cause) {
        (Some(ValueReport::Table(columns)), _) => table(props, &texts, columns),
        (Some(ValueReport::Json(fields)), _) => html! {
            <>
                { lines(props, &texts, true) }
                if !fields.is_empty() {
                    { table(props, &texts, fields) }
                }
            </>
        },
        (Some(ValueReport::Lines(column)), _) => table(props, &texts, std::slice::from_ref(column)),
        (Some(ValueReport::Text(None)), _) => lines(props, &texts, false),
        (Some(ValueReport::Text(Some(line))), _) => {
            let words = match line.line {
                1 => texts.say("types-strings"),
                _ => texts.say_with(
                    "types-strings-because",
                    [("cell", place(&texts, line).into())],
                ),
            };
            html! { <p class="note" id="line-type">{ words }</p> }
        }
        (None, Some(Cause::Types(error)))
            if matches!(**error, TypeError::NotJson(_) | TypeError::TableAsLines(_)) =>
        {
            let onclick =
                props.edit(|draft, _: MouseEvent| draft.column_types = vec![ALL_TEXT.into()]);
            html! { <button type="button" id="read-as-text" {onclick}>{ texts.say("types-read-as-text") }</button> }
        }
        (None, _) if form.error.is_some() && !form.draft.column_types.is_empty() => {
            let onclick = props.edit(|draft, _: MouseEvent| draft.column_types.clear());
            html! { <button type="button" id="reset-types" {onclick}>{ texts.say("types-reset") }</button> }
        }
        (None, _) => Html::default(),
    }
}

/// Lines that can be read as JSON values.
fn lines(props: &PartProps, texts: &Texts, is_json: bool) -> Html {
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

fn table(props: &PartProps, texts: &Texts, columns: &[ColumnReport]) -> Html {
    let is_shown =
        |(at, column): &(usize, &ColumnReport)| *at < SHOWN_COLUMNS || column.decided.is_err();
    let shown: Vec<_> = columns
        .iter()
        .enumerate()
        .filter(is_shown)
        .take(2 * SHOWN_COLUMNS)
        .collect();
    let more = columns.len() - shown.len();
    html! {
        <section id="column-types" class="tight" aria-labelledby="column-types-title">
            <h3 id="column-types-title">{ texts.say("types-title") }</h3>
            <ul role="list" class="column-types">
                { for shown.into_iter().map(|(at, column)| row(props, texts, at, column)) }
            </ul>
            if more > 0 {
                <p class="note">{ texts.say_with("types-more", [("count", more.into())]) }</p>
            }
        </section>
    }
}

fn row(props: &PartProps, texts: &Texts, at: usize, column: &ColumnReport) -> Html {
    let (id, note_id) = (format!("column-type-{at}"), format!("column-note-{at}"));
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
    let (class, words) = match (&column.decided, column.missing) {
        (Err(why), _) => ("notice", ambiguity_words(texts, why)),
        (Ok(_), 0) => ("note", String::new()),
        (Ok(_), count) => (
            "note",
            texts.say_with("types-missing", [("count", count.into())]),
        ),
    };
    html! {
        <li>
            <label for={id.clone()}>
                if column.name.is_empty() {
                    { texts.say("types-line") }
                } else {
                    <code>{ plain(&column.name) }</code>
                }
            </label>
            <Select {id} {value} {options} {on_choose} note={(!words.is_empty()).then(|| AttrValue::from(note_id.clone()))} />
            if !words.is_empty() {
                <span id={note_id} {class}>{ words }</span>
            }
        </li>
    }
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

fn ambiguity_words(texts: &Texts, why: &Ambiguity) -> String {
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
