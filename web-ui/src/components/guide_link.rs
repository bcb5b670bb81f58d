//! Links to the manual.

use crate::texts::Language;
use yew::prelude::*;

/// Link to a page below `/docs`. It opens in a new tab, because leaving this page ends computing.
/// If a guide has a translation, its address is one of the texts.
pub(crate) fn guide_link(page: &str, words: &str) -> Html {
    let href = format!("/docs/{page}");
    let language = if page.contains(".zh-CN.") {
        Language::Chinese
    } else {
        Language::English
    };
    html! { <a {href} target="_blank" rel="noopener" hreflang={language.tag()}>{ words }</a> }
}
