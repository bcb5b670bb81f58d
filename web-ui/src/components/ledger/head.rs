//! Head of the ledger: its size, its age, and who has cosigned it.

use super::joined;
use crate::browser;
use crate::components::icon::{IconName, state_mark};
use crate::polling::while_visible;
use crate::texts::{Texts, use_texts};
use page_protocol::ledger::Head;
use shared::ids::UnixMs;
use yew::prelude::*;

/// Time between two updates of the age, ms.
const TICK_MS: u32 = 1_000;
/// Age of a stale head, s. Storage nodes cosign at least every 60 s.
const STALE_S: u64 = 180;

#[derive(Properties, PartialEq)]
pub(crate) struct HeadCardProps {
    pub(crate) head: Head,
    /// Whether the last request for a newer head failed.
    pub(crate) is_old: bool,
}

#[component]
pub(crate) fn HeadCard(HeadCardProps { head, is_old }: &HeadCardProps) -> Html {
    let texts = use_texts();
    let age_s = use_age(head.newest_s());
    let names: Vec<String> = head.cosigned.iter().map(|(name, _)| name.clone()).collect();
    let quorum = texts.say_with(
        "ledger-quorum",
        [
            ("threshold", head.threshold.into()),
            ("members", head.members.into()),
        ],
    );
    let since = match &head.before {
        None => texts.say("ledger-first-visit"),
        Some(before) => texts.say_with(
            "ledger-extends",
            [
                ("count", before.size.into()),
                ("at", texts.time(before.at_ms).into()),
            ],
        ),
    };
    html! {
        <section class="panel" aria-labelledby="head" id="ledger-head">
            <h2 id="head">{ texts.say("ledger-head") }</h2>
            <p id="head-checked"><span class="checked">{ "✓ " }{ texts.say("ledger-head-checked") }</span>{ " " }{ since }</p>
            if *is_old || age_s > STALE_S {
                <p id="head-stale">{ state_mark(IconName::Failed, &texts.say("ledger-stale")) }</p>
            }
            <dl class="numbers">
                <div>
                    <dt>{ texts.say("ledger-size") }</dt>
                    <dd id="head-size">{ texts.say_with("ledger-number", [("number", head.size.into())]) }</dd>
                </div>
                <div>
                    <dt>{ texts.say("ledger-age") }</dt>
                    <dd id="head-age">{ age_words(&texts, age_s) }</dd>
                </div>
                <div>
                    <dt>{ quorum }</dt>
                    <dd id="head-cosigned">{ names.len() }</dd>
                </div>
            </dl>
            if head.is_embedded {
                <p id="head-embedded">{ texts.say("ledger-embedded") }</p>
            }
            <details>
                <summary>{ texts.say("ledger-compare") }</summary>
                <p>{ texts.say("ledger-compare-what") }</p>
                <dl class="pairs">
                    <dt>{ texts.say("ledger-name") }</dt><dd><code>{ &head.origin }</code></dd>
                    <dt>{ texts.say("ledger-signers") }</dt><dd>{ joined(&texts, &names) }</dd>
                    <dt>{ texts.say("ledger-root") }</dt><dd><code>{ head.root.to_string() }</code></dd>
                </dl>
            </details>
        </section>
    }
}

/// Seconds since a time, by this machine's clock. Never negative.
#[hook]
fn use_age(since_s: u64) -> u64 {
    let now = use_state(browser::now);
    {
        let setter = now.setter();
        use_effect_with((), move |()| {
            let ticking = while_visible(TICK_MS, move || setter.set(browser::now()));
            move || drop(ticking)
        });
    }
    let UnixMs(now_ms) = *now;
    (now_ms / 1000).saturating_sub(since_s)
}

fn age_words(texts: &Texts, age_s: u64) -> String {
    match age_s {
        0..120 => texts.say_with("ledger-age-seconds", [("count", age_s.into())]),
        120..7_200 => texts.say_with("ledger-age-minutes", [("count", (age_s / 60).into())]),
        7_200..172_800 => texts.say_with("ledger-age-hours", [("count", (age_s / 3_600).into())]),
        _ => texts.say_with("ledger-age-days", [("count", (age_s / 86_400).into())]),
    }
}
