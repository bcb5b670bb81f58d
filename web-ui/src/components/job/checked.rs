//! The verdict on the result of a job, and what this browser has checked.

use super::known::JobUpdateProps;
use super::proof::SaveProof;
use super::verdict::{explanation, headline_sentence};
use crate::browser;
use crate::components::error::error_sentence;
use crate::components::icon::{Icon, IconName};
use crate::components::ledger::joined;
use crate::components::ledger::steps::fault_line;
use crate::components::one_machine::OneMachine;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::job::ContinueSample;
use page_protocol::submit::{JobUpdate, ResultState};
use shared::api::verdict::Level;
use submitter_core::sample::detectable;
use yew::prelude::*;

/// The rule that is broken. Nothing else of the job can be believed.
#[component]
pub(crate) fn Broken(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let ResultState::Broken(fault) = &update.result else {
        return Html::default();
    };
    html! {
        <section class="broken stack" role="alert" id="broken" aria-labelledby="broken-heading">
            <h2 id="broken-heading">{ texts.say("job-broken") }</h2>
            <p>{ texts.say("job-broken-what") }</p>
            { fault_line(&texts, fault) }
        </section>
    }
}

/// How much this browser knows about the result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Assurance {
    /// No result was found on the ledger yet.
    Unchecked,
    /// All decided tasks have failed.
    NoResult,
    Doubted,
    /// The sample is being recomputed.
    Sampling,
    /// Only the signatures and the ledger were checked.
    Signed,
    /// Tasks were recomputed as well. Only this gets the shield.
    Recomputed,
}

impl Assurance {
    fn of(update: &JobUpdate) -> Self {
        let (checked, ledger) = (&update.checked, &update.ledger);
        let decided = checked.good + checked.not_good + checked.failed;
        if update.verdict.is_doubted() {
            Self::Doubted
        } else if decided == 0 || (ledger.good == 0 && ledger.open > 0) {
            Self::Unchecked
        } else if matches!(update.result, ResultState::Recomputing { .. }) {
            Self::Sampling
        } else if checked.good == 0 {
            Self::NoResult
        } else if update.verdict.level == Level::Sampled {
            Self::Recomputed
        } else {
            Self::Signed
        }
    }
}

/// The verdict, and what it rests on. Behind them: votes and keys, what they do not prove, and the
/// proof.
#[component]
pub(crate) fn CheckedHere(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let checked = &update.checked;
    let decided = checked.good + checked.not_good + checked.failed;
    let assurance = Assurance::of(update);
    let (icon, class) = match assurance {
        Assurance::Doubted => (IconName::Disputed, "doubted"),
        Assurance::Recomputed => (IconName::Shield, "shielded"),
        _ => (IconName::Waiting, ""),
    };
    html! {
        <section class={classes!("proof", class)} aria-label={texts.say("job-checked")}>
            <Icon name={icon} />
            <div>
                { summary(&texts, update, assurance) }
                if update.view.parent.is_none() && decided > 0 && assurance != Assurance::Sampling {
                    { sample(&texts, update, assurance) }
                    <UnfinishedSample update={update.clone()} />
                }
                // The pages of a storage node are there for this.
                <details open={browser::is_at_storage_node()}>
                    <summary>{ texts.say("job-checked-what") }</summary>
                    <div class="stack">
                        if decided > 0 {
                            { findings(&texts, update) }
                        }
                        <p>{ texts.say("job-checked-not") }</p>
                        <SaveProof update={update.clone()} />
                    </div>
                </details>
            </div>
        </section>
    }
}

fn summary(texts: &Texts, update: &JobUpdate, assurance: Assurance) -> Html {
    let verdict = &update.verdict;
    let headline = html! { <strong>{ headline_sentence(texts, verdict) }</strong> };
    let good = update.ledger.good.into();
    let count = update.view.task_count.into();
    let signatures = match assurance {
        Assurance::Unchecked => return html! { <p>{ texts.say("job-checked-nothing") }</p> },
        Assurance::Sampling => return html! { <p>{ texts.say("job-checked-sampling") }</p> },
        Assurance::NoResult => {
            return html! { <p id="verdict">{ texts.say("job-checked-no-result") }</p> };
        }
        // The notice at the top of the page has the explanation.
        Assurance::Doubted => return html! { <p id="verdict">{ headline }</p> },
        Assurance::Signed => texts.say_with(
            "job-checked-only-signatures",
            [("good", good), ("count", count)],
        ),
        Assurance::Recomputed => {
            texts.say_with("job-checked-signatures", [("good", good), ("count", count)])
        }
    };
    html! {
        <>
            <p id="verdict">{ headline }{ " " }{ explanation(texts, verdict) }</p>
            if !verdict.evidence.is_all_computed_here() {
                <p id="signatures">{ signatures }</p>
                <OneMachine />
            }
        </>
    }
}

