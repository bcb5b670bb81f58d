//! Status line: what the node does, or why it does not compute.

use crate::api;
use crate::browser::seconds_until;
use crate::components::bytes::bytes as size;
use crate::compute::{NodeCommand, NodeLocation, use_compute};
use crate::site::SERVE_LINE;
use crate::texts::{Texts, use_texts};
use gloo_timers::callback::Interval;
use page_protocol::volunteer::{PauseCause, Phase, Reason, Snapshot};
use shared::api::routes;
use shared::volunteer::progress::Progress;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Why the running job that a page shows may have no work for this browser.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum JobOnPage {
    /// The server may not have counted this browser yet.
    Joining,
    /// It lacks this number of volunteers.
    Lacks(u32),
}

#[derive(Properties, PartialEq)]
pub(crate) struct ReasonLineProps {
    #[prop_or_default]
    pub(crate) job: Option<JobOnPage>,
}

#[component]
pub(crate) fn ReasonLine(&ReasonLineProps { job }: &ReasonLineProps) -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let (view, snapshot) = (&compute.view, &compute.view.snapshot);
    let counts_down = matches!(
        snapshot.reason,
        Some(
            Reason::Offline { .. }
                | Reason::Full { .. }
                | Reason::CrowdedNetwork { .. }
                | Reason::Backoff { .. }
        )
    );
    use_redraw_every_second(counts_down);
    let is_socket_blocked = use_is_socket_blocked(snapshot);
    // Screen readers say each state once, not every second of its countdown.
    let state = (
        snapshot.reason.clone(),
        snapshot.running.len(),
        texts.clone(),
        job,
        snapshot.counts.pending > 0,
        view.was_interrupted,
    );
    let words = match snapshot.reason {
        Some(Reason::NeverStarted) if view.was_interrupted => texts.say("home-reason-reloaded"),
        Some(Reason::NoWork) => no_work_sentence(&texts, snapshot.counts.pending, job),
        _ => state_sentence(&texts, snapshot),
    };
    let announced = use_memo(state, |_| words.clone());
    let retry = {
        let on_command = compute.on_command.clone();
        Callback::from(move |_: MouseEvent| on_command.emit(NodeCommand::RetryNow))
    };
    let is_offline = view.location == NodeLocation::ThisTab && snapshot.phase == Phase::Offline;
    let class = match (snapshot.phase, &snapshot.reason) {
        // The Start button beside it needs no explanation.
        (_, Some(Reason::NeverStarted)) if !view.was_interrupted => "unseen",
        (Phase::Blocked, _) => "problem",
        (Phase::Computing | Phase::Finishing, _) => "status-word",
        _ => "status-word paused",
    };
    let code = snapshot.reason.as_ref().map(Reason::code);
    html! {
        <div class="node-state">
            <p id="node-status" {class} data-phase={phase_name(snapshot.phase)} data-reason={code} aria-hidden="true">
                { words }
            </p>
            <p role="status" class="unseen">{ &*announced }</p>
            if let Some(words) = loading_sentence(&texts, snapshot) {
                <p id="node-loading" class="note">{ words }</p>
            }
            if view.location == NodeLocation::OtherTab {
                <p class="note">{ texts.say("home-elsewhere") }</p>
            }
            if is_socket_blocked {
                <p id="no-socket" class="notice" role="status">{ texts.say("home-no-socket") }</p>
            }
            if is_offline {
                <p><button type="button" onclick={retry}>{ texts.say("home-retry-now") }</button></p>
            }
            if let Some(notice) = &snapshot.notice {
                <p class="notice">{ texts.say("home-notice") }{ " " }{ notice }</p>
            }
        </div>
    }
}

/// What the node does, or why it does not compute.
pub(crate) fn state_sentence(texts: &Texts, snapshot: &Snapshot) -> String {
    if let Some(reason) = &snapshot.reason {
        return sentence(texts, reason);
    }
    let count = snapshot.running.len();
    texts.say_with("home-computing", [("count", count.into())])
}

/// Why the server has no work for a node that has `pending` unconfirmed results.
fn no_work_sentence(texts: &Texts, pending: u64, job: Option<JobOnPage>) -> String {
    match job {
        _ if pending > 0 => sentence(texts, &Reason::SeatRules),
        Some(JobOnPage::Joining) => texts.say("home-reason-joining"),
        Some(JobOnPage::Lacks(count)) => {
            texts.say_with("home-reason-missing", [("count", count.into())])
        }
        None => sentence(texts, &Reason::NoWork),
    }
}

/// The progress of a download or compilation, or else the programs that an idle node has preloaded.
fn loading_sentence(texts: &Texts, snapshot: &Snapshot) -> Option<String> {
    Some(match snapshot.progress {
        Some(Progress::Downloading { total_bytes, bytes }) => {
            let total = total_bytes.map_or_else(|| "?".to_owned(), |total| size(texts, total));
            texts.say_with(
                "home-downloading",
                [("done", size(texts, bytes).into()), ("total", total.into())],
            )
        }
        Some(Progress::Compiling { seconds }) => {
            texts.say_with("home-compiling", [("seconds", seconds.into())])
        }
        None if snapshot.phase == Phase::Idle && !snapshot.preloaded.is_empty() => {
            let programs = snapshot.preloaded.join(", ");
            texts.say_with("home-preloaded", [("programs", programs.into())])
        }
        None => return None,
    })
}

