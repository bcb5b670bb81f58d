//! Asks about the chosen files that probably hold secrets. Nothing is sent before the answer.

use super::PartProps;
use crate::components::error::ErrorBox;
use crate::polling::use_task;
use crate::submitter::form::Change;
use crate::submitter::{use_action, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::call::Attachment;
use page_protocol::requests::secrets::{DecideSecrets, FindSecrets, FoundSecret};
use page_protocol::submit::PageError;
use submitter_core::input::Secret;
use web_sys::File;
use yew::prelude::*;

/// For a form that keeps its files itself.
pub(crate) struct SecretCheck {
    /// The files that may be sent. There are none while `lacks` is set.
    pub(crate) files: Vec<File>,
    /// What the form waits for.
    pub(crate) lacks: Option<String>,
    pub(crate) view: Html,
}

/// What is known about some files.
#[derive(Default)]
struct Examined {
    files: Vec<File>,
    /// The findings that wait for an answer.
    found: Vec<FoundSecret>,
    excluded: Vec<String>,
    error: Option<PageError>,
}

#[derive(Properties, PartialEq)]
struct QuestionProps {
    found: Vec<FoundSecret>,
    on_answer: Callback<DecideSecrets>,
}

/// The question about the files of a job's draft, which the worker keeps.
#[component]
pub(super) fn DraftSecrets(PartProps { form }: &PartProps) -> Html {
    let action = use_action();
    let error = action.error();
    let dispatcher = form.dispatcher();
    let on_answer = Callback::from(move |answer: DecideSecrets| {
        let dispatcher = dispatcher.clone();
        action.run_then(&answer, move |files| {
            dispatcher.dispatch(Change::SecretsDecided(files));
        });
    });
    html! {
        <>
            <Question found={form.secrets.clone()} {on_answer} />
            if let Some(error) = error {
                <ErrorBox {error} is_final=true />
            }
        </>
    }
}

#[hook]
pub(crate) fn use_secret_check(chosen: Vec<File>) -> SecretCheck {
    let texts = use_texts();
    let submitter = use_submitter();
    let task = use_task();
    let examined = use_state(Examined::default);

    let setter = examined.setter();
    use_effect_with(chosen.clone(), move |files| {
        let files = files.clone();
        if files.is_empty() {
            task.cancel();
            setter.set(Examined::default());
            return;
        }

        let call = submitter.call(&FindSecrets(Attachment::list(files.iter().cloned())));
        task.start(async move {
            let answer = call.await;
            setter.set(Examined {
                files,
                error: answer.as_ref().err().cloned(),
                found: answer.unwrap_or_default(),
                excluded: Vec::new(),
            });
        });
    });

    let waiting = |lacks: String, view: Html| SecretCheck {
        files: Vec::new(),
        lacks: Some(lacks),
        view,
    };
    if examined.files != chosen {
        return waiting(texts.say("secrets-looking"), Html::default());
    }
    if let Some(error) = examined.error.clone() {
        let view = html! { <ErrorBox {error} is_final=true /> };
        return waiting(texts.say("data-lacks-files"), view);
    }
    if !examined.found.is_empty() {
        let setter = examined.setter();
        let on_answer = Callback::from(move |answer: DecideSecrets| {
            setter.set(Examined {
                files: chosen.clone(),
                excluded: answer.excluded,
                ..Examined::default()
            });
        });
        let view = html! { <Question found={examined.found.clone()} {on_answer} /> };
        return waiting(texts.say("secrets-lacks"), view);
    }

    let mut files = chosen;
    files.retain(|file| !examined.excluded.contains(&file.name()));
    SecretCheck {
        files,
        lacks: None,
        view: Html::default(),
    }
}

/// Lists the findings. A file is left out unless the user ticks it.
#[component]
fn Question(QuestionProps { found, on_answer }: &QuestionProps) -> Html {
    let texts = use_texts();
    let ticked = use_state(Vec::<String>::new);

    let line = |FoundSecret { name, secret }: &FoundSecret| {
        let checked = ticked.contains(name);
        let mut toggled = (*ticked).clone();
        if checked {
            toggled.retain(|other| other != name);
        } else {
            toggled.push(name.clone());
        }
        let setter = ticked.setter();
        let onchange = Callback::from(move |_: Event| setter.set(toggled.clone()));
        html! {
            <label class="choice">
                <input type="checkbox" {checked} {onchange} />
                <span class="chosen-file"><code>{ name }</code>{ " " }{ words(&texts, *secret) }</span>
            </label>
        }
    };

    let names = found.iter().map(|one| one.name.clone());
    let (included, excluded): (Vec<_>, Vec<_>) = names.partition(|name| ticked.contains(name));
    let action = if included.is_empty() {
        texts.say_with("secrets-leave-out", [("count", excluded.len().into())])
    } else if excluded.is_empty() {
        texts.say_with("secrets-include", [("count", included.len().into())])
    } else {
        texts.say("secrets-include-ticked")
    };
    let answer = DecideSecrets { included, excluded };
    let onclick = on_answer.reform(move |_: MouseEvent| answer.clone());

    html! {
        <div id="secrets" class="notice stack">
            <p role="alert">{ texts.say_with("secrets-found", [("count", found.len().into())]) }</p>
            <div>{ for found.iter().map(line) }</div>
            <div class="row">
                <button type="button" id="secrets-answer" {onclick}>{ action }</button>
            </div>
        </div>
    }
}

fn words(texts: &Texts, secret: Secret) -> String {
    match secret {
        Secret::PrivateKey => texts.say("secrets-private-key"),
        Secret::Password => texts.say("secrets-password"),
        Secret::HiddenCells => texts.say("secrets-hidden-cells"),
    }
}
