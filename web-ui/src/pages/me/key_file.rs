//! Saves the volunteer's key to a file, loads one, and returns to an earlier key.

use crate::browser;
use crate::components::compute::name::identity_problem;
use crate::components::error::english_details;
use crate::components::focus::use_question_focus;
use crate::components::key_file::key_file_button;
use crate::components::short::short;
use crate::compute::identity::ask;
use crate::compute::{NodeCommand, use_compute};
use crate::polling::spawn_effect;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::{
    IdentityError, IdentityRequest, KeyLoaded, KeyStorage, Obstacle, VolunteerKey,
};
use shared::ids::NodeKey;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// How far the latest attempt to switch keys has come.
#[derive(Clone, PartialEq)]
enum Switch {
    /// The user must agree before the request is repeated.
    Asking {
        file: String,
        current: NodeKey,
        new: NodeKey,
    },
    Done(NodeKey),
    Failed(IdentityError),
}

#[component]
pub(crate) fn KeyFile() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let (stored, unreadable) = match use_stored_key() {
        Ok(stored) => (stored, None),
        Err(error) => (None, Some(error)),
    };

    let state = use_state(|| None::<Switch>);
    let switch = {
        let on_command = compute.on_command.clone();
        let state = state.setter();
        Callback::from(move |request| {
            let on_command = on_command.clone();
            let state = state.clone();
            spawn_local(async move { state.set(Some(switch_key(request, &on_command).await)) });
        })
    };
    let load = {
        let switch = switch.clone();
        key_file_button("load-key", texts.say("me-key-load"), move |file| {
            let replaces = None;
            switch.emit(IdentityRequest::LoadKey { file, replaces });
        })
    };

    let place = use_node_ref();
    let keep = use_node_ref();
    use_question_focus(matches!(*state, Some(Switch::Asking { .. })), &place, &keep);
    let is_temporary = stored.as_ref().map(|stored| stored.storage) == Some(KeyStorage::Memory);
    let outcome = match (*state).clone() {
        Some(Switch::Asking { file, current, new }) => {
            let replace = switch.reform(move |_| IdentityRequest::LoadKey {
                file: file.clone(),
                replaces: Some(current),
            });
            let [current, new] = [current, new].map(|key| short(&key.to_string()));
            html! {
                <div id="replace-question" class="stack" role="alertdialog" aria-labelledby="replace-words">
                    <p id="replace-words"><strong>{ texts.say_with("me-key-question", [("current", current.into()), ("new", new.into())]) }</strong></p>
                    <p>{ if is_temporary { texts.say("me-key-question-lost") } else { texts.say("me-key-question-kept") } }</p>
                    <div class="row">
                        <button type="button" id="replace-node-key" class="danger" onclick={replace}>{ texts.say("me-key-replace") }</button>
                        <button type="button" id="keep-node-key" ref={keep} onclick={move |_| state.set(None)}>{ texts.say("me-key-keep") }</button>
                    </div>
                </div>
            }
        }
        Some(Switch::Done(key)) if compute.view.key() == Some(key) => html! {
            <p id="key-in-use" role="status">{ texts.say_with("me-key-in-use", [("key", short(&key.to_string()).into())]) }</p>
        },
        Some(Switch::Failed(error)) => problem(&texts, &error),
        Some(Switch::Done(_)) | None => unreadable.map_or_default(|error| problem(&texts, &error)),
    };

    html! {
        <div class="stack" id="key-file" tabindex="-1" ref={place}>
            if let Some(stored) = &stored {
                <p id="key-storage">{ storage_words(&texts, stored.storage, compute.view.persisted) }</p>
                { saving(&texts, stored.file.clone()) }
            }
            { load }
            { outcome }
            if let Some(stored) = stored.filter(|stored| !stored.earlier.is_empty()) {
                { earlier_keys(&texts, &stored.earlier, &switch) }
            }
        </div>
    }
}

/// The key in the browser's storage. `None` also until that has been read.
#[hook]
fn use_stored_key() -> Result<Option<VolunteerKey>, IdentityError> {
    let compute = use_compute();
    let stored = use_state(|| Ok(None));
    let setter = stored.setter();

    let question = (compute.view.key(), compute.view.identity_changes);
    use_effect_with(question, move |&(shown, _)| {
        spawn_effect(Box::pin(async move {
            if shown.is_none() {
                return; // no worker runs for a visitor who only looks
            }
            let answer = ask::<Option<VolunteerKey>>(IdentityRequest::DescribeKey).await;
            let found = answer.iter().flatten().next().map(|stored| stored.key);
            setter.set(answer);
            if let Some(key) = found.filter(|key| Some(*key) != shown) {
                compute.on_command.emit(NodeCommand::IdentityChanged(key));
            }
        }))
    });
    (*stored).clone()
}

async fn switch_key(request: IdentityRequest, on_command: &Callback<NodeCommand>) -> Switch {
    let file = match &request {
        IdentityRequest::LoadKey { file, .. } => file.clone(),
        _ => String::new(),
    };
    match ask(request).await {
        Ok(KeyLoaded::InUse(key)) => {
            on_command.emit(NodeCommand::KeyReplaced(key));
            Switch::Done(key)
        }
        Ok(KeyLoaded::WouldReplace { current, new }) => Switch::Asking { file, current, new },
        Err(error) => Switch::Failed(error),
    }
}

fn storage_words(texts: &Texts, storage: KeyStorage, persisted: Option<bool>) -> String {
    match (storage, persisted) {
        (KeyStorage::Memory, _) => texts.say("me-key-in-memory"),
        (_, Some(true)) => texts.say("me-key-persistent"),
        (_, Some(false) | None) => texts.say("me-key-evictable"),
    }
}

fn saving(texts: &Texts, file: Option<String>) -> Html {
    let Some(file) = file else {
        return html! { <p id="key-saved-before">{ texts.say("me-key-saved-before") }</p> };
    };
    let onclick = move |_: MouseEvent| browser::download("manyhands-node.key", &file);
    html! {
        <>
            <p>{ texts.say("me-key-save-why") }</p>
            <p><button type="button" id="save-key" {onclick}>{ texts.say("me-key-save") }</button></p>
        </>
    }
}

fn earlier_keys(texts: &Texts, keys: &[NodeKey], switch: &Callback<IdentityRequest>) -> Html {
    let line = |&key: &NodeKey| {
        let onclick = switch.reform(move |_| IdentityRequest::UseEarlierKey(key));
        html! {
            <li key={key.to_string()}>
                <code>{ short(&key.to_string()) }</code>{ " " }
                <button type="button" class="quiet" {onclick}>{ texts.say("submit-key-use-earlier") }</button>
            </li>
        }
    };
    html! {
        <div class="tight" id="earlier-node-keys">
            <p><strong>{ texts.say("submit-key-earlier") }</strong></p>
            <ul class="lines" role="list">{ for keys.iter().map(line) }</ul>
        </div>
    }
}

fn problem(texts: &Texts, error: &IdentityError) -> Html {
    let words = match error.obstacle {
        Obstacle::InvalidFile => texts.say("me-key-invalid"),
        Obstacle::OtherRole => texts.say("me-key-other-role"),
        _ => return identity_problem(texts, error),
    };
    html! { <div role="alert" class="problem"><p>{ words }</p>{ english_details(texts, &error.detail) }</div> }
}
