//! A project: its purpose, its progress and Start, then its updates, results and volunteers.

pub(super) mod card_list;
mod embedding;
pub(super) mod form;
mod handover;
mod latest_picture;
mod owner;

use crate::api::{self, NotRead};
use crate::components::address::use_address;
use crate::components::compute::{
    buttons::Buttons, counts::Counts, limits::Limits, name::Name, reason::ReasonLine,
    record::use_own_record,
};
use crate::components::copy::CopyField;
use crate::components::home::cards::card;
use crate::components::job::{helpers::Helpers, invitation::nobody_can_join};
use crate::components::ledger::joined;
use crate::components::qr::qr_code;
use crate::compute::{NodeCommand, use_compute};
use crate::pages::me::news::News;
use crate::polling::{use_polled, use_polled_every};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::submitter::may_have_key;
use crate::texts::{Texts, use_texts};
use card_list::use_card_list;
use embedding::Embedding;
use latest_picture::LatestPicture;
use owner::Owner;
use shared::api::projects::{ProjectView, check_name};
use shared::api::routes;
use shared::text::links::{self, Piece};
use shared::volunteer::protocol::ProjectChoice;
use std::rc::Rc;
use yew::prelude::*;

/// A longer purpose is clipped at first, so that Start is on a phone's first screen, bytes.
const SHORT_PURPOSE: usize = 240;
/// Longest time between two requests for the volunteer's own count, ms.
const OWN_RESULTS_MS: u32 = 30_000;

#[derive(Properties, PartialEq)]
pub(crate) struct ProjectPageProps {
    pub(crate) name: String,
}

#[component]
pub(crate) fn ProjectPage(ProjectPageProps { name }: &ProjectPageProps) -> Html {
    let texts = use_texts();
    let changes = use_state(|| 0_u32);
    let found = use_polled(
        (name.clone(), *changes),
        async |(name, _): (String, u32)| {
            if check_name(&name).is_err() {
                return Some(None);
            }
            match api::json(&routes::project(&name)).await {
                Err(NotRead::Unreachable) => None,
                answer => Some(answer.ok().map(Rc::new)),
            }
        },
    );
    let on_saved = Callback::from(move |_: String| changes.set(changes.wrapping_add(1)));
    match found {
        None => html! { <p class="note soon" role="status">{ texts.say("shell-loading") }</p> },
        Some(None) => html! {
            <header class="page-head tight">
                <PageTitle text={texts.say("project-unknown")} />
                <p class="lead">{ texts.say("project-unknown-why") }</p>
                <p><PageLink to={Route::Projects}>{ texts.say("home-projects-all") }</PageLink></p>
            </header>
        },
        Some(Some(view)) => html! {
            <>
                <FirstScreen view={view.clone()} />
                <Counts />
                if may_have_key() {
                    <Owner view={view.clone()} {on_saved} />
                }
                <Findings view={view.clone()} />
                <Embedding project={view.project.clone()} />
            </>
        },
    }
}

#[derive(Properties, PartialEq)]
struct ViewProps {
    view: Rc<ProjectView>,
}

#[component]
fn FirstScreen(ViewProps { view }: &ViewProps) -> Html {
    let (texts, compute, project) = (use_texts(), use_compute(), &view.project);
    let (address, record) = (use_address(), use_own_record());
    let link = format!("{}/projects/{}", address.url, project.name);
    let is_long = project.purpose.len() > SHORT_PURPOSE || project.purpose.lines().count() > 2;
    let own_results = use_own_results(view);
    let is_expanded = use_state(|| false);
    let is_clipped = is_long && !*is_expanded;

    // Until the user starts to help this project, the checkbox leaves the saved choice as it is.
    let saved = compute.view.project.as_ref();
    let ticked = use_state(|| saved.is_some_and(|choice| choice.helps_others));
    let saved = saved.filter(|choice| choice.name == project.name);
    let checked = saved.map_or(*ticked, |choice| choice.helps_others);
    let choice = |helps_others| ProjectChoice {
        name: project.name.clone(),
        helps_others,
    };
    let onchange = if saved.is_some() {
        let command = NodeCommand::Project(Some(choice(!checked)));
        compute.on_command.reform(move |_: Event| command.clone())
    } else {
        Callback::from(move |_| ticked.set(!checked))
    };
    html! {
        <div class="wide-left project">
            <div class="stack">
                <header class="tight as-written">
                    <PageTitle text={project.title.clone()} />
                    <p class="note">{ &project.by }</p>
                    <p id="purpose" class={classes!("lead", is_clipped.then_some("clipped"))}>{ with_links(&project.purpose) }</p>
                    if is_long {
                        <button type="button" class="quiet" onclick={move |_| is_expanded.set(is_clipped)}>
                            { if is_clipped { texts.say("project-more") } else { texts.say("project-less") } }
                        </button>
                    }
                </header>
                { progress(&texts, view) }
                <Buttons project={choice(checked)} />
                if let Some(count) = own_results {
                    <p id="own-count"><strong>{ texts.say_with("project-own-count", [("count", count.into())]) }</strong></p>
                }
                <label class="choice">
                    <input id="help-others" type="checkbox" {checked} {onchange} />
                    <span>{ texts.say("project-help-others") }</span>
                </label>
                <ReasonLine />
                <p class="note">{ texts.say("home-safety") }</p>
                <News />
                <Name name={record.map(|node| node.name.unwrap_or_default())} />
                <Limits />
            </div>
            <div class="panel">
                <LatestPicture project={project.name.clone()} />
                <CopyField id="project-link" label={texts.say("project-link")} value={link.clone()} />
                <details id="project-code">
                    <summary>{ texts.say("project-code") }</summary>
                    { qr_code(&link, texts.say("project-code")) }
                </details>
                if address.lets_others_compute() == Some(false) {
                    <div class="note">{ nobody_can_join(&texts) }</div>
                }
            </div>
        </div>
    }
}

