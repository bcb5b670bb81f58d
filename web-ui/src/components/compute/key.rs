//! The section about the volunteer's key. The controls for its file are fetched when it is opened.

use crate::browser;
use crate::components::command::Command;
use crate::components::events::on_toggle;
use crate::compute::use_compute;
use crate::parts::{PageOfPart, Part};
use crate::route::{Route, use_query_value};
use crate::texts::use_texts;
use js_sys::decode_uri_component;
use shared::text::shell::quoted;
use yew::prelude::*;

#[component]
pub(crate) fn Key() -> Html {
    let texts = use_texts();
    let key = use_compute().view.key();

    // `?pool=` invites to a private group. Its name becomes part of a command line to copy, so
    // names with control characters are ignored: a terminal might execute them.
    let pool =
        use_query_value("pool").and_then(|pool| decode_uri_component(&pool).ok()?.as_string());
    let pool = pool.filter(|pool| !pool.contains(char::is_control));
    let is_open = use_state(|| pool.is_some());

    html! {
        <section class="more" aria-labelledby="identity">
            <details open={*is_open} ontoggle={on_toggle(is_open.setter())}>
                <summary><h2 id="identity">{ texts.say("home-key") }</h2></summary>
                <div class="panel">
                    <p>{ texts.say("home-key-what") }</p>
                    if let Some(key) = key {
                        <dl class="pairs">
                            <dt>{ texts.say("home-key-name") }</dt><dd><code id="node-key">{ key.to_string() }</code></dd>
                        </dl>
                    }
                    if let Some(pool) = pool {
                        <p>{ texts.say_with("home-key-pool", [("pool", pool.clone().into())]) }</p>
                        if let Some(key) = key {
                            <Command id="pool-line" line={format!("manyhands node pool add {key} {} --url {} --token-file admin.token", quoted(&pool), browser::origin())} />
                        }
                    }
                    <div>
                        if *is_open {
                            <PageOfPart part={Part::Key} route={Route::Volunteer} is_optional=true />
                        }
                    </div>
                </div>
            </details>
        </section>
    }
}
