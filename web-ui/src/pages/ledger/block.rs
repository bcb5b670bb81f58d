//! One block of the ledger: its header and its entries.

use crate::components::ledger::error::CheckErrorBox;
use crate::components::ledger::fields::of_header;
use crate::components::ledger::titles::{JobTitles, use_job_titles};
use crate::components::ledger::words::{entry_line, kind_word};
use crate::ledger::{read_block, use_head};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::ledger::{Block, CheckError, Head, RawEntry};
use shared::ids::ChainId;
use shared::ledger::entry::statement::Statement;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct BlockPageProps {
    pub(crate) height: u64,
}

#[component]
pub(crate) fn BlockPage(BlockPageProps { height }: &BlockPageProps) -> Html {
    let texts = use_texts();
    let titles = use_job_titles();
    let now = use_head();
    let read = use_block(now.head.clone(), *height);
    let older = height.checked_sub(1);
    let newest = now.head.is_none();
    html! {
        <>
            <header class="page-head stack">
                <PageTitle text={texts.say_with("ledger-block", [("height", (*height).into())])} />
                <nav class="row" aria-label={texts.say("ledger-neighbours")}>
                    <PageLink to={Route::Ledger} class="button">{ texts.say("ledger-all-blocks") }</PageLink>
                    if let Some(height) = older {
                        <PageLink to={Route::Block { height }} class="button">{ texts.say("ledger-block-before") }</PageLink>
                    }
                    <PageLink to={Route::Block { height: height.saturating_add(1) }} class="button">{ texts.say("ledger-block-after") }</PageLink>
                </nav>
            </header>
            if let Some(error) = now.error.clone() {
                <CheckErrorBox {error} retry={now.retry.clone()} />
            }
            { match (&now.head, read) {
                (Some(head), Some(Ok(block))) => render(&texts, &titles, head.chain(), &block),
                (Some(_), Some(Err(error))) => html! { <CheckErrorBox {error} retry={now.retry.clone()} /> },
                _ if newest && now.error.is_some() => Html::default(),
                _ => html! { <p role="status" class="note">{ texts.say("ledger-loading") }</p> },
            } }
        </>
    }
}

fn render(texts: &Texts, titles: &JobTitles, chain: ChainId, block: &Block) -> Html {
    let view = &block.view;
    let hash = view.header_hash.to_string();
    let index = view.size.saturating_sub(1);
    let fields = match Statement::read(chain, &view.header) {
        Some(Statement::Header(header)) => of_header(texts, &header),
        _ => Vec::new(), // cannot happen: the worker has read it
    };
    let pair = |(name, value): (String, Html)| html! { <><dt>{ name }</dt><dd>{ value }</dd></> };
    html! {
        <>
            if block.entries.is_some() {
                <p class="checked" id="block-checked">{ "✓ " }{ texts.say("ledger-block-checked") }</p>
            } else {
                <p role="status" class="note" id="block-waits">{ texts.say("ledger-block-waits") }</p>
            }
            if let Some(entries) = &block.entries {
                { of_entries(texts, titles, chain, view.first_index, entries) }
            }
            <details>
                <summary>{ texts.say("ledger-header") }</summary>
                <dl class="pairs" id="block-header">
                    <dt>{ texts.say("ledger-header-hash") }</dt><dd><code>{ hash }</code></dd>
                    { for fields.into_iter().skip(1).map(pair) }
                    { pair((texts.say("entry-header"), html! {
                        <PageLink to={Route::Entry { index }}>{ texts.say_with("ledger-entry", [("index", index.into())]) }</PageLink>
                    })) }
                </dl>
            </details>
        </>
    }
}

/// The entries. `first` is the index of the first one.
fn of_entries(
    texts: &Texts,
    titles: &JobTitles,
    chain: ChainId,
    first: u64,
    entries: &[RawEntry],
) -> Html {
    let decoded: Vec<_> = (first..)
        .zip(entries)
        .map(|(index, entry)| (index, Statement::read(chain, &entry.0)))
        .collect();
    let mut kinds: BTreeMap<String, usize> = BTreeMap::new();
    for (_, entry) in &decoded {
        let kind = kind_of(texts, entry.as_ref());
        let count = kinds.entry(kind).or_default();
        *count = count.saturating_add(1);
    }
    let kinds: Vec<String> = kinds
        .into_iter()
        .map(|(kind, count)| format!("{count} × {kind}"))
        .collect();
    let row = |(index, entry): &(u64, Option<Statement>)| {
        let index = *index;
        let line = match entry {
            Some(entry) => entry_line(texts, titles, entry),
            None => texts.say("entry-unknown-line"),
        };
        html! {
            <tr>
                <th scope="row"><PageLink to={Route::Entry { index }}>{ texts.say_with("ledger-entry", [("index", index.into())]) }</PageLink></th>
                <td>{ kind_of(texts, entry.as_ref()) }</td>
                <td class="about">{ line }</td>
            </tr>
        }
    };
    html! {
        <section class="stack" aria-labelledby="entries">
            <h2 id="entries">{ texts.say("ledger-entries") }</h2>
            <p class="note">{ kinds.join(" · ") }</p>
            <table class="dense" id="block-entries">
                <thead><tr>
                    <th scope="col">{ texts.say("ledger-index") }</th>
                    <th scope="col">{ texts.say("entry-kind") }</th>
                    <th scope="col">{ texts.say("entry-says") }</th>
                </tr></thead>
                <tbody>{ for decoded.iter().map(row) }</tbody>
            </table>
        </section>
    }
}

fn kind_of(texts: &Texts, entry: Option<&Statement>) -> String {
    entry.map_or_else(
        || texts.say("entry-unknown"),
        |entry| kind_word(texts, entry),
    )
}

/// The block, verified under the head. It is read again until the head covers it.
#[hook]
fn use_block(head: Option<Rc<Head>>, height: u64) -> Option<Result<Block, CheckError>> {
    let submitter = use_submitter();
    let read = use_state(|| None::<(u64, Result<Block, CheckError>)>);
    let of_this = (*read).clone().filter(|(of, _)| *of == height);
    let is_whole = matches!(&of_this, Some((_, Ok(block))) if block.entries.is_some());
    let setter = read.setter();
    let key = head.as_ref().map(|head| (head.size, head.root));
    use_effect_with((key, height), move |_| {
        let is_shown = Rc::new(Cell::new(true));
        if let Some(head) = head.filter(|_| !is_whole) {
            let is_shown = is_shown.clone();
            spawn_local(async move {
                let read = read_block(&submitter, &head, height).await;
                if is_shown.get() {
                    setter.set(Some((height, read)));
                }
            });
        }
        move || is_shown.set(false)
    });
    of_this.map(|(_, read)| read)
}
