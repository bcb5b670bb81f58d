//! Preview of the split: the number of tasks, and how the first one begins.

use super::PartProps;
use super::convert::Convert;
use super::input_notes::{note_class, note_words};
use super::secrets::DraftSecrets;
use super::time::sizing_note;
use crate::components::bytes::bytes;
use crate::components::error::{ErrorBox, error_sentence};
use crate::components::object_url::use_image_url;
use crate::polling::use_task;
use crate::submitter::form::Form;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::form::PreviewPicture;
use page_protocol::submit::{ErrorCode, InputDraft, PageError, SplitFacts};
use web_sys::Blob;
use yew::prelude::*;

/// The number of tasks, progress of counting them, or why there are none.
#[component]
pub(super) fn Preview(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let body = if let Some(split) = &form.split {
        tasks(&texts, form, split)
    } else if !form.secrets.is_empty() {
        html! { <DraftSecrets form={form.clone()} /> }
    } else if let Some((done, total)) = form.preparing {
        let said = texts.say_with(
            "submit-preview-progress",
            [
                ("done", bytes(&texts, done).into()),
                ("total", bytes(&texts, total).into()),
            ],
        );
        html! {
            <div>
                <label for="cutting">{ said }</label>
                <progress id="cutting" max={total.to_string()} value={done.to_string()} />
            </div>
        }
    } else if let Some(error) = form.error.clone().filter(|error| !error.is_missing()) {
        if is_wrong_arg(&error) {
            // The field says what to enter.
            html! { <p role="alert" class="problem">{ missing_input(&texts, form) }</p> }
        } else {
            html! { <ErrorBox {error} /> }
        }
    } else if form.is_being_checked() {
        html! { <p class="note" role="status">{ missing_input(&texts, form) }</p> }
    } else {
        html! { if !form.has_draft() { <p class="note">{ texts.say("submit-no-data") }</p> } }
    };
    html! {
        <div id="tasks" class="stack">
            <div class="tight">{ body }</div>
            <Convert form={form.clone()} />
        </div>
    }
}

/// Why there are no tasks yet.
pub(super) fn missing_input(texts: &Texts, form: &Form) -> String {
    if !form.secrets.is_empty() {
        return texts.say("secrets-lacks");
    }
    let Some(error) = &form.error else {
        return if form.is_being_checked() {
            texts.say("submit-preview-working")
        } else {
            texts.say("submit-lacks-program")
        };
    };
    match (error.code, &error.arg) {
        (ErrorCode::NoInput, _) if form.draft.input == InputDraft::Parameters => {
            texts.say("submit-lacks-parameters")
        }
        (ErrorCode::NoInput, _) if form.input_from.is_some() => texts.say("submit-lacks-result"),
        (ErrorCode::NoInput, _) => texts.say("submit-lacks-data"),
        (ErrorCode::NoArg, Some(name)) => {
            let label = label(texts, form, name);
            texts.say_with("submit-lacks-arg", [("name", label.into())])
        }
        (ErrorCode::Args, Some(name)) => {
            let label = label(texts, form, name);
            texts.say_with("submit-wrong-arg", [("name", label.into())])
        }
        (ErrorCode::NoArg, None) => texts.say("submit-lacks-function"),
        (ErrorCode::Policy, _) if form.draft.policy_source().is_some() => texts.say("policy-lacks"),
        (code, _) => error_sentence(texts, code),
    }
}

fn is_wrong_arg(error: &PageError) -> bool {
    error.code == ErrorCode::Args && error.arg.is_some()
}

/// What the form calls an argument of the program. A tool has one field for all of them.
fn label(texts: &Texts, form: &Form, arg: &str) -> String {
    match form.program.as_deref() {
        Some(program) if program.takes_plain_args => texts.say("submit-command"),
        Some(program) => program.label_in(texts.language().tag(), arg).to_owned(),
        None => arg.to_owned(),
    }
}

fn tasks(texts: &Texts, form: &Form, split: &SplitFacts) -> Html {
    html! {
        <>
            <p role="status" id="task-count">
                <strong>{ texts.say_with("submit-preview-tasks", [("count", split.task_count.into())]) }</strong>
                if split.total_bytes > 0 {
                    { texts.say_with("submit-preview-bytes", [
                        ("total", bytes(texts, split.total_bytes).into()),
                        ("longest", bytes(texts, split.longest_bytes).into()),
                    ]) }
                }
                if let Some(source) = &split.source {
                    { " " }<code id="version">{ source }</code>
                }
            </p>
            { sizing_note(texts, split) }
            { for split.notes.iter().map(|note| html! {
                <p class={note_class(note)}>{ note_words(texts, note) }</p>
            }) }
            // A range has no input bytes to show, and a table has its own preview.
            if let Some(first) = split.first.first().filter(|_| split.total_bytes > 0 && split.first_rows.is_none()) {
                { first_task(texts, form, &first.beginning) }
            }
        </>
    }
}

