//! Volunteers who help with a job, by the names that they gave themselves.

use crate::components::ledger::joined;
use crate::texts::{Texts, use_texts};
use shared::api::public::Helper;
use yew::prelude::*;

/// Names that are listed at once. Others are listed when the reader asks for them.
const FIRST: usize = 8;

#[derive(Properties, PartialEq)]
pub(crate) struct HelpersProps {
    /// Number of volunteers, with and without a name.
    pub(crate) count: u32,
    /// Those with a name, most results first.
    pub(crate) named: Vec<Helper>,
    pub(crate) has_ended: bool,
}

#[component]
pub(crate) fn Helpers(props: &HelpersProps) -> Html {
    let texts = use_texts();
    let first = || props.named.iter().take(FIRST);
    let most = first().map(|helper| helper.results).max();
    let most = most.unwrap_or_default().max(1);
    let more = props.named.iter().skip(FIRST);
    let names: Vec<&str> = more.map(|helper| helper.name.as_str()).collect();
    html! {
        <div class="stack" id="helpers">
            <h2>{ helpers_sentence(&texts, props.count, props.has_ended) }</h2>
            if !props.named.is_empty() {
                <ol class="people" role="list">{ for first().map(|helper| line(&texts, helper, most)) }</ol>
            }
            if !names.is_empty() {
                <details>
                    <summary>{ texts.say_with("job-helpers-more", [("count", names.len().into())]) }</summary>
                    <p>{ joined(&texts, &names) }</p>
                </details>
            }
        </div>
    }
}

/// How many volunteers have results in the job. They need not be there any longer.
pub(crate) fn helpers_sentence(texts: &Texts, count: u32, has_ended: bool) -> String {
    if has_ended {
        texts.say_with("job-helpers-ended", [("count", count.into())])
    } else {
        texts.say_with("job-helpers", [("count", count.into())])
    }
}

/// A name with its results, as a bar and a number.
fn line(texts: &Texts, helper: &Helper, most: u32) -> Html {
    html! {
        <li>
            <span>{ &helper.name }</span>
            <svg class="progress" viewBox={format!("0 0 {most} 1")} preserveAspectRatio="none" aria-hidden="true">
                <rect class="done" width={helper.results.to_string()} height="1" />
            </svg>
            <span class="num">{ texts.number(helper.results) }</span>
        </li>
    }
}
