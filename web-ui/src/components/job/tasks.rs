//! Tasks of a job, and for one of them who computed it and what its guests wrote.

use super::dispute::{DisputeBox, seat_table};
use crate::api;
use crate::browser;
use crate::components::chart::scale::clipped;
use crate::components::error::ErrorBox;
use crate::components::events::on_toggle;
use crate::components::ledger::words::relaxed;
use crate::components::outcome::{failure_words, outcome_words};
use crate::components::short::short;
use crate::components::submit::hints::with_hints;
use crate::pages::me::credit_time;
use crate::polling::{spawn_effect, use_polled_every};
use crate::submitter::use_submitter;
use crate::texts::{Texts, lang_of_words, use_texts};
use futures_util::StreamExt as _;
use page_protocol::requests::job::{GetTask, ListTasks, TaskPage};
use page_protocol::submit::PageError;
use shared::api::jobs::{SeatView, TaskCounts, TaskLog, TaskState, TaskView};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::NodeKey;
use shared::vote::cert::Relaxed;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use web_sys::Element;
use yew::prelude::*;

/// Maximum number of characters of a task's input and parameters that are shown.
const LABEL_CHARS: usize = 120;
/// Most volunteers of a page whose names are looked up. Each costs a request.
const NAMES: usize = 20;
const NAMES_EVERY_MS: u32 = 300_000;

#[derive(Properties, PartialEq)]
pub(crate) struct TasksProps {
    /// When they change, the tasks are loaded again.
    pub(crate) counts: TaskCounts,
    /// Number of files of the result. The tasks get their labels with these, and are loaded again.
    pub(crate) output_files: usize,
    /// Number of all tasks.
    pub(crate) task_count: u32,
    /// Whether a task has failed or ended without success.
    pub(crate) has_failed: bool,
    /// The task in the page's URL.
    pub(crate) selected: Option<u32>,
    /// Exit codes that count as success.
    pub(crate) success: SuccessCodes,
}

#[derive(Debug, Clone, Default, PartialEq)]
struct TaskListState {
    tasks: Option<Vec<TaskView>>,
    /// Input and parameters of each task.
    labels: Vec<String>,
    next: String,
    open: Option<(TaskView, Option<TaskLog>)>,
    /// Why the last request failed.
    error: Option<PageError>,
}

enum Loaded {
    Page(TaskPage),
    Task(Box<TaskView>, Option<TaskLog>),
}

impl Reducible for TaskListState {
    type Action = Result<Loaded, PageError>;

    fn reduce(self: Rc<Self>, loaded: Self::Action) -> Rc<Self> {
        let mut list = Rc::unwrap_or_clone(self);
        list.error = None;
        match loaded {
            Ok(Loaded::Page(page)) => {
                list.tasks = Some(page.tasks);
                list.labels = page.labels;
                list.next = page.next_page_token;
            }
            Ok(Loaded::Task(view, log)) => list.open = Some((*view, log)),
            Err(error) => list.error = Some(error),
        }
        Rc::new(list)
    }
}

/// A closed section. The tasks are asked for when the reader opens it.
#[component]
pub(crate) fn Tasks(props: &TasksProps) -> Html {
    let texts = use_texts();
    let is_open = use_state_eq(|| props.selected.is_some());
    {
        let is_open = is_open.setter();
        use_effect_with(props.selected, move |selected| {
            if selected.is_some() {
                is_open.set(true);
            }
        });
    }
    html! {
        <details id="all-tasks" open={*is_open} ontoggle={on_toggle(is_open.setter())}>
            <summary>{ texts.say_with("job-all-tasks", [("count", props.task_count.into())]) }</summary>
            if *is_open {
                <TaskList counts={props.counts} output_files={props.output_files} has_failed={props.has_failed} selected={props.selected} success={props.success.clone()} />
            }
        </details>
    }
}

#[derive(Properties, PartialEq)]
struct TaskListProps {
    counts: TaskCounts,
    output_files: usize,
    has_failed: bool,
    selected: Option<u32>,
    success: SuccessCodes,
}

