//! Puts code that the user has not typed, such as an example, into the editor as an edit that can
//! be undone. Setting the field's value would leave its undo history describing another text.

use super::MAX_HIGHLIGHTED;
use crate::browser;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlDocument, HtmlElement, HtmlTextAreaElement};
use yew::prelude::*;

/// Keeps `code` in the field. The cell is set while the field's `input` events come from here.
#[hook]
pub(super) fn use_value(field: &NodeRef, code: &str) -> Rc<Cell<bool>> {
    let is_replacing = use_memo((), |()| Cell::new(false));
    let (field, flag) = (field.clone(), Rc::clone(&is_replacing));
    use_effect_with(code.to_owned(), move |code| {
        if let Some(field) = field.cast::<HtmlTextAreaElement>() {
            let shown = field.value();
            if shown != *code && !shown.is_empty() && code.len() <= MAX_HIGHLIGHTED {
                flag.set(true);
                type_over(&field, code);
                flag.set(false);
            }
            if field.value() != *code {
                field.set_value(code);
            }
        }
    });
    is_replacing
}

/// `execCommand` keeps the undo history, but edits only the focused field (MDN, Document:
/// execCommand() method). If a step fails, the caller sets the value.
fn type_over(field: &HtmlTextAreaElement, code: &str) {
    let document: HtmlDocument = browser::document().unchecked_into();
    let (focused, window) = (document.active_element(), browser::window());
    let scrolled = window.scroll_x().ok().zip(window.scroll_y().ok());
    focus(field);
    let element: &Element = field;
    if document.active_element().as_ref() == Some(element) {
        let _ = field.set_selection_range(0, u32::MAX);
        let _ = document.exec_command_with_show_ui_and_value("insertText", false, code);
        let _ = field.set_selection_range(0, 0);
        let _ = field.blur();
    }
    if let Some(focused) = focused {
        focus(&focused);
    }
    // Typing has scrolled the end of the code into view.
    if let Ok(Some(scroller)) = field.closest(".code-scroller") {
        scroller.scroll_to_with_x_and_y(0.0, 0.0);
    }
    if let Some((x, y)) = scrolled {
        window.scroll_to_with_x_and_y(x, y);
    }
}

fn focus(element: &Element) {
    if let Some(element) = element.dyn_ref::<HtmlElement>() {
        // Fails only for elements that cannot have the focus.
        let _ = element.focus();
    }
}
