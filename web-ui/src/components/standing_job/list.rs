//! The standing jobs of this browser's key, with buttons to renew and to end them.

use super::bounds::use_bounds;
use super::words::{newest_run, standing_problem, standing_runs, standing_state};
use crate::components::audience::{Audience, NextVersion, Subject, use_readership};
use crate::components::compute::helped::program_name;
use crate::components::confirm::Confirm;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::{Latest, use_action, use_polled_answer};
use crate::texts::{Texts, use_texts};
use page_protocol::requests::data::{ListStandingJobs, StandingJobAction};
use shared::api::standing_jobs::{StandingJobProblem, StandingJobState, StandingJobView};
use shared::ids::{StandingJobId, SubmitterKey};
use shared::standing_job::SignedStandingJob;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 10_000;

#[derive(Properties, PartialEq)]
pub(crate) struct StandingJobsProps {
    /// `None` if this browser has no key.
    pub(crate) own_key: Option<SubmitterKey>,
}

#[component]
pub(crate) fn StandingJobs(StandingJobsProps { own_key }: &StandingJobsProps) -> Html {
    let texts = use_texts();
    let action = use_action();
    let on_act = {
        let action = action.clone();
        Callback::from(move |request: StandingJobAction| action.run(&request))
    };
    let Latest {
        answer: standing_jobs,
        error,
    } = use_polled_answer(
        REFRESH_MS,
        *own_key,
        Some(ListStandingJobs),
        action.is_done(),
    );
    let standing_jobs = standing_jobs.as_deref();
    let renewed = use_state(|| None::<StandingJobId>);
    {
        let renewed = renewed.setter();
        use_effect_with(action.is_done(), move |is_recorded| {
            if *is_recorded {
                renewed.set(None);
            }
        });
    }
    let on_renew = {
        let renewed = renewed.clone();
        Callback::from(move |id: StandingJobId| {
            renewed.set((*renewed != Some(id)).then_some(id));
        })
    };
    let place = use_node_ref();
    let is_open = |standing: &&StandingJobView| standing.state != StandingJobState::Ended;
    let (open, ended): (Vec<_>, Vec<_>) = standing_jobs.into_iter().flatten().partition(is_open);
    // The button is gone once it was pressed.
    let without_button = ended
        .iter()
        .filter(|standing| !has_end_button(standing))
        .count();
    let pressed = use_focus_after_press(place.clone(), without_button);
    let on_end = on_act.reform(move |standing: StandingJobId| {
        pressed.emit(());
        StandingJobAction::Cancel { standing }
    });
    let is_acting = action.is_running();
    let item = |standing: &StandingJobView| {
        let form = (*renewed == Some(standing.standing_id)).then(|| {
            html! { <Renew standing={standing.clone()} {is_acting} on_act={on_act.clone()} /> }
        });
        html! {
            <li key={standing.standing_id.to_string()} class="stack">
                <div class="ends">
                    { facts(&texts, standing) }
                    { buttons(&texts, standing, is_acting, &on_end, &on_renew) }
                </div>
                { form.unwrap_or_default() }
            </li>
        }
    };
    let list = |standing_jobs: &[&StandingJobView]| {
        let items = standing_jobs.iter().map(|standing| item(standing));
        html! { <ul class="lines" role="list">{ for items }</ul> }
    };
    let shown = match &standing_jobs {
        None if own_key.is_some() && error.is_none() => {
            html! { <p role="status" class="note">{ texts.say("jobs-loading") }</p> }
        }
        None if own_key.is_some() => Html::default(),
        Some(standing_jobs) if !standing_jobs.is_empty() => html! {
            <>
                if !open.is_empty() {
                    { list(&open) }
                }
                if !ended.is_empty() {
                    <details open={open.is_empty()}>
                        <summary>{ texts.say("standing-ended-ones") }</summary>
                        { list(&ended) }
                    </details>
                }
            </>
        },
        _ => html! {
            <div class="panel" id="no-standing">
                <p><strong>{ texts.say("standing-none") }</strong></p>
                <p>{ texts.say("standing-none-what") }</p>
            </div>
        },
    };
    html! {
        <section class="stack" id="standing-jobs" aria-label={texts.say("standing-jobs")} tabindex="-1" ref={place}>
            if let Some(error) = action.error() {
                <ErrorBox {error} is_final=true />
            }
            if let Some(error) = error {
                <ErrorBox {error} />
            }
            { shown }
        </section>
    }
}

