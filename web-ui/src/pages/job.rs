//! One job: followed, verified and reduced in this browser. Visitors see what its submitter shows.

mod drawing;
mod following;
mod latest_chart;
mod link;
mod screen;

use crate::browser;
use crate::components::address::use_address;
use crate::components::bytes::bytes;
use crate::components::command::Command;
use crate::components::error::ErrorBox;
use crate::components::job::{
    actions::Actions,
    checked::{Broken, CheckedHere},
    corrections::Corrections,
    delete::{Deleted, Deletion, use_deletion},
    details::Details,
    dissent::Dissent,
    doubt::DoubtNotice,
    failures::Failures,
    head::Head,
    help::Help,
    key_notice::KeyNotice,
    known::KnownJob,
    notify::Notify,
    other_key::{OtherKey, OwnKey, ledger_link},
    progress::ProgressSoFar,
    receipt::TaskReceipt,
    rerun::Reruns,
    result::JobResult,
    reuse::Reuse,
    tasks::Tasks,
};
use crate::components::project_title::use_project_title;
use crate::components::selection_policy::JobPolicy;
use crate::components::submit::key::use_key;
use crate::components::submit::new_key::StolenKey;
use crate::route::{Route, use_query_value, use_route};
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::site::SiteAddress;
use crate::submitter::distributing::use_distributing;
use crate::submitter::form::KeyCard;
use crate::texts::{Texts, use_texts};
use following::{JobPageState, use_job};
pub(super) use latest_chart::ResultChartOf;
use link::use_link;
use page_protocol::call::ByteProgress;
use page_protocol::submit::{ErrorCode, JobReader, JobUpdate, ResultState};
use screen::Screen;
use shared::ids::JobId;
use shared::job::Policy;
use shared::text::plain::plain;
use shared::text::shell::quoted;
use std::rc::Rc;
use yew::prelude::*;
use yew_router::prelude::{Routable as _, use_navigator};

/// A longer purpose would push a result off the first screen of a phone, so it is folded.
const SHORT_PURPOSE_BYTES: usize = 80;

#[derive(Properties, PartialEq)]
pub(crate) struct JobPageProps {
    pub(crate) id: JobId,
}

/// The page of a job, and its full-screen view. The job stays open when one becomes the other.
#[component]
pub(crate) fn JobPage(JobPageProps { id }: &JobPageProps) -> Html {
    let texts = use_texts();
    let card = use_key();
    let link = use_link(*id);
    let state = use_job(*id, &card, link.clone());
    let address = use_address();
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let project = use_project_title(state.job.project().map(str::to_owned));
    let deletion = use_deletion(*id);
    // Volunteers who look at the job of somebody else go on computing.
    use_distributing(state.job.is_own() && !state.job.has_ended() && deletion.progress.is_none());
    let selected = use_query_value("task").and_then(|task| task.parse().ok());
    let route = use_route();
    let is_on_screen = matches!(route, Route::Screen { .. });
    let is_broken = is_broken(&state.job);
    let has_view = !is_broken && !state.is_of_others();
    use_effect_with((*id, is_on_screen && !has_view), move |(id, is_wrong)| {
        // The page of the job says what is wrong.
        if *is_wrong {
            navigator.replace(&Route::Job { id: *id });
        }
    });
    if let Some(deletion) = deletion.progress {
        return html! { <Deleted {deletion} /> };
    }
    let title = title_of(&texts, &state.job);
    if card.is_stolen() && state.has_error(&[ErrorCode::Refused]) {
        return html! { <>{ head(&texts, &state, title, project) }<StolenKey /></> };
    }
    if is_on_screen && has_view {
        let error = state.stale();
        return html! { <Screen id={*id} job={state.job.clone()} {title} {address} {error} /> };
    }
    html! {
        <>
            { head(&texts, &state, title.clone(), project) }
            if !is_broken {
                <Help job={state.job.clone()} />
            }
            { error_boxes(&texts, &state) }
            if state.has_error(&[ErrorCode::Deleted]) {
                { ledger_link(&texts, *id) }
            }
            if let Some(task) = selected {
                <TaskReceipt id={*id} {task} />
            }
            if state.is_of_others() {
                <OtherKey id={*id} {card} has_link={link.is_some()} />
            } else {
                { match &state.job.update {
                    Some(update) if is_broken => html! { <Broken update={update.clone()} /> },
                    Some(update) => job(&state, update, &card, selected, &address, title, deletion),
                    None => visit(&state, &card, &address),
                } }
                { on_command_line(&texts, *id, &state, link.as_deref()) }
            }
        </>
    }
}

