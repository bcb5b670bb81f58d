//! Result of a job: put together in this browser, shown, and offered as a download.

use super::checked::CheckedHere;
use super::download::on_download;
use super::files::FileList;
use super::preview::ResultPreview;
use super::spreadsheet::SaveSpreadsheet;
use super::zip::SaveFiles;
use crate::browser;
use crate::components::bytes::bytes;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::components::headline::verdict_mark;
use crate::components::icon::{Icon, IconName, state_mark};
use crate::components::outcome::no_output_words;
use crate::components::short::short_id;
use crate::submitter::{Submitter, use_submitter};
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::requests::job::{
    AcceptDoubt, FoldPartial, SetComputingHere, SkipSample, StopFolding,
};
use page_protocol::submit::{ErrorCode, JobUpdate, MAX_TABLE_BYTES, ResultState, TableExport};
use shared::api::jobs::Warning;
use shared::program::function::has_values;
use shared::text::plain::plain;
use std::rc::Rc;
use submitter_core::equal_runs::EqualRuns;
use web_sys::Blob;
use yew::prelude::*;

/// Media type of the result of a program that says nothing about its output.
const BYTES: &str = "application/octet-stream";

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct ResultProps {
    pub(crate) update: Rc<JobUpdate>,
    /// `None` until the bytes are here.
    pub(crate) result: Option<Blob>,
    /// Whether the page shows the result already, as a picture that has grown.
    pub(crate) is_drawn: bool,
    /// Whether the job has ended with this result. What was verified then stands above it.
    pub(crate) is_finished: bool,
}

/// A result that is known to be wrong is made only on request.
#[component]
pub(crate) fn JobResult(props: &ResultProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let is_withheld = props.update.result == ResultState::Withheld;
    let place = use_node_ref();
    let pressed = use_focus_after_press(place.clone(), is_withheld);
    let onclick = Callback::from(move |_: MouseEvent| {
        pressed.emit(());
        submitter.send(&AcceptDoubt);
    });
    html! {
        <div class="stack job-result" tabindex="-1" ref={place}>
            if is_withheld {
                <h2 id="result">{ texts.say("job-result") }</h2>
                if let Some(equal) = &props.update.equal_runs {
                    <p id="equal-runs">{ equal_runs_words(&texts, equal) }</p>
                } else {
                    <p>{ texts.say("job-result-withheld") }</p>
                }
                <p><button type="button" id="show-anyway" {onclick}>{ texts.say("job-result-anyway") }</button></p>
            } else {
                <ShownResult ..props.clone() />
            }
        </div>
    }
}

/// Shows nothing while there is neither a result nor a part of it.
#[component]
fn ShownResult(props: &ResultProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let ResultProps { update, result, .. } = props;
    let partial = || {
        let fold = submitter.on_click(FoldPartial);
        html! { <button type="button" id="fold-partial" onclick={fold}>{ texts.say("job-result-partial") }</button> }
    };
    // A tool that only writes files has nothing else to show.
    let result = result
        .as_ref()
        .filter(|blob| update.output_files == 0 || blob.size() > 0.0);
    let checked = &update.checked;
    let body = match &update.result {
        // The page shows the broken rule instead. The result of a rerun is part of its parent's.
        ResultState::Broken(_) | ResultState::PartOf { .. } | ResultState::Withheld => {
            return Html::default();
        }
        ResultState::Waiting => {
            // A storage node cannot tell when the rest will come.
            let is_cut_off = browser::is_at_storage_node() && !update.view.state.has_ended();
            if checked.folded == 0 && !is_cut_off {
                return Html::default();
            }
            html! {
                <div class="row">
                    <p class="note" id="result-so-far">{ texts.say_with("job-result-so-far", [("done", checked.folded.into()), ("count", update.view.task_count.into())]) }</p>
                    if is_cut_off && update.ledger.good > 0 { { partial() } }
                </div>
            }
        }
        ResultState::Folding => html! {
            <div class="row">
                <span role="status">{ texts.say("job-result-reducing") }</span>
                <button type="button" id="stop-result" onclick={submitter.on_click(StopFolding)}>{ texts.say("job-result-stop") }</button>
            </div>
        },
        ResultState::Recomputing { done, count } => html! {
            <div class="row">
                <label for="recomputing">{ texts.say_with("job-sample-progress", [("done", (*done).into()), ("count", (*count).into())]) }</label>
                <progress id="recomputing" max={count.to_string()} value={done.to_string()} />
                <button type="button" id="skip-sample" onclick={submitter.on_click(SkipSample)}>{ texts.say("job-sample-skip") }</button>
            </div>
        },
        ResultState::Computing { done } => html! {
            <div class="row">
                <label for="computing-here">{ texts.say_with("job-here-progress", [("done", (*done).into()), ("count", update.view.task_count.into())]) }</label>
                <progress id="computing-here" max={update.view.task_count.to_string()} value={done.to_string()} />
                <button type="button" id="stop-result" onclick={submitter.on_click(SetComputingHere(false))}>{ texts.say("job-result-stop") }</button>
            </div>
        },
        ResultState::Incomplete {
            missing,
            first,
            why,
        } => html! {
            <div class="stack">
                <p role="status">{ texts.say_with("job-result-incomplete", [("missing", (*missing).into())]) }</p>
                if update.failures.is_empty() {
                    <p class="note">{ texts.say_with("job-result-first", [("task", (*first).into())]) }{ " " }{ no_output_words(&texts, why) }</p>
                }
                if checked.good > 0 { { partial() } }
            </div>
        },
        ResultState::Failed(error) => html! {
            <div class="stack">
                <ErrorBox error={error.clone()} />
                // Without the user or the browser in the way, the same work may succeed.
                if matches!(error.code, ErrorCode::Stopped | ErrorCode::Browser) {
                    <button type="button" id="fold-again" onclick={submitter.on_click(FoldPartial)}>{ texts.say("job-result-again") }</button>
                }
            </div>
        },
        ResultState::Ready { .. } => ready(&texts, update, result, props.is_drawn),
    };
    html! {
        <section class="stack" aria-labelledby="result">
            <h2 id="result" class={classes!(props.is_finished.then_some("unseen"))}>{ texts.say("job-result") }</h2>
            { downloads(&texts, &submitter, update, result) }
            if props.is_finished {
                <CheckedHere update={update.clone()} />
            }
            { body }
            if is_in_files(update) && matches!(update.result, ResultState::Ready { .. } | ResultState::Failed(_)) {
                <FileList count={update.output_files} result={update.result.clone()} />
            }
            { warnings(&texts, update) }
        </section>
    }
}

