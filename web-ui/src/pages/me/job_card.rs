//! A job that this browser has helped, with what everybody may see of it now.

use crate::api::{self, NotRead};
use crate::browser;
use crate::components::compute::helped::title;
use crate::components::headline::headline;
use crate::polling::use_polled_every;
use crate::public_jobs::PublicPicture;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use shared::api::jobs::Headline;
use shared::api::public::JobProgress;
use shared::job::Shown;
use shared::page::volunteer::HelpedJob;
use yew::prelude::*;

const EVERY_MS: u32 = 30_000;

#[derive(Properties, PartialEq)]
pub(super) struct JobCardProps {
    pub(super) job: HelpedJob,
}

#[component]
pub(super) fn JobCard(JobCardProps { job }: &JobCardProps) -> Html {
    let texts = use_texts();
    let id = job.job_id;
    let found = use_polled_every(EVERY_MS, id, async |id| {
        match api::json::<JobProgress>(&format!("jobs/{id}/progress")).await {
            Ok(JobProgress { job, .. }) if job.picture.is_some() => {
                Some((Some(job), PublicPicture::newest(id, None).await))
            }
            Ok(JobProgress { job, .. }) => Some((Some(job), None)),
            Err(NotRead::NotFound) => Some((None, None)),
            Err(NotRead::Unreachable) => None,
        }
    });
    let is_known = found.is_some();
    let (public, picture) = found.unwrap_or_default();
    let program = public.as_ref().map_or("", |job| job.program.as_str());
    let src = picture.as_ref().map(|picture| picture.url.clone());
    html! {
        <li class="card">
            <img class={picture.is_some().then_some("own-picture")} src={src.or_else(|| browser::art(program))} alt="" />
            <div class="card-text">
                <div>
                    <h3><PageLink to={Route::Job { id }} class="whole">{ title(&texts, &job.title, id) }</PageLink></h3>
                    if let Some(public) = &public {
                        <p class="note">{ &public.by }</p>
                    }
                </div>
                <p>{ texts.say_with("me-job-results", [("count", job.results.into())]) }</p>
                <p class="ends note">
                    if let Some(public) = &public {
                        { headline(&texts, Headline::of(public.state, public.tasks.failed, public.task_count).with_reason(public.waiting)) }
                        if public.state.has_ended() && matches!(public.shown, Shown::Picture | Shown::Result) {
                            <span>{ texts.say("me-job-result") }</span>
                        }
                    } else if is_known {
                        { texts.say("me-job-private") }
                    }
                </p>
            </div>
        </li>
    }
}
