//! Disputes about a task: who voted what, and where small outputs differ.
//!
//! All of it comes from volunteers, so it is only ever shown as text.

use super::dissent::outcome_details;
use crate::components::short::short;
use crate::texts::{Texts, use_texts};
use shared::api::disputes::{Dispute, KeptOutput};
use shared::api::jobs::SeatView;
use yew::prelude::*;

/// Bytes per row of the comparison.
const ROW: usize = 8;

#[derive(Properties, PartialEq)]
pub(crate) struct DisputeBoxProps {
    pub(crate) dispute: Dispute,
}

/// The votes, the referee's result, and the outputs side by side.
#[component]
pub(crate) fn DisputeBox(DisputeBoxProps { dispute }: &DisputeBoxProps) -> Html {
    let texts = use_texts();
    let accepted = dispute.accepted.as_ref();
    let is_accepted = |output: &&KeptOutput| {
        accepted.is_some_and(|accepted| accepted.output_sha256 == output.sha256)
    };
    let base = dispute
        .outputs
        .iter()
        .find(is_accepted)
        .or(dispute.outputs.first());
    let others = dispute
        .outputs
        .iter()
        .filter(|output| Some(*output) != base);
    html! {
        <div class="dispute stack">
            if dispute.void {
                <p class="notice alert">{ texts.say("job-dispute-void") }</p>
            }
            { seat_table(&texts, &dispute.votes) }
            if let Some(referee) = &dispute.referee {
                <p class="referee">{ texts.say("job-dispute-referee") }{ " " }{ outcome_details(&texts, referee) }</p>
            }
            if let Some(base) = base {
                { for others.map(|other| difference(&texts, base, other)) }
            }
        </div>
    }
}

/// Who voted what, one row per seat.
pub(super) fn seat_table(texts: &Texts, seats: &[SeatView]) -> Html {
    let row = |seat: &SeatView| {
        let said = match &seat.outcome {
            Some(outcome) => outcome_details(texts, outcome),
            None if seat.voted => html! { texts.say("job-seat-secret") },
            None => html! { texts.say("job-seat-computing") },
        };
        let verdict = match seat.agrees {
            _ if seat.is_test => texts.say("job-seat-test"),
            Some(true) => texts.say("job-seat-agrees"),
            Some(false) => texts.say("job-seat-outvoted"),
            None => String::new(),
        };
        #[expect(clippy::cast_precision_loss, reason = "times of days are exact")]
        let seconds = seat.ran_ms.map(|ms| ms as f64 / 1000.0);
        let seconds = seconds.map(|s| texts.say_with("job-seat-seconds", [("seconds", s.into())]));
        let with = [
            Some(seat.engine.clone()).filter(|engine| !engine.is_empty()),
            seconds,
        ];
        html! {
            <tr>
                <td data-label={texts.say("job-seat")}>{ format!("{} · {}", seat.attempt, seat.seat) }</td>
                <td data-label={texts.say("job-dissent-who")}>
                    <code>{ short(&seat.node_key.to_string()) }</code>
                    { for with.into_iter().flatten().map(|with| html! { <><br />{ with }</> }) }
                </td>
                <td data-label={texts.say("job-dissent-said")}>{ said }</td>
                <td data-label={texts.say("job-seat-verdict")}>{ verdict }</td>
            </tr>
        }
    };
    html! {
        <table class="dense">
            <thead><tr>
                <th scope="col">{ texts.say("job-seat") }</th>
                <th scope="col">{ texts.say("job-dissent-who") }</th>
                <th scope="col">{ texts.say("job-dissent-said") }</th>
                <th scope="col">{ texts.say("job-seat-verdict") }</th>
            </tr></thead>
            <tbody>{ for seats.iter().map(row) }</tbody>
        </table>
    }
}

/// The rows in which two outputs differ, in hexadecimal and as text.
fn difference(texts: &Texts, one: &KeptOutput, other: &KeptOutput) -> Html {
    let (a, b) = (&*one.bytes, &*other.bytes);
    let longest = a.len().max(b.len());
    let differs = |at: &usize| a.get(*at) != b.get(*at);
    let count = (0..longest).filter(differs).count();
    let first = (0..longest).find(differs).unwrap_or(longest);
    let rows = (0..longest).step_by(ROW);
    let rows = rows.filter(|row| (*row..row + ROW).any(|at| differs(&at)));
    let cells = |bytes: &[u8], row: usize, write: fn(u8) -> String| -> Html {
        let cell = |at: usize| {
            let written = bytes.get(at).copied().map_or_default(write);
            if differs(&at) {
                html! { <mark>{ written }</mark> }
            } else {
                html! { { written } }
            }
        };
        (row..row + ROW).map(cell).collect()
    };
    let sides = |row: usize| {
        [a, b].into_iter().map(move |bytes| {
            html! {
                <>
                    <td>{ cells(bytes, row, |byte| format!("{byte:02x} ")) }</td>
                    <td>{ cells(bytes, row, |byte| character(byte).to_string()) }</td>
                </>
            }
        })
    };
    let name = texts.say("job-diff");
    html! {
        <>
            <h4>{ name.clone() }</h4>
            <p class="note">{ texts.say_with("job-diff-first", [("offset", first.into()), ("count", count.into())]) }</p>
            <div class="result-table" role="group" tabindex="0" aria-label={name}>
                <table class="dense stay diff">
                    <thead><tr>
                        <th scope="col">{ texts.say("job-diff-offset") }</th>
                        { for [one, other].into_iter().map(|output| html! { <th scope="col" colspan="2">{ short(&output.sha256.to_string()) }</th> }) }
                    </tr></thead>
                    <tbody>{ for rows.map(|row| html! { <tr><td>{ row }</td>{ for sides(row) }</tr> }) }</tbody>
                </table>
            </div>
        </>
    }
}

/// A byte as text. Invisible characters become dots.
const fn character(byte: u8) -> char {
    match byte {
        b' ' => '\u{a0}',
        b'!'..=b'~' => byte as char,
        _ => '·',
    }
}
