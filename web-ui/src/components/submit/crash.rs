//! Cause and place of a crash in the trial, in words.

use crate::texts::Texts;
use yew::prelude::*;

/// `described` comes from `browser-worker/src/submitter/crash.rs`: the key of the cause, and then
/// one function on each line.
pub(super) fn crash(texts: &Texts, described: &str) -> Html {
    let mut lines = described.lines();
    let cause = lines.next().and_then(|key| cause_words(texts, key));
    let function = lines.next();
    let callers = lines.collect::<Vec<_>>().join(" ← ");
    if cause.is_none() && function.is_none() {
        return Html::default();
    }
    html! {
        <dl id="crash" class="pairs">
            if let Some(cause) = cause {
                <dt>{ texts.say("submit-crash-cause") }</dt><dd>{ cause }</dd>
            }
            if let Some(function) = function {
                <dt>{ texts.say("submit-crash-function") }</dt><dd><code>{ function }</code></dd>
            }
            if !callers.is_empty() {
                <dt>{ texts.say("submit-crash-callers") }</dt><dd><code>{ callers }</code></dd>
            }
        </dl>
    }
}

fn cause_words(texts: &Texts, key: &str) -> Option<String> {
    Some(match key {
        "depth" => texts.say("submit-crash-depth"),
        "stack" => texts.say("submit-crash-stack"),
        "bounds" => texts.say("submit-crash-bounds"),
        "division" => texts.say("submit-crash-division"),
        "overflow" => texts.say("submit-crash-overflow"),
        "call" => texts.say("submit-crash-call"),
        "missing" => texts.say("submit-crash-missing"),
        "exception" => texts.say("submit-crash-exception"),
        "abort" => texts.say("submit-crash-abort"),
        _ => return None,
    })
}
