//! Asks the owner before a form adds to one of their sources, or opens its earlier versions.

use crate::components::audience::{NextVersion, use_readership, versions_in_words};
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::components::submit::key::use_key;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::Consent;
use shared::source::Reach;
use shared::source::readership::{NextReaders, Versions};
use yew::prelude::*;

/// What a form is about to publish.
pub(crate) struct Plan {
    /// Name of the source. It may be empty or not valid.
    pub(crate) name: String,
    /// `None` leaves the readers as they are.
    pub(crate) reach: Option<Reach>,
    pub(crate) keep: Option<u16>,
    /// Whether the form is for new data, so that a name of the user's own would be a surprise.
    pub(crate) is_new_data: bool,
    /// Whether the form is being sent. The source is read again afterwards.
    pub(crate) is_running: bool,
    /// Empties the field for the name, and shows it.
    pub(crate) on_new_name: Callback<()>,
}

pub(crate) struct Destination {
    /// The version with the user's answers applied. `None` until its source is known.
    pub(crate) next: Option<NextVersion>,
    /// What the user has agreed to, or what they must do first.
    pub(crate) consent: Result<Consent, String>,
    /// The questions, if there are any.
    pub(crate) questions: Html,
    /// For the field of the name, which gets the focus if the user wants another name.
    pub(crate) name_field: NodeRef,
}

/// What happens to earlier versions that would get more readers.
#[derive(Clone, Copy, PartialEq)]
enum Earlier {
    Open,
    Delete,
}

/// An answer counts only for the name and the versions that the question named.
type EarlierAnswer = Option<(String, Versions, Earlier)>;

#[hook]
pub(crate) fn use_destination(plan: Plan) -> Destination {
    let texts = use_texts();
    let own_key = use_key().key.map(|facts| facts.key);
    let latest = use_readership(Some(&plan.name), plan.is_running);
    let agreed_name = use_state(|| None::<String>);
    let earlier_answer = use_state(|| EarlierAnswer::None);
    let name_field = use_node_ref();
    let pressed = use_focus_after_press(name_field.clone(), plan.name.clone());

    let unusable = |reason: String, questions: Html| Destination {
        next: None,
        consent: Err(reason),
        questions,
        name_field: name_field.clone(),
    };

    let Some(present) = latest.answer else {
        let error = latest.error.map(|error| html! { <ErrorBox {error} /> });
        return unusable(texts.say("destination-reading"), error.unwrap_or_default());
    };
    let is_used = present.owner_key.is_some();
    if is_used && present.owner_key != own_key {
        return unusable(texts.say("destination-taken"), Html::default());
    }

    let asks_name = is_used && plan.is_new_data;
    let has_agreed_to_name = agreed_name.as_ref() == Some(&plan.name);
    let opened = present.opened_by(&NextReaders {
        reach: plan.reach,
        keep: plan.keep,
        ..NextReaders::default()
    });
    let earlier = match &*earlier_answer {
        Some((name, versions, answer)) if *name == plan.name && Some(*versions) == opened => {
            Some(*answer)
        }
        _ => None,
    };

    let consent = if asks_name && !has_agreed_to_name {
        Err(texts.say("destination-lacks-name"))
    } else if opened.is_some() && earlier.is_none() {
        Err(texts.say("destination-lacks-earlier"))
    } else {
        Ok(Consent {
            uses_own_name: is_used || !plan.is_new_data,
            opens: opened.filter(|_| earlier == Some(Earlier::Open)),
        })
    };

    let new_name = plan
        .on_new_name
        .reform(move |_: MouseEvent| pressed.emit(()));
    let questions = html! {
        if asks_name || opened.is_some() {
            <div class="notice stack destination">
                if asks_name {
                    { name_question(&texts, &plan.name, &agreed_name) }
                }
                if let Some(versions) = opened {
                    { earlier_question(&texts, &plan.name, versions, earlier, &earlier_answer.setter()) }
                }
                <p><button type="button" class="new-name" onclick={new_name}>{ texts.say("destination-new-name") }</button></p>
            </div>
        }
    };

    let next = NextVersion {
        reach: plan.reach.unwrap_or(present.reach),
        keep: match earlier {
            Some(Earlier::Delete) => Some(1),
            Some(Earlier::Open) | None => plan.keep,
        },
        present,
    };
    Destination {
        next: Some(next),
        consent,
        questions,
        name_field,
    }
}

fn name_question(texts: &Texts, name: &str, agreed_name: &UseStateHandle<Option<String>>) -> Html {
    let checked = agreed_name.as_deref() == Some(name);
    let toggled = if checked { None } else { Some(name.to_owned()) };
    let setter = agreed_name.setter();
    let onchange = move |_: Event| setter.set(toggled.clone());
    html! {
        <fieldset>
            <legend>{ texts.say_with("destination-own-name", [("name", name.into())]) }</legend>
            <label class="choice">
                <input type="checkbox" class="use-own-name" {checked} {onchange} />
                <span>{ texts.say("destination-use-name") }</span>
            </label>
        </fieldset>
    }
}

fn earlier_question(
    texts: &Texts,
    name: &str,
    versions: Versions,
    chosen: Option<Earlier>,
    setter: &UseStateSetter<EarlierAnswer>,
) -> Html {
    let option = |answer: Earlier, value: &'static str, words: String| {
        let setter = setter.clone();
        let name = name.to_owned();
        let onchange = move |_: Event| setter.set(Some((name.clone(), versions, answer)));
        html! {
            <label class="choice">
                <input type="radio" name="earlier" {value} checked={chosen == Some(answer)} {onchange} />
                <span>{ words }</span>
            </label>
        }
    };

    let versions = versions_in_words(texts, versions);
    html! {
        <fieldset>
            <legend>{ texts.say_with("destination-opens", [("name", name.into()), ("versions", versions.into())]) }</legend>
            { option(Earlier::Open, "open", texts.say("destination-open")) }
            { option(Earlier::Delete, "delete", texts.say("destination-delete")) }
        </fieldset>
    }
}
