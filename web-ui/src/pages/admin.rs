//! Running the server, over the admin API. The token is only in the memory of this page: leaving
//! or reloading it forgets the token.

mod action;
mod audit;
mod client;
mod deletion;
mod jobs;
mod keys;
mod list;
mod overview;
mod sign_in;
mod storage;
mod tokens;
mod volunteers;

use crate::components::tabs::Tabs;
use crate::shell::page_title::PageTitle;
use crate::texts::use_texts;
use action::ActionProvider;
use client::Client;
use sign_in::SignIn;
use yew::prelude::*;

#[component]
pub(crate) fn AdminPage() -> Html {
    let texts = use_texts();
    let client = use_state(|| None::<Client>);
    let shown = use_state(|| "overview".to_owned());
    let on_client = {
        let client = client.setter();
        Callback::from(move |new| client.set(new))
    };
    let on_choose = {
        let shown = shown.setter();
        Callback::from(move |tab| shown.set(tab))
    };
    let tabs = [
        ("overview", texts.say("admin-overview")),
        ("keys", texts.say("admin-keys")),
        ("jobs", texts.say("admin-jobs")),
        ("volunteers", texts.say("admin-volunteers")),
        ("storage", texts.say("admin-storage")),
        ("tokens", texts.say("admin-tokens")),
        ("deletion", texts.say("admin-deletion")),
        ("audit", texts.say("admin-audit")),
    ];
    let tabs: Vec<_> = tabs
        .into_iter()
        .map(|(tab, text)| (tab, text.into()))
        .collect();
    let view = match shown.as_str() {
        "keys" => html! { <keys::Keys /> },
        "jobs" => html! { <jobs::Jobs /> },
        "volunteers" => html! { <volunteers::Volunteers /> },
        "storage" => html! { <storage::Storage /> },
        "tokens" => html! { <tokens::Tokens /> },
        "deletion" => html! { <deletion::Sources /> },
        "audit" => html! { <audit::Audit /> },
        _ => html! { <overview::Overview /> },
    };
    html! {
        <div class="stack admin">
            <header class="ends">
                <PageTitle text={texts.say("admin-heading")} />
                if client.is_some() {
                    <button type="button" id="sign-out" onclick={on_client.reform(|_| None)}>{ texts.say("admin-sign-out") }</button>
                }
            </header>
            if let Some(client) = (*client).clone() {
                <Tabs name="admin" label={texts.say("admin-heading")} {tabs} chosen={(*shown).clone()} {on_choose} />
                <ActionProvider {client} tab={(*shown).clone()}>{ view }</ActionProvider>
            } else {
                <SignIn on_client={on_client.reform(Some)} />
            }
        </div>
    }
}
