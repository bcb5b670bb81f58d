//! The ledger: its head, its blocks, search, and the check of proof bundles.

pub(crate) mod block;
pub(crate) mod entry;

use crate::components::ledger::{
    block_list::BlockList, bundle::Bundle, error::CheckErrorBox, head::HeadCard, limits::Limits,
    search::Search, titles::use_job_titles, whole::WholeLedger,
};
use crate::ledger::{read_block_page, use_head};
use crate::pages::jobs::search::use_query_text;
use crate::route::use_query_value;
use crate::shell::page_title::PageTitle;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::ledger::{BlockPage, CheckError, Head};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Blocks per page.
const BLOCKS: u32 = 20;

#[component]
pub(crate) fn LedgerPage() -> Html {
    let texts = use_texts();
    let before = use_query_value("before").and_then(|before| before.parse().ok());
    let wanted = use_query_text("find");
    let titles = use_job_titles();
    let now = use_head();
    let listed = use_block_page(now.head.clone(), before);
    html! {
        <>
            <header class="page-head stack">
                <PageTitle text={texts.say("ledger-heading")} />
                <p class="lead">{ texts.say("ledger-lead") }</p>
                <Search {wanted} head={now.head.clone()} titles={titles.clone()} />
            </header>
            if let Some(error) = now.error.clone() {
                <CheckErrorBox {error} retry={now.retry.clone()} />
            }
            if let Some(head) = now.head.clone() {
                <div class="two">
                    <HeadCard head={(*head).clone()} is_old={now.error.is_some()} />
                    <WholeLedger head={(*head).clone()} />
                </div>
            } else if now.error.is_none() {
                <p role="status" class="note">{ texts.say("ledger-loading") }</p>
            }
            { match (now.head.clone(), listed) {
                (Some(head), Some(Ok(block_page))) => html! {
                    <BlockList {head} {block_page} is_older={before.is_some()} {titles} />
                },
                (_, Some(Err(error))) => html! { <CheckErrorBox {error} retry={now.retry.clone()} /> },
                _ => Html::default(),
            } }
            <div class="two">
                <Bundle />
                <Limits />
            </div>
        </>
    }
}

/// Blocks verified under the head. They are read again when it changes.
#[hook]
fn use_block_page(
    head: Option<Rc<Head>>,
    before: Option<u64>,
) -> Option<Result<BlockPage, CheckError>> {
    let submitter = use_submitter();
    let listed = use_state(|| None);
    let setter = listed.setter();
    let has_head = head.is_some();
    let key = head.as_ref().map(|head| (head.size, head.root));
    use_effect_with((key, before), move |_| {
        let is_shown = Rc::new(Cell::new(true));
        if let Some(head) = head {
            let is_shown = is_shown.clone();
            spawn_local(async move {
                let read = read_block_page(&submitter, &head, before, BLOCKS).await;
                if is_shown.get() {
                    setter.set(Some(read));
                }
            });
        }
        move || is_shown.set(false)
    });
    (*listed).clone().filter(|_| has_head)
}
