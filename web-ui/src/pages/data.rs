//! Published data: what the user follows, and everything else, with search.

mod followed;

use crate::api::{self, Remote};
use crate::browser;
use crate::components::command::Command;
use crate::components::data::followed::FollowedList;
use crate::components::data::publish::Publish;
use crate::components::data::sources::SourceTable;
use crate::components::data::waiting_requests::WaitingRequests;
use crate::components::icon::{IconName, state_mark};
use crate::followed::use_followed;
use crate::pages::jobs::search::{SearchField, use_query_text};
use crate::polling::{retry, spawn_effect};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::texts::use_texts;
use followed::use_followed_sources;
use page_protocol::requests::data::Published;
use shared::api::Page;
use shared::api::routes;
use shared::api::sources::SourceView;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Maximum number of sources in the list.
const LISTED: u32 = 200;

#[component]
pub(crate) fn DataPage() -> Html {
    let texts = use_texts();
    // In the address, so that the user finds the same list when going back from a source.
    let search = use_query_text("search").unwrap_or_default();
    let listed = use_sources(&search);
    let (followed, on_follow) = use_followed();
    let own = use_followed_sources(&followed);
    let is_publishing = use_state(|| false);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let on_search = {
        let navigator = navigator.clone();
        Callback::from(move |search: String| {
            let query = Some(("search", search)).filter(|(_, search)| !search.is_empty());
            let query: Vec<(&str, String)> = query.into_iter().collect();
            // Cannot fail for strings.
            let _ = navigator.replace_with_query(&Route::Data, &query);
        })
    };
    let on_published = Callback::from(move |published: Published| {
        // If the source is no longer marked as a copy, the form stays and says so.
        if published.lost_original.is_none() {
            navigator.push(&Route::Source {
                name: published.name,
            });
        }
    });
    let open = {
        let is_publishing = is_publishing.setter();
        Callback::from(move |_: MouseEvent| is_publishing.set(true))
    };
    let line = format!("manyhands source list --url {}", browser::origin());
    html! {
        <>
            <header class="page-head ends">
                <div class="tight">
                    <PageTitle text={texts.say("data-heading")} />
                    <p class="lead">{ texts.say("data-lead") }</p>
                    <p>{ texts.say("data-must-stay") }{ " " }<PageLink to={Route::Studies}>{ texts.say("shell-nav-studies") }</PageLink></p>
                </div>
                if !*is_publishing {
                    <button type="button" id="open-publish" onclick={open}>{ texts.say("data-publish") }</button>
                }
            </header>
            <WaitingRequests />
            if *is_publishing {
                <section class="panel" aria-labelledby="publish-heading">
                    <h2 id="publish-heading">{ texts.say("data-publish") }</h2>
                    <p>{ texts.say("data-publish-what") }</p>
                    <Publish {on_published} />
                </section>
            }
            if !own.is_empty() {
                <FollowedList sources={own} followed={followed.clone()} on_follow={on_follow.clone()} />
            }
            <section class="stack" aria-labelledby="all-heading">
                <div class="ends filter">
                    <h2 id="all-heading">{ texts.say("data-all") }</h2>
                    <SearchField id="search" label={texts.say("data-search")} value={search} {on_search} />
                </div>
                { match listed {
                    Remote::Loading => html! { <p role="status" class="note">{ texts.say("data-loading") }</p> },
                    Remote::Failed(_) => html! {
                        <p role="alert">{ state_mark(IconName::Failed, &texts.say("data-unreachable")) }</p>
                    },
                    Remote::Ready(page) if page.items.is_empty() => {
                        html! { <p role="status" id="no-data">{ texts.say("data-none") }</p> }
                    }
                    Remote::Ready(Page { items: sources, next_page_token }) => html! {
                        <>
                            <SourceTable {sources} {followed} {on_follow} />
                            if !next_page_token.is_empty() {
                                <p class="note">{ texts.say("data-truncated") }</p>
                            }
                        </>
                    },
                } }
                <details>
                    <summary>{ texts.say("data-list-line") }</summary>
                    <Command id="data-line" {line} />
                </details>
            </section>
        </>
    }
}

/// Sources whose names, titles or descriptions have this text. Tries until the server answers.
#[hook]
fn use_sources(search: &str) -> Remote<Page<SourceView>> {
    let listed = use_state(|| Remote::Loading);
    let setter = listed.setter();
    use_effect_with(search.to_owned(), move |search| {
        let request = routes::sources().page_size(LISTED).search(search.as_str());
        let read = async move || api::json(&request).await.ok();
        spawn_effect(Box::pin(retry(setter, read)))
    });
    (*listed).clone()
}
