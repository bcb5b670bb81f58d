//! Projects, which an admin can take down, and the sites that may show them.

use super::action::{Action, Admin, Field, use_admin};
use super::list::{section, two_lines, use_list};
use crate::components::short::short;
use crate::texts::{Texts, use_texts};
use shared::api::embedding::AllowOrigin;
use shared::api::projects::Project;
use shared::api::public::Hide;
use shared::api::routes;
use yew::prelude::*;

#[component]
pub(super) fn Projects() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let list = use_list(routes::all_projects());
    let columns = [
        texts.say("entry-name"),
        texts.say("project-title"),
        texts.say("project-sites"),
        texts.say("admin-actions"),
    ];
    let table = list.table("projects", &columns, texts.say("project-none"), |project| {
        let (name, hidden) = (project.name.clone(), !project.hidden);
        let request = routes::hide_project(&name, &Hide { hidden });
        let action = if hidden {
            Action::new("take-down", texts.say("project-take-down"), request).asks(name.clone(), texts.say("project-take-down-effect"))
        } else {
            Action::new("restore", texts.say("project-restore"), request)
        };
        let cells = vec![
            two_lines(name.clone(), short(&project.owner_key.to_string())),
            html! { <span class="as-written">{ two_lines(project.title.clone(), project.purpose.clone()) }</span> },
            origins(&texts, &admin, project),
            admin.buttons([Some(allow(&texts, project)), Some(action)]),
        ];
        (name, cells)
    });
    section("projects-heading", texts.say("home-projects"), table)
}

fn allow(texts: &Texts, project: &Project) -> Action {
    let name = project.name.clone();
    let field = Field::Text(texts.say("project-site-origin"), "https://".to_owned());
    let build = move |_: &Texts, [origin]: &[String; 1]| {
        let body = AllowOrigin {
            origin: origin.clone(),
            allowed: true,
        };
        Ok(routes::allow_origin(&name, &body))
    };
    Action::with_fields(
        "allow-origin",
        texts.say("project-site-allow"),
        [field],
        build,
    )
    .asks(project.name.clone(), texts.say("project-site-allow-effect"))
}

/// The allowed origins, each with the button that removes it.
fn origins(texts: &Texts, admin: &Admin, project: &Project) -> Html {
    if project.origins.is_empty() {
        return html! { <span class="note">{ texts.say("project-sites-none") }</span> };
    }

    let remove = |origin: &String| {
        let body = AllowOrigin {
            origin: origin.clone(),
            allowed: false,
        };
        let request = routes::allow_origin(&project.name, &body);
        Action::new("remove-origin", texts.say("project-site-remove"), request)
            .asks(origin.clone(), texts.say("project-site-remove-effect"))
    };
    html! {
        <div class="tight">
            for origin in &project.origins {
                <div key={origin.as_str()} class="row"><code class="origin">{ origin }</code>{ admin.button(remove(origin)) }</div>
            }
        </div>
    }
}
