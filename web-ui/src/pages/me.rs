//! The volunteer of this browser: name, credit, jobs, team, receipts. Opening it starts nothing.

use crate::api::{self, NotRead};
use crate::browser::{self, property};
use crate::components::compute::counts::as_number;
use crate::components::compute::helped::title;
use crate::components::compute::record::{record_lines, use_own_record};
use crate::components::compute::{name::Name, receipts::Receipts};
use crate::components::fuel::steps;
use crate::components::headline::{doubt_mark, headline};
use crate::compute::{NodeCommand, NodeLocation, use_compute};
use crate::polling::use_polled_every;
use crate::public_jobs::PublicPicture;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use js_sys::{Function, Uint8Array};
use page_protocol::volunteer::{HelpedJob, MAX_RECEIPTS};
use shared::api::jobs::Headline;
use shared::api::nodes::NodeView;
use shared::api::public::JobProgress;
use shared::ids::TeamId;
use shared::job::Shown;
use shared::volunteer::name::{MAX_NAME_CHARS, check_name};
use shared::volunteer::team::TeamChoice;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlInputElement;
use yew::prelude::*;
use yew_router::prelude::use_navigator;

/// Jobs that are shown at first, and added by each click. Each costs two requests.
const JOBS: usize = 6;

#[component]
pub(crate) fn MePage() -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let record = use_own_record();
    let shown = use_state(|| JOBS);
    let more = {
        let shown = shown.clone();
        Callback::from(move |_: MouseEvent| shown.set(*shown + JOBS))
    };
    let name = record
        .as_ref()
        .map(|node| node.name.clone().unwrap_or_default());
    let heading = name.clone().filter(|name| !name.is_empty());
    let heading = heading.unwrap_or_else(|| texts.say("me-heading"));
    let lead = match &record {
        Some(node) => texts.say_with(
            "me-since",
            [("time", texts.time(node.first_seen_ms).into())],
        ),
        None if view.history.receipts.is_empty() => texts.say("me-new"),
        None => texts.say("me-no-record"),
    };
    let jobs = &view.history.jobs;
    html! {
        <>
            <header class="page-head stack">
                <PageTitle text={heading} title={texts.say("me-heading")} />
                <p class="lead">{ lead }</p>
                <p class="row">
                    if view.location == NodeLocation::NotRunning {
                        <PageLink to={Route::Volunteer} class="button primary">{ texts.say("me-compute") }</PageLink>
                    }
                    if let Some(node) = record.as_ref().filter(|node| node.record.accepted > 0) {
                        <span id="to-certificate"><PageLink to={Route::Certificate { key: node.node_key }} class="button">{ texts.say("me-certificate") }</PageLink></span>
                    }
                </p>
            </header>
            if let Some(node) = &record {
                { numbers(&texts, node) }
            }
            if !jobs.is_empty() {
                <section class="stack" aria-labelledby="helped">
                    <h2 id="helped">{ texts.say("home-helped") }</h2>
                    <ul class="cards" role="list" id="helped-jobs">
                        for job in jobs.iter().take(*shown) {
                            <JobCard key={job.job_id.to_string()} job={job.clone()} />
                        }
                    </ul>
                    <p class="note">{ texts.say("me-jobs-counted") }</p>
                    if jobs.len() > *shown {
                        <p><button type="button" onclick={more}>{ texts.say("me-more") }</button></p>
                    }
                </section>
            }
            <div class="two">
                <section class="stack" aria-labelledby="name-heading">
                    <h2 id="name-heading">{ texts.say("me-name") }</h2>
                    <Name {name} />
                </section>
                <OwnTeam />
            </div>
            <Receipts shown={MAX_RECEIPTS} />
            <p class="note">{ texts.say("me-kept") }</p>
        </>
    }
}

fn numbers(texts: &Texts, node: &NodeView) -> Html {
    let record = &node.record;
    html! {
        <div class="two">
            <dl class="numbers">
                <div><dt>{ texts.say_with("me-results", [("count", record.accepted.into())]) }</dt><dd id="own-results">{ texts.number(as_number(record.accepted)) }</dd></div>
                <div><dt>{ texts.say("me-credit") }</dt><dd id="own-credit" class="words" data-fuel={record.credit.to_string()}>{ steps(texts, record.credit) }</dd></div>
            </dl>
            { record_lines(texts, node) }
        </div>
    }
}

