//! Error above a page that cannot parse an answer of the server.

use crate::api::ON_ANSWER;
use crate::components::icon::{IconName, state_mark};
use crate::route::use_route;
use crate::texts::use_texts;
use std::cell::RefCell;
use yew::prelude::*;

/// Stays until the same requests have good answers, or the user goes to another page.
#[component]
pub(super) fn MalformedAnswer() -> Html {
    let texts = use_texts();
    let route = use_route();
    let is_shown = use_state_eq(|| false);
    let setter = is_shown.setter();
    use_effect_with(route, move |_| {
        setter.set(false);
        let malformed = RefCell::new(Vec::<String>::new());
        ON_ANSWER.set(Callback::from(move |(path, is_parsed): (String, bool)| {
            let mut malformed = malformed.borrow_mut();
            malformed.retain(|other| *other != path);
            if !is_parsed {
                malformed.push(path);
            }
            setter.set(!malformed.is_empty());
        }));
    });
    html! {
        if *is_shown {
            <p id="malformed" role="alert">{ state_mark(IconName::Failed, &texts.say("shell-malformed")) }</p>
        }
    }
}
