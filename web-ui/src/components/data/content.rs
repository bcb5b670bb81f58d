//! The first rows of shared data, and a button that downloads all of it.

use crate::browser;
use crate::components::bytes::bytes;
use crate::components::error::{ErrorBox, english_details};
use crate::components::icon::{Icon, IconName};
use crate::polling::{spawn_effect, use_task};
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use futures_util::StreamExt as _;
use page_protocol::call::ByteProgress;
use page_protocol::requests::data::{Download, DownloadVersion, PreviewVersion};
use page_protocol::submit::{Beginning, ErrorCode, PageError};
use web_sys::Blob;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ContentProps {
    /// `NAME@VERSION`, which this browser may read.
    pub(crate) version: String,
    pub(crate) size: u64,
}

#[component]
pub(crate) fn Content(ContentProps { version, size }: &ContentProps) -> Html {
    let texts = use_texts();
    let beginning = use_beginning(version);
    let (state, download) = use_download(version);
    let is_downloading = matches!(state, DownloadState::Running(_));
    let label = if is_downloading {
        texts.say("data-download-stop")
    } else {
        texts.say_with("data-download", [("size", bytes(&texts, *size).into())])
    };
    let download = |for_excel: bool| download.reform(move |_: MouseEvent| for_excel);
    let is_table = matches!(beginning, Some(Ok(Beginning::Table(_))));
    html! {
        <section class="stack" aria-labelledby="content-heading">
            <div class="ends">
                <h2 id="content-heading">{ texts.say("data-content") }</h2>
                <div class="row">
                    <button type="button" id="download-source" onclick={download(false)}><Icon name={IconName::Down} />{ label }</button>
                    if is_table && !is_downloading {
                        <button type="button" id="download-for-excel" class="quiet" onclick={download(true)}>{ texts.say("data-download-excel") }</button>
                    }
                </div>
            </div>
            if let DownloadState::Running(ByteProgress { done, total }) = state {
                <progress aria-labelledby="content-heading" max={total.max(1).to_string()} value={done.to_string()} />
            }
            if let DownloadState::Failed(error) = state {
                { reading_error(&texts, error) }
            } else if let Some(Err(error)) = beginning {
                { reading_error(&texts, error) }
            } else if let Some(Ok(beginning)) = &beginning {
                { first_rows(&texts, beginning) }
            } else {
                <p class="note" role="status">{ texts.say("data-loading") }</p>
            }
        </section>
    }
}

/// Why data that the page has offered cannot be read.
pub(super) fn reading_error(texts: &Texts, error: PageError) -> Html {
    let is_withheld = matches!(
        error.code,
        ErrorCode::NotFound | ErrorCode::NotApproved | ErrorCode::Refused
    );
    html! {
        if is_withheld {
            <div class="problem withheld" role="alert">
                <p>{ texts.say("access-data-withheld") }</p>
                { english_details(texts, &error.detail) }
            </div>
        } else {
            <ErrorBox {error} is_final=true />
        }
    }
}

/// The first rows of this version. `None` until the worker has answered.
#[hook]
fn use_beginning(version: &str) -> Option<Result<Beginning, PageError>> {
    let submitter = use_submitter();
    let beginning = use_state(|| None);
    let setter = beginning.setter();
    use_effect_with(version.to_owned(), move |version| {
        setter.set(None);
        let call = submitter.call(&PreviewVersion {
            version: version.clone(),
        });
        spawn_effect(Box::pin(async move { setter.set(Some(call.await)) }))
    });
    (*beginning).clone()
}

#[derive(Clone)]
enum DownloadState {
    Idle,
    Running(ByteProgress),
    Failed(PageError),
}

/// The state of the download, and a callback that starts or stops it. That gets whether the file is
/// for Excel.
#[hook]
fn use_download(version: &str) -> (DownloadState, Callback<bool>) {
    let submitter = use_submitter();
    let task = use_task();
    let state = use_state(|| DownloadState::Idle);
    let shown = (*state).clone();
    let version = version.to_owned();
    let toggle = Callback::from(move |for_excel: bool| {
        if matches!(*state, DownloadState::Running(_)) {
            task.cancel();
            return state.set(DownloadState::Idle);
        }
        let mut call = submitter.call(&DownloadVersion {
            version: version.clone(),
        });
        let setter = state.setter();
        task.start(async move {
            while let Some(progress) = call.next().await {
                setter.set(DownloadState::Running(progress));
            }
            match call.await {
                Ok(download) => {
                    save(download, for_excel);
                    setter.set(DownloadState::Idle);
                }
                Err(error) => setter.set(DownloadState::Failed(error)),
            }
        });
    });
    (shown, toggle)
}

fn save(Download { file, file_name }: Download, for_excel: bool) {
    let mut file = file.0;
    if for_excel {
        file = with_byte_order_mark(&file).unwrap_or(file);
    }
    browser::download_blob(&file_name, &file);
}

/// Published tables have no such mark. Excel needs it to open a CSV file as UTF-8 ("Opening CSV
/// UTF-8 files correctly in Excel" in Microsoft's support pages).
fn with_byte_order_mark(file: &Blob) -> Option<Blob> {
    Blob::new_with_str_sequence(&js_sys::Array::of2(&"\u{feff}".into(), file)).ok()
}

fn first_rows(texts: &Texts, beginning: &Beginning) -> Html {
    match beginning {
        Beginning::Bytes => {
            html! { <p class="note" id="first-rows">{ texts.say("data-content-bytes") }</p> }
        }
        Beginning::Lines(text) => {
            html! { <pre tabindex="0" class="job-text" id="first-rows"><code>{ text }</code></pre> }
        }
        Beginning::Table(rows) => {
            let name = |(name, number): (&String, u32)| {
                html! {
                    <th scope="col">{ if name.is_empty() { texts.say_with("job-rows-column", [("number", number.into())]) } else { name.clone() } }</th>
                }
            };
            let row = |cells: &Vec<String>| html! { <tr>{ for cells.iter().map(|cell| html! { <td>{ cell }</td> }) }</tr> };
            html! {
                <div class="result-table" id="first-rows" tabindex="0" role="region" aria-label={texts.say("data-rows-label")}>
                    <table class="dense stay">
                        <thead><tr>{ for rows.iter().take(1).flatten().zip(1..).map(name) }</tr></thead>
                        <tbody>{ for rows.iter().skip(1).map(row) }</tbody>
                    </table>
                </div>
            }
        }
    }
}
