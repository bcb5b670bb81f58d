//! Verifies the whole ledger in this browser. The user can stop, and go on at the next visit.

use super::steps::fault_line;
use crate::ledger::use_ledger_verification;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::{Texts, use_texts};
use page_protocol::ledger::{CheckError, Head, VerificationState, VerifiedRange};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct WholeLedgerProps {
    pub(crate) head: Head,
}

#[component]
pub(crate) fn WholeLedger(WholeLedgerProps { head }: &WholeLedgerProps) -> Html {
    let texts = use_texts();
    let verification = use_ledger_verification(head);
    let is_running = verification.state == Some(VerificationState::Running);
    let done = verification.verified.map_or(0, |range| range.size);

    let name = match done {
        0 => texts.say("ledger-whole-begin"),
        _ => texts.say("ledger-whole-go-on"),
    };
    html! {
        <section class="panel" aria-labelledby="whole" id="whole-ledger">
            <h2 id="whole">{ texts.say("ledger-whole-heading") }</h2>
            <p>{ texts.say("ledger-whole-what") }</p>
            { failure(&texts, verification.state.as_ref()) }
            if is_running {
                <progress aria-labelledby="whole" max={head.size.to_string()} value={done.to_string()} />
                <p class="note" id="whole-running">{ texts.say_with("ledger-whole-running", [("done", done.into()), ("size", head.size.into())]) }</p>
                <p><button type="button" id="stop-whole" onclick={verification.stop.reform(|_| ())}>{ texts.say("ledger-whole-stop") }</button></p>
            } else {
                if let Some(range) = verification.verified {
                    <p role="status" class="checked" id="whole-verified">{ "✓ " }{ verified(&texts, range) }</p>
                }
                if done < head.size {
                    <p><button type="button" id="verify-whole" onclick={verification.begin.reform(|_| None)}>{ name }</button></p>
                }
            }
        </section>
    }
}

/// Why a verification has failed. Nothing if it has not.
pub(crate) fn failure(texts: &Texts, state: Option<&VerificationState>) -> Html {
    html! {
        <>
            if let Some(VerificationState::Broken { index, fault }) = state {
                <div class="problem stack" role="alert" id="whole-broken">
                    <p><strong>{ texts.say("ledger-whole-broken") }</strong>{ " " }<PageLink to={Route::Entry { index: *index }}>{ texts.say_with("ledger-entry", [("index", (*index).into())]) }</PageLink></p>
                    { fault_line(texts, fault) }
                </div>
            }
            if let Some(VerificationState::Failed(error)) = state {
                <div class="problem stack" role="alert" id="whole-failed">{ failed(texts, error) }</div>
            }
        </>
    }
}

fn verified(texts: &Texts, range: VerifiedRange) -> String {
    texts.say_with(
        "ledger-whole-verified",
        [
            ("height", range.height.into()),
            ("count", range.size.into()),
            ("at", texts.time(range.at_ms).into()),
        ],
    )
}

fn failed(texts: &Texts, error: &CheckError) -> Html {
    match error {
        CheckError::Broken(fault) => fault_line(texts, fault),
        _ => html! { <p>{ texts.say("ledger-whole-failed") }</p> },
    }
}
