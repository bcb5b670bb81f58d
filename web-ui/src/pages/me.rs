//! The volunteer of this browser: name, credit, jobs, team, receipts. Opening it starts nothing.

mod job_card;
mod own_team;

use crate::components::compute::counts::as_number;
use crate::components::compute::record::{record_lines, use_own_record};
use crate::components::compute::{name::Name, receipts::Receipts};
use crate::components::fuel::instructions;
use crate::compute::{NodeLocation, use_compute};
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use job_card::JobCard;
use own_team::OwnTeam;
use shared::api::nodes::NodeView;
use shared::page::volunteer::MAX_RECEIPTS;
use yew::prelude::*;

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
        .and_then(|node| node.name.clone())
        .unwrap_or_default();
    let heading = if name.is_empty() {
        texts.say("me-heading")
    } else {
        name.clone()
    };
    let lead = match (&record, view.history.node_key) {
        (Some(node), _) => texts.say_with(
            "me-since",
            [("time", texts.time(node.first_seen_ms).into())],
        ),
        (None, Some(_)) => texts.say("me-no-record"),
        (None, None) => texts.say("me-new"),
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
                <div><dt>{ texts.say("me-results") }</dt><dd id="own-results">{ texts.number(as_number(record.accepted)) }</dd></div>
                <div><dt>{ texts.say("me-credit") }</dt><dd id="own-credit" class="words" data-fuel={record.credit.to_string()}>{ instructions(texts, record.credit) }</dd></div>
            </dl>
            { record_lines(texts, node) }
        </div>
    }
}
