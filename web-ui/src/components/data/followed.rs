//! The sources that the user follows: newest versions, who uses them, and copies that differ.

use super::actions::actions;
use super::chart::Chart;
use super::sources::title;
use super::uses::job_list;
use super::versions::version_table;
use crate::components::icon::{IconName, state_mark};
use crate::components::ledger::titles::{JobTitles, use_job_titles};
use crate::followed::{FollowChange, Followed};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use shared::api::Page;
use shared::api::sources::{CopyView, SourceJob, SourceView, VersionView};
use shared::ids::UnixMs;
use yew::prelude::*;

/// What is shown of a source.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct FollowedSource {
    pub(crate) source: SourceView,
    /// The source that this one is a copy of.
    pub(crate) original: Option<SourceView>,
    /// The newest versions.
    pub(crate) versions: Page<VersionView>,
    /// The newest jobs.
    pub(crate) jobs: Page<SourceJob>,
}

impl FollowedSource {
    pub(crate) fn name(&self) -> &str {
        &self.source.version.name
    }

    /// Names of the sources that should have the same data and do not, and since when. Copies that
    /// have differed for a short time may only be late.
    fn differing(&self) -> Vec<(&str, UnixMs)> {
        let since =
            |copy: &CopyView| Some(copy.difference.as_ref().filter(|_| copy.told)?.since_ms);
        let copies = self.source.copies.iter();
        let copies = copies.filter_map(|copy| Some((copy.name.as_str(), since(copy)?)));
        let original = self.original.as_ref().and_then(|original| {
            let own = original.copies.iter().find(|copy| copy.name == self.name());
            Some((original.version.name.as_str(), since(own?)?))
        });
        copies.chain(original).collect()
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct FollowedListProps {
    pub(crate) sources: Vec<FollowedSource>,
    pub(crate) followed: Followed,
    pub(crate) on_follow: Callback<FollowChange>,
}

#[component]
pub(crate) fn FollowedList(props: &FollowedListProps) -> Html {
    let texts = use_texts();
    let titles = use_job_titles();
    let panel = |source: &FollowedSource| panel(&texts, &titles, source, props);
    html! {
        <section class="stack" id="followed" aria-label={texts.say("data-followed")}>
            { for props.sources.iter().map(panel) }
        </section>
    }
}

fn panel(
    texts: &Texts,
    titles: &JobTitles,
    source: &FollowedSource,
    props: &FollowedListProps,
) -> Html {
    let (name, version) = (source.name(), &source.source.version);
    let newest = source.source.newest;
    let seen = props.followed.seen(name);
    let is_new = seen.is_some_and(|seen| seen < newest);
    let (versions, jobs) = (&source.versions.items, &source.jobs.items);
    let job_count = source.source.jobs;
    let differing = source.differing();
    let heading = format!("followed-{name}");
    let link = |words: String| {
        html! { <PageLink to={Route::Source { name: name.to_owned() }}>{ words }</PageLink> }
    };
    html! {
        <section key={name} class="panel" aria-labelledby={heading.clone()}>
            <div class="ends">
                <div class="tight">
                    <h2 id={heading.clone()}>{ link(title(version)) }</h2>
                    { about(texts, version) }
                    if is_new {
                        <p><strong class="is-done">{ texts.say("data-is-new") }</strong></p>
                    }
                </div>
                { actions(texts, &source.source, &props.followed, &props.on_follow) }
            </div>
            { for differing.iter().map(|(other, since)| alarm(texts, other, *since)) }
            <Chart version={version.clone()} />
            <div class="two">
                <div class="stack">
                    <h3>{ texts.say("data-versions") }</h3>
                    { version_table(texts, versions, false, seen) }
                    if newest > versions.len() as u64 {
                        <p>{ link(texts.say_with("data-all-versions", [("count", newest.into())])) }</p>
                    }
                </div>
                <div class="stack">
                    <h3>{ texts.say("data-uses") }</h3>
                    { job_list(texts, titles, jobs, None) }
                    if job_count > jobs.len() as u64 {
                        <p>{ link(texts.say_with("data-all-jobs", [("count", job_count.into())])) }</p>
                    }
                </div>
            </div>
        </section>
    }
}

/// What the data is, or why it was taken down.
fn about(texts: &Texts, version: &VersionView) -> Html {
    let about = version.about.as_str();
    if version.chunk_count == 0 {
        let down = texts.say_with("data-down", [("why", about.into())]);
        html! { <p>{ state_mark(IconName::Failed, &down) }</p> }
    } else if about.is_empty() {
        Html::default()
    } else {
        html! { <p class="note as-written">{ about }</p> }
    }
}

fn alarm(texts: &Texts, other: &str, since: UnixMs) -> Html {
    let since = texts.time(since);
    let differs = texts.say_with(
        "data-differs",
        [("name", other.into()), ("since", since.into())],
    );
    html! { <p role="alert">{ state_mark(IconName::Disputed, &differs) }</p> }
}
