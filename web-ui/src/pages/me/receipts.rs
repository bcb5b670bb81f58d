//! Latest settled votes, with links to their tasks and ledger entries.

use crate::components::compute::helped::title;
use crate::components::icon::{IconName, state_mark};
use crate::components::job::receipt::use_ledger_index;
use crate::compute::use_compute;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::Receipt;
use shared::volunteer::protocol::Settlement;
use yew::prelude::*;

/// Shows nothing while there are no receipts.
#[component]
pub(super) fn Receipts() -> Html {
    let texts = use_texts();
    let history = use_compute().view.history;
    if history.receipts.is_empty() {
        return Html::default();
    }
    let rows = history.receipts.iter().map(|receipt| {
        let key = format!("{} {} {}", receipt.job_id, receipt.task, receipt.at_ms.0);
        html! { <Row {key} receipt={receipt.clone()} /> }
    });
    html! {
        <section class="stack" aria-labelledby="receipts">
            <h2 id="receipts">{ texts.say("me-receipts") }</h2>
            <table id="receipt-list" class="dense">
                <thead><tr>
                    <th scope="col">{ texts.say("me-when") }</th>
                    <th scope="col">{ texts.say("me-what") }</th>
                    <th scope="col">{ texts.say("me-verdict") }</th>
                </tr></thead>
                <tbody>{ rows.collect::<Html>() }</tbody>
            </table>
            <p class="note">{ texts.say("me-receipts-what") }</p>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct RowProps {
    receipt: Receipt,
}

#[component]
fn Row(RowProps { receipt }: &RowProps) -> Html {
    let texts = use_texts();
    let index = use_ledger_index(Some(receipt.clone()));
    let (id, task) = (receipt.job_id, receipt.task);
    let query = ("task".into(), task.to_string().into());
    let job = title(&texts, &receipt.title, &receipt.program, id);
    let what = texts.say_with(
        "me-receipt-task",
        [("task", task.into()), ("job", job.into())],
    );
    html! {
        <tr>
            <td>{ texts.time(receipt.at_ms) }</td>
            <td><PageLink to={Route::Job { id }} query={Some(query)}>{ what }</PageLink></td>
            <td>{ verdict(&texts, receipt.verdict, index) }</td>
        </tr>
    }
}

/// Result of a vote. Once its certificate is on the ledger, links to the entry.
fn verdict(texts: &Texts, verdict: Settlement, index: Option<u64>) -> Html {
    match (verdict, index) {
        (Settlement::Accepted { .. }, None) => html! {
            <>{ state_mark(IconName::Done, &texts.say("me-accepted")) }{ " " }<span class="note">{ texts.say("me-accepted-waits") }</span></>
        },
        (Settlement::Accepted { .. }, Some(index)) => html! {
            <>
                { state_mark(IconName::Done, &texts.say("me-accepted")) }{ " " }
                <PageLink to={Route::Entry { index }}>{ texts.say_with("me-entry", [("index", index.into())]) }</PageLink>
            </>
        },
        (Settlement::Rejected(_), _) => state_mark(IconName::Disputed, &texts.say("me-outvoted")),
        (Settlement::Superseded, _) => state_mark(IconName::Waiting, &texts.say("me-late")),
    }
}
