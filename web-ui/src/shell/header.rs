//! Header: name, pages, language and theme, and whether this browser computes.

use super::compute_pill::ComputePill;
use super::link::PageLink;
use crate::browser;
use crate::components::icon::{Icon, IconName, LOGO};
use crate::route::{Route, use_route};
use crate::texts::{Language, use_texts};
use crate::theme::Theme;
use web_sys::{HtmlElement, HtmlSelectElement};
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
            (Route::Jobs, texts.say("shell-nav-jobs")),
            (Route::Projects, texts.say("shell-nav-projects")),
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

/// A button with the name of the other language, in that language.
#[component]
fn LanguageSwitch() -> Html {
    let texts = use_texts();
    let others = Language::ALL
        .into_iter()
        .filter(|language| *language != texts.language());
    let button = |language: Language| {
        let texts = texts.clone();
        let choose = Callback::from(move |_: MouseEvent| texts.choose(language));
        html! {
            <button type="button" class="quiet" lang={language.tag()} onclick={choose}>
                { language.own_name() }
            </button>
        }
    };
    others.map(button).collect()
}

#[component]
fn ThemeSwitch() -> Html {
    let texts = use_texts();
    let theme = use_state(Theme::saved);
    let choose = {
        let theme = theme.setter();
        Callback::from(move |event: Event| {
            let select: HtmlSelectElement = event.target_unchecked_into();
            let chosen = Theme::of_name(&select.value());
            chosen.choose();
            theme.set(chosen);
        })
    };
    let option = |offered: Theme| {
        let name = match offered {
            Theme::System => texts.say("shell-theme-system"),
            Theme::Light => texts.say("shell-theme-light"),
            Theme::Dark => texts.say("shell-theme-dark"),
        };
        html! { <option value={offered.name()} selected={*theme == offered}>{ name }</option> }
    };
    html! {
        <label>
            <span class="unseen">{ texts.say("shell-theme") }</span>
            <select class="quiet" onchange={choose}>
                { Theme::ALL.into_iter().map(option).collect::<Html>() }
            </select>
        </label>
    }
}
