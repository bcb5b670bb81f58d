//! A public list of the API as cards, one page at a time.

use crate::api;
use crate::components::home::projects::LIST_MS;
use crate::polling::use_polled_every;
use crate::texts::{Texts, use_texts};
use serde::de::DeserializeOwned;
use shared::api::Page;
use shared::api::routes::Request;
use yew::prelude::*;

/// A section with the list that `request` asks for. Nothing if the list is empty.
#[hook]
pub(crate) fn use_card_list<T, F>(
    id: &'static str,
    heading: String,
    request: Request<Page<T>>,
    card: F,
) -> Html
where
    T: DeserializeOwned + Clone + PartialEq + 'static,
    F: Fn(&Texts, &T) -> Html,
{
    let texts = use_texts();
    let token = use_state(String::new);
    let request = request.page_token(&token);
    let page = use_polled_every(LIST_MS, request, async |request: Request<Page<T>>| {
        api::json(&request).await.ok()
    });
    let Some(page) = page.filter(|page| !page.items.is_empty() || !token.is_empty()) else {
        return Html::default();
    };
    let next = page.next_page_token;
    // One button goes round all pages, so it keeps the focus.
    let words = match (token.is_empty(), next.is_empty()) {
        (true, true) => None,
        (false, true) => Some(texts.say("project-newest")),
        (_, false) => Some(texts.say("project-older")),
    };
    html! {
        <section class="stack" {id}>
            <h2>{ heading }</h2>
            <ul class="cards" role="list">{ page.items.iter().map(|item| card(&texts, item)).collect::<Html>() }</ul>
            if let Some(words) = words {
                <button type="button" onclick={move |_| token.set(next.clone())}>{ words }</button>
            }
        </section>
    }
}
