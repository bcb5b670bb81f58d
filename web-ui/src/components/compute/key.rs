//! The node's key: its name, how it is stored, saving and loading its file.

use crate::browser;
use crate::components::command::Command;
use crate::components::error::english_details;
use crate::components::key_file::key_file_button;
use crate::compute::{NodeCommand, NodeLocation, use_compute};
use crate::route::use_query_value;
use crate::texts::{Texts, use_texts};
use js_sys::decode_uri_component;
use page_protocol::volunteer::KeyStorage;
use shared::text::shell::quoted;
use yew::prelude::*;

#[component]
pub(crate) fn Key() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let (view, snapshot) = (&compute.view, &compute.view.snapshot);
    let on_click = |command: NodeCommand| {
        let on_command = compute.on_command.clone();
        Callback::from(move |_: MouseEvent| on_command.emit(command.clone()))
    };
    let load = {
        let on_command = compute.on_command.clone();
        key_file_button("load-key", texts.say("home-key-load"), move |text| {
            on_command.emit(NodeCommand::LoadKey(text));
        })
    };
    // `?pool=` invites to a private group. Its name becomes part of a command line to copy, so
    // names with control characters are ignored: a terminal might execute them.
    let pool =
        use_query_value("pool").and_then(|pool| decode_uri_component(&pool).ok()?.as_string());
    let pool = pool.filter(|pool| !pool.contains(char::is_control));
    let can_save = snapshot.can_save_key && view.location == NodeLocation::ThisTab;
    // Open when there is something to do here, and from then on as the user wants it.
    let is_open = use_mut_ref(|| false);
    *is_open.borrow_mut() |= pool.is_some() || view.key_waits || view.key_refused.is_some();
    let is_open = *is_open.borrow();
    html! {
        <section class="more" aria-labelledby="identity">
            <details open={is_open}>
                <summary><h2 id="identity">{ texts.say("home-key") }</h2></summary>
                <div class="panel">
                    <p>{ texts.say("home-key-what") }</p>
                    if let Some(key) = snapshot.node_key {
                        <dl class="pairs">
                            <dt>{ texts.say("home-key-name") }</dt><dd><code id="node-key">{ key.to_string() }</code></dd>
                            <dt>{ texts.say("home-key-kept") }</dt><dd>{ kept(&texts, snapshot.key_storage, view.persisted) }</dd>
                        </dl>
                    }
                    if let Some(pool) = pool {
                        <p>{ texts.say_with("home-key-pool", [("pool", pool.clone().into())]) }</p>
                        if let Some(key) = snapshot.node_key {
                            <Command id="pool-line" line={format!("manyhands node pool add {key} {} --url {} --token-file admin.token", quoted(&pool), browser::origin())} />
                        }
                    }
                    if can_save {
                        <p>{ texts.say("home-key-save-now") }</p>
                        <div class="row">
                            <button type="button" id="save-key" onclick={on_click(NodeCommand::SaveKey)}>{ texts.say("home-key-save") }</button>
                            if view.key_handed_out {
                                <button type="button" id="key-is-safe" onclick={on_click(NodeCommand::KeyIsSafe)}>{ texts.say("home-key-safe") }</button>
                            }
                        </div>
                    }
                    if view.location != NodeLocation::OtherTab {
                        { load }
                    }
                    if view.key_waits {
                        <p role="status">{ texts.say("home-key-waits") }</p>
                    }
                    if let Some(why) = &view.key_refused {
                        <div role="alert" class="problem"><p>{ texts.say("home-key-refused") }</p>{ english_details(&texts, why) }</div>
                    }
                </div>
            </details>
        </section>
    }
}

fn kept(texts: &Texts, storage: Option<KeyStorage>, persisted: Option<bool>) -> String {
    let how = match storage {
        Some(KeyStorage::WebCrypto) => texts.say("home-key-in-webcrypto"),
        Some(KeyStorage::Wrapped) => texts.say("home-key-wrapped"),
        Some(KeyStorage::Memory) | None => return texts.say("home-key-in-memory"),
    };
    match persisted {
        Some(true) => format!("{how} {}", texts.say("home-key-persistent")),
        Some(false) => format!("{how} {}", texts.say("home-key-evictable")),
        None => how,
    }
}
