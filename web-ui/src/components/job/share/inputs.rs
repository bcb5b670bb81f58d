//! Shares the inputs of a job. The choice comes below the list of what readers get.

use super::expiry::use_days;
use crate::components::audience::{Audience, Subject};
use crate::components::bytes::bytes;
use crate::components::copy::CopyField;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::job::InputAccess;
use page_protocol::submit::InputList;
use shared::api::public::{InputReaders, SharedInputs};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct InputSharingProps {
    /// Address of the job's page, as others open it.
    pub(super) page: AttrValue,
    /// `None` if the inputs have expired.
    pub(super) list: Option<InputList>,
    pub(super) shared: SharedInputs,
    /// Whether everybody may see the result.
    pub(super) is_public: bool,
    /// Whether the last request has failed.
    pub(super) has_failed: bool,
    pub(super) on_change: Callback<InputAccess>,
}

#[component]
pub(super) fn InputSharing(props: &InputSharingProps) -> Html {
    let texts = use_texts();
    let shared = &props.shared;
    let (days, days_field) = use_days("inputs-days");
    // `None` until the submitter chooses.
    let chosen = use_state(|| None::<InputReaders>);
    let reset = chosen.setter();
    use_effect_with(shared.readers, move |_| reset.set(None));
    let readers = (*chosen).unwrap_or(shared.readers);
    let is_wrong = days.is_err() && readers != InputReaders::Nobody;
    let days = days.unwrap_or_default();
    let option = |value: InputReaders, id: &'static str, name: String| {
        let setter = chosen.setter();
        let onchange = Callback::from(move |_: Event| setter.set(Some(value)));
        let checked = value == readers;
        let disabled = value == InputReaders::Everybody && !props.is_public;
        html! {
            <label class="choice">
                <input type="radio" name="input-readers" {id} {checked} {disabled} {onchange} />
                <span>{ name }</span>
            </label>
        }
    };
    let sent = use_state(|| None::<(InputReaders, Option<u32>)>);
    let is_saved = *sent == Some((readers, days)) && readers == shared.readers && !props.has_failed;
    let onsubmit = props.on_change.reform(move |event: SubmitEvent| {
        event.prevent_default();
        sent.set(Some((readers, days)));
        let days = if readers == InputReaders::Nobody {
            None
        } else {
            days
        };
        InputAccess::Set { readers, days }
    });
    html! {
        <details id="share-inputs">
            <summary>{ texts.say("inputs-heading") }{ " " }<small>{ texts.say("inputs-heading-what") }</small></summary>
            <form class="stack" {onsubmit}>
                if let Some(list) = &props.list { { visible(&texts, list) } }
                <fieldset>
                    <legend>{ texts.say("inputs-readers") }</legend>
                    { option(InputReaders::Nobody, "inputs-nobody", texts.say("inputs-nobody")) }
                    { option(InputReaders::Link, "inputs-link", texts.say("inputs-link")) }
                    { option(InputReaders::Everybody, "inputs-everybody", texts.say("inputs-everybody")) }
                    if !props.is_public {
                        <p class="note">{ texts.say("inputs-needs-public") }</p>
                    }
                </fieldset>
                if readers != InputReaders::Nobody {
                    { days_field }
                    if shared.expires_at_ms.is_some() {
                        <p class="note">{ texts.say("job-share-days-kept") }</p>
                    }
                }
                <Audience id="inputs-audience" of={Subject::Inputs(readers)} />
                <div class="row">
                    <button type="submit" id="apply-readers" disabled={is_wrong}>{ texts.say("job-shown-save") }</button>
                    <span role="status">if is_saved && !is_wrong { { texts.say("job-saved") } }</span>
                </div>
                if let Some(link) = &shared.link {
                    <CopyField id="inputs-address" label={texts.say("inputs-address")} value={format!("{}#{link}", props.page)} />
                }
            </form>
        </details>
    }
}

/// What readers get.
fn visible(texts: &Texts, list: &InputList) -> Html {
    let data = list.data_bytes.map(|size| bytes(texts, size));
    html! {
        <div class="notice tight" id="inputs-visible">
            <p>{ texts.say("inputs-visible") }</p>
            <ul>
                if let Some(size) = data {
                    <li>{ texts.say_with("inputs-data", [("size", size.into())]) }</li>
                }
                if list.has_common {
                    <li>{ texts.say("inputs-common") }</li>
                }
                { for list.files.iter().map(|file| html! {
                    <li><code>{ &file.name }</code>{ " · " }{ bytes(texts, file.bytes) }</li>
                }) }
                if list.more_files > 0 {
                    <li>{ texts.say_with("inputs-more-files", [("count", list.more_files.into())]) }</li>
                }
                <li>{ texts.say("inputs-result") }</li>
            </ul>
            if list.is_over_source {
                <p>{ texts.say("inputs-source") }</p>
            }
            <p>{ texts.say("inputs-kept") }</p>
        </div>
    }
}
