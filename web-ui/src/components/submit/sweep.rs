//! Parameters of a sweep: typed, or in a CSV file.

use super::files::take_chosen;
use super::task_files::chosen_line;
use super::{PartProps, input_value};
use crate::components::file_button::FileButton;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use shared::page::submit::ToSubmitter;
use yew::prelude::*;

const EXAMPLE: &str = "rate=0.1,0.2,0.5\nseed=1..100";

#[component]
pub(super) fn Sweep(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let draft = &props.form.draft;
    let oninput = props.edit(|draft, event: InputEvent| draft.sweep = input_value(&event));
    let choose = FileButton {
        id: "sweep-file",
        text: texts.say("submit-sweep-file"),
        onchange: props.edit(move |draft, event: Event| {
            if let Some(file) = take_chosen(&event).pop() {
                draft.sweep_file = Some(file.name());
                submitter.send_with_files(&ToSubmitter::SweepFile, &[file.into()]);
            }
        }),
        note: Some("sweep-file-note"),
        ..FileButton::default()
    };
    let remove = props.edit(|draft, _: MouseEvent| draft.sweep_file = None);
    let how = if draft.own_function().is_some() {
        texts.say("submit-sweep-function")
    } else {
        texts.say_with("submit-sweep-tool", [("braces", "{rate}".into())])
    };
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
        </>
    }
}
