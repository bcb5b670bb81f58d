//! The field for the job's common file.

use super::{PartProps, chosen_files, file_facts};
use crate::components::bytes::bytes;
use crate::components::file_button::FileButton;
use crate::submitter::form::Change;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use shared::page::submit::ToSubmitter;
use wasm_bindgen::JsValue;
use yew::prelude::*;

/// Shows nothing for the user's own function, which is the common file itself.
#[component]
pub(super) fn SharedFile(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let form = &props.form;
    if form.draft.own_function().is_some() {
        return Html::default();
    }
    let onchange = {
        let form = form.clone();
        Callback::from(move |event: Event| {
            let files = chosen_files(&event.target_unchecked_into());
            let facts = files.first().map(file_facts);
            let files: Vec<JsValue> = files.into_iter().take(1).map(JsValue::from).collect();
            submitter.send_with_files(&ToSubmitter::CommonFile, &files);
            form.dispatch(Change::Common(facts));
        })
    };
    let choose = FileButton {
        id: "common",
        text: texts.say("submit-common"),
        onchange,
        note: Some("common-note"),
        ..FileButton::default()
    };
    html! {
        <div class="field">
            <div class="row">{ choose.draw() }</div>
            <span id="common-note" class="note">
                { texts.say("submit-common-what") }
                if let Some(file) = &form.common {
                    { format!(" {} · {}", file.name, bytes(&texts, file.bytes)) }
                }
            </span>
        </div>
    }
}
