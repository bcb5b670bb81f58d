//! The trust level: how many volunteers compute each task. Each level says what it needs and costs.

use super::PartProps;
use super::select::Select;
use crate::submitter::form::Form;
use crate::texts::{Texts, use_texts};
use shared::job::MAX_TRUST;
use shared::vote::tally::majority;
use shared::vote::trust_odds;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Lowest level without a name.
const FIRST_CUSTOM: u8 = 9;
/// Share of dishonest volunteers that is assumed at first, percent.
const DEFAULT_PERCENT: u8 = 5;
/// Largest share that can be assumed, percent.
const MAX_PERCENT: u8 = 30;
/// Better odds than one in so many tasks are shown as these. Longer numbers are hard to read.
const MAX_ODDS: f64 = 1_000_000.0;

#[component]
pub(super) fn Trust(props: &PartProps) -> Html {
    let texts = use_texts();
    let percent = use_state(|| DEFAULT_PERCENT);
    let card = |id, name: String, k| level(props, &texts, id, &name, k);
    let custom = props.form.draft.trust.max(FIRST_CUSTOM);
    html! {
        <fieldset id="trust" class="tight">
            <legend>{ texts.say("submit-trust") }</legend>
            <div class="trust-levels">
                { card("trust-standard", texts.say("submit-trust-standard"), 3) }
                { card("trust-careful", texts.say("submit-trust-careful"), 5) }
                { card("trust-strict", texts.say("submit-trust-strict"), 7) }
                { card("trust-custom", texts.say("submit-trust-custom"), custom) }
            </div>
            <details>
                <summary>{ texts.say("submit-trust-assumes") }</summary>
                <div class="tight">
                    <p id="trust-risk" aria-live="polite">{ risk_words(&texts, props.form.draft.trust, *percent) }</p>
                    { slider(&texts, &percent) }
                    <p>{ texts.say("submit-trust-assumption") }</p>
                    <p id="trust-runs">{ texts.say_with("submit-trust-price", [("runs", runs(&props.form).into())]) }</p>
                </div>
            </details>
        </fieldset>
    }
}

/// The card of the level with `k` volunteers.
fn level(props: &PartProps, texts: &Texts, id: &'static str, name: &str, k: u8) -> Html {
    let form = &props.form;
    let is_chosen = form.draft.trust == k;
    let choose = props.edit(move |draft, _: Event| draft.trust = k);
    let facts = format!("{id}-facts");
    let m = majority(k);
    let volunteers = texts.say_with("submit-trust-level", [("k", k.into()), ("m", m.into())]);
    html! {
        <div {id} class={classes!("trust-level", is_chosen.then_some("chosen"))}>
            <label class="choice">
                <input type="radio" name="trust" value={k.to_string()} checked={is_chosen} onchange={choose}
                    aria-describedby={facts.clone()} />
                <strong>{ name }</strong>
            </label>
            if is_chosen && k >= FIRST_CUSTOM {
                { custom_field(props, texts) }
            }
            <p id={facts} class="note">{ volunteers }</p>
        </div>
    }
}

/// The levels above the named ones. All are odd, so that a vote cannot be tied.
fn custom_field(props: &PartProps, texts: &Texts) -> Html {
    let option = |k: u8| -> (AttrValue, AttrValue) { (k.to_string().into(), k.to_string().into()) };
    let options: Vec<_> = (FIRST_CUSTOM..=MAX_TRUST).step_by(2).map(option).collect();
    let on_choose = props.edit(|draft, k: String| draft.trust = k.parse().unwrap_or(FIRST_CUSTOM));
    html! {
        <div class="field">
            <label for="trust-count">{ texts.say("submit-trust-count") }</label>
            <Select id="trust-count" value={props.form.draft.trust.to_string()} {options} {on_choose} />
        </div>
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

/// The odds of a level. They ignore who is connected, so that all levels rest on one assumption.
fn risk_words(texts: &Texts, k: u8, percent: u8) -> String {
    if percent == 0 {
        return texts.say("submit-trust-honest");
    }
    let tasks = one_wrong_in(k, percent);
    texts.say_with(
        "submit-trust-odds",
        [
            ("percent", percent.into()),
            ("right", (tasks - 1.0).into()),
            ("tasks", tasks.into()),
        ],
    )
}

fn one_wrong_in(k: u8, percent: u8) -> f64 {
    (1.0 / trust_odds::wrong(k, f64::from(percent) / 100.0))
        .round()
        .min(MAX_ODDS)
}

/// Runs of each task. A job counts as large until its tasks are known.
pub(super) fn runs(form: &Form) -> u8 {
    let k = form.draft.trust;
    match (&form.split, form.draft.chosen_policy()) {
        (Some(split), Ok(policy)) => trust_odds::usual_runs(k, &policy, split.task_count),
        _ => majority(k),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_higher_level_never_reads_as_riskier() {
        for percent in 1..=MAX_PERCENT {
            let odds = (3..=MAX_TRUST).step_by(2).map(|k| one_wrong_in(k, percent));
            assert!(odds.is_sorted(), "at {percent} %");
        }
    }
}
