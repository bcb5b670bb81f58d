//! The files of a result, each with its input's name and a preview.

use super::download::on_download;
use crate::browser;
use crate::components::bytes::bytes;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::components::object_url::use_image_url;
use crate::submitter::{Latest, use_answer, use_submitter};
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::call::Attachment;
use page_protocol::requests::job::ListOutputFiles;
use page_protocol::submit::{FILES_PER_PAGE, FilePreview, FilesPage, ListedFile, ResultState};
use web_sys::Blob;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct FileListProps {
    /// Number of files in the zip.
    pub(super) count: usize,
    /// The files of another result are asked for again.
    pub(super) result: ResultState,
}

#[component]
pub(super) fn FileList(FileListProps { count, result }: &FileListProps) -> Html {
    let texts = use_texts();
    let wanted = use_state_eq(|| 0_usize);
    let request = ListOutputFiles { first: *wanted };
    let Latest { answer, error } = use_answer(Some(request), result.clone());
    let listed = answer.as_deref();
    let place = use_node_ref();
    let first = listed.map(|(page, _)| page.first);
    let pressed = use_focus_after_press(place.clone(), first);
    let setter = wanted.setter();
    let turn = Callback::from(move |first: usize| {
        pressed.emit(());
        setter.set(first);
    });
    let item = |(file, Attachment(blob)): (&ListedFile, &Attachment)| html! { <FileItem key={file.path.clone()} file={file.clone()} blob={blob.clone()} /> };
    html! {
        <div id="result-files" class="stack" tabindex="-1" ref={place}>
            if let Some((page, blobs)) = listed {
                <ul class="result-files" role="list">{ for page.files.iter().zip(blobs).map(item) }</ul>
                if page.files.len() < page.count {
                    { turning(&texts, page, &turn) }
                }
                if page.count < *count {
                    <p class="note">{ texts.say("job-files-printed") }</p>
                }
            } else if error.is_none() {
                <p class="note" role="status">{ texts.say("job-preview-loading") }</p>
            }
            if let Some(error) = error {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}

/// Which files these are, and buttons for others.
fn turning(texts: &Texts, page: &FilesPage, turn: &Callback<usize>) -> Html {
    let (first, next, count) = (page.first, page.first + page.files.len(), page.count);
    let to = |first: usize| turn.reform(move |_: MouseEvent| first);
    html! {
        <div class="row">
            <p class="note" role="status">{ texts.say_with("job-files-shown", [("from", (first + 1).into()), ("to", next.into()), ("count", count.into())]) }</p>
            if first > 0 {
                <button type="button" onclick={to(first.saturating_sub(FILES_PER_PAGE))}>{ texts.say("job-files-previous") }</button>
            }
            if next < count {
                <button type="button" id="next-files" onclick={to(next)}>{ texts.say("job-files-next") }</button>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct FileItemProps {
    file: ListedFile,
    blob: Blob,
}

/// Its name is a button that saves it.
#[component]
fn FileItem(FileItemProps { file, blob }: &FileItemProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let picture = match &file.preview {
        FilePreview::Picture { media_type } => Some(media_type.as_str()),
        FilePreview::Text(_) | FilePreview::Nothing => None,
    };
    let url = use_image_url(picture.and(Some(blob)), picture.unwrap_or_default());
    let save = {
        let name = file.path.rsplit('/').next().unwrap_or_default().to_owned();
        let blob = blob.clone();
        on_download(&submitter, move || browser::download_blob(&name, &blob))
    };
    let label = texts.say_with("job-files-save", [("name", file.path.as_str().into())]);
    html! {
        <li>
            if let Some(url) = url {
                <img src={url} alt={texts.say("job-preview-image")} />
            } else if let FilePreview::Text(text) = &file.preview {
                <pre tabindex="0" class="job-text" lang={lang_of_words(text)}><code>{ text }</code></pre>
            } else {
                <p class="no-preview note">{ texts.say("job-files-no-preview") }</p>
            }
            <button type="button" class="quiet" aria-label={label} onclick={save}><code>{ &file.path }</code></button>
            <p class="note">
                { bytes(&texts, file.size_bytes) }
                if !file.input.is_empty() {
                    { " · " }{ texts.say("job-files-input") }{ " " }<code>{ &file.input }</code>
                }
            </p>
        </li>
    }
}
