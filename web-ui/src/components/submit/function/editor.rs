//! The code editor: a text field with invisible letters, above a copy of its text with colours and
//! line numbers. Typing, undoing and screen readers therefore work as in any text field.
//! Until the code of the editor is fetched, and if that fails, the same field is a plain one.

mod part;
mod undoable;

use super::EDITOR;
use crate::browser;
use crate::submitter::function::FunctionLanguage;
use crate::texts::{Texts, use_texts};
use part::EditorPart;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlElement;
use yew::prelude::*;

/// Longer code, such as a bundle, gets no coloured copy, because each key draws that again. Bytes.
const MAX_HIGHLIGHTED: usize = 50_000;

#[derive(Properties, PartialEq)]
pub(super) struct EditorProps {
    pub(super) code: String,
    pub(super) language: FunctionLanguage,
    /// Number of the line with an error, from 1.
    pub(super) error_line: Option<usize>,
    pub(super) on_change: Callback<InputEvent>,
}

#[derive(Clone, Copy)]
enum PartState {
    Loading,
    Ready(EditorPart),
    Failed,
}

#[component]
pub(super) fn Editor(props: &EditorProps) -> Html {
    let texts = use_texts();
    let (state, load) = use_part();
    let loaded = match state {
        PartState::Ready(loaded) => Some(loaded),
        PartState::Loading | PartState::Failed => None,
    };
    let field = use_node_ref();
    let is_replacing = undoable::use_value(&field, &props.code);
    let on_retry = {
        let field = field.clone();
        Callback::from(move |_: MouseEvent| {
            load.emit(());
            // The button disappears. Focusing cannot fail for a text field.
            if let Some(field) = field.cast::<HtmlElement>() {
                let _ = field.focus();
            }
        })
    };
    // Tab indents only once the user works in the field, and until Escape. So it is no trap for
    // those who move through the page by keyboard (WCAG 2.1.2).
    let is_editing = use_memo((), |()| Cell::new(false));
    let onfocus = {
        let is_editing = Rc::clone(&is_editing);
        Callback::from(move |_: FocusEvent| is_editing.set(false))
    };
    let onclick = {
        let is_editing = Rc::clone(&is_editing);
        Callback::from(move |_: MouseEvent| is_editing.set(true))
    };
    let oninput = {
        let (is_editing, on_change) = (Rc::clone(&is_editing), props.on_change.clone());
        Callback::from(move |event: InputEvent| {
            if !is_replacing.get() {
                is_editing.set(true);
                on_change.emit(event);
            }
        })
    };
    let language = props.language;
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if let Some(loaded) = loaded {
            (loaded.on_key)(&event, &is_editing, language);
        }
    });
    let highlighter = loaded.filter(|_| props.code.len() <= MAX_HIGHLIGHTED);
    let lines = highlighter.map(|loaded| (loaded.lines)(props));
    let is_wrong = props.error_line.is_some();
    let notes = if is_wrong {
        "error-line function-keys"
    } else {
        "function-keys function-note"
    };
    html! {
        <>
            <div class="code-scroller">
                <div class="code-editor">
                    if let Some(lines) = lines {
                        <code class="code-lines" aria-hidden="true">{ lines }</code>
                    }
                    <textarea id={EDITOR} ref={field} {oninput} {onkeydown} {onfocus} {onclick}
                        spellcheck="false" autocapitalize="off" autocomplete="off" autocorrect="off"
                        aria-label={texts.say("submit-function")} aria-describedby={notes} aria-invalid={is_wrong.then_some("true")} />
                </div>
            </div>
            <div id="function-keys" class="note">{ note(&texts, state, on_retry) }</div>
        </>
    }
}

/// Fetches the editor's part. The callback tries that again.
#[hook]
fn use_part() -> (PartState, Callback<()>) {
    let state = use_state(|| PartState::Loading);
    let setter = state.setter();
    let load = Callback::from(move |()| {
        let setter = setter.clone();
        setter.set(PartState::Loading);
        spawn_local(async move {
            let fetched = part::fetch().await;
            setter.set(fetched.map_or(PartState::Failed, PartState::Ready));
        });
    });
    {
        let load = load.clone();
        use_effect_with((), move |()| load.emit(()));
    }
    (*state, load)
}

/// The keys of the editor, or why the field is still a plain one.
fn note(texts: &Texts, state: PartState, on_retry: Callback<MouseEvent>) -> Html {
    match state {
        PartState::Ready(_) => html! { texts.say("editor-keys") },
        PartState::Loading => html! { <p role="status">{ texts.say("editor-loading") }</p> },
        PartState::Failed if browser::is_outdated() => {
            html! { <p role="alert">{ texts.say("editor-outdated") }</p> }
        }
        PartState::Failed => html! {
            <div class="row">
                <p role="alert">{ texts.say("editor-not-loaded") }</p>
                <button type="button" id="load-editor" onclick={on_retry}>{ texts.say("shell-try-again") }</button>
            </div>
        },
    }
}
