//! For how long a link works, or inputs are shared.

use crate::components::submit::store_input;
use crate::texts::{Texts, use_texts};
use shared::api::MAX_ACCESS_DAYS;
use shared::ids::UnixMs;
use yew::prelude::*;

/// The number of days, if one is typed, and its field with this id. Put the field into a form: the
/// browser then submits it only if it is empty or has a whole number.
#[hook]
pub(super) fn use_days(id: &'static str) -> (Option<u32>, Html) {
    let texts = use_texts();
    let typed = use_state(String::new);
    let days = typed.trim().parse::<u32>().ok();
    let is_wrong =
        !typed.trim().is_empty() && days.is_none_or(|days| days == 0 || days > MAX_ACCESS_DAYS);
    let oninput = store_input(&typed);
    let field = html! {
        <div class="row days">
            <label for={id}>{ texts.say("job-share-days") }</label>
            <input {id} type="text" inputmode="numeric" pattern=" *([1-9][0-9]{0,4})? *" value={(*typed).clone()} {oninput}
                autocomplete="off" aria-invalid={is_wrong.then_some("true")} />
        </div>
    };
    (days, field)
}

/// Says when the access ends.
pub(crate) fn expiry_in_words(texts: &Texts, expires_at_ms: Option<UnixMs>) -> String {
    match expires_at_ms {
        Some(at) => texts.say_with("job-share-until", [("time", texts.time(at).into())]),
        None => texts.say("job-share-no-end"),
    }
}
