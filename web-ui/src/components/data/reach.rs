//! The choice between everybody and the readers of a source.

use crate::texts::Texts;
use shared::source::Reach;
use yew::prelude::*;

/// `name` is that of the radio buttons.
pub(crate) fn reach_field(
    texts: &Texts,
    name: &'static str,
    chosen: Reach,
    on_choose: &Callback<Reach>,
) -> Html {
    let option = |reach: Reach, words: String| {
        let onchange = on_choose.reform(move |_: Event| reach);
        html! {
            <label class="choice">
                <input type="radio" {name} checked={chosen == reach} {onchange} />
                <span>{ words }</span>
            </label>
        }
    };
    html! {
        <fieldset>
            <legend>{ texts.say("entry-reach") }</legend>
            { option(Reach::Readers, texts.say("data-reach-readers")) }
            { option(Reach::Everybody, texts.say("data-reach-everybody")) }
        </fieldset>
    }
}
