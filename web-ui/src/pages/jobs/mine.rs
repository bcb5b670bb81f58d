//! The jobs of this browser's key, and the key itself.

use super::filter::Filter;
use super::programs::program_notice;
use super::table::{JobTable, Row};
use crate::components::error::ErrorBox;
use crate::components::submit::key::Key;
use crate::polling::while_visible;
use crate::submitter::form::KeyCard;
use crate::submitter::{use_messages, use_submitter};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{FromSubmitter, PageError, ProgramLine, RequestKind, ToSubmitter};
use shared::api::jobs::JobView;
use std::cell::RefCell;
use yew::prelude::*;

/// Time between two requests, ms.
const REFRESH_MS: u32 = 5_000;

#[derive(Debug, Clone, Default, PartialEq)]
struct JobListState {
    /// The jobs, and whether there are more. `None` while they load.
    jobs: Option<(Vec<JobView>, bool)>,
    error: Option<PageError>,
}

#[derive(Properties, PartialEq)]
pub(super) struct MyJobsProps {
    pub(super) card: KeyCard,
    pub(super) filter: Filter,
}

#[component]
pub(super) fn MyJobs(MyJobsProps { card, filter }: &MyJobsProps) -> Html {
    let texts = use_texts();
    let state = use_jobs(card.key.as_ref().map(|key| key.key.to_string()));
    let mut listed = state.jobs.iter().flat_map(|(jobs, _)| jobs);
    let has_untitled = listed.any(|job| job.title.is_empty());
    let programs = use_programs(has_untitled);
    let has_no_key = card.is_known && card.key.is_none();
    let is_key_unreadable = !card.is_known && card.error.is_some();
    // A new key must be saved. A visitor without a key needs none yet.
    let needs_attention = card.error.is_some() || (card.key.is_some() && card.needs_key());
    html! {
        <>
            if let Some(error) = state.error.clone() {
                <ErrorBox {error} />
            }
            { match &state.jobs {
                _ if has_no_key => no_jobs(&texts),
                None if state.error.is_some() || is_key_unreadable => Html::default(),
                None => html! { <p role="status" class="note">{ texts.say("jobs-loading") }</p> },
                Some((jobs, _)) if jobs.is_empty() => no_jobs(&texts),
                Some((jobs, is_truncated)) => list(&texts, jobs, &programs, *is_truncated, filter),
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

/// The server's programs, asked for once they are needed. Empty without an answer.
#[hook]
fn use_programs(is_needed: bool) -> UseStateHandle<Vec<ProgramLine>> {
    let submitter = use_submitter();
    let programs = use_state(Vec::<ProgramLine>::new);
    let setter = programs.setter();
    use_messages(move |message, _| {
        if let FromSubmitter::Programs(lines) = message {
            setter.set(lines.clone());
        }
    });
    use_effect_with(is_needed, move |is_needed| {
        if *is_needed {
            submitter.send(&ToSubmitter::Programs);
        }
    });
    programs
}

/// The jobs of a key, updated while the page is visible.
#[hook]
fn use_jobs(key: Option<String>) -> JobListState {
    let submitter = use_submitter();
    let state = use_state(JobListState::default);
    {
        let setter = state.setter();
        use_effect_with(key, move |key| {
            let latest = RefCell::new(JobListState::default());
            setter.set(JobListState::default());
            let subscription = submitter.subscribe(move |message, _| {
                let mut latest = latest.borrow_mut();
                match message {
                    FromSubmitter::Jobs { jobs, truncated } => {
                        latest.jobs = Some((jobs.clone(), *truncated));
                        latest.error = None;
                    }
                    FromSubmitter::Failed {
                        what: RequestKind::Jobs | RequestKind::Worker,
                        error,
                    } => latest.error = Some(error.clone()),
                    _ => return,
                }
                setter.set(latest.clone());
            });
            let polling = key.is_some().then(|| {
                submitter.send(&ToSubmitter::Jobs);
                while_visible(REFRESH_MS, move || submitter.send(&ToSubmitter::Jobs))
            });
            move || drop((polling, subscription))
        });
    }
    (*state).clone()
}
