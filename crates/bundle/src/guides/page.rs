//! Frame of a guide: the site's stylesheet and header, as `web-ui/src/shell/header.rs` draws it.
//! It is plain HTML, so reading a guide loads no WebAssembly.

use crate::web::asset_path;
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY};
use axum::response::{Html, IntoResponse, Response};

/// The only script applies the theme that the reader has chosen on the site.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    frame-ancestors 'none'; base-uri 'none'; form-action 'none'";

/// The site's labels. Guides exist only in English.
const LABELS: &str = include_str!("../../../../web-ui/locales/en/shell.ftl");

/// Answers with a page. `body` is HTML that is not escaped, so it must be our own.
pub(super) fn answer(title: &str, body: &str) -> Response {
    let mut page = include_str!("page.html").to_owned();
    for (key, label) in LABELS.lines().filter_map(|line| line.split_once(" = ")) {
        page = page.replace(&format!("{{{{{key}}}}}"), label);
    }
    for (stem, ending) in [("icon", "svg"), ("style", "css"), ("early", "js")] {
        // In a binary without the pages, the guide is readable but has no style.
        let path = asset_path(stem, ending).unwrap_or_default();
        page = page.replace(&format!("{{{{{stem}}}}}"), &path);
    }
    let page = page.replace("{{title}}", title).replace("{{body}}", body);
    let headers = [
        (CONTENT_SECURITY_POLICY, POLICY),
        (CACHE_CONTROL, "no-cache"),
    ];
    (headers, Html(page)).into_response()
}
