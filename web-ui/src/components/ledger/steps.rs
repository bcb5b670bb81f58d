//! Steps of a check. Each shows its state by colour, symbol and word.

use crate::components::icon::{IconName, state_mark};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::Fault;
use yew::prelude::*;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum StepState {
    Waiting,
    Running,
    /// The check has passed.
    Good,
    /// The check has failed.
    Bad(Fault),
    /// An earlier step has failed.
    Skipped,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Step {
    pub(crate) name: String,
    pub(crate) state: StepState,
    /// Details, shown if the check has passed.
    pub(crate) found: Html,
}

#[derive(Properties, PartialEq)]
pub(crate) struct StepsProps {
    pub(crate) id: &'static str,
    pub(crate) steps: Vec<Step>,
    /// Text to show once every step has passed.
    pub(crate) good: String,
}

/// The steps, with the result in one sentence for screen readers.
#[component]
pub(crate) fn Steps(StepsProps { id, steps, good }: &StepsProps) -> Html {
    let texts = use_texts();
    let is_bad = steps
        .iter()
        .any(|step| matches!(step.state, StepState::Bad(_)));
    let is_good = steps.iter().all(|step| step.state == StepState::Good);
    let (class, outcome) = match (is_good, is_bad) {
        (true, _) => ("check-good", good.clone()),
        (_, true) => ("check-bad", texts.say("ledger-check-bad")),
        _ => ("note", texts.say("ledger-checking")),
    };
    html! {
        <div id={*id} class="stack">
            <ol class="lines" role="list">{ for steps.iter().map(|step| line(&texts, step)) }</ol>
            <p role="status" {class}>{ outcome }</p>
        </div>
    }
}

fn line(texts: &Texts, step: &Step) -> Html {
    let (class, icon, word) = match &step.state {
        StepState::Waiting => (
            "step-waiting",
            IconName::Waiting,
            texts.say("ledger-step-waiting"),
        ),
        StepState::Running => (
            "step-running",
            IconName::Doing,
            texts.say("ledger-step-running"),
        ),
        StepState::Good => ("step-good", IconName::Done, texts.say("ledger-step-good")),
        StepState::Bad(_) => ("step-bad", IconName::Failed, texts.say("ledger-step-bad")),
        StepState::Skipped => (
            "step-skipped",
            IconName::Waiting,
            texts.say("ledger-step-skipped"),
        ),
    };
    html! {
        <li {class}>
            <p class="ends check-name"><strong>{ &step.name }</strong>{ state_mark(icon, &word) }</p>
            { match &step.state {
                StepState::Bad(fault) => fault_line(texts, fault),
                StepState::Good => step.found.clone(),
                _ => Html::default(),
            } }
        </li>
    }
}

/// The broken rule, and how it was broken.
pub(crate) fn fault_line(texts: &Texts, fault: &Fault) -> Html {
    html! {
        <>
            <p>{ texts.say("ledger-rule") }{ " " }<code class="rule">{ &fault.rule }</code></p>
            <p><samp lang="en">{ &fault.words }</samp></p>
        </>
    }
}
