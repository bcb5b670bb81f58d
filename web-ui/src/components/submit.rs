//! Parts of the submit page.

pub(crate) mod advanced;
pub(crate) mod approval;
mod args;
pub(crate) mod column_types;
mod convert;
mod crash;
mod deadline;
pub(crate) mod doubts;
pub(crate) mod draft_notice;
pub(crate) mod files;
mod function;
mod function_trial;
pub(crate) mod hints;
pub(crate) mod input;
mod input_from;
mod input_notes;
pub(crate) mod key;
mod limits;
pub(crate) mod listing;
pub(crate) mod new_key;
mod policy;
pub(crate) mod post;
mod preview;
pub(crate) mod program;
pub(crate) mod secrets;
pub(crate) mod select;
mod source;
mod split;
mod sweep;
mod table_preview;
mod task_files;
mod time;
mod tool_command;
mod trust;
mod try_here;
mod upload;
mod volunteers;
pub(crate) mod workbooks;

use crate::submitter::form::{Change, Form};
use page_protocol::submit::{Draft, FileFacts};
use web_sys::{File, FileList, HtmlInputElement};
use yew::prelude::*;

/// Props of every part: the form, and through it a way to change it.
#[derive(Properties, PartialEq, Clone)]
pub(crate) struct PartProps {
    pub(crate) form: UseReducerHandle<Form>,
}

impl PartProps {
    /// A callback that changes the draft by an event.
    pub(crate) fn edit<E: 'static>(&self, change: impl Fn(&mut Draft, E) + 'static) -> Callback<E> {
        let form = self.form.clone();
        Callback::from(move |event: E| {
            let mut draft = form.draft.clone();
            change(&mut draft, event);
            form.dispatch(Change::Draft(Box::new(draft)));
        })
    }
}

/// A callback that stores the text of a field in `state`.
pub(crate) fn store_input(state: &UseStateHandle<String>) -> Callback<InputEvent> {
    let state = state.setter();
    Callback::from(move |event| state.set(input_value(&event)))
}

/// Text in an input, a text area or a select.
pub(crate) fn input_value(event: &InputEvent) -> String {
    let target = event.target();
    let value = target.and_then(|target| js_sys::Reflect::get(&target, &"value".into()).ok());
    value
        .and_then(|value| value.as_string())
        .unwrap_or_default()
}

/// Files in a file input.
pub(crate) fn chosen_files(input: &HtmlInputElement) -> Vec<File> {
    input.files().as_ref().map_or_default(listed_files)
}

/// Files in a list of the browser.
pub(crate) fn listed_files(files: &FileList) -> Vec<File> {
    (0..files.length()).filter_map(|at| files.get(at)).collect()
}

pub(crate) fn file_facts(file: &File) -> FileFacts {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a length is not negative, and a cast of any float saturates"
    )]
    let bytes = file.size() as u64;
    FileFacts {
        name: file.name(),
        bytes,
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct StepProps {
    pub(crate) number: u8,
    pub(crate) heading: AttrValue,
    pub(crate) children: Html,
}

/// A numbered step of the submit page.
#[component]
pub(crate) fn Step(props: &StepProps) -> Html {
    let id = format!("step-{}", props.number);
    html! {
        <section class="step" aria-labelledby={id.clone()}>
            <span class="step-number" aria-hidden="true">{ props.number }</span>
            <div>
                <h2 {id}>{ &props.heading }</h2>
                { props.children.clone() }
            </div>
        </section>
    }
}
