//! Routes of the pages. The servers answer each of them with the same HTML (`crates/bundle/src/web.rs`).

use shared::ids::{JobId, NodeKey, TeamId};
use std::collections::HashMap;
use yew::prelude::*;
use yew_router::Routable;
use yew_router::prelude::use_location;

/// A page with the parameters in its path.
#[derive(Debug, Clone, PartialEq, Eq, Routable)]
pub(crate) enum Route {
    #[at("/")]
    Volunteer,
    #[at("/jobs")]
    Jobs,
    #[at("/jobs/new")]
    Submit,
    #[at("/jobs/:id")]
    Job { id: JobId },
    /// The job on the whole screen, for a projector.
    #[at("/jobs/:id/screen")]
    Screen { id: JobId },
    #[at("/data")]
    Data,
    #[at("/data/:name")]
    Source { name: String },
    #[at("/projects")]
    Projects,
    #[at("/projects/:name")]
    Project { name: String },
    #[at("/studies")]
    Studies,
    #[at("/studies/:name")]
    Study { name: String },
    #[at("/ledger")]
    Ledger,
    #[at("/ledger/blocks/:height")]
    Block { height: u64 },
    #[at("/ledger/entries/:index")]
    Entry { index: u64 },
    #[at("/status")]
    Status,
    /// The volunteer of this browser.
    #[at("/me")]
    Me,
    /// What the ledger says that a volunteer has contributed.
    #[at("/volunteers/:key")]
    Certificate { key: NodeKey },
    #[at("/teams/:id")]
    Team { id: TeamId },
    #[at("/programs")]
    Programs,
    #[at("/help")]
    Help,
    #[at("/downloads")]
    Downloads,
    #[at("/admin")]
    Admin,
    #[not_found]
    #[at("/404")]
    NotFound,
}

impl Route {
    /// Like `Routable::recognize`, whose general matcher would add 5 kB to each page.
    fn of_path(path: &str) -> Self {
        let mut patterns = Self::routes().into_iter();
        let found =
            patterns.find_map(|pattern| Self::from_path(pattern, &parameters(pattern, path)?));
        found.unwrap_or(Self::NotFound)
    }
}

/// What a path has in the places of a pattern that begin with a colon. `None` if it does not fit.
fn parameters<'a>(pattern: &'a str, path: &'a str) -> Option<HashMap<&'a str, &'a str>> {
    let segments = |path: &'a str| path.strip_suffix('/').unwrap_or(path).split('/');
    let mut given = segments(path);
    let mut parameters = HashMap::new();
    for expected in segments(pattern) {
        let segment = given.next()?;
        match expected.strip_prefix(':') {
            Some(name) if !segment.is_empty() => {
                parameters.insert(name, segment);
            }
            None if segment == expected => {}
            _ => return None,
        }
    }
    given.next().is_none().then_some(parameters)
}

/// The page that the address names. Use this instead of the router's hook and its `Switch`.
#[hook]
pub(crate) fn use_route() -> Route {
    let location = use_location().expect("every page is drawn inside the router");
    Route::of_path(location.path())
}

/// A parameter of the page's URL, such as `before` in `?before=7`. `None` if it is missing or
/// empty.
#[hook]
pub(crate) fn use_query_value(name: &str) -> Option<String> {
    let location = use_location()?;
    query_value(location.query_str(), name)
}

fn query_value(query: &str, name: &str) -> Option<String> {
    let pairs = query.trim_start_matches('?').split('&');
    let mut values = pairs.filter_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
    values
        .next()
        .map(str::to_owned)
        .filter(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_says_what_stands_under_a_whole_name() {
        assert_eq!(
            query_value("?before=7&find=ab", "find").as_deref(),
            Some("ab")
        );
        assert_eq!(query_value("before=7", "before").as_deref(), Some("7"));
        assert_eq!(query_value("?find=", "find"), None);
        assert_eq!(query_value("?finder=1", "find"), None);
    }

    #[test]
    fn every_address_leads_to_its_page() {
        let id = JobId([7; 32]);
        let job = format!("/jobs/{id}");
        let screen = format!("{job}/screen");
        for (path, route) in [
            ("/", Route::Volunteer),
            ("/jobs", Route::Jobs),
            ("/jobs/", Route::Jobs),
            ("/jobs/new", Route::Submit),
            (job.as_str(), Route::Job { id }),
            (screen.as_str(), Route::Screen { id }),
            ("/data", Route::Data),
            (
                "/data/my%20logs",
                Route::Source {
                    name: "my logs".to_owned(),
                },
            ),
            ("/projects", Route::Projects),
            ("/ledger", Route::Ledger),
            ("/ledger/blocks/7", Route::Block { height: 7 }),
            ("/ledger/entries/0", Route::Entry { index: 0 }),
            ("/ledger/entries/-1", Route::NotFound),
            ("/status", Route::Status),
            ("/downloads", Route::Downloads),
            ("/jobs/short", Route::NotFound),
            ("/data//", Route::NotFound),
            ("/status/more", Route::NotFound),
            ("/nothing", Route::NotFound),
        ] {
            assert_eq!(Route::of_path(path), route, "{path}");
        }
    }
}
