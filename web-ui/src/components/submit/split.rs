//! How the input is split into tasks. Rarely changed: each program has a default.

use super::{PartProps, input_value};
use crate::submitter::form::Form;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{InputDraft, RANGE};
use yew::prelude::*;

/// Shows nothing for published data, which its owner has split, and without data.
#[component]
pub(super) fn Split(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let oninput = props.edit(|draft, event: InputEvent| match &mut draft.input {
        InputDraft::Files { split } | InputDraft::Text { split, .. } => {
            *split = input_value(&event);
        }
        InputDraft::Range { chunk, .. } => *chunk = input_value(&event),
        InputDraft::Source { .. } | InputDraft::Parameters => {}
    });
    let program = form.program.as_deref();
    match &form.draft.input {
        InputDraft::Files { split } | InputDraft::Text { split, .. } => {
            let default = program.and_then(|program| program.default_split.clone());
            html! {
                <div class="field">
                    <label for="split">{ texts.say("submit-split") }</label>
                    <input id="split" type="text" value={split.clone()} placeholder={default.unwrap_or_default()} {oninput}
                        spellcheck="false" autocomplete="off" aria-describedby="split-note" />
                    <span id="split-note" class="note">{ texts.say("submit-split-what") }{ accepted(&texts, form) }</span>
                </div>
            }
        }
        InputDraft::Range { chunk, .. } => {
            let default = program.and_then(|program| program.default_chunk);
            let default = default.map(|chunk| chunk.to_string());
            html! {
                <div class="field">
                    <label for="range-chunk">{ texts.say("submit-range-chunk") }</label>
                    <input id="range-chunk" type="text" inputmode="numeric" value={chunk.clone()} placeholder={default.unwrap_or_default()}
                        {oninput} autocomplete="off" />
                </div>
            }
        }
        InputDraft::Source { .. } | InputDraft::Parameters => Html::default(),
    }
}

/// The kinds of split that the program takes.
fn accepted(texts: &Texts, form: &Form) -> Html {
    let kinds = form.program.iter().flat_map(|program| &program.splits);
    let kinds: Vec<&str> = kinds
        .map(String::as_str)
        .filter(|kind| *kind != RANGE)
        .collect();
    if kinds.is_empty() {
        return Html::default();
    }
    html! {
        <>{ " " }{ texts.say("submit-split-takes") }{ " " }<code>{ kinds.join(", ") }</code></>
    }
}
