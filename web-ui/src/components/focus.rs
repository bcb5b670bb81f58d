//! Keeps the keyboard focus in place when a pressed button disappears.

use crate::browser;
use web_sys::HtmlElement;
use yew::prelude::*;

/// Call the result when a button in `place` is pressed. If that removes the button, `place` gets
/// the focus; otherwise the next Tab would begin at the top of the page. `shown` must change
/// whenever buttons come or go.
#[hook]
pub(crate) fn use_focus_after_press<S>(place: NodeRef, shown: S) -> Callback<()>
where
    S: PartialEq + 'static,
{
    let was_pressed = use_mut_ref(|| false);
    {
        let was_pressed = was_pressed.clone();
        use_effect_with(shown, move |_| {
            let focused = browser::document().active_element();
            let is_lost = focused.is_none_or(|focused| focused.tag_name() == "BODY");
            if !was_pressed.replace(false) || !is_lost {
                return;
            }
            if let Some(place) = place.cast::<HtmlElement>() {
                // Cannot fail for an element with a tabindex.
                let _ = place.focus();
            }
        });
    }
    Callback::from(move |()| *was_pressed.borrow_mut() = true)
}
