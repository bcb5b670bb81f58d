//! Table of sources with their newest versions.

use super::actions::follow_button;
use crate::components::bytes::bytes;
use crate::components::headline::verdict_line;
use crate::followed::{FollowChange, Followed};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use shared::api::sources::{SourceView, VersionView};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct SourceTableProps {
    pub(crate) sources: Vec<SourceView>,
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

fn row(texts: &Texts, source: &SourceView, props: &SourceTableProps) -> Html {
    let version = &source.version;
    let (name, newest) = (&version.name, source.newest);
    let at = texts.time(version.published_at_ms);
    let is_new = props.followed.seen(name).is_some_and(|seen| seen < newest);
    let to = Route::Source { name: name.clone() };
    html! {
        <tr key={name.as_str()}>
            <th scope="row">
                <PageLink {to}>{ title(version) }</PageLink><br />
                <span class="note">{ name }</span>
            </th>
            <td data-label={texts.say("data-newest")}>
                { texts.say_with("data-version-at", [("version", newest.into()), ("at", at.into())]) }
                if is_new {
                    { " " }<strong class="is-done">{ texts.say("data-is-new") }</strong>
                }
                if let Some(verdict) = source.verdict() {
                    { verdict_line(texts, &verdict) }
                }
            </td>
            <td class="num" data-label={texts.say("data-size")}>{ bytes(texts, version.bytes) }</td>
            <td class="num" data-label={texts.say("data-jobs")}>{ texts.number_text(&source.jobs.to_string()) }</td>
            <td class="num">{ follow_button(texts, (name.clone(), newest), &props.followed, &props.on_follow) }</td>
        </tr>
    }
}

/// Title of a version, or the source's name if it has none.
pub(crate) fn title(version: &VersionView) -> String {
    if version.title.is_empty() {
        version.name.clone()
    } else {
        version.title.clone()
    }
}
