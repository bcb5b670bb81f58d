//! The picture of a project's newest job that draws one, or else the chart of its newest result.

use crate::api;
use crate::components::headline::verdict_mark;
use crate::components::home::projects::LIST_MS;
use crate::pages::job::ResultChartOf;
use crate::polling::use_polled_every;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use shared::api::public::PublicJob;
use shared::api::routes;
use yew::prelude::*;

/// A visitor's browser fetches and verifies every task for a chart, so larger jobs get none here.
const MAX_CHART_TASKS: u32 = 2_000;

#[derive(Properties, PartialEq)]
pub(super) struct LatestPictureProps {
    pub(super) project: String,
}

/// A result that is in doubt is not shown.
#[component]
pub(super) fn LatestPicture(LatestPictureProps { project }: &LatestPictureProps) -> Html {
    let texts = use_texts();
    let jobs = use_polled_every(LIST_MS, project.clone(), async |project: String| {
        let request = routes::public_jobs().project(project.as_str());
        api::json(&request.page_size(24)).await.ok()
    });
    let with_picture = |job: PublicJob| Some((job.picture_address()?, job));
    let Some(jobs) = jobs else {
        return Html::default();
    };
    let Some((src, job)) = jobs.items.into_iter().find_map(with_picture) else {
        return html! { <LatestChart project={project.clone()} /> };
    };
    let (id, verdict) = (job.job_id, job.verdict());
    html! {
        <figure id="latest-picture" class="tight">
            <img {src} alt={texts.say("project-picture")} />
            <figcaption class="ends">
                <PageLink to={Route::Job { id }}>{ &job.title }</PageLink>
                { verdict_mark(&texts, &verdict) }
            </figcaption>
        </figure>
    }
}

#[component]
fn LatestChart(LatestPictureProps { project }: &LatestPictureProps) -> Html {
    let newest = use_polled_every(LIST_MS, project.clone(), async |project: String| {
        let request = routes::public_jobs().project(project.as_str());
        let page = api::json(&request.published(true).page_size(1))
            .await
            .ok()?;
        Some(page.items.into_iter().next())
    });
    match newest.flatten() {
        Some(job) if job.task_count <= MAX_CHART_TASKS => {
            html! { <ResultChartOf id={job.job_id} title={job.title} /> }
        }
        _ => Html::default(),
    }
}
