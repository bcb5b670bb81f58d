//! Tells owners on the lists of data and of jobs that others ask to read their data.

use crate::components::submit::key::use_key;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::{may_have_key, use_answer};
use crate::texts::use_texts;
use page_protocol::requests::data::CountAccessRequests;
use yew::prelude::*;

/// Shows nothing if nobody asks.
#[component]
pub(crate) fn WaitingRequests() -> Html {
    html! { if may_have_key() { <Counts /> } }
}

#[component]
fn Counts() -> Html {
    let texts = use_texts();
    let key = use_key().key.map(|facts| facts.key);
    let counts = use_answer(key.map(|_| CountAccessRequests), key);
    let counts = counts.answer.unwrap_or_default();
    let line = |(name, count): &(String, usize)| {
        html! {
            <li key={name.as_str()}>
                <PageLink to={Route::Source { name: name.clone() }}>
                    { texts.say_with("data-requests-wait", [("count", (*count).into()), ("name", name.as_str().into())]) }
                </PageLink>
            </li>
        }
    };
    html! {
        if !counts.is_empty() {
            <ul class="notice tight" id="waiting-requests">{ for counts.iter().map(line) }</ul>
        }
    }
}
