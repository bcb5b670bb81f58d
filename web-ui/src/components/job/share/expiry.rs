//! For how long a link works, or inputs are shared.

use crate::components::days::optional_days;
use crate::components::submit::store_input;
use crate::texts::{Texts, use_texts};
use shared::ids::UnixMs;
use yew::prelude::*;

/// The number of days, and its field with this id. An empty field gives `Ok(None)`, and the field
/// says what is wrong with any other text.
#[hook]
pub(super) fn use_days(id: &'static str) -> (Result<Option<u32>, String>, Html) {
    let texts = use_texts();
    let typed = use_state(String::new);
    let days = optional_days(&texts, &typed);

    let wrong_id = days.is_err().then(|| format!("{id}-wrong"));
    let field = html! {
        <div class="row days">
            <label for={id}>{ texts.say("job-share-days") }</label>
            <input {id} type="text" inputmode="numeric" value={(*typed).clone()} oninput={store_input(&typed)}
                autocomplete="off" aria-invalid={days.is_err().then_some("true")} aria-describedby={wrong_id.clone()} />
            if let Err(sentence) = &days {
                <span id={wrong_id} role="alert" class="note">{ sentence }</span>
            }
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
