//! Frame of every page: skip link, header, main part and footer.

mod compute_pill;
mod header;
pub(crate) mod link;
pub(crate) mod page_title;

use crate::api::ON_ANSWER;
use crate::browser;
use crate::components::guide_link::guide_link;
use crate::components::icon::{IconName, state_mark};
use crate::components::ledger::alarm::AlarmPage;
use crate::compute::{NodeLocation, use_compute};
use crate::ledger::use_alarm;
use crate::route::{Route, use_route};
use crate::texts::use_texts;
use compute_pill::ComputePill;
use header::Header;
use link::PageLink;
use std::cell::RefCell;
use yew::html::ChildrenProps;
use yew::prelude::*;

/// Id of the main part, the target of the skip link.
const MAIN: &str = "main";

/// A ledger alarm replaces the page. The full-screen view of a job has no frame, only the buttons
/// that stop computing.
#[component]
pub(crate) fn Shell(ChildrenProps { children }: &ChildrenProps) -> Html {
    let texts = use_texts();
    let alarm = use_alarm().raised;
    let is_computing = use_compute().view.location != NodeLocation::NotRunning;
    let route = use_route();
    let is_screen = matches!(route, Route::Screen { .. }) && alarm.is_none();
    let main = use_node_ref();
    let skip = {
        let main = main.clone();
        Callback::from(move |event: MouseEvent| {
            // Otherwise the router takes `#main` for a new address.
            event.prevent_default();
            if let Some(main) = main.cast::<web_sys::HtmlElement>() {
                // Cannot fail: `<main>` has a tabindex.
                let _ = main.focus();
            }
        })
    };
    html! {
        <>
            if !is_screen {
                <a class="skip" href={format!("#{MAIN}")} onclick={skip}>{ texts.say("shell-skip") }</a>
                <Header />
            }
            <main id={MAIN} class={is_screen.then_some("present")} tabindex="-1" ref={main}>
                if let Some(alarm) = alarm {
                    <AlarmPage {alarm} />
                } else {
                    <MalformedAnswer />
                    { children.clone() }
                }
            </main>
            if is_screen {
                if is_computing {
                    <div class="screen-pill"><ComputePill /></div>
                }
            } else {
                <Footer />
            }
        </>
    }
}

/// Footer: who sees what, the version, and links to the server's status and documentation.
#[component]
fn Footer() -> Html {
    let texts = use_texts();
    let operator = texts.operator_line();
    let version = env!("CARGO_PKG_VERSION");
    html! {
        <footer class="site-footer">
            <div class="bar">
                <p>
                    { texts.say("shell-who-sees-what") }
                    if !operator.is_empty() {
                        { " " }<span id="operator">{ texts.say_with("shell-run-by", [("operator", operator.into())]) }</span>
                    }
                </p>
                <ul role="list">
                    if !browser::is_at_storage_node() {
                        <li><PageLink to={Route::Programs}>{ texts.say("shell-nav-programs") }</PageLink></li>
                        <li><PageLink to={Route::Ledger}>{ texts.say("shell-nav-ledger") }</PageLink></li>
                        <li><PageLink to={Route::Data}>{ texts.say("shell-nav-data") }</PageLink></li>
                        <li><PageLink to={Route::Studies}>{ texts.say("shell-nav-studies") }</PageLink></li>
                        if texts.operator().offers_downloads {
                            <li><PageLink to={Route::Downloads}>{ texts.say("shell-footer-downloads") }</PageLink></li>
                        }
                        <li><PageLink to={Route::Help}>{ texts.say("shell-footer-help") }</PageLink></li>
                        <li><PageLink to={Route::Status}>{ texts.say("shell-footer-status") }</PageLink></li>
                        <li><PageLink to={Route::Admin}>{ texts.say("shell-footer-admin") }</PageLink></li>
                        <li>{ guide_link(&texts.say("shell-footer-guide-file"), &texts.say("shell-footer-manual")) }</li>
                        <li>{ guide_link("index.html", &texts.say("shell-api-docs")) }</li>
                    }
                    <li>{ texts.say_with("shell-version", [("version", version.into())]) }</li>
                </ul>
            </div>
        </footer>
    }
}

/// Error above a page that cannot parse an answer of the server. It stays until the same requests
/// have good answers, or the user goes to another page.
#[component]
fn MalformedAnswer() -> Html {
    let texts = use_texts();
    let route = use_route();
    let is_shown = use_state_eq(|| false);
    let setter = is_shown.setter();
    use_effect_with(route, move |_| {
        setter.set(false);
        let malformed = RefCell::new(Vec::<String>::new());
        ON_ANSWER.set(Callback::from(move |(path, is_parsed): (String, bool)| {
            let mut malformed = malformed.borrow_mut();
            malformed.retain(|other| *other != path);
            if !is_parsed {
                malformed.push(path);
            }
            setter.set(!malformed.is_empty());
        }));
    });
    html! {
        if *is_shown {
            <p id="malformed" role="alert">{ state_mark(IconName::Failed, &texts.say("shell-malformed")) }</p>
        }
    }
}
