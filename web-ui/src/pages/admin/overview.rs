//! Health, disks, who waits for an answer, and charts.

mod charts;

use super::keys::Requests;
use super::list::{OFTEN_MS, section, show, use_read};
use crate::components::bytes::bytes;
use crate::components::facts::Facts;
use crate::components::icon::{IconName, state_mark};
use crate::components::one_machine::OneMachine;
use crate::texts::{Texts, lang_of_words, use_texts};
use charts::Charts;
use shared::api::health::{DiskHealth, Health};
use shared::api::routes;
use yew::prelude::*;

#[component]
pub(super) fn Overview() -> Html {
    let texts = use_texts();
    let health = use_read(routes::health(), OFTEN_MS);
    let status = use_read(routes::status(), OFTEN_MS);
    let health = show(&texts, health, |health| {
        let problems = problems(&texts, health);
        html! {
            <div class="two">
                <ul class="tight" role="list" id="health">
                    if problems.is_empty() {
                        <li class="checked">{ state_mark(IconName::Done, &texts.say("admin-healthy")) }</li>
                    }
                    for (words, detail) in problems {
                        <li class="problem">{ words }{ " " }<span lang={lang_of_words(&detail)}>{ &detail }</span></li>
                    }
                    <li class="note">{ texts.say("admin-doctor") }{ " " }<code>{ "manyhands doctor" }</code></li>
                </ul>
                <div class="stack" id="disks">{ for health.disks.iter().map(|one| disk(&texts, one)) }</div>
            </div>
        }
    });
    html! {
        <>
            { section("health-heading", texts.say("admin-health"), health) }
            if let Some(Ok(status)) = status {
                <Facts status={(*status).clone()} />
            }
            <OneMachine />
            <Requests />
            <Charts />
        </>
    }
}

/// What does not work, each with the server's own words.
fn problems(texts: &Texts, health: &Health) -> Vec<(String, String)> {
    let mut found = Vec::new();
    found.extend(
        health
            .database_error
            .clone()
            .map(|why| (texts.say("admin-no-database"), why)),
    );
    found.extend(
        health
            .blob_store_error
            .clone()
            .map(|why| (texts.say("admin-no-blob-store"), why)),
    );
    let full = health
        .disks
        .iter()
        .filter(|disk| disk.free_bytes <= disk.reserve_bytes);
    found.extend(full.map(|disk| (texts.say("admin-disk-full"), disk.folder.clone())));
    if health.damaged_blobs > 0 {
        found.push((
            texts.say_with("admin-damaged", [("count", health.damaged_blobs.into())]),
            String::new(),
        ));
    }
    if let Some(why) = &health.referee_error {
        found.push((texts.say("admin-no-referee"), why.clone()));
    }
    if health.jobs_behind_referee > 0 {
        found.push((
            texts.say_with(
                "admin-referee-behind",
                [("count", health.jobs_behind_referee.into())],
            ),
            String::new(),
        ));
    }
    if let Some(storage) = &health.storage {
        let (working, away): (Vec<_>, Vec<_>) = storage
            .nodes
            .iter()
            .partition(|node| node.blocks.is_some() && !node.wiped);
        if working.len() < storage.policy.threshold as usize {
            found.push((texts.say("admin-no-quorum"), String::new()));
        }
        for node in away {
            found.push((
                texts.say_with("admin-node-away", [("name", node.name.as_str().into())]),
                node.error.clone().unwrap_or_default(),
            ));
        }
    }
    if health
        .certificate_end_ms
        .is_some_and(|end| end <= health.clock_ms)
    {
        found.push((texts.say("admin-certificate-ended"), String::new()));
    }
    found
}

fn disk(texts: &Texts, disk: &DiskHealth) -> Html {
    let used = disk.size_bytes.saturating_sub(disk.free_bytes);
    let words = texts.say_with(
        "admin-disk",
        [
            ("used", bytes(texts, used).into()),
            ("size", bytes(texts, disk.size_bytes).into()),
            ("reserve", bytes(texts, disk.reserve_bytes).into()),
        ],
    );
    html! {
        <div class="tight">
            <progress aria-label={words.clone()} max={disk.size_bytes.to_string()} value={used.to_string()} />
            <p>{ words }</p>
            <p class="note"><code>{ &disk.folder }</code></p>
        </div>
    }
}
