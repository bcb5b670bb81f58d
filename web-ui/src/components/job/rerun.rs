//! Reruns: runs failed tasks of a job again with other limits. Links jobs with their reruns.

use super::known::JobUpdateProps;
use crate::components::audience::PostedJobAudience;
use crate::components::bytes::bytes;
use crate::components::error::ErrorBox;
use crate::components::fuel::instructions;
use crate::components::headline::state_word;
use crate::components::short::short_id;
use crate::components::submit::input_value;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::use_action;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::job::Rerun;
use page_protocol::submit::{JobReader, LimitsDraft, SubsetUpdate};
use shared::api::status::ServerLimits;
use shared::ids::JobId;
use shared::job::Limits;
use submitter_core::failure_counts::FailureCounts;
use submitter_core::raising::LimitKind;
use yew::prelude::*;

/// Shows nothing if no task has failed, there are no reruns, and this job is none itself.
#[component]
pub(crate) fn Reruns(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let parent = update.view.parent;
    let is_own = update.reader == JobReader::Owner;
    let has_failed = is_own && update.lacking != FailureCounts::default() && parent.is_none();
    if parent.is_none() && update.subsets.is_empty() && !has_failed {
        return Html::default();
    }
    let is_running = update.subsets.iter().any(|job| !job.state.has_ended());
    let last = update
        .subsets
        .last()
        .map_or(update.view.limits, |job| job.limits);
    let failed = update.without_output();
    let (lacking, offered) = (update.lacking, update.offered);
    let audience = html! { <PostedJobAudience id="again-audience" update={update.clone()} /> };
    let form = html! {
        <Form key={update.subsets.len()} {failed} {lacking} limits={last} {offered} {audience} />
    };
    html! {
        <section class="stack" aria-labelledby="again">
            <h2 id="again">{ texts.say("again-heading") }</h2>
            if let Some(parent) = parent {
                <p id="again-parent">{ texts.say("again-parent") }{ " " }{ link(parent) }</p>
            }
            if !update.subsets.is_empty() {
                <p>{ texts.say("again-jobs") }</p>
                <ul class="tight" id="again-jobs">{ for update.subsets.iter().map(|job| line(&texts, job)) }</ul>
            }
            if has_failed && is_running {
                <p class="note" role="status">{ texts.say("again-running") }</p>
            } else if has_failed && update.lacking.limits().next().is_none() {
                // No limit was too low, and the same program fails in the same way again. Only
                // tasks on which volunteers disagreed may end differently.
                <p id="again-useless">{ texts.say("again-useless") }</p>
                <details>
                    <summary>{ texts.say("again-anyway") }</summary>
                    { form }
                </details>
            } else if has_failed {
                { form }
            }
        </section>
    }
}

fn link(id: JobId) -> Html {
    html! { <PageLink to={Route::Job { id }}><code title={id.to_string()}>{ short_id(id) }</code></PageLink> }
}

fn line(texts: &Texts, job: &SubsetUpdate) -> Html {
    let done = texts.say_with(
        "again-done",
        [
            ("accepted", job.accepted.into()),
            ("count", job.task_count.into()),
        ],
    );
    html! { <li>{ link(job.job_id) }{ " · " }{ state_word(texts, job.state) }{ " · " }{ done }</li> }
}

#[derive(Properties, PartialEq)]
struct FormProps {
    /// Number of tasks without output.
    failed: u32,
    /// How these tasks ended.
    lacking: FailureCounts,
    /// Limits of the last run.
    limits: Limits,
    /// The coordinator's limits.
    offered: ServerLimits,
    /// Who will read the new results.
    audience: Html,
}