/// Offers to go on with a sample that was skipped or has run out of time.
#[component]
fn UnfinishedSample(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let sample = update.recomputed.as_ref();
    let Some(sample) = sample.filter(|sample| sample.tasks < sample.drawn) else {
        return Html::default();
    };
    if sample.problem.is_some() || update.verdict.is_wrong() {
        return Html::default();
    }

    let done = sample.tasks.into();
    let count = sample.drawn.into();
    let words = if sample.has_timed_out {
        texts.say_with("job-sample-timed-out", [("done", done), ("count", count)])
    } else {
        texts.say_with("job-sample-skipped", [("done", done), ("count", count)])
    };
    html! {
        <div class="row">
            <p id="sample-unfinished">{ words }</p>
            <button type="button" id="continue-sample" onclick={submitter.on_click(ContinueSample)}>{ texts.say("job-sample-continue") }</button>
        </div>
    }
}

/// How many tasks this browser has recomputed.
fn sample(texts: &Texts, update: &JobUpdate, assurance: Assurance) -> Html {
    let Some(recomputed) = &update.recomputed else {
        return Html::default();
    };
    let (done, count) = (
        recomputed.tasks,
        update.checked.good + update.checked.not_good,
    );
    let words = match detectable(count, done) {
        // The verdict says that nothing was recomputed.
        None if recomputed.problem.is_none() => return Html::default(),
        None => String::new(),
        Some(_) if !update.repair.differing.is_empty() => texts.say_with(
            "job-sample-differs",
            [("done", done.into()), ("count", count.into())],
        ),
        Some(_) if assurance == Assurance::NoResult => {
            texts.say_with("job-sample-failed-too", [("count", done.into())])
        }
        Some(_) if done == count => texts.say_with("job-sample-all", [("count", count.into())]),
        Some(_) => texts.say_with(
            "job-sample",
            [("done", done.into()), ("count", count.into())],
        ),
    };
    html! {
        <p id="recomputed">
            { words }
            if let Some(error) = &recomputed.problem {
                { " " }{ texts.say("job-sample-problem") }{ " " }{ error_sentence(texts, error.code) }
            }
        </p>
    }
}

/// What was found about votes, ledger and failures.
fn findings(texts: &Texts, update: &JobUpdate) -> Html {
    let (checked, ledger) = (&update.checked, &update.ledger);
    let agree = checked.votes.saturating_sub(checked.outvoted);
    let count = checked.good + checked.not_good;
    let done = update.recomputed.as_ref().map_or(0, |sample| sample.tasks);
    html! {
        <ul class="tight">
            if let Some(wrong) = detectable(count, done).filter(|_| done < count) {
                <li>{ texts.say_with("job-sample-odds", [("wrong", wrong.into())]) }</li>
            }
            if checked.good > 0 {
                <li>{ texts.say_with("job-checked-votes", [("agree", agree.into()), ("least", checked.least_agree.into()), ("keys", checked.keys.into())]) }</li>
            }
            if checked.outvoted > 0 {
                <li>{ texts.say_with("job-checked-outvoted", [("count", checked.outvoted.into())]) }</li>
            }
            if ledger.size > 0 {
                <li id="on-ledger">
                    { texts.say_with("job-checked-ledger", [("size", ledger.size.into()), ("names", joined(texts, &ledger.cosigned).into())]) }
                    { " " }<PageLink to={Route::Ledger}>{ texts.say("job-checked-ledger-link") }</PageLink>
                </li>
            }
            if ledger.open > 0 {
                <li>{ texts.say_with("job-checked-open", [("count", ledger.open.into())]) }</li>
            }
            if checked.answers > 0 {
                <li>{ texts.say_with("job-checked-answers", [("count", checked.answers.into())]) }</li>
            }
            if checked.not_good > 0 {
                <li>{ texts.say_with("job-checked-not-good", [("count", checked.not_good.into())]) }</li>
            }
            if checked.failed > 0 {
                <li>{ texts.say_with("job-checked-failed", [("count", checked.failed.into())]) }</li>
            }
            if checked.one_network > 0 {
                <li>{ texts.say_with("job-checked-one-network", [("count", checked.one_network.into())]) }</li>
            }
            if checked.unproven > 0 {
                <li>{ texts.say_with("job-checked-unproven", [("count", checked.unproven.into())]) }</li>
            }
            <li>{ texts.say("job-checked-here") }</li>
            <li>{ texts.say("job-checked-page") }</li>
        </ul>
    }
}
