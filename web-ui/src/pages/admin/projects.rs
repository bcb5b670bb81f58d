//! Projects, which an admin can take down.

use super::action::{Action, use_admin};
use super::list::{section, two_lines, use_list};
use crate::components::short::short;
use crate::texts::use_texts;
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
            admin.buttons([Some(action)]),
        ];
        (name, cells)
    });
    section("projects-heading", texts.say("home-projects"), table)
}
