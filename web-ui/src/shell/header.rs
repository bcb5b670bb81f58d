//! Header: name, pages, language and theme, and whether this browser computes.

use super::compute_pill::ComputePill;
use super::link::PageLink;
use super::switches::{LanguageSwitch, ThemeSwitch};
use crate::browser;
use crate::components::icon::{Icon, IconName, LOGO};
use crate::route::{Route, use_route};
use crate::texts::use_texts;
use web_sys::HtmlElement;
use yew::prelude::*;

/// In narrow windows, the pages are in a menu that opens over the page.
#[component]
pub(super) fn Header() -> Html {
    let texts = use_texts();
    let shown = use_route();
    let menu = use_node_ref();
    let close = {
        let menu = menu.clone();
        Callback::from(move |_: MouseEvent| {
            if let Some(menu) = menu.cast::<HtmlElement>() {
                // Does nothing while the menu is not open.
                let _ = menu.hide_popover();
            }
        })
    };
    let is_at_storage_node = browser::is_at_storage_node();
    let pages = if is_at_storage_node {
        vec![
            (Route::Jobs, texts.say("shell-nav-results")),
            (Route::Ledger, texts.say("shell-nav-ledger")),
        ]
    } else {
        vec![
            (Route::Volunteer, texts.say("shell-nav-volunteer")),
            (Route::Submit, texts.say("shell-nav-submit")),
            (Route::Programs, texts.say("shell-nav-programs")),
            (Route::Jobs, texts.say("shell-nav-jobs")),
            (Route::Data, texts.say("shell-nav-data")),
            (Route::Ledger, texts.say("shell-nav-ledger")),
            (Route::Me, texts.say("shell-nav-me")),
        ]
    };
    let link = |(to, name): (Route, String)| {
        let current = shown == to;
        html! { <li><PageLink {to} {current}>{ name }</PageLink></li> }
    };
    html! {
        <header class="site-header">
            <div class="bar">
                <PageLink to={Route::Volunteer} class="logo">
                    <svg viewBox="0 0 32 32" aria-hidden="true"><path d={LOGO} /></svg>
                    { texts.say("shell-name") }
                </PageLink>
                <div class="menu" id="menu" popover="auto" ref={menu}>
                    <nav aria-label={texts.say("shell-nav")} onclick={close}>
                        <ul role="list">{ pages.into_iter().map(link).collect::<Html>() }</ul>
                    </nav>
                    <div class="row switches"><LanguageSwitch /><ThemeSwitch /></div>
                </div>
                if !is_at_storage_node {
                    <ComputePill />
                }
                <button type="button" class="icon menu-button" popovertarget="menu" aria-label={texts.say("shell-menu")}>
                    <Icon name={IconName::Menu} />
                </button>
            </div>
        </header>
    }
}
