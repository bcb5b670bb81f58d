//! Results in doubt: how many, why, and whether they are being repaired.

use super::known::JobUpdateProps;
use crate::components::error::ErrorBox;
use crate::components::ledger::joined;
use crate::submitter::{use_failure, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{Doubt, JobReader, PageError, RequestKind, ToSubmitter};
use shared::api::doubts::Obstacle;
use yew::prelude::*;

/// Shows nothing if no result is in doubt or being checked again.
#[component]
pub(crate) fn DoubtNotice(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let doubt = &update.doubt;
    if doubt.results == 0 {
        return html! { if doubt.has_round { <p class="notice" role="status">{ texts.say("job-doubt-round") }</p> } };
    }
    let tasks: Vec<_> = doubt.differing.iter().map(u32::to_string).collect();
    let is_own = update.reader == JobReader::Owner;
    let is_rerunning = update.subsets.iter().any(|job| !job.state.has_ended());
    let needs_rerun = matches!(
        doubt.obstacle,
        Some(
            Obstacle::RefereeOff
                | Obstacle::RefereeUnable
                | Obstacle::VolunteersUnable
                | Obstacle::JobStopped
        )
    );
    let repair = if is_rerunning && needs_rerun {
        texts.say("job-doubt-repairing")
    } else {
        repair_words(&texts, doubt, is_own)
    };
    html! {
        <section class="problem" id="doubt" aria-labelledby="doubt-heading">
            <div role="status"><h2 id="doubt-heading">{ texts.say_with("common-job-in-doubt", [("count", doubt.results.into())]) }</h2></div>
            if !tasks.is_empty() {
                <p>{ texts.say_with("job-doubt-differs", [("tasks", joined(&texts, &tasks).into())]) }</p>
            }
            if doubt.only_liars > 0 {
                <p>{ texts.say_with("job-doubt-liars", [("count", doubt.only_liars.into())]) }</p>
            } else if tasks.is_empty() {
                <p>{ texts.say("job-doubt-what") }</p>
            }
            if let Some(Err(error)) = &doubt.appeal {
                <p>{ texts.say("job-doubt-appeal-failed") }</p>
                <ErrorBox error={error.clone()} is_final=true />
            }
            <p id="repair">{ repair }</p>
            if is_own && needs_rerun && !is_rerunning && update.view.parent.is_none() {
                <RerunButton key={update.subsets.len()} />
            }
        </section>
    }
}

/// What happens next, or why nothing does.
fn repair_words(texts: &Texts, doubt: &Doubt, is_own: bool) -> String {
    let why = match doubt.obstacle {
        None if doubt.may_change => return texts.say("job-doubt-repairing"),
        None if doubt.differing.is_empty() => return String::new(),
        None if !is_own => return texts.say("job-doubt-tell-owner"),
        None if doubt.appeal == Some(Ok(())) => return texts.say("job-doubt-upheld"),
        None => return String::new(),
        Some(Obstacle::NoVolunteers) => return texts.say("job-doubt-no-volunteers"),
        Some(Obstacle::Held) => return texts.say("job-doubt-held"),
        Some(Obstacle::InputsDeleted) => texts.say("job-doubt-inputs"),
        Some(Obstacle::GrantRevoked) => texts.say("job-doubt-grant"),
        Some(Obstacle::ProgramWithdrawn) => texts.say("job-doubt-program"),
        Some(Obstacle::JobStopped) => texts.say("job-doubt-stopped"),
        Some(Obstacle::RefereeOff) => texts.say("job-doubt-referee-off"),
        Some(Obstacle::RefereeUnable) => texts.say("job-doubt-referee-unable"),
        Some(Obstacle::VolunteersUnable) => texts.say("job-doubt-volunteers-unable"),
        Some(Obstacle::Other) => texts.say("job-doubt-other"),
    };
    texts.say_with("job-doubt-no-repair", [("why", why.into())])
}

#[component]
fn RerunButton() -> Html {
    let (texts, submitter) = (use_texts(), use_submitter());
    let state = use_state(|| (false, None::<PageError>));
    let (is_posting, error) = (*state).clone();
    let setter = state.setter();
    use_failure(RequestKind::Rerun, move |error| {
        setter.set((false, Some(error)));
    });
    let onclick = Callback::from(move |_: MouseEvent| {
        state.set((true, None));
        submitter.send(&ToSubmitter::RerunInDoubt);
    });
    html! {
        <>
            <button type="button" id="rerun-in-doubt" disabled={is_posting} {onclick}>{ texts.say("job-doubt-rerun") }</button>
            if let Some(error) = error {
                <ErrorBox {error} is_final=true />
            }
        </>
    }
}
