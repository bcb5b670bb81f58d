//! Votes of this session: verified, pending and rejected.

use crate::components::bytes::bytes;
use crate::components::timeline::Timeline;
use crate::compute::use_compute;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::{Phase, Snapshot};
use shared::volunteer::protocol::UnableReason;
use yew::prelude::*;

/// Shows nothing before the first start.
#[component]
pub(crate) fn Counts() -> Html {
    let texts = use_texts();
    let snapshot = use_compute().view.snapshot;
    if snapshot.started_at_ms.is_none() {
        return Html::default();
    }
    let counts = snapshot.counts;
    // A stopped node does not hear what becomes of its results.
    let (heading, pending) = if is_over(&snapshot) {
        (
            texts.say("home-session-over"),
            texts.say("home-pending-over"),
        )
    } else {
        (texts.say("home-session"), texts.say("home-pending"))
    };
    let fact = |id: &'static str, name: String, value: u64| {
        html! { <div><dt>{ name }</dt><dd {id}>{ texts.number(as_number(value)) }</dd></div> }
    };
    html! {
        <section class="today" aria-labelledby="session">
            <h2 id="session">{ heading }</h2>
            <div class="two">
                <dl class="numbers">
                    { fact("verified", texts.say("home-verified"), counts.verified) }
                    { fact("pending", pending, counts.pending) }
                    { fact("rejected", texts.say("home-rejected"), counts.rejected) }
                </dl>
                <Timeline
                    counts={snapshot.per_minute.clone()}
                    title={texts.say("home-minutes")}
                    from={texts.say("home-half-hour-ago")}
                />
            </div>
            <p class="note">
                <span id="guest-time" data-us={snapshot.guest_us.to_string()} data-fuel={counts.credit.to_string()}>
                    { guest_time(&texts, snapshot.guest_us / 1_000_000) }
                </span>{ " " }
                { traffic(&texts, &snapshot) }
            </p>
            if let Some(unable) = &snapshot.last_unable {
                <p class="note" id="last-unable">{ unable_sentence(&texts, unable.reason) }</p>
            }
        </section>
    }
}

const fn is_over(snapshot: &Snapshot) -> bool {
    matches!(snapshot.phase, Phase::Off | Phase::Blocked)
}

fn guest_time(texts: &Texts, seconds: u64) -> String {
    let (unit, count) = match seconds {
        0..120 => ("seconds", seconds),
        120..7_200 => ("minutes", seconds / 60),
        _ => ("hours", seconds / 3_600),
    };
    texts.say_with(
        "home-guest-time",
        [("unit", unit.into()), ("count", as_number(count).into())],
    )
}

fn traffic(texts: &Texts, snapshot: &Snapshot) -> String {
    let (down, up) = (
        bytes(texts, snapshot.bytes_in),
        bytes(texts, snapshot.bytes_out),
    );
    if is_over(snapshot) {
        texts.say_with(
            "home-traffic-was",
            [("down", down.into()), ("up", up.into())],
        )
    } else {
        texts.say_with("home-traffic", [("down", down.into()), ("up", up.into())])
    }
}

fn unable_sentence(texts: &Texts, reason: UnableReason) -> String {
    match reason {
        UnableReason::HostMemory => texts.say("home-unable-memory"),
        UnableReason::WallClock => texts.say("home-unable-wall"),
        UnableReason::Frozen => texts.say("home-unable-frozen"),
        UnableReason::Stopped => texts.say("home-unable-stopped"),
        UnableReason::Fetch => texts.say("home-unable-fetch"),
        UnableReason::Engine => texts.say("home-unable-engine"),
        UnableReason::Capability => texts.say("home-unable-capability"),
        UnableReason::OutputMissing => texts.say("home-unable-output"),
    }
}

#[expect(
    clippy::cast_precision_loss,
    reason = "nobody counts 2^53 tasks or bytes in one session"
)]
pub(crate) const fn as_number(value: u64) -> f64 {
    value as f64
}