/// Draws the component again every second while `is_wanted`.
#[hook]
fn use_redraw_every_second(is_wanted: bool) {
    let redraw = use_force_update();
    use_effect_with(is_wanted, move |is_wanted| {
        let ticks = is_wanted.then(|| Interval::new(1000, move || redraw.force_update()));
        move || drop(ticks)
    });
}

/// Name of the phase for the style sheet and for tests.
const fn phase_name(phase: Phase) -> &'static str {
    match phase {
        Phase::Off => "off",
        Phase::Starting => "starting",
        Phase::Idle => "idle",
        Phase::Computing => "computing",
        Phase::Distributing => "distributing",
        Phase::Paused => "paused",
        Phase::Finishing => "finishing",
        Phase::Offline => "offline",
        Phase::Blocked => "blocked",
    }
}

fn sentence(texts: &Texts, reason: &Reason) -> String {
    match reason {
        Reason::NeverStarted => texts.say("home-reason-never-started"),
        Reason::StoppedByUser => texts.say("home-reason-stopped"),
        Reason::Starting => texts.say("home-reason-starting"),
        Reason::Paused(cause) => pause(texts, *cause),
        Reason::OtherTab => texts.say("home-reason-other-tab"),
        Reason::NoWork => texts.say("home-reason-no-work"),
        Reason::OwnJobs => texts.say("home-reason-own-jobs"),
        Reason::SeatRules => texts.say("home-reason-seat-rules"),
        Reason::Backoff { until_ms } => {
            let seconds = seconds_until(*until_ms);
            texts.say_with("home-reason-backoff", [("seconds", seconds.into())])
        }
        Reason::Draining => texts.say("home-reason-draining"),
        Reason::Fetching => texts.say("home-reason-fetching"),
        Reason::Finishing => texts.say("home-reason-finishing"),
        Reason::Distributing => texts.say("home-reason-distributing"),
        Reason::Frozen { for_ms } => {
            let seconds = for_ms.div_ceil(1000);
            texts.say_with("home-reason-frozen", [("seconds", seconds.into())])
        }
        Reason::Offline { retry_at_ms } => {
            let seconds = seconds_until(*retry_at_ms);
            texts.say_with("home-reason-offline", [("seconds", seconds.into())])
        }
        Reason::Full { retry_at_ms } => {
            let seconds = seconds_until(*retry_at_ms);
            texts.say_with("home-reason-full", [("seconds", seconds.into())])
        }
        Reason::CrowdedNetwork { retry_at_ms } => {
            let seconds = seconds_until(*retry_at_ms);
            texts.say_with("home-reason-crowded", [("seconds", seconds.into())])
        }
        Reason::ByExtension => texts.say("home-reason-extension"),
        Reason::Unsupported { feature } => {
            let feature = feature.as_str();
            texts.say_with("home-reason-unsupported", [("feature", feature.into())])
        }
        Reason::KeyUnreadable => texts.say("home-reason-key-unreadable"),
        Reason::InsecureContext => {
            format!("{} {SERVE_LINE}", texts.say("home-reason-insecure"))
        }
        Reason::Banned => texts.say("home-reason-banned"),
        Reason::Outdated => texts.say("home-reason-outdated"),
        Reason::TakenOver => texts.say("home-reason-taken-over"),
        Reason::InvalidVotes => texts.say("home-reason-invalid-votes"),
        Reason::Refused => texts.say("home-reason-refused"),
        Reason::FalseLedger => texts.say("home-reason-false-ledger"),
    }
}

fn pause(texts: &Texts, cause: PauseCause) -> String {
    match cause {
        PauseCause::User => texts.say("home-reason-paused"),
        PauseCause::Battery => texts.say("home-reason-battery"),
        PauseCause::Pressure => texts.say("home-reason-pressure"),
        PauseCause::Hours => texts.say("home-reason-hours"),
        PauseCause::DataCap => texts.say("home-reason-data-cap"),
        PauseCause::HiddenMobile => texts.say("home-reason-hidden"),
    }
}

/// So many attempts in a row must fail. After one, the server may just have come back.
const ATTEMPTS: u8 = 2;

/// Whether the server answers requests while the node's socket never opens. Browsers do not say why
/// a WebSocket fails. Some proxies block them, and on iOS an accepted certificate warning may not
/// cover them.
#[hook]
fn use_is_socket_blocked(snapshot: &Snapshot) -> bool {
    let has_joined = use_mut_ref(|| false);
    let failed = use_mut_ref(|| 0_u8);
    let redraw = use_force_update();
    if matches!(snapshot.phase, Phase::Idle | Phase::Computing) {
        has_joined.replace(true);
    }
    let has_joined = *has_joined.borrow();
    let next_attempt = match snapshot.reason {
        Some(Reason::Offline { retry_at_ms }) if !has_joined => Some(retry_at_ms),
        _ => None,
    };
    let is_blocked = !has_joined && *failed.borrow() >= ATTEMPTS;
    use_effect_with(next_attempt, move |next_attempt| {
        if next_attempt.is_some() {
            spawn_local(async move {
                let is_ready = matches!(
                    api::get(&routes::readyz().target, true).await,
                    Some((200, _))
                );
                failed.replace_with(|failed| {
                    if is_ready {
                        failed.saturating_add(1)
                    } else {
                        0
                    }
                });
                redraw.force_update();
            });
        }
    });
    is_blocked && matches!(snapshot.phase, Phase::Offline | Phase::Starting)
}
