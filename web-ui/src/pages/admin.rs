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
mod programs;
mod projects;
mod room;
mod storage;
mod tokens;
mod volunteers;

use crate::browser;
use crate::components::key_file::key_file_button;
use crate::components::tabs::Tabs;
use crate::shell::page_title::PageTitle;
use crate::texts::use_texts;
use action::ActionProvider;
use client::{Client, Failure};
use shared::api::routes;
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlInputElement;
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
        ("projects", texts.say("home-projects")),
        ("programs", texts.say("admin-programs")),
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
        "projects" => html! { <projects::Projects /> },
        "programs" => html! { <programs::Programs /> },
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
                <p class="note" id="token-kept">{ texts.say("admin-token-kept") }</p>
                <Tabs name="admin" label={texts.say("admin-heading")} {tabs} chosen={(*shown).clone()} {on_choose} />
                <ActionProvider {client} tab={(*shown).clone()}>{ view }</ActionProvider>
            } else {
                <SignIn on_client={on_client.reform(Some)} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct SignInProps {
    on_client: Callback<Client>,
}

#[component]
fn SignIn(SignInProps { on_client }: &SignInProps) -> Html {
    let texts = use_texts();
    let field = use_node_ref();
    let failure = use_state(|| None::<Failure>);
    let (on_client, failed) = (on_client.clone(), failure.setter());
    let try_token = Callback::from(move |token: String| {
        let Some(client) = Client::new(&token) else {
            return failed.set(Some(Failure::Token));
        };
        let (on_client, failed) = (on_client.clone(), failed.clone());
        spawn_local(async move {
            // This route also answers while the database does not.
            match client.send(&routes::health().untyped()).await {
                Ok(_) => on_client.emit(client),
                Err(failure) => failed.set(Some(failure)),
            }
        });
    });
    let onsubmit = {
        let field = field.clone();
        try_token.reform(move |event: SubmitEvent| {
            event.prevent_default();
            field
                .cast::<HtmlInputElement>()
                .map_or_default(|field| field.value())
        })
    };
    if !browser::window().is_secure_context() {
        return html! { <p role="alert" class="problem">{ texts.say("admin-insecure") }</p> };
    }
    html! {
        <div class="stack prose">
            <p class="lead">{ texts.say("admin-lead") }</p>
            <form class="field" {onsubmit}>
                <label for="admin-token">{ texts.say("admin-token") }</label>
                <div class="copy">
                    <input id="admin-token" ref={field} type="password" required=true autocomplete="off" aria-describedby="token-note" />
                    <button id="sign-in" class="primary">{ texts.say("admin-sign-in") }</button>
                </div>
                <p class="note" id="token-note">{ texts.say("admin-token-where") }{ " " }{ texts.say("admin-token-kept") }</p>
            </form>
            { key_file_button("token-file", texts.say("admin-token-file"), move |text| try_token.emit(text)) }
            if let Some(failure) = &*failure {
                { failure.show(&texts) }
            }
        </div>
    }
}
