//! First screen of the home page: why to take part, the buttons, and a job that people compute
//! together now. After Start, one line of status replaces the introduction.

use super::figure::figure;
use super::now::Now;
use super::thanks::use_thanks;
use crate::components::address::use_address;
use crate::components::compute::reason::{JobOnPage, ReasonLine};
use crate::components::compute::{buttons::Buttons, limits::Limits};
use crate::components::copy::CopyField;
use crate::components::icon::{Icon, IconName};
use crate::compute::{NodeLocation, use_compute};
use crate::public_jobs::PublicFeed;
use crate::shell::page_title::PageTitle;
use crate::texts::use_texts;
use gloo_timers::callback::Timeout;
use page_protocol::volunteer::Phase;
use shared::api::public::JobProgress;
use yew::prelude::*;

/// Time for the server to count a new volunteer, and for the feed to show that, ms.
const JOINING_MS: u32 = 8_000;

#[derive(Properties, PartialEq)]
pub(crate) struct HeroProps {
    pub(crate) feed: PublicFeed,
    /// What has happened since the last visit.
    pub(crate) news: Html,
    /// The form for a name, if it belongs here.
    pub(crate) name: Html,
}

#[component]
pub(crate) fn Hero(HeroProps { feed, news, name }: &HeroProps) -> Html {
    let texts = use_texts();
    let view = use_compute().view;
    let thanks = use_thanks(feed);
    let is_joining = use_is_joining(view.snapshot.phase);

    let runs = view.location != NodeLocation::NotRunning;
    let (heading, heading_class) = if runs {
        (texts.say("home-title"), "unseen")
    } else {
        (texts.say("home-heading"), "display")
    };

    let progress = feed.shown.as_ref().map(|shown| &*shown.progress);
    let job = progress.and_then(|progress| job_on_page(progress, is_joining));
    let pass_on = match job {
        Some(JobOnPage::Lacks(_)) if runs => progress.and_then(|progress| progress.job.number),
        _ => None,
    };

    html! {
        <section class={classes!("hero", runs.then_some("started"))}>
            <div class="hero-text">
                <PageTitle class={heading_class} text={heading} title={texts.say("home-title")} />
                if !runs {
                    <p class="lead">{ texts.say("home-lead") }</p>
                }
                { thanks }
                <ReasonLine {job} />
                <Buttons />
                if runs {
                    <Now jobs={feed.running.clone()} except={progress.map(|progress| progress.job.job_id)} />
                } else {
                    <p class="safety"><Icon name={IconName::Shield} /><span>{ texts.say("home-safety") }</span></p>
                }
                if let Some(number) = pass_on {
                    <PassOn {number} />
                }
                { news.clone() }
            </div>
            { figure(&texts, feed, view.location) }
            <div class="hero-settings">
                <Limits />
                { name.clone() }
            </div>
        </section>
    }
}

fn job_on_page(progress: &JobProgress, is_joining: bool) -> Option<JobOnPage> {
    if is_joining && !progress.job.state.has_ended() {
        return Some(JobOnPage::Joining);
    }
    progress.waiting?.missing_volunteers().map(JobOnPage::Lacks)
}

/// Whether the node has connected so recently that the feed may not count it yet.
#[hook]
fn use_is_joining(phase: Phase) -> bool {
    let has_joined = use_state_eq(|| false);
    let setter = has_joined.setter();
    let is_connected = matches!(phase, Phase::Idle | Phase::Computing);
    use_effect_with(is_connected, move |is_connected| {
        setter.set(false);
        let timer = is_connected.then(|| Timeout::new(JOINING_MS, move || setter.set(true)));
        move || drop(timer)
    });

    phase == Phase::Starting || (is_connected && !*has_joined)
}

#[derive(Properties, PartialEq)]
struct PassOnProps {
    /// Number of the public job.
    number: u64,
}

/// The link with which others join a job. Shows nothing if their browsers cannot compute there.
#[component]
fn PassOn(&PassOnProps { number }: &PassOnProps) -> Html {
    let texts = use_texts();
    let address = use_address();
    html! {
        if address.lets_others_compute() == Some(true) {
            <CopyField id="pass-on" label={texts.say("home-pass-on")} value={format!("{}/?job={number}", address.url)} />
        }
    }
}
