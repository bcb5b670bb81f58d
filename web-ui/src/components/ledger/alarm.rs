//! Alarm that the ledger was rewritten. It replaces every page.

use super::loss::DeclaredLoss;
use crate::browser;
use crate::ledger::{evidence, use_alarm};
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use page_protocol::ledger::Alarm;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::verify::ContradictionKind;
use yew::prelude::*;

/// File name of the evidence.
const FILE: &str = "manyhands-ledger-evidence.txt";

#[derive(Properties, PartialEq)]
pub(crate) struct AlarmPageProps {
    pub(crate) alarm: Alarm,
}

#[component]
pub(crate) fn AlarmPage(AlarmPageProps { alarm }: &AlarmPageProps) -> Html {
    let texts = use_texts();
    let state = use_alarm();
    use_effect_with((), |()| {
        browser::set_root_attribute("data-alarm", Some("ledger"));
        || browser::set_root_attribute("data-alarm", None)
    });
    let save = {
        let alarm = alarm.clone();
        Callback::from(move |_: MouseEvent| browser::download_text(FILE, &evidence(&alarm)))
    };
    let retry = {
        let state = state.clone();
        Callback::from(move |_: MouseEvent| state.end())
    };
    let forget = Callback::from(move |_: MouseEvent| state.forget());
    let (what, heading) = match alarm.kind {
        ContradictionKind::Fork => (
            texts.say("ledger-alarm-fork"),
            texts.say("ledger-alarm-heading-fork"),
        ),
        ContradictionKind::Rollback => (
            texts.say("ledger-alarm-rollback"),
            texts.say("ledger-alarm-heading-rollback"),
        ),
    };
    html! {
        <div id="ledger-alarm" class="alarm stack" role="alert">
            <PageTitle text={heading} title={texts.say("ledger-alarm-title")} />
            <p class="lead">{ what }</p>
            <p>{ texts.say("ledger-alarm-means") }</p>
            <DeclaredLoss />
            <h2>{ texts.say("ledger-alarm-do") }</h2>
            <p>{ texts.say("ledger-alarm-do-what") }</p>
            <p><button type="button" class="primary" id="save-evidence" onclick={save}>{ texts.say("ledger-alarm-save") }</button></p>
            <h2>{ texts.say("ledger-alarm-go-on") }</h2>
            <p>{ texts.say("ledger-alarm-again-what") }</p>
            <p><button type="button" id="ask-again" onclick={retry}>{ texts.say("ledger-alarm-again") }</button></p>
            <details>
                <summary>{ texts.say("ledger-alarm-evidence") }</summary>
                <dl class="pairs">
                    { head(&texts, texts.say("ledger-alarm-kept"), &alarm.kept) }
                    { head(&texts, texts.say("ledger-alarm-found"), &alarm.found) }
                </dl>
                <p class="note">{ texts.say_with("ledger-alarm-seen", [("at", texts.time(alarm.at_ms).into())]) }</p>
            </details>
            <details>
                <summary>{ texts.say("ledger-alarm-forget-summary") }</summary>
                <p>{ texts.say("ledger-alarm-forget-what") }</p>
                <button type="button" class="danger" id="forget-ledger" onclick={forget}>{ texts.say("ledger-alarm-forget") }</button>
            </details>
        </div>
    }
}

/// Size and root of a checkpoint.
fn head(texts: &Texts, name: String, signed: &str) -> Html {
    let parsed = Note::parse(signed.as_bytes()).ok();
    let checkpoint = parsed.and_then(|note| note.text().parse::<Checkpoint>().ok());
    let Some(Checkpoint { size, root, .. }) = checkpoint else {
        return Html::default();
    };
    html! {
        <>
            <dt>{ name }</dt>
            <dd>{ texts.say_with("ledger-entries-count", [("count", size.into())]) }<br /><code>{ root.to_string() }</code></dd>
        </>
    }
}
