//! The manual under `/docs`: the files of the folder `docs`, with a sidebar and a search.

mod files;
mod language;
mod markdown;
mod page;
mod problems;
mod search;
mod sidebar;

use axum::Router;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::routing::{MethodRouter, get};
use files::Guide;
use language::Language;
use page::Page;

/// The guides with their pictures, the search, and the page that lists the problem codes.
pub fn router() -> Router {
    let style = include_str!("guides/manual.css");
    let mut router = Router::new()
        .route("/docs/problems", get(problems::problems))
        .route("/docs/manual.css", file("text/css", style.as_bytes()));
    for language in [Language::English, Language::Chinese] {
        let answer = move |query| search::search(language, query);
        router = router.route(&language.address(search::PATH), get(answer));
    }
    for guide in files::guides() {
        let answer = move || async move { page_of(guide).answer() };
        router = router.route(&guide.path, get(answer));
    }
    for picture in files::pictures() {
        router = router.route(&picture.path, file(picture.media_type, picture.bytes));
    }
    router
}

fn page_of(guide: &Guide) -> Page<'_> {
    Page {
        path: &guide.path,
        title: guide.title(),
        body: markdown::as_html(guide),
        query: "",
    }
}

fn file(media_type: &'static str, bytes: &'static [u8]) -> MethodRouter {
    let headers = [(CONTENT_TYPE, media_type), (CACHE_CONTROL, "no-cache")];
    get(move || async move { (headers, bytes) })
}
