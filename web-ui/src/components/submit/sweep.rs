//! Parameters of a sweep: typed, or in a table.

use super::files::take_chosen;
use super::task_files::chosen_line;
use super::workbooks::{Tables, kept_note, use_workbooks};
use super::{PartProps, input_value};
use crate::components::file_button::FileButton;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::call::Attachment;
use page_protocol::requests::form::UseSweepFile;
use web_sys::File;
use yew::prelude::*;

const EXAMPLE: &str = "rate=0.1..0.4:0.1\nkind=fast,exact\nseed=1..100";

#[component]
pub(super) fn Sweep(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let draft = &props.form.draft;
    let oninput = props.edit(|draft, event: InputEvent| draft.sweep = input_value(&event));
    let on_ready = props.edit(move |draft, mut tables: Tables| {
        let file = tables.files.pop();
        draft.sweep_file = file.as_ref().map(File::name);
        draft.sweep_sheet = tables.sheet;
        if draft.sheet.is_empty() || tables.hidden_cells.is_some() {
            draft.hidden_cells = tables.hidden_cells;
        }
        if let Some(file) = file {
            submitter.send(&UseSweepFile(Attachment::new(file)));
        }
    });
    let workbooks = use_workbooks("sweep-sheet".to_owned(), true, on_ready);
    let choose = FileButton {
        id: "sweep-file",
        text: texts.say("submit-sweep-file"),
        onchange: workbooks.choose.reform(|event: Event| take_chosen(&event)),
        note: Some("sweep-file-note"),
        ..FileButton::default()
    };
    let remove = workbooks.choose.reform(|_: MouseEvent| Vec::new());
    let is_tool = props.form.program.is_some() && draft.own_function().is_none();
    let how = is_tool.then(|| texts.say_with("submit-sweep-tool", [("braces", "{rate}".into())]));
    html! {
        <>
            <div class="field">
                <label for="sweep">{ texts.say("submit-sweep") }</label>
                <textarea id="sweep" rows="3" value={draft.sweep.clone()} placeholder={EXAMPLE} {oninput}
                    spellcheck="false" aria-describedby="sweep-note" />
                <span id="sweep-note" class="note">{ texts.say("submit-sweep-what") }{ " " }{ how }</span>
            </div>
            <div class="field">
                <div class="row">{ choose.draw() }</div>
                <span id="sweep-file-note" class="note">{ texts.say("submit-sweep-file-what") }</span>
                if let Some(name) = &draft.sweep_file {
                    { chosen_line(&texts, name, "", remove) }
                }
            </div>
            { workbooks.view.unwrap_or_else(|| kept_note(&texts, &draft.sweep_sheet)) }
        </>
    }
}
