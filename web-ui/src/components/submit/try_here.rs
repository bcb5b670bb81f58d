//! Trial run in this browser before the job is posted, and what came of it.

use super::PartProps;
use super::crash::crash;
use super::function::EDITOR;
use super::function_trial::{has_reduce_failed, hints, mapped};
use super::hints::with_hints;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName, state_mark};
use crate::components::outcome::outcome_words;
use crate::submitter::form::Form;
use crate::submitter::use_submitter;
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::submit::{ErrorPlace, ToSubmitter, TrialFailure, TryReport};
use shared::guest::files::LostFiles;
use shared::submitter::lost_files::LostByStage;
use shared::text::plain::plain;
use shared::vote::outcome::Status;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// Starts the run, and stops it.
#[component]
pub(super) fn TryButton(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let form = &props.form;
    let (name, note) = if form.draft.own_function().is_some() && !form.draft.has_sweep() {
        let note = texts.say("submit-try-function-what");
        (texts.say("submit-try-function"), note)
    } else {
        (texts.say("submit-try-first"), texts.say("submit-try-what"))
    };
    // A disabled button loses the focus, and Tab skips it. So a short wait does not disable it.
    let is_blocked = form.split.is_none() && (form.error.is_some() || !form.is_being_checked());
    let must_wait = form.split.is_none() || form.is_trying;
    let onclick = (!must_wait).then(|| submitter.on_click(ToSubmitter::TryFirst));
    html! {
        <div class="tight">
            <div class="row">
                <button type="button" id="try-first" disabled={is_blocked} aria-disabled={must_wait.then_some("true")}
                    {onclick} aria-describedby="try-note">
                    <Icon name={IconName::Play} />{ name }
                </button>
                if form.is_trying {
                    <button type="button" id="try-stop" onclick={submitter.on_click(ToSubmitter::StopRun)}>{ texts.say("submit-try-stop") }</button>
                    <span role="status">{ texts.say("submit-try-runs") }</span>
                }
            </div>
            <p id="try-note" class="note">{ note }</p>
        </div>
    }
}

/// How the run ended, and what it wrote.
#[component]
pub(super) fn TryResult(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    if let Some(error) = form.try_error.clone() {
        return html! { <ErrorBox {error} /> };
    }
    let Some((report, output)) = &form.tried else {
        return Html::default();
    };
    let stderr = html! {
        if !report.stderr.is_empty() {
            <p class="note">{ texts.say("submit-try-stderr") }</p>
            <pre tabindex="0" lang={lang_of_words(&report.stderr)}><code>{ with_hints(&texts, &report.stderr) }</code></pre>
        }
    };
    if report.outcome.status != Status::Ok {
        let failed = if has_reduce_failed(report) {
            texts.say("submit-try-reduce-failed")
        } else {
            texts.say("submit-try-failed")
        };
        return html! {
            <div id="tried" class="stack">
                <p role="status">
                    { state_mark(IconName::Failed, &failed) }{ " " }{ used(&texts, report) }
                    // After an exit code, its messages say why.
                    if report.outcome.status != Status::Exit {
                        { " " }{ texts.say_with("submit-try-why", [("why", outcome_words(&texts, &report.outcome).into())]) }
                    }
                </p>
                { crash(&texts, &form.crash) }
                { error_line(&texts, form) }
                { lost_files(&texts, report) }
                { stderr }
                { hints(&texts, form, report) }
                { mapped(&texts, report) }
            </div>
        };
    }
    let function = &report.function;
    let has_faults = !function.map_faults.is_empty() || !function.reduce_faults.is_empty();
    let ended = if !report.findings.has_warning && !has_faults && report.lost_files.is_empty() {
        state_mark(IconName::Done, &texts.say("submit-try-works"))
    } else {
        state_mark(IconName::Disputed, &texts.say("submit-try-doubtful"))
    };
    let begins = if function.mapped.is_some() {
        texts.say("submit-try-reduced")
    } else {
        texts.say("submit-try-output")
    };
    html! {
        <div id="tried" class="stack">
            <p role="status">{ ended }{ " " }{ used(&texts, report) }</p>
            { mapped(&texts, report) }
            <div id="tried-result" class="tight">
                if output.is_empty() && report.files.is_empty() {
                    <p class="note">{ texts.say("submit-try-no-output") }</p>
                } else if !output.is_empty() {
                    <p class="note">{ begins }</p>
                    <pre tabindex="0"><code>{ output }</code></pre>
                }
            </div>
            if !report.files.is_empty() {
                <p id="tried-files" class="chosen-file">{ texts.say("submit-try-files") }{ " " }<code>{ report.files.join(", ") }</code></p>
            }
            { lost_files(&texts, report) }
            { hints(&texts, form, report) }
            { stderr }
        </div>
    }
}