/// A job without a title is named after its program, such as "Count words".
fn title_of(texts: &Texts, job: &KnownJob) -> String {
    match (job.title(), &job.update) {
        (Some(title), _) => title.to_owned(),
        (None, Some(update)) => {
            let titles = &update.program_titles;
            let title = titles.get(texts.language().tag());
            let title = title.or_else(|| titles.get("en"));
            title.map_or_else(|| texts.say("job-untitled"), |title| plain(title))
        }
        (None, None) => texts.say("job-heading"),
    }
}

/// Whether the server gave something that was not signed so.
fn is_broken(job: &KnownJob) -> bool {
    let update = job.update.as_ref();
    update.is_some_and(|update| matches!(update.result, ResultState::Broken(_)))
}

/// Title, purpose and who posted the job.
fn head(texts: &Texts, state: &JobPageState, title: String, project: String) -> Html {
    let (by, purpose) = state.job.by_and_purpose();
    let tab = state.job.tab_title(&title);
    let lead = html! { <p class="lead purpose" id="job-purpose">{ purpose }</p> };
    html! {
        <header class="page-head tight">
            <PageTitle text={title} title={AttrValue::from(tab)} />
            if state.job.is_finished() && purpose.len() > SHORT_PURPOSE_BYTES {
                <details><summary>{ texts.say("job-purpose") }</summary>{ lead }</details>
            } else if !purpose.is_empty() {
                { lead }
            }
            <div class="row">
                if !by.is_empty() {
                    <p id="job-by">{ by }</p>
                }
                if let Some(name) = state.job.project() {
                    <p id="of-project"><PageLink to={Route::Project { name: name.to_owned() }}>{ texts.say_with("project-of-job", [("name", project.into())]) }</PageLink></p>
                }
            </div>
        </header>
    }
}

/// What is wrong, and what is still on its way.
fn error_boxes(texts: &Texts, state: &JobPageState) -> Html {
    let error = state.error.clone().filter(|_| !state.is_of_others());
    let is_known = state.job.update.is_some() || state.job.progress.is_some();
    html! {
        <>
            if browser::is_at_storage_node() {
                <p class="note" id="from-storage">{ texts.say("job-from-storage") }</p>
            }
            if state.is_withdrawn && !state.has_error(&[ErrorCode::Deleted]) {
                <p class="notice" role="alert" id="withdrawn">{ texts.say("access-job-withdrawn") }</p>
            }
            if let Some(error) = error {
                <ErrorBox {error} />
            }
            if state.has_error(&[ErrorCode::OtherLedger]) {
                <p><PageLink to={Route::Ledger} class="button">{ texts.say("job-other-ledger") }</PageLink></p>
            }
            if let Some(ByteProgress { done, total }) = state.uploading {
                <p role="status">{ texts.say_with("job-uploading", [
                    ("done", bytes(texts, done).into()),
                    ("total", bytes(texts, total).into()),
                ]) }</p>
            }
            if !is_known && state.error.is_none() {
                <p role="status">{ texts.say("job-loading") }</p>
            }
        </>
    }
}