#[component]
fn TaskList(
    TaskListProps {
        counts,
        output_files,
        has_failed,
        selected,
        success,
    }: &TaskListProps,
) -> Html {
    let texts = use_texts();
    let failed_only = use_state(|| false);
    let page = use_state(String::new);
    let progress = (*counts, *output_files);
    let wanted = ListTasks {
        failed_only: *failed_only,
        page_token: (*page).clone(),
    };
    let (list, open) = use_task_list(*selected, progress, wanted);
    let names = use_names(list.tasks.as_deref().unwrap_or_default());
    let toggle = {
        let (failed_only, page) = (failed_only.clone(), page.clone());
        Callback::from(move |_: Event| {
            page.set(String::new());
            failed_only.set(!*failed_only);
        })
    };
    let turn = |to: String| {
        let page = page.clone();
        Callback::from(move |_: MouseEvent| page.set(to.clone()))
    };
    html! {
        <div class="stack">
            if *has_failed {
                <label class="choice">
                    <input id="failed-only" type="checkbox" checked={*failed_only} onchange={toggle} />
                    <span>{ texts.say("job-tasks-failed-only") }</span>
                </label>
            }
            if let Some(error) = list.error.clone() {
                <ErrorBox {error} is_final=true />
            }
            { match &list.tasks {
                None if list.error.is_some() => Html::default(),
                None => html! { <p class="note" role="status">{ texts.say("job-tasks-loading") }</p> },
                Some(tasks) if tasks.is_empty() => html! { <p class="note">{ texts.say("job-tasks-none") }</p> },
                Some(tasks) => table(&texts, tasks, &list.labels, &names, success, &open),
            } }
            <div class="row">
                if !page.is_empty() {
                    <button type="button" onclick={turn(String::new())}>{ texts.say("job-tasks-first") }</button>
                }
                if !list.next.is_empty() {
                    <button type="button" onclick={turn(list.next.clone())}>{ texts.say("job-tasks-next") }</button>
                }
            </div>
            if let Some((view, log)) = &list.open {
                { details(&texts, view, success, log.as_ref()) }
            }
        </div>
    }
}

/// A page of the open job's tasks, and a callback that opens one of them. Both are loaded again when
/// `progress` changes.
#[hook]
fn use_task_list(
    selected: Option<u32>,
    progress: (TaskCounts, usize),
    wanted: ListTasks,
) -> (TaskListState, Callback<u32>) {
    let submitter = use_submitter();
    let list = use_reducer(TaskListState::default);
    let open_task = {
        let submitter = submitter.clone();
        let dispatcher = list.dispatcher();
        Callback::from(move |task: u32| {
            let call = submitter.call(&GetTask(task));
            let dispatcher = dispatcher.clone();
            spawn_local(async move {
                let loaded = call
                    .await
                    .map(|(view, log)| Loaded::Task(Box::new(view), log));
                dispatcher.dispatch(loaded);
            });
        })
    };
    let open_selected = open_task.clone();
    use_effect_with(selected, move |selected| {
        if let Some(task) = *selected {
            open_selected.emit(task);
        }
    });
    let open = list.open.as_ref().map(|(view, _)| view.task);
    use_effect_with(open, |_| {
        let details = browser::document().get_element_by_id("task-details");
        details.inspect(Element::scroll_into_view);
    });
    let dispatcher = list.dispatcher();
    let reopen = open_task.clone();
    use_effect_with((progress, wanted), move |(_, wanted)| {
        let mut pages = submitter.call(wanted);
        if let Some(task) = open {
            reopen.emit(task);
        }
        spawn_effect(Box::pin(async move {
            while let Some(page) = pages.next().await {
                dispatcher.dispatch(Ok(Loaded::Page(page)));
            }
            let Err(error) = pages.await;
            dispatcher.dispatch(Err(error));
        }))
    });
    ((*list).clone(), open_task)
}

/// The names of the volunteers of these tasks, as far as they have one.
#[hook]
fn use_names(tasks: &[TaskView]) -> BTreeMap<NodeKey, String> {
    let keys: BTreeSet<NodeKey> = tasks.iter().flat_map(voters).collect();
    let found = use_polled_every(NAMES_EVERY_MS, keys, async |keys: BTreeSet<NodeKey>| {
        let mut names = BTreeMap::new();
        for key in keys.into_iter().take(NAMES) {
            if let Some(name) = api::node(&key).await.and_then(|node| node.name) {
                names.insert(key, name);
            }
        }
        Some(names)
    });
    found.unwrap_or_default()
}

/// The volunteers whose votes were compared.
fn voters(view: &TaskView) -> impl Iterator<Item = NodeKey> {
    let judged = view.seats.iter().filter(|seat| seat.agrees.is_some());
    judged.map(|seat| seat.node_key)
}

/// State of a task in words. An accepted outcome of a program that failed is a failure here.
fn state(texts: &Texts, view: &TaskView, success: &SuccessCodes) -> String {
    let outcome = view.outcome.as_ref();
    if outcome.is_some_and(|outcome| !success.accept(outcome)) {
        return texts.say("job-task-failed");
    }
    match view.state {
        TaskState::Waiting => texts.say("job-task-waiting"),
        TaskState::Running => match view.running_since_ms {
            Some(at) => texts.say_with("job-task-since", [("at", texts.time(at).into())]),
            None => texts.say("job-task-running"),
        },
        TaskState::Voted | TaskState::Accepted => texts.say("job-task-recording"),
        TaskState::Stored => texts.say("job-task-done"),
        TaskState::Failed => texts.say("job-task-failed"),
        TaskState::Unknown => texts.say("common-unknown"),
    }
}

