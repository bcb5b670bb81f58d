//! Input files: chosen or dropped, one by one or as a folder.

mod dropped;

use super::workbooks::{Tables, keeps_bytes, kept_note, use_workbooks};
use super::{PartProps, chosen_files, file_facts, listed_files};
use crate::browser::property;
use crate::components::bytes::bytes;
use crate::components::events::on_drag;
use crate::components::file_button::FileButton;
use crate::components::icon::{IconName, state_mark};
use crate::components::ledger::joined;
use crate::submitter::form::{Change, Form};
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use js_sys::Array;
use page_protocol::call::Attachment;
use page_protocol::requests::form::UseInputFiles;
use page_protocol::submit::{ErrorCode, FileFacts, InputDraft};
use submitter_core::input::is_system_file;
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

/// Files whose names are shown.
const SHOWN_NAMES: usize = 3;

/// Files, and the name of the folder that all of them are from.
type Chosen = (Vec<File>, Option<String>);

#[component]
pub(super) fn Files(props: &PartProps) -> Html {
    let texts = use_texts();
    let is_over = use_state(|| false);
    let form = &props.form;
    let (take, sheets) = use_tables(props);
    let choose = take.reform(|event: Event| {
        let field: HtmlInputElement = event.target_unchecked_into();
        without_system_files(chosen_files(&field))
    });
    let over = |is| on_drag(is_over.setter(), is);
    let leave = over(false);
    // A disabled form still gets drops.
    let is_posting = form.submitting.is_some();
    let drop = Callback::from(move |event: DragEvent| {
        leave.emit(event.clone());
        let Some(data) = event.data_transfer().filter(|_| !is_posting) else {
            return;
        };
        let entries = dropped::entries(&data);
        if !entries.is_empty() {
            let take = take.clone();
            spawn_local(async move { take.emit(dropped::files_below(entries).await) });
        } else if let Some(files) = data.files().filter(|files| files.length() > 0) {
            take.emit((listed_files(&files), None));
        }
    });
    let files = FileButton {
        id: "files",
        text: texts.say("submit-files-choose"),
        onchange: choose.clone(),
        multiple: true,
        ..FileButton::default()
    };
    let folder = FileButton {
        id: "folder",
        text: texts.say("submit-folder-choose"),
        onchange: choose,
        is_for_folder: true,
        ..FileButton::default()
    };
    let class = classes!(
        "drop",
        (!form.files.is_empty()).then_some("filled"),
        is_over.then_some("drop-over")
    );
    html! {
        <div {class} ondragover={over(true)} ondragleave={over(false)} ondrop={drop}>
            if !form.files.is_empty() {
                <p id="files-note">{ files_summary(&texts, &form.files, form.folder.clone()) }</p>
            }
            <div class="row">
                { files.draw() }
                { folder.draw() }
            </div>
            <p class="note">{ texts.say("submit-files-drop") }</p>
            { sheets.unwrap_or_else(|| kept_note(&texts, &form.draft.sheet)) }
        </div>
    }
}

/// Like [`use_take`], but a workbook becomes a table first. Also returns the choice of its sheet.
#[hook]
fn use_tables(props: &PartProps) -> (Callback<Chosen>, Option<Html>) {
    let texts = use_texts();
    let take = use_take(&props.form);
    let folder = use_mut_ref(|| None::<String>);
    let on_ready = {
        let (folder, known) = (folder.clone(), props.form.draft.sheet.clone());
        let set_sheet = props.edit(|draft, tables: Tables| {
            draft.sheet = tables.sheet;
            draft.hidden_cells = tables.hidden_cells;
        });
        Callback::from(move |tables: Tables| {
            if tables.sheet != known {
                set_sheet.emit(tables.clone());
            }
            let folder = folder.borrow().clone();
            take.emit((tables.files, folder));
        })
    };
    let is_table = !gets_bytes(&props.form);
    let workbooks = use_workbooks("files-sheet".to_owned(), is_table, on_ready);
    let choose = workbooks.choose.reform(move |(files, name): Chosen| {
        folder.replace(name);
        files
    });
    let advice = workbooks
        .offers_sheets
        .then(|| other_sheet(&texts, &props.form));
    let view = workbooks
        .view
        .map(|view| html! { <>{ view }{ advice.unwrap_or_default() }</> });
    (choose, view)
}

