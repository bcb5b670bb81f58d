//! The first rows of a table. For a function on values, each column has the choice of its type
//! above it.

use super::PartProps;
use super::column_types::{
    ambiguity_words, line_type_field, strings_note, type_remedy, type_select,
};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::Cause;
use shared::text::plain::plain;
use submitter_core::input::{ColumnReport, FirstRows, TypeError, ValueReport};
use yew::prelude::*;

/// Columns that are shown, besides as many ambiguous ones.
const SHOWN_COLUMNS: usize = 100;

struct Column<'a> {
    /// Empty if it stands for the lines of the input.
    name: &'a str,
    /// `None` unless a function gets its values.
    report: Option<&'a ColumnReport>,
    /// Its place in the first rows. `None` if only later files have it.
    place: Option<usize>,
}

impl Column<'_> {
    fn is_ambiguous(&self) -> bool {
        self.report.is_some_and(|report| report.decided.is_err())
    }
}

#[component]
pub(super) fn TablePreview(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let type_error = match form.error.as_ref().and_then(|error| error.cause.as_ref()) {
        Some(Cause::Types(error)) => Some(&**error),
        _ => None,
    };

    // The form has no split while an edit is checked, and a select must keep the focus meanwhile.
    let last = use_mut_ref(|| (None::<ValueReport>, None::<FirstRows>));
    if let Some(facts) = &form.split {
        last.replace((facts.values.clone(), facts.first_rows.clone()));
    } else if let Some(TypeError::Ambiguous(column)) = type_error {
        last.replace((Some(ValueReport::Lines(column.clone())), None));
    } else if form.is_blocked() || !form.is_being_checked() {
        last.take();
    }

    let (values, first) = &*last.borrow();
    let draw = |reports: &[ColumnReport]| table(props, &texts, reports, first.as_ref());
    match values {
        Some(ValueReport::Table(columns)) => draw(columns),
        Some(ValueReport::Lines(column)) => draw(std::slice::from_ref(column)),
        Some(ValueReport::Json(fields)) => html! {
            <>
                { line_type_field(props, &texts, true) }
                if !fields.is_empty() {
                    { draw(fields) }
                }
            </>
        },
        Some(ValueReport::Text(None)) => line_type_field(props, &texts, false),
        Some(ValueReport::Text(Some(line))) => strings_note(&texts, line),
        None if first.is_some() => draw(&[]),
        None => type_remedy(props, &texts, type_error),
    }
}

/// The columns that have a report. Without any reports, those of the first rows.
fn columns<'a>(reports: &'a [ColumnReport], names: &'a [String]) -> Vec<Column<'a>> {
    if reports.is_empty() {
        let untyped = |(place, name): (usize, &'a String)| Column {
            name,
            report: None,
            place: Some(place),
        };
        return names.iter().enumerate().map(untyped).collect();
    }

    let typed = |report: &'a ColumnReport| Column {
        name: &report.name,
        report: Some(report),
        place: names.iter().position(|name| *name == report.name),
    };
    reports.iter().map(typed).collect()
}

fn table(
    props: &PartProps,
    texts: &Texts,
    reports: &[ColumnReport],
    first: Option<&FirstRows>,
) -> Html {
    let all = columns(
        reports,
        first.map_or_default(|first| first.names.as_slice()),
    );
    let is_shown =
        |(at, column): &(usize, &Column<'_>)| *at < SHOWN_COLUMNS || column.is_ambiguous();
    let shown = all.iter().enumerate().filter(is_shown);
    let shown: Vec<_> = shown.take(2 * SHOWN_COLUMNS).collect();
    let more = all.len() - shown.len();

    let rows = first.map_or_default(|first| first.rows.as_slice());
    let title = if reports.is_empty() {
        texts.say("types-first-rows")
    } else {
        texts.say("types-title")
    };
    html! {
        <div id="table-preview" class="tight">
            <div class="ends">
                <h3 id="table-preview-title">{ title }</h3>
                if all.len() > 1 {
                    <p class="note">{ texts.say_with("types-columns", [("count", all.len().into())]) }</p>
                }
            </div>
            <div class="table-preview" role="region" aria-labelledby="table-preview-title" tabindex="0">
                <table class="stay dense">
                    <thead><tr>
                        for (at, column) in &shown {
                            { heading(props, texts, *at, column) }
                        }
                    </tr></thead>
                    <tbody>
                        for row in rows {
                            <tr>{ for shown.iter().map(|(_, column)| cell(row, column)) }</tr>
                        }
                    </tbody>
                </table>
            </div>
            if more > 0 {
                <p class="note">{ texts.say_with("types-more", [("count", more.into())]) }</p>
            }
            for (at, column) in &shown {
                { ambiguity(texts, *at, column) }
            }
        </div>
    }
}

fn heading(props: &PartProps, texts: &Texts, at: usize, column: &Column<'_>) -> Html {
    let Some(report) = column.report else {
        return html! { <th scope="col">{ name(texts, column) }</th> };
    };

    let id = format!("column-type-{at}");
    let is_ambiguous = column.is_ambiguous();
    let has_missing = !is_ambiguous && report.missing > 0;
    let described_by = (is_ambiguous || has_missing).then(|| note_id(at));
    html! {
        <th scope="col" class={is_ambiguous.then_some("ambiguous")}>
            <label for={id.clone()}>{ name(texts, column) }</label>
            { type_select(props, texts, id, report, described_by) }
            if has_missing {
                <span id={note_id(at)} class="note">{ texts.say_with("types-missing", [("count", report.missing.into())]) }</span>
            }
        </th>
    }
}

fn cell(row: &[String], column: &Column<'_>) -> Html {
    let text = column.place.and_then(|place| row.get(place));
    html! { <td><code>{ text.cloned() }</code></td> }
}

/// It stands below the table, because its column may be out of sight.
fn ambiguity(texts: &Texts, at: usize, column: &Column<'_>) -> Html {
    let Some(why) = column
        .report
        .and_then(|report| report.decided.as_ref().err())
    else {
        return Html::default();
    };
    html! {
        <p id={note_id(at)} class="notice">
            if !column.name.is_empty() {
                <strong>{ name(texts, column) }</strong>{ " · " }
            }
            { ambiguity_words(texts, why) }
        </p>
    }
}

fn name(texts: &Texts, column: &Column<'_>) -> Html {
    if column.name.is_empty() && column.report.is_some() {
        texts.say("types-line").into()
    } else {
        html! { <code>{ plain(column.name) }</code> }
    }
}

fn note_id(at: usize) -> String {
    format!("column-note-{at}")
}
