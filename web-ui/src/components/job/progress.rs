//! How far a job is: its picture or its tasks, in numbers too, and who helps.

use super::compute_here::ComputeHere;
use super::helpers::{Helpers, helpers_sentence};
use super::invitation::invitation;
use super::known::KnownJob;
use super::reused::Reused;
use super::time_line::time_line;
use crate::components::canvas::Canvas;
use crate::components::grid::TaskGrid;
use crate::components::segments::Segments;
use crate::components::tiles::{OwnParts, Tiles};
use crate::site::SiteAddress;
use crate::texts::{Texts, use_texts};
use shared::api::jobs::TaskCounts;
use shared::ids::JobId;
use shared::program::picture::PictureShape;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct ProgressSoFarProps {
    pub(crate) job: KnownJob,
    /// Address of this site, as others open it.
    pub(crate) address: SiteAddress,
}

/// Shows nothing until the worker has reported something.
#[component]
pub(crate) fn ProgressSoFar(ProgressSoFarProps { job, address }: &ProgressSoFarProps) -> Html {
    let texts = use_texts();
    let Some((tasks, count)) = job.tasks() else {
        return Html::default();
    };
    let is_finished = job.is_finished();
    let segments = html! { <Segments {tasks} has_ended={job.has_ended()} /> };
    let figure = html! {
        <figure>
            { drawing(&texts, job) }
            <figcaption class="tight">
                if !is_finished { { segments.clone() } }
                if let Some((id, _)) = picture(job) {
                    <OwnParts job={id} />
                }
            </figcaption>
        </figure>
    };
    let beside = html! {
        <div class="stack">
            { numbers(&texts, &tasks, count) }
            if is_finished { { segments } } else { { time_line(&texts, job) } }
            if let Some(update) = job.update.clone() {
                <Reused {update} />
            }
            if let Some(progress) = job.progress.as_ref().filter(|known| known.job.helpers > 0) {
                <Helpers count={progress.job.helpers} named={progress.helpers.clone()} has_ended={job.has_ended()} />
            }
            { invitation(&texts, job, address) }
            // The notice of a doubt has its own button.
            if let Some(update) = job.update.clone().filter(|update| !update.verdict.is_doubted()) {
                <ComputeHere {update} is_needed={job.stands_still()} />
            }
        </div>
    };
    // A picture is the result, and stays in view.
    let (first, second) = match (is_finished, job.picture.is_some()) {
        (false, _) => (figure, beside),
        (true, true) => (figure, folded(&texts, job, beside)),
        (true, false) => {
            let both = html! { <div class="wide-left">{ figure }{ beside }</div> };
            (Html::default(), folded(&texts, job, both))
        }
    };
    html! {
        <section class={if is_finished { "finished" } else { "wide-left" }} aria-labelledby="progress">
            <h2 id="progress" class="unseen">{ texts.say("job-progress") }</h2>
            { first }
            { second }
            if is_finished { { time_line(&texts, job) } }
        </section>
    }
}

/// The progress of a finished job in one line, which opens.
fn folded(texts: &Texts, job: &KnownJob, content: Html) -> Html {
    let (tasks, count) = job.tasks().unwrap_or_default();
    let helpers = job.progress.as_ref().map(|known| known.job.helpers);
    html! {
        <details id="progress-line">
            <summary>
                if let Some(helpers @ 1..) = helpers {
                    { helpers_sentence(texts, helpers, true) }
                } else {
                    { texts.say_with("job-done-line", [("done", tasks.stored.into()), ("count", count.into())]) }
                }
            </summary>
            { content }
        </details>
    }
}

/// The picture so far, or a square for each task. Nothing at a storage node, which knows no
/// progress.
pub(crate) fn drawing(texts: &Texts, job: &KnownJob) -> Html {
    let (tasks, count) = job.tasks().unwrap_or_default();
    match (&job.picture, &job.progress) {
        (Some(pixels), progress) => {
            let label = texts.say_with(
                "job-picture-so-far",
                [("done", tasks.stored.into()), ("count", count.into())],
            );
            let squares = progress.as_ref().map(|known| known.squares.clone());
            let squares = AttrValue::from(squares.unwrap_or_default());
            html! {
                <div class="picture">
                    <Canvas pixels={pixels.clone()} {label} />
                    if let Some((id, shape)) = picture(job) {
                        <Tiles job={id} {shape} {squares} />
                    }
                </div>
            }
        }
        (None, Some(progress)) => {
            let label = texts.say_with(
                "job-tasks-so-far",
                [
                    ("done", tasks.stored.into()),
                    ("failed", tasks.failed.into()),
                    ("count", count.into()),
                ],
            );
            let squares = progress.squares.clone();
            html! { <div class="picture"><TaskGrid {squares} tasks_per_square={progress.tasks_per_square} {label} /></div> }
        }
        (None, None) => Html::default(),
    }
}

/// The picture that the job draws, with the job's id.
fn picture(job: &KnownJob) -> Option<(JobId, PictureShape)> {
    let update = job.update.as_ref()?;
    Some((update.view.job_id, update.picture?))
}

fn numbers(texts: &Texts, tasks: &TaskCounts, count: u32) -> Html {
    html! {
        <dl class="numbers">
            <div>
                <dt>{ texts.say_with("job-done-of", [("count", count.into())]) }</dt>
                <dd id="job-done">{ texts.number(tasks.stored) }</dd>
            </div>
        </dl>
    }
}
