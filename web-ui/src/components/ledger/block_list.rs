//! List of ledger blocks.

use super::story::story;
use super::subjects::{Subject, use_blocks};
use super::titles::JobTitles;
use crate::components::icon::{IconName, state_mark};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::ledger::{BlockPage, Head, ListedBlock};
use std::rc::Rc;
use yew::prelude::*;

/// Maximum number of subjects that are named for each block.
const NAMED: usize = 3;

#[derive(Properties, PartialEq)]
pub(crate) struct BlockListProps {
    /// Head under which the blocks were verified.
    pub(crate) head: Rc<Head>,
    pub(crate) block_page: BlockPage,
    /// Whether the list leaves out newer blocks.
    pub(crate) is_older: bool,
    pub(crate) titles: JobTitles,
}

#[component]
pub(crate) fn BlockList(props: &BlockListProps) -> Html {
    let BlockListProps {
        head,
        block_page,
        is_older,
        titles,
    } = props;
    let texts = use_texts();
    let read = use_blocks(head, &block_page.blocks);
    let next = block_page
        .next
        .map(|next| ("before".into(), next.to_string().into()));
    let line = |block: &ListedBlock| {
        let subjects = read
            .get(&block.view.height)
            .map(|entries| Subject::all(entries));
        let about = match subjects {
            _ if block.view.count == 0 => texts.say("ledger-about-empty").into(),
            Some(subjects) => about(&texts, titles, &subjects).into(),
            None => html! { <span class="note soon">{ texts.say("ledger-about-unread") }</span> },
        };
        row(&texts, block, about)
    };
    html! {
        <>
            { story(&texts, titles, &block_page.blocks, &read) }
            <section class="stack" aria-labelledby="blocks-heading">
                <h2 id="blocks-heading">{ texts.say("ledger-blocks") }</h2>
                <table class="dense" id="blocks">
                    <thead><tr>
                        <th scope="col">{ texts.say("ledger-height") }</th>
                        <th scope="col">{ texts.say("ledger-time") }</th>
                        <th scope="col" class="num">{ texts.say("ledger-entries") }</th>
                        <th scope="col">{ texts.say("ledger-about") }</th>
                        <th scope="col">{ texts.say("ledger-here") }</th>
                    </tr></thead>
                    <tbody>{ for block_page.blocks.iter().map(line) }</tbody>
                </table>
                <nav class="row" aria-label={texts.say("ledger-pages")}>
                    if *is_older {
                        <PageLink to={Route::Ledger} class="button">{ texts.say("ledger-newest") }</PageLink>
                    }
                    if let Some(next) = next {
                        <PageLink to={Route::Ledger} class="button" query={Some(next)}>{ texts.say("ledger-older") }</PageLink>
                    }
                </nav>
            </section>
        </>
    }
}

/// The first subjects of a block, and how many more there are.
fn about(texts: &Texts, titles: &JobTitles, subjects: &[Subject]) -> String {
    let named = subjects.iter().take(NAMED);
    let mut named: Vec<String> = named.map(|subject| subject.words(texts, titles)).collect();
    let more = subjects.len().saturating_sub(NAMED);
    if more > 0 {
        named.push(texts.say_with("ledger-about-more", [("count", more.into())]));
    }
    named.join(" · ")
}

fn row(texts: &Texts, block: &ListedBlock, about: Html) -> Html {
    let height = block.view.height;
    let checked = match &block.checked {
        Some(Ok(())) => {
            let word = texts.say("ledger-in-log");
            html! { <span class="checked">{ state_mark(IconName::Done, &word) }</span> }
        }
        Some(Err(fault)) => state_mark(IconName::Failed, &fault.rule),
        None => state_mark(IconName::Waiting, &texts.say("ledger-waits")),
    };
    html! {
        <tr key={height}>
            <th scope="row"><PageLink to={Route::Block { height }}>{ texts.say_with("ledger-block", [("height", height.into())]) }</PageLink></th>
            <td>{ texts.time(block.view.time_ms) }</td>
            <td class="num" data-label={texts.say("ledger-entries")}>{ texts.number(block.view.count) }</td>
            <td class="about">{ about }</td>
            <td>{ checked }</td>
        </tr>
    }
}
