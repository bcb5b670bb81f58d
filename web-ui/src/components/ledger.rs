//! Parts of the ledger pages.

pub(crate) mod alarm;
pub(crate) mod block_list;
pub(crate) mod bundle;
pub(crate) mod error;
pub(crate) mod fields;
pub(crate) mod head;
pub(crate) mod limits;
mod loss;
pub(crate) mod search;
pub(crate) mod steps;
mod story;
mod subjects;
pub(crate) mod titles;
pub(crate) mod votes;
pub(crate) mod whole;
pub(crate) mod words;

use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Language, Texts};
use std::borrow::Borrow;
use yew::prelude::*;

/// A hash that links to the entries that name it.
pub(crate) fn search_link(hash: &str) -> Html {
    let query = ("find".into(), hash.to_owned().into());
    html! { <PageLink to={Route::Ledger} query={Some(query)}><code>{ hash }</code></PageLink> }
}

/// A list of names, with the comma of the language.
pub(crate) fn joined(texts: &Texts, names: &[impl Borrow<str>]) -> String {
    match texts.language() {
        Language::English => names.join(", "),
        Language::Chinese => names.join("、"),
    }
}
