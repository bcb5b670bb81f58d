//! Callbacks that keep a component's state in step with its element.

use yew::prelude::*;

/// For `ontoggle` of a `<details>` element.
pub(crate) fn on_toggle(is_open: UseStateSetter<bool>) -> Callback<Event> {
    Callback::from(move |event: Event| {
        let details: web_sys::Element = event.target_unchecked_into();
        is_open.set(details.has_attribute("open"));
    })
}

/// For the events of a drop zone. Keeps the browser from opening the file.
pub(crate) fn on_drag(is_over: UseStateSetter<bool>, value: bool) -> Callback<DragEvent> {
    Callback::from(move |event: DragEvent| {
        event.prevent_default();
        is_over.set(value);
    })
}
