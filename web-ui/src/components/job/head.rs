//! State of a job in a line, its buttons, and how old the report is.

use super::known::{KnownJob, decided};
use super::reason::reason_words;
use super::share::Share;
use crate::browser;
use crate::components::error::error_sentence;
use crate::components::headline::{headline, verdict_line};
use crate::components::icon::{Icon, IconName, state_mark};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::use_submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::job::RetryNow;
use page_protocol::submit::{ErrorCode, ResultState};
use shared::api::jobs::Headline;
use yew::prelude::*;

/// Screen readers hear of progress this many times per job.
const QUARTERS: u64 = 4;

#[derive(Properties, PartialEq)]
pub(crate) struct HeadProps {
    pub(crate) job: KnownJob,
    /// Address of this site, as others open it.
    pub(crate) address: AttrValue,
}

#[component]
pub(crate) fn Head(HeadProps { job, address }: &HeadProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let retry = submitter.on_click(RetryNow);
    let stale = job.update.as_ref().and_then(|update| {
        let (error, again_at) = update.stale.as_ref()?;
        Some((error.code, *again_at, update.at_ms))
    });
    // A rerun is shared with its parent.
    let shared = job
        .update
        .clone()
        .filter(|update| update.view.parent.is_none());
    let is_worth_watching = !job.has_ended() || job.picture.is_some();
    html! {
        <div class="row job-head">
            if let Some((code, again_at, at)) = stale {
                <div role="alert" class="notice ends">
                    <p>{ trouble_sentence(&texts, code) }{ " " }
                        { texts.say_with("job-stale", [("at", texts.time(at).into()), ("seconds", browser::seconds_until(again_at).into())]) }</p>
                    <button type="button" onclick={retry}>{ texts.say("job-retry") }</button>
                </div>
            }
            if let Some(found) = job.headline() {
                <p>
                    <span id="job-state">{ state(&texts, job, found) }</span>
                    if let Some(reason) = reason(&texts, job) { { " · " }{ reason } }
                    // Readers of the result get a notice with the details instead.
                    if let (None, Some(known)) = (&job.update, &job.progress) { { verdict_line(&texts, &known.job.verdict()) } }
                </p>
            }
            if let Some(known) = job.progress.as_ref().filter(|_| is_worth_watching) {
                <PageLink to={Route::Screen { id: known.job.job_id }} class="button quiet"><Icon name={IconName::Full} />{ texts.say("job-screen") }</PageLink>
            }
            if let Some(update) = shared.filter(|_| job.is_own() && !browser::is_at_storage_node()) {
                <Share {update} {address} project={job.project().unwrap_or_default().to_owned()} has_private_files={job.has_private_files()} />
            }
            <p class="unseen" role="status">{ announced(&texts, job) }</p>
        </div>
    }
}

/// Why a job's page is out of date.
pub(crate) fn trouble_sentence(texts: &Texts, code: ErrorCode) -> String {
    match code {
        ErrorCode::Unavailable => texts.say("ledger-unavailable-for-job"),
        code => error_sentence(texts, code),
    }
}

/// The server still waits for volunteers after this browser has computed the rest. The user does not.
fn state(texts: &Texts, job: &KnownJob, found: Headline) -> Html {
    let is_done_here = job.update.as_ref().is_some_and(|update| {
        matches!(update.result, ResultState::Ready { missing: 0, .. })
            && update.verdict.evidence.computed_here > 0
    });
    if is_done_here && !job.has_ended() {
        state_mark(IconName::Done, &texts.say("job-here-done"))
    } else {
        headline(texts, found)
    }
}

/// Why the job has ended, if the state does not say it. A storage node knows no reasons.
fn reason(texts: &Texts, job: &KnownJob) -> Option<Html> {
    let (state, reported) = match (&job.progress, &job.update) {
        _ if browser::is_at_storage_node() => return None,
        (Some(known), _) => (known.job.state, &known.reason),
        (None, Some(update)) => (update.view.state, &update.view.reason),
        (None, None) => return None,
    };
    reason_words(texts, state, reported.as_deref())
}

/// Progress for screen readers. Changes rarely, so that they do not talk all the time.
fn announced(texts: &Texts, job: &KnownJob) -> String {
    let Some((tasks, count)) = job.tasks() else {
        return String::new();
    };
    match u64::from(decided(&tasks)) * QUARTERS / u64::from(count.max(1)) {
        0 => String::new(),
        QUARTERS => texts.say("job-announced-all"),
        quarter => {
            let percent = quarter * 100 / QUARTERS;
            texts.say_with("job-announced", [("percent", percent.into())])
        }
    }
}
