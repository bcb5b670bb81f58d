//! A page whose part may have to be fetched first.

use super::{Part, Parts};
use crate::browser;
use crate::compute::{NodeLocation, use_compute};
use crate::route::Route;
use crate::shell::page_title::PageTitle;
use crate::texts::use_texts;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct PageOfPartProps {
    pub(crate) part: Part,
    pub(crate) route: Route,
    /// Whether this is an addition to another page, which shows nothing until it is fetched.
    #[prop_or_default]
    pub(crate) is_optional: bool,
}

#[component]
pub(crate) fn PageOfPart(props: &PageOfPartProps) -> Html {
    let PageOfPartProps { part, route, .. } = props;
    let texts = use_texts();
    let parts = use_context::<Parts>().unwrap_or_default();
    let tries = use_state(|| 0_u32);
    // The part that could not be fetched.
    let failed = use_state(|| None::<Part>);
    // The effect must not look again. Yew may run it much later, when a part that is fetched in
    // advance has arrived. Then nothing would draw the page.
    let draw = parts.get(*part);
    {
        let failed = failed.setter();
        use_effect_with((*part, *tries), move |(part, _)| {
            let part = *part;
            let is_shown = Rc::new(Cell::new(true));
            if draw.is_none() {
                let is_shown = Rc::clone(&is_shown);
                spawn_local(async move {
                    let fetched = parts.fetch(part).await;
                    if is_shown.get() {
                        // Also draws the page again.
                        failed.set(fetched.is_err().then_some(part));
                    }
                });
            }
            move || is_shown.set(false)
        });
    }
    if let Some(draw) = draw {
        return draw(route);
    }
    if props.is_optional {
        return Html::default();
    }
    if *failed == Some(*part) {
        let on_retry = Callback::from(move |_: MouseEvent| {
            failed.set(None);
            tries.set(tries.wrapping_add(1));
        });
        return html! { <NotFetched {on_retry} /> };
    }
    html! { <p class="note soon" role="status">{ texts.say("shell-loading") }</p> }
}

#[derive(Properties, PartialEq)]
struct NotFetchedProps {
    on_retry: Callback<MouseEvent>,
}

/// Says why there is no page, and what helps.
#[component]
fn NotFetched(NotFetchedProps { on_retry }: &NotFetchedProps) -> Html {
    let texts = use_texts();
    let is_computing = use_compute().view.location == NodeLocation::ThisTab;
    let reload = Callback::from(|_: MouseEvent| {
        // Cannot fail: a page may always load itself.
        let _ = browser::window().location().reload();
    });
    html! {
        <div class="stack" id="not-fetched">
            if browser::is_outdated() {
                <PageTitle text={texts.say("shell-outdated")} />
                <p role="alert">{ texts.say("shell-outdated-why") }</p>
                if is_computing {
                    <p>{ texts.say("shell-outdated-computing") }</p>
                }
                <p><button type="button" class="primary" id="reload" onclick={reload}>{ texts.say("shell-reload") }</button></p>
            } else {
                <PageTitle text={texts.say("shell-not-loaded")} />
                <p role="alert">{ texts.say("shell-not-loaded-why") }</p>
                <p><button type="button" class="primary" id="try-again" onclick={on_retry}>{ texts.say("shell-try-again") }</button></p>
            }
        </div>
    }
}
