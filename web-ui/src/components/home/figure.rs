//! The public job that the home page draws, with its caption.

use crate::browser;
use crate::components::grid::TaskGrid;
use crate::components::headline::verdict_line;
use crate::components::tiles::{OwnParts, Tiles};
use crate::compute::NodeLocation;
use crate::public_jobs::{PublicFeed, ShownJob};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::Texts;
use yew::prelude::*;

pub(super) fn figure(texts: &Texts, feed: &PublicFeed, location: NodeLocation) -> Html {
    let is_idle = feed.running.as_ref().is_some_and(|jobs| jobs.is_empty());
    let idle = is_idle.then(|| no_job_words(texts, location));
    match &feed.shown {
        Some(shown) => job_figure(texts, shown, idle),
        None => no_job(texts, idle),
    }
}

/// That there is no running public job, and why to press Start all the same.
fn no_job_words(texts: &Texts, location: NodeLocation) -> String {
    let words = texts.say("home-no-job");
    if location != NodeLocation::NotRunning {
        return words;
    }
    format!("{words} {}", texts.say("home-no-job-start"))
}

/// What volunteers can draw, while there is no public job to show.
fn no_job(texts: &Texts, idle: Option<String>) -> Html {
    let words = idle.unwrap_or_else(|| texts.say("home-loading"));
    html! {
        <figure>
            <div class="picture">
                <img src={browser::art("fractal")} width="432" height="288" alt="" />
                <p class="empty" id="no-public-job">{ words }</p>
            </div>
        </figure>
    }
}

/// The job with its title and how far it is. `idle` says that no public job is running.
fn job_figure(texts: &Texts, shown: &ShownJob, idle: Option<String>) -> Html {
    let job = &shown.progress.job;
    let id = job.job_id;
    let progress = texts.say_with(
        "home-done",
        [
            ("done", job.tasks.stored.into()),
            ("count", job.task_count.into()),
        ],
    );

    html! {
        <figure id="public-job" data-done={job.tasks.stored.to_string()}>
            <div class="picture">{ drawing(shown, format!("{}: {progress}", job.title)) }</div>
            <figcaption>
                <p class="ends">
                    <strong><PageLink to={Route::Job { id }}>{ &job.title }</PageLink></strong>
                    <span class="parts-done">{ progress }</span>
                </p>
                <p class="note">{ &job.by }{ verdict_line(texts, &job.verdict()) }</p>
                <p class="note clipped">{ &job.purpose }</p>
                if let Some(ended) = job.ended_at_ms {
                    <p class="note">{ texts.say_with("home-ended", [("time", texts.time(ended).into())]) }</p>
                }
                if let Some(idle) = idle {
                    <p id="no-public-job">{ idle }</p>
                }
                <div class="ends small-print">
                    <div class="legend">{ legend(texts, shown) }</div>
                    <p class="note">
                        { texts.say("home-unverified") }{ " " }
                        <PageLink to={Route::Job { id }}>{ texts.say("home-check") }</PageLink>
                    </p>
                </div>
            </figcaption>
        </figure>
    }
}

/// The job as a picture, or else as squares.
fn drawing(shown: &ShownJob, label: String) -> Html {
    let progress = &shown.progress;
    let job = &progress.job;
    html! {
        if let Some(picture) = &shown.picture {
            <img src={picture.url.clone()} alt={label} />
            if let Some(shape) = job.picture {
                <Tiles job={job.job_id} {shape} squares={progress.squares.clone()} />
            }
        } else if job.state.has_ended() {
            // Squares that are all done would show nothing.
            <img src={browser::art(&job.program)} width="432" height="288" alt="" />
        } else {
            <TaskGrid squares={progress.squares.clone()} tasks_per_square={progress.tasks_per_square.max(1)} {label} />
        }
    }
}

fn legend(texts: &Texts, shown: &ShownJob) -> Html {
    let job = &shown.progress.job;
    html! {
        <>
            if !job.state.has_ended() {
                <p class="note swatch">{ texts.say("home-parts-waiting") }</p>
                <p class="note swatch swatch-running">{ texts.say("home-parts-running") }</p>
            }
            if shown.picture.is_some() {
                <OwnParts job={job.job_id} />
            }
        </>
    }
}