/// Whether the files of the tasks are the result, rather than their combined output.
fn is_in_files(update: &JobUpdate) -> bool {
    update.output_files > 0 && (update.has_written_files || update.media_type == BYTES)
}

/// Whether the zip has only what a function returned for each point of a sweep.
pub(super) fn is_zip_redundant(update: &JobUpdate) -> bool {
    let is_sweep = update.view.args.iter().any(|arg| arg == "input=sweep");
    let has_result = matches!(update.result, ResultState::Ready { bytes: 1.., .. });
    is_sweep && has_result && update.output_files > 0 && !is_in_files(update)
}

/// Whether the worker gives the result as rows.
fn has_rows(update: &JobUpdate) -> bool {
    matches!(update.result, ResultState::Ready { bytes: len, is_table, .. }
        if (is_table || update.media_type == "text/plain") && len <= MAX_TABLE_BYTES)
}

/// The main download, its state, and the other formats.
fn downloads(
    texts: &Texts,
    submitter: &Submitter,
    update: &Rc<JobUpdate>,
    result: Option<&Blob>,
) -> Html {
    let result = result.filter(|_| matches!(update.result, ResultState::Ready { .. }));
    let has_zip = update.output_files > 0
        && !is_zip_redundant(update)
        && !matches!(
            update.result,
            ResultState::Waiting | ResultState::Recomputing { .. }
        );
    let is_zip_main = has_zip && (result.is_none() || is_in_files(update));
    let columns = update.columns_in(texts.language().tag()).to_vec();
    let id = update.view.job_id;
    let is_table = matches!(update.result, ResultState::Ready { is_table: true, .. });
    let csv = html! { <SaveSpreadsheet {id} export={TableExport::Csv} is_main={!is_zip_main} columns={columns.clone()} /> };
    html! {
        <div class="row downloads">
            if let Some(blob) = result.filter(|_| !is_zip_main) {
                if is_table {
                    { csv.clone() }
                } else {
                    { download(submitter, update, blob, true, texts.say("job-result-download")) }
                }
            }
            if has_zip {
                <SaveFiles update={Rc::clone(update)} is_main={is_zip_main} />
            }
            // The size of a table's CSV file is unknown until it is written.
            { result_state(texts, update, !is_zip_main && !is_table) }
            if let Some(blob) = result {
                if is_zip_main {
                    { download(submitter, update, blob, false, texts.say("job-result-download-combined")) }
                    if is_table { { csv } }
                }
                if has_rows(update) {
                    <SaveSpreadsheet {id} export={TableExport::Workbook} {columns} />
                }
                if has_values(&update.view.args) {
                    <SaveSpreadsheet {id} export={TableExport::Json} columns={Vec::new()} />
                }
                if is_table && !is_zip_main {
                    { download(submitter, update, blob, false, texts.say("job-result-download-original")) }
                }
            }
        </div>
    }
}

