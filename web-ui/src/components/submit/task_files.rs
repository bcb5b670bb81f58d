//! Files that every task reads, and files that tasks write. Few jobs have any, so this is closed.

use super::files::take_chosen;
use super::sweep::Sweep;
use super::{PartProps, file_facts};
use crate::components::bytes::bytes;
use crate::components::file_button::FileButton;
use crate::submitter::{Submitter, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::call::Attachment;
use page_protocol::requests::form::UseTaskFiles;
use page_protocol::submit::{Draft, FileFacts, InputDraft, top_name};
use web_sys::File;
use yew::prelude::*;

#[component]
pub(super) fn TaskFiles(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let form = &props.form;
    let draft = &form.draft;
    let button = |id, text, is_for_folder| {
        let submitter = submitter.clone();
        let onchange =
            props.edit(move |draft, event: Event| add(&submitter, draft, take_chosen(&event)));
        FileButton {
            id,
            text,
            onchange,
            multiple: true,
            is_for_folder,
            note: Some("task-files-note"),
            accept: None,
        }
        .draw()
    };
    let line = |file: &FileFacts| {
        let (submitter, name) = (submitter.clone(), file.name.clone());
        let remove = props.edit(move |draft, _: MouseEvent| {
            draft.task_files.retain(|file| file.name != name);
            add(&submitter, draft, Vec::new());
        });
        chosen_line(&texts, &file.name, &bytes(&texts, file.bytes), remove)
    };
    let toggle = props.edit(|draft, _: Event| draft.output_files = !draft.output_files);
    let is_tool = form
        .program
        .as_ref()
        .is_some_and(|program| program.takes_plain_args);
    let has_sweep = match draft.input {
        InputDraft::Parameters => false,
        InputDraft::Files { .. } | InputDraft::Text { .. } if is_tool => true,
        _ => draft.has_sweep(),
    };
    // A restored draft hides nothing that it posts. Only the user closes the section again.
    let is_open = use_mut_ref(|| false);
    *is_open.borrow_mut() |=
        !draft.task_files.is_empty() || draft.output_files || (has_sweep && draft.has_sweep());
    let open = *is_open.borrow();
    let summary = if has_sweep {
        texts.say("submit-more-sweep")
    } else {
        texts.say("submit-more")
    };
    html! {
        <details id="more-files" {open}>
            <summary>{ summary }</summary>
            <div class="stack">
                <p id="task-files-note" class="note">{ texts.say("submit-more-what") }</p>
                if draft.has_python() {
                    <p id="wheels-note" class="note">{ texts.say("submit-more-wheels") }</p>
                }
                <div class="row">
                    { button("task-files", texts.say("submit-more-files"), false) }
                    { button("task-folder", texts.say("submit-more-folder"), true) }
                </div>
                if !draft.task_files.is_empty() {
                    <div>{ for draft.task_files.iter().map(line) }</div>
                }
                <label class="choice">
                    <input id="output-files" type="checkbox" checked={draft.output_files} onchange={toggle} />
                    <span>{ texts.say("submit-more-output") }</span>
                </label>
                if has_sweep {
                    <Sweep form={form.clone()} />
                }
            </div>
        </details>
    }
}

/// Adds files or a folder to the draft, in place of those of the same names, and tells the worker.
fn add(submitter: &Submitter, draft: &mut Draft, files: Vec<File>) {
    let mut added: Vec<FileFacts> = Vec::new();
    for FileFacts { name, bytes } in files.iter().map(file_facts) {
        let name = top_name(&name).to_owned();
        match added.last_mut() {
            Some(folder) if folder.name == name => folder.bytes += bytes,
            _ => added.push(FileFacts { name, bytes }),
        }
    }
    draft
        .task_files
        .retain(|old| added.iter().all(|new| new.name != old.name));
    let kept = draft
        .task_files
        .iter()
        .map(|file| file.name.clone())
        .collect();
    draft.task_files.extend(added);
    submitter.send(&UseTaskFiles {
        kept,
        added: Attachment::list(files),
    });
}

/// A chosen file or folder, with a button that removes it.
pub(super) fn chosen_line(
    texts: &Texts,
    name: &str,
    size: &str,
    remove: Callback<MouseEvent>,
) -> Html {
    let action = texts.say("submit-more-remove");
    let label = format!("{action} {name}");
    html! {
        <div class="row chosen-file" key={name}>
            <code>{ name }</code>
            <span class="note">{ size }</span>
            <button type="button" class="quiet" aria-label={label} onclick={remove}>{ action }</button>
        </div>
    }
}
