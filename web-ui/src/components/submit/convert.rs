//! Offers to convert input files that are not UTF-8. The user names the encoding: a guess can be
//! wrong.

use super::PartProps;
use super::doubts::{encoding_options, likely_encoding};
use super::select::Select;
use crate::components::error::ErrorBox;
use crate::submitter::form::Change;
use crate::submitter::use_action;
use crate::texts::use_texts;
use page_protocol::requests::form::ConvertInput;
use page_protocol::submit::InputDraft;
use submitter_core::input::UNCHANGED_ENCODING;
use yew::prelude::*;

#[component]
pub(super) fn Convert(props: &PartProps) -> Html {
    let form = &props.form;
    let texts = use_texts();
    let action = use_action();
    let is_converting = action.is_running();
    let error = action.error();
    let chosen = use_state(|| None::<String>);
    if !matches!(form.draft.input, InputDraft::Files { .. }) {
        return Html::default();
    }
    let Some(guess) = form.error.as_ref().and_then(likely_encoding) else {
        return html! {
            if !form.draft.encoding.is_empty() && form.draft.encoding != UNCHANGED_ENCODING {
                <p class="note" id="converted" role="status">{ texts.say_with("submit-converted", [("encoding", form.draft.encoding.as_str().into())]) }</p>
            }
        };
    };
    let value = (*chosen).clone().unwrap_or_else(|| guess.to_owned());
    let encoding = value.clone();
    let dispatcher = form.dispatcher();
    let keep_bytes = props.edit(|draft, ()| UNCHANGED_ENCODING.clone_into(&mut draft.encoding));
    let onclick = Callback::from(move |_: MouseEvent| {
        if encoding == UNCHANGED_ENCODING {
            return keep_bytes.emit(());
        }
        dispatcher.dispatch(Change::Convert);
        let encoding = encoding.clone();
        let request = ConvertInput {
            encoding: encoding.clone(),
        };
        let dispatcher = dispatcher.clone();
        action.run_then(&request, move |files| {
            dispatcher.dispatch(Change::Converted { encoding, files });
        });
    });
    let options = encoding_options(&texts);
    let on_choose = Callback::from(move |label| chosen.set(Some(label)));
    html! {
        <div class="field">
            <label for="encoding">{ texts.say("submit-encoding") }</label>
            <div class="row">
                <Select id="encoding" {value} {options} {on_choose} />
                <button type="button" id="convert" disabled={is_converting} {onclick}>{ texts.say("submit-convert") }</button>
                if is_converting {
                    <span class="note" role="status">{ texts.say("submit-converting") }</span>
                }
            </div>
            if let Some(error) = error {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}
