//! Lets a job of this browser's key run again for each new version of its data.

use super::bounds::use_bounds;
use crate::api::{self, Remote};
use crate::components::audience::{Audience, Subject};
use crate::components::compute::helped::program_name;
use crate::components::data::destination::{Plan, use_destination};
use crate::components::data::reach::reach_field;
use crate::components::error::ErrorBox;
use crate::components::events::on_toggle;
use crate::components::submit::input_value;
use crate::components::submit::select::Select;
use crate::polling::{retry, spawn_effect};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::{ActionState, use_action};
use crate::texts::{Texts, use_texts};
use page_protocol::requests::data::StandingJobAction;
use page_protocol::submit::{OutputsDraft, StandingJobDraft};
use shared::api::routes;
use shared::api::sources::SourceJob;
use shared::ids::SubmitterKey;
use shared::program::is_program_name;
use shared::source::Reach;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct BeginProps {
    /// Name of the source.
    pub(crate) name: String,
    pub(crate) own_key: SubmitterKey,
}

/// A closed section. The jobs are asked for when the reader opens it.
#[component]
pub(crate) fn BeginStanding(BeginProps { name, own_key }: &BeginProps) -> Html {
    let texts = use_texts();
    let is_open = use_state_eq(|| false);
    html! {
        <details id="begin-standing" ontoggle={on_toggle(is_open.setter())}>
            <summary>{ texts.say("standing-begin") }</summary>
            if *is_open {
                <ChooseJob name={name.clone()} own_key={*own_key} />
            }
        </details>
    }
}

#[component]
fn ChooseJob(BeginProps { name, own_key }: &BeginProps) -> Html {
    let texts = use_texts();
    let jobs = use_own_jobs(name, *own_key);
    html! {
        <div class="stack">
            <p>{ texts.say("standing-begin-what") }</p>
            { match jobs {
                Remote::Loading => html! { <p role="status" class="note">{ texts.say("jobs-loading") }</p> },
                Remote::Failed(_) => html! { <p role="alert">{ texts.say("jobs-unreachable") }</p> },
                Remote::Ready(jobs) if jobs.is_empty() => {
                    html! { <p id="standing-no-job">{ texts.say("standing-no-job") }</p> }
                }
                Remote::Ready(jobs) => html! { <Form name={name.clone()} {jobs} /> },
            } }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct FormProps {
    /// Name of the source.
    name: String,
    /// At least one.
    jobs: Vec<SourceJob>,
}

#[component]
fn Form(FormProps { name, jobs }: &FormProps) -> Html {
    let texts = use_texts();
    let chosen = use_state(|| None::<String>);
    let outputs_name = use_state(String::new);
    let reach = use_state(|| Reach::Readers);
    let (bounds, fields) = use_bounds();
    let action = use_action();
    let state = action.state().clone();
    let options = jobs.iter().map(|job| job_option(&texts, job));
    let options: Vec<(AttrValue, AttrValue)> = options.collect();
    let first = options.first().map(|(id, _)| id.to_string());
    let value = (*chosen).clone().or(first).unwrap_or_default();

    let destination = use_destination(Plan {
        name: (*outputs_name).clone(),
        reach: Some(*reach),
        keep: None,
        is_new_data: false,
        is_running: action.is_running(),
        on_new_name: {
            let setter = outputs_name.setter();
            Callback::from(move |()| setter.set(String::new()))
        },
    });
    let wrong_name = if *outputs_name == *name {
        Some(texts.say("standing-publishes-itself"))
    } else if !outputs_name.is_empty() && !is_program_name(&outputs_name) {
        Some(texts.say("data-name-rule"))
    } else {
        None
    };
    let has_outputs = !outputs_name.is_empty() && wrong_name.is_none();
    let next = destination.next.filter(|_| has_outputs);
    let publishes = match (&next, &destination.consent) {
        (Some(next), Ok(consent)) => Some(OutputsDraft {
            name: (*outputs_name).clone(),
            everybody: next.reach == Reach::Everybody,
            keep: next.keep,
            consent: *consent,
        }),
        _ => None,
    };
    let is_complete = outputs_name.is_empty() || publishes.is_some();
    let draft = match (value.parse(), bounds) {
        (Ok(job), Some(bounds)) if is_complete => Some(StandingJobDraft {
            job,
            reads: name.clone(),
            bounds,
            publishes,
        }),
        _ => None,
    };

    // A second click must not start the same standing job again.
    let sent = use_state(|| None::<StandingJobDraft>);
    let is_started = action.is_done() && *sent == draft;
    let is_ready = draft.is_some() && !action.is_running() && !is_started;
    let begin = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        if let Some(draft) = draft.clone() {
            sent.set(Some(draft.clone()));
            action.run(&StandingJobAction::Begin(Box::new(draft)));
        }
    });
    let choose = {
        let chosen = chosen.setter();
        Callback::from(move |id: String| chosen.set(Some(id)))
    };
    let on_reach = {
        let setter = reach.setter();
        Callback::from(move |reach| setter.set(reach))
    };
    html! {
        <form class="stack" id="standing-form" onsubmit={begin}>
            <div class="field">
                <label for="standing-job">{ texts.say("standing-job") }</label>
                <Select id="standing-job" value={AttrValue::from(value)} {options} on_choose={choose} />
            </div>
            { fields }
            { name_field(&texts, &outputs_name, wrong_name, destination.name_field) }
            if has_outputs {
                { reach_field(&texts, "outputs-reach", *reach, &on_reach) }
                { destination.questions }
            }
            if outputs_name.is_empty() || next.is_some() {
                <Audience id="standing-audience" of={Subject::StandingJob(next)} />
            }
            <button id="begin-now" class="primary" disabled={!is_ready} aria-describedby="standing-lacks">
                { texts.say("standing-begin-now") }
            </button>
            <p id="standing-lacks" class="note" role="status">
                if has_outputs { { destination.consent.err() } }
            </p>
            { render(&texts, &state) }
        </form>
    }
}