/// The size of the result, and any reason not to rely on it. Shows nothing until it is ready.
fn result_state(texts: &Texts, update: &JobUpdate, has_size: bool) -> Html {
    let ResultState::Ready {
        bytes: len,
        missing,
        ..
    } = update.result
    else {
        return Html::default();
    };
    // The job may go on at any moment, and this result with it.
    let is_so_far = missing > 0 && !update.view.state.has_ended();
    html! {
        <span role="status" id={if is_so_far { "result-ready-so-far" } else { "result-ready" }}>
            if update.verdict.is_doubted() {
                { verdict_mark(texts, &update.verdict) }
            } else if is_so_far {
                { state_mark(IconName::Waiting, &texts.say("job-result-incomplete-so-far")) }
            } else {
                <span class="unseen">{ texts.say("job-result-ready") }</span>
            }
            { " " }
            if has_size { <span class="note">{ bytes(texts, len) }</span> }
        </span>
    }
}

/// A result, with what is wrong with it. `result` is `None` if there is nothing to show.
fn ready(texts: &Texts, update: &JobUpdate, result: Option<&Blob>, is_drawn: bool) -> Html {
    let ResultState::Ready {
        sha256,
        missing,
        is_table,
        ..
    } = update.result
    else {
        return Html::default();
    };
    let columns = update.columns_in(texts.language().tag()).to_vec();
    let unvoted = update.verdict.evidence.computed_here;
    // The list of files shows each part of it.
    let result = result.filter(|_| update.output_files == 0 || update.media_type != BYTES);
    html! {
        <>
            if missing > 0 {
                <p class="notice" id="result-missing">{ texts.say_with("job-result-missing", [("missing", missing.into())]) }</p>
            }
            if unvoted > 0 {
                <p class="notice" id="unvoted">{ texts.say_with("job-result-unvoted-what", [("count", unvoted.into())]) }</p>
            }
            if let Some(equal) = &update.equal_runs {
                <p class="notice" id="equal-runs">{ equal_runs_words(texts, equal) }</p>
            }
            if let Some(blob) = result.filter(|_| !is_drawn) {
                <ResultPreview blob={blob.clone()} media_type={update.media_type.clone()} is_table={is_table && has_rows(update)} {sha256}
                    {columns} chart={update.chart} />
            }
        </>
    }
}

fn equal_runs_words(texts: &Texts, equal: &EqualRuns) -> String {
    match equal {
        EqualRuns::Parameter(name) => {
            texts.say_with("job-result-equal-runs", [("name", plain(name).into())])
        }
        EqualRuns::Label(name) => {
            texts.say_with("job-result-equal-labels", [("name", plain(name).into())])
        }
        EqualRuns::RepeatedPoints(count) => {
            texts.say_with("job-result-repeated-points", [("count", (*count).into())])
        }
    }
}

/// What the programs wrote to standard error. Untrusted, so only shown as text.
fn warnings(texts: &Texts, update: &JobUpdate) -> Html {
    let warnings = &update.warnings;
    if warnings.tasks == 0 {
        return Html::default();
    }
    let text = |one: &Warning| html! { <pre tabindex="0" class="job-text" lang={lang_of_words(&one.text)}><code>{ &one.text }</code></pre> };
    html! {
        <details id="warnings">
            <summary>{ texts.say_with("job-warnings", [("count", warnings.tasks.into())]) }</summary>
            <div class="stack">
                <p class="note">{ texts.say("job-warnings-what") }</p>
                { for warnings.texts.iter().map(text) }
            </div>
        </details>
    }
}

/// Saves the bytes that were verified.
fn download(
    submitter: &Submitter,
    update: &JobUpdate,
    blob: &Blob,
    is_main: bool,
    words: String,
) -> Html {
    let name = file_name(update);
    let blob = blob.clone();
    let save = on_download(submitter, move || browser::download_blob(&name, &blob));
    let class = if is_main { "primary" } else { "quiet" };
    html! {
        <button type="button" {class} id="download" onclick={save}>
            if is_main { <Icon name={IconName::Down} /> }
            { words }
        </button>
    }
}

/// File name of the result.
pub(crate) fn file_name(update: &JobUpdate) -> String {
    let id = short_id(update.view.job_id);
    format!("result-{id}.{}", ending(&update.media_type))
}

/// Ending of files of a media type.
pub(crate) fn ending(media_type: &str) -> &'static str {
    match media_type {
        "text/plain" => "txt",
        "text/tab-separated-values" => "tsv",
        "application/json" => "json",
        "image/png" => "png",
        "image/jpeg" => "jpg",
        _ => "bin",
    }
}
