//! How many volunteers compute each task, with the odds of a wrong result and the cost.

use super::PartProps;
use crate::components::time_range::time_range;
use crate::submitter::form::Form;
use crate::texts::{Texts, use_texts};
use shared::submitter::time_estimate::{VolunteerCapacity, job_seconds};
use shared::vote::tally::majority;
use shared::vote::trust_odds;
use web_sys::HtmlInputElement;
use yew::prelude::*;

const LEVELS: [u8; 3] = [3, 5, 7];
/// Share of dishonest volunteers that is assumed at first, percent.
pub(super) const DEFAULT_PERCENT: u8 = 5;
/// Largest share that can be assumed, percent.
const MAX_PERCENT: u8 = 30;

fn share(percent: u8) -> f64 {
    f64::from(percent) / 100.0
}

/// One task in how many is wrong.
fn one_in(k: u8, percent: u8) -> f64 {
    (1.0 / trust_odds::wrong(k, share(percent))).round()
}

#[component]
pub(super) fn Trust(props: &PartProps) -> Html {
    let texts = use_texts();
    let percent = use_state(|| DEFAULT_PERCENT);
    let k = props.form.draft.trust;
    let level = |level: u8| {
        let choose = props.edit(move |draft, _: Event| draft.trust = level);
        let name = texts.say_with(
            "submit-trust-level",
            [("k", level.into()), ("m", majority(level).into())],
        );
        html! {
            <label class="choice">
                <input type="radio" name="trust" value={level.to_string()} checked={k == level} onchange={choose} />
                <span>{ name }</span>
            </label>
        }
    };
    html! {
        <section aria-labelledby="trust-heading" class="stack">
            <h3 id="trust-heading">{ texts.say("submit-trust") }</h3>
            <fieldset aria-describedby="trust-odds">
                <legend class="unseen">{ texts.say("submit-trust") }</legend>
                { for LEVELS.into_iter().map(level) }
            </fieldset>
            <p class="note">{ texts.say("submit-trust-least") }</p>
            { slider(&texts, &percent) }
            <div role="status" class="tight">
                <p id="trust-odds">{ odds(&texts, k, *percent) }</p>
                <p id="trust-price">{ price(&texts, k, *percent) }</p>
                <p id="trust-time">{ texts.say("submit-trust-time") }{ " " }{ time_range(&texts, seconds(&props.form, *percent)) }</p>
            </div>
            <details>
                <summary>{ texts.say("submit-trust-assumes") }</summary>
                <p>{ texts.say("submit-trust-assumption") }</p>
                <p class="note">{ texts.say("submit-trust-formula") }{ " " }<code>{ "Σ j≥m C(k,j) f^j (1−f)^(k−j), m = ⌊k/2⌋+1" }</code></p>
                <p class="note">{ texts.say("submit-trust-time-how") }</p>
            </details>
        </section>
    }
}

/// Share of dishonest volunteers. The buttons are for users who cannot drag a slider.
fn slider(texts: &Texts, percent: &UseStateHandle<u8>) -> Html {
    let now = **percent;
    let slide = {
        let percent = percent.setter();
        Callback::from(move |event: InputEvent| {
            let input: HtmlInputElement = event.target_unchecked_into();
            percent.set(input.value().parse().unwrap_or(DEFAULT_PERCENT));
        })
    };
    let button = |id: &'static str, name: String, sign: &'static str, to: u8| {
        let percent = percent.setter();
        let set = Callback::from(move |_: MouseEvent| percent.set(to.min(MAX_PERCENT)));
        html! { <button type="button" {id} aria-label={name} onclick={set}>{ sign }</button> }
    };
    let said = texts.say_with("submit-trust-percent", [("percent", now.into())]);
    html! {
        <div class="field">
            <label for="liars">{ texts.say_with("submit-trust-share", [("percent", now.into())]) }</label>
            <div class="slider">
                { button("liars-less", texts.say("submit-trust-fewer"), "−", now.saturating_sub(1)) }
                <input id="liars" type="range" min="0" max={MAX_PERCENT.to_string()} value={now.to_string()} oninput={slide} aria-valuetext={said} />
                { button("liars-more", texts.say("submit-trust-more"), "+", now + 1) }
            </div>
        </div>
    }
}

/// The odds of a wrong result, with the first assumption.
pub(super) fn odds_of(texts: &Texts, k: u8) -> String {
    odds(texts, k, DEFAULT_PERCENT)
}

/// What the job costs its submitter: only time.
pub(super) fn price_of(texts: &Texts, form: &Form) -> String {
    match seconds(form, DEFAULT_PERCENT) {
        None => texts.say("submit-price"),
        time => texts.say_with(
            "submit-price-time",
            [("time", time_range(texts, time).into())],
        ),
    }
}

fn odds(texts: &Texts, k: u8, percent: u8) -> String {
    if percent == 0 {
        return texts.say("submit-trust-honest");
    }
    texts.say_with(
        "submit-trust-odds",
        [
            ("percent", percent.into()),
            ("tasks", one_in(k, percent).into()),
        ],
    )
}

fn price(texts: &Texts, k: u8, percent: u8) -> String {
    let runs = trust_odds::runs(k, share(percent));
    let runs = (runs * 10.0).round() / 10.0;
    texts.say_with("submit-trust-price", [("runs", runs.into())])
}

/// Estimated time of the job with the current volunteers. `None` if it is unknown.
pub(super) fn seconds(form: &Form, percent: u8) -> Option<[u64; 2]> {
    let (split, status) = (form.split.as_ref()?, form.status.as_ref()?);
    let tried = form.tried.as_ref();
    let tried = tried.and_then(|(report, _)| report.pace.task_ms);
    let k = form.draft.trust;
    let capacity = VolunteerCapacity::of(status, &form.draft.chosen_policy().ok()?, k)?;
    let runs = trust_odds::runs(k, share(percent));
    job_seconds(
        tried.or(split.pace.task_ms)?,
        split.task_count,
        runs,
        capacity,
    )
}
