//! The volunteer of this browser: name, credit, jobs, team, devices and receipts. Opening it starts
//! nothing.

pub(crate) mod account;
mod devices;
pub(crate) mod key_file;
pub(crate) mod news;
mod receipts;

use crate::api::{self, NotRead};
use crate::browser::{self, property};
use crate::components::compute::counts::as_number;
use crate::components::compute::helped::{all_jobs, title};
use crate::components::compute::key::Key;
use crate::components::compute::name::{Name, identity_problem};
use crate::components::compute::record::{record_lines, use_own_record};
use crate::components::headline::{headline, verdict_line};
use crate::components::job::time_line::time;
use crate::compute::{NodeCommand, NodeLocation, memory, use_compute};
use crate::polling::use_polled_every;
use crate::public_jobs::PublicPicture;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use account::{OwnProfile, keys, use_profile, work};
use devices::{Devices, Offer, PREFIX};
use js_sys::{Function, Uint8Array};
use news::News;
use page_protocol::volunteer::{Choice, HelpedJob};
use receipts::Receipts;
use shared::api::accounts::DeviceView;
use shared::api::jobs::Headline;
use shared::api::nodes::NodeView;
use shared::api::public::JobProgress;
use shared::api::routes;
use shared::ids::{AccountSecret, TeamId};
use shared::job::Shown;
use shared::volunteer::name::{MAX_NAME_CHARS, check_name};
use shared::volunteer::team::TeamChoice;
use submitter_core::time_estimate::USUAL_FUEL_PER_SECOND;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlInputElement;
use yew::prelude::*;
use yew_router::prelude::{use_location, use_navigator};

/// Jobs that are shown at first, and added by each click. Each costs two requests.
const JOBS: usize = 6;

#[component]
pub(crate) fn MePage() -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let record = use_own_record();
    let location = use_location().expect("every page is drawn inside the router");
    let own = use_profile();
    let profile = own.profile.clone();
    let totals = profile
        .as_ref()
        .and_then(|profile| totals(&profile.devices, record.as_ref()));
    let is_new = profile.as_ref().is_some_and(|profile| !profile.has_joined);
    let name = profile.as_ref().map(|profile| profile.name.clone());
    let profile = profile.unwrap_or_default();
    let has_others = profile.devices.len() > 1;
    let public = use_polled_every(EVERY_MS, keys(&profile.devices, view.key()), work);
    use_effect_with(totals, |totals| {
        if let Some((results, _)) = totals {
            memory::save_visit(Some(*results));
        }
    });
    let shown = use_state(|| JOBS);
    if let Some(secret) = location.hash().strip_prefix(PREFIX) {
        return html! {
            <div class="page-head stack">
                <PageTitle text={texts.say("me-device-accept")} />
                <Offer secret={secret.parse::<AccountSecret>().ok()} />
            </div>
        };
    }
    let more = {
        let shown = shown.clone();
        Callback::from(move |_: MouseEvent| shown.set(*shown + JOBS))
    };
    let heading = name.clone().filter(|name| !name.is_empty());
    let heading = heading.unwrap_or_else(|| texts.say("me-heading"));
    let lead = match &record {
        _ if has_others => texts.say_with("me-linked", [("count", profile.devices.len().into())]),
        Some(node) => texts.say_with(
            "me-since",
            [("time", texts.time(node.first_seen_ms).into())],
        ),
        None if is_new || view.key().is_none() => texts.say("me-new"),
        None => texts.say("me-no-record"),
    };
    let public = public.unwrap_or_default();
    let jobs = all_jobs(view.history.jobs.clone(), public.jobs);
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
            <News has_waiting=false />
            if let Some(totals) = totals {
                { numbers(&texts, totals, record.as_ref()) }
            }
            if public.unconfirmed > 0 {
                <p id="own-unconfirmed">{ texts.say_with("me-news-waiting", [("count", public.unconfirmed.into())]) }</p>
            }
            if !jobs.is_empty() {
                <section class="stack" aria-labelledby="helped">
                    <h2 id="helped">{ texts.say("home-helped") }</h2>
                    <ul class="cards" role="list" id="helped-jobs">
                        for job in jobs.iter().take(*shown) {
                            <JobCard key={job.job_id.to_string()} job={job.clone()} {has_others} />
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
                    <Name {name} stays_open=true />
                </section>
                <OwnTeam {own} />
            </div>
            if totals.is_some() {
                <Devices {profile} />
            }
            <Receipts />
            <p class="note">{ texts.say("me-kept") }</p>
            <Key />
        </>
    }
}

