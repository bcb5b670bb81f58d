//! Who may use which route. Every kind of caller tries every route, over private things in every
//! state, and only those whom `shared::api::routes` names get an answer. A new route needs a
//! request in `table`.

mod row;
mod table;
mod world;

use super::route_table::documented_routes;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use reqwest::Method;
use row::{GUESTS, Row, name_of};
use serde_json::{Value, json};
use shared::api::routes::Who;
use std::collections::BTreeSet;
use tests::user::TestUser;
use world::{Caller, MARK, World};

/// Statuses that refuse a caller.
const REFUSALS: [u16; 4] = [401, 403, 404, 410];

/// Those who see all of the owner's things.
const OWN: [Caller; 3] = [Caller::Owner, Caller::JobsRead, Caller::Admin];

/// Sends the request of a row. Returns the status, and whether the answer has anything private.
async fn send(user: &TestUser, row: &Row) -> (u16, bool) {
    let ask = user.ask_target(row.route.method.parse().unwrap(), &row.target);
    // Requests from the server's own machine may do more.
    let ask = ask.header("via", "1.1 proxy");
    let ask = match &row.body {
        Value::Null => ask,
        Value::String(bytes) => ask.body("application/octet-stream", bytes.as_bytes()),
        json => ask.json(json),
    };
    let answer = ask.begin().await;
    let status = answer.status().as_u16();
    if status == 200 && row.route.answer.starts_with("Events") {
        return (status, false);
    }
    let body = answer.bytes().await.unwrap();
    let body = String::from_utf8_lossy(&body);
    // These jobs have no picture and no proof. A caller who is told so has been let in.
    if status == 404
        && name_of(row.route).starts_with("GET jobs/")
        && !body.contains("no such job,")
    {
        return (204, false);
    }
    (
        status,
        body.contains(MARK) || body.contains(&STANDARD.encode(MARK)),
    )
}

/// Every route has requests, and each kind of caller that it names is let in by one of them.
fn assert_covers_all_routes(rows: &[Row]) {
    for route in documented_routes() {
        let tried = || rows.iter().filter(|row| row.route == route);
        assert!(tried().next().is_some(), "no request tries {route:?}");

        for who in route.callers {
            let callers = row::callers(*who);
            let admits = |row: &Row| {
                let is_invited = !GUESTS.contains(who) || row.guests.contains(who);
                is_invited && callers.iter().any(|caller| row.allowed.contains(caller))
            };
            assert!(
                callers.is_empty() || tried().any(admits),
                "no request lets {who:?} into {route:?}"
            );
        }
    }
}

#[tokio::test]
async fn every_route_answers_only_those_whom_its_row_names() {
    let world = Box::pin(World::new()).await;
    let rows = table::rows(&world);
    assert_covers_all_routes(&rows);

    let mut faults = Vec::new();
    let mut revealing = BTreeSet::new();
    for row in &rows {
        // The others come first, while there is still something to change.
        let mut callers: Vec<_> = world.callers.iter().collect();
        callers.sort_by_key(|(caller, _)| row.allowed.contains(caller));
        for (caller, user) in callers {
            let (status, is_private) = send(user, row).await;
            let is_allowed = row.allowed.contains(caller);
            let is_right = if is_allowed {
                status < 300 || row.otherwise.contains(&status)
            } else {
                // 422: the body is signed by another key than the request.
                REFUSALS.contains(&status) && !row.otherwise.contains(&status)
                    || status == 422 && row.is_signed
            };
            // Where strangers get an answer, it has nothing private for them.
            let is_open =
                row.allowed.contains(&Caller::OtherKey) && !row.guests.contains(&Who::Visitor);
            let may_know = is_allowed && (!is_open || OWN.contains(caller));
            if !is_right || is_private && !may_know {
                let route = name_of(row.route);
                let state = &row.state;
                faults.push(format!(
                    "{route} ({state}): {status} for {caller:?}, private: {is_private}"
                ));
            }
            if is_private {
                revealing.insert(name_of(row.route));
            }
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
    for route in ["GET jobs", "GET jobs/{id}/results", "GET blobs/{sha256}"] {
        assert!(
            revealing.contains(route),
            "the mark is not found in {route}"
        );
    }
}

#[tokio::test]
async fn a_stolen_key_and_its_links_get_no_more_than_a_visitor_on_any_route() {
    let world = Box::pin(World::new()).await;
    let rows = table::rows(&world);
    let user = |caller| &world.callers[&caller];
    let stolen = [Caller::Owner, Caller::Reader];
    for caller in stolen {
        let path = format!("admin/keys/{}/stolen", user(caller).key());
        let revoke = user(Caller::Admin).ask(Method::PUT, &path);
        revoke
            .json(&json!({"stolen": true}))
            .send()
            .await
            .ok::<Value>();
    }

    let mut faults = Vec::new();
    for row in &rows {
        let mut check = |caller, (status, is_private): (u16, bool), is_right: bool| {
            if !is_right {
                let route = name_of(row.route);
                let state = &row.state;
                faults.push(format!(
                    "{route} ({state}): {status} for {caller:?}, private: {is_private}"
                ));
            }
        };
        let for_visitor = send(user(Caller::Nobody), row).await;
        for caller in [&stolen[..], &[Caller::Link, Caller::InputsLink]].concat() {
            let answer @ (status, is_private) = send(user(caller), row).await;
            let was_its_right =
                row.allowed.contains(&caller) && !row.allowed.contains(&Caller::Nobody);
            let is_right = if was_its_right && stolen.contains(&caller) {
                status == 403
            } else {
                answer == for_visitor || REFUSALS.contains(&status) && !is_private
            };
            check(caller, answer, is_right);
        }
        // Nobody else can hand in what the thief has signed either.
        for caller in row.allowed.iter().filter(|_| row.is_for_owner) {
            // Uploads of a key are its own, whatever the query says.
            if *caller != Caller::OtherKey || !row.route.path.starts_with("blobs") {
                let answer = send(user(*caller), row).await;
                check(*caller, answer, answer.0 == 403);
            }
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");

    // The owner's data and project are still there.
    let results = format!("jobs/{}/results", world.jobs["shared"]);
    assert_eq!(user(Caller::Admin).get(&results).await.status, 200);
    assert_eq!(user(Caller::Nobody).get("projects/owls").await.status, 200);
}
