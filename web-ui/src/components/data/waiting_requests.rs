//! Tells owners on the lists of data and of jobs that others ask to read their data.

use crate::components::submit::key::use_key;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::{may_have_key, use_messages, use_submitter};
use crate::texts::use_texts;
use page_protocol::submit::{FromSubmitter, SourceRequest, SourceUpdate, ToSubmitter};
use yew::prelude::*;

/// Shows nothing if nobody asks.
#[component]
pub(crate) fn WaitingRequests() -> Html {
    html! { if may_have_key() { <Counts /> } }
}

#[component]
fn Counts() -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let counts = use_state_eq(Vec::new);
    let setter = counts.setter();
    use_messages(move |message, _| {
        if let FromSubmitter::Source(SourceUpdate::Requests(counts)) = message {
            setter.set(counts.clone());
        }
    });
    let card = use_key();
    use_effect_with(card.key.map(|key| key.key), move |key| {
        if key.is_some() {
            submitter.send(&ToSubmitter::Source(SourceRequest::CountRequests));
        }
    });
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
