//! Offers to convert input files that are not UTF-8. The user names the encoding: a guess can be
//! wrong.

use super::PartProps;
use super::select::Select;
use crate::components::error::ErrorBox;
use crate::submitter::form::Change;
use crate::submitter::use_action;
use crate::texts::use_texts;
use page_protocol::requests::form::ConvertInput;
use page_protocol::submit::InputDraft;
use submitter_core::input::{LegacyEncoding, Remark};
use yew::prelude::*;

#[component]
pub(super) fn Convert(PartProps { form }: &PartProps) -> Html {
    let texts = use_texts();
    let action = use_action();
    let is_converting = action.is_running();
    let error = action.error();
    let chosen = use_state(|| None::<String>);
    if !matches!(form.draft.input, InputDraft::Files { .. }) {
        return Html::default();
    }
    let notes = form.split.iter().flat_map(|split| &split.notes);
    let guess = notes
        .flat_map(|note| &note.remarks)
        .find_map(|(remark, _)| match remark {
            Remark::NotUtf8(guess) => Some(guess.unwrap_or(LegacyEncoding::Windows1252)),
            _ => None,
        });
    let Some(guess) = guess else {
        return html! {
            if !form.draft.encoding.is_empty() {
                <p class="note" id="converted" role="status">{ texts.say_with("submit-converted", [("encoding", form.draft.encoding.as_str().into())]) }</p>
            }
        };
    };
    let value = (*chosen)
        .clone()
        .unwrap_or_else(|| guess.label().to_owned());
    let encoding = value.clone();
    let dispatcher = form.dispatcher();
    let onclick = Callback::from(move |_: MouseEvent| {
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
    // Labels of the WHATWG Encoding Standard.
    let options = [
        ("windows-1252", texts.say("submit-encoding-western")),
        ("windows-1250", texts.say("submit-encoding-central")),
        ("windows-1251", texts.say("submit-encoding-cyrillic")),
        ("gbk", texts.say("submit-encoding-simplified")),
        ("big5", texts.say("submit-encoding-traditional")),
        ("shift_jis", texts.say("submit-encoding-japanese")),
        ("euc-kr", texts.say("submit-encoding-korean")),
        ("macintosh", texts.say("submit-encoding-mac")),
    ];
    let options: Vec<(AttrValue, AttrValue)> = options
        .map(|(label, name)| (label.into(), format!("{name} ({label})").into()))
        .into();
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
