//! Shows the trial run, which the form makes in this browser before the job is posted.

use super::crash::crash;
use super::function::EDITOR;
use super::function_trial::{has_crashed, has_reduce_failed, hints, mapped};
use super::hints::with_hints;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::icon::{IconName, state_mark};
use crate::components::outcome::outcome_words;
use crate::submitter::form::{Change, Form, Trial};
use crate::texts::{Texts, lang_of_words};
use page_protocol::submit::{ErrorPlace, TryReport};
use shared::guest::files::LostFiles;
use shared::text::plain::plain;
use shared::vote::outcome::Status;
use submitter_core::lost_files::LostByStage;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// How the trial has ended, and all that it wrote.
pub(super) fn trial_details(texts: &Texts, form: &UseReducerHandle<Form>) -> Html {
    // The bytes of a tile say less than the preview of the picture.
    let draws = form.program.as_ref().is_some_and(|program| program.draws);
    let found = match &form.trial {
        Trial::Ended(report, text) => html! {
            <>
                if report.has_failed {
                    { crash(texts, text) }
                    { error_line(texts, form) }
                }
                { messages(texts, report) }
                { lost_files(texts, report) }
                { hints(texts, form, report) }
                { mapped(texts, report) }
                if !draws && !report.has_failed && report.outcome.status != Status::OutOfFuel {
                    { result(texts, report, text) }
                }
            </>
        },
        Trial::Broken(error) => html! { <ErrorBox error={error.clone()} is_final=true /> },
        Trial::Due | Trial::Running { .. } | Trial::Stopped => Html::default(),
    };
    html! {
        <div id="tried" class="tight">
            <p role="status">{ outcome(texts, form) }</p>
            { button(texts, form) }
            { found }
        </div>
    }
}

/// The trial beside Post. That of a function has its details beside the editor.
pub(super) fn trial_beside_post(texts: &Texts, form: &UseReducerHandle<Form>) -> Html {
    if form.draft.own_function().is_none() {
        return trial_details(texts, form);
    }
    html! {
        <div id="trial-outcome" class="tight">
            <p>{ outcome(texts, form) }</p>
            if let Some(report) = form.trial.report() {
                { messages(texts, report) }
                if report.has_failed || report.is_unfinished || is_doubtful(report) {
                    <p><a href="#tried">{ texts.say("submit-try-details") }</a></p>
                }
            }
        </div>
    }
}

fn outcome(texts: &Texts, form: &Form) -> Html {
    let (icon, words) = match &form.trial {
        Trial::Due if form.is_blocked() || !form.is_being_checked() => return Html::default(),
        Trial::Due | Trial::Running { .. } => (IconName::Doing, texts.say("submit-try-runs")),
        Trial::Stopped | Trial::Broken(_) => (IconName::Waiting, texts.say("submit-try-stopped")),
        Trial::Ended(report, _) => verdict(texts, report),
    };
    html! {
        <>
            { state_mark(icon, &words) }
            if let Some(report) = form.trial.report() {
                // After an exit code, its messages say why.
                if has_crashed(report) && (report.outcome.status != Status::Exit || report.stderr.is_empty()) {
                    { " " }{ texts.say_with("submit-try-why", [("why", outcome_words(texts, &report.outcome).into())]) }
                }
                { " " }<span class="note">{ used(texts, report) }</span>
            }
        </>
    }
}

fn verdict(texts: &Texts, report: &TryReport) -> (IconName, String) {
    if has_reduce_failed(report) {
        (IconName::Failed, texts.say("submit-try-reduce-failed"))
    } else if has_crashed(report) {
        (IconName::Failed, texts.say("submit-try-failed"))
    } else if report.has_failed {
        (IconName::Failed, texts.say("submit-try-wrong"))
    } else if is_doubtful(report) {
        (IconName::Disputed, texts.say("submit-try-doubtful"))
    } else if report.is_unfinished {
        (IconName::Waiting, texts.say("submit-try-unfinished"))
    } else {
        (IconName::Done, texts.say("submit-try-works"))
    }
}

fn is_doubtful(report: &TryReport) -> bool {
    let function = &report.function;
    let has_faults = !function.map_faults.is_empty() || !function.reduce_faults.is_empty();
    has_faults || report.findings.has_warning || !report.lost_files.is_empty()
}

/// Repeats an unfinished trial without a bound, or stops that. One button, which keeps the focus.
fn button(texts: &Texts, form: &UseReducerHandle<Form>) -> Html {
    let (change, name) = match &form.trial {
        Trial::Running { is_bounded, .. } if !is_bounded => {
            (Change::StopTrial, texts.say("submit-try-stop"))
        }
        Trial::Ended(report, _) if !report.is_unfinished => return Html::default(),
        Trial::Due | Trial::Running { .. } => return Html::default(),
        _ => (Change::TryToEnd, texts.say("submit-try-to-end")),
    };
    let dispatcher = form.dispatcher();
    let onclick = Callback::from(move |_: MouseEvent| dispatcher.dispatch(change.clone()));
    html! { <button type="button" id="try-to-end" disabled={form.split.is_none()} {onclick}>{ name }</button> }
}

/// What the program has written to stderr.
fn messages(texts: &Texts, TryReport { stderr, .. }: &TryReport) -> Html {
    html! {
        if !stderr.is_empty() {
            <pre tabindex="0" lang={lang_of_words(stderr)}><code>{ with_hints(texts, stderr) }</code></pre>
        }
    }
}

fn result(texts: &Texts, report: &TryReport, output: &str) -> Html {
    let begins = if report.function.mapped.is_some() {
        texts.say("submit-try-reduced")
    } else {
        texts.say("submit-try-output")
    };
    html! {
        <div id="tried-result" class="tight">
            if !output.is_empty() {
                <p class="note">{ begins }</p>
                <pre tabindex="0"><code>{ output }</code></pre>
            }
            if !report.files.is_empty() {
                <p id="tried-files" class="chosen-file">{ texts.say("submit-try-files") }{ " " }<code>{ report.files.join(", ") }</code></p>
            } else if output.is_empty() {
                <p class="note">{ texts.say("submit-try-no-output") }</p>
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
    form.draft.own_function()?;
    let report = form.trial.report().filter(|report| report.has_failed)?;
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
        <div id="error-line" class="row">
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
