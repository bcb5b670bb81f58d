//! The task that a volunteer's receipt opens. It comes from the receipt and the public ledger, so
//! it is also shown for a job that the volunteer may not see.

use super::dissent::outcome_details;
use crate::components::icon::{IconName, state_mark};
use crate::components::ledger::votes::{ListedVote, Votes};
use crate::compute::use_compute;
use crate::ledger::entry;
use crate::polling::{pause, spawn_effect};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use crate::{api, browser};
use page_protocol::volunteer::Receipt;
use shared::api::routes;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::volunteer::protocol::Settlement;
use shared::vote::cert::Cert;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Time between two requests for the entry of a receipt, ms. A node that is still connected usually
/// hears of the entry before the first.
const ENTRY_MS: u32 = 5_000;

#[derive(Properties, PartialEq)]
pub(crate) struct TaskReceiptProps {
    pub(crate) id: JobId,
    pub(crate) task: u32,
}

/// Shows nothing unless this browser has a receipt for the task.
#[component]
pub(crate) fn TaskReceipt(props: &TaskReceiptProps) -> Html {
    let texts = use_texts();
    let history = use_compute().view.history;
    let (id, task) = (props.id, props.task);
    let mut receipts = history.receipts.iter();
    let receipt = receipts.find(|receipt| receipt.job_id == id && receipt.task == task);
    let on_ledger = use_ledger_index(receipt.cloned());
    let cert = use_certificate(on_ledger);
    let cert = cert.filter(|cert| cert.job_id == id && cert.task == task);
    let Some(receipt) = receipt else {
        return Html::default();
    };
    let (icon, verdict) = match receipt.verdict {
        Settlement::Accepted { .. } => (IconName::Done, texts.say("receipt-accepted")),
        Settlement::Rejected(_) => (IconName::Disputed, texts.say("receipt-outvoted")),
        Settlement::Superseded => (IconName::Waiting, texts.say("receipt-late")),
    };
    let time = texts.time(receipt.at_ms);
    html! {
        <section class="panel" id="task-receipt" aria-labelledby="task-receipt-heading">
            <h2 id="task-receipt-heading">{ texts.say_with("receipt-heading", [("task", task.into())]) }</h2>
            <p>{ state_mark(icon, &verdict) }{ " · " }{ time }</p>
            if let Some(cert) = &cert {
                <p>{ outcome_details(&texts, &cert.outcome) }</p>
                <Votes votes={ListedVote::of_cert(cert)} />
            }
            if let Some(index) = on_ledger {
                <p><PageLink to={Route::Entry { index }}>{ texts.say("receipt-verify") }</PageLink></p>
            }
        </section>
    }
}

/// The ledger entry of an accepted result. The server is asked if the node did not hear of it.
#[hook]
pub(crate) fn use_ledger_index(receipt: Option<Receipt>) -> Option<u64> {
    let found = use_state(|| None::<(Receipt, u64)>);
    let setter = found.setter();
    let unknown = Settlement::Accepted { ledger_index: None };
    let wanted = receipt.clone().filter(|receipt| receipt.verdict == unknown);
    use_effect_with(wanted, move |wanted| {
        let wanted = wanted.clone();
        spawn_effect(Box::pin(async move {
            if let Some(receipt) = wanted {
                let index = find_entry(&receipt).await;
                setter.set(Some((receipt, index)));
            }
        }))
    });

    let receipt = receipt?;
    match (receipt.verdict, &*found) {
        (_, Some((of, index))) if *of == receipt => Some(*index),
        (Settlement::Accepted { ledger_index }, _) => ledger_index,
        _ => None,
    }
}

/// Asks until the task has an entry.
async fn find_entry(receipt: &Receipt) -> u64 {
    let request = routes::receipt_entry(receipt.job_id, receipt.task);
    if browser::now().since(receipt.at_ms) < ENTRY_MS.into() {
        pause(ENTRY_MS).await;
    }
    loop {
        if let Some(index) = api::json(&request).await.ok().and_then(|entry| entry.index) {
            return index;
        }
        pause(ENTRY_MS).await;
    }
}

/// The certificate with this index, as the server gives it. The page of its entry verifies it.
#[hook]
fn use_certificate(index: Option<u64>) -> Option<Rc<Cert>> {
    let cert = use_state(|| None::<Rc<Cert>>);
    let setter = cert.setter();
    use_effect_with(index, move |index| {
        let is_shown = Rc::new(Cell::new(true));
        if let Some(index) = *index {
            let shown = Rc::clone(&is_shown);
            spawn_local(async move {
                // Without an answer, the entry is only linked.
                let view = entry(index).await.ok();
                let read = view.and_then(|view| Cert::decode(&view.entry).ok());
                if shown.get() {
                    setter.set(read.map(|(_, cert)| Rc::new(cert)));
                }
            });
        }
        move || is_shown.set(false)
    });
    (*cert).clone()
}
