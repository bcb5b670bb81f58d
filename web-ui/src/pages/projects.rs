//! The list of projects, and the form for a new one.

use super::project::card_list::use_card_list;
use super::project::form::ProjectForm;
use crate::components::home::projects::card;
use crate::route::Route;
use crate::shell::page_title::PageTitle;
use crate::texts::use_texts;
use shared::api::routes;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

#[component]
pub(crate) fn ProjectsPage() -> Html {
    let texts = use_texts();
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let on_saved = Callback::from(move |name| navigator.push(&Route::Project { name }));
    let heading = texts.say("home-projects-all");
    let request = routes::projects().page_size(24);
    let list = use_card_list("projects", heading, request, |_, one| card(one));
    html! {
        <>
            <header class="page-head tight">
                <PageTitle text={texts.say("home-projects")} />
                <p class="lead">{ texts.say("project-lead") }</p>
            </header>
            <details id="new-project">
                <summary>{ texts.say("project-new") }</summary>
                <ProjectForm {on_saved} />
            </details>
            { list }
        </>
    }
}
