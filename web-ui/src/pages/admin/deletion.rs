//! Deleting data, and the report of where it still is.

use super::action::{Action, use_admin};
use super::list::{section, show, table, two_lines, use_list, use_read};
use crate::components::bytes::bytes;
use crate::components::icon::{IconName, state_mark};
use crate::components::short::{short, short_id};
use crate::pages::jobs::search::SearchField;
use crate::texts::{Texts, use_texts};
use shared::api::deletions::{Place, PlaceState, Target};
use shared::api::routes;
use yew::prelude::*;

/// Time between two requests for a report, ms.
const REPORT_MS: u32 = 2_000;

/// `effect` says what is deleted.
pub(super) fn delete(texts: &Texts, target: &Target, subject: String, effect: &str) -> Action {
    let request = routes::delete(target);
    let effect = format!("{effect} {}", texts.say("admin-delete-effect"));
    Action::with_report(
        "delete",
        texts.say("admin-delete"),
        [],
        move |_, _| Ok(request.clone()),
        |_, deletion| html! { <Report number={deletion.id.to_string()} /> },
    )
    .destroys(subject, effect)
}

/// Published data, and earlier deletions. Jobs and keys are deleted in their own lists.
#[component]
pub(super) fn Sources() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let (wanted, number) = (use_state(String::new), use_state(String::new));
    let list = use_list(routes::sources().search(wanted.as_str()));
    let columns = [
        texts.say("admin-data"),
        texts.say("admin-owner"),
        texts.say("admin-stored"),
        texts.say("admin-actions"),
    ];
    let table = list.table("sources", &columns, texts.say("admin-no-data"), |source| {
        let (version, owner) = (&source.version, short(&source.owner_key.to_string()));
        let effect = texts.say_with(
            "admin-delete-source-effect",
            [
                ("owner", owner.as_str().into()),
                ("version", source.newest.into()),
                ("jobs", source.jobs.into()),
            ],
        );
        let delete = delete(
            &texts,
            &Target::Source(version.name.clone()),
            version.name.clone(),
            &effect,
        );
        let cells = vec![
            two_lines(version.name.clone(), version.title.clone()),
            owner.into(),
            bytes(&texts, version.bytes).into(),
            admin.buttons([Some(delete)]),
        ];
        (version.name.clone(), cells)
    });
    let (search, find) = (wanted.setter(), number.setter());
    let on_search = use_callback((), move |text, ()| search.set(text));
    let on_number = use_callback((), move |text, ()| find.set(text));
    let data = html! {
        <>
            <p>{ texts.say("admin-deletion-where") }</p>
            <SearchField id="find-source" label={texts.say("admin-data")} value={(*wanted).clone()} {on_search} />
            { table }
        </>
    };
    let earlier = html! {
        <>
            <SearchField id="find-deletion" label={texts.say("admin-deletion-number")} value={(*number).clone()} on_search={on_number} />
            if !number.is_empty() {
                <Report number={(*number).clone()} />
            }
        </>
    };
    html! {
        <>
            { section("deletion-heading", texts.say("admin-deletion"), data) }
            { section("earlier-heading", texts.say("admin-deletion-earlier"), earlier) }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct ReportProps {
    number: String,
}

#[component]
fn Report(ReportProps { number }: &ReportProps) -> Html {
    let texts = use_texts();
    let read = use_read(routes::deletion(number), REPORT_MS);
    show(&texts, read, |deletion| {
        let what = match &deletion.target {
            None => texts.say("common-unknown"),
            Some(Target::Job(id)) => format!("{} {}", texts.say("admin-job"), short_id(*id)),
            Some(Target::Source(name)) => format!("{} {name}", texts.say("admin-data")),
            Some(Target::Key(key)) => {
                format!("{} {}", texts.say("admin-key"), short(&key.to_string()))
            }
        };
        let columns = [texts.say("admin-place"), texts.say("admin-state")];
        let holders: Vec<_> = deletion
            .still_used_by
            .iter()
            .map(|holder| format!("{} {}", holder.kind, holder.name))
            .collect();
        let results: Vec<_> = deletion.results_of.iter().map(|id| short_id(*id)).collect();
        html! {
            <div class="panel deletion" data-done={deletion.is_done().to_string()}>
                <p><strong>{ texts.say_with("admin-deletion-of", [("number", deletion.id.to_string().into()), ("what", what.into())]) }</strong></p>
                { table("places", &columns, String::new(), deletion.places.iter().map(|one| place(&texts, one)).collect()) }
                if !holders.is_empty() {
                    <p>{ texts.say_with("admin-still-used", [("list", holders.join(", ").into())]) }</p>
                }
                if !results.is_empty() {
                    <p>{ texts.say_with("admin-results-stay", [("list", results.join(", ").into())]) }</p>
                }
            </div>
        }
    })
}

fn place(texts: &Texts, place: &Place) -> super::list::Row {
    let name = match &place.storage_node {
        Some(node) => format!("{} {node}", texts.say("admin-storage-node")),
        None => texts.say("admin-coordinator"),
    };
    let (icon, words) = match place.state {
        PlaceState::Deleting => (IconName::Doing, texts.say("admin-deleting")),
        PlaceState::Waiting => (IconName::Waiting, texts.say("admin-deletion-waits")),
        PlaceState::Deleted => (IconName::Done, texts.say("admin-deleted-fragments")),
        PlaceState::Erased => (IconName::Done, texts.say("admin-erased")),
        PlaceState::Unknown => (IconName::Waiting, texts.say("common-unknown")),
    };
    (
        place.storage_node.clone().unwrap_or_default(),
        vec![
            name.into(),
            two_lines(
                state_mark(icon, &words),
                place.detail.clone().unwrap_or_default(),
            ),
        ],
    )
}
