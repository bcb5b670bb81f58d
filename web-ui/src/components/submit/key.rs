//! The submitter's key: made, saved and loaded here. Also shown on the list of jobs.

use super::new_key::NewKey;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::key_file::key_file_button;
use crate::polling::spawn_effect;
use crate::submitter::form::KeyCard;
use crate::submitter::{Action, use_action, use_submitter};
use crate::texts::{Texts, use_texts};
use futures_util::StreamExt as _;
use page_protocol::requests::account::{
    ExportKey, ForgetSeed, ImportKey, LoadKey, MakeKey, UseEarlierKey, WatchKey,
};
use page_protocol::volunteer::KeyStorage;
use yew::prelude::*;

/// The key as the worker reports it. Asks the worker when a component first uses it.
#[hook]
pub(crate) fn use_key() -> KeyCard {
    let submitter = use_submitter();
    let card = use_state(KeyCard::default);
    let setter = card.setter();
    use_effect_with((), move |()| {
        let mut keys = submitter.call(&WatchKey);
        let loading = submitter.call(&LoadKey);
        spawn_effect(Box::pin(async move {
            if let Err(error) = loading.await {
                setter.set(KeyCard {
                    error: Some(error),
                    ..KeyCard::default()
                });
            }
            // Even after an error, the user may load a key from a file.
            while let Some(key) = keys.next().await {
                setter.set(KeyCard {
                    key,
                    is_known: true,
                    error: None,
                });
            }
        }))
    });
    (*card).clone()
}

/// A click handler that downloads the key file.
pub(crate) fn on_save_key(action: &Action) -> Callback<MouseEvent> {
    let action = action.clone();
    Callback::from(move |_| {
        action.run_then(&ExportKey, |text| {
            browser::download("manyhands-submitter.key", &text);
        });
    })
}

#[derive(Properties, PartialEq)]
pub(crate) struct KeyProps {
    pub(crate) card: KeyCard,
    /// Whether to offer making a new key.
    #[prop_or(true)]
    pub(crate) can_make: bool,
}

#[component]
pub(crate) fn Key(KeyProps { card, can_make }: &KeyProps) -> Html {
    let texts = use_texts();
    let action = use_action();
    let make = {
        let action = action.clone();
        Callback::from(move |_: MouseEvent| {
            action.run(&MakeKey);
            // Losing the key means losing the results. The browser's answer changes nothing here.
            browser::ask_to_persist(|_| {});
        })
    };
    let load = {
        let action = action.clone();
        // The worker reports what is wrong with the file.
        key_file_button(
            "load-submitter-key",
            texts.say("submit-key-load"),
            move |text| {
                action.run(&ImportKey { text });
                browser::ask_to_persist(|_| {});
            },
        )
    };
    html! {
        <div class="key stack">
            <p>{ texts.say("submit-key-what") }</p>
            { match &card.key {
                None if !card.is_known && card.error.is_some() => Html::default(),
                None if !card.is_known => html! { <p class="note" role="status">{ texts.say("submit-key-looking") }</p> },
                None if !can_make => Html::default(),
                None => html! {
                    <button type="button" id="make-key" onclick={make}>{ texts.say("submit-key-make") }</button>
                },
                Some(key) => html! {
                    <>
                        <dl class="pairs">
                            <dt>{ texts.say("submit-key-name") }</dt><dd><code id="submitter-key">{ key.key.to_string() }</code></dd>
                            <dt>{ texts.say("submit-key-kept") }</dt><dd>{ kept(&texts, key.storage) }</dd>
                        </dl>
                        if key.can_save {
                            <p>{ if key.is_saved { texts.say("submit-key-saved") } else { texts.say("submit-key-save-now") } }</p>
                            <div class="row">
                                <button type="button" id="save-submitter-key" onclick={on_save_key(&action)}>{ texts.say("submit-key-save") }</button>
                                if key.is_saved {
                                    <button type="button" id="submitter-key-is-safe" onclick={action.on_click(ForgetSeed)}>{ texts.say("submit-key-safe") }</button>
                                }
                            </div>
                        }
                    </>
                },
            } }
            { load }
            // A new key is not saved yet, so the question ends with the answer.
            if *can_make && card.has_saved_key() {
                <NewKey />
            }
            if let Some(key) = card.key.as_ref().filter(|key| !key.earlier.is_empty()) {
                <details id="earlier-keys">
                    <summary>{ texts.say("submit-key-earlier") }</summary>
                    <ul class="lines">
                        { for key.earlier.iter().map(|key| html! {
                            <li>
                                <code>{ key.to_string() }</code>{ " " }
                                <button type="button" class="quiet" onclick={action.on_click(UseEarlierKey(*key))}>{ texts.say("submit-key-use-earlier") }</button>
                            </li>
                        }) }
                    </ul>
                </details>
            }
            if let Some(error) = action.error().or_else(|| card.error.clone()) {
                <ErrorBox {error} />
            }
        </div>
    }
}

fn kept(texts: &Texts, storage: KeyStorage) -> String {
    match storage {
        KeyStorage::WebCrypto => texts.say("submit-key-in-webcrypto"),
        KeyStorage::Wrapped => texts.say("submit-key-wrapped"),
        KeyStorage::Memory => texts.say("submit-key-in-memory"),
    }
}
