//! Home: a job that people compute together now, and Start. While this browser computes: what, for
//! whom, and with which success.

use crate::browser;
use crate::components::command::Command;
use crate::components::compute::counts::Counts;
use crate::components::compute::key::Key;
use crate::components::home::cards::JobCards;
use crate::components::home::hero::Hero;
use crate::components::home::how::{How, Invitation};
use crate::components::home::numbers::ServerNumbers;
use crate::components::one_machine::OneMachine;
use crate::compute::{NodeLocation, use_compute};
use crate::parts::{PageOfPart, Part};
use crate::public_jobs::use_public_feed;
use crate::route::{Route, use_query_value};
use crate::texts::{Texts, use_texts};
use yew::prelude::*;

/// `?job=NUMBER` says which public job is drawn. QR codes of jobs lead there.
#[component]
pub(crate) fn HomePage() -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let number = use_query_value("job").and_then(|number| number.parse().ok());
    let computing = view.snapshot.running.iter().map(|task| task.job_id);
    let feed = use_public_feed(number, computing.collect());
    let runs = view.location != NodeLocation::NotRunning;
    let has_begun = view.snapshot.started_at_ms.is_some() || !view.history.receipts.is_empty();
    // Who joins a public job is asked for a name beside Start. The field stays where it is.
    let joins = use_mut_ref(|| false);
    *joins.borrow_mut() |=
        number.is_some() || (!runs && feed.running.as_ref().is_some_and(|jobs| !jobs.is_empty()));
    let name = html! { <PageOfPart part={Part::Name} route={Route::Volunteer} is_optional=true /> };
    let name_above = html! {
        if *joins.borrow() {
            // Open for those who were invited by a link, such as a class.
            <details id="name-section" open={number.is_some()}>
                <summary>{ texts.say("home-name-section") }{ " " }<small>{ texts.say("home-name-optional") }</small></summary>
                <div class="stack">{ name.clone() }</div>
            </details>
        }
    };
    let news = html! {
        if view.last_visit.is_some() {
            <PageOfPart part={Part::People} route={Route::Volunteer} is_optional=true />
        }
    };
    let shown = feed.shown.as_ref().map(|shown| shown.progress.job.job_id);
    let is_idle = feed.running.as_ref().is_some_and(|jobs| jobs.is_empty());
    let (cards, title) = if is_idle {
        (Some(feed.finished.clone()), texts.say("home-finished-jobs"))
    } else {
        (feed.running.clone(), texts.say("home-other-jobs"))
    };
    // Without open jobs no project has work, so the code for their cards is not downloaded.
    let status = feed.status.as_ref();
    let has_open_jobs = status.is_some_and(|status| status.jobs_open > 0);
    html! {
        <>
            <Hero feed={feed.clone()} {news} name={name_above} />
            if let Some(status) = feed.status.filter(|_| !has_begun) {
                <ServerNumbers {status} />
            }
            <Counts />
            <OneMachine />
            // Always there: Yew 0.23 panics if an element is inserted before an empty component
            // while the one after it is removed (`Scope::reuse` updates its position later).
            <div class={has_begun.then_some("two")} hidden={!has_begun}>
                if has_begun {
                    <PageOfPart part={Part::Record} route={Route::Volunteer} is_optional=true />
                    if view.key().is_some() && !*joins.borrow() {
                        <div class="stack">{ name }</div>
                    }
                }
            </div>
            if has_open_jobs {
                <PageOfPart part={Part::Cards} route={Route::Volunteer} is_optional=true />
            }
            if let Some(jobs) = cards {
                <JobCards {title} {jobs} except={shown} />
            }
            if !runs {
                <How />
                <Invitation />
            }
            <div>
                <Key />
                { server(&texts) }
            </div>
        </>
    }
}

/// How to volunteer a machine without a screen.
fn server(texts: &Texts) -> Html {
    let url = browser::origin();
    let line = format!("manyhands volunteer --url {url} --data ./volunteer --slots 2");
    html! {
        <section class="more" aria-labelledby="server">
            <details>
                <summary><h2 id="server">{ texts.say("home-server") }</h2></summary>
                <div class="panel">
                    <p>{ texts.say("home-server-how") }</p>
                    <Command id="volunteer-line" {line} />
                </div>
            </details>
        </section>
    }
}
