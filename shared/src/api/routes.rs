//! The table of routes. For every route of the coordinator, it states the method, path, query, body
//! and answer, and who may call it.
//!
//! Each row is also a function that builds a [`Request`]. These functions do not refer to the list
//! of rows, so the pages' WebAssembly contains only those that it calls.

mod admin;
mod data;
mod jobs;
mod ledger;
mod public;
mod request;
mod rows;

pub use admin::*;
pub use data::*;
pub use jobs::*;
pub use ledger::*;
pub use public::*;
pub use request::{Events, QueryValue, Raw, Request};

use super::tokens::Scope;

/// A row of the table. Tests compare it with the OpenAPI document and with the server's answers.
#[derive(Debug, PartialEq, Eq)]
pub struct Route {
    pub method: &'static str,
    /// Relative to [`ROOT`](super::ROOT), unless it begins with a slash.
    pub path: &'static str,
    /// Names of the query's parameters, except those for the pages of a [`Page`](super::Page).
    pub query: &'static [&'static str],
    /// Name of the body's type. Empty if there is no body.
    pub body: &'static str,
    /// Name of the answer's type.
    pub answer: &'static str,
    /// Each of them may call the route.
    pub callers: &'static [Who],
}

/// A kind of caller.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Who {
    /// Every request. The route ignores credentials.
    Anyone,
    /// A request without credentials.
    Anonymous,
    /// A request without credentials from the coordinator's own machine.
    ThisMachine,
    /// Anybody, as far as the owner has made the job or the data public.
    Visitor,
    /// A page on one of a project's allowed origins. It may read, without credentials, what is
    /// public of that project.
    AllowedOrigin,
    /// Any submitter's key.
    Key,
    /// A key that may post.
    Poster,
    /// The key that owns the job, data, project or question.
    Owner,
    /// A key that the owner allows to read the data.
    Reader,
    /// A key that may contribute to the study.
    Admitted,
    /// The holder of the job's link.
    Link,
    /// A volunteer's blob token, for the inputs of its tasks.
    Volunteer,
    /// A token with this scope, or with the scope `admin`.
    Token(Scope),
}

impl Route {
    /// The path from the server's root, with its placeholders.
    pub fn full_path(&self) -> String {
        request::from_root(self.path)
    }

    /// Whether a project's allowed origins may read the answer.
    pub fn is_cross_origin(&self) -> bool {
        self.callers.contains(&Who::AllowedOrigin)
    }
}

/// All rows of the table.
pub fn all() -> impl Iterator<Item = &'static Route> {
    let parts = [
        public::ROWS,
        jobs::ROWS,
        data::ROWS,
        ledger::ROWS,
        admin::ROWS,
    ];
    parts.into_iter().flatten()
}

/// Looks a row up by its method, in capitals, and its path as in the OpenAPI document or in axum's
/// `MatchedPath`, such as `/api/v1/jobs/{id}`.
pub fn find(method: &str, full_path: &str) -> Option<&'static Route> {
    // axum marks a placeholder for several segments with a star.
    let full_path = full_path.replace("{*", "{");
    let path = match full_path.strip_prefix(super::ROOT) {
        Some(rest) => rest.strip_prefix('/')?,
        None => &full_path,
    };

    all().find(|route| route.method == method && route.path == path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_row_is_found_by_its_method_and_path() {
        for route in all() {
            assert_eq!(find(route.method, &route.full_path()), Some(route));
        }

        assert!(find("GET", "/api/v1/ledger/tile/{*path}").is_some());
        assert_eq!(find("PUT", "/api/v1/status"), None);
        // That is a page.
        assert_eq!(find("GET", "/jobs/{id}"), None);
    }

    #[test]
    fn other_origins_only_read_what_needs_no_credentials() {
        for route in all().filter(|route| route.is_cross_origin()) {
            let is_public = |who| route.callers.contains(&who);
            assert_eq!(route.method, "GET", "{route:?}");
            assert!(
                is_public(Who::Anyone) || is_public(Who::Visitor),
                "{route:?}"
            );
        }
    }
}
