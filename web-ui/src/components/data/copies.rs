//! Copies of a source by other owners, and whether they are equal to it.

use super::facts::SourceProps;
use crate::components::ledger::joined;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use shared::api::sources::CopyView;
use yew::prelude::*;

/// Maximum number of chunks that are named.
const NAMED: usize = 10;

/// Shows nothing if there are no copies.
#[component]
pub(crate) fn Copies(SourceProps { source }: &SourceProps) -> Html {
    let texts = use_texts();
    let copies = &source.copies;
    if copies.is_empty() {
        return Html::default();
    }
    let line = |copy: &CopyView| {
        let name = &copy.name;
        html! {
            <li><PageLink to={Route::Source { name: name.clone() }}>{ name }</PageLink>{ " · " }{ state(&texts, copy) }</li>
        }
    };
    html! {
        <section class="stack" aria-labelledby="copies-heading">
            <h2 id="copies-heading">{ texts.say("data-copies") }</h2>
            <ul class="tight" role="list" id="copies">{ for copies.iter().map(line) }</ul>
        </section>
    }
}

fn state(texts: &Texts, copy: &CopyView) -> Html {
    let Some(difference) = &copy.difference else {
        return html! { texts.say("data-copy-equal") };
    };
    let since = texts.time(difference.since_ms);
    let named = difference.chunks.iter().take(NAMED);
    let named: Vec<String> = named.map(u32::to_string).collect();
    let lacking = difference.chunks_total;
    let other = difference.other_chunks;
    html! {
        <>
            <strong>{ texts.say_with("data-copy-differs", [("since", since.into())]) }</strong>{ " " }
            { texts.say_with("data-copy-chunks", [("lacking", lacking.into()), ("other", other.into())]) }
            if !named.is_empty() {
                { " " }{ texts.say_with("data-copy-which", [("chunks", joined(texts, &named).into())]) }
            }
        </>
    }
}
