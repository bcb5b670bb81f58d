//! The picture of a project's newest job that draws one.

use crate::api;
use crate::components::headline::verdict_mark;
use crate::components::home::projects::LIST_MS;
use crate::polling::use_polled_every;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use shared::api::public::PublicJob;
use shared::api::{Page, ROOT};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct LatestPictureProps {
    pub(super) project: String,
}

/// Shows nothing if none of the newest jobs has a picture that is free of doubt.
#[component]
pub(super) fn LatestPicture(LatestPictureProps { project }: &LatestPictureProps) -> Html {
    let texts = use_texts();
    let path = format!("jobs/public?project={project}&page_size=24");
    let jobs = use_polled_every(LIST_MS, path, async |path: String| {
        api::json::<Page<PublicJob>>(&path).await.ok()
    });
    let has_picture = |job: &PublicJob| {
        job.picture.is_some() && job.tasks.stored > 0 && !job.verdict().is_doubted()
    };
    let Some(job) = jobs.and_then(|jobs| jobs.items.into_iter().find(has_picture)) else {
        return Html::default();
    };
    let (id, verdict) = (job.job_id, job.verdict());
    // The address changes with the picture, so that the browser fetches it again.
    let (done, replaced) = (job.tasks.stored, verdict.evidence.replaced);
    let src = format!("{ROOT}/jobs/{id}/picture?version={done}.{replaced}");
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
