//! Revokes a submitter's key as stolen, and reports what is left for the admin to do.

use super::parse_key;
use crate::components::error::english_details;
use crate::components::short::short;
use crate::pages::admin::action::{Action, Field};
use crate::pages::admin::list::{Row, table, two_lines};
use crate::texts::Texts;
use shared::api::keys::{KeyRevocation, PendingNode, Publication, SetStolen};
use shared::api::routes::{self, Request};
use shared::ids::SubmitterKey;
use yew::prelude::*;

pub(super) fn revoke(texts: &Texts, key: SubmitterKey, subject: String) -> Action {
    Action::new(
        "revoke-stolen",
        texts.say("admin-revoke-stolen"),
        request(key),
    )
    .reports(report)
    .destroys(subject, texts.say("admin-revoke-stolen-effect"))
}

/// For a key that the list does not show.
pub(super) fn revoke_typed(texts: &Texts) -> Action {
    let verb = texts.say("admin-revoke-stolen-key");
    let fields = [Field::Text(texts.say("admin-key"), String::new())];
    let build = |texts: &Texts, [key]: &[String; 1]| Ok(request(parse_key(texts, key)?));
    Action::with_report("revoke-typed-key", verb, fields, build, report).destroys(
        texts.say("admin-key"),
        texts.say("admin-revoke-stolen-effect"),
    )
}

/// Repeats the revocation, which changes nothing, to get a new report.
pub(super) fn check(texts: &Texts, key: SubmitterKey) -> Action {
    Action::new(
        "check-stolen",
        texts.say("admin-stolen-check"),
        request(key),
    )
    .reports(report)
}

pub(super) fn undo(texts: &Texts, key: SubmitterKey, subject: String) -> Action {
    let request = routes::set_stolen(key, &SetStolen { stolen: false });
    Action::new("undo-stolen", texts.say("admin-stolen-undo"), request)
        .reports(report)
        .asks(subject, texts.say("admin-stolen-undo-effect"))
}

fn request(key: SubmitterKey) -> Request<KeyRevocation> {
    routes::set_stolen(key, &SetStolen { stolen: true })
}

fn report(texts: &Texts, revocation: KeyRevocation) -> Html {
    let KeyRevocation {
        key,
        stolen,
        cancelled,
        pending_nodes,
        published,
    } = revocation;
    let key = short(&key.to_string());
    let stopped = texts.say_with(
        "admin-stolen-stopped",
        [
            ("jobs", cancelled.jobs.into()),
            ("standing", cancelled.standing_jobs.into()),
            ("questions", cancelled.questions.into()),
        ],
    );

    html! {
        <div class="panel" id="stolen-report">
            if stolen {
                <p><strong>{ texts.say_with("admin-stolen-done", [("key", key.into())]) }</strong></p>
                <p>{ stopped }</p>
            } else {
                <p><strong>{ texts.say_with("admin-stolen-undone", [("key", key.into())]) }</strong></p>
            }
            if !pending_nodes.is_empty() {
                { pending(texts, &pending_nodes) }
            }
            if stolen && !published.is_empty() {
                { publications(texts, &published) }
            }
        </div>
    }
}

fn pending(texts: &Texts, nodes: &[PendingNode]) -> Html {
    let columns = [texts.say("admin-storage-node"), texts.say("admin-state")];
    let row = |node: &PendingNode| -> Row {
        let name = two_lines(node.name.clone(), node.url.clone());
        (
            node.name.clone(),
            vec![name, english_details(texts, &node.reason)],
        )
    };
    html! {
        <>
            <p class="problem">{ texts.say("admin-stolen-pending") }</p>
            { table("pending-nodes", &columns, String::new(), nodes.iter().map(row).collect()) }
        </>
    }
}

fn publications(texts: &Texts, published: &[Publication]) -> Html {
    let columns = [
        texts.say("admin-stolen-name"),
        texts.say("admin-stolen-removal"),
    ];
    let row = |Publication { kind, name }: &Publication| -> Row {
        let removal = match kind.as_str() {
            "public job" => texts.say("admin-stolen-job"),
            "project" => texts.say("admin-stolen-project"),
            "source" => texts.say("admin-stolen-source"),
            "program" => texts.say("admin-stolen-program"),
            _ => kind.clone(),
        };
        (
            format!("{kind} {name}"),
            vec![name.clone().into(), removal.into()],
        )
    };
    html! {
        <>
            <p>{ texts.say("admin-stolen-published") }</p>
            { table("still-published", &columns, String::new(), published.iter().map(row).collect()) }
        </>
    }
}
