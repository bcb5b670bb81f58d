//! Header: name, pages, language and theme, and whether this browser computes.

use super::compute_pill::ComputePill;
use super::link::PageLink;
use crate::browser;
use crate::components::icon::{Icon, IconName, LOGO};
use crate::route::{Route, use_route};
use crate::texts::{Language, use_texts};
use crate::theme::Theme;
use wasm_bindgen_futures::spawn_local;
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
    let languages = Language::ALL.into_iter();
    let languages = languages.filter(|language| *language != texts.language());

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
                    <div class="row switches">
                        { for languages.map(|language| html! { <LanguageButton {language} /> }) }
                        <ThemeSwitch />
                    </div>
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

#[derive(Properties, PartialEq)]
struct LanguageButtonProps {
    language: Language,
}

/// A button with the name of a language, in that language. A message opens if it cannot be loaded.
#[component]
fn LanguageButton(&LanguageButtonProps { language }: &LanguageButtonProps) -> Html {
    let texts = use_texts();
    let failure = use_node_ref();
    let choose = {
        let (texts, failure) = (texts.clone(), failure.clone());
        Callback::from(move |_: MouseEvent| {
            let (texts, failure) = (texts.clone(), failure.clone());
            spawn_local(async move {
                if !texts.choose(language).await
                    && let Some(failure) = failure.cast::<HtmlElement>()
                {
                    // Fails only if the header is gone by now.
                    let _ = failure.show_popover();
                }
            });
        })
    };

    html! {
        <>
            <button type="button" class="quiet" lang={language.tag()} onclick={choose}>
                { language.own_name() }
            </button>
            if let Some(message) = language.not_loaded_message() {
                <div class="pop tight" id="language-not-loaded" popover="auto" aria-live="assertive" ref={failure}>
                    <p lang={language.tag()}>{ message }</p>
                    <p class="note">{ texts.say("shell-language-not-loaded") }</p>
                </div>
            }
        </>
    }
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
