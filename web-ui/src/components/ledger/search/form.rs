//! Search form of the ledger. The query is kept in the page's URL.

use crate::components::submit::input_value;
use crate::route::Route;
use crate::texts::use_texts;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

#[derive(Properties, PartialEq)]
pub(super) struct SearchFormProps {
    /// What the page shows the results of.
    pub(super) wanted: String,
}

#[component]
pub(super) fn SearchForm(SearchFormProps { wanted }: &SearchFormProps) -> Html {
    let texts = use_texts();
    let typed = use_state(String::new);
    {
        let typed = typed.setter();
        use_effect_with(wanted.clone(), move |wanted| typed.set(wanted.clone()));
    }
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let oninput = {
        let typed = typed.setter();
        Callback::from(move |event: InputEvent| typed.set(input_value(&event)))
    };
    let onsubmit = {
        let typed = typed.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // Pages mark a hash that they cut off with an ellipsis.
            let wanted = typed.trim().trim_end_matches('…').to_owned();
            // Cannot fail for strings.
            let _ = navigator.push_with_query(&Route::Ledger, &[("find", wanted)]);
        })
    };
    let label = texts.say("ledger-search-label");
    html! {
        <form class="search-big" role="search" {onsubmit}>
            <input id="find" type="search" aria-label={label.clone()} placeholder={label} value={(*typed).clone()}
                {oninput} maxlength="200" autocomplete="off" spellcheck="false" />
            <button id="look" class="primary">{ texts.say("ledger-search-look") }</button>
        </form>
    }
}
