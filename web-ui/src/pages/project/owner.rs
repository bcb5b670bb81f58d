//! What only the owner of a project sees: its risk, and the forms that change it.

use super::form::{ProjectForm, on_submit, use_change};
use super::handover::{Accept, Offer};
use crate::components::audience::{Audience, Subject};
use crate::components::confirm::Confirm;
use crate::components::job::key_notice::KeyNotice;
use crate::components::submit::key::use_key;
use crate::components::submit::store_input;
use crate::polling::use_polled;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::projects::GetProjectRisk;
use shared::api::nodes::ProjectRisk;
use shared::api::projects::{ChangeProject, MAX_UPDATE_CHARS, ProjectView};
use std::rc::Rc;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

#[derive(Properties, PartialEq)]
pub(super) struct OwnerProps {
    pub(super) view: Rc<ProjectView>,
    pub(super) on_saved: Callback<String>,
}

/// Shows other keys only an offer to take the project over. Starts the submitter worker.
#[component]
pub(super) fn Owner(OwnerProps { view, on_saved }: &OwnerProps) -> Html {
    let (texts, submitter, project) = (use_texts(), use_submitter(), &view.project);
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let key = use_key().key;
    let has_offer = key
        .as_ref()
        .is_some_and(|facts| Some(facts.key) == project.offered_to);
    let facts = key.filter(|facts| facts.key == project.owner_key);
    let owned = facts.as_ref().map(|_| project.name.clone());
    let risk = use_polled(owned, async move |name: Option<String>| {
        let request = GetProjectRisk { name: name? };
        Some(submitter.call(&request).await.ok())
    });
    let text = use_state(String::new);
    let typed = text.setter();
    let on_posted = on_saved.reform(move |name| {
        typed.set(String::new());
        name
    });
    let on_deleted = Callback::from(move |_| navigator.push(&Route::Projects));
    let (post, posted) = use_change(project.name.clone(), on_posted);
    let (remove, removed) = use_change(project.name.clone(), on_saved.clone());
    let (delete, deleted) = use_change(project.name.clone(), on_deleted);
    if has_offer {
        return html! { <Accept project={project.clone()} {on_saved} /> };
    }
    let Some(facts) = facts else {
        return Html::default();
    };
    let query = (
        AttrValue::from("project"),
        AttrValue::from(project.name.clone()),
    );
    let on_remove =
        |number| remove.reform(move |_: MouseEvent| ChangeProject::RemoveUpdate(number));
    html! {
        <section class="panel" id="owner">
            <div class="ends">
                <h2>{ texts.say("project-yours") }</h2>
                <PageLink to={Route::Submit} query={Some(query)} class="button primary">{ texts.say("project-add-job") }</PageLink>
            </div>
            <KeyNotice {facts} why={texts.say("project-key-why")} />
            if let Some(at) = view.deadline_ms {
                <p id="project-dates">{ texts.say_with("project-deadline", [("time", texts.time(at).into())]) }</p>
            } else if let Some(at) = view.kept_until_ms {
                <p id="project-dates">{ texts.say_with("project-kept-until", [("time", texts.time(at).into())]) }</p>
            }
            <form class="field prose" onsubmit={on_submit(&post, ChangeProject::AddUpdate(text.trim().to_owned()))}>
                <label for="update">{ texts.say("project-update") }</label>
                <textarea id="update" required=true rows="2" maxlength={MAX_UPDATE_CHARS.to_string()} value={(*text).clone()} oninput={store_input(&text)} />
                <Audience id="update-audience" of={Subject::Project} />
                <p><button id="post-update">{ texts.say("project-update-post") }</button></p>
                { posted }
            </form>
            <details id="edit-project">
                <summary>{ texts.say("project-edit") }</summary>
                <ProjectForm project={project.clone()} {on_saved} />
                <ul class="lines prose" role="list">
                    for update in &view.updates {
                        <li key={update.number} class="ends">
                            <span class="clipped as-written">{ &update.text }</span>
                            <Confirm id={format!("remove-update-{}", update.number)} label={texts.say("project-update-remove")}
                                question={texts.say("project-update-remove-question")} effect={texts.say("project-update-remove-effect")}
                                yes={texts.say("project-update-remove-yes")} no={texts.say("project-update-remove-no")} on_confirm={on_remove(update.number)} />
                        </li>
                    }
                </ul>
                { removed }
            </details>
            <Offer project={project.clone()} {on_saved} />
            <details id="delete-project">
                <summary>{ texts.say("project-delete") }</summary>
                <form class="stack" onsubmit={on_submit(&delete, ChangeProject::Delete {})}>
                    <p>{ texts.say("project-delete-what") }</p>
                    <button class="danger">{ texts.say("project-delete-now") }</button>
                    { deleted }
                </form>
            </details>
            if let Some(risk) = risk.flatten() {
                <h3>{ texts.say("project-risk") }</h3>
                <p id="risk">{ risk_sentence(&texts, risk) }</p>
            }
        </section>
    }
}

fn risk_sentence(texts: &Texts, risk: ProjectRisk) -> String {
    let (Some(standard), Some(strict)) = (risk.wrong(3), risk.wrong(7)) else {
        return texts.say("project-risk-nobody");
    };
    // Rounded up, so that a small risk never reads as none.
    let percent = |share: f64| texts.significant((share * 1e3 - 1e-9).ceil() / 10.0);
    texts.say_with(
        "project-risk-is",
        [
            ("count", risk.volunteers.into()),
            ("networks", risk.networks.into()),
            ("liars", percent(risk.liars()).into()),
            ("standard", percent(standard).into()),
            ("strict", percent(strict).into()),
        ],
    )
}
