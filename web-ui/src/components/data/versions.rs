//! Versions of a source, and what each of them added.

use super::pagination::Pagination;
use crate::components::bytes::bytes;
use crate::texts::{Texts, use_texts};
use shared::api::Page;
use shared::api::sources::VersionView;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct VersionsProps {
    pub(crate) page: Page<VersionView>,
    /// Token of this page.
    pub(crate) token: String,
    /// Gets the token of another page to show.
    pub(crate) on_turn: Callback<String>,
}

#[component]
pub(crate) fn Versions(props: &VersionsProps) -> Html {
    let texts = use_texts();
    let page = &props.page;
    html! {
        <section class="stack" aria-labelledby="versions-heading">
            <h2 id="versions-heading">{ texts.say("data-versions") }</h2>
            { version_table(&texts, &page.items, true, None) }
            <Pagination shown={props.token.clone()} next={page.next_page_token.clone()} on_turn={props.on_turn.clone()} />
        </section>
    }
}

/// Table of versions. The whole one also has their sizes. Marks those after version `seen`.
pub(super) fn version_table(
    texts: &Texts,
    versions: &[VersionView],
    is_whole: bool,
    seen: Option<u64>,
) -> Html {
    html! {
        <table class="dense" id={is_whole.then_some("versions")}>
            <thead><tr>
                <th scope="col">{ texts.say("data-version") }</th>
                <th scope="col">{ texts.say("data-published-at") }</th>
                if is_whole {
                    <th scope="col" class="num">{ texts.say("data-size") }</th>
                }
                <th scope="col">{ texts.say("data-changed") }</th>
            </tr></thead>
            <tbody>{ for versions.iter().map(|version| row(texts, version, is_whole, seen)) }</tbody>
        </table>
    }
}

fn row(texts: &Texts, version: &VersionView, is_whole: bool, seen: Option<u64>) -> Html {
    let is_new = seen.is_some_and(|seen| seen < version.version);
    let number = texts.say_with("ledger-number", [("number", version.version.into())]);
    let published_at = texts.time(version.published_at_ms);
    html! {
        <tr>
            <th scope="row">
                { number }
                if is_new {
                    { " " }<strong class="is-done">{ texts.say("data-is-new") }</strong>
                }
            </th>
            <td data-label={texts.say("data-published-at")}>{ published_at }</td>
            if is_whole {
                <td class="num" data-label={texts.say("data-size")}>{ bytes(texts, version.bytes) }</td>
            }
            <td data-label={texts.say("data-changed")}>{ changes(texts, version) }</td>
        </tr>
    }
}

fn changes(texts: &Texts, version: &VersionView) -> String {
    let (chunks, new) = (version.chunk_count, version.new_chunks);
    if chunks == 0 {
        return texts.say_with("data-down", [("why", version.about.as_str().into())]);
    }
    let size = bytes(texts, version.new_bytes);
    let changes = texts.say_with(
        "data-changes",
        [
            ("new", new.into()),
            ("count", chunks.into()),
            ("size", size.into()),
        ],
    );
    if version.kept {
        changes
    } else {
        format!("{changes} · {}", texts.say("data-dropped"))
    }
}