/// Name of the source that gets the outputs. `wrong_name` says what is wrong with it.
fn name_field(
    texts: &Texts,
    name: &UseStateHandle<String>,
    wrong_name: Option<String>,
    field: NodeRef,
) -> Html {
    let is_wrong = wrong_name.is_some();
    let what = wrong_name.unwrap_or_else(|| texts.say("standing-publishes-what"));
    let setter = name.setter();
    let rename = move |event: InputEvent| setter.set(input_value(&event).trim().to_owned());
    html! {
        <div class="field">
            <label for="standing-publishes">{ texts.say("standing-publishes") }</label>
            <input id="standing-publishes" type="text" maxlength="40" value={(**name).clone()} oninput={rename} ref={field}
                spellcheck="false" autocomplete="off" aria-invalid={is_wrong.then_some("true")}
                aria-describedby="standing-publishes-what" />
            <span id="standing-publishes-what" class="note">{ what }</span>
        </div>
    }
}

fn render(texts: &Texts, action: &ActionState) -> Html {
    match action {
        ActionState::Idle => Html::default(),
        ActionState::Running => html! { <p role="status">{ texts.say("standing-acting") }</p> },
        ActionState::Done => {
            let query = Some((AttrValue::from("whose"), AttrValue::from("standing")));
            html! {
                <p role="status" id="standing-begun">
                    { texts.say("standing-begun") }{ " " }
                    <PageLink to={Route::Jobs} {query}>{ texts.say("standing-jobs") }</PageLink>
                </p>
            }
        }
        ActionState::Failed(error) => {
            html! { <ErrorBox error={error.clone()} is_final=true /> }
        }
    }
}

/// Newest jobs of the source among which those of the key are looked for.
const NEWEST: u32 = 200;

/// The jobs of `key` over the source `name`, newest first. Tries until the server answers.
#[hook]
fn use_own_jobs(name: &str, key: SubmitterKey) -> Remote<Vec<SourceJob>> {
    let jobs = use_state(|| Remote::Loading);
    let setter = jobs.setter();
    use_effect_with((name.to_owned(), key), move |(name, key)| {
        let key = *key;
        let request = routes::source_jobs(name).page_size(NEWEST);
        spawn_effect(Box::pin(retry(setter, async move || {
            let mut jobs = api::json(&request).await.ok()?.items;
            jobs.retain(|job| job.submitter_key == key);
            Some(jobs)
        })))
    });
    (*jobs).clone()
}

/// Id of a job, and what the user reads of it.
fn job_option(texts: &Texts, job: &SourceJob) -> (AttrValue, AttrValue) {
    let version = texts.say_with("data-of-version", [("version", job.version.into())]);
    let at = texts.time(job.created_at_ms);
    let facts = [program_name(texts, &job.program), version, at];
    (job.job_id.to_string().into(), facts.join(" · ").into())
}