/// How the first task begins. Of a picture or another binary file, only the name is shown.
fn first_task(texts: &Texts, form: &Form, beginning: &str) -> Html {
    if !is_binary(beginning) {
        return html! {
            <>
                <p class="note">{ texts.say("submit-preview-first") }</p>
                <pre tabindex="0" class="first-tasks"><code>{ beginning }</code></pre>
            </>
        };
    }
    // In a job with files, the worker puts the task's label on a line above its data.
    let has_label = form.draft.has_files() && matches!(form.draft.input, InputDraft::Files { .. });
    let label = beginning.lines().next().filter(|_| has_label);
    html! {
        <p id="first-is-binary" class="note chosen-file">
            { texts.say("submit-preview-binary") }
            if let Some(label) = label {
                { " " }<code>{ label }</code>
            }
        </p>
    }
}

/// Whether it has control characters that text files lack. Invalid UTF-8 does not count: text in
/// an old encoding must be shown, so that the user can convert it.
fn is_binary(beginning: &str) -> bool {
    let is_in_text = |byte: u8| byte >= b' ' || b"\t\n\r\x0c\x1b".contains(&byte);
    !beginning.bytes().all(is_in_text)
}

#[derive(Clone)]
enum PictureState {
    Drawing,
    Drawn(Blob),
    /// The settings are wrong, or the program has failed.
    Missing,
}

/// A small picture of the draft, drawn in this browser. If the program fails to draw one, the test
/// of the first task says why.
#[component]
pub(super) fn PicturePreview(PartProps { form }: &PartProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let picture = use_state(|| PictureState::Drawing);
    let task = use_task();
    // The picture stays while the user types a title.
    let shown = (
        form.draft.program.clone(),
        form.draft.args.clone(),
        form.draft.seed.clone(),
    );
    let drawn = use_mut_ref(|| None);
    let setter = picture.setter();
    use_effect_with(
        (shown, form.split.is_some(), form.is_blocked()),
        move |(shown, is_prepared, is_wrong)| {
            if *is_wrong {
                drawn.take();
                task.cancel();
                setter.set(PictureState::Missing);
            } else if *is_prepared && drawn.replace(Some(shown.clone())).as_ref() != Some(shown) {
                setter.set(PictureState::Drawing);
                let call = submitter.call(&PreviewPicture);
                task.start(async move {
                    match call.await {
                        Ok(Some(picture)) => setter.set(PictureState::Drawn(picture.0)),
                        // The user has changed the draft meanwhile.
                        Err(error) if error.code == ErrorCode::Stopped => {}
                        Ok(None) | Err(_) => setter.set(PictureState::Missing),
                    }
                });
            }
        },
    );
    let (blob, instead) = match &*picture {
        PictureState::Drawing => (None, texts.say("submit-picture-drawing")),
        PictureState::Drawn(blob) => (Some(blob), String::new()),
        PictureState::Missing => (None, texts.say("submit-picture-missing")),
    };
    let url = use_image_url(blob, "image/png");
    // The frame is always there, so that the form does not jump.
    html! {
        <figure class="small-picture">
            <div class="picture">
                if let Some(url) = url {
                    <img id="picture-preview" src={url} alt={texts.say("submit-picture-preview")} />
                } else {
                    <p class="note">{ instead }</p>
                }
            </div>
            <figcaption class="note">{ texts.say("submit-picture-preview-what") }</figcaption>
        </figure>
    }
}

#[cfg(test)]
mod tests {
    use super::is_binary;

    #[test]
    fn pictures_are_binary_and_text_in_an_old_encoding_is_not() {
        let is_file_binary = |bytes: &[u8]| is_binary(&String::from_utf8_lossy(bytes));
        assert!(is_file_binary(b"\xff\xd8\xff\xe0\0\x10JFIF"));
        assert!(is_file_binary(b"\x89PNG\r\n\x1a\n"));
        assert!(!is_file_binary(b"M\xfcnchen\t7\r\n"));
        assert!(!is_file_binary(b"\x1b[1ma log in colours\n"));
    }
}
