//! The first rows of shared data, and a button that downloads all of it.

use crate::browser;
use crate::components::bytes::bytes;
use crate::components::error::ErrorBox;
use crate::components::icon::{Icon, IconName};
use crate::submitter::{use_messages, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{
    Beginning, ErrorCode, FromSubmitter, PageError, RequestKind, SourceRequest, SourceUpdate,
    ToSubmitter,
};
use wasm_bindgen::{JsCast as _, JsValue};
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
    let submitter = use_submitter();
    let beginning = use_state(|| None::<(String, Beginning)>);
    let (progress, error) = (
        use_state(|| None::<(u64, u64)>),
        use_state(|| None::<PageError>),
    );
    let (set_beginning, set_progress, set_error) =
        (beginning.setter(), progress.setter(), error.setter());
    let is_for_excel = use_mut_ref(|| false);
    let wants_mark = is_for_excel.clone();
    use_messages(move |message, attached| match message {
        FromSubmitter::Source(SourceUpdate::Beginning { version, beginning }) => {
            set_beginning.set(Some((version.clone(), beginning.clone())));
            set_error.set(None);
        }
        FromSubmitter::Source(SourceUpdate::Downloading {
            done_bytes,
            total_bytes,
        }) => {
            set_progress.set(Some((*done_bytes, *total_bytes)));
            set_error.set(None);
        }
        FromSubmitter::Source(SourceUpdate::Downloaded { file_name }) => {
            let marked = wants_mark
                .take()
                .then(|| with_byte_order_mark(attached))
                .flatten();
            browser::download_blob(
                file_name,
                marked.as_ref().unwrap_or(attached.unchecked_ref()),
            );
            set_progress.set(None);
        }
        FromSubmitter::Failed {
            what: RequestKind::Content,
            error,
        } => {
            set_progress.set(None);
            set_error.set(Some(error.clone()).filter(|error| error.code != ErrorCode::Stopped));
        }
        _ => {}
    });
    {
        let submitter = submitter.clone();
        use_effect_with(version.clone(), move |version| {
            submitter.send(&ToSubmitter::Source(SourceRequest::Preview {
                version: version.clone(),
            }));
        });
    }
    let (label, message) = match *progress {
        Some(_) => (texts.say("data-download-stop"), ToSubmitter::StopRun),
        None => (
            texts.say_with("data-download", [("size", bytes(&texts, *size).into())]),
            ToSubmitter::Source(SourceRequest::Download {
                version: version.clone(),
            }),
        ),
    };
    let download = |for_excel: bool| {
        let (is_for_excel, send) = (is_for_excel.clone(), submitter.on_click(message.clone()));
        Callback::from(move |event: MouseEvent| {
            is_for_excel.replace(for_excel);
            send.emit(event);
        })
    };
    let is_table = matches!(*beginning, Some((_, Beginning::Table(_))));
    html! {
        <section class="stack" aria-labelledby="content-heading">
            <div class="ends">
                <h2 id="content-heading">{ texts.say("data-content") }</h2>
                <div class="row">
                    <button type="button" id="download-source" onclick={download(false)}><Icon name={IconName::Down} />{ label }</button>
                    if is_table && progress.is_none() {
                        <button type="button" id="download-for-excel" class="quiet" onclick={download(true)}>{ texts.say("data-download-excel") }</button>
                    }
                </div>
            </div>
            if let Some((done, total)) = *progress {
                <progress aria-labelledby="content-heading" max={total.max(1).to_string()} value={done.to_string()} />
            }
            if let Some(error) = (*error).clone() {
                <ErrorBox {error} is_final=true />
            } else if let Some((_, beginning)) = beginning.as_ref().filter(|(of, _)| of == version) {
                { first_rows(&texts, beginning) }
            } else {
                <p class="note" role="status">{ texts.say("data-loading") }</p>
            }
        </section>
    }
}

/// Published tables have no such mark. Excel needs it to open a CSV file as UTF-8 ("Opening CSV
/// UTF-8 files correctly in Excel" in Microsoft's support pages).
fn with_byte_order_mark(file: &JsValue) -> Option<Blob> {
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
