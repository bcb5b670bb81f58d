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
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{JobUpdate, ResultState};
use shared::submitter::sample::detectable;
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

/// The verdict, and the number of verified tasks. Behind them: votes and keys, what they do not prove, and the proof.
#[component]
pub(crate) fn CheckedHere(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let (checked, ledger) = (&update.checked, &update.ledger);
    let decided = checked.good + checked.not_good + checked.failed;
    let is_verified = decided > 0 && (ledger.good > 0 || ledger.open == 0);
    let verdict = &update.verdict;
    let is_doubted = verdict.is_doubted();
    let icon = if is_doubted {
        IconName::Disputed
    } else if is_verified {
        IconName::Shield
    } else {
        IconName::Waiting
    };
    html! {
        <section class={classes!("proof", is_doubted.then_some("doubted"))} aria-label={texts.say("job-checked")}>
            <Icon name={icon} />
            <div>
                if is_doubted {
                    // The notice at the top of the page has the explanation.
                    <p id="verdict"><strong>{ headline_sentence(&texts, verdict) }</strong></p>
                } else if is_verified {
                    <p id="verdict"><strong>{ headline_sentence(&texts, verdict) }</strong>{ " " }{ explanation(&texts, verdict) }</p>
                    if !verdict.evidence.is_all_computed_here() {
                        <p id="verified">{ texts.say_with("job-checked-tasks", [("good", ledger.good.into()), ("count", update.view.task_count.into())]) }</p>
                        <OneMachine />
                    }
                } else {
                    <p>{ texts.say("job-checked-nothing") }</p>
                }
                if update.view.parent.is_none() && decided > 0 {
                    { sample(&texts, update) }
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

/// How many tasks this browser has recomputed.
fn sample(texts: &Texts, update: &JobUpdate) -> Html {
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
