//! Jobs: the public ones, those of this browser's key, and its standing jobs.

mod filter;
mod mine;
mod programs;
mod public;
pub(crate) mod search;
mod table;

use crate::browser;
use crate::components::command::Command;
use crate::components::data::waiting_requests::WaitingRequests;
use crate::components::standing_job::list::StandingJobs;
use crate::components::submit::input_value;
use crate::components::submit::key::use_key;
use crate::components::tabs::Tabs;
use crate::route::{Route, use_query_value};
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use filter::{Filter, StateFilter};
use mine::MyJobs;
use public::use_public_jobs;
use search::{SearchField, use_query_text};
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Key in localStorage. It is set once this browser had a submitter's key, which only a worker can
/// read: the page shows the right list before that has started.
const HAD_KEY: &str = "manyhands.had-submitter-key";

/// Tabs of the page.
const PUBLIC: &str = "public";
const MINE: &str = "mine";
const STANDING: &str = "standing";

#[component]
pub(crate) fn JobsPage() -> Html {
    let texts = use_texts();
    let card = use_key();
    let has_key = card.key.is_some();
    use_effect_with(has_key, |has_key| {
        if *has_key {
            browser::save(HAD_KEY, "yes");
        }
    });
    let filter = Filter {
        search: use_query_text("search").unwrap_or_default(),
        state: use_query_value("state").and_then(|state| StateFilter::of_text(&state)),
    };
    let chosen = use_query_value("whose");
    let expects_key = has_key || (!card.is_known && browser::saved(HAD_KEY).is_some());
    let whose = match chosen.as_deref() {
        Some(MINE) => MINE,
        Some(STANDING) => STANDING,
        None if expects_key && filter.is_empty() => MINE,
        _ => PUBLIC,
    };
    let (list, longer) = use_public_jobs((whose == PUBLIC).then(|| filter.clone()));
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let show = Callback::from(move |(whose, filter): (String, Filter)| {
        let mut query = vec![("whose", whose)];
        query.extend(filter.parameters());
        // Cannot fail for strings.
        let _ = navigator.replace_with_query(&Route::Jobs, &query);
    });
    html! {
        <>
            <header class="page-head ends">
                <PageTitle text={texts.say("jobs-heading")} />
                <PageLink to={Route::Submit} class="button primary">{ texts.say("jobs-post") }</PageLink>
            </header>
            if !browser::is_at_storage_node() {
                <WaitingRequests />
            }
            <div class="stack">
                { controls(&texts, whose, &filter, &show) }
                { match whose {
                    PUBLIC => public::render(&texts, &list, &filter, longer),
                    STANDING => html! { <StandingJobs own_key={card.key.map(|key| key.key)} /> },
                    _ => html! { <MyJobs {card} filter={filter.clone()} /> },
                } }
                { line(&texts, whose) }
            </div>
        </>
    }
}

/// Tabs, search and state. `show` gets the tab and the filter that the user wants.
fn controls(
    texts: &Texts,
    whose: &'static str,
    filter: &Filter,
    show: &Callback<(String, Filter)>,
) -> Html {
    let choose = {
        let filter = filter.clone();
        show.reform(move |whose: String| (whose, filter.clone()))
    };
    let search = {
        let state = filter.state;
        show.reform(move |search: String| (whose.to_owned(), Filter { search, state }))
    };
    let limit = {
        let search = filter.search.clone();
        show.reform(move |event: InputEvent| {
            let filter = Filter {
                search: search.clone(),
                state: StateFilter::of_text(&input_value(&event)),
            };
            (whose.to_owned(), filter)
        })
    };
    let option = |state: StateFilter| {
        let name = match state {
            StateFilter::Running => texts.say("jobs-running"),
            StateFilter::Ended => texts.say("jobs-ended"),
            StateFilter::Failed => texts.say("jobs-failed"),
            StateFilter::Cancelled => texts.say("jobs-cancelled"),
        };
        let selected = filter.state == Some(state);
        html! { <option value={state.as_str()} {selected}>{ name }</option> }
    };
    let tabs: Vec<(&'static str, AttrValue)> = vec![
        (PUBLIC, texts.say("jobs-public").into()),
        (MINE, texts.say("jobs-mine").into()),
        (STANDING, texts.say("standing-jobs").into()),
    ];
    let label = if whose == PUBLIC {
        texts.say("jobs-search")
    } else {
        texts.say("jobs-search-mine")
    };
    html! {
        <div class="ends filter">
            <Tabs name="whose" label={texts.say("jobs-whose")} {tabs} chosen={whose} on_choose={choose} />
            if whose != STANDING {
                <div class="row">
                    <SearchField id="search-jobs" {label} value={filter.search.clone()} on_search={search} />
                    <select id="state-of-jobs" aria-label={texts.say("jobs-state")} oninput={limit}>
                        <option value="" selected={filter.state.is_none()}>{ texts.say("jobs-all-states") }</option>
                        { for StateFilter::ALL.into_iter().map(option) }
                    </select>
                </div>
            }
        </div>
    }
}

/// The command that lists the same jobs.
fn line(texts: &Texts, whose: &str) -> Html {
    let command = match whose {
        PUBLIC => "job list --public",
        STANDING => "standing list",
        _ => "job list",
    };
    let line = format!("manyhands {command} --url {}", browser::origin());
    html! {
        <details>
            <summary>{ texts.say("jobs-line") }</summary>
            <Command id="list-line" {line} />
        </details>
    }
}
