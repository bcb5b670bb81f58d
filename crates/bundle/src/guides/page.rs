//! Frame of a page of the manual: the sidebar, and the site's stylesheet and header as
//! `web-ui/src/shell/header.rs` draws it. It is plain HTML, so reading loads no WebAssembly.

use super::sidebar;
use crate::web::{asset_path, escaped};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY};
use axum::response::{Html, IntoResponse, Response};

/// The only script applies the theme that the reader has chosen on the site.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    frame-ancestors 'none'; base-uri 'none'; form-action 'self'";

/// The words around a page. Only the manual's first page has a translation.
pub(super) struct Language {
    tag: &'static str,
    /// The site's labels, in Fluent's format.
    labels: &'static str,
    search: &'static str,
    pub(super) on_this_page: &'static str,
}

impl Language {
    const ENGLISH: Self = Self {
        tag: "en",
        labels: include_str!("../../../../web-ui/locales/en/shell.ftl"),
        search: "Search the manual",
        on_this_page: "On this page",
    };
    const CHINESE: Self = Self {
        tag: "zh-CN",
        labels: include_str!("../../../../web-ui/locales/zh-CN/shell.ftl"),
        search: "搜索手册",
        on_this_page: "本页内容",
    };

    pub(super) fn of(path: &str) -> Self {
        if path.contains(".zh-CN.") {
            Self::CHINESE
        } else {
            Self::ENGLISH
        }
    }

    fn label(&self, key: &str) -> &'static str {
        let mut labels = self
            .labels
            .lines()
            .filter_map(|line| line.split_once(" = "));
        let found = labels.find(|(name, _)| *name == key);
        found.map_or("", |(_, label)| label)
    }
}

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
            "language" => language.tag.to_owned(),
            "search" => language.search.to_owned(),
            "title" => escaped(self.title),
            "query" => escaped(self.query),
            "sidebar" => sidebar::as_html(self.path),
            "body" => self.body.clone(),
            label => language.label(label).to_owned(),
        }
    }
}
