//! Accepts the loss that the operator declares after restoring a ledger from a backup. Part of the
//! alarm page.

#![expect(
    clippy::unnecessary_wraps,
    reason = "functions at which the module is split return the error of the fetch"
)]

use crate::components::icon::{IconName, state_mark};
use crate::ledger::{accept_loss, read_loss, use_alarm};
use crate::submitter::use_submitter;
use crate::texts::{LaterTexts, use_texts};
use page_protocol::ledger::Loss;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::{SplitLoaderError, wasm_split};
use yew::prelude::*;

type Draw = fn() -> Html;

/// The alarm is in the first part of the module, so that it needs no answer of the server. The
/// notice is read by code of another part.
#[wasm_split(ledger, fallible)]
fn notice() -> Result<Draw, SplitLoaderError> {
    Ok(draw_notice)
}

fn draw_notice() -> Html {
    html! { <LaterTexts><Notice /></LaterTexts> }
}

/// Shows nothing unless the operator's notice explains the alarm.
#[component]
pub(crate) fn DeclaredLoss() -> Html {
    let draw = use_state(|| None::<Draw>);
    {
        let draw = draw.setter();
        use_effect_with((), move |()| {
            spawn_local(async move {
                // Without the part, the page only shows the alarm.
                draw.set(notice().await.ok());
            });
        });
    }
    match *draw {
        Some(draw) => draw(),
        None => Html::default(),
    }
}

#[component]
fn Notice() -> Html {
    let texts = use_texts();
    let alarm = use_alarm();
    let submitter = use_submitter();
    let loss = use_state(|| None::<Loss>);
    let has_failed = use_state(|| false);
    {
        let (submitter, loss) = (submitter.clone(), loss.setter());
        use_effect_with((), move |()| {
            spawn_local(async move {
                // Without an answer, the page only shows the alarm.
                loss.set(read_loss(&submitter).await.ok().flatten());
            });
        });
    }
    let Some(loss) = (*loss).clone() else {
        return Html::default();
    };
    let accept = {
        let (name, has_failed) = (loss.name.clone(), has_failed.setter());
        Callback::from(move |_: MouseEvent| {
            let (submitter, name) = (submitter.clone(), name.clone());
            let (alarm, has_failed) = (alarm.clone(), has_failed.clone());
            spawn_local(async move {
                match accept_loss(&submitter, name).await {
                    Ok(()) => alarm.end(),
                    Err(_) => has_failed.set(true),
                }
            });
        })
    };
    let at = texts.time(loss.at_ms);
    let reason = loss.reason.clone();
    html! {
        <section class="notice stack" id="declared-loss" aria-labelledby="declared-loss-heading">
            <h2 id="declared-loss-heading">{ texts.say("ledger-loss-heading") }</h2>
            <p>{ texts.say_with("ledger-loss-reason", [("at", at.into()), ("reason", reason.into())]) }</p>
            <p>{ texts.say_with("ledger-loss-what", [("lost", loss.lost.into()), ("size", loss.size.into())]) }</p>
            <p>{ texts.say("ledger-loss-trust") }</p>
            <p><button type="button" id="accept-loss" onclick={accept}>{ texts.say("ledger-loss-accept") }</button></p>
            if *has_failed {
                <p role="alert">{ state_mark(IconName::Failed, &texts.say("ledger-loss-failed")) }</p>
            }
        </section>
    }
}