/// A job whose results this browser verifies. The result comes first.
fn job(
    state: &JobPageState,
    update: &Rc<JobUpdate>,
    card: &KeyCard,
    selected: Option<u32>,
    address: &SiteAddress,
    title: String,
    deletion: Deletion,
) -> Html {
    let is_own = update.reader == JobReader::Owner;
    let is_at_storage_node = browser::is_at_storage_node();
    let is_drawn = state.job.picture.is_some();
    let is_ready = matches!(update.result, ResultState::Ready { .. });
    let is_finished = state.job.is_finished();
    let result = html! { <JobResult update={update.clone()} result={state.result.clone()} {is_drawn} {is_finished} /> };
    // A partial result stays below the reason for which the job waits.
    let is_whole = matches!(update.result, ResultState::Ready { missing: 0, .. });
    let (early_result, late_result) = if is_finished || (is_whole && !is_drawn) {
        (result, Html::default())
    } else {
        (Html::default(), result)
    };
    let (counts, task_count) = state.job.tasks().unwrap_or_default();
    let has_failed = counts.failed > 0 || update.checked.not_good > 0;
    let has_checks = counts.stored > 0 || has_failed || state.job.has_ended() || is_at_storage_node;
    let failures = html! { <Failures update={update.clone()} /> };
    // A job that has ended without a result begins with the reason.
    let (above, below) = if has_failed && state.job.has_ended() && !is_ready {
        (failures, Html::default())
    } else {
        (Html::default(), failures)
    };
    html! {
        <>
            <Head job={state.job.clone()} address={address.url.clone()} />
            <NotDownloaded is_shown={state.is_download_refused} />
            <DoubtNotice update={update.clone()} />
            { above }
            { early_result }
            <ProgressSoFar job={state.job.clone()} address={address.clone()} />
            if update.reader != JobReader::Anyone {
                <Notify job={state.job.clone()} {title} />
            }
            { late_result }
            { policy_programs(update) }
            if let Some(facts) = card.key.clone().filter(|_| is_own && !is_at_storage_node) {
                <KeyNotice {facts} />
            }
            if !is_finished && has_checks {
                <CheckedHere update={update.clone()} />
            }
            { below }
            <Corrections update={update.clone()} />
            // A storage node only serves what is on the ledger. It cannot rerun or change a job.
            if !is_at_storage_node {
                <Reruns update={update.clone()} />
            }
            <Dissent update={update.clone()} />
            <section>
                if is_own && !is_at_storage_node {
                    <Actions update={update.clone()} has_ended={state.job.has_ended()} {deletion} listing_error={state.listing_error.clone()} />
                    <Tasks {counts} output_files={update.output_files} {task_count} {has_failed} {selected} success={update.success.clone()} />
                }
                <Reuse update={update.clone()} />
                <Details update={update.clone()} />
            </section>
            if !is_own {
                <OwnKey card={card.clone()} />
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct NotDownloadedProps {
    is_shown: bool,
}

/// Says why the last download did not begin. It cannot be a part of the result, which moves on the
/// page when it is withheld.
#[component]
fn NotDownloaded(props: &NotDownloadedProps) -> Html {
    let texts = use_texts();
    html! {
        if props.is_shown {
            <p class="notice" role="alert" id="not-downloaded">{ texts.say("job-result-changed") }</p>
        }
    }
}

/// The selection policies of the job and its reruns, if they are programs.
fn policy_programs(update: &JobUpdate) -> Html {
    let view = &update.view;
    let shown = update.policy_programs.iter().map(|&program| {
        let is_own = Policy::Program(program).to_string() == view.policy;
        let name = view.policy_program.clone().filter(|_| is_own);
        html! { <JobPolicy {program} {name} /> }
    });
    shown.collect()
}

/// A job of which the reader may see only the progress.
fn visit(state: &JobPageState, card: &KeyCard, address: &SiteAddress) -> Html {
    if state.job.progress.is_none() {
        return Html::default();
    }
    html! {
        <>
            <Head job={state.job.clone()} address={address.url.clone()} />
            <ProgressSoFar job={state.job.clone()} address={address.clone()} />
            <OwnKey card={card.clone()} />
        </>
    }
}

/// How to get the result without a browser.
fn on_command_line(texts: &Texts, id: JobId, state: &JobPageState, link: Option<&str>) -> Html {
    let Some(update) = &state.job.update else {
        return Html::default();
    };
    // The result of a rerun is part of its parent's.
    let whole = update.view.parent.unwrap_or(id);
    let link = link.filter(|_| update.reader == JobReader::Link);
    let mut command = results_line(&browser::origin(), whole, link);
    if !update.corrections.is_empty() {
        command.push_str(" --with-corrections");
    }
    html! {
        <details>
            <summary>{ texts.say("job-line") }</summary>
            <Command id="results-line" line={command} />
        </details>
    }
}

/// The command that gets the result of a job. The link is from the page's address, which a stranger
/// may have made up, so it is quoted.
fn results_line(site: &str, job: JobId, link: Option<&str>) -> String {
    let job = match link {
        Some(link) => {
            let path = Route::Job { id: job }.to_path();
            format!("--link {}", quoted(&format!("{site}{path}#{link}")))
        }
        None => format!("{job} --url {site}"),
    };
    format!("manyhands job results {job} --wait --output result")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_made_up_link_adds_no_command_to_the_line_that_users_copy() {
        let job = JobId([7; 32]);
        let line = |link| results_line("https://hands.example.org", job, link);
        let good = line(Some("mhl_0f"));
        let page = format!("--link 'https://hands.example.org/jobs/{job}#mhl_0f' --wait");
        assert!(good.contains(&page), "{good}");
        let bad = line(Some("mhl_';reboot;'"));
        assert!(bad.contains(r"#mhl_'\'';reboot;'\'''"), "{bad}");
        assert!(line(None).contains(" --url https://hands.example.org "));
    }
}
