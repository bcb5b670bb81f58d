//! The form that creates or edits a project, and the sending of an owner's changes.

use crate::browser;
use crate::components::audience::{Audience, Subject};
use crate::components::error::ErrorBox;
use crate::components::submit::input_value;
use crate::route::Route;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::requests::projects::UpdateProject;
use page_protocol::submit::{ErrorCode, PageError};
use shared::api::projects::{
    ChangeProject, MAX_NAME_CHARS, MAX_TITLE_CHARS, Project, ProjectTexts,
};
use shared::job::{MAX_BY_CHARS, MAX_PURPOSE_CHARS};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;
use yew_router::Routable as _;

#[derive(Properties, PartialEq)]
pub(crate) struct ProjectFormProps {
    /// `None` for a new project.
    #[prop_or_default]
    pub(crate) project: Option<Project>,
    /// Gets the project's name.
    pub(crate) on_saved: Callback<String>,
}

#[component]
pub(crate) fn ProjectForm(ProjectFormProps { project, on_saved }: &ProjectFormProps) -> Html {
    let texts = use_texts();
    let saved =
        |field: fn(&Project) -> &String| project.as_ref().map(field).cloned().unwrap_or_default();
    let (name, on_name) = use_field(saved(|project| &project.name));
    let (title, on_title) = use_field(saved(|project| &project.title));
    let (by, on_by) = use_field(saved(|project| &project.by));
    let (purpose, on_purpose) = use_field(saved(|project| &project.purpose));

    let (send, outcome) = use_change(name.clone(), on_saved.clone());
    // The outcome is about what was sent, and not about later edits.
    let is_edited = use_state_eq(|| false);
    let set_edited = is_edited.setter();
    let oninput = Callback::from(move |_: InputEvent| set_edited.set(true));
    let set_edited = is_edited.setter();
    let send = send.reform(move |change| {
        set_edited.set(false);
        change
    });

    let typed = ProjectTexts {
        title: title.trim().to_owned(),
        by: by.trim().to_owned(),
        purpose: purpose.trim().to_owned(),
    };
    let (change, verb) = match project {
        Some(_) => (ChangeProject::Edit(typed), texts.say("project-save")),
        None => (ChangeProject::Create(typed), texts.say("project-create")),
    };
    html! {
        <form class="panel prose" onsubmit={on_submit(&send, change)} {oninput}>
            <div class="field">
                <label for="project-title">{ texts.say("project-title") }</label>
                <input id="project-title" required=true maxlength={MAX_TITLE_CHARS.to_string()} value={title} oninput={on_title} />
            </div>
            <div class="field">
                <label for="project-purpose">{ texts.say("project-purpose") }</label>
                <textarea id="project-purpose" required=true rows="4" maxlength={MAX_PURPOSE_CHARS.to_string()} value={purpose} oninput={on_purpose} />
            </div>
            <div class="field">
                <label for="project-by">{ texts.say("submit-face-by") }</label>
                <input id="project-by" maxlength={MAX_BY_CHARS.to_string()} value={by} oninput={on_by} />
            </div>
            if project.is_none() {
                <div class="field">
                    <label for="project-name">{ texts.say("project-name") }</label>
                    <input id="project-name" required=true maxlength={MAX_NAME_CHARS.to_string()} pattern="[a-z0-9]+(-[a-z0-9]+)*"
                        autocapitalize="none" aria-describedby="project-name-note" value={name} oninput={on_name} />
                    <span id="project-name-note" class="note">{ texts.say("project-name-what") }</span>
                </div>
            }
            <Audience id="project-audience" of={Subject::Project} />
            <button id="save-project" class="primary">{ verb }</button>
            if !*is_edited {
                { outcome }
            }
        </form>
    }
}

/// The text of a field, and its handler. The field shows the server's text unless the user has typed
/// another one, so saving does not undo what was changed elsewhere in other fields.
#[hook]
fn use_field(saved: String) -> (String, Callback<InputEvent>) {
    let typed = use_state(|| None::<String>);
    let state = typed.clone();
    use_effect_with(saved.clone(), move |saved| {
        if state.as_deref().map(str::trim) == Some(saved.as_str()) {
            state.set(None);
        }
    });

    let setter = typed.setter();
    let oninput = Callback::from(move |event| setter.set(Some(input_value(&event))));
    ((*typed).clone().unwrap_or(saved), oninput)
}

pub(super) fn on_submit(
    send: &Callback<ChangeProject>,
    change: ChangeProject,
) -> Callback<SubmitEvent> {
    send.reform(move |event: SubmitEvent| {
        event.prevent_default();
        change.clone()
    })
}

/// Returns a callback that sends a change, and the outcome of the last one.
#[hook]
pub(super) fn use_change(
    name: String,
    on_saved: Callback<String>,
) -> (Callback<ChangeProject>, Html) {
    let (texts, submitter) = (use_texts(), use_submitter());
    let answer = use_state(|| None::<Result<(), PageError>>);
    let is_sending = use_mut_ref(|| false);
    let outcome = html! {
        <>
            <p class="note" role="status">
                if *is_sending.borrow() {
                    { texts.say("project-saving") }
                } else if *answer == Some(Ok(())) {
                    { texts.say("project-saved") }
                }
            </p>
            if let Some(Err(error)) = &*answer {
                <ErrorBox error={error.clone()} is_final=true />
                if error.code == ErrorCode::NotApproved {
                    <p><a href={Route::Submit.to_path()} target="_blank" rel="noopener">{ texts.say("project-ask") }</a></p>
                }
            }
        </>
    };
    let send = Callback::from(move |change| {
        // A double click must not post an update twice.
        if is_sending.replace(true) {
            return;
        }
        answer.set(None);
        // Losing the key means losing the project. The browser's answer changes nothing here.
        browser::ask_to_persist(|_| {});
        let (name, submitter, on_saved) = (name.clone(), submitter.clone(), on_saved.clone());
        let (answer, is_sending) = (answer.setter(), is_sending.clone());
        spawn_local(async move {
            let request = UpdateProject {
                name: name.clone(),
                change,
            };
            let result = submitter.call(&request).await;
            is_sending.replace(false);
            if result.is_ok() {
                on_saved.emit(name);
            }
            answer.set(Some(result));
        });
    });
    (send, outcome)
}
