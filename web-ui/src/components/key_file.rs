//! Reads a key file that the user has chosen.

use super::file_button::FileButton;
use std::rc::Rc;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Largest key file, bytes. Key files have a few hundred, so a larger file is something else.
const MAX_BYTES: f64 = 4096.0;

/// Button that chooses a key file. `load` gets the text of the file. It is empty if the file is too
/// large or cannot be read, so that `load` refuses it like any other wrong file.
pub(crate) fn key_file_button(
    id: &'static str,
    text: String,
    load: impl Fn(String) + 'static,
) -> Html {
    let load = Rc::new(load);
    let onchange = Callback::from(move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        let load = Rc::clone(&load);
        spawn_local(async move {
            load(chosen_text(&input).await.unwrap_or_default());
            // Otherwise choosing the same file again would not be noticed.
            input.set_value("");
        });
    });
    let button = FileButton {
        id,
        text,
        onchange,
        accept: Some(".key,.json,application/json"),
        ..FileButton::default()
    };
    html! { <div class="row">{ button.draw() }</div> }
}

async fn chosen_text(input: &HtmlInputElement) -> Option<String> {
    let file = input.files()?.get(0)?;
    if file.size() > MAX_BYTES {
        return None;
    }
    JsFuture::from(file.text()).await.ok()?.as_string()
}
