//! Table of sources with their newest versions.

use super::follow::follow_button;
use crate::components::bytes::bytes;
use crate::followed::{FollowChange, Followed};
use crate::json::{count, field, number, text, time};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use wasm_bindgen::JsValue;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct SourceTableProps {
    /// `SourceView`s.
    pub(crate) sources: Vec<JsValue>,
    pub(crate) followed: Followed,
    pub(crate) on_follow: Callback<FollowChange>,
}

#[component]
pub(crate) fn SourceTable(props: &SourceTableProps) -> Html {
    let texts = use_texts();
    html! {
        <table id="sources">
            <thead><tr>
                <th scope="col">{ texts.say("data-name") }</th>
                <th scope="col">{ texts.say("data-newest") }</th>
                <th scope="col" class="num">{ texts.say("data-size") }</th>
                <th scope="col" class="num">{ texts.say("data-jobs") }</th>
                <th scope="col"><span class="unseen">{ texts.say("data-follow") }</span></th>
            </tr></thead>
            <tbody>{ for props.sources.iter().map(|source| row(&texts, source, props)) }</tbody>
        </table>
    }
}

fn row(texts: &Texts, source: &JsValue, props: &SourceTableProps) -> Html {
    let version = field(source, "version");
    let (name, newest) = (text(&version, "name"), count(source, "newest"));
    let at = time(texts, &version, "published_at_ms").unwrap_or_default();
    let is_news = props.followed.seen(&name).is_some_and(|seen| seen < newest);
    let jobs = number(source, "jobs").unwrap_or_default();
    let to = Route::Source { name: name.clone() };
    html! {
        <tr key={name.as_str()}>
            <th scope="row">
                <PageLink {to}>{ title(&version) }</PageLink><br />
                <span class="note">{ &name }</span>
            </th>
            <td data-label={texts.say("data-newest")}>
                { texts.say_with("data-version-at", [("version", newest.into()), ("at", at.into())]) }
                if is_news {
                    { " " }<strong class="is-done">{ texts.say("data-is-new") }</strong>
                }
            </td>
            <td class="num" data-label={texts.say("data-size")}>{ bytes(texts, count(&version, "bytes")) }</td>
            <td class="num" data-label={texts.say("data-jobs")}>{ texts.number(jobs) }</td>
            <td class="num">{ follow_button(texts, (name.clone(), newest), &props.followed, &props.on_follow) }</td>
        </tr>
    }
}

/// Title of a `VersionView`, or the source's name if it has none.
pub(crate) fn title(version: &JsValue) -> String {
    let title = text(version, "title");
    if title.is_empty() {
        text(version, "name")
    } else {
        title
    }
}
