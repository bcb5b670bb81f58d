//! Fetches the part that the user will probably need next, before it is needed.

use super::{Part, Parts};
use crate::browser::{self, property};
use crate::route::use_route;
use gloo_timers::future::TimeoutFuture;
use js_sys::{Function, Promise};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::prelude::*;

/// Time that a page has for its own requests, ms.
const PAGE_MS: u32 = 2_000;

/// Shows nothing. Fetches a part whenever the user has come to another one.
#[component]
pub(crate) fn Preload() -> Html {
    let parts = use_context::<Parts>().unwrap_or_default();
    let route = use_route();
    let shown = Part::of(&route, browser::is_at_storage_node());
    use_effect_with(shown, move |shown| {
        let is_shown = Rc::new(Cell::new(true));
        spawn_local(preload(parts, *shown, Rc::clone(&is_shown)));
        move || is_shown.set(false)
    });
    Html::default()
}

/// Fetches the part after `shown`, unless the user saves data.
async fn preload(parts: Parts, shown: Option<Part>, is_shown: Rc<Cell<bool>>) {
    if saves_data() {
        return;
    }
    TimeoutFuture::new(PAGE_MS).await;
    until_idle().await;
    // A slow connection is left to the page that was asked for.
    let is_there = shown.is_none_or(|shown| parts.get(shown).is_some());
    if is_shown.get() && is_there {
        // Without it, its page asks again.
        let _ = parts.fetch(Part::after(shown)).await;
    }
}

/// Whether the user has asked the browser to save data. Only some browsers tell.
fn saves_data() -> bool {
    let connection = property(&browser::window().navigator(), "connection");
    property(&connection, "saveData").is_truthy()
}

/// Waits until the browser has nothing else to do. Safari cannot tell, so there it does not wait.
async fn until_idle() {
    let idle = Promise::new(&mut |resolve: Function, _| {
        if browser::window().request_idle_callback(&resolve).is_err() {
            // Cannot fail: resolving a promise does not throw.
            let _ = resolve.call0(&JsValue::UNDEFINED);
        }
    });
    // Cannot fail: the promise is never rejected.
    let _ = JsFuture::from(idle).await;
}
