//! Lets a job of this browser's key run again for each new version of its data.

use super::bounds::use_bounds;
use crate::api::{self, Remote};
use crate::components::compute::helped::program_name;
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
use shared::api::Page;
use shared::api::sources::SourceJob;
use shared::ids::SubmitterKey;
use shared::program::is_program_name;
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
    let outputs = use_state(|| OutputsDraft {
        name: String::new(),
        everybody: false,
    });
    let (bounds, fields) = use_bounds();
    let action = use_action();
    let state = action.state().clone();
    let options = jobs.iter().map(|job| job_option(&texts, job));
    let options: Vec<(AttrValue, AttrValue)> = options.collect();
    let first = options.first().map(|(id, _)| id.to_string());
    let value = (*chosen).clone().or(first).unwrap_or_default();
    let publishes = Some((*outputs).clone()).filter(|outputs| !outputs.name.is_empty());
    let wrong_name = match &publishes {
        Some(outputs) if outputs.name == *name => Some(texts.say("standing-publishes-itself")),
        Some(outputs) if !is_program_name(&outputs.name) => Some(texts.say("data-name-rule")),
        _ => None,
    };
    let draft = match (value.parse(), bounds) {
        (Ok(job), Some(bounds)) if wrong_name.is_none() => Some(StandingJobDraft {
            job,
            reads: name.clone(),
            bounds,
            publishes,
        }),
        _ => None,
    };
    let is_ready = draft.is_some() && !action.is_running();
    let begin = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        if let Some(draft) = draft.clone() {
            action.run(&StandingJobAction::Begin(Box::new(draft)));
        }
    });
    let choose = {
        let chosen = chosen.setter();
        Callback::from(move |id: String| chosen.set(Some(id)))
    };
    html! {
        <form class="stack" id="standing-form" onsubmit={begin}>
            <div class="field">
                <label for="standing-job">{ texts.say("standing-job") }</label>
                <Select id="standing-job" value={AttrValue::from(value)} {options} on_choose={choose} />
            </div>
            { fields }
            { output_fields(&texts, &outputs, wrong_name) }
            <button id="begin-now" class="primary" disabled={!is_ready}>{ texts.say("standing-begin-now") }</button>
            { render(&texts, &state) }
        </form>
    }
}

/// Name of the source that gets the outputs, and who may read it. `wrong_name` says what is wrong
/// with that name.
fn output_fields(
    texts: &Texts,
    outputs: &UseStateHandle<OutputsDraft>,
    wrong_name: Option<String>,
) -> Html {
    let is_wrong = wrong_name.is_some();
    let what = wrong_name.unwrap_or_else(|| texts.say("standing-publishes-what"));
    let rename = {
        let state = outputs.clone();
        Callback::from(move |event: InputEvent| {
            let name = input_value(&event).trim().to_owned();
            let everybody = state.everybody;
            state.set(OutputsDraft { name, everybody });
        })
    };
    let reach = |everybody: bool, said: String| {
        let state = outputs.clone();
        let choose = Callback::from(move |_: Event| {
            let name = state.name.clone();
            state.set(OutputsDraft { name, everybody });
        });
        html! {
            <label class="choice">
                <input type="radio" name="outputs-reach" checked={outputs.everybody == everybody} onchange={choose} />
                <span>{ said }</span>
            </label>
        }
    };
    html! {
        <>
            <div class="field">
                <label for="standing-publishes">{ texts.say("standing-publishes") }</label>
                <input id="standing-publishes" type="text" maxlength="40" value={outputs.name.clone()} oninput={rename}
                    spellcheck="false" autocomplete="off" aria-invalid={is_wrong.then_some("true")}
                    aria-describedby="standing-publishes-what" />
                <span id="standing-publishes-what" class="note">{ what }</span>
            </div>
            if !outputs.name.is_empty() {
                <fieldset>
                    <legend>{ texts.say("entry-reach") }</legend>
                    { reach(false, texts.say("data-reach-readers")) }
                    { reach(true, texts.say("data-reach-everybody")) }
                </fieldset>
            }
        </>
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
        let path = format!("sources/{name}/jobs?page_size={NEWEST}");
        spawn_effect(Box::pin(retry(setter, async move || {
            let mut jobs = api::json::<Page<SourceJob>>(&path).await.ok()?.items;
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
