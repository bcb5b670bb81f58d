//! Search on the ledger: for a number, the first digits of an id, key or hash, or a name.

mod entries;

use super::titles::JobTitles;
use crate::api::{self, NotRead};
use crate::browser;
use crate::components::icon::{IconName, state_mark};
use crate::components::short::short;
use crate::components::submit::store_input;
use crate::ledger::{entry, find};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use entries::FoundEntries;
use page_protocol::ledger::{Head, NotFetched};
use shared::api::ledger::Found;
use shared::api::routes;
use shared::ids::JobId;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Digits of a whole hash.
const ALL_DIGITS: usize = 64;
/// Fewest digits of a hash that the server looks up.
const LEAST_DIGITS: usize = 4;
/// Fewest digits of ids that pages show. Fewer decimal digits are taken for a number.
const LEAST_SHOWN: usize = 8;

#[derive(Properties, PartialEq)]
pub(crate) struct SearchProps {
    /// Search term from the page's URL.
    pub(crate) wanted: Option<String>,
    pub(crate) head: Option<Rc<Head>>,
    pub(crate) titles: JobTitles,
}

#[derive(Debug, Clone, PartialEq)]
enum SearchState {
    Empty,
    /// Neither a number nor a hash, at a storage node, which knows no names.
    Invalid,
    Number(u64),
    Searching,
    Hash {
        found: Found,
        height: Option<u64>,
    },
    /// Several hashes begin like that.
    Ambiguous,
    Names(Vec<Named>),
    NotFetched,
}

#[component]
pub(crate) fn Search(props: &SearchProps) -> Html {
    let texts = use_texts();
    let state = use_search(props.wanted.clone());
    html! {
        <div class="stack" id="ledger-search">
            <SearchForm wanted={props.wanted.clone().unwrap_or_default()} />
            <div role="status" class="tight" id="found">{ render(&texts, &state, props) }</div>
        </div>
    }
}

fn render(texts: &Texts, state: &SearchState, props: &SearchProps) -> Html {
    let entries = |indexes: Vec<u64>| {
        html! { <FoundEntries {indexes} head={props.head.clone()} titles={props.titles.clone()} /> }
    };
    match state {
        SearchState::Empty => Html::default(),
        SearchState::Invalid => html! { <p>{ texts.say("ledger-search-what") }</p> },
        SearchState::Searching => html! { <p>{ texts.say("ledger-searching") }</p> },
        SearchState::NotFetched => {
            html! { <p>{ state_mark(IconName::Failed, &texts.say("ledger-unreachable")) }</p> }
        }
        SearchState::Ambiguous => html! { <p>{ texts.say("ledger-search-ambiguous") }</p> },
        SearchState::Number(number) => html! {
            <>
                { entries(vec![*number]) }
                <p>{ block_link(texts, *number) }</p>
            </>
        },
        SearchState::Names(named) if named.is_empty() => {
            html! { <p>{ texts.say("ledger-found-nothing") }</p> }
        }
        SearchState::Names(named) => html! {
            <ul class="tight" role="list">{ for named.iter().map(|named| named_line(texts, named)) }</ul>
        },
        SearchState::Hash { found, height } => {
            let what = match found.what.as_deref() {
                Some("job") => texts.say("ledger-found-job"),
                Some("node") => texts.say("ledger-found-node"),
                Some("module") => texts.say("ledger-found-module"),
                Some("block") => texts.say("ledger-found-block"),
                _ => return html! { <p>{ texts.say("ledger-found-nothing") }</p> },
            };
            let hash = found.hash.map_or_default(|hash| hash.to_string());
            let job = found.what.as_deref() == Some("job");
            let job: Option<JobId> = job.then(|| hash.parse().ok()).flatten();
            html! {
                <>
                    <p>{ what }{ " " }<code>{ short(&hash) }</code></p>
                    if let Some(height) = height {
                        <p>{ block_link(texts, *height) }</p>
                    }
                    if let Some(id) = job {
                        <p><PageLink to={Route::Job { id }}>{ texts.say("ledger-job-page") }</PageLink></p>
                    }
                    { entries(found.indexes.clone()) }
                    if found.next.is_some() {
                        <p class="note">{ texts.say_with("ledger-found-more", [("count", found.indexes.len().into())]) }</p>
                    }
                </>
            }
        }
    }
}

