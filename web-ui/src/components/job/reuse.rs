//! For those who may read the inputs of a job: compare a task with its vote, and copy the job.

use super::dissent::outcome_details;
use super::known::JobUpdateProps;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::components::icon::{IconName, state_mark};
use crate::components::submit::store_input;
use crate::polling::use_task;
use crate::route::{Route, use_query_value};
use crate::submitter::output_preview::preview_output;
use crate::submitter::{ActionState, use_submitter};
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::requests::job::{DuplicateJob, RunTask};
use page_protocol::submit::{JobReader, PageError, TaskRun};
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Shows nothing unless the server still has the inputs, and gives them to this reader.
#[component]
pub(crate) fn Reuse(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let selected: Option<u32> = use_query_value("task").and_then(|task| task.parse().ok());
    let view = &update.view;
    // The tasks of a rerun are those of its parent.
    let is_offered = update.may_read_inputs && !view.outputs_expired && view.parent.is_none();
    if !is_offered || browser::is_at_storage_node() {
        return Html::default();
    }
    let first = selected.unwrap_or(0);
    // The submitter has this among the actions.
    let offers_copy = update.reader != JobReader::Owner;
    let heading = if offers_copy {
        texts.say("reuse-heading-copy")
    } else {
        texts.say("reuse-heading")
    };
    html! {
        <details id="reuse" open={selected.is_some()}>
            <summary>{ heading }</summary>
            <div class="stack">
                <RunTaskForm {first} task_count={view.task_count} />
                if offers_copy {
                    <MakeCopy />
                }
            </div>
        </details>
    }
}

#[derive(Properties, PartialEq)]
struct RunTaskProps {
    /// The task with which the form begins.
    first: u32,
    task_count: u32,
}

#[derive(Debug, Clone, PartialEq)]
enum RunState {
    Idle,
    Running,
    Ended(Result<TaskRun, PageError>),
}

#[component]
fn RunTaskForm(props: &RunTaskProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let typed = use_state(|| props.first.to_string());
    {
        let typed = typed.setter();
        use_effect_with(props.first, move |first| typed.set(first.to_string()));
    }
    let state = use_state(|| RunState::Idle);
    let run = use_task();
    let is_running = *state == RunState::Running;
    let place = use_node_ref();
    let pressed = use_focus_after_press(place.clone(), is_running);
    let task: Option<u32> = typed.trim().parse().ok();
    let task = task.filter(|task| *task < props.task_count);
    let onsubmit = {
        let run = run.clone();
        let setter = state.setter();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(task) = task.filter(|_| !is_running) {
                setter.set(RunState::Running);
                let call = submitter.call(&RunTask(task));
                let setter = setter.clone();
                run.start(async move { setter.set(RunState::Ended(call.await)) });
            }
        })
    };
    let setter = state.setter();
    let stop = Callback::from(move |_: MouseEvent| {
        pressed.emit(());
        run.cancel();
        setter.set(RunState::Idle);
    });
    let last = props.task_count.saturating_sub(1);
    let report = match &*state {
        RunState::Idle => Html::default(),
        RunState::Running => html! { <p role="status">{ texts.say("reuse-running") }</p> },
        RunState::Ended(Ok(run)) => comparison(&texts, run),
        RunState::Ended(Err(error)) => html! { <ErrorBox error={error.clone()} is_final=true /> },
    };
    html! {
        <form class="stack" tabindex="-1" ref={place} {onsubmit}>
            <p>{ texts.say("reuse-run-what") }</p>
            <div class="field">
                <label for="own-task">{ texts.say_with("reuse-task", [("last", last.into())]) }</label>
                <input id="own-task" type="text" inputmode="numeric" autocomplete="off" value={(*typed).clone()}
                    oninput={store_input(&typed)} />
            </div>
            <div class="row">
                <button type="submit" id="run-task" disabled={task.is_none()}>{ texts.say("reuse-run") }</button>
                if is_running {
                    <button type="button" id="stop-task" onclick={stop}>{ texts.say("reuse-stop") }</button>
                }
            </div>
            { report }
        </form>
    }
}

fn comparison(texts: &Texts, run: &TaskRun) -> Html {
    let task = run.task;
    let (icon, verdict) = match run.voted {
        Some(voted) if voted == run.here => (
            IconName::Done,
            texts.say_with("reuse-same", [("task", task.into())]),
        ),
        Some(_) => (
            IconName::Disputed,
            texts.say_with("reuse-differs", [("task", task.into())]),
        ),
        None => (
            IconName::Waiting,
            texts.say_with("reuse-no-vote", [("task", task.into())]),
        ),
    };
    let printed = preview_output(&run.printed);
    html! {
        <div class="tight" id="task-run">
            <p role="status">{ state_mark(icon, &verdict) }</p>
            <dl class="pairs">
                <dt>{ texts.say("reuse-here") }</dt>
                <dd>{ outcome_details(texts, &run.here) }</dd>
                if let Some(voted) = &run.voted {
                    <dt>{ texts.say("reuse-voted") }</dt>
                    <dd>{ outcome_details(texts, voted) }</dd>
                }
            </dl>
            if !printed.is_empty() {
                <p class="note">{ texts.say("reuse-printed") }</p>
                <pre tabindex="0" class="job-text" lang={lang_of_words(&printed)}><code>{ &printed }</code></pre>
            }
        </div>
    }
}

#[component]
fn MakeCopy() -> Html {
    let texts = use_texts();
    let copying = use_copying();
    html! {
        <div class="tight">
            <p>{ texts.say("reuse-copy-what") }</p>
            <div class="row">
                <button type="button" id="make-copy" onclick={copying.begin}>{ texts.say("reuse-copy") }</button>
                if copying.is_running {
                    <span role="status">{ texts.say("reuse-copying") }</span>
                }
            </div>
            if let Some(error) = copying.error {
                <ErrorBox {error} is_final=true />
            }
        </div>
    }
}

/// A copy of the open job on its way to the form. The form opens when it is there.
pub(super) struct Copying {
    pub(super) begin: Callback<MouseEvent>,
    pub(super) is_running: bool,
    /// Why the last one has failed.
    pub(super) error: Option<PageError>,
}

#[hook]
pub(super) fn use_copying() -> Copying {
    let submitter = use_submitter();
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let task = use_task();
    let state = use_state(ActionState::default);
    let is_running = *state == ActionState::Running;
    let error = match &*state {
        ActionState::Failed(error) => Some(error.clone()),
        _ => None,
    };
    let begin = Callback::from(move |_: MouseEvent| {
        if is_running {
            return;
        }
        state.set(ActionState::Running);
        let call = submitter.call(&DuplicateJob);
        let navigator = navigator.clone();
        let setter = state.setter();
        task.start(async move {
            match call.await {
                Ok(()) => navigator.push(&Route::Submit),
                Err(error) => setter.set(ActionState::Failed(error)),
            }
        });
    });
    Copying {
        begin,
        is_running,
        error,
    }
}
