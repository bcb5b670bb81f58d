//! Submitters: their requests to post, what they use, and their quotas.

mod stolen;

use super::action::{Action, Field, use_admin};
use super::deletion::delete;
use super::list::{OFTEN_MS, section, show, table, two_lines, use_list, use_read};
use crate::components::bytes::bytes;
use crate::components::compute::counts::as_number;
use crate::components::days::{days, optional_days};
use crate::components::fuel::instructions;
use crate::components::short::short;
use crate::texts::{Texts, use_texts};
use shared::api::deletions::Target;
use shared::api::keys::{ApproveKey, ApprovedKey, PostingRequest};
use shared::api::quotas::{Limit, SetQuota, Used};
use shared::api::routes::{self, Request};
use shared::ids::SubmitterKey;
use submitter_core::job_request;
use yew::prelude::*;

#[component]
pub(super) fn Requests() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let read = use_read(routes::posting_requests(), OFTEN_MS);
    let columns = [
        texts.say("admin-request-note"),
        texts.say("admin-when"),
        texts.say("admin-actions"),
    ];
    let row = |request: &PostingRequest| {
        let PostingRequest {
            key,
            note,
            asked_at_ms,
        } = request.clone();
        let decline = Action::new(
            "decline",
            texts.say("admin-decline"),
            routes::decline_posting(key),
        );
        let actions = admin.buttons([
            Some(approve(texts.say("admin-approve"), key)),
            Some(approve_for_days(&texts, key, &note)),
            Some(decline),
        ]);
        (
            key.to_string(),
            vec![
                two_lines(note, short(&key.to_string())),
                texts.time(asked_at_ms).into(),
                actions,
            ],
        )
    };
    let content = show(&texts, read, |page| {
        table(
            "requests",
            &columns,
            texts.say("admin-no-requests"),
            page.items.iter().map(row).collect(),
        )
    });
    section("requests-heading", texts.say("admin-requests"), content)
}

/// With an empty note the key keeps its own. Without days the approval has no time limit.
fn approval(key: SubmitterKey, note: &str, expires_in_days: Option<u32>) -> Request<ApprovedKey> {
    routes::approve_key(&ApproveKey {
        key,
        note: note.to_owned(),
        expires_in_days,
        permanent: expires_in_days.is_none(),
    })
}

fn approve(verb: String, key: SubmitterKey) -> Action {
    Action::new("approve", verb, approval(key, "", None))
}

/// Also sets a new end for a key that is approved.
fn approve_for_days(texts: &Texts, key: SubmitterKey, note: &str) -> Action {
    let subject = format!("{} {note}", short(&key.to_string()));
    let fields = [Field::Text(texts.say("admin-approve-days"), "30".into())];
    let verb = texts.say("admin-approve-for");
    Action::with_fields("approve-for-days", verb, fields, move |texts, [typed]| {
        Ok(approval(key, "", Some(days(texts, typed)?)))
    })
    .asks(subject, texts.say("admin-approve-for-effect"))
}

/// The note of a key, and until when it is approved.
fn note_with_expiry(texts: &Texts, key: &ApprovedKey) -> String {
    let state = match (is_approved(key), key.expires_at_ms) {
        _ if key.stolen => texts.say("admin-stolen"),
        (true, None) => return key.note.clone(),
        (false, None) => texts.say("admin-not-approved"),
        (true, Some(at)) => {
            texts.say_with("admin-approved-until", [("time", texts.time(at).into())])
        }
        (false, Some(at)) => {
            texts.say_with("admin-approval-expired", [("time", texts.time(at).into())])
        }
    };
    if key.note.is_empty() {
        state
    } else {
        format!("{} · {state}", key.note)
    }
}

