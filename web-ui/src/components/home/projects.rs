//! Cards of the projects that have work.

use crate::api;
use crate::polling::use_polled_every;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use shared::api::projects::Project;
use shared::api::routes;
use yew::prelude::*;

/// Time between two requests for a list of projects, or of their jobs, ms.
pub(crate) const LIST_MS: u32 = 15_000;

/// Shows nothing if no project has work.
#[component]
pub(crate) fn WorkingProjects() -> Html {
    let texts = use_texts();
    let page = use_polled_every(LIST_MS, (), async |()| {
        api::json(&routes::projects().working(true).page_size(12))
            .await
            .ok()
    });
    html! {
        if let Some(page) = page.filter(|page| !page.items.is_empty()) {
            <section class="stack" id="projects" aria-labelledby="projects-heading">
                <div class="ends">
                    <h2 id="projects-heading">{ texts.say("home-projects-working") }</h2>
                    <PageLink to={Route::Projects}>{ texts.say("home-projects-all") }</PageLink>
                </div>
                <ul class="cards" role="list">{ page.items.iter().map(card).collect::<Html>() }</ul>
            </section>
        }
    }
}

pub(crate) fn card(project: &Project) -> Html {
    html! {
        <li key={project.name.as_str()} class="card">
            <div class="card-text as-written">
                <h3><PageLink to={Route::Project { name: project.name.clone() }} class="whole">{ &project.title }</PageLink></h3>
                <p class="clipped">{ &project.purpose }</p>
                <p class="note">{ &project.by }</p>
            </div>
        </li>
    }
}