/// Verified results and credit of all devices. `own` is more recent than the account's figures.
fn totals(devices: &[DeviceView], own: Option<&NodeView>) -> Option<(u64, u64)> {
    let key = own.map(|node| node.node_key);
    let others = devices.iter().filter(|one| Some(one.node_key) != key);
    others
        .map(|device| (device.results, device.credit))
        .chain(own.map(|node| (node.record.accepted, node.record.credit)))
        .reduce(|sum, one| (sum.0 + one.0, sum.1 + one.1))
}

/// Votes record no times, so this is what the credit would take a typical core.
pub(crate) fn credit_time(texts: &Texts, fuel: u64) -> String {
    if fuel == 0 {
        return texts.say_with("job-time-seconds", [("amount", "0".into())]);
    }
    time(texts, fuel / (USUAL_FUEL_PER_SECOND / 1_000))
}

fn numbers(texts: &Texts, (results, credit): (u64, u64), own: Option<&NodeView>) -> Html {
    html! {
        <div class="two">
            <dl class="numbers">
                <div><dt>{ texts.say_with("me-results", [("count", results.into())]) }</dt><dd id="own-results">{ texts.number(as_number(results)) }</dd></div>
                <div><dt>{ texts.say("me-credit") }</dt><dd id="own-credit" data-fuel={credit.to_string()}>{ credit_time(texts, credit) }</dd></div>
            </dl>
            if let Some(node) = own {
                <div class="tight">
                    <p><strong>{ texts.say("home-record") }</strong></p>
                    { record_lines(texts, node) }
                    if node.reputation.banned_until_ms.is_none() {
                        <p class="note" id="own-standing">{ standing(texts, node) }</p>
                    }
                </div>
            }
        </div>
    }
}

/// Whether the device is proven, or what it still needs.
fn standing(texts: &Texts, node: &NodeView) -> String {
    if node.proven {
        return texts.say("me-record-proven");
    }
    let missing = node.reputation.missing.into();
    let mut lines = vec![texts.say_with("me-record-missing", [("missing", missing)])];
    if node.reputation.needs_another_submitter {
        lines.push(texts.say("me-record-another"));
    }
    if let Some(from) = node.reputation.proven_from_ms {
        lines.push(texts.say_with("me-record-known", [("from", texts.time(from).into())]));
    }
    lines.join(" ")
}

#[derive(Properties, PartialEq)]
struct OwnTeamProps {
    own: OwnProfile,
}

#[component]
fn OwnTeam(OwnTeamProps { own }: &OwnTeamProps) -> Html {
    let texts = use_texts();
    let compute = use_compute();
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
                .map_or_default(|field| field.value());
            let name = name.trim();
            let Some(id) = random_id()
                .map(TeamId)
                .filter(|_| !name.is_empty() && check_name(name).is_ok())
            else {
                return is_invalid.set(true);
            };
            on_command.emit(NodeCommand::Choose(Choice::Team(TeamChoice {
                id,
                name: name.to_owned(),
                is_ranked: false,
                is_public: false,
            })));
            // Cannot fail for strings.
            drop(navigator.push_with_query(&Route::Team { id }, &[("name", name)]));
        })
    };
    html! {
        <section class="stack" aria-labelledby="team-heading">
            <h2 id="team-heading">{ texts.say("me-team") }</h2>
            if let Some(error) = &own.error {
                { identity_problem(&texts, error) }
            }
            if let Some(team) = &own.team {
                <p id="own-team"><PageLink to={Route::Team { id: team.id }}>{ team.name.clone() }</PageLink></p>
            } else if own.profile.is_some() {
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
fn random_id() -> Option<[u8; 16]> {
    let crypto = property(&browser::window(), "crypto");
    let fill: Function = property(&crypto, "getRandomValues").dyn_into().ok()?;
    let bytes = Uint8Array::new_with_length(16);
    fill.call1(&crypto, &bytes).ok()?;
    bytes.to_vec().try_into().ok()
}

const EVERY_MS: u32 = 30_000;

#[derive(Properties, PartialEq)]
struct JobCardProps {
    job: HelpedJob,
    /// Whether the count includes other devices.
    has_others: bool,
}

/// A job that this browser has helped, with what everybody may see of it now.
#[component]
fn JobCard(JobCardProps { job, has_others }: &JobCardProps) -> Html {
    let texts = use_texts();
    let id = job.job_id;
    let found = use_polled_every(EVERY_MS, id, async |id| {
        match api::json(&routes::progress(id)).await {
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
                if *has_others && public.is_some() {
                    <p>{ texts.say_with("me-job-results-linked", [("count", job.results.into())]) }</p>
                } else {
                    <p>{ texts.say_with("me-job-results", [("count", job.results.into())]) }</p>
                }
                <p class="ends note">
                    if let Some(public) = &public {
                        { headline(&texts, Headline::of(public.state, public.tasks.failed, public.task_count).with_reason(public.waiting)) }
                        { verdict_line(&texts, &public.verdict()) }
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