/// Form for the new limits. Those that were too low are raised, and the form says so.
#[component]
fn Form(props: &FormProps) -> Html {
    let texts = use_texts();
    // `None` until the user types something. More tasks may fail meanwhile, for other reasons.
    let edited = use_state(|| None::<LimitsDraft>);
    let (last, lacking) = (props.limits, props.lacking);
    let raised = lacking.raise(last, &props.offered);
    let limits = (*edited).clone();
    let limits = limits.unwrap_or_else(|| LimitsDraft::for_rerun(last, raised));
    let action = use_action();
    // The button stays disabled until the page shows the new job.
    let is_posting = action.is_running() || action.is_done();
    let error = action.error();
    let post = {
        let limits = limits.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            action.run(&Rerun::Failed(limits.clone()));
        })
    };
    let field = |id: &'static str,
                 label: String,
                 value: &str,
                 lacking: Option<String>,
                 set: fn(&mut LimitsDraft, String)| {
        let (limits, setter) = (limits.clone(), edited.setter());
        let oninput = Callback::from(move |event: InputEvent| {
            let mut edited = limits.clone();
            set(&mut edited, input_value(&event));
            edited.follow_time(&limits, last, raised);
            setter.set(Some(edited));
        });
        let why = format!("{id}-why");
        html! {
            <div class="field">
                <label for={id}>{ label }</label>
                <input {id} type="text" value={value.to_owned()} {oninput} spellcheck="false" autocomplete="off"
                    aria-describedby={lacking.as_ref().map(|_| why.clone())} />
                if let Some(lacking) = lacking { <p id={why} class="note">{ lacking }</p> }
            </div>
        }
    };
    let lack = |kind: LimitKind, count: u32, words: fn(&Texts, u32, &Limits) -> String| {
        if count > 0 && kind.is_highest(last, &props.offered) {
            return Some(texts.say("again-highest"));
        }
        (count > 0).then(|| words(&texts, count, &last))
    };
    html! {
        <form class="stack" onsubmit={post}>
            <p>{ texts.say_with("again-failed", [("count", props.failed.into())]) }</p>
            <div class="fields">
                { field("again-memory", texts.say("again-memory"), &limits.memory,
                    lack(LimitKind::Memory, lacking.memory, |texts, count, last| texts.say_with("again-lack-memory", [
                        ("count", count.into()),
                        ("limit", bytes(texts, u64::from(last.memory_pages) << 16).into()),
                    ])),
                    |limits, value| limits.memory = value) }
                { field("again-output", texts.say("again-output"), &limits.output,
                    lack(LimitKind::Output, lacking.output, |texts, count, last| texts.say_with("again-lack-output", [
                        ("count", count.into()),
                        ("limit", bytes(texts, last.output_bytes.into()).into()),
                    ])),
                    |limits, value| limits.output = value) }
                { field("again-wall", texts.say("again-wall"), &limits.wall,
                    lack(LimitKind::Wall, lacking.unable, |texts, count, last| texts.say_with("again-lack-wall", [
                        ("count", count.into()),
                        ("limit", last.wall_ms.div_ceil(1000).into()),
                    ])),
                    |limits, value| limits.wall = value) }
                { field("again-fuel", texts.say("again-fuel"), &limits.fuel,
                    lack(LimitKind::Fuel, lacking.fuel, |texts, count, last| texts.say_with("again-lack-fuel", [
                        ("count", count.into()),
                        ("limit", instructions(texts, last.fuel).into()),
                    ])),
                    |limits, value| limits.fuel = value) }
            </div>
            if lacking.other > 0 && lacking.limits().next().is_some() {
                <p class="note">{ texts.say_with("again-lack-other", [("count", lacking.other.into())]) }</p>
            }
            if raised.memory_pages > last.memory_pages || raised.wall_ms > last.wall_ms {
                <p id="again-excludes" class="note">{ texts.say("again-excludes") }</p>
            }
            { props.audience.clone() }
            <div class="row">
                <button type="submit" id="again-post" class="primary" disabled={is_posting}>{ texts.say("again-post") }</button>
                if is_posting {
                    <span role="status">{ texts.say("again-posting") }</span>
                }
            </div>
            if let Some(error) = error {
                <ErrorBox {error} is_final=true />
            }
        </form>
    }
}
