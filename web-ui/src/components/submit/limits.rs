//! Limits of each task, and the seed. Rarely changed.

use super::{PartProps, input_value};
use crate::components::icon::{IconName, state_mark};
use crate::texts::use_texts;
use page_protocol::submit::{Draft, ErrorCode};
use yew::prelude::*;

#[component]
pub(super) fn Limits(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let draft = &form.draft;
    let defaults = form.program.as_ref().map(|program| program.limits);
    let hint = |text: Option<String>| text.unwrap_or_default();
    // `name` is that in the worker's messages.
    let field = |[id, name]: [&'static str; 2],
                 // The second text says what to enter instead of a wrong value.
                 [label, correction]: [String; 2],
                 value: &str,
                 hint: String,
                 set: fn(&mut Draft, String)| {
        let oninput = props.edit(move |draft, event: InputEvent| set(draft, input_value(&event)));
        let wrong = form.error_with(ErrorCode::Limits, name);
        let why = format!("{id}-wrong");
        html! {
            <div class="field">
                <label for={id}>{ label }</label>
                <input {id} type="text" value={value.to_owned()} placeholder={hint} {oninput} spellcheck="false" autocomplete="off"
                    aria-invalid={wrong.map(|_| "true")} aria-describedby={wrong.map(|_| why.clone())} />
                if wrong.is_some() {
                    <span id={why}>{ state_mark(IconName::Failed, &correction) }</span>
                }
            </div>
        }
    };
    let mib = |bytes: u64| format!("{}MiB", bytes >> 20);
    html! {
        <section aria-labelledby="limits-heading" class="stack">
            <h3 id="limits-heading">{ texts.say("submit-limits") }</h3>
            <p class="note">{ texts.say("submit-limits-what") }</p>
            <div class="fields">
                { field(["limit-memory", "memory"], [texts.say("submit-limit-memory"), texts.say("submit-limit-memory-wrong")], &draft.limits.memory,
                    hint(defaults.map(|limits| mib(u64::from(limits.memory_pages) << 16))), |draft, value| draft.limits.memory = value) }
                { field(["limit-output", "output"], [texts.say("submit-limit-output"), texts.say("submit-limit-output-wrong")], &draft.limits.output,
                    hint(defaults.map(|limits| mib(limits.output_bytes.into()))), |draft, value| draft.limits.output = value) }
                { field(["limit-wall", "wall"], [texts.say("submit-limit-wall"), texts.say("submit-limit-wall-wrong")], &draft.limits.wall,
                    hint(defaults.map(|limits| (limits.wall_ms / 1000).to_string())), |draft, value| draft.limits.wall = value) }
                { field(["limit-fuel", "fuel"], [texts.say("submit-limit-fuel"), texts.say("submit-limit-fuel-wrong")], &draft.limits.fuel,
                    hint(defaults.map(|limits| limits.fuel.to_string())), |draft, value| draft.limits.fuel = value) }
                { field(["seed", "seed"], [texts.say("submit-seed"), texts.say("submit-seed-wrong")], &draft.seed,
                    "0".to_owned(), |draft, value| draft.seed = value) }
            </div>
        </section>
    }
}
