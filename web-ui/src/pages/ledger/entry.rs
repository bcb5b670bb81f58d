//! One entry of the ledger: its fields, its bytes, and the steps of its verification.

use crate::browser;
use crate::components::ledger::error::CheckErrorBox;
use crate::components::ledger::fields::Fields;
use crate::components::ledger::joined;
use crate::components::ledger::steps::{Step, StepState, Steps};
use crate::components::ledger::titles::use_job_titles;
use crate::components::ledger::words::entry_line;
use crate::ledger::{AlarmState, entry, read_steps, use_alarm, use_head};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::submitter::{Submitter, use_submitter};
use crate::texts::{Texts, use_texts};
use gloo_timers::future::TimeoutFuture;
use page_protocol::ledger::{CheckError, EntryStep, Head, NotFetched};
use page_protocol::submit::Fault;
use shared::api::ledger::EntryView;
use shared::crypto::merkle::leaf_hash;
use shared::ids::to_hex;
use shared::ledger::entry::statement::Statement;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Time that each step is shown before the next, ms. Skipped for users who prefer less motion.
const STEP_MS: u32 = 180;
/// Bytes per line of the hex dump.
const LINE: usize = 32;

#[derive(Properties, PartialEq)]
pub(crate) struct EntryPageProps {
    pub(crate) index: u64,
}

#[derive(Debug, Clone, Default, PartialEq)]
struct EntryState {
    index: u64,
    view: Option<Rc<EntryView>>,
    /// The head does not cover the entry yet.
    waits: bool,
    done: Vec<EntryStep>,
    /// Why a step has failed.
    fault: Option<Fault>,
    /// Why the entry could not be loaded or verified.
    error: Option<CheckError>,
}

#[component]
pub(crate) fn EntryPage(EntryPageProps { index }: &EntryPageProps) -> Html {
    let texts = use_texts();
    let titles = use_job_titles();
    let now = use_head();
    let round = use_state(|| 0_u32);
    let state = use_check(now.head.clone(), *index, *round);
    let check = {
        let (setter, next) = (round.setter(), round.wrapping_add(1));
        Callback::from(move |_: MouseEvent| setter.set(next))
    };
    let chain = now.head.as_ref().map(|head| head.chain());
    // Show the fields once the first step has passed, or while no head covers the entry yet.
    let is_read = state.waits || !state.done.is_empty();
    let statement = state.view.as_ref().zip(chain).filter(|_| is_read);
    let statement = statement.and_then(|(view, chain)| Statement::read(chain, &view.entry));
    let error = now.error.clone().or_else(|| state.error.clone());
    html! {
        <>
            <header class="page-head stack">
                <PageTitle text={texts.say_with("ledger-entry", [("index", (*index).into())])} />
                if let Some(statement) = &statement {
                    <p class="lead" id="entry-line">{ entry_line(&texts, &titles, statement) }</p>
                }
                <nav class="row" aria-label={texts.say("ledger-neighbours")}>
                    if let Some(view) = &state.view {
                        <PageLink to={Route::Block { height: view.height }} class="button">{ texts.say_with("ledger-block", [("height", view.height.into())]) }</PageLink>
                    } else {
                        <PageLink to={Route::Ledger} class="button">{ texts.say("ledger-all-blocks") }</PageLink>
                    }
                    if let Some(index) = index.checked_sub(1) {
                        <PageLink to={Route::Entry { index }} class="button">{ texts.say("ledger-entry-before") }</PageLink>
                    }
                    <PageLink to={Route::Entry { index: index.saturating_add(1) }} class="button">{ texts.say("ledger-entry-after") }</PageLink>
                </nav>
            </header>
            if let Some(error) = error {
                <CheckErrorBox {error} retry={now.retry.clone()} />
            } else if state.view.is_none() {
                <p role="status" class="note">{ texts.say("ledger-loading") }</p>
            }
            if let Some(view) = &state.view {
                <section class="stack" aria-labelledby="check">
                    <h2 id="check">{ texts.say("ledger-check") }</h2>
                    if state.waits {
                        <p role="status" class="note" id="entry-waits">{ texts.say("ledger-entry-waits") }</p>
                    }
                    <Steps id="entry-steps" steps={steps(&texts, &state)} good={texts.say("ledger-check-good")} />
                    <p><button type="button" id="check-entry" onclick={check}>{ texts.say("ledger-check-again") }</button></p>
                </section>
                if let Some(statement) = statement {
                    <Fields {statement} />
                }
                <details>
                    <summary>{ texts.say("ledger-bytes") }</summary>
                    <p class="note">{ texts.say("ledger-leaf-hash") }{ " " }<code>{ leaf_hash(&view.entry).to_string() }</code></p>
                    <pre tabindex="0" aria-label={texts.say("ledger-bytes")} id="entry-bytes"><code>{ dump(&view.entry) }</code></pre>
                </details>
            }
        </>
    }
}

fn dump(bytes: &[u8]) -> String {
    let lines: Vec<String> = bytes.chunks(LINE).map(to_hex).collect();
    lines.join("\n")
}

