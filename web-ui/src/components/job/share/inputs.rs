//! Shares the inputs of a job. The choice comes below the list of what readers get.

use super::expiry::{expiry_in_words, use_days};
use crate::components::bytes::bytes;
use crate::components::copy::CopyField;
use crate::components::error::ErrorBox;
use crate::components::events::on_toggle;
use crate::route::Route;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{
    FromSubmitter, InputList, PageError, ReuseAnswer, ReuseRequest, ToSubmitter,
};
use shared::api::public::{InputReaders, JobLink, SharedInputs};
use shared::ids::JobId;
use yew::prelude::*;
use yew_router::prelude::Routable as _;

#[derive(Properties, PartialEq)]
pub(crate) struct InputSharingProps {
    pub(crate) id: JobId,
    /// Address of this site, as others open it.
    pub(crate) address: AttrValue,
    /// Whether everybody may see the result.
    pub(crate) is_public: bool,
}

/// A closed section. The server is asked when the submitter opens it.
#[component]
pub(crate) fn InputSharing(props: &InputSharingProps) -> Html {
    let texts = use_texts();
    let is_open = use_state_eq(|| false);
    html! {
        <details id="share-inputs" ontoggle={on_toggle(is_open.setter())}>
            <summary>{ texts.say("inputs-heading") }{ " " }<small>{ texts.say("inputs-heading-what") }</small></summary>
            if *is_open {
                <ReadersForm id={props.id} address={props.address.clone()} is_public={props.is_public} />
            }
        </details>
    }
}

#[component]
fn ReadersForm(props: &InputSharingProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let (known, error) = use_sharing();
    let (days, days_field) = use_days("inputs-days");
    // `None` until the submitter chooses.
    let chosen = use_state(|| None::<InputReaders>);
    {
        let chosen = chosen.setter();
        let now = known.as_ref().map(|(_, shared)| shared.readers);
        use_effect_with(now, move |_| chosen.set(None));
    }
    let error = error.map_or_else(Html::default, |error| {
        html! { <ErrorBox {error} is_final=true /> }
    });
    let Some((list, shared)) = known else {
        return error;
    };
    let readers = (*chosen).unwrap_or(shared.readers);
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
    let onsubmit = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        let request = ReuseRequest::ShareInputs {
            readers: Some(readers),
            days: days.filter(|_| readers != InputReaders::Nobody),
        };
        submitter.send(&ToSubmitter::Reuse(request));
    });
    let now = match shared.readers {
        InputReaders::Nobody => texts.say("inputs-now-nobody"),
        InputReaders::Link => texts.say("inputs-now-link"),
        InputReaders::Everybody => texts.say("inputs-now-everybody"),
    };
    let path = Route::Job { id: props.id }.to_path();
    let link = shared
        .link
        .map(|link| format!("{}{path}#{link}", props.address));
    html! {
        <form class="stack" {onsubmit}>
            { visible(&texts, &list) }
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
            }
            <p><button type="submit" id="apply-readers">{ texts.say("inputs-apply") }</button></p>
            <p role="status" id="inputs-now">
                { now }
                if shared.readers != InputReaders::Nobody {
                    { " " }{ expiry_in_words(&texts, shared.expires_at_ms) }
                }
            </p>
            if let Some(value) = link {
                <CopyField id="inputs-address" label={texts.say("inputs-address")} {value} />
            }
            { error }
        </form>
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

/// The worker's last answer, and why a later request has failed.
type Sharing = (Option<(InputList, SharedInputs)>, Option<PageError>);

#[hook]
fn use_sharing() -> Sharing {
    let submitter = use_submitter();
    let known = use_state(|| None::<(InputList, SharedInputs)>);
    let error = use_state(|| None::<PageError>);
    let look = ToSubmitter::Reuse(ReuseRequest::ShareInputs {
        readers: None,
        days: None,
    });
    {
        let (known, error) = (known.setter(), error.setter());
        let (submitter, look) = (submitter.clone(), look.clone());
        use_messages(move |message, _| match message {
            FromSubmitter::Reuse(answer) => match &**answer {
                ReuseAnswer::Sharing(Ok(sharing)) => {
                    known.set(Some(sharing.clone()));
                    error.set(None);
                }
                ReuseAnswer::Sharing(Err(why)) => error.set(Some(why.clone())),
                ReuseAnswer::TaskRun(_) => {}
            },
            // Revoking the job's link, or hiding its result, also ends the sharing of its inputs.
            FromSubmitter::Link(JobLink { link: None, .. }) | FromSubmitter::ListingRecorded => {
                submitter.send(&look);
            }
            _ => {}
        });
    }
    use_effect_with((), move |()| submitter.send(&look));
    ((*known).clone(), (*error).clone())
}
