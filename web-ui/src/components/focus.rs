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

/// Moves the focus to the harmless answer when the question appears, and back afterwards.
#[hook]
pub(crate) fn use_question_focus(is_asking: bool, open: &NodeRef, no: &NodeRef) {
    let was_asking = use_mut_ref(|| false);
    let (open, no) = (open.clone(), no.clone());
    use_effect_with(is_asking, move |is_asking| {
        let before = was_asking.replace(*is_asking);
        let target = if *is_asking { no } else { open };
        // After a yes, the button that has asked may be gone.
        if let Some(button) = target.cast::<HtmlElement>()
            && before != *is_asking
        {
            // Cannot fail: both are buttons.
            let _ = button.focus();
        }
    });
}
