//! Pages of Manyhands in Yew: home, submit, jobs, shared data, ledger, status.
//!
//! `pages/` fetch data and `components/` draw it. `compute` talks to the node's worker and
//! `submitter` to the submitter's worker. `public_jobs` asks the server what everybody may know of
//! its jobs. `ledger` keeps what this browser knows of the ledger, and `followed` the names of the
//! shared data that its user follows. `parts` fetches the code of most pages when it is needed.
//! `card` is the volunteer of a project's card on another site.

mod api;
mod app;
mod browser;
mod card;
mod components;
mod compute;
mod followed;
mod ledger;
mod pages;
mod parts;
mod polling;
mod public_jobs;
mod route;
mod shell;
mod site;
#[cfg(test)]
mod source_rules;
mod submitter;
mod texts;
mod theme;
mod wake_lock;
mod web_lock;
mod worker;

use wasm_bindgen::prelude::wasm_bindgen;

/// Renders the application.
#[wasm_bindgen(start)]
pub fn start() {
    let document = browser::document();
    // `index.html` has the first element, and the card of a project the second.
    if let Some(root) = document.get_element_by_id("app") {
        yew::Renderer::<app::App>::with_root(root).render();
    } else if let Some(root) = document.get_element_by_id("card-node") {
        parts::render_card(root);
    }
}
