//! What a trial run shows about the user's own function: what `map` returned, and hints about
//! typical mistakes.

use crate::submitter::form::Form;
use crate::submitter::function::FunctionLanguage;
use crate::texts::Texts;
use page_protocol::submit::{LikelyFault, TryReport};
use shared::vote::outcome::Status;
use yew::prelude::*;

/// Names of the functions, in JavaScript and in Python.
const MAP: &str = "map";
const REDUCE: &str = "reduce";

/// Whether a run has failed. A trial also fails if its runs show that the result would be wrong.
pub(super) fn has_crashed(report: &TryReport) -> bool {
    report.has_failed && report.outcome.status != Status::Ok
}

/// Whether `reduce` has failed. If `map` fails, `reduce` does not run.
pub(super) fn has_reduce_failed(report: &TryReport) -> bool {
    has_crashed(report) && report.function.mapped.is_some()
}

/// What `map` returned, unless that is the result.
pub(super) fn mapped(texts: &Texts, report: &TryReport) -> Html {
    let Some(mapped) = &report.function.mapped else {
        return Html::default();
    };
    html! {
        <div id="tried-map" class="tight">
            if mapped.is_empty() {
                <p class="note">{ texts.say("submit-try-mapped-nothing") }</p>
            } else {
                <p class="note">{ texts.say("submit-try-mapped") }</p>
                <pre tabindex="0"><code>{ mapped }</code></pre>
            }
        </div>
    }
}

/// Hints about faults that the function probably has, with a way out for each.
pub(super) fn hints(texts: &Texts, form: &Form, report: &TryReport) -> Html {
    let function = &report.function;
    let language = FunctionLanguage::of(&form.draft);
    let of_map = function.map_faults.iter().map(|fault| (MAP, fault));
    let of_reduce = function.reduce_faults.iter().map(|fault| (REDUCE, fault));
    let found = of_map.chain(of_reduce);
    let hints: Vec<(&str, String)> = found
        .map(|(name, fault)| (name, fault_words(texts, language, *fault)))
        .collect();
    if hints.is_empty() {
        return Html::default();
    }
    let hint = |(name, words): (&str, String)| {
        let about = texts.say_with("submit-hint", [("function", name.into())]);
        html! { <li class="notice"><strong>{ about }</strong>{ " " }{ words }</li> }
    };
    html! { <ul id="hints" role="list" class="stack">{ for hints.into_iter().map(hint) }</ul> }
}

fn fault_words(texts: &Texts, language: FunctionLanguage, fault: LikelyFault) -> String {
    match fault {
        LikelyFault::Nothing => texts.say("submit-hint-nothing"),
        LikelyFault::DependsOnCut => texts.say("submit-hint-cut"),
        LikelyFault::EqualRows => texts.say("submit-hint-equal-rows"),
        LikelyFault::NotANumber => texts.say("submit-hint-not-a-number"),
        LikelyFault::RepeatedNumber => texts.say("submit-hint-repeated"),
        LikelyFault::ObjectAsText => texts.say("submit-hint-object"),
        LikelyFault::MissingValue => texts.say_with(
            "submit-hint-missing",
            [("value", language.missing_value().into())],
        ),
    }
}