fn steps(texts: &Texts, state: &EntryState) -> Vec<Step> {
    let names: [String; EntryStep::COUNT] = [
        texts.say("ledger-step-form"),
        texts.say("ledger-step-path"),
        texts.say("ledger-step-log"),
        texts.say("ledger-step-quorum"),
        texts.say("ledger-step-growth"),
    ];
    let done = state.done.len();
    let lines = names.into_iter().enumerate().map(|(at, name)| Step {
        name,
        state: match (at.cmp(&done), &state.fault, &state.error) {
            (std::cmp::Ordering::Less, _, _) => StepState::Good,
            (std::cmp::Ordering::Equal, Some(fault), _) => StepState::Bad(fault.clone()),
            (std::cmp::Ordering::Equal, None, None) if !state.waits => StepState::Running,
            (_, None, None) => StepState::Waiting,
            _ => StepState::Skipped,
        },
        found: state.done.get(at).map_or_default(|step| found(texts, step)),
    });
    lines.collect()
}

fn found(texts: &Texts, step: &EntryStep) -> Html {
    match step {
        EntryStep::Form => html! { <p>{ texts.say("ledger-found-form") }</p> },
        EntryStep::Path { path, size } => html! {
            <>
                <p>{ texts.say_with("ledger-found-path", [("count", path.len().into()), ("size", (*size).into())]) }</p>
                if !path.is_empty() {
                    <details>
                        <summary>{ texts.say("ledger-path-hashes") }</summary>
                        <ol class="tight">{ for path.iter().map(|hash| html! { <li><code>{ hash.to_string() }</code></li> }) }</ol>
                    </details>
                }
            </>
        },
        EntryStep::Log => html! { <p>{ texts.say("ledger-found-log") }</p> },
        EntryStep::Quorum { names, threshold } => {
            let words = texts.say_with(
                "ledger-found-quorum",
                [
                    ("names", joined(texts, names).into()),
                    ("threshold", (*threshold).into()),
                ],
            );
            html! { <p>{ words }</p> }
        }
        EntryStep::Growth { size, before } => {
            let words = match before {
                Some(before) => texts.say_with(
                    "ledger-found-growth",
                    [("before", before.size.into()), ("size", (*size).into())],
                ),
                None => texts.say("ledger-first-visit"),
            };
            html! { <p>{ words }</p> }
        }
    }
}

/// Loads the entry, and verifies it once the head covers it. Does it again in another round.
#[hook]
fn use_check(head: Option<Rc<Head>>, index: u64, round: u32) -> EntryState {
    let state = use_state(EntryState::default);
    let (alarm, submitter) = (use_alarm(), use_submitter());
    let is_covered = head.as_ref().map(|head| head.size > index);
    {
        let setter = state.setter();
        use_effect_with((is_covered, index, round), move |_| {
            let is_shown = Rc::new(Cell::new(true));
            let fresh = EntryState {
                index,
                ..EntryState::default()
            };
            setter.set(fresh.clone());
            if let Some(head) = head {
                let is_shown = is_shown.clone();
                spawn_local(async move {
                    let show = |state: &EntryState| {
                        if is_shown.get() {
                            setter.set(state.clone());
                        }
                        is_shown.get()
                    };
                    check(fresh, &submitter, &head, &alarm, show).await;
                });
            }
            move || is_shown.set(false)
        });
    }
    // The state may be that of another entry.
    let state = (*state).clone();
    if state.index == index {
        state
    } else {
        EntryState {
            index,
            ..EntryState::default()
        }
    }
}

/// Verifies the entry. Shows each step for a moment. `show` returns `false` once the page is left.
async fn check(
    mut state: EntryState,
    submitter: &Submitter,
    head: &Head,
    alarm: &AlarmState,
    show: impl Fn(&EntryState) -> bool,
) {
    let view = match entry(state.index).await {
        Ok(view) if view.index == state.index => view,
        Ok(_) => {
            state.record_error(NotFetched::Unreachable.into(), alarm);
            show(&state);
            return;
        }
        Err(error) => {
            state.record_error(error.into(), alarm);
            show(&state);
            return;
        }
    };
    state.view = Some(Rc::new(view.clone()));
    state.waits = head.size <= view.index;
    if !show(&state) || state.waits {
        return;
    }
    let (steps, error) = read_steps(submitter, view, head.before).await;
    for step in steps {
        state.done.push(step);
        if !show(&state) {
            return;
        }
        if !browser::wants_less_motion() {
            TimeoutFuture::new(STEP_MS).await;
        }
    }
    if let Some(error) = error {
        state.record_error(error, alarm);
        show(&state);
    }
}

impl EntryState {
    fn record_error(&mut self, error: CheckError, alarm: &AlarmState) {
        match error {
            CheckError::Broken(fault) => self.fault = Some(fault),
            CheckError::Alarm(found) => alarm.raise(*found),
            error => self.error = Some(error),
        }
    }
}
