//! Keeps a component's state in step with its element.

use crate::browser::property;
use js_sys::Function;
use wasm_bindgen::JsCast as _;
use yew::prelude::*;

/// For `ontoggle` of a `<details>` element, and `onclose` of a `<dialog>`.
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

/// Calls a method of an element, if it is there.
pub(crate) fn call(element: &NodeRef, method: &str) {
    if let Some(element) = element.get()
        && let Ok(method) = property(&element, method).dyn_into::<Function>()
    {
        // Fails only for a dialog that is open already.
        let _ = method.call0(&element);
    }
}