fn block_link(texts: &Texts, height: u64) -> Html {
    let name = texts.say_with("ledger-block", [("height", height.into())]);
    html! { <PageLink to={Route::Block { height }}>{ name }</PageLink> }
}

fn named_line(texts: &Texts, named: &Named) -> Html {
    let kind = match named.kind {
        NamedKind::Job => texts.say("entry-job"),
        NamedKind::Program => texts.say("entry-prog"),
        NamedKind::Data => texts.say("entry-source"),
        NamedKind::Volunteer => texts.say("entry-node"),
    };
    let name = match named.page.clone() {
        Some(to) => html! { <PageLink {to}>{ &named.name }</PageLink> },
        None => named.name.clone().into(),
    };
    html! {
        <li>
            { kind }{ " " }{ name }
            if let Some(index) = named.index {
                { " · " }<PageLink to={Route::Entry { index }}>{ texts.say_with("ledger-entry", [("index", index.into())]) }</PageLink>
            }
        </li>
    }
}

/// Searches when `wanted` changes.
#[hook]
fn use_search(wanted: Option<String>) -> SearchState {
    let state = use_state(|| SearchState::Empty);
    let setter = state.setter();
    use_effect_with(wanted, move |wanted| {
        let is_shown = Rc::new(Cell::new(true));
        let shown = Rc::clone(&is_shown);
        if let Some(wanted) = wanted.clone() {
            setter.set(SearchState::Searching);
            spawn_local(async move {
                let found = search(&wanted).await;
                if shown.get() {
                    setter.set(found);
                }
            });
        } else {
            setter.set(SearchState::Empty);
        }
        move || is_shown.set(false)
    });
    (*state).clone()
}

async fn search(wanted: &str) -> SearchState {
    let digits = wanted.to_ascii_lowercase();
    if begins_hash(&digits) {
        match search_hash(&digits).await {
            Err(_) => return SearchState::NotFetched,
            // A word such as `facade` may be a name, and a number may have many digits.
            Ok(SearchState::Hash { found, .. })
                if found.what.is_none() && digits.len() < ALL_DIGITS => {}
            Ok(found) => return found,
        }
    }
    if let Ok(number) = wanted.replace([',', '#'], "").parse() {
        return SearchState::Number(number);
    }
    if browser::is_at_storage_node() {
        return SearchState::Invalid;
    }
    let named = find_by_name(wanted).await;
    named.map_or(SearchState::NotFetched, SearchState::Names)
}

/// Whether these may be the first digits of a hash.
fn begins_hash(wanted: &str) -> bool {
    let is_decimal = wanted.bytes().all(|byte| byte.is_ascii_digit());
    let least = if is_decimal {
        LEAST_SHOWN
    } else {
        LEAST_DIGITS
    };
    let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    (least..=ALL_DIGITS).contains(&wanted.len()) && wanted.bytes().all(is_digit)
}

async fn search_hash(wanted: &str) -> Result<SearchState, NotFetched> {
    let Some(found) = find(wanted).await? else {
        return Ok(SearchState::Ambiguous);
    };
    let header = found
        .indexes
        .first()
        .filter(|_| found.what.as_deref() == Some("block"));
    let height = match header {
        Some(index) => Some(entry(*index).await?.height),
        None => None,
    };
    Ok(SearchState::Hash { found, height })
}

#[derive(Properties, PartialEq)]
struct SearchFormProps {
    /// What the page shows the results of.
    wanted: String,
}

