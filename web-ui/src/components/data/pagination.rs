//! Pagination buttons for a long list.

use crate::components::focus::use_focus_after_press;
use crate::texts::use_texts;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct PaginationProps {
    /// Token of the page that is shown; empty for the first one.
    pub(crate) shown: String,
    /// Token of the next page; empty on the last one.
    pub(crate) next: String,
    /// Gets the token of the page to show.
    pub(crate) on_turn: Callback<String>,
}

/// Shows nothing if the list has one page.
#[component]
pub(crate) fn Pagination(props: &PaginationProps) -> Html {
    let texts = use_texts();
    let place = use_node_ref();
    let (is_first, is_last) = (props.shown.is_empty(), props.next.is_empty());
    let pressed = use_focus_after_press(place.clone(), (is_first, is_last));
    let turn = |token: String| {
        let pressed = pressed.clone();
        props.on_turn.reform(move |_: MouseEvent| {
            pressed.emit(());
            token.clone()
        })
    };
    if is_first && is_last {
        return Html::default();
    }
    html! {
        <div class="row" tabindex="-1" ref={place}>
            if !is_first {
                <button type="button" class="to-newest" onclick={turn(String::new())}>{ texts.say("data-to-newest") }</button>
            }
            if !is_last {
                <button type="button" class="to-older" onclick={turn(props.next.clone())}>{ texts.say("data-to-older") }</button>
            }
        </div>
    }
}
