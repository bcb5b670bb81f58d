//! Frame of a page of the manual: the sidebar, and the site's stylesheet and header as
//! `web-ui/src/shell/header.rs` draws it. It is plain HTML, so reading loads no WebAssembly.

use super::language::Language;
use super::{search, sidebar};
use crate::web::{asset_path, escaped};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY};
use axum::response::{Html, IntoResponse, Response};

/// The only script applies the theme that the reader has chosen on the site.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    frame-ancestors 'none'; base-uri 'none'; form-action 'self'";

pub(super) struct Page<'a> {
    pub(super) path: &'a str,
    pub(super) title: &'a str,
    /// HTML that is not escaped, so it must be our own.
    pub(super) body: String,
    /// The text in the search field.
    pub(super) query: &'a str,
}

impl Page<'_> {
    /// Fills each `{{name}}` of the template in one pass, so that no value is taken for a name.
    pub(super) fn answer(&self) -> Response {
        let mut page = String::new();
        for part in include_str!("page.html").split("{{") {
            match part.split_once("}}") {
                Some((name, rest)) => page.extend([&self.value(name), rest]),
                None => page.push_str(part),
            }
        }
        let headers = [
            (CONTENT_SECURITY_POLICY, POLICY),
            (CACHE_CONTROL, "no-cache"),
        ];
        (headers, Html(page)).into_response()
    }

    fn value(&self, name: &str) -> String {
        let language = Language::of(self.path);
        // In a binary without the pages, the manual is readable but lacks the site's style.
        let asset = |ending| asset_path(name, ending).unwrap_or_default();
        match name {
            "icon" => asset("svg"),
            "style" => asset("css"),
            "early" => asset("js"),
            "language" => language.tag().to_owned(),
            "search" => language.words().search_field.to_owned(),
            "search-path" => language.address(search::PATH),
            "manual" => language.words().manual.to_owned(),
            "title" => escaped(self.title),
            "query" => escaped(self.query),
            "sidebar" => sidebar::as_html(self.path),
            "body" => self.body.clone(),
            label => language.label(label).to_owned(),
        }
    }
}
