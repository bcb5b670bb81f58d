//! Start page of a storage node, which has no coordinator and can rebuild results.

use crate::components::icon::{IconName, state_mark};
use crate::components::submit::key::{Key, use_key};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::texts::use_texts;
use shared::ids::JobId;
use web_sys::HtmlInputElement;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Says what a storage node has, and opens a job by its id.
#[component]
pub(crate) fn StoragePage() -> Html {
    let texts = use_texts();
    let card = use_key();
    let field = use_node_ref();
    let is_wrong = use_state(|| false);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let open = {
        let (field, is_wrong) = (field.clone(), is_wrong.setter());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let typed = field.cast::<HtmlInputElement>().map(|field| field.value());
            let id =
                typed.and_then(|typed| typed.trim().to_ascii_lowercase().parse::<JobId>().ok());
            is_wrong.set(id.is_none());
            if let Some(id) = id {
                navigator.push(&Route::Job { id });
            }
        })
    };
    html! {
        <>
            <header class="page-head tight">
                <PageTitle text={texts.say("storage-heading")} />
                <p class="lead">{ texts.say("storage-lead") }</p>
                <p>{ texts.say("storage-elsewhere") }</p>
            </header>
            <section class="stack" aria-labelledby="rebuild" id="storage-rebuild">
                <h2 id="rebuild">{ texts.say("storage-rebuild") }</h2>
                <p>{ texts.say("storage-rebuild-what") }</p>
                <Key {card} can_make=false />
                <form class="stack" onsubmit={open}>
                    <div class="field">
                        <label for="job">{ texts.say("storage-job") }</label>
                        <input id="job" ref={field} autocomplete="off" spellcheck="false" aria-describedby="job-wrong"
                            aria-invalid={is_wrong.then_some("true")} />
                        <p id="job-wrong" role="alert" hidden={!*is_wrong}>
                            { state_mark(IconName::Failed, &texts.say("storage-job-wrong")) }
                        </p>
                    </div>
                    <button id="open-job" class="primary">{ texts.say("storage-open") }</button>
                </form>
            </section>
            <section class="stack" aria-labelledby="to-ledger">
                <h2 id="to-ledger">{ texts.say("ledger-heading") }</h2>
                <p>{ texts.say("storage-ledger-what") }</p>
                <p><PageLink to={Route::Ledger} class="button">{ texts.say("storage-ledger") }</PageLink></p>
            </section>
        </>
    }
}
