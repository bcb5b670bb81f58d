//! First screen of the home page: why to take part, the buttons, and a job that people compute
//! together now.

use super::now::Now;
use super::thanks::use_thanks;
use crate::browser;
use crate::components::address::use_address;
use crate::components::compute::{buttons::Buttons, limits::Limits, reason::ReasonLine};
use crate::components::copy::CopyField;
use crate::components::grid::TaskGrid;
use crate::components::headline::verdict_line;
use crate::components::icon::{Icon, IconName};
use crate::components::one_machine::OneMachine;
use crate::components::tiles::{Tiles, own_tasks};
use crate::compute::{NodeLocation, use_compute};
use crate::public_jobs::{PublicFeed, ShownJob};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::{Phase, Snapshot};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct HeroProps {
    pub(crate) feed: PublicFeed,
    /// News and the form for a name, if they belong here.
    pub(crate) name: Html,
}

#[component]
pub(crate) fn Hero(HeroProps { feed, name }: &HeroProps) -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let thanks = use_thanks(feed);
    let runs = view.location != NodeLocation::NotRunning;
    let heading = match view.snapshot.phase {
        _ if !runs => texts.say("home-heading"),
        Phase::Computing | Phase::Finishing => texts.say("home-heading-computing"),
        Phase::Paused | Phase::Distributing => texts.say("home-heading-paused"),
        _ => texts.say("home-heading-ready"),
    };
    let is_idle = feed.running.as_ref().is_some_and(|jobs| jobs.is_empty());
    let idle = is_idle.then(|| no_job_words(&texts, runs));
    let job = feed.shown.as_ref().map(|shown| &shown.progress);
    let missing = job.and_then(|job| job.waiting?.missing_volunteers());
    let number = job
        .and_then(|job| job.job.number)
        .filter(|_| runs && missing.is_some());
    html! {
        <section class="hero">
            <div class="hero-text">
                { thanks }
                <ReasonLine {missing} />
                <PageTitle class="display" text={heading} title={texts.say("home-title")} />
                if runs {
                    <Now jobs={feed.running.clone()} />
                } else {
                    <p class="lead">{ texts.say("home-lead") }</p>
                }
                <Buttons />
                if !runs {
                    <p class="safety"><Icon name={IconName::Shield} /><span>{ texts.say("home-safety") }</span></p>
                }
                if let Some(number) = number {
                    <PassOn {number} />
                }
                { name.clone() }
                <OneMachine />
                <Limits />
            </div>
            if let Some(shown) = &feed.shown {
                { job_figure(&texts, shown, &view.snapshot, idle) }
            } else {
                { no_job(&texts, idle) }
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct PassOnProps {
    /// Number of the public job.
    number: u64,
}

/// The link with which others join a job. Shows nothing if their browsers cannot compute there.
#[component]
fn PassOn(&PassOnProps { number }: &PassOnProps) -> Html {
    let texts = use_texts();
    let address = use_address();
    html! {
        if address.lets_others_compute() == Some(true) {
            <CopyField id="pass-on" label={texts.say("home-pass-on")} value={format!("{}/?job={number}", address.url)} />
        }
    }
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

/// That there is no running public job, and why to press Start all the same.
fn no_job_words(texts: &Texts, runs: bool) -> String {
    let words = texts.say("home-no-job");
    if runs {
        return words;
    }
    format!("{words} {}", texts.say("home-no-job-start"))
}

/// The job as a picture, or else as squares, with its title and how far it is. `idle` says that no
/// public job is running.
fn job_figure(texts: &Texts, shown: &ShownJob, snapshot: &Snapshot, idle: Option<String>) -> Html {
    let job = &shown.progress.job;
    let id = job.job_id;
    let progress = texts.say_with(
        "home-done",
        [
            ("done", job.tasks.stored.into()),
            ("count", job.task_count.into()),
        ],
    );
    let label = format!("{}: {progress}", job.title);
    let own = own_tasks(snapshot, id);
    html! {
        <figure id="public-job" data-done={job.tasks.stored.to_string()}>
            <div class="picture">
                if let Some(picture) = &shown.picture {
                    <img src={picture.url.clone()} alt={label} />
                    if let Some(shape) = job.picture {
                        <Tiles job={id} {shape} squares={shown.progress.squares.clone()} />
                    }
                } else if job.state.has_ended() {
                    // Squares that are all done would show nothing.
                    <img src={browser::art(&job.program)} width="432" height="288" alt="" />
                } else {
                    <TaskGrid squares={shown.progress.squares.clone()} tasks_per_square={shown.progress.tasks_per_square.max(1)} {label} />
                }
            </div>
            <figcaption>
                <p class="ends">
                    <strong><PageLink to={Route::Job { id }}>{ &job.title }</PageLink></strong>
                    <span class="note">{ progress }</span>
                </p>
                <p class="note">{ &job.by }{ verdict_line(texts, &job.verdict()) }</p>
                if let Some(ended) = job.ended_at_ms {
                    <p class="note">{ texts.say_with("home-ended", [("time", texts.time(ended).into())]) }</p>
                }
                if let Some(idle) = idle {
                    <p id="no-public-job">{ idle }</p>
                }
                if shown.picture.is_some() && !own.is_empty() {
                    <p class="note" id="own-parts">{ texts.say("home-own-parts") }</p>
                }
                <p class="note">
                    { texts.say("home-unverified") }{ " " }
                    <PageLink to={Route::Job { id }}>{ texts.say("home-check") }</PageLink>
                </p>
            </figcaption>
        </figure>
    }
}
