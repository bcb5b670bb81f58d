//! Outvoted votes of a job.

use super::known::JobUpdateProps;
use crate::components::bytes::bytes;
use crate::components::fuel::exact_instructions;
use crate::components::outcome::outcome_words;
use crate::components::short::short;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::submit::DissentLine;
use shared::vote::outcome::{Outcome, Status};
use yew::prelude::*;

/// Shows nothing while this browser has verified no dissenting vote.
#[component]
pub(crate) fn Dissent(JobUpdateProps { update }: &JobUpdateProps) -> Html {
    let texts = use_texts();
    let lines = &update.checked.dissents;
    if lines.is_empty() {
        return Html::default();
    }
    let row = |line: &DissentLine| {
        let accepted = match &line.accepted {
            Some(outcome) => outcome_details(&texts, outcome),
            None => html! { texts.say("job-dissent-nobody") },
        };
        let to = Route::Job {
            id: update.view.job_id,
        };
        let task = AttrValue::from(line.task.to_string());
        let task = Some((AttrValue::from("task"), task));
        html! {
            <tr>
                <td data-label={texts.say("job-task")}><PageLink {to} query={task}>{ format!("#{}", line.task) }</PageLink></td>
                <td data-label={texts.say("job-dissent-who")}><code>{ short(&line.node_key.to_string()) }</code></td>
                <td data-label={texts.say("job-dissent-said")}>{ outcome_details(&texts, &line.said) }</td>
                <td data-label={texts.say("job-dissent-accepted")}>{ accepted }</td>
            </tr>
        }
    };
    let listed = lines.len() as u64;
    html! {
        <section aria-labelledby="dissent">
            <details open=true>
                <summary id="dissent">{ texts.say_with("job-dissent", [("count", update.checked.outvoted.into())]) }</summary>
                <div class="stack">
                    <p class="note">{ texts.say("job-dissent-what") }</p>
                    <table class="dense">
                        <thead><tr>
                            <th scope="col">{ texts.say("job-task") }</th>
                            <th scope="col">{ texts.say("job-dissent-who") }</th>
                            <th scope="col">{ texts.say("job-dissent-said") }</th>
                            <th scope="col">{ texts.say("job-dissent-accepted") }</th>
                        </tr></thead>
                        <tbody>{ for lines.iter().map(row) }</tbody>
                    </table>
                    if listed < update.checked.outvoted {
                        <p class="note">{ texts.say_with("job-dissent-more", [("listed", listed.into()), ("count", update.checked.outvoted.into())]) }</p>
                    }
                </div>
            </details>
        </section>
    }
}

/// An outcome in words, with its fuel, the length of its output and the start of the output's hash.
/// Equal outcomes are easy to see.
pub(super) fn outcome_details(texts: &Texts, outcome: &Outcome) -> Html {
    let has_output = matches!(outcome.status, Status::Ok | Status::Exit);
    html! {
        <>
            { outcome_words(texts, outcome) }
            if outcome.status != Status::OutOfFuel {
                { " · " }{ exact_instructions(texts, outcome.fuel) }
            }
            if has_output {
                { " · " }{ bytes(texts, outcome.output_len) }{ " · " }
                <code>{ short(&outcome.output_sha256.to_string()) }</code>
            }
        </>
    }
}
