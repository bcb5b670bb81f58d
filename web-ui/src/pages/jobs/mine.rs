//! The jobs of this browser's key, and the key itself.

use super::filter::Filter;
use super::programs::program_notice;
use super::table::{JobTable, Row};
use crate::components::error::ErrorBox;
use crate::components::submit::key::Key;
use crate::components::submit::new_key::StolenKey;
use crate::submitter::form::KeyCard;
use crate::submitter::{use_answer, use_polled_answer};
use crate::texts::{Texts, use_texts};
use page_protocol::requests::form::ListPrograms;
use page_protocol::requests::job::ListJobs;
use page_protocol::submit::ProgramLine;
use shared::api::jobs::JobView;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 5_000;

#[derive(Properties, PartialEq)]
pub(super) struct MyJobsProps {
    pub(super) card: KeyCard,
    pub(super) filter: Filter,
}

#[component]
pub(super) fn MyJobs(MyJobsProps { card, filter }: &MyJobsProps) -> Html {
    let texts = use_texts();
    let key = card.key.as_ref().map(|facts| facts.key);
    let state = use_polled_answer(REFRESH_MS, key, Some(ListJobs), ());
    let mut listed = state.answer.iter().flat_map(|listed| &listed.jobs);
    // Jobs without a title are named after their programs.
    let has_untitled = listed.any(|job| job.latest_title().is_empty());
    let programs = use_answer(has_untitled.then_some(ListPrograms), ());
    let programs = programs.answer.unwrap_or_default();
    let has_no_key = card.is_known && card.key.is_none();
    let is_key_unreadable = !card.is_known && card.error.is_some();
    // A new key must be saved. A visitor without a key needs none yet.
    let needs_attention = card.error.is_some() || (card.key.is_some() && card.needs_key());
    html! {
        <>
            if card.is_stolen() {
                <StolenKey />
            } else if let Some(error) = state.error.clone() {
                <ErrorBox {error} />
            }
            { match &state.answer {
                _ if has_no_key => no_jobs(&texts),
                _ if card.is_stolen() => Html::default(),
                None if state.error.is_some() || is_key_unreadable => Html::default(),
                None => html! { <p role="status" class="note">{ texts.say("jobs-loading") }</p> },
                Some(listed) if listed.jobs.is_empty() => no_jobs(&texts),
                Some(listed) => list(&texts, &listed.jobs, &programs, listed.is_truncated, filter),
            } }
            <details open={needs_attention}>
                <summary>{ texts.say("jobs-key") }<small>{ texts.say("jobs-key-what") }</small></summary>
                <Key card={card.clone()} />
            </details>
        </>
    }
}

fn no_jobs(texts: &Texts) -> Html {
    html! {
        <div class="panel" id="no-jobs">
            <p><strong>{ texts.say("jobs-none") }</strong></p>
            <p>{ texts.say("jobs-none-what") }</p>
        </div>
    }
}

fn list(
    texts: &Texts,
    jobs: &[JobView],
    programs: &[ProgramLine],
    is_truncated: bool,
    filter: &Filter,
) -> Html {
    let rows = jobs.iter().filter_map(|job| {
        let row = Row::of_own(texts, job, programs);
        (filter.finds(job, &row.title) && filter.takes(row.headline)).then_some(row)
    });
    let rows: Vec<Row> = rows.collect();
    html! {
        <>
            { program_notice(texts, jobs) }
            if rows.is_empty() {
                <p role="status">{ texts.say("jobs-none-found") }</p>
            } else {
                <JobTable id="jobs" {rows} />
            }
            if is_truncated {
                <p class="note">{ texts.say_with("jobs-truncated", [("count", jobs.len().into())]) }</p>
            }
        </>
    }
}
