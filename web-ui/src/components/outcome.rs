//! How a program ended, and why a task has no result, in words.

use super::fuel::instructions;
use super::ledger::words::fail_reason;
use crate::texts::Texts;
use shared::job::results::NoOutput;
use shared::vote::fail::FailReason;
use shared::vote::outcome::{Outcome, Status};
use yew::prelude::*;

pub(crate) fn outcome_words(texts: &Texts, outcome: &Outcome) -> String {
    match outcome.status {
        Status::Ok => texts.say("common-outcome-ok"),
        Status::Exit => texts.say_with("common-outcome-exit", [("code", outcome.code.into())]),
        Status::Trap => texts.say("common-outcome-trap"),
        Status::OutOfFuel => {
            let limit = instructions(texts, outcome.fuel);
            texts.say_with("common-outcome-fuel", [("limit", limit.into())])
        }
        Status::OutputTooLarge => texts.say("common-outcome-output"),
        Status::OutOfMemory => texts.say("common-outcome-memory"),
    }
}

/// Why no outcome of a task was accepted, as a server reports it. Reasons of another version stay
/// in English.
pub(crate) fn failure_words(texts: &Texts, reported: &str) -> Html {
    match FailReason::from_words(reported) {
        Some(reason) => html! { fail_reason(texts, reason) },
        None => html! { <span lang="en">{ reported }</span> },
    }
}

/// Why a task has no output in the result.
pub(crate) fn no_output_words(texts: &Texts, why: &NoOutput) -> String {
    match why {
        NoOutput::Undecided => texts.say("common-outcome-undecided"),
        NoOutput::NotOk(outcome) => outcome_words(texts, outcome),
        NoOutput::Failed(reason) => fail_reason(texts, *reason),
    }
}
