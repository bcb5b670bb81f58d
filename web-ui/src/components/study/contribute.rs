//! A contributor answers a question: picks a file or types one row, sees the numbers that would
//! leave, and agrees or declines.

use super::figures::{Shown, table};
use super::inputs::{Draft, Field, Kind, checkbox, on_submit, use_draft};
use super::question::QuestionProps;
use super::request::{ShownStudy, use_request};
use super::{file_problem, rules};
use crate::browser;
use crate::components::audience::{Audience, Subject};
use crate::components::submit::chosen_files;
use crate::components::submit::select::Select;
use crate::components::submit::workbooks::{Tables, use_workbooks};
use crate::texts::{Texts, use_texts};
use js_sys::Array;
use page_protocol::call::Attachment;
use page_protocol::requests::sums::{Measure, SendReport};
use page_protocol::sum::{Preview, StudyPage};
use shared::api::sums::ReportState;
use shared::sum::form::{Bins, Column, Values};
use submitter_core::sweep::TableFormat;
use web_sys::{Blob, File, HtmlInputElement};
use yew::prelude::*;

/// Offers the form only to those who may answer, and who allow the question's bins.
#[component]
pub(super) fn Contribute(QuestionProps { study, question }: &QuestionProps) -> Html {
    let (texts, allows_bins) = (use_texts(), use_state(|| false));
    let (id, rules) = (question.view.id, &study.page.rules);
    if question.report == Some(ReportState::NotAdmitted)
        || (question.report.is_none() && !rules.is_open)
    {
        let words = if study.invitation.is_some() {
            texts.say("study-link-taken-back")
        } else {
            texts.say("study-not-admitted")
        };
        return html! { <p class="note not-admitted">{ words }</p> };
    }
    let allow = {
        let allows_bins = allows_bins.setter();
        Callback::from(move |allows| allows_bins.set(allows))
    };
    html! {
        <>
            if let Some(Bins { column, count }) = &question.many_bins {
                <div class="problem many-bins">
                    <p>{ texts.say_with("study-many-bins", [("count", (*count).into()), ("column", column.as_str().into())]) }</p>
                    { checkbox(format!("allow-bins-{id}"), texts.say("study-allow-bins"), *allows_bins, &allow) }
                </div>
            }
            if question.many_bins.is_none() || *allows_bins {
                <AnswerForm study={study.clone()} question={question.clone()} />
            }
        </>
    }
}

#[component]
fn AnswerForm(QuestionProps { study, question }: &QuestionProps) -> Html {
    let (texts, measuring, sending) = (use_texts(), use_request(), use_request());
    let typed = use_draft(|| vec![String::new(); question.columns.len()]);
    let has_declined = use_state(|| false);
    let id = question.view.id;
    let measure = {
        let (study, measuring, sending, has_declined) = (
            study.clone(),
            measuring.clone(),
            sending.clone(),
            has_declined.setter(),
        );
        Callback::from(move |file: Blob| {
            has_declined.set(false);
            sending.clear();
            let request = Measure {
                study: study.address(),
                question: id,
                file: Attachment(file),
            };
            measuring.send(&request, Callback::noop());
        })
    };
    let on_ready = {
        let (measure, measuring) = (measure.clone(), measuring.clone());
        Callback::from(move |mut tables: Tables| match tables.files.pop() {
            Some(file) => measure.emit(file.into()),
            None => measuring.clear(),
        })
    };
    let workbooks = use_workbooks(format!("sheet-{id}"), true, on_ready);
    let choose = workbooks.choose.reform(|event: Event| take_files(&event));
    let send = {
        let (study, sending) = (study.clone(), sending.clone());
        Callback::from(move |preview| {
            sending.send(
                &SendReport {
                    study: study.address(),
                    question: id,
                    preview,
                },
                study.refresh.clone(),
            );
        })
    };
    let decline = {
        let (measuring, has_declined) = (measuring.clone(), has_declined.setter());
        Callback::from(move |_| {
            measuring.clear();
            has_declined.set(true);
        })
    };
    // Numbers that no longer match the fields must not stay on the page.
    let on_typed = workbooks.choose.reform(|()| Vec::new());
    let is_sent = sending.is_running() || sending.answer().is_some();
    let line = command_line(study);
    html! {
        <div class="stack contribute">
            if study.page.form.max_rows == 1 {
                { row_form(&texts, &format!("answer-{id}"), &question.columns, &typed, (&on_typed, &measure)) }
            } else {
                <div><p>{ texts.say("study-file-needs") }</p>{ rules::columns(&texts, &question.columns) }</div>
            }
            <div class="row">
                <label class="button">
                    <input class="unseen" type="file" accept=".csv,.tsv,.txt,.gz,.xlsx,.xlsm" disabled={is_sent} onchange={choose} />
                    { texts.say("study-choose-file") }
                </label>
                <span class="note">{ texts.say("study-file-stays") }</span>
            </div>
            { workbooks.view.filter(|_| !is_sent).unwrap_or_default() }
            { measuring.status(&texts) }
            if *has_declined {
                <p class="declined" role="status">{ texts.say("study-nothing-sent") }</p>
            }
            if let Some(Err(problem)) = measuring.answer() {
                <div class="problem" role="alert">{ file_problem::words(&texts, problem) }<p>{ texts.say("study-nothing-sent") }</p></div>
            }
            if let Some(Ok(preview)) = measuring.answer() {
                { consent(&texts, &study.page, preview) }
                <div class="row">
                    <button type="button" class="primary agree" disabled={is_sent} onclick={send.reform({ let number = preview.number; move |_| number })}>{ texts.say("study-agree") }</button>
                    <button type="button" class="decline" disabled={is_sent} onclick={decline}>{ texts.say("study-decline") }</button>
                </div>
            }
            { sending.status(&texts) }
            <p class="note">{ texts.say("study-sensitive") }{ " " }<samp>{ line }</samp></p>
        </div>
    }
}

