//! Tasks by state: a bar, and a legend with a symbol, a number and a word for each state.

use super::icon::{IconName, state_mark};
use crate::texts::use_texts;
use shared::api::jobs::TaskCounts;
use yew::prelude::*;

/// Numbers of tasks that people tell apart.
#[derive(Clone, Copy)]
struct Parts {
    done: u32,
    /// Running, or decided and not yet on the ledger.
    doing: u32,
    failed: u32,
    waiting: u32,
}

impl Parts {
    const fn of(tasks: &TaskCounts) -> Self {
        Self {
            done: tasks.stored,
            doing: tasks.running + tasks.voted + tasks.accepted,
            failed: tasks.failed,
            waiting: tasks.waiting,
        }
    }

    const fn total(self) -> u32 {
        self.done + self.doing + self.failed + self.waiting
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ProgressProps {
    pub(crate) tasks: TaskCounts,
    /// What the bar shows, in words.
    pub(crate) label: AttrValue,
}

/// The bar alone. Tasks that wait are its ground.
#[component]
pub(crate) fn Progress(ProgressProps { tasks, label }: &ProgressProps) -> Html {
    let parts = Parts::of(tasks);
    html! {
        <svg class="progress" viewBox={view_box(parts)} preserveAspectRatio="none" role="img" aria-label={label}>
            { bar(parts) }
        </svg>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct SegmentsProps {
    pub(crate) tasks: TaskCounts,
    /// Whether the job has ended, so that no task waits any longer.
    #[prop_or_default]
    pub(crate) has_ended: bool,
}

/// The bar with its legend. States without tasks are left out.
#[component]
pub(crate) fn Segments(SegmentsProps { tasks, has_ended }: &SegmentsProps) -> Html {
    let texts = use_texts();
    let parts = Parts::of(tasks);
    let legend = [
        (
            IconName::Done,
            parts.done,
            texts.say_with("common-tasks-done", [("count", parts.done.into())]),
        ),
        (
            IconName::Doing,
            parts.doing,
            texts.say_with("common-tasks-doing", [("count", parts.doing.into())]),
        ),
        (
            IconName::Failed,
            parts.failed,
            texts.say_with("common-tasks-failed", [("count", parts.failed.into())]),
        ),
        (
            IconName::Waiting,
            parts.waiting,
            if *has_ended {
                texts.say_with("common-tasks-not-run", [("count", parts.waiting.into())])
            } else {
                texts.say_with("common-tasks-waiting", [("count", parts.waiting.into())])
            },
        ),
    ];
    let entries = legend.iter().filter(|(_, count, _)| *count > 0);
    html! {
        <div class="tight">
            <svg class="progress" viewBox={view_box(parts)} preserveAspectRatio="none" aria-hidden="true">
                { bar(parts) }
            </svg>
            <ul class="legend" role="list">
                { entries.map(|(icon, _, words)| html! { <li>{ state_mark(*icon, words) }</li> }).collect::<Html>() }
            </ul>
        </div>
    }
}

/// A task is one unit wide.
fn view_box(parts: Parts) -> String {
    format!("0 0 {} 1", parts.total().max(1))
}

fn bar(parts: Parts) -> Html {
    let mut before = 0;
    let segments = [
        ("done", parts.done),
        ("doing", parts.doing),
        ("failed", parts.failed),
    ];
    let segments = segments.into_iter().map(|(class, count)| {
        let x = before;
        before += count;
        html! { <rect {class} x={x.to_string()} width={count.to_string()} height="1" /> }
    });
    segments.collect()
}