/// Points to the choice of a sheet if the one that was read cannot be split. It may be a cover.
fn other_sheet(texts: &Texts, form: &Form) -> Html {
    let sheet = form.draft.sheet.as_str();
    let error = form.error.as_ref();
    if sheet.is_empty() || error.is_none_or(|error| error.code != ErrorCode::Split) {
        return Html::default();
    }
    let words = texts.say_with("sheet-try-another", [("sheet", sheet.into())]);
    html! { <p id="other-sheet" class="notice">{ words }</p> }
}

/// Whether tasks get the files unchanged (`submitter::input::default_split`).
fn gets_bytes(form: &Form) -> bool {
    let draft = &form.draft;
    match (&draft.input, &form.program) {
        (InputDraft::Files { split }, _) if !split.trim().is_empty() => keeps_bytes(split),
        (_, Some(program)) => {
            (program.takes_plain_args && draft.tool_command().has_braces())
                || program.default_split.as_deref().is_some_and(keeps_bytes)
        }
        (_, None) => false,
    }
}

/// A callback that makes files the input.
#[hook]
fn use_take(form: &UseReducerHandle<Form>) -> Callback<Chosen> {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    Callback::from(move |(chosen, folder): Chosen| {
        // Sorted by name. The standard library's sort would add some kB to the page.
        let mut sorted: Vec<(String, File)> = Vec::new();
        for file in chosen {
            let name = file.name();
            let at = sorted.partition_point(|(other, _)| *other <= name);
            sorted.insert(at, (name, file));
        }
        let files = sorted.iter().map(|(_, file)| file_facts(file)).collect();
        let sent = Attachment::list(sorted.into_iter().map(|(_, file)| file));
        submitter.send(&UseInputFiles(sent));
        dispatcher.dispatch(Change::Files { files, folder });
    })
}

/// Leaves out system files, as the command line does, if the files are from a folder.
fn without_system_files(mut files: Vec<File>) -> Chosen {
    // Empty for files that were chosen themselves.
    let path = |file: &File| {
        property(file, "webkitRelativePath")
            .as_string()
            .unwrap_or_default()
    };
    let first = files.first().map_or_default(path);
    let folder = first.split_once('/').map(|(folder, _)| folder.to_owned());
    files.retain(|file| !path(file).split('/').skip(1).any(is_system_file));
    let files = files.into_iter().map(|file| with_path(&path(&file), file));
    (files.collect(), folder)
}

/// The files of a field, named by their paths. Empties it, so that they can be chosen again.
pub(super) fn take_chosen(event: &Event) -> Vec<File> {
    let field: HtmlInputElement = event.target_unchecked_into();
    let (files, _) = without_system_files(chosen_files(&field));
    field.set_value("");
    files
}

/// Names a file of a folder by its path. Messages and storage keep a file's name, but need not keep
/// its folder (File API, serialization steps of `File`).
fn with_path(path: &str, file: File) -> File {
    if !path.contains('/') {
        return file;
    }
    File::new_with_blob_sequence(&Array::of1(&file), path).unwrap_or(file)
}

/// The first names or that of their folder, and how much they are.
pub(crate) fn files_summary(texts: &Texts, files: &[FileFacts], folder: Option<String>) -> Html {
    let is_folder = folder.is_some();
    let mut names = folder.unwrap_or_else(|| {
        let names = files.iter().take(SHOWN_NAMES).map(|file| &*file.name);
        joined(texts, &names.collect::<Vec<_>>())
    });
    let more = files.len().saturating_sub(SHOWN_NAMES);
    if !is_folder && more > 0 {
        let more = texts.say_with("submit-files-more", [("count", more.into())]);
        names = format!("{names} {more}");
    }
    let size = bytes(texts, files.iter().map(|file| file.bytes).sum());
    let chosen = texts.say_with(
        "submit-files-chosen",
        [("count", files.len().into()), ("size", size.into())],
    );
    html! {
        <>
            { state_mark(IconName::Done, &names) }<br />
            { chosen }
        </>
    }
}