fn table(
    texts: &Texts,
    tasks: &[TaskView],
    labels: &[String],
    names: &BTreeMap<NodeKey, String>,
    success: &SuccessCodes,
    open: &Callback<u32>,
) -> Html {
    let row = |(view, label): (&TaskView, &String)| {
        let (open, task) = (open.clone(), view.task);
        let open = Callback::from(move |_: MouseEvent| open.emit(task));
        let outcome = match (&view.outcome, &view.failure) {
            (Some(outcome), _) if success.accept(outcome) => {
                let time = credit_time(texts, outcome.fuel);
                html! { texts.say_with("job-task-time", [("time", time.into())]) }
            }
            (Some(outcome), _) => html! { { outcome_words(texts, outcome) } },
            (None, Some(failure)) => failure_words(texts, failure),
            (None, None) => Html::default(),
        };
        let name = |key: NodeKey| {
            names
                .get(&key)
                .cloned()
                .unwrap_or_else(|| short(&key.to_string()))
        };
        let who = voters(view).map(name).collect::<Vec<_>>().join(", ");
        html! {
            <tr key={task}>
                <td data-label={texts.say("job-task")}>
                    <button type="button" class="quiet" onclick={open}>{ format!("#{task}") }</button>
                    if !label.is_empty() {
                        <code>{ clipped(label, LABEL_CHARS) }</code>
                    }
                </td>
                <td data-label={texts.say("job-task-state")}>{ state(texts, view, success) }</td>
                <td data-label={texts.say("job-task-seats")}>{ seats(texts, view) }<br /><span class="note">{ who }</span></td>
                <td data-label={texts.say("job-task-outcome")}>{ outcome }</td>
            </tr>
        }
    };
    html! {
        <table id="task-table" class="dense">
            <thead><tr>
                <th scope="col">{ texts.say("job-task") }</th>
                <th scope="col">{ texts.say("job-task-state") }</th>
                <th scope="col">{ texts.say("job-task-seats") }</th>
                <th scope="col">{ texts.say("job-task-outcome") }</th>
            </tr></thead>
            <tbody>{ for tasks.iter().zip(labels).map(row) }</tbody>
        </table>
    }
}

/// How many volunteers agree, as symbols and in words. Seats that were never needed are left out.
fn seats(texts: &Texts, view: &TaskView) -> Html {
    let count = |is: fn(&SeatView) -> bool| view.seats.iter().filter(|seat| is(seat)).count();
    if is_open(view) {
        let voted = count(|seat| seat.voted);
        return html! { texts.say_with("job-task-voted", [("count", voted.into()), ("chosen", view.chosen.into())]) };
    }
    if !is_decided(view) {
        return Html::default();
    }
    let judged = view.seats.iter().filter_map(|seat| seat.agrees);
    let marks: String = judged
        .map(|agrees| if agrees { '●' } else { '✕' })
        .collect();
    let agree = count(|seat| seat.agrees == Some(true));
    let voted = count(|seat| seat.agrees.is_some());
    let words = texts.say_with(
        "job-task-agree",
        [("agree", agree.into()), ("voted", voted.into())],
    );
    html! { <><span class="seats" aria-hidden="true">{ marks }</span>{ " " }{ words }</> }
}

/// Whether a task has no verdict yet. Until then nobody is told who computes it: a volunteer who
/// lies could tell from that which of its tasks are tests.
const fn is_open(view: &TaskView) -> bool {
    matches!(view.state, TaskState::Waiting | TaskState::Running)
}

/// Whether the votes of a task were compared.
fn is_decided(view: &TaskView) -> bool {
    view.seats.iter().any(|seat| seat.agrees.is_some())
}

/// Seats or disputes of a task, and what its guests wrote.
fn details(texts: &Texts, view: &TaskView, success: &SuccessCodes, log: Option<&TaskLog>) -> Html {
    // A dispute lists the same votes as the table of seats.
    let is_disputed = view.disputes.iter().any(|dispute| !dispute.void);
    let rules = Relaxed::from_bits(view.relaxed).unwrap_or_default();
    let log = log.filter(|_| !is_open(view));
    let entries = log.map_or(&[][..], |log| log.entries.as_slice());
    html! {
        <div class="panel" id="task-details" role="status">
            <h3>{ texts.say_with("job-task-details", [("task", view.task.into()), ("state", state(texts, view, success).into())]) }</h3>
            { for relaxed(texts, rules).map(|words| html! { <p>{ words }</p> }) }
            { for view.disputes.iter().map(|dispute| html! { <DisputeBox dispute={dispute.clone()} /> }) }
            if !is_disputed && !is_open(view) && is_decided(view) {
                { seat_table(texts, &view.seats) }
            } else if !is_disputed {
                <p>{ seats(texts, view) }</p>
            }
            if !entries.is_empty() {
                <p class="note">{ texts.say("job-log-unverified") }</p>
            }
            { for entries.iter().map(|entry| html! {
                <>
                    <h4>{ texts.say_with("job-log-of", [("node", short(&entry.node_key.to_string()).into())]) }</h4>
                    <pre tabindex="0" class="job-text" lang={lang_of_words(&entry.stderr)}><code>{ with_hints(texts, &entry.stderr) }</code></pre>
                </>
            }) }
        </div>
    }
}
