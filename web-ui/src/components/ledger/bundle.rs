//! Checks a proof bundle that the user drops here, perhaps with its policy file. The submitter
//! worker does it offline.

use super::joined;
use super::steps::{Step, StepState, Steps};
use super::words::done_reason;
use crate::components::error::ErrorBox;
use crate::components::events::on_drag;
use crate::components::file_button::FileButton;
use crate::components::icon::{IconName, state_mark};
use crate::components::selection_policy::JobPolicy;
use crate::components::submit::{chosen_files, listed_files};
use crate::ledger::policies;
use crate::polling::use_task;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::{Submitter, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::call::Attachment;
use page_protocol::requests::ledger::CheckBundle;
use page_protocol::submit::{BundleCheck, BundleFacts, PageError};
use std::rc::Rc;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

/// Largest bundle, bytes. Larger ones are for the command line.
const MAX_BYTES: f64 = 268_435_456.0;

#[derive(Clone)]
enum BundleState {
    Empty,
    TooLarge,
    Checking {
        name: String,
    },
    Checked {
        name: String,
        check: Rc<BundleCheck>,
    },
    Failed(PageError),
}

/// Drop zone for the files, and the steps of the check.
#[component]
pub(crate) fn Bundle() -> Html {
    let texts = use_texts();
    let (state, check) = use_check();
    let is_over = use_state(|| false);
    let onchange = check.reform(|event: Event| {
        let field: HtmlInputElement = event.target_unchecked_into();
        chosen_files(&field)
    });
    let choose = FileButton {
        id: "bundle-file",
        text: texts.say("submit-files-choose"),
        onchange,
        multiple: true,
        note: Some("bundle-file-note"),
        ..FileButton::default()
    };
    let over = |is| on_drag(is_over.setter(), is);
    let leave = over(false);
    let drop = Callback::from(move |event: DragEvent| {
        leave.emit(event.clone());
        let files = event.data_transfer().and_then(|data| data.files());
        check.emit(files.as_ref().map_or_default(listed_files));
    });
    html! {
        <section class="stack" aria-labelledby="bundle" id="ledger-bundle">
            <h2 id="bundle">{ texts.say("ledger-bundle-heading") }</h2>
            <p>{ texts.say("ledger-bundle-what") }</p>
            <div
                class={classes!("drop", is_over.then_some("drop-over"))}
                ondragover={over(true)} ondragleave={over(false)} ondrop={drop}
            >
                <p id="bundle-file-note">{ texts.say("ledger-bundle-drop") }</p>
                { choose.draw() }
            </div>
            <div class="stack" id="bundle-result">{ render(&texts, &state) }</div>
        </section>
    }
}

/// State of the latest check, and a callback to check files. Without files it does nothing.
#[hook]
fn use_check() -> (BundleState, Callback<Vec<File>>) {
    let submitter = use_submitter();
    let state = use_state(|| BundleState::Empty);
    let task = use_task();
    // Starts the worker now: a bundle may be dropped when the server is gone.
    use_effect_with(submitter.clone(), Submitter::start);
    let setter = state.setter();
    let check = Callback::from(move |files: Vec<File>| {
        if files.is_empty() {
            return;
        }
        if files.iter().any(|file| file.size() > MAX_BYTES) {
            setter.set(BundleState::TooLarge);
            return;
        }
        let names: Vec<_> = files.iter().map(File::name).collect();
        let name = names.join(" + ");
        setter.set(BundleState::Checking { name: name.clone() });
        let call = submitter.call(&CheckBundle {
            files: Attachment::list(files),
            policies: policies(),
        });
        let setter = setter.clone();
        task.start(async move {
            setter.set(match call.await {
                Ok(check) => BundleState::Checked {
                    name,
                    check: Rc::new(check),
                },
                Err(error) => BundleState::Failed(error),
            });
        });
    });
    ((*state).clone(), check)
}

fn render(texts: &Texts, state: &BundleState) -> Html {
    let (name, check) = match state {
        BundleState::Empty => return Html::default(),
        BundleState::TooLarge => {
            return html! { <p role="alert">{ state_mark(IconName::Failed, &texts.say("ledger-bundle-too-large")) }</p> };
        }
        BundleState::Failed(error) => return html! { <ErrorBox error={error.clone()} /> },
        BundleState::Checking { name } => {
            let words = texts.say_with("ledger-bundle-checking", [("name", name.as_str().into())]);
            return html! { <p role="status">{ words }</p> };
        }
        BundleState::Checked { name, check } => (name, &**check),
    };
    let shown = match check {
        BundleCheck::Unreadable => {
            return html! { <p role="alert">{ state_mark(IconName::Failed, &texts.say("ledger-bundle-unreadable")) }</p> };
        }
        BundleCheck::NothingPinned => {
            return html! { <p role="alert" id="bundle-unpinned">{ state_mark(IconName::Failed, &texts.say("ledger-bundle-unpinned")) }</p> };
        }
        BundleCheck::OnlyPolicy => {
            return html! { <p role="alert">{ state_mark(IconName::Failed, &texts.say("ledger-bundle-only-policy")) }</p> };
        }
        BundleCheck::Verified(proven) => good_steps(texts, proven),
        BundleCheck::Refused { step, place, fault } => {
            let names = names(texts).into_iter().enumerate();
            let lines = names.map(|(at, name)| Step {
                name: if at == *step && !place.is_empty() {
                    format!("{name} ({place})")
                } else {
                    name
                },
                state: match at.cmp(step) {
                    std::cmp::Ordering::Less => StepState::Good,
                    std::cmp::Ordering::Equal => StepState::Bad(fault.clone()),
                    std::cmp::Ordering::Greater => StepState::Skipped,
                },
                found: Html::default(),
            });
            lines.collect()
        }
    };
    html! {
        <>
            <h3>{ texts.say_with("ledger-bundle-of", [("name", name.as_str().into())]) }</h3>
            <Steps id="bundle-steps" steps={shown} good={texts.say("ledger-bundle-good")} />
            if let BundleCheck::Verified(proven) = check {
                { facts(texts, proven) }
                <p class="notice" id="bundle-limits">{ texts.say("ledger-bundle-limits") }</p>
                { for proven.policy_programs.iter().map(|program| html! { <JobPolicy program={*program} /> }) }
            }
        </>
    }
}

fn names(texts: &Texts) -> [String; 4] {
    [
        texts.say("ledger-bundle-step-text"),
        texts.say("ledger-bundle-step-certificate"),
        texts.say("ledger-bundle-step-records"),
        texts.say("ledger-bundle-step-rules"),
    ]
}

fn good_steps(texts: &Texts, proven: &BundleFacts) -> Vec<Step> {
    let nodes = joined(texts, &proven.cosigned);
    let cosigned = if proven.is_by_policy_file {
        texts.say_with("ledger-bundle-cosigned-by-file", [("names", nodes.into())])
    } else {
        texts.say_with("ledger-bundle-cosigned", [("names", nodes.into())])
    };
    let found = [
        Html::default(),
        html! { <p>{ cosigned }</p> },
        html! { <p>{ texts.say_with("ledger-bundle-in-log", [("size", proven.size.into())]) }</p> },
        Html::default(),
    ];
    let lines = names(texts)
        .into_iter()
        .zip(found)
        .map(|(name, found)| Step {
            name,
            state: StepState::Good,
            found,
        });
    lines.collect()
}

fn facts(texts: &Texts, proven: &BundleFacts) -> Html {
    let tasks = texts.say_with(
        "ledger-bundle-tasks",
        [
            ("decided", proven.decided.into()),
            ("count", proven.task_count.into()),
            ("failed", proven.failed.into()),
        ],
    );
    let whole = if proven.partial {
        texts.say("ledger-bundle-partial")
    } else {
        texts.say("ledger-bundle-whole")
    };
    let ended = proven.ended.map(|reason| done_reason(texts, reason));
    let void = |(task, index): &(u32, u64)| {
        let index = *index;
        html! {
            <li class="is-failed">
                { texts.say_with("ledger-bundle-void", [("task", (*task).into())]) }{ " " }
                <PageLink to={Route::Entry { index }}>{ texts.say_with("ledger-entry", [("index", index.into())]) }</PageLink>
            </li>
        }
    };
    html! {
        <dl class="pairs" id="bundle-facts">
            <dt>{ texts.say("entry-job-id") }</dt><dd><code>{ proven.job_id.to_string() }</code></dd>
            <dt>{ texts.say("entry-tasks") }</dt><dd>{ tasks }</dd>
            <dt>{ texts.say("ledger-bundle-extent") }</dt><dd>{ whole }</dd>
            if let Some(ended) = ended {
                <dt>{ texts.say("ledger-bundle-ended") }</dt><dd>{ ended }</dd>
            }
            <dt>{ texts.say("ledger-bundle-as-of") }</dt><dd>{ texts.time(proven.time_ms) }</dd>
            if !proven.voids.is_empty() {
                <dt>{ texts.say("ledger-bundle-voids") }</dt><dd><ul class="tight" role="list">{ for proven.voids.iter().map(void) }</ul></dd>
            }
        </dl>
    }
}