/// The server's count of this key's results in the project. It is read again when that advances.
#[hook]
fn use_own_results(view: &ProjectView) -> Option<u64> {
    let key = use_compute().view.key();
    let question = (view.project.name.clone(), key, view.tasks_done);
    let answer = use_polled_every(
        OWN_RESULTS_MS,
        question,
        async |(name, key, _): (String, _, _)| {
            let work = api::json(&routes::project_work(&name, key?)).await.ok()?;
            Some((key, work.results))
        },
    );

    let (of, results) = answer?;
    (of == key).then_some(results)
}

/// An owner's text, in which web addresses can be clicked.
fn with_links(text: &str) -> Html {
    let piece = |piece| match piece {
        Piece::Text(text) => html! { text },
        Piece::Link(address) => html! {
            <a href={address.to_owned()} target="_blank" rel="nofollow ugc noopener noreferrer">{ address }</a>
        },
    };
    links::pieces(text).into_iter().map(piece).collect()
}

fn progress(texts: &Texts, view: &ProjectView) -> Html {
    let (done, count) = (view.tasks_done, view.task_count);
    html! {
        <div class="tight" id="project-progress">
            <svg class="progress" viewBox={format!("0 0 {} 1", count.max(1))} preserveAspectRatio="none" aria-hidden="true">
                <rect class="doing" width={(done + view.unconfirmed).to_string()} height="1" />
                <rect class="done" width={done.to_string()} height="1" />
            </svg>
            <div class="ends note">
                if count > 0 {
                    <span>{ texts.say_with("home-done", [("done", done.into()), ("count", count.into())]) }</span>
                }
                if view.tasks_failed > 0 {
                    <span>{ texts.say_with("project-failed", [("count", view.tasks_failed.into())]) }</span>
                }
                if view.open_jobs == 0 {
                    <span>{ texts.say("project-no-work") }</span>
                } else if view.unconfirmed > 0 {
                    <span>{ texts.say_with("project-unconfirmed", [("count", view.unconfirmed.into())]) }</span>
                }
            </div>
        </div>
    }
}

#[component]
fn Findings(ViewProps { view }: &ViewProps) -> Html {
    let texts = use_texts();
    let all = routes::public_jobs()
        .project(view.project.name.as_str())
        .page_size(6);
    let published = all.clone().published(true);
    let results = use_card_list("results", texts.say("project-results"), published, card);
    let jobs = use_card_list("project-jobs", texts.say("project-jobs"), all, card);
    html! {
        <>
            if !view.updates.is_empty() {
                <section class="stack prose" id="updates">
                    <h2>{ texts.say("project-updates") }</h2>
                    for update in &view.updates {
                        <article>
                            <p class="note">{ texts.time(update.at_ms) }</p>
                            <p class="as-written">{ with_links(&update.text) }</p>
                        </article>
                    }
                </section>
            }
            { results }
            if view.helper_count > 0 {
                <div class="prose"><Helpers count={view.helper_count} named={view.helpers.clone()} has_ended=false /></div>
            }
            if !view.teams.is_empty() {
                <section class="stack prose" id="teams">
                    <h2>{ texts.say("project-teams") }</h2>
                    <ol class="lines as-written" role="list">
                        for team in &view.teams {
                            <li>
                                <div class="ends">
                                    <strong>{ &team.name }</strong>
                                    <span>{ texts.say_with("project-team-results", [("count", team.results.into())]) }</span>
                                </div>
                                <p class="note">{ joined(&texts, &team.members) }</p>
                            </li>
                        }
                    </ol>
                </section>
            }
            if view.task_count > 0 {
                <details id="all-jobs">
                    <summary>{ texts.say("project-every-job") }</summary>
                    { jobs }
                </details>
            }
        </>
    }
}
