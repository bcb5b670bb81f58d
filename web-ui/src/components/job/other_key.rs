//! Shown instead of a job that the reader may not see.

use crate::components::submit::key::Key;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::form::KeyCard;
use crate::texts::{Texts, use_texts};
use shared::ids::JobId;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct OtherKeyProps {
    pub(crate) id: JobId,
    pub(crate) card: KeyCard,
    /// Whether the reader came with a link, which no longer counts.
    pub(crate) has_link: bool,
}

/// Leads to what the ledger has of the job, and offers to load the key file.
#[component]
pub(crate) fn OtherKey(OtherKeyProps { id, card, has_link }: &OtherKeyProps) -> Html {
    let texts = use_texts();
    let (heading, what) = if *has_link {
        (
            texts.say("job-link-ended"),
            texts.say("job-link-ended-what"),
        )
    } else {
        (texts.say("job-other-key"), texts.say("job-other-key-what"))
    };
    html! {
        <section class="panel" id="not-yours" aria-labelledby="not-yours-heading">
            <h2 id="not-yours-heading">{ heading }</h2>
            <p>{ what }</p>
            { ledger_link(&texts, *id) }
            <h3>{ texts.say("job-own-key") }</h3>
            <Key card={card.clone()} can_make=false />
        </section>
    }
}

/// Leads to what the ledger has of a job.
pub(crate) fn ledger_link(texts: &Texts, id: JobId) -> Html {
    let find = (AttrValue::from("find"), AttrValue::from(id.to_string()));
    html! {
        <p><PageLink to={Route::Ledger} query={Some(find)} class="button">{ texts.say("job-other-key-ledger") }</PageLink></p>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct OwnKeyProps {
    pub(crate) card: KeyCard,
}

/// Below a job that everybody may see, for its submitter in a browser without the key.
#[component]
pub(crate) fn OwnKey(OwnKeyProps { card }: &OwnKeyProps) -> Html {
    let texts = use_texts();
    html! {
        <details id="own-key">
            <summary>{ texts.say("job-own-key") }</summary>
            <Key card={card.clone()} can_make=false />
        </details>
    }
}