#[component]
pub(super) fn Keys() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let list = use_list(routes::keys().all(true).usage(true));
    let columns = [
        texts.say("admin-key"),
        texts.say("admin-stored"),
        texts.say("admin-waiting-tasks"),
        texts.say("admin-fuel"),
        texts.say("admin-actions"),
    ];
    let table = list.table("keys", &columns, texts.say("admin-no-keys"), |key| {
        let (used, quota) = key.usage.map_or_default(|usage| (usage.used, usage.quota));
        let cell = |used: u64, most: Option<u64>, words: fn(&Texts, u64) -> String| {
            let most = most.map_or_else(
                || texts.say("admin-no-limit"),
                |most| texts.say_with("admin-at-most", [("most", words(&texts, most).into())]),
            );
            two_lines(words(&texts, used), most)
        };
        let note = note_with_expiry(&texts, key);
        let cells = vec![
            two_lines(short(&key.key.to_string()), note),
            cell(used.stored_bytes, quota.stored_bytes, bytes),
            cell(used.waiting_tasks, quota.waiting_tasks, |texts, count| {
                texts.number(as_number(count))
            }),
            cell(used.fuel_today, quota.fuel_per_day, instructions),
            admin.buttons(actions(&texts, key, used).into_iter().map(Some)),
        ];
        (key.key.to_string(), cells)
    });
    let fields = [
        Field::Text(texts.say("admin-key"), String::new()),
        Field::Text(texts.say("admin-key-note"), String::new()),
        Field::Text(texts.say("admin-days"), String::new()),
    ];
    let verb = texts.say("admin-approve-key");
    let add = Action::with_fields("add-key", verb, fields, |texts, [key, note, typed]| {
        let key = parse_key(texts, key)?;
        Ok(approval(key, note, optional_days(texts, typed)?))
    })
    .asks(texts.say("admin-key"), texts.say("admin-approve-effect"));
    let buttons = admin.buttons([Some(add), Some(stolen::revoke_typed(&texts))]);
    html! {
        <>
            <Requests />
            { section("keys-heading", texts.say("admin-use"), html! { <>{ table }{ buttons }</> }) }
        </>
    }
}

fn parse_key(texts: &Texts, text: &str) -> Result<SubmitterKey, String> {
    text.parse().map_err(|_| texts.say("data-wrong-key"))
}

const fn is_approved(key: &ApprovedKey) -> bool {
    key.approved_at_ms.0 > 0
}

fn quota(texts: &Texts, key: SubmitterKey, subject: String) -> Action {
    let field = |label| Field::Text(label, String::new());
    let fields = [
        field(texts.say("admin-stored")),
        field(texts.say("admin-waiting-tasks")),
        field(texts.say("admin-fuel")),
    ];
    let build = move |texts: &Texts, values: &[String; 3]| {
        if values.iter().all(String::is_empty) {
            return Err(texts.say("admin-no-quota"));
        }

        let read = |text: &String, number| {
            let limit = (!text.is_empty()).then(|| Limit::parse(text, number));
            let wrong = |_| texts.say_with("admin-wrong-quota", [("text", text.as_str().into())]);
            limit.transpose().map_err(wrong)
        };
        let [stored, tasks, fuel] = values;
        let quota = SetQuota {
            stored_bytes: read(stored, job_request::size)?,
            waiting_tasks: read(tasks, Limit::count)?,
            fuel_per_day: read(fuel, Limit::count)?,
        };
        Ok(routes::set_quota(key, &quota))
    };
    Action::with_fields("quota", texts.say("admin-quota"), fields, build)
        .asks(subject, texts.say("admin-quota-effect"))
}

fn actions(texts: &Texts, view: &ApprovedKey, used: Used) -> Vec<Action> {
    let key = view.key;
    let subject = || format!("{} {}", short(&key.to_string()), view.note);
    let right = if is_approved(view) {
        Action::new("revoke", texts.say("admin-revoke"), routes::revoke_key(key))
            .destroys(subject(), texts.say("admin-revoke-key-effect"))
    } else {
        approve(texts.say("admin-approve"), key)
    };
    let stop = Action::new(
        "stop-jobs",
        texts.say("admin-stop-jobs"),
        routes::cancel_jobs_of(key),
    )
    .destroys(
        subject(),
        texts.say_with(
            "admin-stop-jobs-effect",
            [("count", used.waiting_tasks.into())],
        ),
    );
    let effect = texts.say_with(
        "admin-delete-key-effect",
        [
            ("bytes", bytes(texts, used.stored_bytes).into()),
            ("count", used.waiting_tasks.into()),
        ],
    );
    let delete = delete(texts, &Target::Key(key), subject(), &effect);

    if view.stolen {
        let undo = stolen::undo(texts, key, subject());
        return vec![stolen::check(texts, key), undo, delete];
    }

    let mut actions = vec![
        quota(texts, key, subject()),
        right,
        approve_for_days(texts, key, &view.note),
    ];
    if is_approved(view) && view.expires_at_ms.is_some() {
        actions.push(approve(texts.say("admin-remove-limit"), key));
    }
    actions.extend([stop, stolen::revoke(texts, key, subject()), delete]);
    actions
}
