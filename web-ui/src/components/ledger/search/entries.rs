//! Entries that a search has found, with what each of them says.

use super::super::titles::JobTitles;
use super::super::words::entry_line;
use crate::ledger::entry;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use page_protocol::ledger::Head;
use shared::ledger::entry::statement::Statement;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Maximum number of entries that are read. The others are only linked.
const READ: usize = 10;

#[derive(Properties, PartialEq)]
pub(super) struct FoundEntriesProps {
    pub(super) indexes: Vec<u64>,
    pub(super) head: Option<Rc<Head>>,
    pub(super) titles: JobTitles,
}

/// The page of an entry verifies it. Here it is as the server says it.
#[component]
pub(super) fn FoundEntries(props: &FoundEntriesProps) -> Html {
    let FoundEntriesProps {
        indexes,
        head,
        titles,
    } = props;
    let texts = use_texts();
    let known = use_entries(indexes, head.as_deref());
    let link = |index: u64| {
        let name = texts.say_with("ledger-entry", [("index", index.into())]);
        html! { <PageLink to={Route::Entry { index }}>{ name }</PageLink> }
    };
    let item = |index: &u64| {
        let statement = known.iter().find(|(of, _)| of == index);
        let words = statement.map(|(_, statement)| entry_line(&texts, titles, statement));
        html! { <li>{ link(*index) }{ " " }<span>{ words.unwrap_or_default() }</span></li> }
    };
    let others = indexes.iter().skip(READ);
    html! {
        <>
            <ul class="tight" role="list">{ for indexes.iter().take(READ).map(item) }</ul>
            if indexes.len() > READ {
                <details>
                    <summary>{ texts.say_with("ledger-found-older", [("count", others.len().into())]) }</summary>
                    <ul class="row" role="list">{ for others.map(|index| html! { <li>{ link(*index) }</li> }) }</ul>
                </details>
            }
        </>
    }
}

/// The first of these entries that are under the head, one after the other.
#[hook]
fn use_entries(indexes: &[u64], head: Option<&Head>) -> Vec<(u64, Statement)> {
    let entries = use_state(Vec::<(u64, Statement)>::new);
    let setter = entries.setter();
    let chain = head.map(Head::chain);
    let size = head.map_or(0, |head| head.size);
    let first = indexes.iter().copied().take(READ);
    let first: Vec<u64> = first.filter(|index| *index < size).collect();
    use_effect_with((chain, first), move |(chain, first)| {
        let is_shown = Rc::new(Cell::new(true));
        if let Some(chain) = *chain {
            let (first, shown) = (first.clone(), Rc::clone(&is_shown));
            spawn_local(async move {
                let mut known = Vec::new();
                for index in first {
                    // Without an answer, the entry is only linked.
                    let view = entry(index).await.ok();
                    if !shown.get() {
                        return;
                    }
                    let statement = view.and_then(|view| Statement::read(chain, &view.entry));
                    known.extend(statement.map(|statement| (index, statement)));
                    setter.set(known.clone());
                }
            });
        }
        move || is_shown.set(false)
    });
    (*entries).clone()
}