/// What it runs, on which data, how far it is, and what is wrong.
fn facts(texts: &Texts, standing: &StandingJobView) -> Html {
    let source = |name: &str| {
        let to = Route::Source {
            name: name.to_owned(),
        };
        html! { <PageLink {to}>{ name }</PageLink> }
    };
    let until = texts.time(standing.until_ms);
    html! {
        <div class="tight">
            <p><strong>{ program_name(texts, &standing.program) }</strong>{ " " }{ standing_state(texts, &standing.status()) }</p>
            <p class="note">
                { texts.say("standing-reads") }{ " " }{ source(&standing.reads) }
                if let Some(name) = &standing.publishes {
                    { " · " }{ texts.say("standing-gives") }{ " " }{ source(name) }
                }
                { " · " }{ standing_runs(texts, standing) }
                { " · " }{ texts.say_with("data-until", [("until", until.into())]) }
            </p>
            if let Some(problem) = &standing.problem {
                { standing_problem(texts, problem) }
            }
            if let Some(run) = standing.newest_runs.first() {
                { newest_run(texts, run, true) }
            }
        </div>
    }
}

/// Whether the standing job may still run, or publish corrected outputs.
fn has_end_button(standing: &StandingJobView) -> bool {
    let may_correct = standing.publishes.is_some() && standing.runs > 0 && !standing.is_revoked();
    standing.state != StandingJobState::Ended || may_correct
}

fn buttons(
    texts: &Texts,
    standing: &StandingJobView,
    is_acting: bool,
    on_end: &Callback<StandingJobId>,
    on_renew: &Callback<StandingJobId>,
) -> Html {
    let id = standing.standing_id;
    let renew = on_renew.reform(move |_: MouseEvent| id);
    let end = on_end.reform(move |_: MouseEvent| id);
    html! {
        <div class="row">
            <button type="button" class="renew" disabled={is_acting} onclick={renew}>{ texts.say("standing-renew") }</button>
            if has_end_button(standing) {
                <Confirm id={format!("end-{id}")} class={classes!("end", "danger")} disabled={is_acting} label={texts.say("standing-cancel")}
                    question={texts.say("standing-cancel-question")} effect={texts.say("standing-cancel-effect")}
                    yes={texts.say("standing-cancel-yes")} no={texts.say("standing-cancel-no")} on_confirm={end} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct RenewProps {
    standing: StandingJobView,
    /// Whether a request is on its way. A second one would start a second standing job.
    is_acting: bool,
    on_act: Callback<StandingJobAction>,
}

/// Form that signs a standing job again with new bounds.
#[component]
fn Renew(
    RenewProps {
        standing,
        is_acting,
        on_act,
    }: &RenewProps,
) -> Html {
    let texts = use_texts();
    let (bounds, fields) = use_bounds();
    // The version that was withdrawn runs no more.
    let is_withdrawn = standing.problem == Some(StandingJobProblem::ProgramWithdrawn);
    let upgrade = use_state(|| is_withdrawn);
    let toggle = {
        let upgrade = upgrade.clone();
        Callback::from(move |_: Event| upgrade.set(!*upgrade))
    };
    let renew = {
        let (on_act, standing, upgrade) = (on_act.clone(), standing.standing_id, *upgrade);
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(bounds) = bounds {
                on_act.emit(StandingJobAction::Renew {
                    standing,
                    bounds,
                    upgrade,
                });
            }
        })
    };
    let audience = use_renewed_audience(standing);
    html! {
        <form class="stack" id="renew" onsubmit={renew}>
            <p>{ texts.say("standing-renew-what") }</p>
            { fields }
            <label class="choice">
                <input id="upgrade" type="checkbox" checked={*upgrade} onchange={toggle} />
                <span>{ texts.say("standing-upgrade") }</span>
            </label>
            if let Some(of) = audience {
                <Audience id="renew-audience" {of} />
            }
            <button id="renew-now" class="primary" disabled={bounds.is_none() || *is_acting}>{ texts.say("standing-renew-now") }</button>
        </form>
    }
}

/// Who will read the outputs once a standing job is renewed. `None` until that is known.
#[hook]
fn use_renewed_audience(standing: &StandingJobView) -> Option<Subject> {
    let present = use_readership(standing.publishes.as_deref(), ()).answer;
    let signed = SignedStandingJob::read(&standing.standing).ok()?;
    let Some(published) = &signed.standing_job().publishes else {
        return Some(Subject::StandingJob(None));
    };

    let present = present?;
    // As in `PublishedAs::within`: a renewal never undoes a later choice of the owner.
    let reach = match present.owner_key {
        Some(_) => published.reach.narrower(present.reach),
        None => published.reach,
    };
    let keep = Some(published.keep.max(present.keep));
    Some(Subject::StandingJob(Some(NextVersion {
        present,
        reach,
        keep,
    })))
}