#[component]
fn OwnTeam() -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let team = compute.view.team.filter(|team| !team.name.is_empty());
    let on_command = compute.on_command;
    let navigator = use_navigator().expect("every page is drawn inside the router");
    let field = use_node_ref();
    let is_invalid = use_state(|| false);
    let found = {
        let (field, is_invalid) = (field.clone(), is_invalid.setter());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let name = field
                .cast::<HtmlInputElement>()
                .map(|field| field.value())
                .unwrap_or_default();
            let name = name.trim();
            let Some(id) = new_id().filter(|_| !name.is_empty() && check_name(name).is_ok()) else {
                return is_invalid.set(true);
            };
            on_command.emit(NodeCommand::Team(TeamChoice {
                id,
                name: name.to_owned(),
                is_ranked: false,
            }));
            // Cannot fail for strings.
            drop(navigator.push_with_query(&Route::Team { id }, &[("name", name)]));
        })
    };
    html! {
        <section class="stack" aria-labelledby="team-heading">
            <h2 id="team-heading">{ texts.say("me-team") }</h2>
            if let Some(team) = team {
                <p id="own-team"><PageLink to={Route::Team { id: team.id }}>{ team.name }</PageLink></p>
            } else {
                <p>{ texts.say("me-team-what") }</p>
                <form class="field" onsubmit={found}>
                    <label for="team-name">{ texts.say("me-team-name") }</label>
                    <div class="copy">
                        <input id="team-name" ref={field} required=true maxlength={MAX_NAME_CHARS.to_string()} autocomplete="off" />
                        <button id="found-team">{ texts.say("me-team-found") }</button>
                    </div>
                    if *is_invalid {
                        <p role="alert" class="problem">{ texts.say("home-name-invalid") }</p>
                    }
                </form>
            }
        </section>
    }
}

/// An id that nobody can guess.
fn new_id() -> Option<TeamId> {
    let crypto = property(&browser::window(), "crypto");
    let fill: Function = property(&crypto, "getRandomValues").dyn_into().ok()?;
    let bytes = Uint8Array::new_with_length(16);
    fill.call1(&crypto, &bytes).ok()?;
    Some(TeamId(bytes.to_vec().try_into().ok()?))
}

const EVERY_MS: u32 = 30_000;

#[derive(Properties, PartialEq)]
struct JobCardProps {
    job: HelpedJob,
}

/// A job that this browser has helped, with what everybody may see of it now.
#[component]
fn JobCard(JobCardProps { job }: &JobCardProps) -> Html {
    let texts = use_texts();
    let id = job.job_id;
    let found = use_polled_every(EVERY_MS, id, async |id| {
        match api::json::<JobProgress>(&format!("jobs/{id}/progress")).await {
            Ok(JobProgress { job, .. }) if job.picture.is_some() => {
                Some((Some(job), PublicPicture::newest(id, None).await))
            }
            Ok(JobProgress { job, .. }) => Some((Some(job), None)),
            Err(NotRead::NotFound) => Some((None, None)),
            Err(NotRead::Unreachable) => None,
        }
    });
    let is_known = found.is_some();
    let (public, picture) = found.unwrap_or_default();
    let program = public.as_ref().map_or("", |job| job.program.as_str());
    let src = picture.as_ref().map(|picture| picture.url.clone());
    html! {
        <li class="card">
            <img class={picture.is_some().then_some("own-picture")} src={src.or_else(|| browser::art(program))} alt="" />
            <div class="card-text">
                <div>
                    <h3><PageLink to={Route::Job { id }} class="whole">{ title(&texts, &job.title, &job.program, id) }</PageLink></h3>
                    if let Some(public) = &public {
                        <p class="note">{ &public.by }</p>
                    }
                </div>
                <p>{ texts.say_with("me-job-results", [("count", job.results.into())]) }</p>
                <p class="ends note">
                    if let Some(public) = &public {
                        { headline(&texts, Headline::of(public.state, public.tasks.failed, public.task_count).with_reason(public.waiting)) }
                        { doubt_mark(&texts, public.doubts) }
                        if public.state.has_ended() && matches!(public.shown, Shown::Picture | Shown::Result) {
                            <span>{ texts.say("me-job-result") }</span>
                        }
                    } else if is_known {
                        { texts.say("me-job-private") }
                    }
                </p>
            </div>
        </li>
    }
}
