//! The field for the user's own selection policy in JavaScript, and the facts that it can use.

use super::super::{PartProps, input_value};
use super::check::check_now;
use crate::submitter::form::PolicyCheck;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use yew::prelude::*;

/// What the field begins with.
pub(super) const EXAMPLE: &str = "function weight(volunteer) {
  if (volunteer.kind === \"unknown\") return 0;
  return volunteer.proven ? 10 : 1;
}
";

#[component]
pub(super) fn OwnRule(props: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let form = &props.form;
    let oninput = props.edit(|draft, event: InputEvent| draft.policy_script = input_value(&event));
    let is_blank = form.draft.policy_script.trim().is_empty();
    let check = {
        let form = form.clone();
        // The button stays enabled meanwhile, or it would lose the focus.
        Callback::from(move |_: MouseEvent| {
            if form.policy_check() != Some(&PolicyCheck::Running) {
                check_now(&submitter, &form, Callback::noop());
            }
        })
    };
    let facts = [
        ("proven", "true, false", texts.say("policy-fact-proven")),
        ("record", "0, 1, 10, 100", texts.say("policy-fact-record")),
        (
            "kind",
            r#""browser", "native", "unknown""#,
            texts.say("policy-fact-kind"),
        ),
        (
            "engine",
            r#""wasmi", "wasmtime", "v8", "spidermonkey", "javascriptcore", "unknown""#,
            texts.say("policy-fact-engine"),
        ),
        (
            "speed",
            r#""slow", "usual", "fast", "unknown""#,
            texts.say("policy-fact-speed"),
        ),
        (
            "memory_mib",
            "0, 256, 512, 1024, 2048",
            texts.say("policy-fact-memory"),
        ),
    ];
    let fact = |(name, values, meaning): (&str, &str, String)| {
        html! { <><dt><code>{ name }</code></dt><dd>{ meaning }{ " " }<code>{ values }</code></dd></> }
    };
    html! {
        <div class="stack">
            <div class="field">
                <label for="policy-script">{ texts.say("policy-script") }</label>
                // The field inherits the font of code.
                <code>
                    <textarea id="policy-script" rows="5" value={form.draft.policy_script.clone()} {oninput}
                        spellcheck="false" autocomplete="off" autocapitalize="off" aria-describedby="policy-script-what policy-script-public" />
                </code>
                <span id="policy-script-what" class="note">{ texts.say("policy-script-what") }</span>
            </div>
            <dl class="pairs" id="policy-facts">{ for facts.into_iter().map(fact) }</dl>
            <p id="policy-script-public">{ texts.say("policy-script-public") }</p>
            <p><button type="button" id="check-policy" disabled={is_blank} onclick={check}>{ texts.say("policy-check") }</button></p>
        </div>
    }
}
