//! What has happened since the volunteer's last visit.

use super::account::{self, keys, work};
use crate::api::{self, NotRead, Remote};
use crate::compute::{View, memory, use_compute};
use crate::polling::{retry, spawn_effect, use_polled_every};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use shared::api::accounts::{DeviceView, NodeWork};
use shared::api::projects::ProjectView;
use shared::api::routes;
use shared::ids::{NodeKey, UnixMs};
use std::cell::RefCell;
use yew::prelude::*;

/// Maximum number of jobs that are named. My page lists them all.
const JOBS: usize = 3;
/// Time between two checks that the chosen project still exists, ms.
const PROJECT_MS: u32 = 60_000;

#[derive(Clone, Default, PartialEq)]
struct Changes {
    /// Verified results that this browser has not shown yet.
    results: u64,
    /// Has only the jobs that have ended since.
    work: NodeWork,
    /// The chosen project, if it has new updates.
    project: Option<ProjectView>,
}

thread_local! {
    /// Reading the changes marks them as seen, so they are kept for the other pages of this visit.
    static CHANGES: RefCell<Option<(Option<NodeKey>, Changes)>> = const { RefCell::new(None) };
}

#[derive(Properties, PartialEq)]
pub(crate) struct NewsProps {
    /// Whether it counts the results that wait for confirmation. My page does that itself.
    #[prop_or(true)]
    pub(crate) has_waiting: bool,
}

/// Shows nothing on a first visit, or if nothing has happened.
#[component]
pub(crate) fn News(&NewsProps { has_waiting }: &NewsProps) -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let chosen = view.project.as_ref().map(|choice| choice.name.clone());
    let gone = use_polled_every(PROJECT_MS, chosen.clone(), async |name: Option<String>| {
        let answer = api::json(&routes::project(name.as_ref()?)).await;
        Some(name.filter(|_| answer == Err(NotRead::NotFound)))
    });
    let gone = gone.filter(|name| *name == chosen).flatten();
    let changes = use_state(|| Remote::<Changes>::Loading);
    let setter = changes.setter();
    use_effect_with(view.key(), move |_| {
        setter.set(Remote::Loading);
        let seen = memory::seen_results();
        spawn_effect(Box::pin(async move {
            if let Some(since) = view.last_visit {
                retry(setter, async || read(&view, since, seen).await).await;
            }
        }))
    });
    let mut changes = changes.newest().cloned().unwrap_or_default();
    if !has_waiting {
        changes.work.unconfirmed = 0;
    }
    if changes == Changes::default() && gone.is_none() {
        return Html::default();
    }
    html! {
        <section class="notice tight" id="news" aria-labelledby="news-heading">
            <p id="news-heading"><strong>{ texts.say("me-news") }</strong></p>
            <ul>
                if let Some(name) = gone {
                    <li>
                        { texts.say_with("me-news-gone", [("name", name.into())]) }{ " " }
                        <PageLink to={Route::Projects}>{ texts.say("me-news-choose") }</PageLink>
                    </li>
                }
                if changes.results > 0 {
                    <li>{ texts.say_with("me-news-results", [("count", changes.results.into())]) }</li>
                }
                if changes.work.unconfirmed > 0 {
                    <li>{ texts.say_with("me-news-waiting", [("count", changes.work.unconfirmed.into())]) }</li>
                }
                if let Some(ProjectView { project, .. }) = &changes.project {
                    <li><PageLink to={Route::Project { name: project.name.clone() }}>
                        { texts.say_with("me-news-update", [("title", project.title.as_str().into())]) }
                    </PageLink></li>
                }
                for job in changes.work.jobs.iter().take(JOBS) {
                    <li><PageLink to={Route::Job { id: job.job_id }}>
                        { texts.say_with("me-news-ended", [("title", job.title.as_str().into()), ("count", job.results.into())]) }
                    </PageLink></li>
                }
                if changes.work.jobs.len() > JOBS {
                    <li>{ texts.say_with("me-news-more", [("count", (changes.work.jobs.len() - JOBS).into())]) }</li>
                }
            </ul>
        </section>
    }
}

/// `seen` is the total that the volunteer saw last.
async fn read(view: &View, since: UnixMs, seen: Option<u64>) -> Option<Changes> {
    let own = view.key();
    if let Some((key, known)) = CHANGES.with_borrow(Clone::clone)
        && key == own
    {
        return Some(known);
    }

    let devices = linked_devices(own).await?;
    let total = match own.filter(|_| devices.is_empty()) {
        Some(key) => api::node(&key).await?.record.accepted,
        None => devices.iter().map(|device| device.results).sum(),
    };
    let mut work = work(keys(&devices, own)).await?;
    work.jobs.retain(|job| job.ended_at_ms > Some(since));
    let project: Option<ProjectView> = match &view.project {
        Some(chosen) => api::json(&routes::project(&chosen.name)).await.ok(),
        None => None,
    };
    let project = project.filter(|found| found.updates.iter().any(|one| one.at_ms > since));
    let results = seen.map_or(0, |seen| total.saturating_sub(seen));
    memory::save_visit(Some(total));
    let changes = Changes {
        results,
        work,
        project,
    };
    CHANGES.set(Some((own, changes.clone())));
    Some(changes)
}

/// Uses the secret of the link instead of the key, so that the home page starts no worker.
async fn linked_devices(own: Option<NodeKey>) -> Option<Vec<DeviceView>> {
    let Some((_, secret)) = memory::link() else {
        return Some(Vec::new());
    };
    let devices = account::read(secret).await?.devices;
    let is_linked = devices.iter().any(|device| Some(device.node_key) == own);
    Some(if is_linked { devices } else { Vec::new() })
}