/// Search form of the ledger. The query is kept in the page's URL.
#[component]
fn SearchForm(SearchFormProps { wanted }: &SearchFormProps) -> Html {
    let texts = use_texts();
    let typed = use_state(String::new);
    {
        let typed = typed.setter();
        use_effect_with(wanted.clone(), move |wanted| typed.set(wanted.clone()));
    }
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let oninput = store_input(&typed);
    let onsubmit = {
        let typed = typed.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // Pages mark a hash that they cut off with an ellipsis.
            let wanted = typed.trim().trim_end_matches('…').to_owned();
            // Cannot fail for strings.
            let _ = navigator.push_with_query(&Route::Ledger, &[("find", wanted)]);
        })
    };
    let label = texts.say("ledger-search-label");
    html! {
        <form class="search-big" role="search" {onsubmit}>
            <input id="find" type="search" aria-label={label.clone()} placeholder={label} value={(*typed).clone()}
                {oninput} maxlength="200" autocomplete="off" spellcheck="false" />
            <button id="look" class="primary">{ texts.say("ledger-search-look") }</button>
        </form>
    }
}

/// Maximum number of jobs, and of sources, that are listed.
const LISTED: u32 = 20;
/// Programs whose names are searched.
const PROGRAMS: u32 = 200;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NamedKind {
    Job,
    Program,
    Data,
    Volunteer,
}

/// Something with a name.
#[derive(Debug, Clone, PartialEq)]
struct Named {
    kind: NamedKind,
    name: String,
    /// Its own page. Programs have none.
    page: Option<Route>,
    /// Index of its newest entry. `None` until that is on the ledger.
    index: Option<u64>,
}

/// Finds jobs, programs, data and volunteers by what people call them. The ledger has only hashes
/// of most things, so the server says which entries are about them.
async fn find_by_name(wanted: &str) -> Result<Vec<Named>, NotRead> {
    let jobs = api::json(&routes::public_jobs().page_size(LISTED).search(wanted)).await?;
    let jobs = jobs.items.into_iter().map(|job| Named {
        kind: NamedKind::Job,
        name: job.title,
        page: Some(Route::Job { id: job.job_id }),
        index: job.number,
    });
    let programs = api::json(&routes::programs().page_size(PROGRAMS)).await?;
    let programs = programs
        .items
        .iter()
        .filter(|program| program.name.contains(&wanted.to_lowercase()))
        .map(|program| Named {
            kind: NamedKind::Program,
            name: format!("{} {}", program.name, program.version),
            page: None,
            index: program.index,
        });
    let sources = api::json(&routes::sources().page_size(LISTED).search(wanted)).await?;
    let versions = sources.items.into_iter().map(|source| source.version);
    let sources = versions.map(|version| Named {
        kind: NamedKind::Data,
        name: version.name.clone(),
        page: Some(Route::Source { name: version.name }),
        index: version.index,
    });
    let nodes = api::json(&routes::nodes().page_size(LISTED).name(wanted)).await?;
    let nodes = nodes.items.into_iter().map(|node| Named {
        kind: NamedKind::Volunteer,
        name: node.name.unwrap_or_default(),
        page: Some(Route::Certificate { key: node.node_key }),
        index: None,
    });
    Ok(jobs.chain(programs).chain(sources).chain(nodes).collect())
}

#[cfg(test)]
mod tests {
    use super::begins_hash;

    #[test]
    fn the_first_digits_of_an_id_are_looked_up_and_short_numbers_are_numbers() {
        let whole = "5d62aaed".repeat(8);
        for (wanted, expected) in [
            ("5d62aaed", true),
            ("5d62", true),
            (whole.as_str(), true),
            ("12345678", true),
            ("1234567", false),
            ("5d6", false),
            ("5D62AAED", false),
            ("no hash", false),
            ("", false),
        ] {
            assert_eq!(begins_hash(wanted), expected, "{wanted}");
        }
        assert!(!begins_hash(&(whole + "0")));
    }
}
