//! Start, for readers of somebody else's job. It leads to the page that shows their work.

use super::known::KnownJobProps;
use crate::compute::{NodeCommand, NodeLocation, use_compute};
use crate::route::Route;
use crate::texts::use_texts;
use shared::api::jobs::{JobState, WaitingReason};
use shared::volunteer::protocol::ProjectChoice;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Shows nothing if this browser computes already, or cannot help.
#[component]
pub(crate) fn Help(KnownJobProps { job }: &KnownJobProps) -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let view = &compute.view;
    let navigator = use_navigator().expect("every page is drawn inside the router");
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
    let project = job.project().map(|name| ProjectChoice {
        name: name.to_owned(),
        helps_others: false,
    });
    let number = job.public_number();
    let on_command = compute.on_command.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        on_command.emit(NodeCommand::Project(project.clone()));
        on_command.emit(NodeCommand::Start);
        match (&project, number) {
            (Some(ProjectChoice { name, .. }), _) => {
                navigator.push(&Route::Project { name: name.clone() });
            }
            (None, Some(number)) => {
                let query = [("job", number.to_string())];
                // A number always fits in a query.
                drop(navigator.push_with_query(&Route::Volunteer, &query));
            }
            (None, None) => navigator.push(&Route::Volunteer),
        }
    });
    html! {
        <section class="notice ends" id="help" aria-label={texts.say("job-help")}>
            <p>{ if job.project().is_some() { texts.say("job-help-project") } else { texts.say("job-help-what") } }</p>
            <button type="button" id="start-helping" class="primary" {onclick}>{ texts.say("home-start") }</button>
        </section>
    }
}
