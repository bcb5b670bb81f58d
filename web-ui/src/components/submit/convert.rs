//! Offers to convert input files that are not UTF-8. The user names the encoding: a guess can be
//! wrong.

use super::PartProps;
use super::select::Select;
use crate::components::error::ErrorBox;
use crate::submitter::form::Change;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::use_texts;
use page_protocol::submit::{FromSubmitter, InputDraft, PageError, RequestKind, ToSubmitter};
use shared::job::input::{LegacyEncoding, Remark};
use yew::prelude::*;

#[component]
pub(super) fn Convert(PartProps { form }: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let chosen = use_state(|| None::<String>);
    let (is_converting, error) = (use_state(|| false), use_state(|| None::<PageError>));
    let (set_converting, set_error) = (is_converting.setter(), error.setter());
    use_messages(move |message, _| {
        let error = match message {
            FromSubmitter::Converted { .. } => None,
            FromSubmitter::Failed {
                what: RequestKind::Convert,
                error,
            } => Some(error.clone()),
            _ => return,
        };
        set_converting.set(false);
        set_error.set(error);
    });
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
    let (encoding, set_converting) = (value.clone(), is_converting.setter());
    let dispatcher = form.dispatcher();
    let onclick = Callback::from(move |_: MouseEvent| {
        dispatcher.dispatch(Change::Convert);
        set_converting.set(true);
        submitter.send(&ToSubmitter::ConvertInput {
            encoding: encoding.clone(),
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
                <button type="button" id="convert" disabled={*is_converting} {onclick}>{ texts.say("submit-convert") }</button>
                if *is_converting {
                    <span class="note" role="status">{ texts.say("submit-converting") }</span>
                }
            </div>
            if let Some(error) = (*error).clone() {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}
