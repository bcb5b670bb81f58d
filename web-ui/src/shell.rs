//! Frame of every page: skip link, header, main part and footer.

mod compute_pill;
mod footer;
mod header;
pub(crate) mod link;
mod malformed;
pub(crate) mod page_title;
mod switches;

use crate::components::ledger::alarm::AlarmPage;
use crate::compute::{NodeLocation, use_compute};
use crate::ledger::use_alarm;
use crate::route::{Route, use_route};
use crate::texts::use_texts;
use compute_pill::ComputePill;
use footer::Footer;
use header::Header;
use malformed::MalformedAnswer;
use yew::prelude::*;

/// Id of the main part, the target of the skip link.
const MAIN: &str = "main";

#[derive(Properties, PartialEq)]
pub(crate) struct ShellProps {
    pub(crate) children: Html,
}

/// A ledger alarm replaces the page. The full-screen view of a job has no frame, only the buttons
/// that stop computing.
#[component]
pub(crate) fn Shell(ShellProps { children }: &ShellProps) -> Html {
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
