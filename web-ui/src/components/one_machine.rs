//! Says that the server runs volunteers of its own, whose votes are not independent.

use crate::api;
use crate::texts::use_texts;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Shows nothing on other servers.
#[component]
pub(crate) fn OneMachine() -> Html {
    let texts = use_texts();
    let count = use_state_eq(|| 0);
    let setter = count.setter();
    use_effect_with((), move |()| {
        spawn_local(async move {
            setter.set(
                api::status()
                    .await
                    .map_or(0, |status| status.own_volunteers),
            );
        });
    });
    html! {
        if *count > 0 {
            <p class="note" id="one-machine">{ texts.say_with("common-one-machine", [("count", (*count).into())]) }</p>
        }
    }
}
