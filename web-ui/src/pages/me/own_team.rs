//! The volunteer's team, and the form that founds one.

use crate::browser::{self, property};
use crate::compute::use_compute;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use js_sys::{Function, Uint8Array};
use shared::ids::TeamId;
use shared::volunteer::name::{MAX_NAME_CHARS, check_name};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlInputElement;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

#[component]
pub(super) fn OwnTeam() -> Html {
    let texts = use_texts();
    let team = use_compute().view.team.filter(|team| !team.name.is_empty());
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let field = use_node_ref();
    let is_invalid = use_state(|| false);
    let found = {
        let (field, is_invalid) = (field.clone(), is_invalid.setter());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let name = field
                .cast::<HtmlInputElement>()
                .map(|field| field.value())
                .unwrap_or_default();
            let name = name.trim();
            match new_id().filter(|_| !name.is_empty() && check_name(name).is_ok()) {
                // Cannot fail for strings.
                Some(id) => drop(navigator.push_with_query(&Route::Team { id }, &[("name", name)])),
                None => is_invalid.set(true),
            }
        })
    };
    html! {
        <section class="stack" aria-labelledby="team-heading">
            <h2 id="team-heading">{ texts.say("me-team") }</h2>
            if let Some(team) = team {
                <p id="own-team"><PageLink to={Route::Team { id: team.id }}>{ team.name }</PageLink></p>
            } else {
                <p>{ texts.say("me-team-what") }</p>
                <form class="field" onsubmit={found}>
                    <label for="team-name">{ texts.say("me-team-name") }</label>
                    <div class="copy">
                        <input id="team-name" ref={field} required=true maxlength={MAX_NAME_CHARS.to_string()} autocomplete="off" />
                        <button id="found-team">{ texts.say("me-team-found") }</button>
                    </div>
                    if *is_invalid {
                        <p role="alert" class="problem">{ texts.say("home-name-invalid") }</p>
                    }
                </form>
            }
        </section>
    }
}

/// An id that nobody can guess.
fn new_id() -> Option<TeamId> {
    let crypto = property(&browser::window(), "crypto");
    let fill: Function = property(&crypto, "getRandomValues").dyn_into().ok()?;
    let bytes = Uint8Array::new_with_length(16);
    fill.call1(&crypto, &bytes).ok()?;
    Some(TeamId(bytes.to_vec().try_into().ok()?))
}
