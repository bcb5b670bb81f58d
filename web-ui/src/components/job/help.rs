//! Leads readers of somebody else's job to the page on which their browser helps with it.

use super::known::KnownJobProps;
use crate::compute::{NodeLocation, use_compute};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use shared::api::jobs::{JobState, WaitingReason};
use yew::prelude::*;

/// Shows nothing if this browser computes already, or cannot help.
#[component]
pub(crate) fn Help(KnownJobProps { job }: &KnownJobProps) -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let can_start = view.location == NodeLocation::NotRunning && !view.is_blocked();
    // A newcomer would get no tasks of such a job.
    let is_closed = matches!(
        job.waiting(),
        Some(
            WaitingReason::ProvenOnly { .. }
                | WaitingReason::PoolOnly { .. }
                | WaitingReason::AllBusy { held: Some(_), .. }
        )
    );
    // A storage node knows no progress, and has no volunteers.
    let is_running = job.progress.is_some() && job.state() == Some(JobState::Running);
    if !can_start || is_closed || !is_running || !job.is_of_somebody_else() {
        return Html::default();
    }
    let to = job
        .project()
        .map_or(Route::Volunteer, |name| Route::Project {
            name: name.to_owned(),
        });
    let number = job.public_number().filter(|_| job.project().is_none());
    let query = number.map(|number| (AttrValue::from("job"), number.to_string().into()));
    html! {
        <section class="notice ends" id="help" aria-label={texts.say("job-help")}>
            <p>{ if job.project().is_some() { texts.say("job-help-project") } else { texts.say("job-help-what") } }</p>
            <PageLink {to} {query} class="button primary">{ texts.say("job-help") }</PageLink>
        </section>
    }
}
