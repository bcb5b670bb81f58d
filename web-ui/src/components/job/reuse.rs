//! For those who may read the inputs of a job: compare a task with its vote, and copy the job.

use super::dissent::outcome_details;
use super::known::JobUpdateProps;
use crate::browser;
use crate::components::error::ErrorBox;
use crate::components::focus::use_focus_after_press;
use crate::components::icon::{IconName, state_mark};
use crate::components::submit::store_input;
use crate::route::use_query_value;
use crate::submitter::output_preview::preview_output;
use crate::submitter::{use_failure, use_messages, use_submitter};
use crate::texts::{Texts, lang_of_words, use_texts};
use page_protocol::submit::{
    ErrorCode, FromSubmitter, JobReader, PageError, RequestKind, ReuseAnswer, ReuseRequest,
    TaskRun, ToSubmitter,
};
use yew::prelude::*;

/// Shows nothing unless the server still has the inputs, and gives them to this reader.
#[component]
pub(crate) fn Reuse(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let selected: Option<u32> = use_query_value("task").and_then(|task| task.parse().ok());
    let view = &update.view;
    let is_kept = !view.outputs_expired && view.deleted_at_ms.is_none();
    // The tasks of a rerun are those of its parent.
    let is_offered = update.may_read_inputs && is_kept && view.parent.is_none();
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
                <RunTask {first} task_count={view.task_count} />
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
fn RunTask(props: &RunTaskProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let typed = use_state(|| props.first.to_string());
    {
        let typed = typed.setter();
        use_effect_with(props.first, move |first| typed.set(first.to_string()));
    }
    let state = use_run_state();
    let is_running = *state == RunState::Running;
    let place = use_node_ref();
    let pressed = use_focus_after_press(place.clone(), is_running);
    let task: Option<u32> = typed.trim().parse().ok();
    let task = task.filter(|task| *task < props.task_count);
    let onsubmit = {
        let (submitter, setter) = (submitter.clone(), state.setter());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(task) = task.filter(|_| !is_running) {
                setter.set(RunState::Running);
                submitter.send(&ToSubmitter::Reuse(ReuseRequest::RunTask(task)));
            }
        })
    };
    let stop = Callback::from(move |_: MouseEvent| {
        pressed.emit(());
        submitter.send(&ToSubmitter::Reuse(ReuseRequest::StopTask));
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

/// Follows the worker's answers. Stops the run when the page is left.
#[hook]
fn use_run_state() -> UseStateHandle<RunState> {
    let submitter = use_submitter();
    let state = use_state(|| RunState::Idle);
    let setter = state.setter();
    use_messages(move |message, _| {
        if let FromSubmitter::Reuse(answer) = message {
            match &**answer {
                ReuseAnswer::TaskRun(Err(error)) if error.code == ErrorCode::Stopped => {
                    setter.set(RunState::Idle);
                }
                ReuseAnswer::TaskRun(ended) => setter.set(RunState::Ended(ended.clone())),
                ReuseAnswer::Sharing(_) => {}
            }
        }
    });
    use_effect_with((), move |()| {
        move || submitter.send(&ToSubmitter::Reuse(ReuseRequest::StopTask))
    });
    state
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

/// A copy of the open job on its way to the form. The page opens the form when it is there.
pub(super) struct Copying {
    pub(super) begin: Callback<MouseEvent>,
    pub(super) is_running: bool,
    /// Why the last one has failed.
    error: Option<PageError>,
}

#[hook]
pub(super) fn use_copying() -> Copying {
    let submitter = use_submitter();
    let shown = use_state(|| (false, None::<PageError>));
    let (is_running, error) = (*shown).clone();
    let setter = shown.setter();
    use_failure(RequestKind::Duplicate, move |error| {
        setter.set((false, Some(error)));
    });
    let begin = Callback::from(move |_: MouseEvent| {
        if !is_running {
            shown.set((true, None));
            submitter.send(&ToSubmitter::Duplicate);
        }
    });
    Copying {
        begin,
        is_running,
        error,
    }
}
