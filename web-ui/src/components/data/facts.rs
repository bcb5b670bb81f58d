//! What a source is: its newest version, who owns it and who made it.

use crate::components::bytes::bytes;
use crate::components::ledger::search_link;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use shared::api::sources::{SourceView, VersionView};
use shared::source::Reach;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct SourceProps {
    pub(crate) source: SourceView,
}

#[component]
pub(crate) fn SourceFacts(SourceProps { source }: &SourceProps) -> Html {
    let texts = use_texts();
    let version = &source.version;
    let pair = |name: String, value: Html| html! { <><dt>{ name }</dt><dd>{ value }</dd></> };
    let code = |text: String| html! { <code>{ text }</code> };
    let at = texts.time(version.published_at_ms);
    let newest = texts.say_with(
        "data-version-at",
        [("version", source.newest.into()), ("at", at.into())],
    );
    let size = bytes(&texts, version.bytes);
    let size = texts.say_with(
        "data-size-in-chunks",
        [("size", size.into()), ("count", version.chunk_count.into())],
    );
    let owners = version.owners;
    html! {
        <dl class="pairs" id="source-facts">
            { pair(texts.say("data-newest"), html! { <>{ newest }{ entry(&texts, version) }</> }) }
            { pair(texts.say("data-size"), html! { size }) }
            { pair(texts.say("entry-split"), code(version.split.clone())) }
            { pair(texts.say("entry-reach"), html! { reach(&texts, version) }) }
            { pair(texts.say("entry-owner"), code(source.owner_key.to_string())) }
            if owners > 1 {
                { pair(texts.say("data-signed-by"), html! { texts.say_with("data-owners", [("count", owners.into())]) }) }
            }
            if let Some(job) = version.made_by {
                { pair(texts.say("entry-made-by"), search_link(&job.to_string())) }
            }
            if let Some(original) = version.copy_of {
                { pair(texts.say("entry-copy-of"), html! {
                    <PageLink to={Route::Source { name: original.to_string() }}><code>{ original.to_string() }</code></PageLink>
                }) }
            }
        </dl>
    }
}

/// Link to the entry of a version on the ledger.
fn entry(texts: &Texts, version: &VersionView) -> Html {
    let Some(index) = version.index else {
        return Html::default();
    };
    html! {
        <>{ " · " }<PageLink to={Route::Entry { index }}>{ texts.say_with("ledger-entry", [("index", index.into())]) }</PageLink></>
    }
}

fn reach(texts: &Texts, version: &VersionView) -> String {
    if is_for_everybody(version) {
        texts.say("entry-reach-everybody")
    } else {
        texts.say("entry-reach-readers")
    }
}

/// Whether everybody may read the source of a version.
pub(crate) fn is_for_everybody(version: &VersionView) -> bool {
    version.reach == Reach::Everybody
}