fn take_files(event: &Event) -> Vec<File> {
    let input: HtmlInputElement = event.target_unchecked_into();
    let files = chosen_files(&input);
    // Otherwise choosing the mended file would not be noticed.
    input.set_value("");
    files
}

fn command_line(study: &ShownStudy) -> String {
    format!(
        "manyhands sum contribute {} --url {} --input FILE.csv{}",
        study.page.rules.name,
        browser::origin(),
        if study.invitation.is_some() {
            " --invitation LINK.txt"
        } else {
            ""
        }
    )
}

fn consent(texts: &Texts, page: &StudyPage, preview: &Preview) -> Html {
    let rules = &page.rules;
    let is_exposed = rules.epsilon.is_none() || rules.epsilon.is_weak();
    html! {
        <div class="stack preview">
            <p role="status"><strong>{ texts.say_with("study-would-leave", [("count", preview.rows.into()), ("figures", preview.figures.len().into())]) }</strong></p>
            { table(texts, &preview.figures, Shown::Report) }
            if !rules.epsilon.is_none() {
                <p class="note">{ texts.say("study-own-noise") }</p>
            }
            for note in &preview.notes {
                <p class="is-doing">{ file_problem::note(texts, note) }</p>
            }
            <p>{ rules::aggregators(texts, rules) }</p>
            <p class={classes!(is_exposed.then_some("notice"))}>{ rules::noise(texts, rules) }</p>
            <Audience of={Subject::Study { shares_total: page.form.options.share_total }} />
        </div>
    }
}

/// Fields for a contributor's only row. `measure` gets it as a file.
fn row_form(
    texts: &Texts,
    id: &str,
    columns: &[Column],
    typed: &Draft<Vec<String>>,
    (on_typed, measure): (&Callback<()>, &Callback<Blob>),
) -> Html {
    let field = |((at, column), value): ((usize, &Column), &String)| {
        let (id, on_typed) = (format!("{id}-{at}"), on_typed.clone());
        let set = typed.edit(move |row, text| {
            row.iter_mut()
                .skip(at)
                .take(1)
                .for_each(|cell| cell.clone_from(&text));
        });
        let on_input = set.reform(move |text| {
            on_typed.emit(());
            text
        });
        let Values::Choices(choices) = &column.values else {
            let kind = if column.optional {
                Kind::OptionalText
            } else {
                Kind::Number
            };
            return Field::new(id, column.name.clone(), kind, value)
                .note(rules::values(texts, column))
                .draw(&on_input);
        };
        let choices = choices
            .iter()
            .map(|choice| (choice.clone().into(), choice.clone().into()));
        let options: Vec<(AttrValue, AttrValue)> =
            std::iter::once(("".into(), texts.say("study-empty").into()))
                .chain(choices)
                .collect();
        html! {
            <div class="field">
                <label for={id.clone()}>{ &column.name }</label>
                <Select {id} value={value.clone()} {options} on_choose={on_input} />
            </div>
        }
    };
    // One more column keeps a row of empty cells from being left out.
    let names = columns
        .iter()
        .map(|column| column.name.as_str())
        .chain([""]);
    let file = TableFormat::Csv.line(names)
        + &TableFormat::Csv.line(typed.get().iter().map(String::as_str).chain(["1"]));
    let measure = measure.clone();
    let onsubmit = on_submit(move || {
        if let Ok(blob) = Blob::new_with_str_sequence(&Array::of1(&file.as_str().into())) {
            measure.emit(blob);
        }
    });
    html! {
        <form class="stack" {onsubmit}>
            <div class="fields">{ for columns.iter().enumerate().zip(typed.get()).map(field) }</div>
            <p><button type="submit" class="show-numbers">{ texts.say("study-show-numbers") }</button></p>
        </form>
    }
}