/// Why the job would probably fail, if a trial has shown that.
pub(super) fn failure(texts: &Texts, form: &Form) -> Html {
    let Some(TrialFailure { outcome, stderr }) = &form.failure else {
        return Html::default();
    };
    html! {
        <div id="trial-failure" class="tight" role="alert">
            <p>
                { state_mark(IconName::Failed, &texts.say("submit-trial-failed")) }
                if outcome.status != Status::Exit || stderr.is_empty() {
                    { " " }{ texts.say_with("submit-try-why", [("why", outcome_words(texts, outcome).into())]) }
                }
            </p>
            if !stderr.is_empty() {
                <pre tabindex="0" class="job-text" lang={lang_of_words(stderr)}><code>{ with_hints(texts, stderr) }</code></pre>
            }
        </div>
    }
}

/// Warnings about the files that were written in vain.
fn lost_files(texts: &Texts, report: &TryReport) -> Html {
    let LostByStage { map, reduce } = &report.lost_files;
    let notice = |id: &'static str, files: &LostFiles, words: String| {
        html! {
            if !files.is_empty() {
                <p {id} class="notice chosen-file">{ words }{ " " }<code>{ plain(&files.list()) }</code></p>
            }
        }
    };
    html! {
        <>
            { notice("lost-files", map, texts.say("submit-try-lost")) }
            { notice("lost-by-reduce", reduce, texts.say("submit-try-lost-by-reduce")) }
        </>
    }
}

/// Time and memory of the run.
fn used(texts: &Texts, report: &TryReport) -> String {
    #[expect(clippy::cast_precision_loss, reason = "times of days are exact")]
    let seconds = report.took_ms as f64 / 1000.0;
    // One digit, or two for short runs.
    let parts = if seconds < 1.0 { 100.0 } else { 10.0 };
    let mib = f64::from(report.memory_pages) / 16.0;
    texts.say_with(
        "submit-try-used",
        [
            ("seconds", ((seconds * parts).round() / parts).into()),
            ("mib", ((mib * 10.0).round() / 10.0).into()),
        ],
    )
}

/// Where the user's own function failed in the last run.
pub(super) fn error_place(form: &Form) -> Option<ErrorPlace> {
    let (report, _) = form.tried.as_ref()?;
    if report.outcome.status == Status::Ok || form.draft.own_function().is_none() {
        return None;
    }
    report.findings.place
}

/// The line at which the user's own function failed, and a button that leads there.
fn error_line(texts: &Texts, form: &Form) -> Html {
    let Some(place) = error_place(form) else {
        return Html::default();
    };
    let function = &form.draft.function;
    let line = function.lines().nth(place.line.saturating_sub(1));
    let offset = place.offset(function);
    let go = Callback::from(move |_: MouseEvent| put_cursor(offset));
    html! {
        <div id="error-line" class="row" role="alert">
            <strong>{ texts.say_with("submit-function-line", [("line", place.line.into())]) }</strong>
            <code>{ line.unwrap_or_default().trim() }</code>
            <button type="button" id="go-to-error" class="quiet" onclick={go}>{ texts.say("submit-function-go") }</button>
        </div>
    }
}

/// Puts the cursor into the editor, after so many UTF-16 units.
fn put_cursor(offset: u32) {
    let editor = browser::document().get_element_by_id(EDITOR);
    let editor = editor.and_then(|editor| editor.dyn_into::<HtmlTextAreaElement>().ok());
    if let Some(editor) = editor {
        // Neither can fail for a text field.
        let _ = editor.set_selection_range(offset, offset);
        let _ = editor.focus();
    }
}
